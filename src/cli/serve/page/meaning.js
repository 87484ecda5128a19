// SPDX-License-Identifier: MIT
/* What the facts mean: is each address served, and what is to be said first? */
const two = vip => ((vip.holders || []).length > 1 ? list(vip.holders) : '');

/* Is this address served? */
function judge(vip) {
  const asked = (vip.unverified_by || []).length > 0 && !(vip.verified_by || []).length;
  if (facts.starting && !vip.holder) return { tone: 'warn', said: 'is not known yet' };
  if (two(vip)) return { tone: 'bad', said: `is held by ${two(vip)} at once` };
  if ((vip.taken_on || []).length)
    return { tone: 'bad', said: `is used by another program on ${list(vip.taken_on)}` };
  if (!vip.holder && vip.since_ms < 10 * facts.interval_ms)
    return { tone: 'warn', said: 'is moving' };
  if (!vip.holder) return { tone: 'bad', said: 'is served by nobody' };
  if (vip.conflict) return { tone: 'bad', said: 'is used by another host too' };
  if (asked) return { tone: 'bad', said: `is held by ${vip.holder}, but nobody reaches it there` };
  if (vip.holder === facts.node && (vip.service || {}).state === 'failed')
    return { tone: 'warn', said: `is held by ${vip.holder}, but its service has failed` };
  if ((vip.routes || []).some(route => route.error))
    return { tone: 'warn', said: `is held by ${vip.holder}, but a route is missing` };
  const although = ['', ', although it is unhealthy', ', although it is drained'][vip.tier] || '';
  return { tone: although ? 'warn' : 'good', said: `is served by ${vip.holder}${although}` };
}

function verdict(age) {
  const vips = facts ? facts.vips : [];
  const judged = vips.map(vip => ({ vip, ...judge(vip) }));
  const wrong = judged
    .filter(one => one.tone === 'bad')
    .concat(judged.filter(one => one.said === 'is moving'));
  if (lost)
    return {
      tone: 'lost',
      headline: `The daemon on ${(facts && facts.node) || 'this host'} does not answer`,
      detail: facts
        ? 'Whether the addresses are served is not known here: ask another node. ' +
          `What follows was so at ${clock(Date.now() + wall - age)}, ${span(age)} ago.`
        : '',
    };
  if (facts.starting || facts.waits_for)
    return {
      tone: 'warn',
      headline: `${facts.node || 'This host'} ${facts.waits_for ? 'waits' : 'is starting'}`,
      detail: facts.waits_for
        ? `It waits for ${facts.waits_for}.`
        : 'It listens to the other nodes before it does anything.',
    };
  const tone = { ok: 'good', warning: 'warn', critical: 'bad' }[facts.status] || 'bad';
  if (wrong.length === 1)
    return {
      tone: wrong[0].tone,
      headline: `${wrong[0].vip.name} ${wrong[0].said}`,
      detail: rest(judged, wrong),
    };
  const trouble = wrong.some(one => one.vip.holder) ? 'in trouble' : 'not served';
  if (wrong.length)
    return {
      tone: 'bad',
      headline: `${wrong.length} of ${vips.length} addresses are ${trouble}`,
      detail: rest(judged, wrong),
    };
  if (vips.length === 1)
    return { tone, headline: `${vips[0].name} ${judged[0].said}`, detail: future(vips[0], tone) };
  return {
    tone,
    headline: `${vips.length === 2 ? 'Both' : `All ${vips.length}`} addresses are served`,
    detail: holders(vips, tone),
  };
}

const attention = tone => (tone === 'good' ? '' : ' Something needs attention, though:');

function rest(judged, wrong) {
  const fine = judged.length - wrong.length;
  return fine ? `${count(fine, 'other address is', 'other addresses are')} served.` : '';
}

function future(vip, tone) {
  const next = vip.next
    ? `If ${vip.holder} fails, ${vip.next} takes over.`
    : 'No other node can take over.';
  return next + attention(tone);
}

function holders(vips, tone) {
  const names = [...new Set(vips.map(vip => vip.holder))];
  const next = [...new Set(vips.map(vip => vip.next))];
  if (names.length === 1 && next.length === 1) return `By ${names[0]}. ${future(vips[0], tone)}`;
  return `By ${list(names.slice(0, 4))}${names.length > 4 ? ' and others' : ''}.` + attention(tone);
}

/* Why it has this holder: as the move itself says, if that is remembered. */
function why(vip) {
  const move = events.findLast(event => event.kind === 'holder' && event.vip === vip.name);
  return because(move && move.to === vip.holder && because(move) ? move : vip);
}

/* What is wrong comes first. */
function sorted(vips) {
  const rank = vip => ['bad', 'warn', 'good'].indexOf(judge(vip).tone);
  return [...vips].sort((one, two) => rank(one) - rank(two));
}
