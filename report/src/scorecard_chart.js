// @ts-check
// Draws a scorecard for a file. Its signs are paths, because not every font has them.
/** @import { Mark, ScorecardCell, ScoredDesign, Theme } from './types.js' */
/** @import { View } from './sweep_chart.js' */
import { widthOfText, wrapped } from './style.js';
import { drawing, mark, stacked, told } from './svg.js';
import { ChartTooLarge } from './sweep_chart.js';

/**
 * @typedef {{ name: string, role?: string }} Heading a design or a challenge
 * @typedef {{ rows: Heading[], columns: Heading[], cellAt: (row: number, column: number) => ScorecardCell }} Grid
 */

const lineHeight = 14;
const gap = 8;
const signWidth = 19;
const boldFactor = 1.12;

/** @param {number[]} numbers */
const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);

/** @param {string} text */
const widestWord = (text) => Math.max(...text.split(/\s+/).map((word) => widthOfText(word)));

/** Wraps a text, and breaks the words that are wider than a line. @param {string} text @param {number} width */
const linesOf = (text, width) =>
  wrapped(text, width, 12).flatMap((line) => {
    const parts = [''];
    for (const character of line) {
      if (widthOfText(parts[parts.length - 1] + character) > width + 0.5) parts.push('');
      parts[parts.length - 1] += character;
    }
    return parts;
  });

/** @param {Heading} heading @param {(text: string) => number} measure */
const headingWidth = ({ name, role }, measure) => (role ? Math.max(boldFactor * measure(name), widestWord(role)) : measure(name));

/** @param {Heading} heading @param {number} width @param {Theme} theme */
const headingLines = ({ name, role }, width, theme) =>
  role
    ? [
        ...linesOf(name, width / boldFactor).map((text) => ({ text, 'font-weight': 600 })),
        ...linesOf(role, width).map((text) => ({ text, fill: theme.faint })),
      ]
    : linesOf(name, width).map((text) => ({ text }));

/** @param {{ text: string }[]} lines with their attributes @param {number} x @param {number} middle */
const textBlock = (lines, x, middle) =>
  lines.map(({ text, ...style }, i) => mark('text', { x, y: middle + 4 + lineHeight * (i - (lines.length - 1) / 2), ...style }, text));

/** @param {ScorecardCell} cell @param {number} x @param {number} y of its center @param {Theme} theme */
function signOf({ mark: state }, x, y, theme) {
  const sign = { tight: '!', undecided: '?' }[String(state)];
  if (sign) return mark('text', { class: state, x, y: y + 4, 'text-anchor': 'middle', 'font-weight': 600 }, sign);
  const d = state === 'holds' ? 'm-4 0l3 3l5 -7' : state === 'fails' ? 'm-3.5 -3.5l7 7m0 -7l-7 7' : '';
  return d && mark('path', { class: state, d: `M${x.toFixed(1)} ${y}${d}`, fill: 'none', stroke: theme.ink, 'stroke-width': 1.5 });
}

/** @param {ScorecardCell} cell @param {{ x: number, y: number, width: number, height: number }} box @param {Theme} theme */
function background({ mark: state, text, reason }, { x, y, width, height }, theme) {
  const colors = { holds: [theme.series[2], 0.12], tight: [theme.series[4], 0.3], fails: [theme.series[1], 0.32] };
  const [fill, opacity] = colors[/** @type {keyof typeof colors} */ (state)] ?? [theme.faint, 0.06];
  return told(mark('rect', { x: x + 1, y: y + 1, width: width - 2, height: height - 2, fill, 'fill-opacity': opacity }), reason || text);
}

/** Divides the columns into bands, each of which fits the width. @param {Grid} grid @param {number} width */
function layoutOf(grid, width) {
  const { rows, columns, cellAt } = grid;
  const widest = (/** @type {(text: string) => number} */ measure) => Math.max(...rows.map((row) => headingWidth(row, measure)));
  const left = gap + Math.min(0.35 * width, Math.max(widest(widestWord), Math.min(0.2 * width, widest(widthOfText))));
  const widths = columns.map((column, c) => {
    const needed = Math.max(headingWidth(column, widestWord), ...rows.map((_, r) => signWidth - gap / 2 + widestWord(cellAt(r, c).text)));
    return Math.min(needed + gap, width - left);
  });
  for (let count = 1; ; ++count) {
    const bands = Array.from({ length: count }, (_, band) => [...columns.keys()].filter((c) => Math.floor((c * count) / columns.length) === band));
    if (bands.every((band) => sum(band.map((c) => widths[c])) <= width - left)) return { ...grid, left, widths, bands };
  }
}

