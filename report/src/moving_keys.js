// Draws the keys that move when nodes join or leave: above the nodes as they were, below as they are
// now, and between them each key's way from its old node to the new one.
//
//   movingKeys({ shares: [0.1, 0.1, …],         // of the keys, by node, before
//                moves: [[0, 10, 0.009], …],    // from which node, to which, what part of all keys
//                joined: [10], left: [] },      // the numbers of nodes that joined or left
//              { width: 300, height: 150, theme })
//
// The width of a node is its share of the keys. See node_bars.js for what is returned.
import { drawing, mark, told } from './svg.js';
import { widthOfText } from './style.js';
import { readable } from './units.js';

/** The way of some keys, from `from` above to `to` below. */
function way(from, to, top, bottom) {
  const middle = (top + bottom) / 2;
  const points = [from, top, from, middle, to, middle, to, bottom].map((n) => n.toFixed(1));
  return `M${points.slice(0, 2).join(' ')}C${points.slice(2).join(' ')}`;
}

export function movingKeys(
  { shares, moves, joined = [], left = [] },
  { width, height = 150, theme },
) {
  const nodes = Math.max(shares.length, ...joined.map((n) => n + 1));
  const before = Array.from({ length: nodes }, (_, n) => shares[n] ?? 0);
  const after = [...before];
  for (const [from, to, part] of moves) {
    after[from] -= part;
    after[to] += part;
  }
  const slot = width / nodes;
  const scale = (0.86 * slot) / Math.max(...before, ...after);
  const [top, bottom, thick] = [28, height - 28, 9];
  const start = (shown, n) => (n + 0.5) * slot - (shown[n] * scale) / 2;

  // A node's keys stand in the order of the nodes to which they go or from which they come, so that
  // few ways cross. Those that stay go straight down.
  const stays = before.map((share, n) => [
    n,
    n,
    share - moves.reduce((sum, [from, , part]) => sum + (from === n ? part : 0), 0),
  ]);
  const parts = [...moves, ...stays].filter(([, , part]) => part * scale > 0.02);
  const taken = (side, shown) => {
    const next = before.map((_, n) => start(shown, n));
    const place = new Map();
    for (const some of [...parts].sort((a, b) => a[1 - side] - b[1 - side])) {
      const wide = some[2] * scale;
      place.set(some, next[some[side]] + wide / 2);
      next[some[side]] += wide;
    }
    return place;
  };
  const [above, below] = [taken(0, before), taken(1, after)];
  const kind = ([from, to]) =>
    from === to ? 'stays' : joined.includes(to) || left.includes(from) ? 'moves' : 'needless';
  const path = (shape, sort, wide) =>
    mark('path', {
      d: shape,
      fill: 'none',
      stroke: theme[sort],
      'stroke-width': wide,
      'stroke-opacity': sort === 'needless' ? 0.6 : 0.9,
    });
  const shapeOf = (some) => way(above.get(some), below.get(some), top + thick, bottom - thick);
  const drawn = ['stays', 'needless', 'moves'].map((sort) => {
    const all = parts.filter((some) => kind(some) === sort);
    // Many nodes have hundreds of ways that are thinner than a mouse can hit. A single mark for those
    // that leave a node is drawn much sooner.
    const [thin, wide] = [true, false].map((is) => all.filter(([, , part]) => part * scale < 1 === is));
    const bundles = new Map();
    for (const some of thin) bundles.set(some[0], [...(bundles.get(some[0]) ?? []), some]);
    return [
      ...[...bundles.values()].map((some) =>
        path(some.map(shapeOf).join(''), sort, some.reduce((sum, [, , part]) => sum + part * scale, 0) / some.length),
      ),
      ...wide.map((some) =>
        told(
          path(shapeOf(some), sort, some[2] * scale),
          some[0] === some[1]
            ? `${readable(100 * some[2])}% of the data stays on node ${some[0]}`
            : `${readable(100 * some[2])}% of the data moves from node ${some[0]} to node ${some[1]}`,
        ),
      ),
    ];
  });

  /** The nodes whose numbers have room; those that joined or left come first. */
  const numbered = (shown, changed) => {
    const room = widthOfText(String(nodes - 1)) * 1.1 + 4;
    const taken = [];
    for (const n of [...changed, ...shown.keys()]) {
      if (shown[n] * scale >= 0.02 && taken.every((other) => Math.abs(other - n) * slot >= room)) taken.push(n);
    }
    return taken;
  };
  /** The middle of a node's number, which stays inside the drawing. */
  const within = (n) => {
    const half = 0.55 * widthOfText(String(n));
    return Math.min(Math.max((n + 0.5) * slot, half), width - half);
  };
  const row = (shown, y, textY, changed) => {
    const named = numbered(shown, changed);
    return shown.map((share, n) => {
      if (share * scale < 0.02) return null;
      const special = changed.includes(n);
      return [
        mark('rect', {
          x: start(shown, n),
          y,
          width: share * scale,
          height: thick,
          fill: special ? theme.moves : theme.keys,
        }),
        named.includes(n) &&
          mark(
            'text',
            {
              x: within(n),
              y: textY,
              'text-anchor': 'middle',
              'font-weight': special ? 700 : 400,
            },
            String(n),
          ),
      ];
    });
  };
  return drawing(
    width,
    height,
    drawn,
    row(before, top, top - 6, left),
    row(after, bottom - thick, bottom + 14, joined),
  );
}
