// SPDX-License-Identifier: MIT
/* Builds elements without parsing HTML, and updates only what differs. */
const present = children =>
  children.flat(Infinity).filter(child => child !== null && child !== undefined && child !== false);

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

/* The style is copied as a property, and only the reader opens or closes a fold. */
const isCopied = attribute => attribute !== 'style' && attribute !== 'open';

/* Makes `old` equal to `next`, and touches only what differs. */
function morph(old, next, keyed) {
  if (old.nodeType === Node.TEXT_NODE) {
    if (old.data !== next.data) old.data = next.data;
    return old;
  }
  for (const { name } of [...old.attributes])
    if (isCopied(name) && !next.hasAttribute(name)) old.removeAttribute(name);
  for (const { name, value } of next.attributes)
    if (isCopied(name) && old.getAttribute(name) !== value) old.setAttribute(name, value);
  if (old.style.cssText !== next.style.cssText) old.style.cssText = next.style.cssText;
  arrange(old, [...next.childNodes], keyed);
  return old;
}

/* Gives `parent` these children. One with a key reuses the element of that key in `keyed`, wherever
 * that was. Any other reuses the next child of its type that has no key. */
function arrange(parent, children, keyed) {
  const spare = [...parent.childNodes].filter(child => !child.dataset?.key);
  const reuse = child => {
    if (child.dataset?.key) return keyed.get(child.dataset.key)?.shift();
    const index = spare.findIndex(old => old.nodeName === child.nodeName);
    return index < 0 ? null : spare.splice(index, 1)[0];
  };
  const wanted = children.map(child => morph(reuse(child) ?? child, child, keyed));
  for (const child of [...parent.childNodes]) if (!wanted.includes(child)) child.remove();
  wanted.forEach((child, i) => {
    if (parent.childNodes[i] !== child) parent.insertBefore(child, parent.childNodes[i] ?? null);
  });
}

let awaited = null; // { root, key } of a focused control that a disconnection has removed

const keyOf = control => control.closest('[data-key]')?.dataset.key;

/* Returns the awaited control once it is back, unless the reader has moved on. */
function takeAwaited(root) {
  if (awaited?.root !== root) return null;
  const controls = [...root.querySelectorAll('button, summary')];
  const found = controls.find(control => keyOf(control) === awaited.key);
  const hasMovedOn = document.activeElement !== document.body;
  if (found || hasMovedOn || !(lost || eventsLost)) awaited = null;
  return hasMovedOn ? null : found;
}

/* Updates the content of `root`. The focus, the selection and an open fold stay with their subject,
 * and a screen reader hears only what is new. Every control needs a `data-key` that says what it
 * does, so that it never turns into another one. */
function fill(root, children) {
  const before = root.contains(document.activeElement) ? document.activeElement : null;
  const key = before && keyOf(before);
  const keyed = new Map();
  for (const old of root.querySelectorAll('[data-key]'))
    keyed.set(old.dataset.key, [...(keyed.get(old.dataset.key) ?? []), old]);
  arrange(root, present(children), keyed);
  if (before && !before.isConnected && (lost || eventsLost)) awaited = { root, key };
  const focused = before ?? takeAwaited(root);
  if (!focused?.isConnected || focused === document.activeElement) return;
  /* The element has moved, perhaps into a fold. */
  if (!focused.matches('summary')) focused.closest('details')?.setAttribute('open', '');
  focused.focus({ preventScroll: true });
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

/* Keeps each duration in the text on one line. */
const unbroken = words =>
  words.split(DURATION).map((part, i) => (i % 2 ? make('span', { class: 'whole' }, part) : part));

const opened = new Set(); // the keys of the lists and folds that are shown in full

/* A list whose items beyond `most` are folded away. */
function folded(tag, items, most, noun) {
  const rest = items.slice(most);
  const summary = make('summary', null, count(rest.length, noun));
  const attributes = { 'data-key': noun, open: opened.has(noun) };
  return [
    make(tag, null, items.slice(0, most)),
    rest.length > 0 && make('details', attributes, summary, make(tag, null, rest)),
  ];
}

function noteFold({ target }) {
  if (target.open) opened.add(target.dataset.key);
  else opened.delete(target.dataset.key);
}

/* A button that shows the rest of a list, and hides it again. A screen reader may announce the
 * button without its list, so its name has the list's subject. */
function opener(key, words, subject) {
  const isOpen = opened.has(key);
  const label = isOpen ? '(fewer)' : words;
  const aria = { 'aria-expanded': `${isOpen}`, 'aria-label': `${label}: ${subject}` };
  return make('button', { type: 'button', class: 'more', 'data-key': key, ...aria }, label);
}

function toggle(event) {
  const key = event.target.closest('button.more')?.dataset.key;
  if (!key) return;
  if (!opened.delete(key)) opened.add(key);
  show();
}

/* Shows "a, b and 3 more", which opens to all names. `subject` says what the names are. A list
 * whose subject is not unique within the page needs a `key`. */
function shortList(names, subject, { most = 3, key = subject } = {}) {
  if (names.length <= most) return list(names);
  const start = opened.has(key) ? `${list(names)} ` : `${names.slice(0, most - 1).join(', ')} and `;
  return [start, opener(key, `${names.length - most + 1} more`, subject)];
}

/* `rows` are lists of cells, the first of which begins with a unique name. A column without any
 * content is left out. */
function table(headings, rows) {
  const filled = cell => present([cell]).length > 0;
  const columns = [...headings.keys()].filter(i => rows.some(row => filled(row[i])));
  const cell = (row, i) =>
    i === 0
      ? make('th', { scope: 'row' }, row[i])
      : make('td', { 'data-label': headings[i] }, row[i]);
  const heading = i => make('th', { scope: 'col' }, headings[i]);
  const line = row =>
    make('tr', { 'data-key': present([row[0]])[0] }, columns.map(cell.bind(null, row)));
  return [
    make('thead', null, make('tr', null, columns.map(heading))),
    make('tbody', null, rows.map(line)),
  ];
}
