// Shows for what the slowest 1% of the requests waited. Each point has a bar, which is divided into
// parts. If more than 1% of a point's requests never came back, these are the slowest: its bar has
// no end, and says so.
import { barChart } from './bar_chart.js';
import { howMany, marked, someOf } from './designs.js';
import { colourKey, stacked } from './svg.js';
import { numberOf, readable, unitOf } from './units.js';

const mostPoints = 12;
const parts = {
  client_wait: 'before it was sent',
  network: 'network',
  queue: 'the queue of a node',
  service: 'service',
  retry: 'retries',
  straggler: 'the last of several answers',
  lock: 'row lock',
};

const never = 'an answer that never came';

// The texts above are values of the figure's CSV file, so they stay; readers see these labels.
const labels = {
  [parts.client_wait]: 'client queue',
  [parts.queue]: 'node queue',
  [parts.service]: 'service time',
  [parts.straggler]: 'slowest reply',
  [never]: 'never completed',
};
const labelOf = (what) => labels[what] ?? what;

function rowsOf(points) {
  return points.flatMap((p) =>
    p.never > 0.01
      ? [{ ...marked(p), what: never, mean_us: Infinity }]
      : Object.entries(parts)
          .filter(([name]) => name !== 'lock' || name in p.slowest)
          .map(([name, what]) => ({ ...marked(p), what, mean_us: numberOf(p.slowest[name]) })),
  );
}

const whole = (rows, point) =>
  rows.filter((r) => r.point === point).reduce((sum, r) => sum + r.mean_us, 0);

function draw(rows, view) {
  const { theme, width } = view;
  const points = [...new Set(rows.map((r) => r.point))];
  const longest = Math.max(...points.map((p) => whole(rows, p)).filter(Number.isFinite));
  const { unit, factor } = unitOf('microseconds', longest);
  const names = Object.values(parts).filter((what) =>
    rows.some((r) => r.what === what && r.mean_us > 0),
  );
  const colourOf = (what) =>
    [...theme.waits, theme.hot][Object.values(parts).indexOf(what)] ?? theme.faint;
  const bars = points.map((point) => ({
    name: point === 'result' ? '' : point,
    parts: rows
      .filter((r) => r.point === point)
      .map(({ what, mean_us: us }) => ({
        value: us * factor,
        colour: colourOf(what),
        told: `${labelOf(what)}: ${readable(us * factor, unit)}`,
      })),
    text: whole(rows, point) === Infinity ? labelOf(never) : '',
  }));
  return stacked(
    width,
    [
      colourKey(
        names.map((text) => ({ colour: colourOf(text), text: labelOf(text) })),
        width,
        theme,
      ),
      barChart({ rows: bars, title: `mean (${unit})` }, view),
    ],
    6,
  );
}

export function waits(section) {
  const all = section.points.filter(
    (p) => p.slowest && Object.values(p.slowest).every((us) => Number.isFinite(numberOf(us))),
  );
  const points = someOf(all, mostPoints);
  if (!points.some((p) => !(p.never > 0.01))) return [];
  const rows = rowsOf(points);
  const wholes = points.map((p) => whole(rows, marked(p).point));
  // Where all wait for about as long, the bars would tell nobody which one to take.
  if (!section.drawsAlike && points.length > 1 && Math.max(...wholes) < 1.1 * Math.min(...wholes)) return [];
  return [
    {
      id: 'slowest',
      title: 'Tail latency breakdown',
      note:
        'What the slowest 1% of the requests waited for, on average.' +
        (section.points.some((p) => p.runs > 1) ? ' Each design’s first seed is shown.' : '') +
        howMany(points, all),
      rows: rows.map(({ point, what, mean_us }) => ({ point, waited_for: what, mean_us })),
      draw: (view) => draw(rows, view),
    },
  ];
}
