// Shows how long requests take under how much load, with each design, and the load that each carries.
// The data is that of `capacity --out` or `compare --out`, or a sweep over the rate of the requests.
import { distinct, isRate, looksOf, swept } from './designs.js';
import { lineChart } from './line_chart.js';
import { numberOf, readable, unitOf } from './units.js';

const carried = '/metrics/hotspot/max_throughput_per_s';

/** The middle one of some numbers. */
const median = (numbers) => [...numbers].sort((a, b) => a - b)[Math.floor(numbers.length / 2)];

/** The same data of a sweep over the rate. */
function sweptLoad(section) {
  if (!section.along || !isRate(section.along)) return null;
  if (distinct(section.points.map((p) => p.conditions)).length > 1) return null;
  const designs = distinct(section.points.map((p) => p.design)).map((name) => {
    const points = section.points.filter((p) => p.design === name);
    const limits = points.map((p) => numberOf(p.metrics[carried]?.value)).filter(Number.isFinite);
    const value = median(limits);
    const within = median(points.map((p) => numberOf(p.metrics[carried]?.within)).filter(Number.isFinite)) || 0;
    return {
      name,
      ...(limits.length > 0 && { limit: { value, low: value - within, high: value + within } }),
      curve: points.map((p) => ({
        rate_per_s: swept(p.values[section.along.pointer]),
        latency_us: p.latency_us ?? {},
      })),
    };
  });
  const bounds = (section.objective ?? []).flatMap(({ metric, at_most }) => {
    const [, operation, percentile] = /^\/metrics\/ops\/(.+)\/latency_us\/(\w+)$/.exec(metric) ?? [];
    return operation && at_most ? [{ operation, percentile, at_most }] : [];
  });
  return { bounds, designs };
}

export function loadCurves(section) {
  const load = section.load ?? sweptLoad(section);
  const known = load?.designs
    .flatMap((d) => d.curve)
    .find((at) => Object.keys(at.latency_us).length > 0);
  if (!known) return [];
  const operations = Object.keys(known.latency_us);
  const bound = load.bounds.find((b) => operations.includes(b.operation));
  const operation = bound?.operation ?? operations[0];
  const latencies = load.designs.flatMap((d) =>
    d.curve.flatMap((at) => [
      numberOf(at.latency_us[operation]?.p50),
      numberOf(at.latency_us[operation]?.p99),
    ]),
  );
  const finite = latencies.filter(Number.isFinite);
  if (finite.length === 0) return [];
  const { unit, factor } = unitOf('microseconds', Math.min(...finite.filter((us) => us > 0)) * 20);
  const pointsOf = (name, loads, percentile) =>
    loads.map((at) => {
      const us = numberOf(at.latency_us[operation]?.[percentile]);
      const shown = unitOf('microseconds', us);
      return {
        x: at.rate_per_s,
        y: us * factor,
        told: `${name}, ${readable(at.rate_per_s)} ops/s: ${percentile} ${readable(us * shown.factor, shown.unit)}`,
      };
    });
  const lines = (percentile, faint) =>
    load.designs.map(({ name, curve, measured }) => ({
      name,
      faint,
      points: pointsOf(name, curve, percentile),
      marks: measured && pointsOf(`${name}, measured`, measured, percentile).filter((p) => p.y > 0),
    }));
  const rowsOf = (design, loads, limit) =>
    loads.map((at) => ({
      design,
      rate_per_s: at.rate_per_s,
      p50_us: numberOf(at.latency_us[operation]?.p50),
      p99_us: numberOf(at.latency_us[operation]?.p99),
      carried_per_s: numberOf(limit?.value),
    }));
  const perSecond = (value) =>
    `${readable(value >= 1e4 ? value / 1e3 : value)}${value >= 1e4 ? 'k' : ''} ops/s`;
  const limits = load.designs
    .filter((d) => d.limit)
    .map(({ name, limit }) => {
      const [x, low, high] = [limit.value, limit.low, limit.high].map(numberOf);
      return {
        name,
        x,
        low,
        high,
        text: load.designs.length > 1 ? `${name}: ${perSecond(x)}` : `max throughput ${perSecond(x)}`,
      };
    })
    .sort((a, b) => b.x - a.x);
  const shown = { ...section, allDesigns: load.designs.map((d) => d.name) };
  const without = load.designs.filter((d) => d.error).map((d) => `${d.name}: ${d.error}.`);
  return [
    {
      id: 'load',
      title: `Latency over load: ${operation}`,
      note: [
        'Thick lines are p99, thin lines p50.',
        load.designs.some((d) => d.measured) &&
          'Lines are predicted. Points are measured: filled for p99, hollow for p50.',
        limits.length > 0 &&
          `Markers below the axis show each design’s max throughput${limits.some((l) => l.high > l.low) ? ', with its 95% confidence interval' : ''}.`,
        latencies.includes(Infinity) &&
          '“Unbounded” means that the percentile falls on a failed request; dotted segments were not simulated.',
        ...without,
      ]
        .filter(Boolean)
        .join(' '),
      rows: load.designs.flatMap(({ name, limit, curve, measured = [] }) => [
        ...rowsOf(name, curve, limit),
        ...rowsOf(`${name}, measured`, measured),
      ]),
      draw: (view) =>
        lineChart(
          {
            height: 260,
            panels: [{ lines: [...lines('p50', true), ...lines('p99', false)] }],
            x: { title: 'offered load (ops/s)', zero: true },
            y: { title: 'latency', unit },
            posts: load.today
              ? [{ x: load.today, text: `configured load, ${perSecond(load.today)}` }]
              : [],
            rails: bound
              ? [
                  {
                    y: bound.at_most * factor,
                    text: `SLO: ${bound.percentile} < ${readable(bound.at_most * factor, unit)}`,
                  },
                ]
              : [],
            limits,
          },
          looksOf(shown, view.theme),
          view,
        ),
    },
  ];
}