/** @param {ReturnType<typeof layoutOf>} layout @param {number[]} band @param {View} view */
function drawBand({ rows, columns, cellAt, left, widths: least }, band, { width, theme }) {
  const spare = Math.min(80, (width - left - sum(band.map((c) => least[c]))) / band.length);
  const widths = band.map((c) => least[c] + spare);
  const starts = band.map((_, i) => left + sum(widths.slice(0, i)));
  const headings = band.map((c, i) => headingLines(columns[c], widths[i] - gap, theme));
  let y = lineHeight * Math.max(...headings.map((lines) => lines.length)) + 4;
  const head = headings.map((lines, i) => textBlock(lines, starts[i] + gap / 2, y - 4 - (lineHeight * lines.length) / 2));
  const body = rows.map((row, r) => {
    const name = headingLines(row, left - gap, theme);
    const texts = band.map((c, i) => linesOf(cellAt(r, c).text, widths[i] - signWidth - gap / 2).map((text) => ({ text })));
    const height = lineHeight * Math.max(name.length, ...texts.map((lines) => lines.length)) + 12;
    const middle = y + height / 2;
    const cells = band.map((c, i) => [
      background(cellAt(r, c), { x: starts[i], y, width: widths[i], height }, theme),
      signOf(cellAt(r, c), starts[i] + 10, middle, theme),
      textBlock(texts[i], starts[i] + signWidth, middle),
    ]);
    y += height;
    return [textBlock(name, 0, middle), cells];
  });
  return drawing(width, y, head, body);
}

/** One column of a paper has room only for upright headings, and a number or a cross. @param {Grid} grid @param {View} view */
function drawForPaper({ rows, columns, cellAt }, { width, theme, maxHeight = Infinity }) {
  const briefText = (/** @type {ScorecardCell} */ { state, mark: own, text }) =>
    state === 'holds' ? (own === 'tight' ? '!' : '') + text.replace(/%$/, '') : '-';
  const minColumn = Math.max(18, ...rows.flatMap((_, r) => columns.map((_, c) => widthOfText(briefText(cellAt(r, c))) + 4)));
  const [maxColumn, minNames] = [minColumn + 24, 60];
  const widestName = Math.max(minNames, ...rows.map((row) => headingWidth(row, widthOfText)));
  const left = Math.min(widestName + gap, width - minColumn * columns.length);
  const step = Math.min(maxColumn, (width - left) / columns.length);
  const headings = columns.map(({ name }) => (step >= 2 * lineHeight ? wrapped(name, Math.max(70, 0.7 * widthOfText(name)), 12) : [name]));
  let y = Math.max(...headings.flat().map((text) => widthOfText(text))) + 4;
  const head = headings.map((lines, c) => textBlock(lines.map((text) => ({ text })), 4 - y, left + step * (c + 0.5)));
  const body = rows.map((row, r) => {
    const name = headingLines(row, left - gap, theme);
    const height = lineHeight * name.length + 3;
    const middle = y + height / 2;
    const cells = columns.map((_, c) => {
      const [cell, x] = [cellAt(r, c), left + step * (c + 0.5)];
      return [
        background(cell, { x: x - step / 2, y, width: step, height }, theme),
        cell.state === 'fails' || cell.state === 'undecided' ? signOf(cell, x, middle, theme) : mark('text', { x, y: middle + 4, 'text-anchor': 'middle' }, briefText(cell)),
      ];
    });
    y += height;
    return [textBlock(name, 0, middle), cells];
  });
  if (left < minNames || y > maxHeight || headings.some((lines) => lineHeight * lines.length > step)) {
    throw new ChartTooLarge(
      `a scorecard of ${rows.length} designs and ${columns.length} challenges with these names does not fit one column; ` +
        'use --narrow or --format latex, or run fewer with --design and --challenge',
    );
  }
  return drawing(width, y, mark('g', { transform: 'rotate(-90)' }, head), body);
}

/**
 * Challenges are the rows, as in the terminal. For a paper, they fit only as columns.
 * @param {(ScoredDesign & Heading)[]} designs @param {string[]} names of the challenges @param {View} view @returns {Mark}
 */
export function drawScorecard(designs, names, view) {
  const challenges = names.map((name) => ({ name }));
  if (view.maxHeight) return drawForPaper({ rows: designs, columns: challenges, cellAt: (r, c) => designs[r].cells[c] }, view);
  const layout = layoutOf({ rows: challenges, columns: designs, cellAt: (r, c) => designs[c].cells[r] }, view.width);
  return stacked(view.width, layout.bands.map((band) => drawBand(layout, band, view)), 16);
}
