// @ts-check
/** @import { Cell, Column, Table } from './types.js' */
import { element } from './element.js';

/** @param {string | undefined} text */
export const smallPrint = (text) => text && element('p', { className: 'source' }, text);

/**
 * A table and its note. A column's `name` appears when the mouse is over its title. If the table is
 * too wide, it can be scrolled. As in the terminal, an indented row belongs to the row above it.
 * @param {Table} table
 */
export function tableWithNote({ caption, columns, rows, note }) {
  const classOf = (/** @type {Column} */ { number, long }) => (number ? 'number' : long ? 'long' : '');
  const heads = columns.map((c) => element('th', { scope: 'col', className: classOf(c), title: c.name ?? '' }, c.title));
  const cell = (/** @type {Cell} */ content, /** @type {number} */ i) =>
    element('td', { className: classOf(columns[i]) }, typeof content === 'object' ? element('code', {}, content.code) : content);
  const body = rows.map((row) => element('tr', { className: String(row[0]).startsWith('  ') ? 'indented' : '' }, row.map(cell)));
  const table = element(
    'table',
    {},
    caption && element('caption', {}, caption),
    element('thead', {}, element('tr', {}, heads)),
    element('tbody', {}, body),
  );
  return [element('div', { className: 'table', tabIndex: 0, role: 'region', ariaLabel: caption || columns.map(({ title }) => title).join(', ') }, table), smallPrint(note)];
}
