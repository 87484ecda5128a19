// SPDX-License-Identifier: MIT
/* The present state: VIPs, nodes, broken network paths and checks. */
const note = words => Boolean(words) && make('div', { class: 'small soft' }, unbroken(words));
const fact = (name, words) => make('div', null, make('dt', null, name), make('dd', null, words));

function vipFacts(vip) {
  const [reached, missed] = [vip.verified_by || [], vip.unverified_by || []];
  const missing = shortList(missed, `nodes that do not reach ${vip.name}`);
  const isUnfit = vip.holder && vip.next && (vip.standbys === 0 || missed.includes(vip.next));
  const seconds = secondsOf(vip);
  const secondNames =
    seconds.length === 1
      ? make('span', { class: 'packed' }, seconds)
      : shortList(seconds, `second primaries of ${vip.name}`);
  const lacksStandby = isUnprotected(vip) && !vip.verdict_intended;
  return make(
    'dl',
    { class: 'small' },
    (vip.ports || []).length > 0 && fact('Ports', vip.ports.join(', ')),
    fact('Next', isUnfit ? badge('warn', `${vip.next}, not ready`) : vip.next || 'no other node'),
    Number.isInteger(vip.standbys) &&
      fact('Standbys', lacksStandby ? badge('warn', '0') : String(vip.standbys)),
    seconds.length > 0 && fact('Second primary', badge('warn', secondNames)),
    reached.length > 0 && fact('Verified by', shortList(reached, `nodes that reach ${vip.name}`)),
    missed.length > 0 && fact('Not reached by', badge(reached.length ? 'warn' : 'bad', missing)),
  );
}

/* An IPv6 address gets a smaller font, and wraps after a colon. */
function addressHeading(vip) {
  const address = addressOf(vip);
  const prefix = plain(vip.addresses[0]).slice(address.length);
  return make(
    'h3',
    { class: address.length > 15 ? 'address long' : 'address' },
    address.match(/[^:]+:*|:+/g).map(group => [group, make('wbr')]),
    make('span', { class: 'soft' }, prefix),
  );
}

/* A VIP that is well shows why it has its holder; any other shows the cause of its verdict. */
function vipState(vip, age) {
  const { tone, words } = describe(vip);
  if (tone === 'good') {
    const time = span(vip.since_ms + age);
    const since = vip.since_is_minimum ? `for at least ${time}` : `last change ${time} ago`;
    return [badge(tone, words), note([since, why(vip)].filter(Boolean).join(': '))];
  }
  const cause = vip.verdict_reason;
  const remarks = present([
    cause && `for ${span(vip.verdict_since_ms + age)}`,
    vip.holder && !isUnprotected(vip) && `held by ${list(holdersOf(vip))}`,
  ]);
  const reason = cause && make('div', null, unbroken(cause));
  return [badge(tone, words), reason, note(remarks.join(' · '))];
}

/* The words are those of `vipgossip status`. */
function vipNotes(isWanted) {
  return facts.vip_notes.filter(isWanted).map(({ note: parts, remedy }) => {
    const subject = subjectOf({ headline: parts });
    return make(
      'div',
      { class: 'note', 'data-key': subject },
      make('p', null, make('b', null, 'Note: '), prose(parts, subject)),
      explanation({ headline: parts, remedy }),
    );
  });
}

const isOnlyAbout = (vip, { vips }) => vips.length === 1 && vips[0] === vip.name;

function vipRow(vip, age) {
  const others = vip.addresses.slice(1).map(plain);
  const about = present([
    vip.pool ? `pool ${vip.pool}` : vip.name,
    vip.interface,
    vip.mode === 'quorum' && 'mode quorum',
    vip.group && `group ${vip.group}`,
  ]);
  return make(
    'li',
    { 'data-key': vip.name },
    make(
      'div',
      null,
      addressHeading(vip),
      serviceOf(vip) && make('div', { class: 'name' }, serviceOf(vip)),
      others.length > 0 &&
        make('div', { class: 'others' }, shortList(others, `addresses of ${vip.name}`)),
      note(about.join(' · ')),
    ),
    make('div', null, vipState(vip, age)),
    !(facts.isolated && vip.verdict === 'unknown') && vipFacts(vip),
    vipNotes(one => isOnlyAbout(vip, one)),
  );
}

/* A node reports a role check that does not pass like any other, but lacking a role is no failure.
 * Only for this node is it known whether the check could run. */
