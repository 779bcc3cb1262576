// @ts-check
// The decision record that a section opens with, as data: section.js shows it on the page, and
// markdown.js writes it. Its words and tables are the terminal's (`decision`, from
// sim/tools/output/decision.h). Without a `decision`, as for lab studies and searches, the
// record is made of the ranking's summary and the points.
/** @import { Decision, Fact, Figure, Metric, Section, Table, TerminalTable } from './types.js' */
import { outcomesByPoint, scorecardStatements } from './scorecard.js';
import { sizingTables } from './sizing.js';
import { isTimeline, metricsByAnswer } from './subject.js';
import { labelOf, textOf, wordsOf } from './units.js';

const maxRows = 12;
const maxMetrics = 4;
const maxColumns = 7;

const verdictLabels =
  /^(Recommended for|Best by|Tie by|Inconclusive|No winner|No design passes|No cluster size|Identical|Smallest cluster|Fewest nodes|Max throughput|Range of|Same |SLO missed by all|Summary)/;
const isVerdict = (/** @type {string} */ line) => verdictLabels.test(line.replace(/^\[.*?\] /, ''));

/**
 * Splits "Trade-off: ring has …" into a label and a text. The label is empty if there is none.
 * @param {string} line @returns {Fact}
 */
function factOf(line) {
  const [, group = '', label, text] = /^(\[.*?\] )?([^:()]{1,40}(?: \([^()]*\))?): (.*)$/s.exec(line) ?? [];
  return label ? { label, text: group + text } : { label: '', text: line };
}

/** The verdicts, the lines that support them, and the config's own answer if it has one. @param {Section} section */
function statementsOf({ answer, ranking, decision, scorecards, sharding, facts = [] }) {
  const summary = ranking?.summary ?? [];
  const authored = summary.length > 0 && answer?.includes(summary[0]) ? '' : (answer ?? '');
  if (scorecards) {
    const { verdicts, lines } = scorecardStatements(scorecards);
    return { verdicts, lines: [...lines, ...(decision?.caveats ?? [])], authored };
  }
  const lines = decision
    ? [...decision.caveats, decision.reason, ...decision.trade_offs].filter(Boolean)
    : [...summary.filter((line) => !isVerdict(line)), ...facts];
  const verdicts = [
    ...(sharding?.today ? [sharding.today.verdict] : []),
    ...(decision?.verdicts.map((line) => line.replace(/:$/, '')) ?? summary.filter(isVerdict)),
  ];
  if (verdicts.length > 0) return { verdicts, lines, authored };
  if (authored) return { verdicts: [authored], lines, authored: '' };
  return { verdicts: lines.slice(0, 1), lines: lines.slice(1), authored };
}

/** @param {Section} section @returns {Fact[]} */
function setupOf({ setup = {}, decision }) {
  return [
    { label: setup.of ? `Simulated (${setup.of})` : 'Simulated', text: setup.simulated },
    { label: 'Given', text: setup.given },
    { label: 'Plan', text: setup.plan },
    { label: 'Assumed', text: setup.assumptions ? '' : setup.assumed },
    { label: 'Failure', text: setup.failure },
    { label: 'Designs', text: decision?.legend?.join('; ') },
  ].flatMap(({ label, text }) => (text ? [{ label, text }] : []));
}

/** No table if the setup has them only as one line. @param {Section} section @returns {Table[]} */
export function assumptionTables({ setup = {} }) {
  const rows = (setup.assumptions ?? []).map(({ topic, values }) => [topic, values.join(', ')]);
  return rows.length > 0 ? [{ caption: 'Assumed', columns: [{ title: 'topic' }, { title: 'assumed values', long: true }], rows }] : [];
}

/**
 * The points, the best first, with these metrics.
 * @param {Section} section @param {Metric[]} all @param {string} caption @returns {Table}
 */
export function resultsTable({ settings, points, scorecards }, all, caption) {
  // A flag describes a design in all challenges, so a cell has its own outcome instead.
  const outcomes = scorecards && outcomesByPoint(scorecards);
  const metrics = all.filter(({ pointer }) => !outcomes || pointer !== '/metrics/challenge/holds');
  const flagged = outcomes || points.some((p) => p.standing?.flag);
  const ranked = [...points].sort((a, b) => (a.standing?.position ?? 0) - (b.standing?.position ?? 0));
  return {
    caption,
    columns: [
      ...settings.map((s, i) => ({
        title: s.pointer === '/name' ? 'design' : wordsOf(s),
        name: s.pointer,
        long: points.some((p) => p.names[i].length > 30),
      })),
      ...metrics.map((m) => ({ title: labelOf(m), name: m.pointer, number: true })),
      ...(flagged ? [{ title: outcomes ? 'outcome' : 'flag' }] : []),
    ],
    rows: ranked.map((p) => [
      ...p.names,
      ...metrics.map((m) => textOf(p.metrics[m.pointer])),
      ...(flagged ? [(outcomes ? outcomes.get(points.indexOf(p)) : p.standing?.flag) ?? ''] : []),
    ]),
  };
}

/**
 * The terminal puts a query's fan-out and p99 in one cell, with spaces between them. Here each gets a table.
 * @param {TerminalTable} queries @returns {Table[]}
 */
