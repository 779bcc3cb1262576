// Shows where placement strategies put keys: what each node has of them and of the load, which part of
// that hot keys cause, what salting changes, and what moves when nodes join or leave.
import { fateOf, keyRing, mostInRing } from './key_ring.js';
import { movingKeys } from './moving_keys.js';
import { axisEnd, nodeBars } from './node_bars.js';
import { howMany, someOf } from './designs.js';
import { wrapped } from './style.js';
import { colourKey, drawing, mark, placed, stacked } from './svg.js';
import { readable } from './units.js';

const mostStrategies = 12;
const gap = 24;
const narrow = (width) => width < 560;
const percent = (share) => `${readable(100 * share)}%`;
const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);
const most = (numbers) => numbers.reduce((a, b) => Math.max(a, b), 0);

/** A drawing below its name, which is bold, and what it shows. */
function titled(name, words, width, theme, made) {
  const bold = name ? wrapped(name, 0.84 * width, 13) : [];
  const faint = wrapped(words, width, 12);
  const lines = [
    ...bold.map((text, i) =>
      mark('text', { x: 0, y: 13 + 16 * i, 'font-weight': 600, 'font-size': 13 }, text),
    ),
    ...faint.map((text, i) =>
      mark('text', { x: 0, y: 13 + 16 * (bold.length + i), fill: theme.faint }, text),
    ),
  ];
  return { head: drawing(width, 16 * lines.length + 6, lines), made };
}

/** Puts titled drawings side by side. The drawings of a row begin at the same height. */
function inRows(parts, columns, width) {
  const column = (width - gap * (columns - 1)) / columns;
  const rows = [];
  for (let i = 0; i < parts.length; i += columns) {
    const row = parts.slice(i, i + columns);
    const head = most(row.map((part) => part.head.attributes.height));
    const high = most(row.map((part) => part.made.attributes.height));
    rows.push(
      drawing(
        width,
        head + high,
        row.map(({ head: words, made }, c) => [
          placed(words, c * (column + gap), head - words.attributes.height),
          placed(made, c * (column + gap), head),
        ]),
      ),
    );
  }
  return stacked(width, rows, 16);
}

/** What a strategy is called: the only one of a result has no label. */
const nameOf = (point) => point.label || point.placed?.strategy || '';

const columnWidth = (width, columns) => (width - gap * (columns - 1)) / columns;

/** What is drawn of a strategy, in this order. */
const measures = [
  { name: 'keys', of: 'keys', shares: (p) => p.keys, hot: () => undefined },
  { name: 'load', of: 'load', shares: (p) => p.load, hot: (p) => p.hot },
  { name: 'writes after salting', of: 'load', shares: (p) => p.salted, hot: (p) => p.salted_hot },
];

function drawBars(points, { width, theme }) {
  // Without popular keys, the load is spread as the keys are.
  const skewed = points.some(({ placed: p }) =>
    p.load.some((load, i) => Math.abs(load - p.keys[i]) > 1e-4),
  );
  const shown = measures.filter(
    (m) => (skewed || m.of === 'keys') && points.some(({ placed: p }) => m.shares(p)?.length),
  );
  const end = axisEnd(points.flatMap(({ placed: p }) => shown.flatMap((m) => m.shares(p) ?? [])));
  // Where there is room, a strategy has a row, and else a column.
  const columns = narrow(width)
    ? Math.min(2, points.length)
    : shown.length > 1
      ? shown.length
      : Math.min(3, points.length);
  const panel = columnWidth(width, columns);
  const one = (point, measure) => {
    const shares = measure.shares(point.placed);
    const size = { width: panel, height: narrow(width) ? 100 : 112, theme };
    const nodes = point.placed.nodes;
    const bars = {
      shares,
      nodes,
      hot: measure.hot(point.placed),
      of: measure.of,
      most: end,
      even: point.placed.even,
    };
    return titled(
      nameOf(point),
      `${measure.name}: max ${percent(most(shares))}`,
      panel,
      theme,
      nodeBars(bars, size),
    );
  };
  const bands = [];
  for (let i = 0; i < points.length; i += columns) bands.push(points.slice(i, i + columns));
  const parts = narrow(width)
    ? bands.flatMap((band) => shown.flatMap((m) => band.map((p) => one(p, m))))
    : points.flatMap((p) => shown.map((m) => one(p, m)));
  const hot = points.some(({ placed: p }) => most(p.hot) > 0);
  const key = [
    { colour: theme.keys, text: 'share of keys' },
    ...(skewed ? [{ colour: theme.load, text: 'share of load' }] : []),
    ...(hot ? [{ colour: theme.hot, text: 'load from hot keys' }] : []),
  ];
  return stacked(width, [colourKey(key, width, theme), inRows(parts, columns, width)], 6);
}

