// SPDX-License-Identifier: MIT
/* The drawing: who hears whom, and where the addresses are. */
/* On a circle that fills the box. */
function places(nodes, box) {
  const points = nodes.map((_, i) => {
    const angle = (2 * Math.PI * i) / nodes.length - (nodes.length === 2 ? Math.PI : Math.PI / 2);
    return [Math.cos(angle), nodes.length > 2 ? Math.sin(angle) : 0];
  });
  const fit = (values, from, to) => {
    const [least, most] = [Math.min(...values), Math.max(...values)];
    return values.map(value =>
      most - least < 0.01
        ? (from + to) / 2
        : from + ((to - from) * (value - least)) / (most - least),
    );
  };
  const xs = fit(
    points.map(point => point[0]),
    box.left,
    box.right,
  );
  const ys = fit(
    points.map(point => point[1]),
    box.top,
    box.bottom,
  );
  return nodes.map((_, i) => ({ x: xs[i], y: ys[i] }));
}

/* How the line between two nodes looks, and a note. What two others hear of each other is what they
 * say. */
function link(a, b) {
  const other = a.self ? b : b.self ? a : null;
  const deaf = [
    [a, b],
    [b, a],
  ].filter(([one, two]) => (one.unheard || []).includes(two.name)).length;
  if (isOff(a) || isOff(b)) return null;
  if (!other) return { tone: ['far', 'far warn', 'far bad'][deaf], note: '' };
  if (other.path !== 'direct') return { tone: 'bad', note: '' };
  const loss = other.loss_percent >= 1 ? `, ${other.loss_percent.toFixed(0)} % lost` : '';
  return {
    tone: loss || other.hears_me === false ? 'warn' : '',
    note: other.rtt_us === null ? '' : roundTrip(other.rtt_us) + loss,
  };
}

function drawLinks(nodes, spots) {
  const lines = [];
  const notes = [];
  nodes.forEach((a, i) =>
    nodes.slice(i + 1).forEach((b, k) => {
      const [from, to, found] = [spots[i], spots[i + 1 + k], link(a, b)];
      /* Nearer to the other one: lines cross in the middle. */
      const part = nodes.length === 2 ? 0.5 : a.self ? 0.62 : 0.38;
      if (!found || (nodes.length > 12 && !a.self && !b.self && !/warn|bad/.test(found.tone)))
        return;
      lines.push(
        make('svg:line', { class: found.tone, x1: from.x, y1: from.y, x2: to.x, y2: to.y }),
      );
      if (found.note && nodes.length <= 7)
        notes.push(
          make(
            'svg:text',
            {
              class: 'note',
              x: from.x + part * (to.x - from.x),
              y: from.y + part * (to.y - from.y) + 4,
            },
            found.note,
          ),
        );
    }),
  );
  at('legend').hidden = !lines.some(line => /warn|bad/.test(line.getAttribute('class')));
  return [make('svg:g', null, lines), make('svg:g', null, notes)];
}

const short = (name, most) => (name.length > most ? `${name.slice(0, most - 1)}…` : name);

function drawNode(node, spot, size) {
  const note =
    node.state === 'left'
      ? 'stopped'
      : isOff(node)
        ? node.state
        : node.self
          ? 'this node'
          : node.drained
            ? 'drained'
            : '';
  return make(
    'svg:g',
    { class: isOff(node) ? 'off' : null, css: { '--hue': hue(node.name) } },
    node.self && make('svg:circle', { class: 'self', cx: spot.x, cy: spot.y, r: size + 3 }),
    make('svg:circle', { class: 'disc', cx: spot.x, cy: spot.y, r: size }),
    make('svg:title', null, node.name),
    facts.nodes.length <= 16 &&
      make('svg:text', { class: 'name', x: spot.x, y: spot.y + size + 19 }, short(node.name, 16)),
    facts.nodes.length <= 16 &&
      make('svg:text', { class: 'note', x: spot.x, y: spot.y + size + 34 }, note),
  );
}

/* What is written on the holders: the name of each address, or with many, how many. */
function tagsOf(nodes) {
  const one = vip =>
    (two(vip) ? vip.holders : [vip.holder]).map(holder => ({
      name: vip.name,
      holder,
      tone: holder && !two(vip) ? '' : judge(vip).tone,
    }));
  if (facts.vips.length <= 8) return facts.vips.flatMap(one);
  return nodes
    .filter(node => heldBy(node.name).length)
    .map(node => ({ name: String(heldBy(node.name).length), holder: node.name, tone: '' }));
}

/* A tag moves with its address. */
function drawTags(nodes, spots, size, middle) {
  const taken = {};
  return make(
    'svg:g',
    null,
    tagsOf(nodes).map(tag => {
      const spot = spots[nodes.findIndex(node => node.name === tag.holder)] || middle;
      const row = (taken[tag.holder] = (taken[tag.holder] || 0) + 1);
      const words = short(tag.name, 14);
      const width = words.length * 7.6 + 18;
      const y = spot.y - (tag.holder ? size + 2 : -10) - 22 * row;
      return make(
        'svg:g',
        { class: `tag ${tag.tone}`, css: { transform: `translate(${spot.x}px, ${y}px)` } },
        make('svg:rect', { x: -width / 2, y: 0, width, height: 20, rx: 10 }),
        make('svg:text', { y: 14.5 }, words),
      );
    }),
  );
}

function draw() {
  const map = at('map');
  const width = Math.max(260, map.parentNode.clientWidth - 36);
  const nodes = facts.nodes;
  const tags =
    facts.vips.length > 8 ? 1 : Math.max(1, ...nodes.map(node => heldBy(node.name).length));
  const size = nodes.length <= 8 ? 20 : nodes.length <= 16 ? 13 : 8;
  const half = Math.min(width / 2 - 56, nodes.length > 8 ? 400 : 190);
  const top = size + 8 + 22 * tags;
  const bottom = top + (nodes.length <= 2 ? 0 : Math.min(340, 130 + 16 * nodes.length));
  const height = bottom + size + 40;
  const spots = places(nodes, { left: width / 2 - half, right: width / 2 + half, top, bottom });
  map.setAttribute('viewBox', `0 0 ${width} ${height}`);
  map.setAttribute('height', height);
  fill(map, [
    ...drawLinks(nodes, spots),
    make(
      'svg:g',
      null,
      nodes.map((node, i) => drawNode(node, spots[i], size)),
    ),
    drawTags(nodes, spots, size, { x: width / 2, y: (top + bottom) / 2 }),
  ]);
}
