// @ts-check
// What a design review needs to know of a schema, as data: sharding.js shows it on the page, and
// markdown.js writes it. Each part is left out if the results lack its data.
/** @import { Call, Cell, Omission, Plan, PlannedTable, Reach, Section, Sharding, Table, TerminalTable, WorkItem } from './types.js' */

/** @typedef {{ title: string, paragraphs?: string[], bullets?: string[], table?: Table }} Part */

export const maxStatements = 25;
export const routingNote = 'Expected from routing alone, with keys spread evenly over the shards.';

/** @type {Record<string, string>} */
export const reaches = {
  single_shard: 'single-shard',
  scatter_gather: 'scatter-gather',
  distributed: 'distributed',
};

/** @type {Record<string, string>} */
const workTitles = {
  table_lock: 'Table locks',
  refused_statement: 'Refused statements',
  missing_key_column: 'Shard key columns to add',
  statement_change: 'Statements to change',
  unique_constraint: 'Unique constraints that cannot hold',
  lost_guarantee: 'Lost guarantees',
  tenant_filter: 'Filters to add',
  expensive_statement: 'Expensive statements',
};

/** @param {number} share */
export const percent = (share) => (share > 0 && share < 0.001 ? '<0.1%' : `${Number((100 * share).toFixed(1))}%`);

/** @param {number} value @param {number} base @param {string[]} units */
function scaled(value, base, units) {
  let power = 0;
  while (power < units.length - 1 && value / base ** power >= 999.5) ++power;
  return `${Number((value / base ** power).toPrecision(3))}${units[power]}`;
}

/** @param {number} bytes */
export const size = (bytes) => scaled(bytes, 1024, [' B', ' KiB', ' MiB', ' GiB', ' TiB', ' PiB']);

/** @param {number} perSecond */
const rate = (perSecond) => `${scaled(perSecond, 1000, ['', 'k', 'M', 'G'])} ops/s`;

/** A table of advisor/plan/plan_tables.h. @param {string} caption @param {TerminalTable} table @returns {Table} */
const captioned = (caption, { columns, rows }) => ({
  caption,
  columns: columns.map((column, i) => ({ ...column, long: rows.some((row) => row[i].length > 30) })),
  rows,
});

/**
 * A table without the columns that no item has a value for.
 * @template Item
 * @param {string} caption @param {Item[]} items
 * @param {[title: string, isNumber: boolean, cell: (item: Item) => Cell][]} columns
 * @returns {Table}
 */
function tableOf(caption, items, columns) {
  const known = columns.filter(([, , cell]) => items.some((item) => cell(item) !== '-'));
  return {
    caption,
    columns: known.map(([title, number, cell]) => ({
      title,
      number,
      long: items.some((item) => String(cell(item)).length > 30),
    })),
    rows: items.map((item) => known.map(([, , cell]) => cell(item))),
  };
}

/** The kinds of routing that some calls have. @param {Reach} reach */
export const kindsOfReach = (reach) => Object.keys(reaches).filter((kind) => reach[kind] >= 0.0005);

/** "single-shard", or the shares of the other kinds. @param {{ reach: Reach, cross_shard_join?: boolean }} call */
export function reachText({ reach, cross_shard_join }) {
  const kinds = kindsOfReach(reach);
  const costly = kinds.filter((kind) => kind !== 'single_shard');
  const words = (costly.length > 0 ? costly : kinds).map((kind) =>
    reach[kind] > 0.9995 ? reaches[kind] : `${percent(reach[kind])} ${reaches[kind]}`,
  );
  return [...words, ...(cross_shard_join ? ['cross-shard join'] : [])].join(', ');
}

/** @param {Sharding | undefined} sharding @returns {Part[]} */
export function todayParts(sharding) {
  if (!sharding?.today) return [];
  const { today, tables } = sharding;
  const paragraphs = today.calls_per_s ? [`Today’s load is ${rate(today.calls_per_s)}.`] : [];
  const table = tables.options ? captioned('Options', tables.options) : undefined;
  return [{ title: 'Whether to shard', paragraphs, bullets: today.notes, table }];
}

