// The laboratory's placements: the reader moves sliders, and the page runs what `shardsim partition` runs.
import { theme as pageTheme } from './drawing.js';
import { element } from './element.js';
import { keyRing } from './key_ring.js';
import { commandBox, numberSlider, statusLine, withoutWebAssembly } from './laboratory_controls.js';
import { choiceOf, commandsOf, first, nodesBefore, runsOf, sketchOf } from './laboratory_settings.js';
import { canRun, workerOf } from './laboratory_worker.js';
import { movingKeys } from './moving_keys.js';
import { nodeBars } from './node_bars.js';
import { colourKey, elementOf, sheet } from './svg.js';
import { readable } from './units.js';

const percent = (share) => `${readable(100 * share)}%`;
const times = (value) => `${value.toFixed(2)}×`;
const most = (numbers) => numbers.reduce((a, b) => Math.max(a, b), 0);

// What sliders set; see Quantity in laboratory_controls.js.
const powers = (to) => Array.from({ length: to + 1 }, (_, i) => 2 ** i);
const sliders = [
  { name: 'nodes', title: 'Nodes', least: 1, most: 32, limit: 1000 },
  { name: 'zipf', title: 'Skew (Zipf)', least: 0, most: 2, step: 0.01, limit: 10, own: false },
  { name: 'salt', title: 'Salts per hot key', steps: powers(6), least: 1, limit: 10000 },
  { name: 'replicas', title: 'Replication factor', least: 1, most: 5, limit: 8 },
  { name: 'keys', title: 'Keys', steps: [12, 1e2, 1e3, 1e4, 1e5, 1e6], least: 1, limit: 1e7, own: false },
];

const virtualNodes = (side) => ({
  name: `${side}_virtual_nodes`,
  title: 'Virtual nodes',
  label: `Virtual nodes on the ${side}`,
  steps: powers(10),
  limit: 65536,
  side,
});

function sliderOf(setting, choice, changed) {
  const { name, side } = setting;
  const set = (value, moving) => {
    if (name === 'nodes' && value !== choice.nodes) choice.joined = value > choice.nodes;
    choice[name] = value;
    changed(moving);
  };
  const slider = numberSlider(setting, set, (wrong) => changed(false, wrong));
  const show = () => {
    slider.show(choice[name], setting.own === false && choice.own_keys);
    slider.made.hidden = side !== undefined && choice[side] !== 'ring';
  };
  show();
  return { made: slider.made, show };
}

const longest = 100000; // letters of a list that a text box shows without delay

/** A box for the reader's own keys. `take` gets their text, which is empty if there are none, and the bytes of a file. */
function keysBox(take) {
  const said = element('p', { className: 'source', role: 'status' });
  const takeText = (text, bytes) => {
    const lines = text.replace(/^\ufeff/, '');
    take(lines, bytes);
    if (lines.length <= longest) {
      box.value = lines;
      said.textContent = '';
      return;
    }
    box.value = lines.slice(0, lines.lastIndexOf('\n', longest) + 1 || longest);
    box.readOnly = true;
    said.textContent = `All ${readable(lines.length / 1e6)} MB are counted; the box shows the beginning. Clear it to enter other keys.`;
  };
  const box = element('textarea', {
    rows: 6,
    spellcheck: false,
    placeholder: 'alice\nbob\nalice',
    ariaLabel: 'Your own keys, one per line',
    onpaste: (event) => {
      const text = event.clipboardData.getData('text');
      if (text.length <= longest) return;
      event.preventDefault();
      takeText(text);
    },
    oninput: () => take(box.value),
  });
  const file = element('input', {
    type: 'file',
    ariaLabel: 'A file of keys',
    onchange: async () => file.files[0] && takeText(await file.files[0].text(), new Uint8Array(await file.files[0].arrayBuffer())),
  });
  const empty = element('button', {
    type: 'button',
    textContent: 'Clear',
    onclick: () => {
      box.readOnly = false;
      file.value = '';
      takeText('');
    },
  });
  return element(
    'details',
    { className: 'own' },
    element('summary', {}, 'Your own keys'),
    element(
      'p',
      { className: 'source' },
      'One key per line, repeated for each request; or each key once, with its request count after a tab or comma; or a table whose header names a column “key”. Your keys never leave this page.',
    ),
    box,
    element('div', {}, file, empty),
    said,
  );
}

/** What was pasted, so that the reader sees whether numbers were taken for weights. */
function keysOf(count, read) {
  const how = read.split(', ').slice(0, -1).join(', '); // without the number of keys
  return `${count.toLocaleString('en')} distinct ${count === 1 ? 'key' : 'keys'} (${how}).`;
}

/** The module's complaint without the names that settings have in files. */
const inWords = (error) =>
  error
    .replaceAll(/^settings:\d+: \/\w+: | \(\.?\/\w+\)/gm, '')
    .replace(/^-:(\d+):/, '-: line $1:')
    .replace(/^-:/, 'Your input:');

/** Round ends for the axis of shares. It changes only when no slider moves. */
const ends = [0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.15, 0.2, 0.3, 0.4, 0.5, 0.7, 1];

