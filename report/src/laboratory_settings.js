// What the reader of the laboratory chooses, as settings of the study `placements` and as options of
// `shardsim partition`.

export const first = {
  left: 'modulo',
  right: 'ring',
  nodes: 10,
  left_virtual_nodes: 128,
  right_virtual_nodes: 128,
  keys: 10000,
  zipf: 0.99,
  salt: 8,
  replicas: 1,
  joined: true, // whether a node joined last; else one left
  own_keys: false,
};

/** A placement with its settings. `left_more` and `right_more` have those without a slider. */
function strategyOf(side, choice) {
  const virtual = choice[side] === 'ring' && { virtual_nodes: choice[`${side}_virtual_nodes`] };
  const settings = { ...virtual, ...choice[`${side}_more`] };
  return Object.keys(settings).length > 0 ? { strategy: choice[side], ...settings } : choice[side];
}

function common(choice) {
  const keys = choice.own_keys ? { key_file: '-' } : { keys: choice.keys, zipf: choice.zipf };
  return { strategies: ['left', 'right'].map((side) => strategyOf(side, choice)), ...keys };
}

/** How many nodes there were before the last one joined or left. */
export const nodesBefore = ({ nodes, joined }) => (joined && nodes > 1 ? nodes - 1 : nodes + 1);

/** What runs while a slider moves: fewer keys, so that the page follows. */
export const sketchOf = (choice) => ({ ...choice, keys: Math.min(choice.keys, 10000) });

/** The settings of two runs: the nodes as they are, and the change that led there. */
export function runsOf(choice) {
  const { nodes, salt } = choice;
  const before = nodesBefore(choice);
  return [
    { ...common(choice), nodes, replicas: choice.replicas, salt, add: 0, remove: 0 },
    { ...common(choice), nodes: before, replicas: Math.min(choice.replicas, before), add: before < nodes ? 1 : 0, remove: before > nodes ? 1 : 0 },
  ];
}

/** A placement as the command takes it: "ring:virtual_nodes=16:tokens=random". */
function optionOf(placement) {
  const { strategy, ...settings } = placement.strategy ? placement : { strategy: placement };
  return [strategy, ...Object.entries(settings).map(([name, value]) => `${name}=${value}`)].join(':');
}

const textOf = (name, value) =>
  name === 'strategies'
    ? value.map(optionOf).join(',')
    : name === 'key_file'
      ? 'keys.txt'
      : value;

/** The commands that print the same figures. */
export const commandsOf = (choice) =>
  runsOf(choice)
    .map((settings) =>
      Object.entries(settings).map(([name, value]) => ` --${name.replace('_', '-')} ${textOf(name, value)}`),
    )
    .map((options) => `shardsim partition${options.join('')}`)
    .join('\n');

/**
 * What the laboratory begins with below results of `partition`: what they are of, as far as there are
 * sliders for it.
 */
export function choiceOf(placed) {
  const sides = [placed[0], placed[1] ?? placed[0]];
  const of = ({ strategy, with: study = {} }, side) => {
    // A list of names can't follow the slider for the nodes.
    const settings = (study.settings ?? '').replace(/server_names=\[.*\]/, '').split(' ').filter(Boolean);
    const more = Object.fromEntries(
      settings.map((s) => [s.slice(0, s.indexOf('=')), s.slice(s.indexOf('=') + 1)]).map(([name, text]) => [
        name,
        Number.isNaN(Number(text)) ? text : Number(text),
      ]),
    );
    const { virtual_nodes = first.left_virtual_nodes, ...others } = more;
    return strategy === 'ring'
      ? { [side]: strategy, [`${side}_virtual_nodes`]: virtual_nodes, [`${side}_more`]: others }
      : { [side]: strategy, [`${side}_more`]: more };
  };
  const { keys = first.keys, zipf = first.zipf, replicas = 1, salt = placed[0].salts ?? 1 } = placed[0].with ?? {};
  return {
    ...of(sides[0], 'left'),
    ...of(sides[1], 'right'),
    nodes: Math.min(placed[0].nodes ?? placed[0].keys.length, 1000),
    keys: Math.min(keys, 1e6),
    zipf,
    replicas,
    salt,
  };
}
