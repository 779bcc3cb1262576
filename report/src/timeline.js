// Shows p99 latency, errors, demand, backlogs, throughput, cache hits and rebalancing over the time of a
// run, with a line for each design. Events of the cluster stand above. Users' names are data, and never part of
// an expression or a field's title, which Vega would parse.
import { howMany, looksOf, marked, someOf } from './designs.js';
import { atClock, eventStrips, mostEvents, time } from './event_strip.js';
import { roundTicks } from './line_chart.js';
import { zoom } from './series.js';
import { widthOfText, wrapped } from './style.js';
import { clockOf, logTicks, numberOf, readable, unitOf } from './units.js';

const mostPoints = 8;
const fewestIntervals = 5;

const percent = (fraction) => (fraction === null ? null : 100 * fraction);

/** The rates and the p99 in each interval of a point, or of a run's metrics. */
export function timelineRows({ timeline: t, challenge }) {
  // A challenge's window, or a run that ends when its events have settled, may end within the last interval.
  const left = (i) => (challenge?.window_end_s ?? t.end_s) - t.start_s[i];
  const length = (i) => (i === t.start_s.length - 1 && left(i) > 0 ? Math.min(left(i), t.interval_s) : t.interval_s);
  // Over 1% of unfinished requests hide an interval's throughput, and its errors if they hide its p99 too.
  const isOpen = (i) => 99 * t.unfinished?.[i] > t.completed[i] + t.failed[i];
  return t.start_s.map((start, i) => ({
    start_s: start,
    completed_per_s: isOpen(i) ? NaN : t.completed[i] / length(i),
    p99_us: numberOf(t.p99_us[i]),
    failed_per_s: isOpen(i) && t.p99_us[i] === null ? NaN : t.failed[i] / length(i),
    ...(t.max_utilisation && { max_cpu_percent: percent(t.max_utilisation[i]) }),
    ...(t.moved_bytes && { moved_mb_per_s: t.moved_bytes[i] / 1e6 / length(i) }),
    ...(t.end_s && { in_flight: numberOf(t.in_flight[i]) }),
    ...(t.hit_ratio && { hit_percent: percent(t.hit_ratio[i]) }),
  }));
}

/** The names of the backlogs that events have raised, with their units. */
function backlogsOf(points) {
  const all = points.flatMap((p) => p.effects ?? []).flatMap((effect) => effect.backlog ?? []);
  return [...new Map(all.map(({ name, is_in_seconds }) => [name, is_in_seconds ? `${name} (s)` : name]))];
}

/** The demand of the events in an interval, as in their table, and the highest level of each backlog. */
function effectsIn({ effects, timeline }, backlogs, from_s) {
  if (!effects) return {};
  const to_s = from_s + timeline.interval_s * 0.999;
  const own = effects.filter(({ at_s = 0 }, i) => at_s < to_s && (effects[i + 1]?.at_s ?? Infinity) > from_s + 1e-9);
  const highest = (values) => (values.length > 0 ? Math.max(...values) : null);
  const levelsOf = ({ at_s, levels }) =>
    levels.filter((_, i) => at_s[i] < to_s && (at_s[i + 1] ?? at_s[i] + 1e-9) > from_s).map(numberOf);
  return {
    demand_percent: percent(highest(own.map((e) => numberOf(e.demand_fraction)).filter(Number.isFinite))),
    ...Object.fromEntries(
      backlogs.map(([name], i) => [`backlog_${i}`, highest(own.flatMap(({ backlog }) => (backlog?.name === name ? levelsOf(backlog) : [])))]),
    ),
  };
}

function rowsOf(points) {
  const backlogs = backlogsOf(points);
  return points.flatMap((p) => timelineRows(p).map((row) => ({ ...marked(p), ...row, ...effectsIn(p, backlogs, row.start_s) })));
}

/** A point's events, under their names in the table of events if it has one. An event lasts until its end's row. */
function markersOf({ effects, events = [] }) {
  if (!effects) return events;
  const named = effects.filter(({ name }) => name);
  const endOf = ({ name, at_s }) => named.find((e) => e.name === `end of ${name}` && e.at_s > at_s);
  const ends = named.map(endOf);
  return named
    .map(({ name, at_s }, i) => ({ text: name, at_s, for_s: (ends[i]?.at_s ?? at_s) - at_s }))
    .filter((_, i) => !ends.includes(named[i]));
}

/**
 * The p99 of each interval. A run in samples knows none between these: there it is that of the last
 * sample, so that the line does not fall to pieces.
 */
