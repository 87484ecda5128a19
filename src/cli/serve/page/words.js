// SPDX-License-Identifier: MIT
/* Formats durations, times, lists and sentences. */

/* A duration in the words of `vipgossip status`, such as "2 m 10 s". */
const DURATION = /((?<!\S)\d[\d.]* (?:[mu]s|[dhms])\b(?: \d+ [hms]\b)?)/;

/* Uses the units of `vipgossip status`, with no-break spaces. */
function span(ms) {
  const seconds = Math.max(0, Math.round(ms / 1000));
  const [d, h, m] = [
    Math.floor(seconds / 86400),
    Math.floor(seconds / 3600) % 24,
    Math.floor(seconds / 60) % 60,
  ];
  if (d) return `${d}\xa0d\xa0${h}\xa0h`;
  if (h) return `${h}\xa0h\xa0${m}\xa0m`;
  return m ? `${m}\xa0m\xa0${seconds % 60}\xa0s` : `${seconds}\xa0s`;
}

const roundTrip = us => `${(us / 1000).toFixed(us < 10000 ? 1 : 0)}\xa0ms`;
const percent = number => `${number.toFixed(0)}\xa0%`;
const clock = ms => new Date(ms - wall).toLocaleTimeString([], { hourCycle: 'h23' });
const dateAndClock = ms =>
  new Date(ms - wall).toLocaleString([], {
    dateStyle: 'medium',
    timeStyle: 'medium',
    hourCycle: 'h23',
  });
const count = (number, noun) => `${number} ${noun}${number === 1 ? '' : 's'}`;
const plain = address => address.replace(/^([\d.]+)\/32$|^(.*:.*)\/128$/, '$1$2');

const list = names =>
  names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;

/* Capitalises a sentence, unless it starts with a name or with "program:", whose case matters. */
function capital(sentence) {
  const [first] = sentence.split(/[ ,;]/);
  const things = facts ? [...facts.nodes, ...facts.vips] : [];
  const isName = first.startsWith('vipgossip') || things.some(one => one.name === first);
  return isName || !/^[a-z]+$/.test(first) ? sentence : first[0].toUpperCase() + sentence.slice(1);
}

/* Problems and remedies are lists of parts, as in `problem_parts`. Only the server knows which of
 * their words are commands or settings: quotes may come from a check, a label or a name. */
const asParts = words => (words ? [{ kind: 'text', text: words }] : []);
const asText = parts => parts.map(part => part.text).join('');

/* Returns the characters from `from` to `to` as a sentence of its own. */
function excerpt(parts, from, to) {
  let end = 0;
  return parts
    .map(({ kind, text }) => {
      const start = end;
      end += text.length;
      return { kind, text: text.slice(Math.max(0, from - start), Math.max(0, to - start)) };
    })
    .filter(part => part.text)
    .map((part, i) => (i || part.kind !== 'text' ? part : { ...part, text: capital(part.text) }));
}

/* Splits a problem into its headline and the rest, at the first colon or semicolon outside
 * brackets. */
function headlineOf(parts) {
  const problem = asText(parts);
  const start = problem.startsWith('node node') ? 'node '.length : 0; // not "Node node-1"
  let [end, depth] = [start, 0];
  for (; end < problem.length && (depth || !/^[:;] /.test(problem.slice(end, end + 2))); end++)
    depth += problem[end] === '(' ? 1 : problem[end] === ')' ? -1 : 0;
  return { headline: excerpt(parts, start, end), cause: excerpt(parts, end + 2, Infinity) };
}

/* Returns the reason of an event or a VIP, unless that adds nothing to the change itself. */
const because = one =>
  one.reason_code === 'heard' ||
  one.kind === 'service' ||
  (one.kind === 'check' && one.reason_code !== 'check_no_result')
    ? ''
    : one.reason;
