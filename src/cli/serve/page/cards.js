// SPDX-License-Identifier: MIT
/* The parts of the page that are text: verdict, problems, addresses, nodes, checks. */
function showVerdict(age) {
  const { tone, headline, detail } = verdict(age);
  const problems = lost ? [lost] : facts.problems;
  const remedies = lost ? [] : facts.problem_remedies;
  at('verdict').className = tone;
  at('sign').setAttribute('d', SIGNS[tone]);
  text(at('headline'), headline);
  text(at('detail'), detail);
  fill(
    at('problems'),
    problems.map((one, i) =>
      make('li', { class: tone === 'bad' && i > 0 ? 'warn' : tone }, ...problem(one, remedies[i])),
    ),
  );
  document.title = `${{ good: '✓', warn: '!', bad: '✗', lost: '?' }[tone]} ${headline} · vipgossip`;
  const colour = { good: '1a8a4e', warn: 'c98a10', bad: 'd0342c', lost: '7b8490' }[tone];
  const icon =
    `data:image/svg+xml,<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 48 48'>` +
    `<rect width='48' height='48' rx='12' fill='%23${colour}'/><path d='${SIGNS[tone]}' ` +
    `fill='none' stroke='white' stroke-width='6' stroke-linecap='round'/></svg>`;
  if (at('icon').getAttribute('href') !== icon) at('icon').setAttribute('href', icon);
}

function row(name, ...words) {
  return [make('dt', null, name), make('dd', null, ...words)];
}

function addresses(vip) {
  const most = vip.addresses.length > 3 ? 2 : 3;
  const more = vip.addresses.length - most;
  return vip.addresses.slice(0, most).map(plain).join(', ') + (more > 0 ? ` and ${more} more` : '');
}

const keptAt = ([node, number]) =>
  `${count(number, 'older connection lives', 'older connections live')} on at ${node}`;

function vipCard(vip, age) {
  const { tone, said } = judge(vip);
  const elsewhere = Object.entries((vip.kept_connections || {}).elsewhere || {});
  return make(
    'li',
    { class: `card ${tone}` },
    make(
      'h3',
      null,
      make('span', null, vip.name),
      make('code', { class: 'soft', title: vip.addresses.join(' ') }, addresses(vip)),
    ),
    make(
      'p',
      { class: 'who' },
      two(vip) || vip.holder || (facts.starting ? 'not known yet' : 'nobody'),
    ),
    vip.holder &&
      tone !== 'good' &&
      make('p', { class: 'why' }, two(vip) ? 'both at once' : `${vip.name} ${said}`),
    make(
      'dl',
      { class: 'small' },
      row('since', `${span(vip.since_ms + age)}${why(vip) ? `: ${why(vip)}` : ''}`),
      row('next', vip.next || 'no other node can take it'),
      vip.holder &&
        row(
          'reached by',
          (vip.verified_by || []).length ? list(vip.verified_by) : 'nobody has asked yet',
        ),
      elsewhere.length > 0 && row('kept', elsewhere.map(keptAt).join(', ')),
    ),
  );
}

const byName = name => facts.nodes.find(node => node.name === name) || { state: 'unknown' };
const isOff = node => !['alive', 'suspect'].includes(node.state);
const heldBy = name => facts.vips.filter(vip => (vip.holders || [vip.holder]).includes(name));

/* With a blank, for those who hear the page. */
const chip = (tone, words) => [' ', make('span', { class: `chip ${tone}` }, words)];

function nodeChips(node) {
  const chips = heldBy(node.name)
    .map(vip => ['good', vip.name])
    .slice(0, 5);
  if (node.state !== 'alive')
    chips.push([
      node.state === 'left' ? '' : node.state === 'suspect' ? 'warn' : 'bad',
      { left: 'stopped', unknown: 'never heard' }[node.state] || node.state,
    ]);
  if (node.drained || (node.drained_vips || []).length) chips.push(['warn', 'drained']);
  if (node.healthy === false || (node.unhealthy_vips || []).length)
    chips.push(['bad', 'unhealthy']);
  if (node.config === 'differs') chips.push(['warn', 'other configuration']);
  if (node.witness) chips.push(['', 'witness']);
  return chips.flatMap(([tone, words]) => chip(tone, words));
}

const roundTrip = us =>
  us < 1000 ? `${(us / 1000).toFixed(1)} ms` : `${Math.round(us / 1000)} ms`;

function nodeLine(node, age) {
  const words = [
    plain(node.addresses[0]),
    node.witness ? 'votes only' : `priority ${node.priority}`,
  ];
  if (node.self) words.push('you see the cluster from here');
  if (node.last_heard_ms !== null && isOff(node))
    words.push(`last heard ${span(node.last_heard_ms + age)} ago`);
  if (!node.self && !isOff(node)) {
    if (node.path !== 'direct') words.push(node.path);
    if (node.rtt_us !== null) words.push(`${roundTrip(node.rtt_us)} away`);
    if (node.loss_percent !== null) words.push(`${node.loss_percent.toFixed(0)} % lost`);
    if (node.hears_me === false) words.push('does not hear this node');
    const deaf = (node.unheard || []).filter(name => !byName(name).self && !isOff(byName(name)));
    if (deaf.length) words.push(`does not hear ${list(deaf)}`);
  }
  return make(
    'li',
    { class: isOff(node) ? 'off' : null, css: { '--hue': hue(node.name) } },
    make('b', null, node.name),
    ...nodeChips(node),
    make('div', { class: 'small soft' }, words.join(' · ')),
  );
}

function checkLine(check, age) {
  const failure = check.role && !check.error ? ['', 'not here'] : ['bad', 'fails'];
  const [tone, words] =
    check.ok === null ? ['', 'no result yet'] : check.ok ? ['good', 'passes'] : failure;
  return make(
    'li',
    null,
    make('b', null, check.name),
    ...chip(tone, words),
    make(
      'span',
      { class: 'small soft' },
      ` ${check.detail || ''}${check.ok === null ? '' : ` · for ${span(check.since_ms + age)}`}`,
    ),
  );
}
