// @ts-check
// Draws a sweep as the user laid it out (sim/tools/output/chart_choice.h): lines over a number, or
// bars over names, in panels that share their axes. Series differ without color too.
/** @import { Axis, ChartMark, Figure, Mark, Scale, SweepChart, Theme } from './types.js' */
import { shapes } from './designs.js';
import { roundTicks, shapeOf, tickText } from './line_chart.js';
import { themes, widthOfText, wrapped } from './style.js';
import { drawing, mark, placed, sheet, told } from './svg.js';
import { logTicks, numberOf } from './units.js';

/**
 * With `maxHeight`, the chart is for print: bars are gray, and it throws if it does not fit.
 * @typedef {{ width: number, theme: Theme, maxHeight?: number }} View
 */

/** A chart that the requested size has no room for. The message says what to change. */
export class ChartTooLarge extends Error {}

const lineHeight = 14;
const panelGap = 12;
const minPanelWidth = 70;
const minPlotHeight = 56;
export const dashes = ['', '6 3', '1.5 2.5', '8 2.5 1.5 2.5', '3 3', '11 3'];

/** @param {string} text */
const capitalized = (text) => (/^(p\d|\S*_)/.test(text) ? text : text.charAt(0).toUpperCase() + text.slice(1));

/** @param {Axis} axis @param {boolean} log */
function axisTitle({ title, unit }, log) {
  const about = [unit, log && 'log scale'].filter(Boolean).join(', ');
  return capitalized(title) + (about && ` (${about})`);
}

/** @param {Scale} scale @param {number} value @returns {number} from 0 to 1 */
function fractionOf({ low, high, log }, value) {
  const place = (/** @type {number} */ x) => (log ? Math.log(x) : x);
  const inside = Math.min(high, Math.max(low, value));
  return high > low ? (place(inside) - place(low)) / (place(high) - place(low)) : 0.5;
}

/**
 * Ticks of a logarithmic axis. The first is at or below `least`, so that the lowest values can be read.
 * @param {number} least @param {number} high @param {number} tickCount @returns {number[]}
 */
function logTicksFromBelow(least, high, tickCount) {
  const all = logTicks(10 ** Math.floor(Math.log10(least)), high).filter((at) => at <= high);
  const needed = all.filter((_, i) => !(all[i + 1] <= least));
  const powers = all.filter((at) => Number.isInteger(Math.log10(at)));
  return needed.length > tickCount + 1 ? powers : needed;
}

/**
 * The metric's axis starts at zero. It is logarithmic for lines whose values span more than 15x.
 * @param {SweepChart} chart @param {boolean} hasLines @param {number} tickCount @returns {Scale}
 */
function valueScale({ marks, y }, hasLines, tickCount) {
  // A given scale keeps its last tick, and every second one if there is little room.
  if (y.scale) return { ...y.scale, ticks: y.scale.ticks.filter((_, i, all) => tickCount > 4 || (all.length - i) % 2 === 1) };
  const values = marks.map((m) => numberOf(m.value)).filter(Number.isFinite);
  const least = Math.min(...values);
  const log = hasLines && least > 0 && Math.max(...values) > 15 * least;
  const largest = Math.max(0, ...values, ...marks.map((m) => numberOf(m.high)).filter(Number.isFinite));
  const room = marks.some((m) => numberOf(m.value) === Infinity) ? 1.25 : 1.06;
  const whole = y.unit === '%' && values.every((v) => v <= 100) ? 100 : Infinity;
  const high = log ? largest * room ** 3 : Math.min(whole, largest * room) || 1;
  const ticks = log ? logTicksFromBelow(least, high, tickCount) : roundTicks(0, high, tickCount);
  const low = log ? Math.min(least / 1.5, ticks[0]) : 0;
  return { low, high, log, ticks: ticks.map((at) => ({ at, text: tickText(at) })) };
}

/** The axis of a swept number; undefined if its values are names. @param {SweepChart} chart */
function settingScale({ x }) {
  const ticks = x.ticks.flatMap(({ at, text }) => (at === undefined ? [] : [{ at, text }]));
  if (ticks.length === 0) return undefined;
  ticks.sort((a, b) => a.at - b.at);
  const [low, high] = [ticks[0].at, ticks[ticks.length - 1].at];
  return { low, high, log: low > 0 && high >= 20 * low, ticks };
}

