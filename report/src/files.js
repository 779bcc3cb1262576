// Draws the figures of a report as SVG, without a browser: node figures.mjs REQUEST < DATA
// REQUEST is JSON: { folder, style: "wide" | "narrow" | "paper", all, report }. `report` is the path of
// a Markdown file or empty; `all` asks for every chart, and not only those that it links to.
// Prints { charts: [{ name, svg }], markdown } or { refusal }. The caller writes the files.
import { dirname, join, relative } from 'node:path';
import { text } from 'node:stream/consumers';
import { compile } from 'vega-lite';
import { View, parse, textMetrics } from 'vega';
import { ChartNames } from './chart_names.js';
import { figureFilesOf, figuresOf, wholeDrawing, wholeSpec } from './figures.js';
import { markdownOf } from './markdown.js';
import { withoutRepeatedPlans } from './plan_record.js';
import { recordOf } from './record.js';
import { readableSection } from './series.js';
import { themes, widthOfText } from './style.js';
import { svgText } from './svg.js';
import { ChartTooLarge, paperDrawing } from './sweep_chart.js';

textMetrics.width = (item, line) => widthOfText(line, item.fontSize);

const { folder, style, all, report } = JSON.parse(process.argv[2]);
const width = style === 'wide' ? 720 : 336;
/**
 * Scales a figure to the width that was asked for, since its panels and axes may have made it
 * wider.
 */
function wide(svg) {
  return svg.replace(
    /width="([\d.]+)" height="([\d.]+)"/,
    (_, is, high) => `width="${width}" height="${((high * width) / is).toFixed(1)}"`,
  );
}

async function drawn(figure) {
  if (style === 'paper') return svgText(paperDrawing(figure));
  const options = { width, theme: themes.light, titled: true };
  if (figure.draw) return svgText(wholeDrawing(figure, options));
  const { spec } = compile(wholeSpec(figure, options));
  return wide(await new View(parse(spec), { renderer: 'none' }).toSVG());
}

/** False, with a warning, for an overview that is too large for a paper. The other figures are still written. */
function isWritten(figure) {
  try {
    if (style === 'paper' && figure.isOverview) paperDrawing(figure);
    return true;
  } catch (error) {
    if (!(error instanceof ChartTooLarge)) throw error;
    console.error(`shardsim: warning: left out: "${figure.title}" does not fit one column; use --narrow`);
    return false;
  }
}

async function filesOf(sections) {
  const names = new ChartNames(folder, report);
  const [charts, records] = [[], []];
  for (const section of withoutRepeatedPlans(sections).map(readableSection)) {
    const record = recordOf(section, figuresOf(section));
    const links = new Map();
    for (const figure of (all ? figureFilesOf(section) : record.charts).filter(isWritten)) {
      const isLinked = Boolean(report) && !links.has(figure.id) && record.charts.some(({ id }) => id === figure.id);
      const svg = await drawn(figure).catch((error) => {
        if (error instanceof ChartTooLarge) throw error;
        console.error(`shardsim: warning: left out: "${figure.title}" can't be drawn: ${error.message}`);
      });
      if (!svg) continue;
      const file = names.fileOf(`${section.name}_${figure.id}`, svg, isLinked);
      charts.push(file);
      if (isLinked) links.set(figure.id, relative(dirname(report), join(folder, `${file.name}.svg`)));
    }
    record.charts = record.charts.filter(({ id }) => links.has(id));
    if (report) records.push(markdownOf(section, record, record.charts.map(({ id }) => links.get(id))));
  }
  return { charts, markdown: records.join('\n') };
}

const { sections } = JSON.parse(await text(process.stdin));
const files = await filesOf(sections).catch((error) => {
  if (error instanceof ChartTooLarge) return { refusal: error.message };
  throw error;
});
process.stdout.write(JSON.stringify(files));
