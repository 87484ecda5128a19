// SPDX-License-Identifier: MIT
/* Words: spans, times, lists, and sentences with commands in them. */
function span(ms) {
  const seconds = Math.max(0, Math.round(ms / 1000));
  const [d, h, m] = [
    Math.floor(seconds / 86400),
    Math.floor(seconds / 3600) % 24,
    Math.floor(seconds / 60) % 60,
  ];
  if (d) return `${d} d ${h} h`;
  if (h) return `${h} h ${m} min`;
  return m ? `${m} min` : `${seconds} s`;
}

const clock = ms => new Date(ms - wall).toLocaleTimeString([], { hour12: false });
/* These reasons say no more than the event does. */
const because = event =>
  event.kind === 'check' || event.reason_code === 'heard' ? '' : event.reason;
const list = names =>
  names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
const count = (number, one, many) => `${number} ${number === 1 ? one : many}`;
const hue = name =>
  HUES[
    Math.max(
      0,
      facts.nodes.findIndex(node => node.name === name),
    ) % HUES.length
  ];
const plain = address => address.replace(/\/(32|128)$/, '');

/* 'commands' between quotes as something to copy: a click selects all of it. */
function advice(sentence) {
  return sentence
    .split(/\B'([^']+)'\B/)
    .map((part, i) => (i % 2 ? make('code', { class: 'type' }, part) : part));
}

const capital = words =>
  words.replace(
    /^(node|check|no|the|this|interface) /,
    word => word[0].toUpperCase() + word.slice(1),
  );

/* Without a remedy of its own, a problem has it after the first colon outside brackets. */
function problem(sentence, remedy) {
  if (remedy)
    return [
      make('b', null, capital(sentence)),
      ...advice(remedy[0].toUpperCase() + remedy.slice(1)),
    ];
  let depth = 0;
  for (let i = 0; i < sentence.length; i++) {
    depth += sentence[i] === '(' ? 1 : sentence[i] === ')' ? -1 : 0;
    if (depth === 0 && sentence.startsWith(': ', i))
      return [
        make('b', null, capital(sentence.slice(0, i))),
        ...advice(sentence[i + 2].toUpperCase() + sentence.slice(i + 3)),
      ];
  }
  return [make('b', null, ...advice(capital(sentence)))];
}
