// @ts-check
// One of the six problems: the verdict, the controls, two designs side by side, and the commands. It repeats what the
// module has decided; nothing here compares a value with a limit.
/** @import { Choice, Setting } from './problem_choice.js' */
/** @import { cellRunner } from './problem_runner.js' */
/** @import { CellAnswer, Comparison, JudgedCell } from './problem_types.js' */
import { download } from './drawing.js';
import { element } from './element.js';
import { findingsElement } from './findings.js';
import { commandBox, numberSlider, quoted, statusLine, withoutWebAssembly } from './laboratory_controls.js';
import { canRun } from './laboratory_worker.js';
import { cellsOf, commandsOf, fragmentOf, setValue, sides, strengthOf, systems, valueOf } from './problem_choice.js';
import { replayView } from './replay.js';
import { marks, wordOf } from './scorecard.js';
import { smallPrint } from './table.js';
import { eventControls, timelineElement } from './timeline_view.js';

const sliderRest_ms = 200; // a slider must rest this long before a run starts
const maxLinkErrors = 5;

/** Percentiles keep their case. @param {string} text */
const sentence = (text) => `${text.replace(/^[a-z](?!\d)/, (letter) => letter.toUpperCase())}.`;

/** The command's sentence. @param {CellAnswer[]} answers @param {Comparison} comparison */
function verdictOf(answers, { verdict, error }) {
  if (verdict) return sentence(verdict[0]);
  return error ?? (answers.every((a) => a.isTooLong) ? 'These runs are too long for the browser.' : 'These settings have no result.');
}

/** Whether a design holds, why, and at what price; in a timeline, only its warnings. @param {CellAnswer} answer @param {JudgedCell} [cell] */
function outcomeOf({ result, error }, cell) {
  if (!result) {
    const why = error ?? 'Lower the load, or use the command below.';
    return element('div', { className: 'outcome' }, element('strong', {}, error ? 'Cannot run' : 'Too long for the browser'), element('p', {}, why));
  }
  const warnings = result.warnings.map((text) => element('p', {}, `Warning: ${text}`));
  if (!cell) return element('div', { className: warnings.length > 0 ? 'outcome' : '' }, warnings);
  const { mark, text, reason, moves, trade_offs } = cell;
  const facts = mark === 'none' ? ['the design has no cache'] : [reason, moves];
  return element(
    'div',
    { className: `outcome ${mark}` },
    element('strong', {}, `${marks[mark].sign} ${wordOf(cell)}${mark === 'none' ? '' : `: ${text}`}`.trim()),
    element('p', {}, facts.filter(Boolean).map(sentence).join(' ')),
    trade_offs && element('p', {}, sentence(`Trade-offs: ${trade_offs}`)),
    warnings,
  );
}

/** @param {Choice} choice @param {CellAnswer} answer @param {number} side */
function downloadsOf({ problem, designs, challenge, events }, { plan, result }, side) {
  const name = `${problem.name}_${designs[side]}_${events.length > 0 ? 'timeline' : challenge}`.replaceAll(/\W+/g, '-');
  /** @param {string} kind @param {string} text */
  const button = (kind, text) =>
    element('button', {
      type: 'button',
      textContent: `Download ${kind}`,
      ariaLabel: `Download ${kind} of ${designs[side]}`,
      onclick: () => download(`${name}_${kind}.json`, new Blob([text, '\n'], { type: 'application/json' })),
    });
  return element('div', {}, plan && button('config', JSON.stringify(plan.config, null, 2)), result && button('metrics', result.metrics));
}

