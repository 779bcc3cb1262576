// The style of all figures. The colours are those of Okabe and Ito, which colour-blind people can
// tell apart. On a dark page they are lighter. `series` tells the points of a comparison apart; in
// drawings of placements each colour has one meaning, whichever the strategy.

const light = {
  paper: '#ffffff',
  ink: '#1d2733',
  faint: '#5b6775',
  line: '#d8dee6',
  heat: ['#fff4d9', '#fdda8c', '#fbae51', '#ec6a3c', '#bf3a5c', '#742a7d', '#2a1650'],
  series: ['#0072b2', '#d55e00', '#009e73', '#cc79a7', '#e0a100', '#56b4e9', '#3d3d3d', '#7a3b00'],
  waits: ['#5c5112', '#5facf1', '#741958', '#73d5b7', '#e2c146', '#2521cc'],
  keys: '#7d8a99',
  load: '#3f9ccf',
  hot: '#d55e00',
  moves: '#005a46',
  needless: '#e3a008',
  stays: '#e3e8ee',
  nodes: ['#0072b2', '#b88300', '#9e9e9e', '#83b2e9', '#7a4a12', '#4448d4', '#c9b27a', '#2f3e4e'],
};
const dark = {
  paper: '#14181f',
  ink: '#e8edf3',
  faint: '#a4afbc',
  line: '#343c47',
  heat: 'inferno',
  series: ['#56a8dd', '#f58a4b', '#2fc79c', '#d866b4', '#fab018', '#d2f2f9', '#8d8080', '#9a6132'],
  waits: ['#c7bd45', '#d0f5fb', '#ca85af', '#286753', '#e4e3b1', '#8a7fe0'],
  keys: '#8a97a6',
  load: '#56a8dd',
  hot: '#f58a4b',
  moves: '#8df2d0',
  needless: '#c27d0e',
  stays: '#2a323d',
  nodes: ['#56a8dd', '#f0bd45', '#8a8382', '#cdf8fe', '#cf9a5c', '#6b6ed4', '#f3e6c4', '#9fb7c7'],
};

export const themes = { light, dark };
export const font = 'system-ui, -apple-system, "Segoe UI", Roboto, Arial, sans-serif';

/** The `config` object of Vega-Lite, which styles a figure. */
export function configOf(theme, width) {
  const text = { font, fontSize: 12 };
  return {
    background: theme.paper,
    font,
    padding: 4,
    view: { stroke: null },
    title: {
      ...text,
      fontSize: 15,
      fontWeight: 600,
      color: theme.ink,
      anchor: 'start',
      offset: 12,
      subtitleColor: theme.faint,
      subtitleFontSize: 12,
      subtitlePadding: 5,
      frame: 'bounds',
    },
    axis: {
      labelColor: theme.ink,
      labelFontSize: 12,
      titleColor: theme.faint,
      titleFontSize: 12,
      titleFontWeight: 400,
      titlePadding: 8,
      gridColor: theme.line,
      domainColor: theme.line,
      tickColor: theme.line,
      labelOverlap: 'greedy',
    },
    axisX: { labelBound: 6 }, // a label that would stick out farther is left out
    header: {
      labelColor: theme.ink,
      labelFontSize: 12,
      titleColor: theme.faint,
      labelFontWeight: 600,
      labelAnchor: 'start',
    },
    legend: {
      layout: {
        top: { direction: width < 560 ? 'vertical' : 'horizontal', anchor: 'start', margin: 8 },
      },
      labelColor: theme.ink,
      labelFontSize: 12,
      titleColor: theme.faint,
      titleFontSize: 12,
      titleFontWeight: 400,
      symbolStrokeWidth: 2.5,
      symbolSize: 90,
    },
    text: { color: theme.ink, fontSize: 12 },
    range: { category: theme.series },
    aria: false,
  };
}

const canvas = globalThis.document?.createElement('canvas').getContext('2d');
let set; // the font of `canvas`

/**
 * The width of a text in pixels. Without a browser that can measure it, this is the width in the
 * widest of the usual fonts.
 */
export function widthOfText(text, size = 12) {
  if (canvas) {
    const wanted = `${size}px ${font}`;
    if (wanted !== set) canvas.font = set = wanted; // which takes longer than to measure
    return canvas.measureText(text).width;
  }
  let ems = 0;
  for (const c of String(text)) {
    ems += /[ijlI.,:;'|!()[\] ft]/.test(c)
      ? 0.37
      : /[mwMW@%]/.test(c)
        ? 0.93
        : /[A-Z±]/.test(c)
          ? 0.74
          : 0.62;
  }
  return ems * size;
}

/** Breaks a text into lines that fit into a width. */
export function wrapped(text, width, size) {
  const lines = [''];
  for (const word of text.split(/\s+/)) {
    const longer = `${lines.at(-1)} ${word}`.trim();
    if (lines.at(-1) && widthOfText(longer, size) > width) lines.push(word);
    else lines[lines.length - 1] = longer;
  }
  return lines;
}