function barsNote([{ placed: p }]) {
  const mean = p.even ? 'The dashed line is an even share.' : '';
  const hot = p.hot_keys > 0 ? ` Hot keys (${readable(p.hot_keys)}) each get at least a fifth of a node’s mean load.` : '';
  const salted = p.salted ? ` Each has ${p.salts} salts, all of which a read visits; the mean read fan-out is ${readable(p.reads_per_read)}.` : '';
  const old =
    p.hot_keys === null
      ? ' This result has no hot-key shares and no data movement: run it again to add them.'
      : '';
  return `${mean}${hot}${old || salted}`.trim();
}

function bars(points, all) {
  const rows = points.flatMap(({ label, placed: p }) =>
    p.keys.map((keys, node) => ({
      strategy: label,
      node,
      keys,
      load: p.load[node],
      load_of_hot_keys: p.hot[node] ?? null,
      salted_load: p.salted?.[node] ?? null,
      salted_load_of_hot_keys: p.salted_hot?.[node] ?? null,
    })),
  );
  return {
    id: 'keys_and_load',
    title: 'Keys and load by node',
    note: barsNote(points) + howMany(points, all),
    rows,
    draw: (view) => drawBars(points, view),
  };
}

const changes = {
  add: { id: 'joins', one: 'a node joins', more: (n) => `${n} nodes join` },
  remove: { id: 'leaves', one: 'a node leaves', more: (n) => `${n} nodes leave` },
};

/** The nodes that are there only afterwards, and those whose keys all go elsewhere. */
function changed(p, change) {
  const { moves, nodes } = p[change];
  const were = p.keys.length;
  if (change === 'add') {
    return { joined: Array.from({ length: nodes - were }, (_, i) => were + i), left: [] };
  }
  // Of few keys, a node that stays may lose all too. But one that leaves gets none.
  const gone = p.keys.map((share, node) => ({
    node,
    has: Math.round(
      1e4 * (share + sum(moves.map(([from, to, part]) => (to === node ? part : from === node ? -part : 0)))),
    ),
  }));
  gone.sort((a, b) => a.has - b.has || b.node - a.node);
  return { joined: [], left: gone.slice(0, were - nodes).map((n) => n.node) };
}

function movesOf(points, all, change) {
  const moving = points.filter(({ placed: p }) => p[change]?.moves.length > 0);
  if (moving.length === 0) return [];
  const { id, one, more } = changes[change];
  const [{ placed: first }] = moving;
  const count = Math.abs(first[change].nodes - first.keys.length);
  const what = count === 1 ? one : more(count);
  const shown = moving.map((point) => {
    const { moves } = point.placed[change];
    const nodes = changed(point.placed, change);
    const needless = sum(
      moves
        .filter(([from, to]) => !nodes.joined.includes(to) && !nodes.left.includes(from))
        .map(([, , part]) => part),
    );
    return { ...point, moves, ...nodes, moved: sum(moves.map(([, , part]) => part)), needless };
  });
  const draw = ({ width, theme }) => {
    const columns = narrow(width) ? 1 : Math.min(2, shown.length);
    const panel = columnWidth(width, columns);
    const parts = shown.map((p) => {
      const words =
        `${percent(p.moved)} of the data moves` +
        (p.needless > 0.00005 ? `, ${percent(p.needless)} unnecessarily` : '');
      const picture = movingKeys(
        { ...p, shares: p.placed.keys },
        { width: panel, height: 160, theme },
      );
      return titled(nameOf(p), words, panel, theme, picture);
    });
    const key = [
      {
        colour: theme.moves,
        text: change === 'add' ? 'moves to a new node' : 'moves from a removed node',
      },
      ...(shown.some((p) => p.needless > 0)
        ? [{ colour: theme.needless, text: 'moves between existing nodes' }]
        : []),
      { colour: theme.stays, text: 'stays' },
    ];
    return stacked(width, [colourKey(key, width, theme), inRows(parts, columns, width)], 6);
  };
  return [
    {
      id,
      title: `Data moved when ${what}`,
      note:
        `From ${first.keys.length} ${first.keys.length === 1 ? 'node' : 'nodes'} (top) to ${first[change].nodes} (bottom).` +
        howMany(points, all),
      rows: shown.flatMap(({ label, moves }) =>
        moves.map(([from, to, part]) => ({
          strategy: label,
          from_node: from,
          to_node: to,
          part_of_keys: part,
        })),
      ),
      draw,
    },
  ];
}

