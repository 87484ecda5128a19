// SPDX-License-Identifier: MIT
/* Puts the status into words: each VIP, node and network path, and the banner. Whether a VIP is
 * served is the daemon's verdict; the page never works that out. */
const LOSS_PERCENT = 10; // from here on `vipgossip status` prints a note too

const here = () => (facts && facts.node) || 'this host';
const holdersOf = vip => ((vip.holders || []).length > 1 ? vip.holders : present([vip.holder]));
const secondsOf = vip => (vip.primaries || []).filter(node => node !== vip.holder);
const heldBy = node => facts.vips.filter(vip => holdersOf(vip).includes(node.name));
const isLive = node => ['alive', 'suspect'].includes(node.state);
const checkNamed = name => facts.checks.find(check => check.name === name);
const addressOf = vip => vip.addresses[0].split('/')[0];

const isUnprotected = vip => vip.verdict === 'unprotected';
const isFree = vip => vip.verdict === 'unused';
const inUse = () => facts.vips.filter(vip => !isFree(vip));
const serviceOf = vip => (vip.pool && vip.service) || null;
const nameOf = vip => serviceOf(vip) || vip.name;

/* Returns the free addresses of all pools, with consecutive ones as "first-last". */
function freeRanges() {
  const successor = address => {
    const base = address.includes(':') ? 16 : 10;
    return address.replace(/[^.:]*$/, last => (parseInt(last || 0, base) + 1).toString(base));
  };
  const ranges = [];
  for (const { name } of facts.vips.filter(vip => isFree(vip) && !vip.reserved)) {
    const range = ranges.at(-1);
    if (range && successor(range.at(-1)) === name) range[1] = name;
    else ranges.push([name]);
  }
  return ranges.map(range => range.join('-'));
}

/* Returns the tone of a VIP, and its verdict in words. */
function describe(vip) {
  if (vip.verdict === 'down') return { tone: 'bad', words: 'down' };
  if (vip.verdict === 'served' || isUnprotected(vip)) {
    if (!vip.holder) return { tone: 'idle', words: 'moving' };
    if (isUnprotected(vip) && !vip.verdict_intended)
      return { tone: 'warn', words: `held by ${vip.holder}, but unprotected` };
    return { tone: 'good', words: `held by ${vip.holder}` };
  }
  if (vip.verdict_cause === 'container_starting')
    return { tone: 'idle', words: 'waiting for its container' };
  return { tone: 'lost', words: 'in an unknown state' };
}

/* Puts the VIPs with problems first. */
function sorted(vips) {
  const rank = vip => ['bad', 'warn', 'lost', 'idle', 'good'].indexOf(describe(vip).tone);
  return [...vips].sort((one, other) => rank(one) - rank(other));
}

/* Returns the tone of a node, and its state in words. */
function judgeNode(node) {
  if (node.state === 'dead' && facts.isolated)
    return { tone: 'lost', words: 'not heard' };
  if (!isLive(node))
    return { tone: { dead: 'bad', left: 'idle' }[node.state] || 'warn', words: node.state };
  const unhealthy = node.healthy === false || (node.unhealthy_vips || []).length > 0;
  const drained = node.drained || (node.drained_vips || []).length > 0;
  const some = (state, vips) => [
    `${state} for `,
    shortList(vips, `VIPs for which ${node.name} is ${state}`),
  ];
  const words = [
    node.state,
    unhealthy && (node.healthy === false ? 'unhealthy' : some('unhealthy', node.unhealthy_vips)),
    drained && (node.drained ? 'drained' : some('drained', node.drained_vips)),
    node.doubled && 'duplicate',
    node.config === 'differs' && 'configuration differs',
  ]
    .filter(Boolean)
    .map((one, i) => [i > 0 && ', ', one]);
  if (node.doubled) return { tone: 'bad', words };
  if (unhealthy || node.state === 'suspect' || node.config === 'differs')
    return { tone: 'warn', words };
  return { tone: drained ? 'idle' : 'good', words };
}

/* Describes the broken paths between live nodes, in at most one line per node and one for packet
 * loss. A dead node is in the table of nodes; its paths would say nothing new. */
