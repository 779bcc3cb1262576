// Draws the figures of a report as SVG files, without a browser:
//   node figures.mjs FOLDER WIDTH [svg|pdf [LINK]] < DATA
// With "pdf" they are PDF files too, which librsvg makes of them. With LINK, the path from a Markdown
// file to FOLDER, it draws only the chart of each decision record, and prints that file.
import { execFileSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { compile } from 'vega-lite';
import { View, parse, textMetrics } from 'vega';
import { figureFilesOf, figuresOf, wholeDrawing, wholeSpec } from './figures.js';
import { markdownOf } from './markdown.js';
import { recordOf } from './record.js';
import { readableSection } from './series.js';
import { themes, widthOfText } from './style.js';
import { svgText } from './svg.js';

textMetrics.width = (item, line) => widthOfText(line, item.fontSize);

const [folder, width, kind, link] = process.argv.slice(2);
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

async function drawn(figure, options) {
  if (figure.draw) return svgText(wholeDrawing(figure, options));
  const { spec } = compile(wholeSpec(figure, options));
  return wide(await new View(parse(spec), { renderer: 'none' }).toSVG());
}

const names = new Set();

/** Several sections may have the same name, and each figure needs a file of its own. */
function fileNameOf(section, figure) {
  const stem = `${section.name}_${figure.id}`.replace(/[^\w.-]+/g, '_');
  let name = stem;
  for (let i = 2; names.has(name); ++i) name = `${stem}_${i}`;
  names.add(name);
  return name;
}

async function write(figure, name) {
  const file = `${folder}/${name}`;
  await writeFile(`${file}.svg`, await drawn(figure, { width: Number(width), theme: themes.light, titled: true }));
  if (kind === 'pdf') execFileSync('rsvg-convert', ['--format=pdf', `--output=${file}.pdf`, `${file}.svg`]);
}

const { sections } = JSON.parse(await text(process.stdin));
const records = [];
for (const section of sections.map(readableSection)) {
  const figures = link === undefined ? figureFilesOf(section) : figuresOf(section);
  const files = figures.map((figure) => fileNameOf(section, figure));
  for (const [i, figure] of figures.entries()) {
    if (link === undefined || i === 0) await write(figure, files[i]);
  }
  if (link !== undefined) records.push(markdownOf(section, recordOf(section, figures), join(link, `${files[0]}.svg`)));
}
process.stdout.write(records.join('\n'));