/**
 * The ticks whose labels do not overlap, the last one among them.
 * @param {Scale} scale @param {(value: number) => number} place
 */
function legibleTicks({ ticks }, place) {
  let free = Infinity;
  return [...ticks].reverse().filter(({ at, text }) => {
    const half = widthOfText(text) / 2 + 2;
    if (place(at) + half > free) return false;
    free = place(at) - half;
    return true;
  });
}

/** @param {number} index @param {number} count @param {View} view */
function lookOf(index, count, { theme, maxHeight }) {
  const color = theme.series[index % theme.series.length];
  const gray = Math.round(count === 1 ? 190 : 255 - (145 * index) / (count - 1));
  return {
    color,
    dash: dashes[index % dashes.length],
    marker: { fill: index % 2 === 0 ? color : theme.paper, stroke: color, 'stroke-width': 1.2 },
    shape: shapes[(index + Math.floor(index / dashes.length)) % shapes.length],
    bar: maxHeight ? { fill: `rgb(${gray},${gray},${gray})`, stroke: theme.ink, 'stroke-width': 0.8 } : { fill: color },
  };
}

/** @param {string[]} lines @param {number} x @param {number} y of the first baseline @param {string} anchor */
const textLines = (lines, x, y, anchor = 'middle') =>
  lines.map((text, i) => mark('text', { x, y: y + lineHeight * i, 'text-anchor': anchor }, text));

/** @param {SweepChart} chart @param {boolean} hasLines @param {View} view @returns {Mark} */
function legendOf({ series }, hasLines, view) {
  if (series.length < 2) return drawing(view.width, 0);
  const sample = hasLines ? 32 : 16;
  /** @type {{ marks: Mark[], width: number, height: number }[]} */
  const rows = [];
  series.forEach((name, i) => {
    const lines = wrapped(name, view.width - sample, 12);
    const width = sample + Math.max(...lines.map((text) => widthOfText(text)));
    if (i === 0 || rows[rows.length - 1].width + width > view.width) rows.push({ marks: [], width: 0, height: 0 });
    const row = rows[rows.length - 1];
    const { color, dash, marker, shape, bar } = lookOf(i, series.length, view);
    const x = row.width;
    row.marks.push(
      ...(hasLines
        ? [
            mark('path', { d: `M${x} 8h28`, stroke: color, 'stroke-width': 1.5, 'stroke-dasharray': dash }),
            mark('path', { d: shapeOf(shape, x + 14, 8, 2.8), ...marker }),
          ]
        : [mark('rect', { x: x + 1, y: 3, width: 10, height: 10, ...bar })]),
      ...textLines(lines, x + sample, 12, 'start'),
    );
    row.width += width + 12;
    row.height = Math.max(row.height, lineHeight * lines.length + 1);
  });
  let y = 0;
  const all = rows.map(({ marks, width, height }) =>
    placed(drawing(width, height, marks), (view.width - width + 12) / 2, (y += height) - height),
  );
  return drawing(view.width, y + 3, all);
}

/**
 * Divides the width among panels. Bars lie on their side if their names do not fit below them.
 * @param {SweepChart} chart @param {View} view
 */