function failedCheck(node) {
  const check = checkNamed(node.failed_check);
  if (!node.failed_check || (check?.role && !(node.self && check.error))) return null;
  return `check ${node.failed_check} failed`;
}

function nodeNote(node, age) {
  if (isLive(node)) return failedCheck(node);
  const isLatest = ms => ms !== null && ms < (node.last_heard_ms ?? Infinity);
  if (isLatest(node.wrong_key_ms)) return 'has a different cluster key';
  if (isLatest(node.other_cluster_ms)) return 'has a different cluster name';
  if (node.last_heard_ms === null) return 'never heard';
  const what = node.state === 'left' ? 'shut down' : node.crashed ? 'crashed' : 'last heard';
  return `${what} ${span(node.last_heard_ms + age)} ago`;
}

/* Returns "200", or "200 (web 150)" if the priority differs for a VIP. */
function priorityOf(node) {
  if (node.witness) return 'witness';
  const differing = Object.entries(node.effective_priority || {})
    .filter(([, priority]) => priority !== null && priority !== node.priority)
    .map(([vip, priority]) => `${vip}\xa0${priority}`);
  if (!differing.length) return String(node.priority);
  return [`${node.priority} (`, shortList(differing, `priorities of ${node.name}`), ')'];
}

function nodeRow(node, age) {
  const { tone, words } = judgeNode(node);
  const isPeer = isLive(node) && !node.self;
  const held = heldBy(node).map(nameOf);
  const addresses = node.addresses.map(plain);
  const remark = nodeNote(node, age);
  return [
    [node.name, node.self && [' ', make('span', { class: 'tag' }, 'this node')]].flat(),
    [badge(tone, words), remark && [' ', make('span', { class: 'small soft' }, remark)]].flat(),
    held.length > 0 && shortList(held, `VIPs held by ${node.name}`),
    /* A node that is configured by variables is named by its address. */
    addresses.some(address => address !== node.name) && addresses.join(', '),
    priorityOf(node),
    isPeer && node.rtt_us !== null && roundTrip(node.rtt_us),
    isPeer && node.loss_percent !== null && percent(node.loss_percent),
    isPeer && node.path !== 'direct' && badge('warn', node.path),
  ];
}

function pathLines() {
  const broken = brokenPaths().map(words => make('li', null, badge('warn', words)));
  const live = facts.nodes.filter(isLive).length;
  if (broken.length || live < 2) return broken;
  return [make('li', { class: 'soft' }, `No broken network paths among the ${live} live nodes.`)];
}

function checkState(check) {
  if (check.ok && check.running === false) return badge('idle', 'not running: holder only');
  if (check.ok) return check.starting ? badge('idle', 'starting') : badge('good', 'ok');
  if (check.ok === null) return badge('idle', check.streak > 0 ? 'rising' : 'unknown');
  if (check.decides === false) return badge('idle', 'failed, with no effect here');
  if (check.weight > 0) return badge('idle', 'failed');
  const isIdleRole = check.role && check.detail !== null && !check.error;
  return isIdleRole ? badge('idle', 'not here') : badge('bad', 'failed');
}

const checkRow = (check, age) => [
  check.name,
  checkState(check),
  check.kind,
  span(check.since_ms + age),
  check.detail ? unbroken(check.detail) : null,
];

function showTables(age) {
  const vips = sorted(inUse()).map(vip => vipRow(vip, age));
  const free = freeRanges().join(', ') || 'none';
  const nodes = facts.nodes.map(node => nodeRow(node, age));
  const checks = facts.checks.map(check => checkRow(check, age));
  fill(at('vips'), [
    vipNotes(one => !inUse().some(vip => isOnlyAbout(vip, one))),
    vips.length > 0 && folded('ul', vips, 8, 'more VIP'),
    facts.vips.some(vip => vip.pool) && make('p', { class: 'soft' }, `Free addresses: ${free}`),
  ]);
  fill(
    at('nodes'),
    table(['Node', 'State', 'Holds', 'Address', 'Priority', 'RTT', 'Loss', 'Path'], nodes),
  );
  fill(at('paths'), pathLines());
  at('checks-part').hidden = !checks.length;
  text(at('checks-title'), `Checks on ${here()}`);
  fill(at('checks'), table(['Check', 'State', 'Kind', 'Since', 'Detail'], checks));
}