function heldBetweenSamples(rows) {
  let last = {};
  return rows.map((row) => {
    const between = Number.isNaN(row.p99_us) && row.completed_per_s > 0 && last.point === row.point;
    last = between ? { ...row, p99_us: last.p99_us } : row;
    return last;
  });
}

/**
 * The events that the config caused, and the data that moved because of them. An event that several
 * points share is listed once. If not all have it, `only` names those that do.
 */
export function eventsOf(points) {
  const all = new Map();
  for (const p of points) {
    for (const e of markersOf(p)) {
      const same = ({ text, at_s }) => text === e.text && at_s === e.at_s;
      const of = points.filter((other) => markersOf(other).some(same)).map((other) => other.label);
      all.set(`${e.text} ${e.at_s}`, { ...e, only: of.length < points.length && of.join(', ') });
    }
    // Each point moves data at its own times, so these would not fit all.
    if (points.length > 1) continue;
    for (const m of p.moves ?? []) all.set(`moves ${m.at_s}`, { ...m, text: `rebalancing: ${m.text}` });
  }
  return [...all.values()].sort((a, b) => a.at_s - b.at_s);
}

/** The distinct times of the points' challenges. A hopeless run ends early, so the longest window counts. */
function challengesOf(points) {
  const all = points.flatMap((p) => p.challenge ?? []).sort((a, b) => a.window_end_s - b.window_end_s);
  return [...new Map(all.map((c) => [`${c.start_s} ${c.window_start_s}`, c])).values()];
}

/** The start and the window of each challenge, as events. */
const challengeEvents = (points) =>
  challengesOf(points).flatMap(({ start_s, window_start_s, window_end_s }) => [
    { text: 'challenge starts', at_s: start_s, for_s: 0 },
    { text: 'window', at_s: window_start_s, for_s: window_end_s - window_start_s },
  ]);

/** Whether a run has anything to show over time: events, failures, or a throughput that changes. */
function isEventful(point) {
  if (point.challenge || point.effects) return true;
  const { completed, failed } = point.timeline;
  const inner = completed.slice(
    Math.ceil(completed.length / 10),
    -Math.ceil(completed.length / 10),
  );
  const changes = Math.max(...inner) > 1.5 * Math.min(...inner) && Math.max(...inner) > 100;
  return point.events.length > 0 || point.moves.length > 0 || failed.some((n) => n > 0) || changes;
}

/** A tooltip for each interval, with the values of all points. A line has no marks at which the mouse could point. */
function intervalsOf(rows, field, unit) {
  const lines = new Map();
  for (const row of rows) {
    const value = field === 'p99' && row.p99_us === Infinity ? Infinity : numberOf(row[field]);
    const before = lines.get(row.start) ?? `from ${Number(row.start.toPrecision(6))} ${unit}`;
    lines.set(row.start, `${before}\n${row.point}: ${readable(value)}`);
  }
  return [...lines].map(([start, tooltip]) => ({ start, tooltip }));
}

/**
 * A step in the chart begins where its interval begins. The last one before a gap needs another row
 * to mark its end.
 */
function toTheirEnds(rows, field, interval) {
  return rows.flatMap((row, i) => {
    const next = rows[i + 1];
    const last = next?.point !== row.point || next[field] === null;
    return last && row[field] !== null ? [row, { ...row, start: row.start + interval }] : [row];
  });
}

/** The look of each design, by its index: its colour and its dashes. The legend reads `designLabels`. */
function seriesOf(section, points, { width, theme }) {
  const looks = looksOf(section, theme);
  const names = points.map((p) => p.design);
  const scale = (range) => ({
    scale: { domain: [...names.keys()], range: names.map((name, i) => range(looks.get(name), i)) },
  });
  const widest = Math.max(...names.map((name) => widthOfText(name))) + 40;
  const legend = names.length > 1 && {
    orient: 'top',
    columns: Math.max(1, Math.min(6, Math.floor((width - 60) / widest))),
    labelLimit: width - 90,
    labelExpr: 'designLabels[datum.value]',
    symbolType: 'stroke',
    symbolSize: 300,
  };
  const of = { field: 'series', type: 'nominal', title: null, legend: legend || null };
  return {
    detail: { field: 'point' },
    color: { ...of, ...scale((look) => look.colour) },
    strokeDash: {
      ...of,
      ...scale((look, i) => ((points[i].dash ?? look.dash) || '1 0').split(' ').map(Number)),
    },
  };
}