/** What is drawn of each strategy, from above: { title, about, draw } of its two runs. */
function rowsOf(choice, axis) {
  const change = choice.joined && choice.nodes > 1 ? 'add' : 'remove';
  const bars = (part, of, hot) => (now) => (size) =>
    nodeBars({ shares: now[part].shares, hot: hot ? now[part].hot_shares : undefined, of, most: axis, even: true }, size);
  const over = (part, node) => (now) => [times(now[part].max_over_mean), `${node} imbalance (max/mean)`];
  const before = nodesBefore(choice);
  const joined = before < choice.nodes ? [before] : [];
  const left = before > choice.nodes ? [choice.nodes] : [];
  const hasArcs = (changed) => changed.arcs.length > 0 && changed[change].arcs.length > 0;
  const moving = {
    title: `From ${before} to ${choice.nodes} nodes`,
    about: (_, changed) => [
      percent(changed[change].keys_moved_fraction),
      `of the data moves; ideal: ${percent(changed[change].least_fraction)}`,
    ],
    // Of many nodes, the result has no ways, and the ring alone shows what moves.
    draw: (_, changed) =>
      changed[change].moves.length > 0 &&
      ((size) => movingKeys({ shares: changed.keys.shares, moves: changed[change].moves, joined, left }, { ...size, height: 150 })),
  };
  const ring = {
    about: (_, changed) => [
      '',
      hasArcs(changed)
        ? `${changed.arcs.length} token ranges: inner ring before, outer ring after. Ranges that moved are in full color.`
        : 'The hash space; keys that move are colored.',
    ],
    draw: (_, changed) => (size) =>
      keyRing(
        {
          ...(hasArcs(changed) && { before: changed.arcs, after: changed[change].arcs }),
          moved: changed[change].moved_by_place,
          keys: changed.each_key.map((key) => ({ ...key, was: key.nodes, is: key[change] })),
          joined,
          left,
        },
        size,
      ),
  };
  const reads = {
    title: 'Reads after salting: a read of a hot key visits all its salts',
    about: ({ salted_reads: { max_over_mean, amplification } }) => [
      times(max_over_mean),
      `max load over the unsalted mean; reads need ${times(amplification)} the requests`,
    ],
    draw: bars('salted_reads', 'load', true),
  };
  return [
    moving,
    ring,
    { title: 'Keys', about: over('keys', 'key'), draw: bars('keys', 'keys') },
    {
      title: 'Load',
      about: (now) => [times(now.load.max_over_mean), `load imbalance (max/mean); lower bound ${times(now.load.best)}`],
      draw: bars('load', 'load', true),
    },
    {
      title: choice.salt > 1 ? `Writes after salting: ${choice.salt} salts per hot key` : 'Writes after salting: no salts yet',
      about: over('salted_load', 'write'),
      draw: bars('salted_load', 'load', true),
    },
    ...(choice.salt > 1 ? [reads] : []),
  ];
}

/** The metrics of both runs. Each strategy of the first also gets the load of its salted reads. */
function parsed(texts, saltedReads) {
  const answers = texts.map((text) => JSON.parse(text));
  answers[0].strategies.forEach((strategy, i) => (strategy.salted_reads = saltedReads[i]));
  return answers;
}

/** The section's ID, which is also the fragment of its URL. */
export const placementsId = 'laboratory_section';

