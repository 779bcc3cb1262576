// Draws the hash space as a ring: who has which part of it. Inside as it was, outside as it is after
// nodes joined or left; there, what did not change its node is pale. A ring without arcs, or with too
// many, shows where the keys lie that move. A few keys stand around the ring by name.
//
//   keyRing({ before: [[0.2, 3], …],     // each arc's end as a part of the ring, and its node
//             after: [[0.1, 5], …],      // empty if nothing changes
//             moved: [[0.001, 0], …],    // by equal parts of the ring: what moves, and what for nothing
//             keys: [{ name: 'alice', place: 0.3, was: [2], is: [5] }, …],
//             joined: [5], left: [] },   // the numbers of nodes that joined or left
//           { width: 260, theme })
//
// Each of these may be left out. There are colours for `mostInRing` nodes beside those that joined. See
// node_bars.js for what is returned.
import { drawing, mark, placed, told } from './svg.js';
import { widthOfText } from './style.js';
import { readable } from './units.js';

export const mostInRing = 8;
const widest = 260;
const line = 16;

const arcsOf = (ends) =>
  ends.map(([to, node], i) => ({ from: i === 0 ? 0 : ends[i - 1][0], to, node }));

/** The arcs, cut where their earlier nodes differ. Each part says whether it `stays` with its node. */
const compared = (arcs, earlier) =>
  arcs.flatMap(({ from, to, node }) =>
    earlier
      .filter((e) => e.from < to && from < e.to)
      .map((e) => ({ from: Math.max(from, e.from), to: Math.min(to, e.to), node, stays: e.node === node })),
  );

/** The colour of a node. Those that joined have the one that stands for keys that move to them. */
const colourInRing = (node, joined, theme) =>
  joined.includes(node) ? theme.moves : theme.nodes[node % theme.nodes.length];

/** Black on light colours, and white on dark ones. */
function readableOn(colour) {
  const [red, green, blue] = [1, 3, 5].map((i) => parseInt(colour.slice(i, i + 2), 16));
  return 0.3 * red + 0.59 * green + 0.11 * blue > 130 ? '#000000' : '#ffffff';
}

/** The point that lies `turn` of the way round a circle, from its top. */
const pointAt = (middle, radius, turn) => ({
  x: middle + radius * Math.sin(2 * Math.PI * turn),
  y: middle - radius * Math.cos(2 * Math.PI * turn),
});

/** The outline of an arc. `inner` and `outer` are parts of the radius. */
function sector(middle, inner, outer, from, to) {
  const end = Math.min(to, from + 0.9999); // an arc that ends where it begins would be none
  const at = (part, turn) => {
    const { x, y } = pointAt(middle, part * middle, turn);
    return `${x.toFixed(2)} ${y.toFixed(2)}`;
  };
  const arc = (part) => `A${part * middle} ${part * middle} 0 ${end - from > 0.5 ? 1 : 0}`;
  return `M${at(outer, from)}${arc(outer)} 1 ${at(outer, end)}L${at(inner, end)}${arc(inner)} 0 ${at(inner, from)}z`;
}

function band(arcs, inner, outer, joined, middle, theme) {
  return arcs.map(({ from, to, node, stays }) => {
    const colour = colourInRing(node, joined, theme);
    const shape = mark('path', {
      d: sector(middle, inner, outer, from, to),
      fill: colour,
      'fill-opacity': stays ? 0.3 : 1,
      stroke: theme.paper,
      'stroke-width': 0.75,
    });
    const radius = ((inner + outer) / 2) * middle;
    const { x, y } = pointAt(middle, radius, (from + to) / 2);
    const text = { x, y: y + 4, 'text-anchor': 'middle', 'pointer-events': 'none', 'font-weight': 700 };
    return [
      told(shape, `node ${node}: ${readable(100 * (to - from))}% of the ring, from ${readable(from)} to ${readable(to)}`),
      (to - from) * 2 * Math.PI * radius > 8 + widthOfText(String(node)) &&
        mark('text', { ...text, fill: stays ? theme.ink : readableOn(colour) }, String(node)),
    ];
  });
}

/** A band of which as much is coloured as moves. What would be too thin to be seen is a hairline. */
function movedBand(moved, middle, theme) {
  const shapes = { stays: [sector(middle, 0.76, 0.98, 0, 1)], needless: [], moves: [] };
  moved.forEach(([all, needless], i) => {
    let from = i / moved.length;
    for (const [sort, part] of [['needless', needless], ['moves', all - needless]]) {
      if (part <= 0) continue;
      shapes[sort].push(sector(middle, 0.76, 0.98, from, from + Math.max(part, 0.08 / middle)));
      from += part;
    }
  });
  return Object.entries(shapes).map(([sort, all]) => mark('path', { d: all.join(''), fill: theme[sort] }));
}

