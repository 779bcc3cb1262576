// Shows a sweep over two numbers as a map: which design is the best for each pair, or, of a single
// design over rate and nodes, where the objective holds.
import { distinct, isRate, looksOf, moveTogether, swept } from './designs.js';
import { withFlag } from './series.js';
import { colourKey, drawing, mark, placed, stacked, told } from './svg.js';
import { widthOfText } from './style.js';
import { labelOf, wordsOf } from './units.js';

const high = 34;

/** The two numeric settings that become the axes; undefined if the sweep does not have exactly two. */
function axesOf({ settings, points }) {
  const numeric = settings.filter(({ pointer }) => {
    const values = points.map((p) => swept(p.values[pointer]));
    return pointer !== '/seed' && values.every(Number.isFinite) && distinct(values).length >= 2;
  });
  const isGrid = numeric.length === 2 && !moveTogether(points, ...numeric);
  return isGrid ? numeric.sort((a, b) => isRate(b) - isRate(a)) : undefined;
}

/** The points by their place: [{ at, points }]. */
function placesOf(section, axes) {
  const cells = new Map();
  for (const p of section.points) {
    const at = axes.map(({ pointer }) => swept(p.values[pointer]));
    const cell = cells.get(`${at}`) ?? { at, points: [] };
    cell.points.push(p);
    cells.set(`${at}`, cell);
  }
  return [...cells.values()];
}

function draw(cells, axes, names, key, { width, theme }) {
  const values = [0, 1].map((i) => distinct(cells.map((c) => c.at[i])).sort((a, b) => a - b));
  const left = Math.max(...[...names[1].values()].map((text) => widthOfText(text))) + 10;
  const wide = (width - left) / values[0].length;
  const rows = values[1].length;
  const x = (value) => left + values[0].indexOf(value) * wide;
  const y = (value) => 18 + (rows - 1 - values[1].indexOf(value)) * high;
  const faint = (at, text, anchor = 'start') =>
    mark('text', { ...at, 'text-anchor': anchor, fill: theme.faint }, text);
  const map = drawing(
    width,
    18 + rows * high + 38,
    faint({ x: 0, y: 12 }, wordsOf(axes[1])),
    values[1].map((v) =>
      mark('text', { x: left - 8, y: y(v) + 21, 'text-anchor': 'end' }, names[1].get(v)),
    ),
    values[0].map((v) =>
      mark(
        'text',
        { x: x(v) + wide / 2, y: 18 + rows * high + 15, 'text-anchor': 'middle' },
        names[0].get(v),
      ),
    ),
    faint({ x: left + (width - left) / 2, y: 18 + rows * high + 33 }, wordsOf(axes[0]), 'middle'),
    cells.map(({ at, colour, pale, texts, words }) => {
      const text = texts.find((t) => widthOfText(t) < wide - 8);
      return told(
        mark(
          'g',
          {},
          mark('rect', {
            x: x(at[0]) + 1,
            y: y(at[1]) + 1,
            width: wide - 2,
            height: high - 2,
            fill: colour,
            'fill-opacity': pale ? 0.1 : 0.4,
          }),
          mark('rect', {
            x: x(at[0]) + 1,
            y: y(at[1]) + high - 5,
            width: wide - 2,
            height: 4,
            fill: colour,
            'fill-opacity': pale ? 0.4 : 1,
          }),
          text &&
            mark(
              'text',
              { x: x(at[0]) + wide / 2, y: y(at[1]) + 20, 'text-anchor': 'middle' },
              text,
            ),
        ),
        words,
      );
    }),
  );
  return stacked(width, [colourKey(key, width, theme), placed(map, 0, 0)], 6);
}

/** The design of a cell that ranks highest, and whether the ranking calls it the winner. */
function rankedFirst(points, metric) {
  const [best] = [...points].sort((a, b) => a.standing.position - b.standing.position);
  const text = best.metrics[metric.pointer]?.text ?? '-';
  return { best: best.design, text: withFlag(text, best.standing), surely: best.standing.wins };
}

export function winners(section) {
  const axes = axesOf(section);
  const places = axes ? placesOf(section, axes) : [];
  if (places.length < 4) return [];
  const alone = places.every((place) => place.points.length === 1);
  const ranked = section.points.every((p) => p.standing);
  const metric = alone
    ? (section.metrics.find(({ pointer }) => pointer === section.objective?.[0].metric) ??
      section.metrics.find(({ pointer }) => /latency_us\/p99$/.test(pointer)))
    : section.metrics[0];
  const isJudged = alone ? axes.some(isRate) && section.points.every((p) => 'holds' in p) : ranked;
  if (!metric || !isJudged) return [];
  const names = axes.map(
    (axis) =>
      new Map(
        section.points.map((p) => [
          swept(p.values[axis.pointer]),
          p.names[section.settings.indexOf(axis)],
        ]),
      ),
  );
  const what = labelOf(metric);
  const objective =
    section.objective?.map(({ text }) => text).join(', ') ??
    'none, so only errors and overload count';
  const cells = places.map(({ at, points }) => ({
    at,
    ...(alone
      ? { best: '', text: points[0].metrics[metric.pointer]?.text ?? '-', surely: points[0].holds }
      : rankedFirst(points, metric)),
  }));
  return [
    {
      id: alone ? 'objective' : 'winners',
      title: alone ? 'Where the SLO is met' : 'Best design by setting',
      note: alone
        ? `Cells show ${what}. SLO: ${objective}.`
        : `Ranked by ${what}; ${(section.ranking?.higher_is_better ?? metric.more_is_better) ? 'higher' : 'lower'} is better. Pale: not a clear winner.`,
      rows: cells.map(({ at, best, text, surely }) => ({
        [axes[0].title]: at[0],
        [axes[1].title]: at[1],
        ...(alone ? { holds: surely } : { best, surely }),
        figure: text,
      })),
      draw: (view) => {
        const { theme } = view;
        const looks = looksOf(section, theme);
        const colours = alone
          ? [
              { colour: theme.series[0], text: 'meets the SLO' },
              { colour: theme.series[1], text: 'misses the SLO' },
            ]
          : [...looks]
              .filter(([name]) => cells.some((c) => c.best === name))
              .map(([text, { colour }]) => ({ colour, text }));
        const drawn = cells.map(({ at, best, text, surely }) => ({
          at,
          colour: alone ? colours[surely ? 0 : 1].colour : looks.get(best).colour,
          pale: !alone && !surely,
          texts: [...(alone ? [] : [`${best}: ${text}`, best]), text, text.split(' ')[0]],
          words: `${best} ${text}`.trim(),
        }));
        return draw(drawn, axes, names, colours, view);
      },
    },
  ];
}
