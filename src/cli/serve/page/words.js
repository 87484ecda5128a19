// SPDX-License-Identifier: MIT
/* Formats durations, times, lists and sentences. */

/* Uses the units of `vipgossip status`. No-break spaces keep a number with its unit. */
function span(ms) {
  const seconds = Math.max(0, Math.round(ms / 1000));
  const [d, h, m] = [
    Math.floor(seconds / 86400),
    Math.floor(seconds / 3600) % 24,
    Math.floor(seconds / 60) % 60,
  ];
  if (d) return `${d}\xa0d ${h}\xa0h`;
  if (h) return `${h}\xa0h ${m}\xa0m`;
  return m ? `${m}\xa0m ${seconds % 60}\xa0s` : `${seconds}\xa0s`;
}

const roundTrip = us => `${(us / 1000).toFixed(us < 10000 ? 1 : 0)}\xa0ms`;
const percent = number => `${number.toFixed(0)}\xa0%`;
const clock = ms => new Date(ms - wall).toLocaleTimeString([], { hourCycle: 'h23' });
const count = (number, noun) => `${number} ${noun}${number === 1 ? '' : 's'}`;
const plain = address => address.replace(/^([\d.]+)\/32$|^(.*:.*)\/128$/, '$1$2');

function list(names, most = 4) {
  const shown =
    names.length > most ? [...names.slice(0, most - 1), `${names.length - most + 1} more`] : names;
  return shown.length < 2 ? shown.join('') : `${shown.slice(0, -1).join(', ')} and ${shown.at(-1)}`;
}

/* Capitalises a sentence, unless it starts with a name, whose case matters. */
function capital(sentence) {
  const [first] = sentence.split(/[ ,:;]/);
  const things = facts ? [...facts.nodes, ...facts.vips] : [];
  const isName = first.startsWith('vipgossip') || things.some(one => one.name === first);
  return isName || !/^[a-z]+$/.test(first) ? sentence : first[0].toUpperCase() + sentence.slice(1);
}

/* Splits a problem into its headline and the rest, at the first colon or semicolon outside
 * brackets. */
function headlineOf(sentence) {
  const problem = sentence.replace(/^node (?=node)/, ''); // not "Node node-1"
  let depth = 0;
  for (let i = 0; i < problem.length; i++) {
    depth += problem[i] === '(' ? 1 : problem[i] === ')' ? -1 : 0;
    if (depth === 0 && /^[:;] /.test(problem.slice(i, i + 2)))
      return { headline: capital(problem.slice(0, i)), cause: capital(problem.slice(i + 2)) };
  }
  return { headline: capital(problem), cause: '' };
}

/* Returns the reason of an event or a VIP, unless that adds nothing to the change itself. */
const because = one =>
  one.reason_code === 'heard' ||
  one.kind === 'service' ||
  (one.kind === 'check' && one.reason_code !== 'check_no_result')
    ? ''
    : one.reason;
