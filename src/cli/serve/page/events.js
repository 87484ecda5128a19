// SPDX-License-Identifier: MIT
/* The events of the last hour, each with a title and a reason. */
const EVENTS_SHOWN = 10;
const START_UP_MS = 5000;
const VERDICT_WITHIN_MS = 15000; // how long a verdict may follow its cause
const TOGETHER_MS = 2000; // the same change of several VIPs within this time takes one line

/* A daemon that has just started discovers all of its peers, which is not worth showing. */
const isStartUp = time =>
  events.some(one => one.to === 'started' && time >= one.at && time < one.at + START_UP_MS);

/* The history has no `isolated`, but it has the verdicts from which the daemon derives that. */
const CUT_OFF_CAUSES = ['isolated', 'holder_unheard'];
const wasCutOff = time =>
  events.some(
    one =>
      one.kind === 'verdict' &&
      CUT_OFF_CAUSES.includes(one.reason_code) &&
      Math.abs(one.at - time) < VERDICT_WITHIN_MS,
  );

/* For each kind of event: its tone and title, or null if the page omits it. `vip` may name several
 * VIPs, and `is` is the verb for their number. */
const TITLES = {
  verdict({ vip, is, from, to, reason_code, at: time }) {
    if (reason_code === 'container_starting') return ['idle', `${vip} ${is} not served yet`];
    if (to === 'down') return ['bad', `${vip} ${is} down`];
    if (to === 'unknown') return ['lost', `The state of ${vip} is unknown`];
    if (to === 'unused') return from === 'down' ? ['idle', `${vip} ${is} no longer used`] : null;
    if (from === 'down')
      return ['good', `${vip} ${is} served again${to === 'served' ? '' : ', but unprotected'}`];
    if (from === 'unknown' && isStartUp(time)) return null;
    if (to === 'unprotected') return ['idle', `${vip} ${is} unprotected`];
    return ['good', `${vip} ${is} ${from === 'unprotected' ? 'protected' : to}`];
  },
  holder({ vip, is, from, to }) {
    if (!to) return ['idle', `${vip} ${is} no longer held by ${from}`];
    return from ? ['move', `${vip} moved from ${from} to ${to}`] : ['good', `${to} holds ${vip}`];
  },
  node({ node, from, to, at: time }) {
    if (from === 'unknown' && to === 'alive' && isStartUp(time)) return null;
    if (to === 'suspect' || (from === 'suspect' && to === 'alive')) return null;
    if (to === 'dead' && wasCutOff(time)) return ['lost', `${here()} no longer hears ${node}`];
    if (to === 'left') return ['idle', `${node} left`];
    return [{ dead: 'bad', alive: 'good' }[to] || 'idle', `${node} is ${to}`];
  },
  check({ check, from, to, reason_code, detail }) {
    if (reason_code === 'check_cleared') return ['idle', `Failure of check ${check} cleared`];
    if (reason_code === 'check_retried') return ['idle', `Check ${check} is tried again`];
    const now = checkNamed(check);
    const couldNotRun = now?.error && now.detail === detail;
    const lacks = from === 'ok' ? 'no longer passes' : 'does not pass';
    if (reason_code === 'check_failed' && now?.role && !couldNotRun)
      return ['idle', `Role check ${check} ${lacks}`];
    const [tone, verb] = { ok: ['good', 'passed'], failed: ['bad', 'failed'] }[to] || ['idle'];
    return [tone, `Check ${check} ${verb || 'has no result'}`];
  },
  conflict({ vip, is, node, to, reason_code }) {
    if (/_(ended|gone|won)$/.test(reason_code)) return ['good', `Conflict over ${vip} ended`];
    if (reason_code === 'split_brain') return ['bad', `${vip} ${is} also held by ${to}`];
    if (node) return ['warn', `${vip} ${is} held by ${node}, which ${here()} does not hear`];
    return ['bad', `${vip} ${is} also used by another host`];
  },
  state({ vip, from, to }) {
    if (to === 'fault') return ['bad', `${here()} cannot hold ${vip}`];
    return from === 'fault' ? ['idle', `${here()} can hold ${vip} again`] : null;
  },
  verified({ vip, is, node, from, to }) {
    if (to === 'unverified') return ['bad', `${vip} ${is} unreachable on ${node}`];
    return from === 'unverified' && to === 'verified'
      ? ['good', `${vip} ${is} reachable on ${node}`]
      : null;
  },
  kept({ vip, to }) {
    const what = { serving: `kept on ${here()}`, passing: 'forwarded to a former holder' }[to];
    return ['idle', `Connections to ${vip} are ${what || 'no longer kept'}`];
  },
  service: ({ vip, is, to }) => ['idle', to ? `Service ${to} gets ${vip}` : `${vip} ${is} free`],
  take({ vip, is, from, to }) {
    return ['idle', `${vip} ${is} ${to ? '' : 'no longer '}taken by ${to || from}`];
  },
  second_primary({ vip, from, to }) {
    if (to) return ['warn', `${to} is a second primary, so ${vip} cannot fail over to it`];
    return ['idle', `${from} is no longer a second primary for ${vip}`];
  },
  daemon({ node, to }) {
    const host = node || 'this host';
    return to === 'recovered'
      ? ['warn', `vipgossipd restarted on ${host} after a crash or power cut`]
      : ['idle', `vipgossipd ${to} on ${host}`];
  },
  drain: ({ vip, node, to }) => ['idle', `${node} was ${to}${vip ? ` for ${vip}` : ''}`],
};

