// SPDX-License-Identifier: MIT
/* The timeline of the VIPs that have moved. Each holder has its own row, so that colour is free to
 * mean held or not held. */
const WINDOWS = [120e3, 600e3, 1800e3, HOUR]; // the shortest one that covers all moves is shown
const TIMELINES_MAX = 4;

const movesOf = vip => events.filter(event => event.kind === 'holder' && event.vip === vip.name);

/* Returns the time of the daemon's next stop, after which it observed nothing. */
function blind(time) {
  const stop = events.find(
    event => event.kind === 'daemon' && event.to === 'stopped' && event.at >= time,
  );
  return stop ? stop.at : Infinity;
}

/* Returns when the pool address that `move` left without a holder became free, which is no
 * outage. */
function freed(move) {
  if (move.to) return Infinity;
  const changes = events.filter(event => event.kind === 'service' && event.vip === move.vip);
  const before = changes.findLast(event => event.at <= move.at);
  if (before && !before.to) return move.at;
  return changes.find(event => event.at > move.at && !event.to)?.at ?? Infinity;
}

/* Returns who held the VIP from when to when, after `start`. Time that was not observed is left
 * out. */
function periods(vip, start, now) {
  const changes = movesOf(vip);
  const found = changes.map((event, i) => ({
    from: event.at,
    to: Math.min(i + 1 < changes.length ? changes[i + 1].at : now, blind(event.at), freed(event)),
    holder: event.to,
  }));
  if (changes.length && changes[0].from)
    found.unshift({ from: events[0].at, to: changes[0].at, holder: changes[0].from });
  return found.filter(one => one.to > start && (one.holder || one.to > one.from));
}

function lanes(vip, start, now) {
  const all = periods(vip, start, now);
  const left = time => 100 * Math.max(0, (time - start) / (now - start));
  const bar = one =>
    make('span', {
      class: one.holder ? 'good' : 'bad',
      css: {
        right: `${(100 - left(one.to)).toFixed(2)}%`,
        width: `${(left(one.to) - left(one.from)).toFixed(2)}%`,
      },
      title: `${clock(one.from)} to ${clock(one.to)}`,
    });
  return [...new Set(all.map(one => one.holder))].map((holder, i) =>
    make(
      'div',
      { class: i === 0 ? 'lane first' : 'lane' },
      make('b', null, i === 0 && vip.name),
      make('span', null, holder || 'no holder'),
      make('div', { class: 'track' }, all.filter(one => one.holder === holder).map(bar)),
    ),
  );
}

function axis(start, now) {
  const format = { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' };
  const time = ms => new Date(ms - wall).toLocaleTimeString([], format);
  const labels = [time(start), time((start + now) / 2), lost ? time(now) : 'now'];
  const marks = labels.map(label => make('span', null, label));
  return make('div', { class: 'axis soft' }, marks);
}

function showTimeline(now) {
  const recent = vip => movesOf(vip).filter(event => event.from && event.at > now - HOUR);
  const moved = sorted(inUse()).filter(vip => recent(vip).length);
  const first = Math.min(...moved.map(vip => recent(vip)[0].at));
  const start = now - (WINDOWS.find(length => first > now - 0.9 * length) || HOUR);
  const more = moved.length - TIMELINES_MAX;
  at('lanes').hidden = !moved.length;
  fill(at('lanes'), [
    moved.slice(0, TIMELINES_MAX).map(vip => lanes(vip, start, now)),
    axis(start, now),
    more > 0 && make('div', { class: 'axis soft' }, `${count(more, 'more VIP')} moved.`),
  ]);
}
