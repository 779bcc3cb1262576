// @ts-check
// The words, tables and figures of a section's scorecards. They repeat what sim/tools/results/scorecard.h
// has decided; nothing here compares a value with a limit.
/** @import { CellMark, Figure, Point, Scorecard, ScorecardCell, ScoredDesign, Section, Table } from './types.js' */
import { drawScorecard } from './scorecard_chart.js';
import { utilizationFigures } from './scorecard_sweep.js';
import { dashes } from './sweep_chart.js';
import { timeline } from './timeline.js';
import { numberOf } from './units.js';

/** A sign and words for each mark, so that none is told by its color alone. */
export const marks = {
  holds: { sign: '✓', word: 'holds', meaning: 'a check mark means that the design holds' },
  tight: { sign: '!', word: 'tight', meaning: 'an exclamation mark means that it holds with less than the wanted headroom' },
  fails: { sign: '✗', word: 'fails', meaning: 'a cross means that it fails' },
  undecided: { sign: '?', word: 'undecided', meaning: 'a question mark means that the run could not decide' },
  none: { sign: '', word: '', meaning: '' },
};

/** @type {Record<string, string>} */
const withoutMark = { holds: 'does not apply', skipped: 'not run', no_result: 'no result' };

/** @param {{ mark: CellMark, state: string }} cell */
export const wordOf = ({ mark, state }) => marks[mark].word || withoutMark[state];

/** The outcome of each cell that has a result, by the index of its point. @param {Scorecard[]} cards */
export const outcomesByPoint = (cards) =>
  new Map(cards.flatMap(({ designs }) => designs.flatMap(({ cells }) => cells.map((cell) => [cell.point, wordOf(cell)]))));

/** @param {string} text @param {Scorecard} card */
export const withConditions = (text, { title }) => (title ? `${text} (${title})` : text);

/** @param {string} text */
const sentence = (text) => text && `${text[0].toUpperCase()}${text.slice(1).replace(/\.$/, '')}.`;

/** @param {Scorecard} card */
export function legendOf({ legend, designs }) {
  const cells = designs.flatMap((design) => design.cells);
  const meanings = [
    ...Object.entries(marks).map(([name, { meaning }]) => cells.some(({ mark }) => mark === name) && meaning),
    cells.some(({ state }) => state === 'skipped') && 'a dash means that it was not run',
  ];
  return `${sentence(legend)} ${sentence(meanings.filter(Boolean).join('; '))}`.trim();
}

/** @param {ScorecardCell} cell */
export const signedText = ({ mark, text }) => `${marks[mark].sign} ${text}`.trim();

/** What the verdict calls a design; empty for most. @param {Scorecard} card @param {ScoredDesign} design */
export function roleOf({ result, recommended, closest }, { name }) {
  if (name === recommended) return result === 'tight' ? 'recommended, tight' : 'recommended';
  return name === closest ? 'closest' : '';
}

/** The first line of each verdict, and the lines that support it. @param {Scorecard[]} cards */
export function scorecardStatements(cards) {
  const all = cards.map(({ title, verdict: [first, ...rest], price }) =>
    [first, price, ...rest].filter(Boolean).map((line) => (title ? `[${title}] ${line}` : line)),
  );
  return { verdicts: all.map((lines) => lines[0]), lines: all.flatMap((lines) => lines.slice(1)) };
}

/** @param {Scorecard} card @returns {Table} */
export const scorecardTable = (card) => ({
  caption: withConditions('Scorecard', card),
  columns: [
    { title: withConditions('challenge', card) },
    ...card.designs.map((design) => ({ title: roleOf(card, design) ? `${design.name} (${roleOf(card, design)})` : design.name })),
  ],
  rows: card.challenges.map((name, i) => [name, ...card.designs.map(({ cells }) => signedText(cells[i]))]),
});

/** The settings with which a design keeps its headroom; empty if they were not searched. @param {Scorecard} card @param {ScoredDesign} design */
function breakingPointOf({ breaking_point: point }, { name }) {
  if (point?.design !== name) return '';
  const strengths = point.strengths.map(({ set }) => set).join(' and ');
  return [strengths && `${point.lower_bound ? 'at least ' : ''}${strengths}`, point.cores && `cores=${point.cores}`].filter(Boolean).join(', or ');
}

/** The rows of limits that some design has, each with its legend. @param {Scorecard} card */
function limitRows(card) {
  const growth = card.designs.map((d) => numberOf(d.growth_limit)).map((x) => (Number.isFinite(x) ? `${Number(x.toPrecision(2))}x` : ''));
  return [
    { label: 'growth limit', texts: growth, means: 'the multiple of this load beyond which more nodes no longer restore the headroom' },
    { label: 'breaking point', texts: card.designs.map((d) => breakingPointOf(card, d)), means: 'settings that held with headroom, searched for one design' },
  ].filter(({ texts }) => texts.some(Boolean));
}