/** The chosen parts of the problem file, and what all its designs share. @param {Choice} choice */
function definitionsOf({ problem: { name, file }, designs, challenge, events }) {
  const parts = [
    ...[...new Set(designs)].map((design) => [quoted(design), file.designs[design]]),
    ...(events.length > 0 ? [] : [[quoted(challenge), { ...file.challenge, ...file.challenges[challenge] }]]),
    ...[name, 'workload', 'cluster', 'store', 'clients', 'slo'].filter((key) => key in file).map((key) => [key, file[key]]),
  ];
  return parts.flatMap(([title, value]) => [element('dt', {}, title), element('dd', {}, element('code', {}, JSON.stringify(value, null, 1)))]);
}

/** @param {Choice} choice @param {() => void} changed */
function challengePicker(choice, changed) {
  const options = choice.problem.challenges.map((name) => {
    const onchange = () => {
      choice.challenge = name;
      choice.events = [];
      delete choice.time_s;
      changed();
    };
    return element('label', {}, element('input', { type: 'radio', name: 'challenge', value: name, onchange }), name);
  });
  /** @type {HTMLElement} */
  const made = element('fieldset', { className: 'challenges' }, element('legend', {}, 'Challenge'), options);
  const show = () => {
    for (const input of made.querySelectorAll('input')) input.checked = choice.events.length === 0 && input.value === choice.challenge;
  };
  return { made, show };
}

/** @param {Choice} choice @param {number} side @param {() => void} changed */
function designPicker(choice, side, changed) {
  const onchange = () => {
    choice.designs[side] = select.value;
    changed();
  };
  const options = choice.problem.designs.map((name) => element('option', { value: name, selected: name === choice.designs[side] }, name));
  /** @type {HTMLSelectElement} */
  const select = element('select', { ariaLabel: `Design on the ${sides[side]}`, disabled: !canRun(), onchange }, options);
  return select;
}

/**
 * The slider of the chosen challenge's strength, and its meaning. It keeps the focus until the challenge changes.
 * @param {Choice} choice @param {(setting: Setting) => ReturnType<typeof numberSlider>} sliderOf
 */
function strengthControl(choice, sliderOf) {
  const [made, meaning] = [element('div', { className: 'strength' }), element('p', { className: 'source' })];
  /** @type {ReturnType<typeof numberSlider> | undefined} */
  let slider;
  let challenge = '';
  const show = () => {
    const setting = strengthOf(choice);
    if (challenge !== (setting ? choice.challenge : '')) {
      challenge = setting ? choice.challenge : '';
      slider = setting && sliderOf(setting);
      made.replaceChildren(...(slider ? [slider.made, meaning] : []));
    }
    if (!setting) return;
    slider?.show(valueOf(choice, setting));
    meaning.textContent = setting.means && sentence(setting.means.replace('{}', `${valueOf(choice, setting)}${setting.unit}`));
  };
  return { made, show };
}

/** @param {string[]} errors */
function linkErrorText(errors) {
  const more = errors.length > maxLinkErrors ? ` And ${errors.length - maxLinkErrors} more.` : '';
  return `Part of this link was ignored. ${errors.slice(0, maxLinkErrors).join(' ')}${more}`;
}

