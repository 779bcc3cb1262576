// Lists the figures for which a section has data; the one that answers its question comes first.
// Each figure has an id for the names of its files, a title, a note in words, and its data as rows.
// `reading` explains how to read it, and may be the same for several figures. `spoken` is for readers who
// can't see the figure, if that needs more than both.
// spec({ width, theme }) returns the figure in Vega-Lite, or draw({ width, theme }) returns it as a tree
// of marks (svg.js). sim/tools/output/report_data.cpp writes the data.
import { comparisons } from './comparison.js';
import { curves } from './curves.js';
import { arranged, closely, distinct, listed } from './designs.js';
import { heatMap } from './heat.js';
import { loadCurves } from './load.js';
import { moves } from './moves.js';
import { nodeLoads } from './nodes.js';
import { percentiles } from './percentiles.js';
import { placements } from './placements.js';
import { scorecardFigures } from './scorecard.js';
import { sizingFigures } from './sizing.js';
import { configOf, wrapped } from './style.js';
import { equalMetrics, isTimeline, metricsByAnswer } from './subject.js';
import { strategies } from './strategies.js';
import { drawing, mark, placed as putAt, sheet } from './svg.js';
import { sweepFigure } from './sweep_chart.js';
import { timeline } from './timeline.js';
import { waits } from './waits.js';
import { waterfalls } from './waterfall.js';
import { winners } from './winners.js';

export function figuresOf(section, withRepeats = false) {
  if (section.choosesNodes) return nodeLoads(section);
  const chosen = (section.chosen ?? []).map(sweepFigure);
  // The record's table suffices for a metric that reads the same for all designs.
  const omitted = [...chosen.map((f) => f.metric), ...(withRepeats ? [] : equalMetrics(section).map((m) => m.pointer))];
  const others = allOf(section, withRepeats).filter((f) => !omitted.includes(f.metric));
  return [...chosen, ...sizingFigures(section), ...others.map((f) => compacted(f, section))].map((f) => ({
    ...withFinding(f, section),
    id: f.id.toLowerCase().replace(/[^a-z0-9]+/g, '_'),
  }));
}

/** The chart of the ranked metric states who wins, unless the user chose its points. */
function withFinding(figure, { decision, ranking, chosen }) {
  if (!decision?.finding || chosen || figure.metric !== ranking?.metric) return figure;
  return { ...figure, title: decision.finding, note: `${figure.title}. ${figure.note ?? ''}`.trim() };
}

/** With --narrow, a figure that would stack its panels has them side by side. */
function compacted(figure, { compact }) {
  const chart = compact?.find(({ metric }) => metric === figure.metric);
  const hasPanels = chart && distinct(figure.rows.map((row) => row.conditions)).length > 1;
  return hasPanels ? { ...sweepFigure(chart), id: figure.id } : figure;
}

/**
 * The figures of the page, then those that it omits as repeats or because the designs are alike. Users'
 * scripts name the files of both.
 */
export function figureFilesOf(section) {
  const shown = figuresOf(section);
  if (section.choosesNodes) return shown;
  if (section.choosesScorecards) return shown.filter((f) => f.isScorecard || f.isOverview);
  // The minimum alone would understate a sized cluster.
  const choosesMinimum = section.chosen?.some(({ metric }) => metric === 'nodes');
  if (section.chosen) return shown.filter((f, i) => i < section.chosen.length || (choosesMinimum && f.isOverview));
  const all = figuresOf({ ...section, metrics: section.allMetrics, drawsAlike: true }, true);
  return [...shown, ...all.filter(({ id }) => !shown.some((f) => f.id === id))];
}

/** Of more strategies than these, nobody would compare the drawings of each node. */
const mostDrawn = 4;

const dataMoved = '/metrics/rebalance/keys_moved_over_all';

/** The number of failed requests has the same bars as the error rate. */
const isCountOfErrorRate = ({ pointer }, { metrics, ranking }) =>
  pointer === '/metrics/requests/failed/total' &&
  pointer !== ranking?.metric &&
  metrics.some((m) => m.pointer === '/metrics/requests/error_fraction');

