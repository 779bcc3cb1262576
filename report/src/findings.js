// @ts-check
// Shows findings: the terminal's tables, labeled values and notes, from Document::findings_json().
/** @import { Fact, Finding, Table } from './types.js' */
import { element } from './element.js';
import { smallPrint, tableWithNote } from './table.js';
import { unbroken } from './units.js';

/** @param {Fact[]} facts @param {string} className */
export function factList(facts, className) {
  if (facts.length === 0) return null;
  return element(
    'dl',
    { className },
    facts.map(({ label, text }) => [element('dt', {}, label || 'Note'), element('dd', {}, unbroken(text))]),
  );
}

/**
 * Adjacent labeled values become one list.
 * @param {Finding[]} findings @returns {({ table: Table } | { facts: Fact[] } | { note: string })[]}
 */
export function groupedFindings(findings) {
  /** @type {ReturnType<typeof groupedFindings>} */
  const groups = [];
  for (const { table, label, text = '' } of findings) {
    const last = groups.at(-1);
    if (table) groups.push({ table: { caption: '', ...table } });
    else if (!label) groups.push({ note: text });
    else if (last && 'facts' in last) last.facts.push({ label, text });
    else groups.push({ facts: [{ label, text }] });
  }
  return groups;
}

/** @param {Finding[]} findings */
export const findingsElement = (findings) =>
  findings.length > 0 &&
  element(
    'div',
    { className: 'findings' },
    groupedFindings(findings).map((group) =>
      'table' in group ? tableWithNote(group.table) : 'facts' in group ? factList(group.facts, 'facts') : smallPrint(group.note),
    ),
  );