/** @param {Choice} choice @param {string[]} linkErrors @param {ReturnType<typeof cellRunner>} runner */
export function problemView(choice, linkErrors, runner) {
  const { settings } = systems[choice.problem.name];
  const verdict = element('p', { className: 'verdict', role: 'status' }, 'Simulating …');
  const status = statusLine();
  const progress = element('progress', { ariaLabel: 'Progress of the simulation' });
  const [descriptions, outcomes, downloads] = ['descriptions', 'outcomes', 'downloads'].map((name) => element('div', { className: `pair ${name}` }));
  const details = element('div', { className: 'compared-in-time' });
  /** @type {ReturnType<typeof timelineElement> | undefined} */
  let picture;
  const definitions = element('dl', { className: 'facts' });
  const [command, scorecardCommand] = [commandBox(), commandBox()];
  const keepInUrl = () => history.replaceState(null, '', fragmentOf(choice));
  const replay = replayView((time_s) => {
    choice.time_s = time_s;
    keepInUrl();
  });

  /** @param {number} done */
  const progressed = (done) => {
    made.dataset.state = 'running';
    downloads.inert = true;
    progress.value = done;
  };
  /** @param {CellAnswer[]} answers @param {Comparison} comparison */
  const finished = async (answers, comparison) => {
    const isTimeline = choice.events.length > 0;
    downloads.inert = false;
    verdict.textContent = verdictOf(answers, comparison);
    outcomes.replaceChildren(...answers.map((answer, side) => outcomeOf(answer, comparison.cells?.[choice.designs[side]])));
    downloads.replaceChildren(...answers.map((answer, side) => downloadsOf(choice, answer, side)));
    replay.show(answers.map(({ result }, side) => (result?.replay ? { name: choice.designs[side], result } : undefined)), choice.time_s);
    picture?.release();
    picture = isTimeline ? timelineElement(choice, answers) : undefined;
    const lines = isTimeline ? (comparison.verdict?.slice(1) ?? []) : [];
    details.replaceChildren(...[...lines.map((line) => element('p', {}, sentence(line))), findingsElement(comparison.findings ?? []), picture?.made].filter(Boolean));
    made.dataset.state = 'finished';
    await picture?.draw();
  };
  const run = (delay_ms = 0) => {
    settings.forEach((setting, i) => sliders[i].show(valueOf(choice, setting)));
    strength.show();
    challenges.show();
    descriptions.replaceChildren(...choice.designs.map((name) => smallPrint(choice.problem.file.designs[name].description)));
    const { cells, scorecard } = commandsOf(choice);
    command.show(cells);
    scorecardCommand.show(scorecard);
    definitions.replaceChildren(...definitionsOf(choice));
    replay.pause();
    runner.run(cellsOf(choice), { progressed, finished }, delay_ms);
  };
  const changed = (isMoving = false) => {
    status.say('');
    run(isMoving ? sliderRest_ms : 0);
    // Browsers limit how often a page may change its URL.
    if (!isMoving) keepInUrl();
  };
  const sliderOf = (/** @type {Setting} */ setting) =>
    numberSlider(
      setting,
      (value, isMoving) => {
        setValue(choice, setting, value);
        changed(isMoving);
      },
      (objection) => status.say(objection, true),
    );
  const sliders = settings.map(sliderOf);
  const strength = strengthControl(choice, sliderOf);
  const events = eventControls(choice, changed, (objection) => status.say(objection, true));
  const challenges = challengePicker(choice, () => {
    events.show();
    changed();
  });

  /** @type {HTMLElement} */
  const made = element(
    'section',
    { className: 'laboratory problem' },
    element('h1', {}, choice.problem.question),
    verdict,
    element(
      'fieldset',
      { className: 'controls', disabled: !canRun() },
      challenges.made,
      strength.made,
      events.made,
      element('div', { className: 'sliders' }, sliders.map((s) => s.made)),
    ),
    status.made,
    element(
      'div',
      {},
      element('div', { className: 'pair designs' }, progress, sides.map((_, side) => designPicker(choice, side, changed))),
      descriptions,
      outcomes,
      details,
      replay.made,
      downloads,
    ),
    element('h2', {}, 'Run it yourself'),
    smallPrint('This page runs the simulator itself, under one seed, and its address has your choices. This command gives the same results:'),
    command.made,
    smallPrint('One challenge does not choose a design. This tests every design in every challenge, recommends one and states its trade-offs:'),
    scorecardCommand.made,
    element('details', {}, element('summary', {}, 'Settings in the problem file, before the sliders apply'), definitions),
  );
  status.say([linkErrors.length > 0 && linkErrorText(linkErrors), !canRun() && withoutWebAssembly].filter(Boolean).join(' '), true);
  run();
  return {
    made,
    draw: () => (picture ? picture.draw() : replay.draw()),
    release() {
      runner.cancel();
      replay.pause();
      picture?.release();
    },
  };
}