function allOf(whole, withRepeats) {
  if (whole.scorecards) return scorecardFigures(whole);
  const { sorted, told } = metricsByAnswer(whole);
  const read = { ...whole, metrics: sorted };
  const points = listed(read);
  // These show all that strategies are compared by; the table has the numbers.
  const drawn = placements(read);
  const placed = read.points.filter((p) => p.placed);
  if (placed.length > mostDrawn) return [strategies(placed)];
  if (placed.length > 0) {
    // The ways of keys are drawn of small clusters alone.
    const moved = drawn.some((f) => f.id === 'joins' || f.id === 'leaves');
    return [
      ...drawn,
      ...(moved ? [] : comparisons(arranged(points)).filter((f) => /keys that move/.test(f.id))),
    ];
  }
  const section = arranged(read).along ? arranged(read) : arranged(points);
  const load = loadCurves(section);
  // Under more load than it carries, all that a cluster has is busy: only latencies tell designs apart.
  const isChartedBesideLoad = ({ pointer }) => pointer === read.ranking?.metric && !/latency_us|carried/.test(pointer);
  const charted = section.metrics.filter((m) => withRepeats || !isCountOfErrorRate(m, section));
  const metrics = load.length > 0 && !section.load ? charted.filter(isChartedBesideLoad) : charted;
  const close = closely(section);
  // The chart of the data moved also marks the ideal, so it replaces the plain bars of that metric.
  const moved = moves(close).map((f) => ({ ...f, note: `${f.note} ${close.shown}`.trim() }));
  const replacesBars = !withRepeats && moved[0]?.rows.length === section.points.length && !section.along;
  const plain = section.along ? curves({ ...section, metrics }) : comparisons({ ...section, metrics });
  const compared = plain.map((f) => (f.metric === dataMoved && replacesBars ? moved[0] : f));
  // The first figure has a row of its own, and the others share rows. If their number is odd, the
  // last one has a row of its own too.
  const halves = compared.slice(1).filter((f) => f.half !== false);
  if (compared[0]) compared[0].half = false;
  halves.forEach((f, i) => (f.half = i < halves.length - (halves.length % 2)));
  const isFirst = (f) => load.length > 0 && !section.load && f.metric;
  const all = [
    ...drawn,
    ...compared.filter(isFirst),
    ...load,
    ...waterfalls(section),
    ...winners(section),
    ...compared.filter((f) => !isFirst(f)),
    ...(!withRepeats && plain.some((f) => f.metric === dataMoved) ? [] : moved),
    ...[timeline, heatMap, percentiles, waits, (some) => nodeLoads(some)]
      .flatMap((figures) => figures(close))
      .map((f) => ({ ...f, note: `${f.note} ${close.shown}`.trim() })),
  ];
  if ((compared.length > 0 || load.length > 0) && !isTimeline(read)) return all;
  const hasEvents = section.points.some((p) => p.effects || p.challenge || p.events?.length > 0);
  const first = all.filter((f) =>
    hasEvents ? f.id === 'timeline' : told.length > 0 && subjects[f.id]?.test(told[0].pointer),
  );
  return [...first, ...all.filter((f) => !first.includes(f))];
}

/** What the figures of a single run are about: the metrics of which they say more. */
const subjects = {
  nodes: /\/hotspot\/(node|storage)|\/demand\/max_over_mean/,
  latency: /\/latency_us\//,
  moved: /\/rebalance\//,
  timeline: /\/(failed|availability|goodput)/,
};

const padding = 14;

export const aboutFigure = (figure) => [figure.note, figure.reading].filter(Boolean).join(' ');

/** All of a figure in words, for readers who can't see it. */
export const spokenFigure = (figure) => `${figure.title}. ${figure.spoken ?? aboutFigure(figure)}`;

/**
 * Everything that Vega-Lite needs for a figure. In a file the title is a part of the figure; on the
 * page it is text above it.
 */
export function wholeSpec(figure, { width, theme, titled }) {
  return {
    ...figure.spec({ width, theme }),
    description: spokenFigure(figure),
    config: configOf(theme, width),
    ...(titled && {
      padding,
      title: {
        // 0.9, because bold text is wider.
        text: wrapped(figure.title, 0.9 * (width - 2 * padding), 15),
        subtitle: wrapped(aboutFigure(figure), width - 2 * padding, 12),
      },
    }),
  };
}

/**
 * The same of a figure that is a tree of marks.
 */
export function wholeDrawing(figure, { width, theme, titled }) {
  if (!titled) return sheet(theme, figure.draw({ width, theme }));
  const inner = width - 2 * padding;
  const title = wrapped(figure.title, 0.9 * inner, 15);
  const about = wrapped(aboutFigure(figure), inner, 12);
  const made = figure.draw({ width: inner, theme });
  const head = 19 * title.length + 16 * about.length + 14;
  const lines = [
    ...title.map((text, i) =>
      mark('text', { x: 0, y: 14 + 19 * i, 'font-size': 15, 'font-weight': 600 }, text),
    ),
    ...about.map((text, i) =>
      mark('text', { x: 0, y: 19 * title.length + 12 + 16 * i, fill: theme.faint }, text),
    ),
  ];
  const all = drawing(
    width,
    made.attributes.height + head + 2 * padding,
    putAt(drawing(inner, head, lines), padding, padding),
    putAt(made, padding, padding + head),
  );
  return sheet(theme, all, true);
}
