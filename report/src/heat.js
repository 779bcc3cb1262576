// Shows how requests are spread over keys and time, as the key visualizers of production stores do.
import { atClock, eventStrips } from './event_strip.js';
import { slowNodeNote } from './nodes.js';
import { zoom } from './series.js';
import { eventsOf } from './timeline.js';
import { clockOf } from './units.js';

const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);

function cellsOf({ column_s, requests }) {
  const part = 100 / requests.length;
  return requests.flatMap((row, r) =>
    row.map((count, c) => ({
      from_s: c * column_s,
      to_s: (c + 1) * column_s,
      from_percent: r * part,
      to_percent: (r + 1) * part,
      requests_per_s: count / column_s,
    })),
  );
}

/** The index of the largest number. */
const hottest = (numbers) => numbers.indexOf(Math.max(...numbers));

/**
 * Whether the hottest row moves through most of the key space, in one direction and in small steps.
 */
function moves(columns, rows) {
  const steps = columns
    .slice(1)
    .map((row, i) => ((row - columns[i] + 1.5 * rows) % rows) - rows / 2);
  const way = Math.sign(sum(steps));
  const small = steps.filter((step) => step * way >= 0 && step * way <= rows / 8).length;
  return small > 0.9 * steps.length && Math.abs(sum(steps)) >= rows / 2;
}

/** Whether the same part of the keys is the hottest for most of the time. */
function steady(requests) {
  const most = hottest(requests.map(sum));
  const columns = requests[0].map((_, c) => hottest(requests.map((row) => row[c])));
  return columns.filter((r) => r === most).length / columns.length > 0.8;
}

/** Whether the heat map shows anything: some row is hot, at least for a while. */
function tells({ requests }) {
  const totals = requests.map(sum);
  const columns = requests[0].map((_, c) => requests.map((row) => row[c]));
  return (
    Math.max(...totals) >= (2.5 * sum(totals)) / totals.length ||
    moves(columns.map(hottest), requests.length)
  );
}

function spec(heat, events, { width: whole, theme }) {
  // Each cell reaches a little under the next ones. Otherwise the background would show between
  // them.
  const { unit, size } = clockOf(heat.column_s * heat.requests[0].length);
  const cells = cellsOf(heat).map((c) => ({
    ...c,
    from: c.from_s / size,
    under: (c.to_s + heat.column_s / 10) / size,
    under_percent: c.to_percent + 0.2,
  }));
  const end = (heat.column_s * heat.requests[0].length) / size;
  const width = whole - 68;
  const map = {
    name: 'cells',
    width,
    height: 230,
    data: { values: cells },
    mark: { type: 'rect', clip: true },
    encoding: {
      x: {
        field: 'from',
        type: 'quantitative',
        title: `simulated time (${unit})`,
        scale: { domain: [0, end], nice: false },
        axis: { grid: false, tickCount: Math.floor(width / 80) },
      },
      x2: { field: 'under' },
      y: {
        field: 'from_percent',
        type: 'quantitative',
        title: 'position in the key space (%)',
        scale: { domain: [0, 100], nice: false },
        axis: { grid: false, tickCount: 5, minExtent: 44, maxExtent: 44 },
      },
      y2: { field: 'under_percent' },
      color: {
        field: 'requests_per_s',
        type: 'quantitative',
        title: 'requests/s',
        scale: {
          type: 'pow',
          exponent: 0.4, // so that a single hot key leaves the others their colours
          ...(Array.isArray(theme.heat) ? { range: theme.heat } : { scheme: theme.heat }),
        },
        legend: { orient: 'top', gradientLength: Math.min(220, width - 80), tickCount: 3 },
      },
      tooltip: [
        { field: 'from', title: `from, ${unit}`, format: '.4~g' },
        { field: 'from_percent', title: 'from, % of the key space' },
        { field: 'requests_per_s', title: 'requests/s', format: '.4~g' },
      ],
    },
  };
  const strips = eventStrips(atClock(events, size), end, unit, width, theme, 'from');
  return {
    vconcat: [...strips, map],
    params: [{ ...zoom, views: [...strips.map(() => 'events'), 'cells'] }],
    spacing: 8,
  };
}

export function heatMap(section) {
  const [point] = section.points;
  if (!point?.heat) return [];
  const { heat } = point;
  // Designs meet the same requests, so a part that is always hot tells nobody which one to take.
  // Nor does one that changes by chance, since cells have few requests.
  const few = heat.requests.every((row) => Math.max(...row) < 20);
  if (!tells(heat) || (section.points.length > 1 && (few || steady(heat.requests)))) return [];
  return [
    {
      id: 'keys',
      title: 'Requests by key and time',
      note:
        'A level stripe is a hot key or range; a rising one is a scan, or the newest keys.' + slowNodeNote([point]),
      rows: cellsOf(heat),
      zooms: true,
      spec: (view) => spec(heat, eventsOf([point]), view),
    },
  ];
}