function queryTables({ columns: [first, ...others], rows }) {
  return ['Fan-out', 'p99'].map((metric, i) => ({
    caption: `${metric} by query`,
    columns: [{ ...first, title: metric.toLowerCase() }, ...others],
    rows: rows.map(([name, share, ...cells]) => [name, share, ...cells.map((c) => c.trim().split(/ {2,}/)[i] ?? '')]),
  }));
}

/**
 * The terminal's tables. That of the conditions sums up that of the designs, and replaces it. A timeline
 * omits the queries, so that its events stand out.
 * @param {Decision} decision @param {boolean} hasEvents @returns {Table[]}
 */
function decisionTables({ designs, queries, conditions, scaling = null }, hasEvents) {
  /** @param {string} caption @param {TerminalTable | null} table */
  const captioned = (caption, table) => (table ? [{ caption, ...table }] : []);
  const efficiency = captioned('Scaling efficiency, where 100% is linear', scaling);
  if (conditions) return [...captioned('Results by condition', conditions), ...efficiency];
  return [...captioned('Results', designs), ...(queries && !hasEvents ? queryTables(queries) : []), ...efficiency];
}

/**
 * A table with at most `maxRows` rows, and without the optional columns beyond `maxColumns` and the flag.
 * @param {Table} table @returns {Table}
 */
function abridged({ caption, columns, rows }) {
  const columnLimit = maxColumns + columns.filter(({ title }) => title === 'flag').length;
  const kept = (/** @type {unknown} */ _, /** @type {number} */ i) => i < columnLimit || !columns[i].optional;
  return {
    caption,
    columns: columns.filter(kept),
    rows: rows.slice(0, maxRows).map((row) => row.filter(kept)),
    note: rows.length > maxRows ? `The first ${maxRows} of ${rows.length} rows.` : '',
  };
}

/** Explains the intervals and letters of a section's tables. @param {Section} section @param {Table[]} tables */
function legendOf({ points, ranking }, tables) {
  const values = points.flatMap((p) => Object.values(p.metrics));
  const runs = points.map((p) => p.metrics[ranking?.metric ?? '']?.seeds ?? p.runs ?? 1);
  const [min, max] = [Math.min(...runs), Math.max(...runs)];
  const parts = [
    max > 1 && `${min < max ? `${min} to ${max}` : max} seeds`,
    tables.some(({ rows }) => rows.flat().join().includes('±')) && '± is a 95% confidence interval',
    tables.some(({ rows }) => /~\d/.test(rows.flat().join())) && '~ marks a percentile with fewer than 10 requests above it',
    tables.some(({ caption }) => caption === 'Results by condition') &&
      points.some((p) => p.standing?.flag) &&
      'flagged designs are in parentheses',
    values.some((v) => v.letters) && 'values in a column that share a letter do not differ significantly',
  ].filter(Boolean);
  return parts.length > 0 ? `${parts.join('; ').replace(/^[a-z]/, (c) => c.toUpperCase())}.` : '';
}

/** The question of a section. What `partition` finds has none of its own. @param {Section} section */
const questionOf = ({ question, points }) =>
  question ||
  (points.some((p) => p.placed) ? 'How are keys and load spread over the nodes, and how much data moves?' : '');

/**
 * `section` is a readableSection(), and `figures` are its figuresOf(). `isComplete` says that the
 * record's tables have all of the section's values.
 * @param {Section} section @param {Figure[]} figures
 */
export function recordOf(section, figures) {
  const { verdicts, lines, authored } = statementsOf(section);
  // Saturation caps the imbalance of utilization, and idle standbys inflate that of all nodes, so the record has the first of these.
  const imbalances = ['demand', 'hotspot/serving_nodes', 'hotspot/node'].map((of) => `/metrics/${of}/max_over_mean`);
  const imbalance = imbalances.find((pointer) => section.metrics.some((m) => m.pointer === pointer));
  const metrics = metricsByAnswer(section).sorted.filter((m) => m.pointer === imbalance || !imbalances.includes(m.pointer));
  const { findings = [] } = section;
  const isTabulated = !section.decision && findings.some(({ table }) => table);
  const own = metrics.length > 0 && !isTabulated ? [resultsTable(section, metrics.slice(0, maxMetrics), 'Results')] : [];
  const sizes = sizingTables(section);
  const tables = sizes.length > 0 ? sizes : (section.decision ? decisionTables(section.decision, isTimeline(section)) : own).map(abridged);
  return {
    question: questionOf(section),
    title: section.title ?? (questionOf(section) || section.name),
    verdicts,
    facts: lines.map(factOf),
    authored,
    setup: setupOf(section),
    warnings: section.warnings.map(({ setting, text, at }) => `${setting}: ${text}${at ? ` (${at})` : ''}`),
    tables,
    findings,
    legend: section.scorecards ? '' : legendOf(section, tables),
    isComplete: !section.decision && sizes.length === 0 && section.metrics.length <= Math.min(metrics.length, maxMetrics) && section.points.length <= maxRows,
    charts: figures.slice(0, section.chosen?.length ?? Math.max(1, figures.filter((f) => f.isScorecard || f.isOverview).length)),
  };
}