/** Whether a key 'stays', 'moves' since a node joined or left, or moves for nothing: 'needless'. */
export function fateOf({ was, is }, { joined = [], left = [] }) {
  if (is.every((node) => was.includes(node))) return 'stays';
  return is.some((n) => joined.includes(n)) || was.some((n) => left.includes(n)) ? 'moves' : 'needless';
}

/**
 * A key with its nodes, "alice: 2 → 5". Where room is short, it has only the nodes that change, and a long name loses
 * its beginning, which keys often share.
 */
function labelOf({ name, was, is, fate }, room) {
  const arrow = (from, to) => (fate === 'stays' ? `: ${from}` : `: ${from} → ${to}`);
  const isRoomy = fate === 'stays' || 1.15 * widthOfText(name + arrow(was, is)) <= room;
  const nodes = isRoomy ? arrow(was, is) : arrow(was.filter((n) => !is.includes(n)), is.filter((n) => !was.includes(n)));
  const letters = [...name].slice(-200);
  let text = name + nodes;
  while (1.15 * widthOfText(text) > room && letters.shift()) text = `…${letters.join('')}${nodes}`;
  return text;
}

/** Heights near the wanted ones, which ascend, with a line's room between them. */
function spread(wanted, height) {
  let above = -line / 2;
  const pushed = wanted.map((y) => (above = Math.max(y, above + line)));
  return pushed.map((y, i) => Math.min(y, height - (wanted.length - i - 0.5) * line));
}

export function keyRing({ before = [], after = [], moved = [], keys = [], joined = [], left = [] }, { width, theme }) {
  const all = keys.map((key) => ({ ...key, fate: fateOf(key, { joined, left }) }));
  const lead = 14; // between the ring and the names
  const longest = Math.max(0, ...all.map((key) => 1.15 * widthOfText(labelOf(key, Infinity))));
  // Where the names would leave the ring no room, the mouse shows them.
  const room = all.length > 0 && width >= 300 ? Math.min(longest, 0.3 * width - lead) : 0;
  const margin = room && room + lead;
  const size = Math.min(widest, width - 2 * margin);
  const middle = size / 2;
  const sides = [all.filter((k) => k.place < 0.5), all.filter((k) => k.place >= 0.5)];
  const height = Math.max(size + 8, ...sides.map((side) => (room ? side.length * line : 0)));
  const top = (height - size) / 2;
  const was = arcsOf(before);
  const ring =
    was.length > 0
      ? [
          band(was, 0.5, 0.72, joined, middle, theme),
          band(compared(arcsOf(after), was), 0.76, 0.98, joined, middle, theme),
        ]
      : movedBand(all.length > 0 ? [] : moved, middle, theme);
  const at = (part, { place }) => {
    const { x, y } = pointAt(middle, part * middle, place);
    return { x: margin + x, y: top + y };
  };
  const marks = sides.map((side, onLeft) => {
    side.sort((a, b) => at(1, a).y - at(1, b).y);
    const heights = spread(side.map((key) => at(1.1, key).y), height);
    const x = onLeft ? room : margin + size + lead;
    return side.map((key, i) => {
      const [foot, dot] = [at(was.length > 0 ? 0.7 : 0.96, key), at(0.96, key)];
      const stays = key.fate === 'stays';
      const way = `M${foot.x} ${foot.y}L${dot.x} ${dot.y}${room ? `L${x + (onLeft ? 3 : -3)} ${heights[i]}` : ''}`;
      const text = { x, y: heights[i] + 4, 'text-anchor': onLeft ? 'end' : 'start', 'font-weight': stays ? 400 : 700 };
      const made = mark(
        'g',
        {},
        mark('path', { d: way, fill: 'none', stroke: theme.faint, 'stroke-width': 0.75 }),
        mark('circle', { cx: dot.x, cy: dot.y, r: 4.5, fill: stays ? theme.paper : theme[key.fate], stroke: theme.ink }),
        room > 0 && mark('text', text, labelOf(key, room)),
      );
      return told(made, labelOf(key, Infinity));
    });
  });
  return drawing(size + 2 * margin, height, placed(drawing(size, size, ring), margin, top), marks);
}