/** What each plan asks of the SQL, and how it does without that. @param {Sharding} sharding @returns {Part[]} */
export function changeParts({ tables: { changes } }) {
  if (!changes) return [];
  const paragraphs = ['Plans are simulated after their changes. “Before” is the SQL as it is today; ~ marks an estimate.'];
  return [{ title: 'Changes to the SQL', paragraphs, table: captioned('Changes by plan', changes) }];
}

/**
 * The sections without the plans that an earlier one has described, such as that of a failover under
 * the best plan. Their `setup.plan` refers to that section.
 * @template {Section} Shown
 * @param {Shown[]} sections @returns {Shown[]}
 */
export function withoutRepeatedPlans(sections) {
  const keys = sections.map(({ sharding }) => {
    const plan = sharding?.plans[0];
    return plan && JSON.stringify([plan.tables, plan.work, plan.calls, sharding.assumptions]);
  });
  return sections.map((section, i) => {
    const first = sections[keys.indexOf(keys[i])];
    if (first === section || section.sharding?.plans.length !== 1 || section.sharding.today) return section;
    const plan = `as in “${first.title ?? (first.question || first.name)}”`;
    return { ...section, sharding: undefined, setup: { ...section.setup, plan } };
  });
}

/** The heading of the chosen plan. If plans are not compared, it names the point that the plan is of. @param {Section} section */
export function planTitle({ sharding, ranking, points }) {
  if (sharding?.plans[0].name) return `Plan: ${sharding.plans[0].name}`;
  const group = ranking?.groups?.[0];
  if (!group || points.length < 2) return 'Plan';
  return `Plan (${points[group.leaders.length > 0 ? Math.min(...group.leaders) : group.order[0]].label})`;
}

/** @param {PlannedTable} table */
export const keyNotes = ({ key_from, lookups = [] }) =>
  [key_from && `to add from ${key_from}`, lookups.length > 0 && `lookup index on ${lookups.join(', ')}`].filter(Boolean);

/** Every table of the chosen plan, by family and role. @param {Sharding} sharding @returns {Table} */
export function rolesTable({ plans: [{ tables }], tables: { roles } }) {
  const table = captioned('Tables', roles);
  const notes = [
    tables.some((t) => t.family !== undefined) && 'The tables of a family are co-located.',
    tables.some((t) => t.role === 'reference') && 'Every shard has a copy of a reference table.',
  ];
  return { ...table, note: notes.filter(Boolean).join(' ') };
}

/**
 * The work list by kind.
 * @param {Plan} plan
 */
export function workByKind({ work }) {
  const withSql = (/** @type {WorkItem} */ item) => ({
    ...item,
    statements: item.statements.filter(({ sql }) => sql),
  });
  return [...new Set(work.map(({ kind }) => kind))].map((kind) => ({
    title: workTitles[kind] ?? 'Other work',
    items: work.filter((item) => item.kind === kind).map(withSql),
  }));
}

/** The most frequent calls, and how the plan routes them. @param {Plan} plan @returns {Table} */
export function statementsTable({ calls }) {
  const table = tableOf('Statements', calls.slice(0, maxStatements), [
    ['name', false, (c) => c.name],
    ['calls', true, (c) => percent(c.share)],
    ['routing', false, (c) => reachText(c) || '-'],
    ['SQL', false, (/** @type {Call} */ c) => (c.sql ? { code: c.sql } : '-')],
  ]);
  const omitted = calls.length - table.rows.length;
  return { ...table, note: routingNote + (omitted > 0 ? ` ${omitted} less frequent calls are not listed.` : '') };
}

/** @param {{ sharding?: Sharding, not_modeled?: Omission[] }} section @returns {Part[]} */
export function limitParts({ sharding, not_modeled = [] }) {
  const assumptions = sharding?.assumptions ?? [];
  const table = tableOf('Omissions', not_modeled, [
    ['product', false, (o) => o.product || '-'],
    ['not modeled', false, (o) => o.what],
    ['matters when', false, (o) => o.when || '-'],
    ['effect on the result', false, (o) => o.errs || '-'],
  ]);
  return [
    ...(assumptions.length > 0 ? [{ title: 'Assumptions', bullets: assumptions }] : []),
    ...(not_modeled.length > 0 ? [{ title: 'Not modeled', table }] : []),
  ];
}
