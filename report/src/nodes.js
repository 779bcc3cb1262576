// Shows the load of each node, hottest first, together with the best possible load. Each point has
// a panel.
import { howMany, marked, someOf } from './designs.js';
import { withPoint } from './series.js';
import { widthOfText, wrapped } from './style.js';
import { drawing, mark, placed as putAt, stacked, told } from './svg.js';
import { numberOf, readable } from './units.js';

const mostPanels = 12;

const dashes = { best: '', chance: '6 4' };
const limits = {
  best: 'lower bound',
  chance: 'random hash',
};

/** The load of the hottest node. Of thousands of nodes `loads` has only quantiles, below the hottest. */
function hottestLoad({ nodes, metrics }) {
  if (!nodes.quantiles) return nodes.loads[0];
  const most = numberOf(nodes.demand ?? metrics?.['/metrics/hotspot/node/max_over_mean']?.value);
  return Math.max(nodes.loads[0], most || 0);
}

const rowsOf = ({ nodes, ...point }) =>
  nodes.loads.map((load, i) => ({
    point: marked(point).point,
    rank: i + 1,
    node: nodes.ids?.[i] ?? null,
    place: nodes.places?.[i] ?? null,
    load_over_mean: i === 0 ? hottestLoad({ ...point, nodes }) : load,
    down: nodes.down?.includes(nodes.ids?.[i]) ?? false,
  }));

const gap = 20;
const [left, below] = [34, 34];

/** A panel with a bar for each node of a point. */
function panelOf(point, end, most, { width, height, theme }) {
  const rows = rowsOf(point).filter((r) => Number.isFinite(r.load_over_mean));
  const slot = (width - left) / end;
  const top = 8;
  const y = (load) => top + height * (1 - Math.min(load, most) / most);
  const widest = Math.max(...rows.map((r) => widthOfText(String(r.node ?? ''))));
  const named = point.nodes.ids && slot >= widest + 3;
  const step = [0.5, 1, 2, 5, 10, 20, 50, 100].find((s) => most / s < 5) ?? 500;
  const ticks = Array.from({ length: Math.floor(most / step) + 1 }, (_, i) => i * step);
  return drawing(
    width,
    top + height + below,
    ticks.map((t) => [
      mark('path', { d: `M${left} ${y(t)}H${width}`, stroke: theme.line }),
      mark('text', { x: left - 6, y: y(t) + 4, 'text-anchor': 'end' }, String(t)),
    ]),
    rows.map(({ rank, node, place, load_over_mean: load, down }) =>
      told(
        mark('rect', {
          x: left + (rank - 1) * slot + (slot > 5 ? 0.75 : 0),
          y: y(load),
          width: slot > 5 ? slot - 1.5 : slot + 0.3,
          height: y(0) - y(load),
          fill: theme.load,
          ...(down && { 'fill-opacity': 0.25, stroke: theme.load, 'stroke-dasharray': '3 2' }),
        }),
        `${node === null ? `rank ${rank}` : `node ${node}`}${place ? ` in ${place}` : ''}: ${readable(load)}x the mean load${down ? '; down for part of the run' : ''}`,
      ),
    ),
    Object.entries(dashes).map(([name, dash]) => {
      const limit = numberOf(point.nodes[name]);
      return (
        limit <= most &&
        mark('path', {
          d: `M${left} ${y(limit)}H${width}`,
          stroke: theme.ink,
          'stroke-width': 1.5,
          'stroke-dasharray': dash,
        })
      );
    }),
    named &&
      rows.map(({ rank, node }) =>
        mark(
          'text',
          { x: left + (rank - 0.5) * slot, y: top + height + 14, 'text-anchor': 'middle' },
          String(node),
        ),
      ),
    mark(
      'text',
      { x: left, y: top + height + (named ? 29 : 14), fill: theme.faint },
      `${point.nodes.quantiles ? 'nodes' : `${rows.length} nodes`}, most loaded first`,
    ),
  );
}

/** What lines and pale bars mean. */
function keyOf(points, width, theme) {
  const entries = [
    ...Object.entries(limits)
      .filter(([name]) => points.some((p) => Number.isFinite(numberOf(p.nodes[name]))))
      .map(([name, text]) => [
        text,
        { d: 'M0 9h24', stroke: theme.ink, 'stroke-width': 1.5, 'stroke-dasharray': dashes[name] },
      ]),
    ...(points.some((p) => p.nodes.down?.length > 0)
      ? [
          [
            'down for part of the run',
            {
              d: 'M2 3h20v12h-20z',
              fill: theme.load,
              'fill-opacity': 0.25,
              stroke: theme.load,
              'stroke-dasharray': '3 2',
            },
          ],
        ]
      : []),
  ];
  const wide = 48 + Math.max(0, ...entries.map(([text]) => widthOfText(text)));
  const columns = Math.max(1, Math.floor(width / wide));
  return drawing(
    width,
    18 * Math.ceil(entries.length / columns) + 4,
    entries.map(([text, line], i) =>
      putAt(
        drawing(wide, 18, mark('path', line), mark('text', { x: 30, y: 13 }, text)),
        (i % columns) * wide,
        18 * Math.floor(i / columns),
      ),
    ),
  );
}