function layoutOf(chart, view) {
  const { width, maxHeight } = view;
  const along = settingScale(chart);
  const names = chart.x.ticks.map(({ text }) => text);
  const count = chart.panels.length;
  const legend = legendOf(chart, Boolean(along), view);
  const columnsFor = (/** @type {number} */ left) => {
    const most = Math.max(1, Math.min(maxHeight ? 3 : 4, Math.floor((width - left) / (minPanelWidth + panelGap))));
    return Math.ceil(count / Math.ceil(count / most));
  };
  const widthFor = (/** @type {number} */ left) => (width - left - 6 + panelGap) / columnsFor(left) - panelGap;
  const usualLeft = lineHeight + 12 + Math.max(...valueScale(chart, Boolean(along), 5).ticks.map((t) => widthOfText(t.text)));
  const slot = widthFor(usualLeft) / names.length;
  const fitsBelow = (/** @type {string} */ name) => {
    const lines = wrapped(name, slot, 12);
    return lines.length <= 2 && lines.every((text) => widthOfText(text) <= slot);
  };
  const sideways = !along && !names.every(fitsBelow);
  const labels = names.map((name) => (along ? [name] : wrapped(name, sideways ? 0.42 * width : slot, 12)));
  const labelLines = Math.max(...labels.map((lines) => lines.length));
  let left = sideways ? lineHeight + 10 + Math.max(...labels.flat().map((text) => widthOfText(text))) : usualLeft;
  const rows = Math.ceil(count / columnsFor(left));
  const titles = chart.panels.map((title) => (count > 1 ? wrapped(title, widthFor(left) + panelGap - 4, 12) : []));
  const head = lineHeight * Math.max(...titles.map((lines) => lines.length)) + 4;
  const foot = lineHeight * (sideways ? 1 : labelLines) + 6;
  const fixed = legend.attributes.height + lineHeight + 3 + rows * (head + foot);
  const plotHeight = sideways
    ? Math.max(minPlotHeight, names.length * Math.max(lineHeight * labelLines + 3, 7 * chart.series.length + 6))
    : Math.min(width < 420 ? 175 : 200, ((maxHeight ?? Infinity) - fixed) / rows);
  const height = fixed + rows * plotHeight;
  if (maxHeight && (plotHeight < minPlotHeight || height > maxHeight + 0.01 || chart.series.length > (chart.maxSeries ?? dashes.length))) {
    throw new ChartTooLarge(
      `a chart of ${names.length} x values, ${chart.series.length} series and ${count} ` +
        `panel${count > 1 ? 's' : ''} does not fit one column; --only SETTING=VALUE,VALUE shows fewer points, ` +
        'and --x, --series and --panels arrange them',
    );
  }
  const tickCount = Math.max(2, Math.min(5, Math.floor(sideways ? widthFor(left) / 45 : plotHeight / 24)));
  const values = valueScale(chart, Boolean(along), tickCount);
  const sideTitle = wrapped(sideways ? axisTitle(chart.x, false) : axisTitle(chart.y, values.log), 1.1 * (height - legend.attributes.height), 12);
  const columns = columnsFor(left);
  left += lineHeight * (sideTitle.length - 1);
  const panelWidth = (width - left - 6 + panelGap) / columns - panelGap;
  return { along, values, sideways, labels, titles, legend, sideTitle, left, head, foot, columns, panelWidth, plotHeight, height };
}

/** @typedef {ReturnType<typeof layoutOf>} Layout */

/**
 * A panel's grid, axes and marks, with the origin at the top left of its plot.
 * @param {SweepChart} chart @param {number} index @param {Layout} layout @param {View} view
 */
