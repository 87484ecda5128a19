// SPDX-License-Identifier: MIT
/* Builds elements without parsing HTML, and updates only what differs. */
const present = children =>
  children.flat(2).filter(child => child !== null && child !== undefined && child !== false);

/* Creates an HTML element, or an SVG one for a name like "svg:line". Strings become text nodes. */
function make(name, attributes, ...children) {
  const [, svg, tag] = name.match(/^(svg:)?(.*)$/);
  const element = svg
    ? document.createElementNS('http://www.w3.org/2000/svg', tag)
    : document.createElement(tag);
  for (const [key, value] of Object.entries(attributes || {})) {
    if (key === 'css') for (const one in value) element.style.setProperty(one, value[one]);
    else if (value !== null && value !== undefined && value !== false)
      element.setAttribute(key, value);
  }
  element.append(...present(children));
  return element;
}

/* Makes `old` equal to `next` and touches only what differs: the selection and the focus
 * survive, and a screen reader hears only what is new. */
function morph(old, next) {
  if (old.isEqualNode(next)) return;
  if (old.nodeType !== next.nodeType || old.nodeName !== next.nodeName)
    return void old.replaceWith(next);
  if (old.nodeType !== 1) return void (old.data = next.data);
  for (const { name } of [...old.attributes])
    if (name !== 'style' && name !== 'open' && !next.hasAttribute(name)) old.removeAttribute(name);
  for (const { name, value } of next.attributes)
    if (name !== 'style' && old.getAttribute(name) !== value) old.setAttribute(name, value);
  if (old.style.cssText !== next.style.cssText) old.style.cssText = next.style.cssText;
  fill(old, [...next.childNodes]);
}

function fill(parent, children) {
  const old = [...parent.childNodes];
  const next = present(children);
  next.forEach((child, i) => (old[i] ? morph(old[i], child) : parent.append(child)));
  old.slice(next.length).forEach(child => child.remove());
}

const text = (element, words) => {
  if (element.textContent !== words) element.textContent = words;
};

/* Each tone has its own shape, so that no state is shown by colour alone. */
const SIGNS = {
  good: 'M9 25l10 10 20-22',
  warn: 'M24 8v20M24 40h.01',
  bad: 'M11 11l26 26M37 11l-26 26',
  idle: 'M12 24h24',
  move: 'M8 24h30M26 11l13 13-13 13',
  lost: 'M15 16a9 9 0 1 1 13 8q-4 2-4 5M24 40h.01',
};

const sign = tone =>
  make(
    'svg:svg',
    { class: 'sign', viewBox: '0 0 48 48', 'aria-hidden': 'true' },
    make('svg:path', { d: SIGNS[tone] }),
  );

/* Shows a state as an icon, a label and a colour. */
const badge = (tone, words) =>
  make('span', { class: `state ${tone}` }, sign(tone), make('span', null, words));

/* A list whose items beyond `most` are folded away. */
function folded(tag, items, most, noun) {
  const rest = items.slice(most);
  return [
    make(tag, null, items.slice(0, most)),
    rest.length > 0 &&
      make('details', null, make('summary', null, count(rest.length, noun)), make(tag, null, rest)),
  ];
}

/* `rows` are lists of cells. A column without any content is left out. */
function table(headings, rows) {
  const filled = cell => present([cell]).length > 0;
  const columns = [...headings.keys()].filter(i => rows.some(row => filled(row[i])));
  const cell = (row, i) =>
    i === 0
      ? make('th', { scope: 'row' }, row[i])
      : make('td', { 'data-label': headings[i] }, row[i]);
  const heading = i => make('th', { scope: 'col' }, headings[i]);
  const line = row => make('tr', null, columns.map(cell.bind(null, row)));
  return [
    make('thead', null, make('tr', null, columns.map(heading))),
    make('tbody', null, rows.map(line)),
  ];
}
