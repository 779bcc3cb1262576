// Draws what each node has, as bars: its keys, or its load with the part that hot keys cause.
//
//   nodeBars({ shares: [0.1, 0.12, …],  // of all, by node
//              hot: [0, 0.05, …],       // the part of it that hot keys cause; may be left out
//              of: 'keys',              // or 'load': decides the colour
//              nodes: 2000,             // how many there are, if `shares` has only quantiles of them
//              most: 0.2,               // where the axis ends, so that several drawings have one
//              even: true },            // mark the share that each node would have if all had the same
//            { width: 300, height: 110, theme })
//
// All drawings here return a tree: elementOf() in svg.js makes an SVG element of it. `theme` is one of
// the themes in style.js.
import { drawing, mark, told } from './svg.js';
import { widthOfText } from './style.js';
import { readable } from './units.js';

const percent = (share) => `${readable(100 * share)}%`;

/** Round steps for an axis of shares that ends at `most`: at most six. */
function ticksTo(most) {
  const power = 10 ** Math.floor(Math.log10(most));
  const step = [power / 5, power / 2, power, 2 * power].find((s) => most / s <= 5.01);
  return Array.from({ length: Math.floor(most / step + 0.001) + 1 }, (_, i) => i * step);
}

/** The end of an axis for these shares: a little above the largest, and never above the whole. */
export const axisEnd = (shares) => Math.min(1, 1.05 * Math.max(...shares, 1e-9));

/**
 * The nodes in the order in which they are drawn. Where there are too many to tell them apart, they
 * are in the order of their shares; and of more than one for each pixel, only some are drawn.
 */
function inOrder(shares, hot, room) {
  const nodes = shares.map((share, node) => ({ share, node, hot: hot?.[node] ?? 0 }));
  if (nodes.length <= room / 5) return { nodes, sorted: false };
  nodes.sort((a, b) => b.share - a.share);
  const drawn = Math.min(nodes.length, Math.floor(room));
  const at = (i) => Math.round((i * (nodes.length - 1)) / Math.max(1, drawn - 1));
  return { nodes: Array.from({ length: drawn }, (_, i) => nodes[at(i)]), sorted: true };
}

export function nodeBars(
  { shares, hot, of, nodes: count = shares.length, most, even },
  { width, height = 110, theme },
) {
  const [left, below, top] = [38, 18, 6];
  const [room, high] = [width - left, height - below - top];
  const { nodes, sorted } = inOrder(shares, hot, room);
  const slot = room / nodes.length;
  const gap = sorted ? 0 : Math.min(4, 0.2 * slot);
  const y = (share) => top + high * (1 - Math.min(share, most) / most);
  const bar = (i, from, to, fill) =>
    to > from &&
    mark('rect', {
      x: left + i * slot + gap / 2,
      width: slot - gap + (sorted ? 0.3 : 0),
      y: y(to),
      height: y(from) - y(to),
      fill,
    });
  const bars = nodes.map(({ share, node, hot: part }, i) =>
    told(
      mark('g', {}, bar(i, 0, share - part, theme[of]), bar(i, share - part, share, theme.hot)),
      `node ${node}: ${percent(share)} of the ${of}${part > 0 ? `, ${percent(part)} from hot keys` : ''}`,
    ),
  );
  const grid = ticksTo(most).map((share) => [
    mark('path', { d: `M${left} ${y(share)}H${width}`, stroke: theme.line }),
    mark('text', { x: left - 6, y: y(share) + 4, 'text-anchor': 'end' }, percent(share)),
  ]);
  const every = Math.ceil((widthOfText(String(nodes.length - 1)) + 6) / slot);
  const all = `${count} nodes, largest first`;
  const names = sorted
    ? mark(
        'text',
        { x: Math.min(left, width - widthOfText(all)), y: height - 3, fill: theme.faint },
        all,
      )
    : nodes.map(
        ({ node }, i) =>
          i % every === 0 &&
          mark(
            'text',
            {
              x: left + (i + 0.5) * slot,
              y: height - 3,
              'text-anchor': 'middle',
              fill: theme.faint,
            },
            String(node),
          ),
      );
  // A bar that would go beyond the axis is broken near its end.
  const broken = nodes.map(({ share }, i) => {
    if (share <= 1.001 * most) return false;
    const [from, step] = [left + i * slot, slot / 4];
    const d = `M${from} ${top + 9}l${step} -4l${step} 4l${step} -4l${step} 4`;
    return mark('path', { class: 'broken', d, fill: 'none', stroke: theme.paper, 'stroke-width': 2.5 });
  });
  const mean = y(1 / count);
  return drawing(
    width,
    height,
    grid,
    bars,
    broken,
    even &&
      1 / count <= most &&
      mark('path', {
        d: `M${left} ${mean}H${width}`,
        stroke: theme.ink,
        'stroke-dasharray': '4 3',
      }),
    names,
  );
}