/** Latency, imbalance, storage, moves and limits of each design; no table if it has none. @param {Scorecard} card @returns {Table[]} */
export function measurementTables(card) {
  const rows = (card.designs[0].measurements ?? []).map(({ label }, i) => [label, ...card.designs.map((d) => d.measurements?.[i].text ?? '')]);
  const limits = limitRows(card);
  rows.push(...limits.map(({ label, texts }) => [label, ...texts.map((text) => text || '-')]));
  const note = [card.measurements_legend, ...limits.map(({ label, means }) => `${label}: ${means}`)].filter(Boolean).join('; ');
  const columns = [{ title: 'measurement' }, ...card.designs.map(({ name }) => ({ title: name }))];
  return rows.length > 0 ? [{ caption: withConditions('Measurements', card), columns, rows, note }] : [];
}

/** The full reason of each failed cell; no table if there is none. @param {Scorecard} card @returns {Table[]} */
export function failureTables(card) {
  const rows = card.designs.flatMap(({ name, cells }) =>
    cells.filter((c) => c.reason && c.state !== 'skipped' && c.state !== 'undecided').map((c) => [name, c.challenge, c.reason]),
  );
  const columns = [{ title: 'design' }, { title: 'challenge' }, { title: 'why it fails', long: true }];
  return rows.length > 0 ? [{ caption: withConditions('Failures', card), columns, rows }] : [];
}

/** @param {Scorecard} card @returns {Figure} */
function scorecardFigure(card) {
  const designs = card.designs.map((design) => ({ ...design, role: roleOf(card, design) }));
  return {
    id: `scorecard ${card.title}`.trim(),
    title: withConditions('Scorecard', card),
    note: sentence(card.verdict[0]),
    reading: legendOf(card),
    isScorecard: true,
    rows: designs.flatMap((design) =>
      design.cells.map(({ challenge, state, mark, text, reason, utilization = null, resource = '', errors = null, errors_before = null, demand = null }) => ({
        design: design.name, challenge, state, text, reason, utilization, resource, errors, errors_before,
        strength: card.strengths?.[challenge]?.set ?? card.strengths?.[challenge]?.text ?? '',
        growth_limit: design.growth_limit ?? null,
        breaking_point: breakingPointOf(card, design),
        ...Object.fromEntries((design.measurements ?? []).map(({ metric, value }) => [metric.replace(/^\/metrics/, 'design').replaceAll('/', '.'), value])),
        demand,
        'design.demand.max_over_mean': design.measurements?.find(({ metric }) => metric.endsWith('/max_over_mean'))?.value ?? null,
        mark,
      })),
    ),
    draw: (view) => drawScorecard(designs, card.challenges, view),
  };
}

/**
 * The timeline of some designs in one challenge; undefined if their results lack it.
 * @param {Section} section @param {Scorecard} card @param {ScoredDesign[]} designs @param {number} challenge
 * @returns {Figure | undefined}
 */
function timelineOf(section, card, designs, challenge) {
  const points = designs.flatMap(({ name, cells }, index) => {
    /** @type {Point | undefined} */
    const point = section.points[cells[challenge].point ?? -1];
    if (!point?.timeline) return [];
    const { completed, interval_s } = point.timeline;
    const start_s = completed.map((_, i) => Number((i * interval_s).toPrecision(9)));
    return [{ ...point, label: name, design: name, dash: dashes[index % dashes.length], runs: 1, timeline: { ...point.timeline, start_s } }];
  });
  return timeline({ points, allDesigns: card.designs.map(({ name }) => name) })[0];
}

/** A cell's outcome and its run, in sentences. @param {ScorecardCell} cell */
export function outcomeOf({ state, mark, reason, values, file, seed, seeds = 1 }) {
  return [
    state === 'skipped' ? reason : `${mark === 'tight' ? 'holds, but is tight' : wordOf({ state, mark })}${reason && `: ${reason}`}`,
    values ?? '',
    file ? `result: ${file}${seeds > 1 ? ` (seed ${seed}, the worst of ${seeds})` : ''}` : '',
  ].filter(Boolean).map(sentence).join(' ');
}

/** @param {Section} section @param {Scorecard} card @param {ScoredDesign} design @param {number} challenge */
export function cellTimeline(section, card, design, challenge) {
  const figure = timelineOf(section, card, [design], challenge);
  const title = withConditions(`${design.name}: ${card.challenges[challenge]}`, card);
  return figure && { ...figure, title, id: `timeline_${title.toLowerCase().replace(/[^\p{L}\p{N}]+/gu, '_')}` };
}

/** A sweep's overview, the scorecards, and a timeline of all designs for each challenge. @param {Section} section @returns {Figure[]} */
export function scorecardFigures(section) {
  const { scorecards: cards = [] } = section;
  const timelines = cards.flatMap((card) =>
    card.challenges.flatMap((name, i) => {
      const figure = timelineOf(section, card, card.designs, i);
      const seeds = card.designs.some(({ cells }) => (cells[i].seeds ?? 1) > 1) ? ' Each design’s worst seed is shown.' : '';
      const title = withConditions(`Timeline: ${name}`, card);
      return figure ? [{ ...figure, id: `timeline ${name} ${card.title}`.trim(), title, note: figure.note + seeds }] : [];
    }),
  );
  return [...utilizationFigures(section), ...cards.map(scorecardFigure), ...timelines];
}