/** What keyRing() draws of a point: its arcs if there are colours for their nodes, and its keys. */
function ringOf({ ring, placed: p }) {
  const nodesOf = (arcs) => new Set(arcs.map(([, node]) => node));
  const joined = changed(p, 'add').joined;
  const drawn = nodesOf(ring.before).size <= mostInRing && ring.before.length > 0 && (joined.length === 0 || ring.after.length > 0);
  const keys = (ring.keys ?? []).map(({ name, place, nodes, add }) => ({ name, place, was: nodes, is: add }));
  return { before: drawn ? ring.before : [], after: drawn ? ring.after : [], keys, joined };
}

function rings(points) {
  const shown = points
    .map((p) => ({ ...p, ring: ringOf(p) }))
    .filter(({ ring }) => ring.before.length + ring.keys.length > 0);
  if (shown.length === 0) return [];
  const [{ ring: first }] = shown;
  const listed = first.keys.length > 0;
  const grows = first.joined.length > 0;
  const arcs = shown.some(({ ring }) => ring.before.length > 0);
  const fates = (ring) => ring.keys.map((key) => fateOf(key, ring));
  const wordsOf = (ring) =>
    listed && grows
      ? `${fates(ring).filter((fate) => fate !== 'stays').length} of ${ring.keys.length} keys move${ring.keys[0].was.length > 1 ? ' a replica' : ''}`
      : ring.before.length > 0
        ? `${ring.before.length} arcs`
        : '';
  const draw = ({ width, theme }) => {
    const columns = Math.max(1, Math.min(3, Math.floor(width / (listed ? 400 : 140))));
    const panel = columnWidth(width, columns);
    const parts = shown.map((p) =>
      titled(nameOf(p), wordsOf(p.ring), panel, theme, keyRing(p.ring, { width: panel, theme })),
    );
    const key = [
      { fate: 'moves', colour: theme.moves, text: 'moves to a new node' },
      { fate: 'needless', colour: theme.needless, text: 'moves between existing nodes' },
    ].filter(({ fate }) => shown.some((p) => fates(p.ring).includes(fate)));
    const drawn = inRows(parts, columns, width);
    return key.length > 0 ? stacked(width, [colourKey(key, width, theme), drawn], 6) : drawn;
  };
  const rowsOf = ({ label: strategy, ring }) =>
    listed
      ? ring.keys.map(({ name, place, was, is }) => ({ strategy, key: name, place, before: was.join(' '), after: is.join(' ') }))
      : ['before', 'after'].flatMap((when) =>
          ring[when].map(([to, node], i, all) => ({ strategy, when, node, from: i === 0 ? 0 : all[i - 1][0], to })),
        );
  return [
    {
      id: listed ? 'each_key' : 'ring',
      title: listed ? 'Placement of each key' : grows ? 'The ring before and after' : 'The ring',
      note: [
        'The circle is the hash space.',
        listed && `Each key is labeled with its node${grows ? '; an arrow shows its new node after the join' : ''}.`,
        arcs && 'Each arc is a token range, labeled with its owner.',
        arcs && grows && 'The inner ring is before the join and the outer ring after it; ranges that moved are in full color.',
      ]
        .filter(Boolean)
        .join(' '),
      rows: shown.flatMap(rowsOf),
      draw,
    },
  ];
}

/** The figures of a section whose points are placement strategies; none for any other. */
export function placements(section) {
  const all = section.points.filter((p) => p.placed?.keys.length > 0);
  const points = someOf(all, mostStrategies);
  if (points.length === 0) return [];
  const ring = rings(points);
  const spread = [bars(points, all), ...movesOf(points, all, 'add')];
  // Of a few keys, each one says more than their sums.
  const first = points[0].ring.keys ? [...ring, ...spread] : [...spread, ...ring];
  return [...first, ...movesOf(points, all, 'remove')];
}