/** The axis of latencies. Where requests never end, the line stands at its top. */
function latencyAxis(latencies, never) {
  const [least, most] = [Math.min(...latencies), Math.max(...latencies)];
  const log = least > 0 && most > 15 * least;
  const top = log ? most * (most / least) ** 0.2 : most * 1.25;
  // The panel is low, so of many ticks only the powers of ten have room.
  const ticks = log ? logTicks(least, most).filter((t) => most < 30 * least || Number.isInteger(Math.log10(t))) : [];
  const ofTop = (value, others) => ({ condition: { test: `datum.value > ${most * 1.2}`, value }, value: others });
  return {
    top,
    scale: {
      ...(log && { type: 'log' }),
      domain: [log ? least * 0.8 : 0, never ? top : most * 1.05],
      nice: false,
    },
    axis: {
      ...(log && { values: [...ticks, ...(never ? [top] : [])] }),
      ...(!log && never && { values: [...roundTicks(0, most, 3), top] }),
      // Vega drops the values beyond this count, which would include the top.
      ...((log || never) && { tickCount: ticks.length + 10 }),
      labelExpr: `datum.value > ${most * 1.2} ? 'unbounded' : format(datum.value, '~r')`,
      // The word is too wide for the axis, so it reaches into the panel, above the line.
      ...(never && { labelOverlap: false, labelAlign: ofTop('left', 'right'), labelBaseline: ofTop('bottom', 'middle') }),
    },
  };
}

function panel(
  series,
  rows,
  events,
  { end, unit, windows, skipped },
  { field, title, height, last, scale, axis },
  { width, theme },
) {
  const y = {
    ...(scale && { scale }),
    axis: {
      minExtent: 44,
      maxExtent: 44,
      tickCount: 4,
      // Thousands are "2k", but a thousandth is not "1m".
      labelExpr: "datum.value >= 1000 ? format(datum.value, '~s') : format(datum.value, '~r')",
      ...axis,
    },
  };
  const hovered = intervalsOf(rows, field, unit);
  const interval = hovered[1].start - hovered[0].start;
  return {
    width: width - 68,
    height,
    layer: [
      ...windows.map((span, i) => ({
        data: { values: [span] },
        name: `window_${i}_${field}`,
        mark: { type: 'rect', color: theme.faint, opacity: 0.12, clip: true },
        encoding: { x: { field: 'start', ...time(end) }, x2: { field: 'until' } },
      })),
      {
        data: { values: skipped },
        name: `skipped_${field}`,
        mark: { type: 'rect', color: theme.faint, opacity: 0.1, clip: true },
        encoding: { x: { field: 'start', ...time(end) }, x2: { field: 'until' } },
      },
      {
        data: { values: events.flatMap(({ at, lasts }) => [{ at }, ...(lasts > 0 && at + lasts < end ? [{ at: at + lasts }] : [])]) },
        mark: { type: 'rule', color: theme.faint, strokeDash: [3, 3] },
        encoding: { x: { field: 'at', ...time(end) } },
      },
      {
        data: { values: toTheirEnds(rows, field, interval) },
        name: field,
        mark: { type: 'line', interpolate: 'step-after', strokeWidth: 1.8, clip: true },
        encoding: {
          x: {
            field: 'start',
            ...time(end),
            title: last ? `simulated time (${unit})` : null,
            axis: {
              grid: false,
              tickCount: Math.floor(width / 80),
              labels: Boolean(last),
              ticks: Boolean(last),
            },
          },
          y: { field, type: 'quantitative', title, ...y },
          ...series,
        },
      },
      {
        data: { values: hovered.map((r) => ({ ...r, until: r.start + interval })) },
        mark: { type: 'rect', opacity: 0 },
        encoding: {
          x: { field: 'start', ...time(end) },
          x2: { field: 'until' },
          tooltip: { field: 'tooltip' },
        },
      },
    ],
  };
}

