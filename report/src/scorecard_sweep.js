// @ts-check
// Charts the scorecards of a sweep: each design's demand in its worst challenge, over the swept value.
/** @import { Figure, Scorecard, ScoredDesign, Section } from './types.js' */
import { distinct } from './designs.js';
import { sweepFigure } from './sweep_chart.js';

/** Failures have a row above 100%, since a design can fail at any utilization. */
const failureRow = 114;
const scale = {
  low: 0,
  high: 122,
  log: false,
  ticks: [...[0, 20, 40, 60, 80, 100].map((at) => ({ at, text: String(at) })), { at: failureRow, text: 'fails' }],
};

/** @type {Record<string, number | undefined>} */
const factors = { '%': 0.01, k: 1e3, M: 1e6, G: 1e9, T: 1e12, Ki: 2 ** 10, Mi: 2 ** 20, Gi: 2 ** 30, Ti: 2 ** 40 };

/** The numbers of texts such as "25%" or "5k/s"; undefined unless all have the same unit. @param {string[]} texts */
function positionsOf(texts) {
  const parts = texts.map((text) => /^([\d.]+(?:e[+-]?\d+)?) ?([KMGT]i|[%kMGT])?(\D*)$/.exec(text) ?? []);
  const numbers = parts.map(([, digits, prefix]) => Number(digits) * (factors[prefix] ?? 1));
  return numbers.every(Number.isFinite) && distinct(parts.map((part) => part[3])).length === 1 ? numbers : undefined;
}

/**
 * The x axis is the numeric condition with the most values, and the others give panels. Without one, each scorecard
 * is a group of bars. The lists have an entry per scorecard.
 * @param {Section} section @param {Scorecard[]} cards
 * @returns {{ title: string, texts: string[], positions?: number[], panels: string[] }}
 */
function arrangementOf({ settings }, cards) {
  const swept = distinct(cards.flatMap((card) => Object.keys(card.conditions)))
    .map((pointer) => {
      const texts = cards.map((card) => JSON.stringify(card.conditions[pointer] ?? 'default').replaceAll('"', ''));
      const stored = settings.find((s) => s.pointer === pointer)?.title ?? pointer.split('/').pop();
      const title = pointer === '/cluster/node/servers' ? 'cores' : stored;
      return { title, texts, positions: positionsOf(texts), count: distinct(texts).length };
    })
    .filter(({ count }) => count > 1)
    .sort((a, b) => b.count - a.count);
  const x = swept.find(({ positions }) => positions);
  if (!x) return { title: 'condition', texts: cards.map(({ title }) => title), panels: cards.map(() => '') };
  // A condition that is zipped with x needs no panels.
  const others = swept.filter(({ texts }) => texts.some((text, i) => text !== texts[x.texts.indexOf(x.texts[i])]));
  return { ...x, panels: cards.map((_, i) => others.map(({ title, texts }) => `${title} ${texts[i]}`).join(', ')) };
}

/** A design's limiting cell; none if that has no result. @param {ScoredDesign} design */
function worstCells({ name, headroom, limiting_challenge, cells }) {
  return cells
    .filter(({ challenge, state }) => challenge === limiting_challenge && (state === 'holds' || state === 'fails'))
    .map(({ challenge, state, utilization, reason }) => ({
      design: name,
      challenge,
      state,
      // The headroom omits the streaming of moves, which the cell's utilization includes.
      utilization: Number((headroom === null ? (utilization ?? NaN) : 1 - headroom).toPrecision(6)),
      reason,
    }));
}

/** No figure unless the section has several scorecards. @param {Section} section @returns {Figure[]} */
export function utilizationFigures(section) {
  const { scorecards: cards = [] } = section;
  if (cards.length < 2) return [];
  const { title, texts, positions, panels: panelOfCard } = arrangementOf(section, cards);
  const [ticks, panels] = [distinct(texts), distinct(panelOfCard)];
  const cells = cards.map((card) => card.designs.flatMap(worstCells));
  const series = distinct(cards.flatMap((card) => card.designs.map(({ name }) => name)));
  const marks = cells.flatMap((own, i) =>
    own.map(({ design, challenge, state, utilization, reason }) => ({
      x: ticks.indexOf(texts[i]),
      series: series.indexOf(design),
      panel: panels.indexOf(panelOfCard[i]),
      value: state === 'fails' ? failureRow : Math.min(100, 100 * utilization),
      fails: state === 'fails',
      low: null,
      high: null,
      text: state === 'fails' ? `fails in "${challenge}": ${reason}` : `${(100 * utilization).toFixed(1)}% in "${challenge}"`,
    })),
  );
  const headroom = Number((100 * (cards[0].wanted_headroom ?? 0.2)).toPrecision(6));
  const figure = sweepFigure({
    id: `utilization by ${title}`,
    metric: 'utilization',
    x: { title, unit: '', ticks: ticks.map((text) => ({ text, at: positions?.[texts.indexOf(text)] })) },
    y: { title: 'demand', unit: '%', scale, threshold: 100 - headroom },
    series,
    panels,
    marks,
    maxSeries: 12,
  });
  return [
    {
      ...figure,
      title: `Demand${series.length === 1 ? ` of ${series[0]}` : ''} in the worst challenge, by ${title}`,
      note: cards[0].quick ? 'With --quick, most values are estimates, and an undecided design has no mark.' : '',
      reading: `Up to the gray line, the busiest resource has ${headroom}% headroom. A design at “fails” does not hold; that row is not to scale.`,
      isOverview: true,
      rows: cells.flatMap((own, i) =>
        own.map((cell) => ({ panel: panelOfCard[i], [title]: texts[i], ...cell, recommended: cell.design === cards[i].recommended })),
      ),
    },
  ];
}