function brokenPaths() {
  const live = facts.nodes.filter(isLive);
  const misses = (one, other) =>
    one !== other &&
    ((one.unheard || []).includes(other.name) ||
      (other.self && one.hears_me === false) ||
      (one.self && other.path !== 'direct'));
  const lines = live.map(node => {
    const names = live.filter(other => misses(node, other)).map(other => other.name);
    const unheard = shortList(names, `nodes that ${node.name} does not hear`, { most: 8 });
    return names.length > 0 && [`${node.name} does not hear `, unheard, ' directly'];
  });
  const lossy = live
    .filter(node => node.path === 'direct' && node.loss_percent >= LOSS_PERCENT)
    .map(node => `${node.name} (${percent(node.loss_percent)})`);
  const senders = shortList(lossy, 'nodes whose packets are lost', { most: 8 });
  const loss = [`${here()} loses packets from `, senders];
  return [...lines, lossy.length > 0 && loss].filter(Boolean);
}

/* Says in one sentence how the VIPs are doing. */
function overview() {
  const vips = sorted(inUse());
  if (!vips.length) return 'No container requests an address';
  const wrong = vips.filter(vip => describe(vip).tone !== 'good').length;
  const service = serviceOf(vips[0]) ? ` (${serviceOf(vips[0])})` : '';
  const worst = `${addressOf(vips[0])}${service} is ${describe(vips[0]).words}`;
  if (wrong > 1) return `${worst} (${wrong} of ${vips.length} VIPs are affected)`;
  if (wrong === 1 || vips.length === 1) return worst;
  const names = [...new Set(vips.map(vip => vip.holder))];
  const holders = names.length > 3 ? count(names.length, 'node') : list(names);
  return `${vips.length === 2 ? 'Both' : `All ${vips.length}`} VIPs are held by ${holders}`;
}

/* Says what would happen in a failure, and which nodes an operator has taken out of service. */
function outlook() {
  const held = facts.vips.filter(vip => vip.holder);
  const alone = held.filter(isUnprotected).map(nameOf);
  const [first] = held;
  const alike =
    Boolean(first?.next) &&
    held.every(vip => vip.holder === first.holder && vip.next === first.next);
  const named = (test, one, many) => {
    const names = facts.nodes.filter(test).map(node => node.name);
    const nodes = shortList(names, `nodes that ${many}`, { most: 4 });
    return names.length > 0 && [nodes, ` ${names.length === 1 ? one : many}.`];
  };
  const unprotected = shortList(alone, 'unprotected VIPs', { most: 4 });
  const which = alone.length < held.length && [' ', unprotected];
  const sentences = [
    alike && !alone.length && `If ${first.holder} fails, ${first.next} takes over.`,
    alone.length > 0 && ['No other node is ready to take over', which, '.'],
    named(node => isLive(node) && node.drained, 'is drained', 'are drained'),
    named(node => node.state === 'left', 'was shut down', 'were shut down'),
  ];
  return sentences.filter(Boolean).map((sentence, i) => [i > 0 && ' ', sentence]);
}

/* Returns what the banner says. The first of `items` is the page's headline: the worst problem,
 * if there is one. Level and problems are those of `vipgossip status`. */
function banner(age) {
  const item = ({ problem, remedy }, level) => ({ ...headlineOf(problem), remedy, level });
  if (lost)
    return {
      tone: 'lost',
      level: 'UNKNOWN',
      items: [item(lost)],
      detail:
        'Another node may be serving the VIPs: check its page.' +
        (facts ? ` The state below is from ${dateAndClock(Date.now() + wall - age)}.` : ''),
    };
  const level = facts.status.toUpperCase();
  const [worst] = sorted(inUse());
  const vipTone = worst ? describe(worst).tone : 'good';
  if (facts.problems.length)
    return {
      tone: facts.status === 'warning' ? 'warn' : 'bad',
      level,
      items: facts.problem_parts
        .map((parts, i) => item(parts, facts.problem_levels[i]))
        .filter((_, i) => !facts.problem_folded[i]),
      detail: facts.starting || facts.waits_for ? [] : [badge(vipTone, overview())],
    };
  if (facts.starting)
    return {
      tone: 'idle',
      level,
      items: [{ headline: asParts(capital(`${here()} is starting`)) }],
      detail: 'It looks for its peers before it claims a VIP.',
    };
  const tone = vipTone === 'good' ? 'good' : 'idle';
  return { tone, level, items: [{ headline: asParts(overview()) }], detail: outlook() };
}

/* Returns why a VIP has its holder, preferably from the event of that move. */
function why(vip) {
  const move = events.findLast(event => event.kind === 'holder' && event.vip === vip.name);
  const isDelayed = ['holder_replies_on_link', 'no_reception'].includes(vip.reason_code);
  return (!isDelayed && move && move.to === vip.holder && because(move)) || because(vip);
}