/* A later release may add kinds. */
const anyTitle = ({ kind, vip, node, check, from, to }) => [
  'idle',
  `${vip || node || check || kind}: ${from || 'none'} → ${to || 'none'}`,
];

/* Merges the events that differ only in their VIP. The changes of one kind to one VIP stay in their
 * order, so that the last line about it is true. */
function merged(all) {
  const groups = [];
  const byChange = new Map();
  const lastIndex = new Map();
  for (const event of all) {
    const { kind, vip, node, from, to, reason, detail, error, mac } = event;
    const change = JSON.stringify([kind, Boolean(vip), node, from, to, reason, detail, error, mac]);
    const subject = `${kind} ${vip}`;
    let index = byChange.get(change) ?? -1;
    const isInOrder = index > (lastIndex.get(subject) ?? -1);
    if (!vip || !isInOrder || event.at - groups[index].event.at > TOGETHER_MS)
      index = groups.push({ event, vips: [] }) - 1;
    if (vip) groups[index].vips.push(vip);
    byChange.set(change, index);
    lastIndex.set(subject, index);
  }
  return groups;
}

/* Stands for the VIPs in a title. No name contains a line break. */
const VIPS = '\n';

function eventLine({ event, vips }) {
  const subject = { vip: vips.length ? VIPS : '', is: vips.length > 1 ? 'are' : 'is' };
  const title = (TITLES[event.kind] || anyTitle)({ ...event, ...subject });
  if (!title) return null;
  const key = JSON.stringify(event);
  const [tone, words] = title;
  const names = () => shortList(vips, words.replace(VIPS, 'VIPs'), { key: `of ${key}` });
  const named = words.split(VIPS).map((part, i) => [i > 0 && names(), part]);
  const reason = [because(event), event.detail, event.error, event.mac].filter(Boolean);
  return make(
    'li',
    { 'data-key': key },
    make('time', { class: 'soft', datetime: event.time }, clock(event.at)),
    badge(tone, named),
    make('div', { class: 'reason soft' }, unbroken(reason.join(' · '))),
  );
}

function showEvents(now) {
  const recent = events.filter(event => event.at > now - HOUR);
  const lines = present(merged(recent).map(eventLine)).reverse();
  const none = events.length ? 'No events in the last hour.' : 'Loading …';
  fill(at('events'), [
    Boolean(eventsLost) && make('p', null, badge('warn', `Events are unavailable: ${eventsLost}`)),
    lines.length
      ? folded('ol', lines, EVENTS_SHOWN, 'earlier event')
      : !eventsLost && make('p', { class: 'soft' }, none),
  ]);
}