function panelOf(chart, index, layout, view) {
  const { along, values, sideways, labels, panelWidth: width, plotHeight: height } = layout;
  const { theme } = view;
  const [span, depth] = sideways ? [height, width] : [width, height];
  const slot = span / labels.length;
  // Failures have the same value, so their markers stand side by side.
  const failuresAt = (/** @type {number} */ x) => chart.marks.filter((m) => m.fails && m.panel === index && m.x === x);
  const failureGap = Math.min(8, (0.8 * slot) / chart.series.length);
  const shiftOf = (/** @type {ChartMark} */ m) =>
    along && m.fails ? failureGap * (failuresAt(m.x).indexOf(m) - (failuresAt(m.x).length - 1) / 2) : 0;
  const inset = Math.min(10, 0.08 * width) + Math.max(0, ...chart.marks.filter((m) => m.panel === index).map(shiftOf));
  const alongAt = (/** @type {number} */ at) => inset + (along ? fractionOf(along, at) : 0) * (width - 2 * inset);
  const centerOf = (/** @type {number} */ x) => (along ? alongAt(chart.x.ticks[x].at ?? 0) : slot * (x + 0.5));
  const reachOf = (/** @type {number} */ value) => fractionOf(values, value) * depth;
  /** @param {number} across @param {number} reach */
  const xy = (across, reach) => (sideways ? [reach, across] : [across, height - reach]);
  /** @param {number[][]} corners each with its position across and its reach */
  const path = (...corners) => `M${corners.map(([a, r]) => xy(a, r).map((n) => n.toFixed(1)).join(' ')).join('L')}`;
  const isFirstColumn = index % layout.columns === 0;
  const below = (/** @type {string[]} */ lines, /** @type {number} */ x) => [
    mark('path', { d: `M${x} ${height}v3`, stroke: theme.ink, 'stroke-width': 0.8 }),
    textLines(lines, x, height + lineHeight + 1),
  ];
  const beside = (/** @type {string[]} */ lines, /** @type {number} */ y) =>
    isFirstColumn && textLines(lines, -5, y + 4 - (lineHeight * (lines.length - 1)) / 2, 'end');
  /** Labels stay within the panel and half its gaps. @param {Scale} scale @param {(at: number) => number} place */
  const numbersBelow = (scale, place) =>
    legibleTicks(scale, place).map(({ at, text }) => {
      const margin = widthOfText(text) / 2 - panelGap / 2;
      const x = Math.max(margin, Math.min(place(at), width - margin));
      return [below([], place(at)), textLines([text], x, height + lineHeight + 1)];
    });
  /** @param {number} at @param {object} style */
  const rule = (at, style) => mark('path', { d: path([0, reachOf(at)], [span, reachOf(at)]), ...style });
  const failure = chart.marks.find((m) => m.fails);
  const axes = [
    values.ticks.map(({ at }) => rule(at, { stroke: theme.line })),
    failure && rule(numberOf(failure.value), { stroke: theme.series[1], 'stroke-opacity': 0.16, 'stroke-width': 0.1 * depth }),
    chart.y.threshold !== undefined && rule(chart.y.threshold, { class: 'threshold', stroke: theme.faint, 'stroke-opacity': 0.6, 'stroke-width': 3 }),
    mark('path', { d: `M0 0V${height}H${width}`, fill: 'none', stroke: theme.ink, 'stroke-width': 0.8 }),
    sideways
      ? numbersBelow(values, reachOf)
      : values.ticks.map(({ at, text }) => beside([text], height - reachOf(at))),
    along ? numbersBelow(along, alongAt) : labels.map((lines, x) => (sideways ? beside : below)(lines, centerOf(x))),
  ];

  /** @param {ChartMark} m @param {number} across @param {string} stroke */
  const whisker = (m, across, stroke) => {
    const [low, high] = [m.low, m.high].map((bound) => reachOf(numberOf(bound)));
    const cap = (/** @type {number} */ reach) => path([across - 2.5, reach], [across + 2.5, reach]);
    const d = path([across, low], [across, high]) + cap(low) + cap(high);
    return high > low && mark('path', { class: 'interval', d, stroke, 'stroke-width': 0.9, fill: 'none' });
  };
  /** @param {number} across @param {string} fill */
  const infinity = (across, fill) => {
    const [x, y] = xy(across, depth - 2);
    const upright = xy(across, 0)[0] === x && { transform: `rotate(-90 ${x} ${y})` };
    return mark('text', { x, y: y + 4, 'text-anchor': 'end', fill, ...upright }, 'unbounded');
  };
  const thickness = Math.min(26, (0.8 * slot) / chart.series.length);
  const series = chart.series.map((name, s) => {
    const { color, dash, marker, shape, bar } = lookOf(s, chart.series.length, view);
    const own = chart.marks.filter((m) => m.panel === index && m.series === s).sort((a, b) => centerOf(a.x) - centerOf(b.x));
    const isFinite = (/** @type {ChartMark} */ m) => Number.isFinite(numberOf(m.value));
    const cornerOf = (/** @type {ChartMark} */ m) => [centerOf(m.x) + shiftOf(m), reachOf(numberOf(m.value))];
    const labeled = (/** @type {Mark} */ made, /** @type {ChartMark} */ m) =>
      told(made, `${[chart.panels[index], name, chart.x.ticks[m.x].text].filter(Boolean).join(', ')}: ${m.text}`);
    const offset = s - (chart.series.length - 1) / 2;
    if (!along) {
      return own.map((m) => {
        const [center, reach] = cornerOf(m);
        const [from, to] = [-0.5, 0.5].map((side) => center + (offset + side) * thickness);
        if (!isFinite(m)) return labeled(infinity((from + to) / 2, theme.ink), m);
        const d = `${path([from, 0], [from, reach], [to, reach], [to, 0])}z`;
        return [labeled(mark('path', { d, ...bar }), m), whisker(m, (from + to) / 2, theme.ink)];
      });
    }
    // An unbounded value interrupts its line.
    const d = own
      .map((m, i) => (isFinite(m) ? path(cornerOf(m)).replace('M', i > 0 && isFinite(own[i - 1]) ? 'L' : 'M') : ''))
      .join('');
    return [
      mark('path', { d, fill: 'none', stroke: color, 'stroke-width': 1.5, 'stroke-dasharray': dash }),
      own.map((m) => {
        const [center, reach] = cornerOf(m);
        const [x, y] = xy(center, isFinite(m) ? reach : depth - 16 - 4 * s);
        const point = labeled(mark('path', { d: shapeOf(shape, x, y, 2.6), ...marker }), m);
        return [point, isFinite(m) ? whisker(m, center, color) : infinity(center, theme.ink)];
      }),
    ];
  });
  return [textLines(layout.titles[index], width / 2, 11 - layout.head), axes, series];
}

