// @ts-check
// Writes a decision record (record.js, plan_record.js) as GitHub Flavored Markdown.
/** @import { Cell, Fact, Section, Sharding, Table } from './types.js' */
/** @import { Part } from './plan_record.js' */
/** @import { recordOf } from './record.js' */
import { groupedFindings } from './findings.js';
import { changeParts, limitParts, planTitle, rolesTable, statementsTable, todayParts, workByKind } from './plan_record.js';
import { assumptionTables } from './record.js';
import { failureTables, legendOf, measurementTables, scorecardTable } from './scorecard.js';

/**
 * Escapes what Markdown would read as markup, so that users' text stays text. An underscore within a
 * word and a "<" before a space are no markup, and stay readable.
 * @param {string} text
 */
const escaped = (text) =>
  String(text)
    .replace(/\s+/g, ' ')
    .trim()
    .replace(/[\\`*[\]|~$]|<(?! )|&(?=#?\w+;)|(?<![\p{L}\p{N}])_|_(?![\p{L}\p{N}])|(?<=^| )#(?=#*$)/gu, '\\$&')
    .replace(/^(?=[#>+=-])|(?<=^\d+)(?=[.)](?: |$))/, '\\');

/** @param {string} path */
export const linkTarget = (path) =>
  path
    .split('/')
    .map((step) => encodeURIComponent(step).replaceAll('(', '%28').replaceAll(')', '%29'))
    .join('/');

/** @param {Fact[]} facts */
const factList = (facts) =>
  facts.map(({ label, text }) => `- ${label && `**${escaped(label)}:** `}${escaped(text)}`).join('\n');

/** Backticks that `code` cannot close. @param {string} code @param {number} least */
const fenceFor = (code, least) => '`'.repeat(Math.max(least, ...(code.match(/`+/g) ?? []).map((run) => run.length + 1)));

/** @param {Cell} cell */
function cellText(cell) {
  if (typeof cell === 'string') return cell === '-' ? cell : (cell.startsWith('  ') ? '&emsp;' : '') + escaped(cell);
  const code = cell.code.replace(/\s+/g, ' ').trim().replaceAll('|', '\\|');
  const [fence, space] = [fenceFor(code, 1), code.includes('`') ? ' ' : ''];
  return fence + space + code + space + fence;
}

/** @param {Table} table */
function table({ columns, rows, note = '' }) {
  const line = (/** @type {string[]} */ cells) => `| ${cells.join(' | ')} |`;
  const lines = [
    line(columns.map(({ title }) => escaped(title))),
    line(columns.map(({ number }) => (number ? '---:' : '---'))),
    ...rows.map((row) => line(row.map(cellText))),
  ];
  return [lines.join('\n'), note];
}

/** @param {Part} part */
const partBlocks = ({ title, paragraphs = [], bullets = [], table: own }) => [
  `### ${escaped(title)}`,
  ...paragraphs.map(escaped),
  ...(own ? table(own) : []),
  factList(bullets.map((text) => ({ label: '', text }))),
];

/** A numbered item and its statements. @param {ReturnType<typeof workByKind>[0]['items'][0]} item @param {number} number */
function workItem({ subject, problem, fix, statements }, number) {
  const marker = `${number}. `;
  const blocks = statements.map(({ name, sql = '' }) => {
    const code = `-- ${name.replace(/\s+/g, ' ')}\n${sql.trim().replace(/\r\n?/g, '\n')}`;
    return `${fenceFor(code, 3)}sql\n${code}\n${fenceFor(code, 3)}`.replace(/^/gm, ' '.repeat(marker.length));
  });
  return [`${marker}**${escaped(subject)}:** ${escaped(problem)}${fix && `; ${escaped(fix)}`}`, ...blocks].join('\n\n');
}

/** The chosen plan: its tables, the work to do, and its statements. @param {Sharding} sharding @param {string} heading */
function planBlocks(sharding, heading) {
  const { plans: [plan], caveat } = sharding;
  let number = 0;
  const work = workByKind(plan).flatMap(({ title, items }) => [`#### ${title}`, ...items.map((item) => workItem(item, ++number))]);
  return [
    ...partBlocks({ title: heading, paragraphs: [caveat && `(${caveat})`], table: rolesTable(sharding) }),
    '### Work to do',
    ...(work.length > 0 ? work : ['None.']),
    ...(plan.calls.length > 0 ? partBlocks({ title: 'Statements', table: statementsTable(plan) }) : []),
  ];
}

/**
 * @param {Section} section @param {ReturnType<typeof recordOf>} record
 * @param {string[]} chartPaths of the record's charts, relative to the Markdown file
 */
export function markdownOf(section, record, chartPaths) {
  const { sharding, scorecards = [] } = section;
  const failed = section.expect.filter((v) => !v.passed);
  const blocks = [
    `## ${escaped(record.title)}`,
    escaped(section.source ?? ''),
    ...record.verdicts.map((verdict) => `**${escaped(verdict)}**`),
    factList(record.facts),
    escaped(record.authored),
    ...scorecards.flatMap((card) => [...table(scorecardTable(card)), escaped(legendOf(card))]),
    factList([
      ...record.setup,
      ...failed.map(({ text }) => ({ label: 'Expectation failed', text })),
      ...record.warnings.map((text) => ({ label: 'Warning', text })),
    ]),
    ...todayParts(sharding).flatMap(partBlocks),
    sharding && (sharding.plans.length > 1 ? '### Plans' : '### Results'),
    escaped(sharding?.search_rule ?? ''),
    ...record.tables.flatMap(table),
    record.legend,
    ...groupedFindings(record.findings).flatMap((group) =>
      'table' in group ? table(group.table) : 'facts' in group ? factList(group.facts) : escaped(group.note),
    ),
    ...record.charts.map(({ title }, i) => `![${escaped(title)}](${linkTarget(chartPaths[i])})`),
    ...[...scorecards.flatMap(measurementTables), ...scorecards.flatMap(failureTables), ...assumptionTables(section)].flatMap((own) => partBlocks({ title: own.caption, table: own })),
    ...(sharding ? [...changeParts(sharding).flatMap(partBlocks), ...planBlocks(sharding, planTitle(section))] : []),
    ...limitParts(section).flatMap(partBlocks),
  ].filter((block) => typeof block === 'string' && block !== '');
  // Two adjacent lists would be read as one with gaps.
  const isList = (/** @type {number} */ i) => String(blocks[i]).startsWith('- ');
  return blocks.map((block, i) => (i === 0 || (isList(i) && isList(i - 1)) ? '' : '\n') + `${block}\n`).join('');
}