function spec(section, points, view) {
  const series = seriesOf(section, points, view);
  const all = heldBetweenSamples(rowsOf(points));
  const challenges = challengesOf(points);
  const end_s = Math.max(
    Math.max(...all.map((r) => r.start_s)) + points[0].timeline.interval_s,
    ...challenges.map((c) => c.window_end_s),
  );
  const { unit: clock, size } = clockOf(end_s);
  const end = end_s / size;
  const latencies = all.map((r) => r.p99_us).filter(Number.isFinite);
  const { unit, factor } = unitOf('microseconds', Math.min(...latencies) * 20);
  const never = all.some((r) => r.p99_us === Infinity);
  const { top, ...latency } = latencyAxis(
    latencies.map((us) => us * factor),
    never,
  );
  const rows = all.map((r) => ({
    ...r,
    start: r.start_s / size,
    series: points.findIndex((p) => p.design === r.first),
    p99: r.p99_us === Infinity ? top : Number.isFinite(r.p99_us) ? r.p99_us * factor : null,
  }));
  const events = atClock([...challengeEvents(points), ...eventsOf(points)], size);
  const windows = challenges.map((c) => ({ start: c.window_start_s / size, until: c.window_end_s / size }));
  const skipped = points.flatMap((p) => (p.skipped?.from_s ?? []).map((from_s, i) => ({ start: from_s / size, until: p.skipped.to_s[i] / size })));
  const fromZero = (field, least) => ({ domain: [0, 1.05 * Math.max(least, ...rows.map((r) => r[field] || 0))], nice: false });
  const hasDemand = rows.some((r) => r.demand_percent > 0);
  const panels = [
    ...(latencies.length
      ? [{ field: 'p99', title: `p99 latency (${unit})`, height: 130, ...latency }]
      : []),
    ...(hasDemand || rows.some((r) => r.failed_per_s > 0)
      ? [{ field: 'failed_per_s', title: 'errors (1/s)', height: 70, scale: fromZero('failed_per_s', 1) }]
      : []),
    ...(hasDemand ? [{ field: 'demand_percent', title: 'demand (%)', height: 80, scale: fromZero('demand_percent', 100) }] : []),
    ...(rows.some((r) => r.in_flight > 0) ? [{ field: 'in_flight', title: ['backlog (requests', 'in flight)'], height: 90 }] : []),
    ...backlogsOf(points).map(([, title], i) => ({ field: `backlog_${i}`, title: wrapped(title, 96, 12), height: 90 })),
    { field: 'completed_per_s', title: 'successes (1/s)', height: 90 },
    ...(rows.some((r) => r.max_cpu_percent > 0)
      ? [{ field: 'max_cpu_percent', title: 'max CPU (%)', height: 80, scale: { domain: [0, 102], nice: false } }]
      : []),
    ...(rows.some((r) => r.hit_percent > 0)
      ? [{ field: 'hit_percent', title: 'cache hits (%)', height: 80, scale: { domain: [0, 102], nice: false } }]
      : []),
    ...(rows.some((r) => r.moved_mb_per_s > 0)
      ? [{ field: 'moved_mb_per_s', title: 'moved (MB/s)', height: 80 }]
      : []),
  ];
  panels.at(-1).last = true;
  const strips = eventStrips(events, end, clock, view.width - 68, view.theme, 'start');
  return {
    vconcat: [
      ...strips,
      ...panels.map((p) => panel(series, rows, events, { end, unit: clock, windows, skipped }, p, view)),
    ],
    params: [
      { ...zoom, views: [...strips.map(() => 'events'), ...panels.map((p) => p.field)] },
      { name: 'designLabels', value: points.map((p) => wrapped(p.design, view.width - 100, 12)) },
    ],
    spacing: 14,
  };
}

export function timeline(section) {
  const timed = section.points.filter((p) => p.timeline?.start_s.length >= (p.challenge ? 2 : fewestIntervals));
  if (!timed.some(isEventful)) return [];
  const points = someOf(timed, mostPoints);
  if (points.length === 0) return [];
  const measured = (test) =>
    points.some((p) => p.timeline.p99_us.some((us, i) => test(us, p.timeline, i)));
  const labeled = mostEvents - challengeEvents(points).length;
  const notes = [
    challengesOf(points).length > 0 && 'A design must hold in the shaded window.',
    points.some((p) => p.skipped)
      ? 'Gray stretches were skipped as steady, darker ones for several designs; their values are extrapolated.'
      : measured((us, { completed, unfinished }, i) => us === null && completed[i] > 0 && !unfinished?.[i]) &&
        'The run is sampled; p99 holds its last value between samples.',
    points.some((p) => p.effects) &&
      'Demand is that of each event’s row in the table.',
    backlogsOf(points).length > 0 && 'A backlog of background work is drawn only where that table lists it.',
    measured((us) => us === 'Infinity') && '“Unbounded” means that more than 1% of the requests failed.',
    challengesOf(points).length + eventsOf(points).length > 0 &&
      'Requests count where they start; a line ends where too many of them were unfinished.',
    section.points.some((p) => p.runs > 1) && 'Each design’s first seed is shown.',
    howMany(points, timed).trim(),
    eventsOf(points).length > labeled &&
      `The first ${labeled} of ${eventsOf(points).length} events are labeled.`,
  ];
  return [
    {
      id: 'timeline',
      zooms: true,
      title: 'Timeline',
      note: notes.filter(Boolean).join(' '),
      rows: rowsOf(points).map(({ first, rest, ...row }) => row),
      spec: (view) => spec(section, points, view),
    },
  ];
}