/** @param {SweepChart} chart @param {View} view @returns {Mark} */
function drawSweep(chart, view) {
  const layout = layoutOf(chart, view);
  const { along, sideways, legend, left, head, foot, columns, panelWidth, plotHeight, height } = layout;
  const top = legend.attributes.height;
  const panels = chart.panels.map((_, i) => {
    const x = left + (i % columns) * (panelWidth + panelGap);
    const y = top + head + Math.floor(i / columns) * (head + plotHeight + foot);
    return mark('g', { transform: `translate(${x.toFixed(1)} ${y.toFixed(1)})` }, panelOf(chart, i, layout, view));
  });
  const bottomTitle = sideways ? axisTitle(chart.y, false) : axisTitle(chart.x, Boolean(along?.log));
  const halfSide = Math.max(...layout.sideTitle.map((text) => 0.45 * widthOfText(text)));
  const middle = Math.max(halfSide, (top + head + height - lineHeight - foot) / 2);
  return drawing(
    view.width,
    height,
    legend,
    panels,
    mark('g', { transform: 'rotate(-90)' }, textLines(layout.sideTitle, -middle, 11)),
    textLines([bottomTitle], Math.min((left + view.width) / 2, view.width - widthOfText(bottomTitle) / 2), height - 4),
  );
}

/** @param {SweepChart} chart @returns {Figure & { draw: (view: View) => Mark }} */
export function sweepFigure(chart) {
  const hasIntervals = chart.marks.some((m) => numberOf(m.high) > numberOf(m.low));
  return {
    id: chart.id,
    title: `${capitalized(chart.y.title)}, by ${chart.x.title}`,
    metric: chart.metric,
    note: '',
    reading: hasIntervals ? 'Whiskers are 95% confidence intervals.' : '',
    rows: chart.marks.map((m) => ({
      panel: chart.panels[m.panel],
      series: chart.series[m.series],
      [axisTitle(chart.x, false)]: chart.x.ticks[m.x].text,
      [axisTitle(chart.y, false)]: m.value,
      low: m.low,
      high: m.high,
    })),
    draw: (view) => drawSweep(chart, view),
  };
}

/**
 * The chart for one column of a paper: 3.3 by at most 2.5 inches, with text of 8 points.
 * @param {{ draw: (view: View) => Mark }} figure @returns {Mark}
 */
export function paperDrawing(figure) {
  const pixelsPerInch = (72 * 12) / 8;
  // All of these colors are dark enough for a grayscale printer.
  const series = ['#0072b2', '#d55e00', '#007a57', '#000000', '#a8437f', '#7a5c00'];
  const theme = { ...themes.light, series, ink: '#000000', line: '#e2e2e2' };
  /** @type {Mark} */
  const drawn = sheet(theme, figure.draw({ width: 3.3 * pixelsPerInch, maxHeight: 2.5 * pixelsPerInch, theme }), true);
  const height = Math.floor((100 * drawn.attributes.height) / pixelsPerInch + 1e-6) / 100;
  const size = { width: '3.3in', height: `${height}in`, 'font-family': 'Helvetica, Arial, sans-serif' };
  return { ...drawn, attributes: { ...drawn.attributes, ...size } };
}
