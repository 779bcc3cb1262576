// @ts-check
// The laboratory's timeline: the controls of its events, and the picture of how two designs react.
/** @import { Choice } from './problem_choice.js' */
/** @import { CellAnswer } from './problem_types.js' */
/** @import { TimelineEvent } from './timeline_events.js' */
import { figureElement } from './drawing.js';
import { element } from './element.js';
import { numberSlider } from './laboratory_controls.js';
import { timeline } from './timeline.js';
import { appendEvent, eventNamesOf, hasLength, length, maxEvents, start, usualEvents } from './timeline_events.js';

/**
 * A row of controls for each event, and the buttons that add one.
 * @param {Choice} choice @param {(isMoving?: boolean) => void} changed @param {(objection: string) => void} refuse
 */
export function eventControls(choice, changed, refuse) {
  const list = element('div', { className: 'events' });

  /** @param {TimelineEvent} event @param {'at_s' | 'for_s'} time @param {number} number */
  const sliderOf = (event, time, number) => {
    const quantity = time === 'at_s' ? start : length;
    const set = (/** @type {number} */ value, /** @type {boolean} */ isMoving) => {
      event[time] = value;
      slider.show(value);
      changed(isMoving);
    };
    const slider = numberSlider({ ...quantity, label: `Event ${number}: ${quantity.title}` }, set, refuse);
    slider.show(event[time] ?? 0);
    return slider.made;
  };
  /** Changes the list, and keeps the keyboard's focus in it. @param {() => void} change @param {number} index of the event to focus */
  const edit = (change, index) => {
    change();
    show();
    (list.querySelectorAll('select')[index] ?? buttons[0]).focus();
    changed();
  };
  /** @param {TimelineEvent} event @param {number} i */
  const rowOf = (event, i) => {
    const options = eventNamesOf(choice.problem).map((name) => element('option', { value: name, selected: name === event.what }, name));
    const rename = () => Object.assign(event, { what: select.value, for_s: hasLength(select.value) ? (event.for_s ?? 3) : undefined });
    /** @type {HTMLSelectElement} */
    const select = element('select', { ariaLabel: `Event ${i + 1}`, onchange: () => edit(rename, i) }, options);
    const remove = () => edit(() => choice.events.splice(i, 1), i);
    return element(
      'div',
      { className: 'event' },
      select,
      sliderOf(event, 'at_s', i + 1),
      event.for_s ? sliderOf(event, 'for_s', i + 1) : element('div'),
      element('button', { type: 'button', ariaLabel: `Remove event ${i + 1}`, onclick: remove }, 'Remove'),
    );
  };
  /** @type {HTMLButtonElement[]} */
  const buttons = usualEvents.map((usual) =>
    element('button', { type: 'button', onclick: () => edit(() => appendEvent(choice.events, usual), choice.events.length) }, usual.title),
  );
  const show = () => {
    list.replaceChildren(...choice.events.map(rowOf));
    for (const button of buttons) button.disabled = choice.events.length === maxEvents;
  };
  show();
  const legend = element('legend', {}, 'Or a timeline of events');
  return { made: element('fieldset', { className: 'steps' }, legend, list, buttons), show };
}

/** The figure of reports, for the designs that have a result. @param {Choice} choice @param {CellAnswer[]} answers */
export function timelineElement({ problem, designs }, answers) {
  const points = answers.flatMap(({ result }, side) => {
    if (!result || designs.indexOf(designs[side]) < side) return [];
    const { timeline: columns, events, recovery, window } = JSON.parse(result.metrics);
    const effects = [recovery?.before ?? [], events].flat();
    const own = { ...columns, hit_ratio: columns.cache?.hit_ratio, end_s: window.end_s };
    return [{ label: designs[side], design: designs[side], timeline: own, effects, skipped: recovery?.skipped }];
  });
  const [figure] = timeline({ points });
  return figure && figureElement(figure, problem, figure.note);
}
