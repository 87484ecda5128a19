// SPDX-License-Identifier: MIT
/* The timeline of the VIPs that have moved, were not served or had a second primary. Each of these
 * states and each holder has its own lane, so that nothing is shown by colour alone. */
const WINDOWS = [120e3, 600e3, 1800e3, HOUR]; // the shortest one that covers all changes is shown
const TIMELINES_MAX = 4;

/* Returns the lane for a state, or null during a move, and for a free or unobserved VIP. */
function laneOf({ holder, verdict }) {
  if (verdict === 'down') return { label: 'down', tone: 'bad' };
  if (verdict === 'unknown') return { label: 'unknown', tone: 'lost' };
  return holder && verdict && verdict !== 'unused' ? { label: holder, tone: 'good' } : null;
}

/* Returns the VIP's state before the oldest event. A new VIP begins as unknown. */
function firstState(vip) {
  const before = kind => {
    const change = events.find(event => event.kind === kind && event.vip === vip.name);
    if (!change) return vip[kind];
    return kind === 'verdict' && change.from === 'unknown' ? null : change.from;
  };
  return { holder: before('holder'), verdict: before('verdict') };
}

/* Replays the events from `state`, and returns which lane applied from when to when. `laneFor`
 * returns a state's lane, if any. `apply` changes the state by an event. */
function replay(state, laneFor, apply, now) {
  const found = [];
  let from = events[0]?.at ?? now;
  const advance = to => {
    const [lane, last] = [laneFor(state), found.at(-1)];
    if (lane && last?.label === lane.label && last.to === from) last.to = to;
    else if (lane && to > from) found.push({ ...lane, from, to });
    from = to;
  };
  for (const event of events) {
    /* A daemon that crashed has observed nothing since its last event. */
    if (event.kind === 'daemon' && event.to === 'started') state = {};
    advance(event.at);
    if (event.kind === 'daemon' && event.to === 'stopped') state = {};
    apply(state, event);
  }
  advance(Math.max(now, from + 1));
  return found;
}

function holderPeriods(vip, now) {
  const apply = (state, event) => {
    if (event.vip === vip.name && ['holder', 'verdict'].includes(event.kind))
      state[event.kind] = event.to;
  };
  return replay(firstState(vip), laneOf, apply, now);
}

/* Returns the VIP's second primaries before the oldest event. */
function firstSeconds(vip) {
  const found = new Set(secondsOf(vip));
  for (const { kind, vip: name, from, to } of [...events].reverse()) {
    if (kind !== 'second_primary' || name !== vip.name) continue;
    if (from) found.add(from);
    else found.delete(to);
  }
  return found;
}

/* As in the status, a second primary counts only while it is live. A daemon that starts reports its
 * peers again, but recalls without an event whether its own node was one. */
function secondPrimaryPeriods(vip, now) {
  const seconds = firstSeconds(vip);
  const laneFor = ({ absent }) =>
    absent && [...seconds].some(node => !absent.has(node))
      ? { label: 'second primary', tone: 'warn' }
      : null;
  const apply = (state, { kind, vip: name, node, from, to }) => {
    if (kind === 'daemon' && to === 'started') {
      state.absent = new Set();
      for (const one of seconds) if (one !== here()) seconds.delete(one);
    } else if (kind === 'node') {
      state.absent?.[isLive({ state: to }) ? 'delete' : 'add'](node);
    } else if (kind === 'second_primary' && name === vip.name) {
      if (to) seconds.add(to);
      else seconds.delete(from);
    }
  };
  return replay({ absent: new Set() }, laneFor, apply, now);
}

/* Returns the periods of all lanes of the VIP, the earliest first. */
const periods = (vip, now) =>
  [...holderPeriods(vip, now), ...secondPrimaryPeriods(vip, now)].sort(
    (one, other) => one.from - other.from,
  );

/* Returns when the first move, outage or second primary began, or Infinity if there was none. */
const firstChange = all =>
  all.find(one => one.tone !== 'good' || one.label !== all[0].label)?.from ?? Infinity;

function lanes({ vip, all }, start, now) {
  const shown = all.filter(one => one.to > start);
  const left = time => 100 * Math.max(0, (time - start) / (now - start));
  const bar = one =>
    make('span', {
      class: one.tone,
      css: {
        right: `${(100 - left(one.to)).toFixed(2)}%`,
        width: `${(left(one.to) - left(one.from)).toFixed(2)}%`,
      },
      title: `${clock(one.from)} to ${clock(one.to)}`,
    });
  return [...new Set(shown.map(one => one.label))].map((label, i) =>
    make(
      'div',
      { class: i === 0 ? 'lane first' : 'lane', 'aria-hidden': 'true' },
      make('b', null, i === 0 && vip.name),
      make('span', null, label),
      make('div', { class: 'track' }, shown.filter(one => one.label === label).map(bar)),
    ),
  );
}

function axis(start, now) {
  const format = { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' };
  const time = ms => new Date(ms - wall).toLocaleTimeString([], format);
  const labels = [time(start), time((start + now) / 2), lost ? time(now) : 'now'];
  const marks = labels.map(label => make('span', null, label));
  return make('div', { class: 'axis soft', 'aria-hidden': 'true' }, marks);
}

function showTimeline(now) {
  /* Without the latest events, the last holder's lane must not go on. */
  const end = eventsLost ? Math.min(now, eventsUntil) : now;
  const changed = sorted(inUse())
    .map(vip => ({ vip, all: periods(vip, end).filter(one => one.to > now - HOUR) }))
    .filter(({ all }) => firstChange(all) < Infinity);
  const first = Math.min(...changed.map(({ all }) => firstChange(all)));
  const start = now - (WINDOWS.find(length => first > now - 0.9 * length) || HOUR);
  const more = changed.length - TIMELINES_MAX;
  const shown = opened.has('lanes') ? changed : changed.slice(0, TIMELINES_MAX);
  const rest = opener('lanes', count(more, 'more VIP'), 'VIPs in the timeline');
  at('lanes').hidden = !changed.length;
  fill(at('lanes'), [
    shown.map(one => lanes(one, start, now)),
    axis(start, now),
    more > 0 && make('div', { class: 'axis soft' }, rest),
  ]);
}