/** `start` has what differs from the usual settings at first. */
function laboratory({ strategies, answers: firstAnswers, saltedReads: firstReads, packed }, heading, start, note) {
  const works = canRun();
  const choice = works ? { ...first, ...start } : { ...first };
  for (const side of ['left', 'right']) {
    // A program may have placements of its own, which are not in the page.
    if (!strategies.some((s) => s.name === choice[side])) Object.assign(choice, { [side]: first[side], [`${side}_more`]: {} });
  }
  // Below results, the first picture is of their settings, and comes with the first answer.
  let awaited = works && start !== undefined;
  let answers = parsed(firstAnswers, firstReads);
  let shown = { ...first }; // what `answers` are of
  let axis = 0;
  let moving = false;
  let slow;

  const { made: status, say } = statusLine();
  let typedWrong = false; // a complaint about that stays until the reader does something else
  const picture = element('div', { className: 'compared' });
  const { made: command, show: showCommand } = commandBox();

  const draw = async () => {
    const width = picture.clientWidth;
    if (width === 0 || awaited) return;
    const theme = pageTheme();
    const [now, changed] = answers;
    if (!moving || axis === 0) {
      const all = now.strategies.flatMap((s) => [s.keys, s.load, s.salted_load].map((part) => most(part.shares)));
      axis = ends.find((end) => end >= most(all)) ?? 1;
    }
    const gap = width < 560 ? 12 : 32;
    const panel = (width - gap) / 2;
    const size = { width: panel, height: width < 560 ? 96 : 112, theme };
    const cells = rowsOf(shown, axis).flatMap((row) => {
      const drawn = now.strategies.map((s, i) => row.draw(s, changed.strategies[i]));
      const cellsOfRow = now.strategies.map((s, i) => {
        const [number, words] = row.about(s, changed.strategies[i]);
        const made = drawn[i] && elementOf(sheet(theme, drawn[i](size)));
        made?.setAttribute?.('aria-hidden', 'true');
        return element(
          'div',
          { className: made ? '' : 'bare' },
          element('p', {}, element('span', { className: 'unseen' }, `${s.strategy}: `), number && element('strong', {}, number), ` ${words}`),
          made,
        );
      });
      return row.title ? [element('h3', {}, row.title), ...cellsOfRow] : cellsOfRow;
    });
    const key = [
      { colour: theme.keys, text: 'keys' },
      { colour: theme.load, text: 'load' },
      { colour: theme.hot, text: 'load from hot keys' },
      { colour: theme.moves, text: shown.joined ? 'moves to the new node' : 'moves from the removed node' },
      { colour: theme.needless, text: 'moves between existing nodes' },
    ];
    const legend = elementOf(sheet(theme, colourKey(key, width, theme)));
    legend.setAttribute('aria-hidden', 'true');
    picture.replaceChildren(element('div', { className: 'key' }, legend), ...cells);
  };

  let asked;
  const worker =
    works &&
    workerOf(packed, ({ answers: texts, saltedReads, read, error }) => {
      clearTimeout(slow);
      awaited = false;
      picture.hidden = Boolean(error) && asked.own_keys; // it shows other keys
      if (error) return say(inWords(error), true);
      answers = parsed(texts, saltedReads);
      shown = asked;
      if (!typedWrong) say(shown.own_keys ? keysOf(answers[0].keys, read) : '');
      draw();
    });

  const changed = (isMoving, wrong) => {
    moving = isMoving;
    typedWrong = Boolean(wrong);
    clearTimeout(slow);
    if (wrong) return say(wrong, true);
    controls.forEach((c) => c.show());
    showCommand(commandsOf(choice));
    asked = { ...choice };
    worker.ask({ runs: runsOf(isMoving ? sketchOf(choice) : choice) });
    slow = setTimeout(() => say('Computing …'), 300);
  };
  const common = sliders.map((setting) => sliderOf(setting, choice, changed));
  const ofSides = { left: sliderOf(virtualNodes('left'), choice, changed), right: sliderOf(virtualNodes('right'), choice, changed) };
  const controls = [...common, ...Object.values(ofSides)];

  const summaryOf = (name) => strategies.find((s) => s.name === name).summary;
  const pick = (side, title) => {
    const about = element('span', {}, summaryOf(choice[side]));
    const select = element(
      'select',
      {
        ariaLabel: title,
        disabled: !works,
        onchange: () => {
          choice[side] = select.value;
          choice[`${side}_more`] = {};
          about.textContent = summaryOf(select.value);
          changed(false);
        },
      },
      strategies.map((s) => element('option', { value: s.name, title: s.summary, selected: s.name === choice[side] }, s.name)),
    );
    return element('fieldset', { disabled: !works }, select, ofSides[side].made, about);
  };
  const step = (by, title) =>
    element('button', {
      type: 'button',
      textContent: title,
      onclick: () => {
        const nodes = Math.max(1, choice.nodes + by);
        if (nodes === choice.nodes) return say('At least one node must remain.');
        choice.joined = by > 0;
        choice.nodes = nodes;
        changed(false);
      },
    });

  const panel = element(
    'fieldset',
    { disabled: !works },
    element('div', { className: 'sliders' }, common.map((c) => c.made)),
    keysBox((text, bytes = new TextEncoder().encode(text)) => {
      choice.own_keys = text.trim() !== '';
      worker.takeKeys(bytes);
      changed(false);
    }),
  );
  if (!works) say(withoutWebAssembly, true);
  showCommand(commandsOf(choice));
  const made = element(
    'section',
    { id: placementsId, className: 'laboratory' },
    element(heading, {}, 'Where do keys go, and how many move?'),
    element('p', { className: 'source' }, `Move the sliders. This page runs the same code as the command below.${note}`),
    panel,
    status,
    element(
      'div',
      { className: 'picks' },
      element('fieldset', { className: 'steps', disabled: !works }, step(1, 'Add a node'), step(-1, 'Remove a node')),
      pick('left', 'Placement on the left'), pick('right', 'Placement on the right'),
    ),
    picture,
    command,
  );
  let begun = false;
  return {
    made,
    draw: async () => {
      await draw();
      if (!begun && awaited) changed(false);
      begun = true;
    },
  };
}

/** The placements alone, or below results, where they begin with what these are of. */
export function placementsView(stored, sections) {
  const placed = sections.flatMap((s) => s.points).flatMap((p) => p.placed ?? []);
  const start = placed.length > 0 ? choiceOf(placed) : undefined;
  const without = [
    placed[0]?.with?.own_keys && 'your key file, which you can select below',
    placed[0]?.even === false && 'node weights',
  ].filter(Boolean);
  const note = without.length > 0 ? ` It starts with the settings above, but without ${without.join(' and ')}.` : '';
  return laboratory(stored, sections.length > 0 ? 'h2' : 'h1', start, note);
}
