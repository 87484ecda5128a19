// SPDX-License-Identifier: MIT
/* The events of the last hour, each with a title and a reason. */
const EVENTS_SHOWN = 10;
const START_UP_MS = 5000;
const FREED_WITHIN_MS = 2000; // losing the holder is normal if the service has gone by then

/* A daemon that has just started discovers all of its peers, which is not worth showing. */
const isStartUp = time =>
  events.some(one => one.to === 'started' && time >= one.at && time < one.at + START_UP_MS);

/* For each kind of event: its tone and title, or null if the page omits it. */
const TITLES = {
  holder(event) {
    const { vip, from, to } = event;
    const isFreed = freed(event) < event.at + FREED_WITHIN_MS;
    if (!to) return [isFreed ? 'idle' : 'bad', `${vip} is no longer held by ${from}`];
    return from ? ['move', `${vip} moved from ${from} to ${to}`] : ['good', `${to} holds ${vip}`];
  },
  node({ node, from, to, at: time }) {
    if (from === 'unknown' && to === 'alive' && isStartUp(time)) return null;
    if (to === 'suspect' || (from === 'suspect' && to === 'alive')) return null;
    if (to === 'left') return ['idle', `${node} left`];
    return [{ dead: 'bad', alive: 'good' }[to] || 'idle', `${node} is ${to}`];
  },
  check({ check, to }) {
    const [tone, verb] = { ok: ['good', 'passed'], failed: ['bad', 'failed'] }[to] || ['idle'];
    return [tone, `Check ${check} ${verb || 'has no result'}`];
  },
  conflict({ vip, node, to, reason_code }) {
    if (/_(ended|gone|won)$/.test(reason_code)) return ['good', `Conflict over ${vip} ended`];
    if (reason_code === 'split_brain') return ['bad', `${vip} is also held by ${to}`];
    return ['bad', `${vip} is also used by ${node || 'another host'}`];
  },
  state({ vip, from, to }) {
    if (to === 'fault') return ['bad', `${vip} is in fault on ${here()}`];
    return from === 'fault' ? ['idle', `${vip} is no longer in fault on ${here()}`] : null;
  },
  verified({ vip, node, from, to }) {
    if (to === 'unverified') return ['bad', `${vip} is unreachable on ${node}`];
    return from === 'unverified' && to === 'verified'
      ? ['good', `${vip} is reachable on ${node}`]
      : null;
  },
  kept({ vip, to }) {
    const what = { serving: `kept on ${here()}`, passing: 'forwarded to a former holder' }[to];
    return ['idle', `Connections to ${vip} are ${what || 'no longer kept'}`];
  },
  service: ({ vip, to }) => ['idle', to ? `${vip} goes to service ${to}` : `${vip} is free`],
  take: ({ vip, from, to }) => ['idle', `${vip} is ${to ? '' : 'no longer '}taken by ${to || from}`],
  daemon: ({ node, to }) => ['idle', `vipgossipd ${to} on ${node || 'this host'}`],
  drain: ({ vip, node, to }) => ['idle', `${node} was ${to}${vip ? ` for ${vip}` : ''}`],
};

/* A later release may add kinds. */
const anyTitle = ({ kind, vip, node, check, from, to }) => [
  'idle',
  `${vip || node || check || kind}: ${from || 'none'} → ${to || 'none'}`,
];

function eventLine(event) {
  const title = (TITLES[event.kind] || anyTitle)(event);
  const reason = [because(event), event.detail, event.error, event.mac].filter(Boolean);
  return (
    title &&
    make(
      'li',
      null,
      make('time', { class: 'soft', datetime: event.time }, clock(event.at)),
      badge(...title),
      make('div', { class: 'reason soft' }, reason.join(' · ')),
    )
  );
}

function showEvents(now) {
  const lines = present(events.filter(event => event.at > now - HOUR).map(eventLine)).reverse();
  fill(
    at('events'),
    lines.length
      ? folded('ol', lines, EVENTS_SHOWN, 'earlier event')
      : [make('p', { class: 'soft' }, 'No events in the last hour.')],
  );
}
