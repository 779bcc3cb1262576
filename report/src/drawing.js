// Draws a figure on the page, in the page's colours and width, with buttons to save it.
import { compile } from 'vega-lite';
import { View, parse } from 'vega';
import { Handler } from 'vega-tooltip';
import { csvOf } from './csv.js';
import { element } from './element.js';
import { spokenFigure, wholeDrawing, wholeSpec } from './figures.js';
import { themes } from './style.js';
import { elementOf, svgText } from './svg.js';

export const darkness = matchMedia('(prefers-color-scheme: dark)');
let isPrinting = false;
addEventListener('beforeprint', () => (isPrinting = true));
addEventListener('afterprint', () => (isPrinting = false));
export const theme = () => (darkness.matches && !isPrinting ? themes.dark : themes.light);

async function viewOf(figure, options) {
  const { spec } = compile(wholeSpec(figure, options));
  return new View(parse(spec), { renderer: 'svg', hover: true });
}

export function download(name, blob) {
  const url = URL.createObjectURL(blob);
  element('a', { href: url, download: name }).click();
  URL.revokeObjectURL(url);
}

/** Paints the text of an SVG file onto a canvas, twice as large as it is. */
async function painted(svg) {
  const image = new Image();
  image.src = `data:image/svg+xml,${encodeURIComponent(svg)}`;
  await image.decode();
  const canvas = element('canvas', { width: 2 * image.width, height: 2 * image.height });
  canvas.getContext('2d').drawImage(image, 0, 0, canvas.width, canvas.height);
  return canvas;
}

/** Saves a figure as a file. Files have light colours, for paper, and contain the title. */
async function downloadAs(kind, figure, name) {
  const options = { width: 720, theme: themes.light, titled: true };
  const svg = async () =>
    figure.draw ? svgText(wholeDrawing(figure, options)) : (await viewOf(figure, options)).toSVG();
  const content = {
    csv: () => new Blob([csvOf(figure.rows)], { type: 'text/csv' }),
    svg: async () => new Blob([await svg()], { type: 'image/svg+xml' }),
    png: async () => {
      const canvas = await painted(await svg());
      return new Promise((done) => canvas.toBlob(done));
    },
  };
  download(`${name}.${kind}`, await content[kind]());
}

const nameOf = (figure, section) => `${section.name}_${figure.id}`;

export const downloadButtons = (figure, section) =>
  ['svg', 'png', 'csv'].map((kind) =>
    element('button', {
      type: 'button',
      textContent: kind.toUpperCase(),
      ariaLabel: `${figure.title} as ${kind.toUpperCase()}`,
      onclick: () => downloadAs(kind, figure, nameOf(figure, section)),
    }),
  );

/** A figure's element. release() frees its listeners when it leaves the page. */
export function figureElement(figure, section, note) {
  const drawing = element('div', { className: 'drawing' });
  const made = element(
    'figure',
    { id: nameOf(figure, section), className: figure.half ? 'half' : '' },
    element('figcaption', {}, element('h3', {}, figure.title), element('p', {}, note)),
    drawing,
    element(
      'div',
      { className: 'buttons' },
      downloadButtons(figure, section),
      figure.zooms &&
        element(
          'span',
          { className: 'hint' },
          'Shift + scroll to zoom, double-click to reset',
        ),
    ),
  );
  let view;
  const drawChart = async () => {
    const options = { width: drawing.clientWidth, theme: theme() };
    if (figure.draw) {
      drawing.replaceChildren(elementOf(wholeDrawing(figure, options)));
    } else {
      view?.finalize();
      view = await viewOf(figure, options);
      view
        .initialize(drawing)
        .tooltip(new Handler({ theme: darkness.matches ? 'dark' : 'light' }).call);
      await view.runAsync();
    }
    const svg = drawing.querySelector('svg');
    // A screen reader gets the text below instead of each mark.
    svg.firstElementChild.setAttribute('aria-hidden', 'true');
    svg.setAttribute('role', 'img');
    svg.setAttribute('aria-label', spokenFigure(figure));
  };
  const draw = async () => {
    if (drawing.clientWidth === 0) return; // it is in a part of the page that is folded away
    await drawChart().catch((error) => {
      console.error(error);
      drawing.replaceChildren(element('p', { className: 'failure' }, `This chart can’t be drawn: ${error.message}`));
    });
  };
  return { made, draw, release: () => view?.finalize() };
}
