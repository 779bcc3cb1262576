// Shows latency percentiles. Each operation has a panel with a line for each design.
import { looksOf, someOf } from './designs.js';
import { lineChart } from './line_chart.js';
import { numberOf, readable, unitOf } from './units.js';

const mostPoints = 12;
const names = { p50: 'p50', p90: 'p90', p95: 'p95', p99: 'p99', p999: 'p99.9', p9999: 'p99.99' };

/** A percentile needs five requests above it. All pass if the data has no counts. */
const isSupported = (name, requests) => !(requests * (1 - Number(`0.${name.slice(1)}`)) < 5);

function rowsOf(points) {
  return points.flatMap((p) =>
    Object.entries(p.latency_us ?? {}).flatMap(([operation, latencies]) =>
      Object.keys(names)
        .filter((name) => name in latencies && isSupported(name, p.requests?.[operation]))
        .map((name) => ({
          point: p.design,
          operation,
          percentile: names[name],
          latency_us: numberOf(latencies[name]),
        })),
    ),
  );
}

const timeOf = (us) => {
  const { unit, factor } = unitOf('microseconds', us);
  return readable(us * factor, unit);
};

/** Whether no percentile differs by a tenth between points: then lines would cover each other. */
function alike(rows) {
  const most = new Map();
  const least = new Map();
  for (const { operation, percentile, latency_us: us } of rows) {
    const of = `${operation} ${percentile}`;
    most.set(of, Math.max(us, most.get(of) ?? us));
    least.set(of, Math.min(us, least.get(of) ?? us));
  }
  return [...most].every(([of, us]) => us === least.get(of) || us < 1.1 * least.get(of));
}

export function percentiles(section) {
  const points = someOf(section.points, mostPoints);
  const rows = rowsOf(points);
  const finite = rows.map((r) => r.latency_us).filter((us) => Number.isFinite(us) && us > 0);
  if (finite.length === 0 || (points.length > 1 && alike(rows))) return [];
  const { unit, factor } = unitOf('microseconds', Math.min(...finite) * 20);
  const shown = Object.values(names).filter((name) => rows.some((r) => r.percentile === name));
  const never = rows.some((r) => r.latency_us === Infinity);
  const panels = [...new Set(rows.map((r) => r.operation))].map((operation) => ({
    title: operation,
    lines: points.map(({ design }) => ({
      name: design,
      points: rows
        .filter((r) => r.operation === operation && r.point === design)
        .map((r) => ({
          x: shown.indexOf(r.percentile),
          y: r.latency_us * factor,
          told: `${design}, ${r.percentile}: ${timeOf(r.latency_us)}`,
        })),
    })),
  }));
  return [
    {
      id: 'latency',
      title: 'Latency by percentile',
      note: `Latency is measured from the intended start time, so it includes queueing.${never ? ' “Unbounded” means that the percentile falls on a failed request.' : ''}`,
      rows,
      draw: (view) =>
        lineChart(
          {
            panels,
            x: {
              title: 'percentile',
              log: false,
              ticks: shown.map((text, at) => ({ at, text })),
            },
            y: { title: 'latency', unit },
          },
          looksOf(section, view.theme),
          view,
        ),
    },
  ];
}
