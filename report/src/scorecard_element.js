// @ts-check
// A scorecard on the page: a table whose cells are buttons, and below it the timeline of the selected cell.
/** @import { Figure, Scorecard, Section } from './types.js' */
import { downloadButtons, figureElement } from './drawing.js';
import { element } from './element.js';
import { cellTimeline, legendOf, outcomeOf, roleOf, signedText, withConditions, wordOf } from './scorecard.js';
import { smallPrint } from './table.js';

/** @type {Record<string, number[] | undefined>} */
const arrowSteps = { ArrowUp: [-1, 0], ArrowDown: [1, 0], ArrowLeft: [0, -1], ArrowRight: [0, 1] };

/** @param {Scorecard} card @param {(row: number, column: number) => void} open @returns {HTMLElement[][]} */
function cellButtons({ challenges, designs }, open) {
  /** @type {HTMLElement[][]} */
  const buttons = challenges.map((_, row) =>
    designs.map(({ name, cells: { [row]: cell } }, column) =>
      element(
        'button',
        {
          type: 'button',
          className: cell.mark,
          title: cell.reason,
          ariaLabel: `${name}: ${cell.text}, ${wordOf(cell)} in ${cell.challenge}`,
          onclick: () => open(row, column),
          onkeydown: (/** @type {KeyboardEvent} */ event) => {
            const step = arrowSteps[event.key];
            if (!step || event.altKey || event.metaKey) return;
            event.preventDefault();
            buttons[row + step[0]]?.[column + step[1]]?.focus();
          },
        },
        element('span', { className: 'design' }, name),
        ' ',
        element('span', { className: 'value' }, signedText(cell).replace(' ', '\u00a0')),
      ),
    ),
  );
  return buttons;
}

/** @param {Scorecard} card @param {HTMLElement[][]} buttons */
function tableOf(card, buttons) {
  const heads = card.designs.map((design) => {
    const role = roleOf(card, design);
    return element('th', { scope: 'col' }, role ? [element('strong', {}, design.name), ' ', element('small', {}, role)] : design.name);
  });
  const rows = card.challenges.map((name, row) =>
    element('tr', {}, element('th', { scope: 'row' }, name), buttons[row].map((button) => element('td', {}, button))),
  );
  return element(
    'table',
    {},
    element('caption', {}, element('span', { role: 'heading', ariaLevel: '2' }, withConditions('Scorecard', card))),
    element('thead', {}, element('tr', {}, element('th', { scope: 'col' }, 'challenge'), heads)),
    element('tbody', {}, rows),
  );
}

/**
 * At first, the limiting challenge of the verdict's design is selected.
 * @param {Section} section @param {Scorecard} card @param {Figure} figure the scorecard as a file
 */
export function scorecardElement(section, card, figure) {
  /** @type {ReturnType<typeof figureElement> | undefined} */
  let shown;
  /** @type {HTMLElement | undefined} */
  let selected;
  const back = element('button', { type: 'button', className: 'back', onclick: () => selected?.focus() }, 'Back to the cell');
  const run = element('div', {
    className: 'run',
    role: 'group',
    tabIndex: -1,
    onkeydown: (/** @type {KeyboardEvent} */ { key }) => key === 'Escape' && selected?.focus(),
  });

  /** @param {number} row @param {number} column */
  function select(row, column) {
    const design = card.designs[column];
    const cell = design.cells[row];
    const timeline = cellTimeline(section, card, design, row);
    const outcome = outcomeOf(cell);
    selected?.removeAttribute('aria-current');
    selected = buttons[row][column];
    selected.setAttribute('aria-current', 'true');
    shown?.release();
    shown = timeline && figureElement({ ...timeline, note: `${outcome} ${timeline.note}` }, section, timeline.note);
    run.ariaLabel = `${design.name}: ${cell.challenge}`;
    run.replaceChildren(back, shown?.made ?? element('h3', {}, run.ariaLabel));
    run.querySelector('h3').after(element('div', { className: 'outcome' }, outcome));
  }

  const buttons = cellButtons(card, async (row, column) => {
    // The page would jump if it became shorter while the new timeline is drawn.
    run.style.minHeight = `${run.offsetHeight}px`;
    select(row, column);
    run.focus({ preventScroll: true });
    await shown?.draw();
    run.style.minHeight = '';
    back.scrollIntoView({ block: 'nearest' });
  });
  const first = Math.max(0, card.designs.findIndex((design) => roleOf(card, design)));
  select(card.challenges.indexOf(card.designs[first].limiting_challenge), first);
  return {
    made: element(
      'div',
      { className: 'scorecard' },
      element('div', { className: 'table' }, tableOf(card, buttons)),
      smallPrint(legendOf(card)),
      element('div', { className: 'buttons' }, downloadButtons(figure, section), element('small', {}, 'Select a cell for its timeline.')),
      run,
    ),
    draw: () => shown?.draw(),
  };
}