function draw(points, most, { width, theme, maxHeight }) {
  const columns = Math.min(points.length, width < 560 ? 1 : 3);
  const panel = (width - gap * (columns - 1)) / columns;
  const end = Math.max(...points.map((p) => p.nodes.loads.length));
  const top = most ?? 1.05 * Math.max(...points.map(highest));
  const rows = [];
  for (let i = 0; i < points.length; i += columns) {
    const row = points.slice(i, i + columns).map((p) => {
      // A paper's chart has no title that could name the axis.
      const label = points.length > 1 ? p.label : maxHeight && 'Load / mean load';
      const name = label ? wrapped(label, 0.84 * panel, 12) : [];
      const head = name.map((text, l) =>
        mark('text', { x: 0, y: 13 + 16 * l, 'font-weight': 600 }, text),
      );
      const size = { width: panel, height: points.length > 1 || maxHeight ? 120 : 180, theme };
      return stacked(panel, [
        drawing(panel, 16 * name.length + 2, head),
        panelOf(p, end, top, size),
      ]);
    });
    const high = Math.max(...row.map((r) => r.attributes.height));
    rows.push(
      drawing(
        width,
        high,
        row.map((r, c) => putAt(r, c * (panel + gap), high - r.attributes.height)),
      ),
    );
  }
  return stacked(width, [keyOf(points, width, theme), ...rows], 8);
}

/** The imbalance that tables show, which leaves out dead, still empty and standby nodes. */
const imbalanceOf = (point) => (point.nodes.serving ? numberOf(point.nodes.serving.imbalance) : hottestLoad(point));

function noteOf(points) {
  const [hottest] = [...points].sort((a, b) => imbalanceOf(b) - imbalanceOf(a));
  const { best, chance, serving } = hottest.nodes;
  const possible = [
    Number.isFinite(numberOf(best)) &&
      `lower bound ${readable(numberOf(best))}x`,
    Number.isFinite(numberOf(chance)) &&
      `random hash ${readable(numberOf(chance))}x`,
  ].filter(Boolean);
  const where = points.length > 1 ? ` ${withPoint(hottest.label)}` : '';
  const [id, place] = [hottest.nodes.ids?.[0], hottest.nodes.places?.[0]];
  const which = id === undefined ? '' : `, on node ${id}${place ? ` in ${place}` : ''}`;
  const down = hottest.nodes.down?.length > 0 ? ' Some nodes were down for part of the run.' : '';
  if (serving) {
    const counted = `${serving.count} ${serving.shards ? 'shard' : 'serving node'}${serving.count === 1 ? '' : 's'}`;
    return `Load imbalance${where}: ${readable(imbalanceOf(hottest))}x max/mean over ${counted}. The bars are relative to the mean of all nodes, including idle ones.${down}`;
  }
  return `Load imbalance${where}: ${readable(hottestLoad(hottest))}x max/mean${which}${possible.length ? ` (${possible.join(', ')})` : ''}.${down}`;
}

/**
 * A sentence about a node that is slow itself: it takes longer than others for each request. Empty
 * if there is none.
 */
export function slowNodeNote(points) {
  const found = points.find((p) => p.nodes?.slow);
  if (!found) return '';
  const { id, times } = found.nodes.slow;
  const where = points.length > 1 ? ` ${withPoint(found.label)}` : '';
  return ` Node ${id} is slow${where}: its service time is ${readable(times)}x the median.`;
}

/** The highest that this figure shows of a point. */
export const highest = (point) =>
  Math.max(
    hottestLoad(point),
    ...Object.keys(limits).map((name) => numberOf(point.nodes[name]) || 0),
  );

/** With `most` the axis ends there, so that several figures have the same one. */
export function nodeLoads(section, most) {
  const all = section.points.filter((p) => p.nodes);
  const points = someOf(all, mostPanels);
  if (points.length === 0) return [];
  return [
    {
      id: 'nodes',
      title: 'Load by node',
      note:
        noteOf(points) +
        slowNodeNote(points) +
        (section.points.some((p) => p.runs > 1) ? ' Each design’s first seed is shown.' : '') +
        howMany(points, all),
      rows: points.flatMap(rowsOf),
      draw: (view) => draw(points, most, view),
    },
  ];
}
