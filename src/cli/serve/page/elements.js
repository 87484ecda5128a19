// SPDX-License-Identifier: MIT
/* Elements: made without HTML, and changed only where something differs. */
/* An element, or with a name like "svg:line" one of a drawing. Strings become text, never HTML. */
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
  element.append(
    ...children.flat().filter(child => child !== null && child !== undefined && child !== false),
  );
  return element;
}

/* Makes `old` equal to `next` and touches only what differs: a selection, the focus and a movement
 * go on, and a screen reader hears only what is new. */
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
  children.forEach((child, i) => (old[i] ? morph(old[i], child) : parent.append(child)));
  old.slice(children.length).forEach(child => child.remove());
}

const text = (element, words) => {
  if (element.textContent !== words) element.textContent = words;
};
