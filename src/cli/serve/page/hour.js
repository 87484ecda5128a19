// SPDX-License-Identifier: MIT
/* The last hour: who held each address when, and what happened. */
/* How much of the past is shown. */
function reach(now) {
  const first = Math.min(
    now,
    ...events.filter(event => event.at > now - HOUR).map(event => event.at),
  );
  return WINDOWS.find(length => first > now - length) || HOUR;
}

/* From when on the daemon was not there to see anything, after this moment. */
function blind(time) {
  const stop = events.find(
    event => event.kind === 'daemon' && event.to === 'stopped' && event.at >= time,
  );
  return stop ? stop.at : Infinity;
}

/* Who held the address from when to when. What nobody saw stays empty. */
function periods(vip, now, length) {
  const changes = events.filter(event => event.kind === 'holder' && event.vip === vip.name);
  const found = changes.map((event, i) => ({
    from: event.at,
    to: Math.min(i + 1 < changes.length ? changes[i + 1].at : now, blind(event.at)),
    holder: event.to,
    first: i === 0,
  }));
  if (!found.length) return [{ from: now - vip.since_ms, to: now, holder: vip.holder }];
  /* The daemon does not know who it was before it first heard of the address. */
  if (changes[0].from)
    found.unshift({
      from: Math.max(events[0].at, now - length),
      to: changes[0].at,
      holder: changes[0].from,
    });
  return found.filter(one => one.to > now - length && !(one.first && !one.holder));
}

function lane(vip, now, length, width) {
  const left = time => 100 * Math.max(0, 1 - (now - time) / length);
  return make(
    'div',
    { class: 'lane' },
    make('span', null, vip.name),
    make(
      'div',
      { class: 'track' },
      periods(vip, now, length).map(one => {
        const part = left(one.to) - left(one.from);
        return make(
          'span',
          {
            class: [
              one.holder ? '' : 'nobody',
              (part * width) / 100 < 7 * (one.holder || 'nobody').length + 16 ? 'narrow' : '',
            ]
              .join(' ')
              .trim(),
            css: {
              left: `${left(one.from).toFixed(2)}%`,
              width: `${part.toFixed(2)}%`,
              ...(one.holder && { '--hue': hue(one.holder) }),
            },
            title: `${one.holder || 'nobody'}, ${clock(one.from)} to ${clock(one.to)}`,
          },
          one.holder || 'nobody',
        );
      }),
    ),
  );
}

function showLanes(now) {
  const width = at('lanes').clientWidth - 90;
  const length = reach(now);
  const time = ms =>
    new Date(ms - wall).toLocaleTimeString([], {
      hour: '2-digit',
      minute: '2-digit',
      hour12: false,
    });
  const times = [1, 0.75, 0.5, 0.25, 0].map(part =>
    make('i', null, part || lost ? time(now - part * length) : 'now'),
  );
  text(at('events-title'), length === HOUR ? 'The last hour' : `The last ${length / 60e3} minutes`);
  const moved =
    facts.vips.length <= 8
      ? facts.vips
      : facts.vips.filter(vip => periods(vip, now, length).length > 1);
  at('lanes').hidden = !moved.length;
  fill(at('lanes'), [
    ...moved.map(vip => lane(vip, now, length, width)),
    make(
      'div',
      { class: 'lane small soft' },
      make('span'),
      make('div', { class: 'track times' }, times),
    ),
  ]);
}

/* An event as a sentence; null: it is of no interest here. */
function tell(event) {
  const { kind, vip, node, check, from, to } = event;
  if (kind === 'holder' && to)
    return [
      from ? '' : 'good',
      from ? `${vip} moved from ${from} to ${to}` : `${vip} is served by ${to}`,
    ];
  if (kind === 'holder') return ['bad', `${vip} lost its holder, ${from}`];
  if (kind === 'daemon')
    return [to === 'started' ? 'good' : '', `vipgossipd on ${node || 'this host'} ${to}`];
  if (kind === 'drain') return ['', `${node} was ${to}${vip ? ` for ${vip}` : ''}`];
  if (kind === 'kept') {
    const where = { serving: 'still served here', passing: 'passed on' }[to] || 'kept no longer';
    return ['', `connections of ${vip} are ${where}`];
  }
  if (kind === 'node' && (to === 'suspect' || (from === 'suspect' && to === 'alive'))) return null;
  if (kind === 'node')
    return [
      { dead: 'bad', alive: 'good' }[to] || '',
      `${node} is ${{ left: 'stopped', alive: 'there' }[to] || to}`,
    ];
  if (kind === 'check')
    return [
      { ok: 'good', failed: 'bad' }[to] || '',
      `check ${check} ${{ ok: 'passes', failed: 'fails' }[to] || `is ${to}`}`,
    ];
  if (kind === 'conflict' && from && to)
    return ['bad', `${vip} is held by ${from} and ${to} at once`];
  if (kind === 'conflict') return ['bad', `${vip} is used by ${node || 'another host'} too`];
  if (kind === 'verified')
    return to === 'unverified' ? ['bad', `${vip} is not reached at ${node}`] : null;
  if (kind === 'state')
    return to === 'fault' || from === 'fault'
      ? [to === 'fault' ? 'bad' : '', `${vip} here: ${from} → ${to}`]
      : null;
  return ['', `${vip || node || check || kind}: ${from || 'nothing'} → ${to || 'nothing'}`];
}

function eventLine(event) {
  const [tone, words] = tell(event);
  const why = [because(event), event.detail, event.error, event.mac].filter(Boolean).join(', ');
  return make(
    'li',
    { class: tone },
    make('time', { class: 'soft', datetime: event.time }, clock(event.at)),
    make('span', null, make('b', null, words), why && ` ${why}`),
  );
}

function showEvents(now) {
  const lines = events
    .filter(event => event.at > now - HOUR && tell(event))
    .reverse()
    .map(eventLine);
  const later = lines.slice(8);
  fill(at('events'), [
    lines.length
      ? make('ol', { 'aria-labelledby': 'events-title' }, lines.slice(0, 8))
      : make('p', { class: 'soft' }, 'Nothing has changed.'),
    ...(later.length
      ? [
          make(
            'details',
            null,
            make('summary', null, `${later.length} earlier`),
            make('ol', null, later),
          ),
        ]
      : []),
  ]);
}
