// What figures of Vega-Lite have in common: readable names, and zooming.

/** A point in a sentence: "with ring", but "at 3h". */
export const withPoint = (name) => (/^(at|by|without) /.test(name) ? name : `with ${name}`);

/** A setting's name or value as words: "ring, virtual_nodes=4" is "ring, virtual nodes 4". */
const plain = (text) =>
  text.replace(/([a-z])=/g, '$1 ').replace(/(?<=[a-z0-9])_(?=[a-z0-9])/g, ' ');

/** Whether a point's label has the user's own words, as the columns in a plan's name are. */
const isNamed = ({ values = {} }) => Object.keys(values).some((pointer) => pointer === '/name' || pointer.startsWith('/table/'));

/**
 * The position of a point in the ranking, whether it won its group, and its flag, such as "misses SLO".
 * Undefined if the points are not ranked. Groups without a contest keep the order of the config.
 */
function standingOf(ranking, index) {
  const group = ranking?.groups?.find(({ order }) => order.includes(index));
  if (!group) return undefined;
  const all = ranking.groups.flatMap(({ order, result }) =>
    result === 'none' ? [...order].sort((a, b) => a - b) : order,
  );
  return {
    position: all.indexOf(index),
    wins: group.result === 'winner' && group.leaders[0] === index,
    flag: ranking.flags[index],
  };
}

/** A point's name with its flag: "ring (misses SLO)". */
export const withFlag = (name, standing) => (standing?.flag ? `${name} (${standing.flag})` : name);

/**
 * The metrics without those that repeat another: it has the same values at all points, and these
 * vary or have the same meaning. The ranked metric is always kept.
 */
function distinctMetrics({ metrics, points, ranking }) {
  const valuesOf = ({ pointer }) => points.map((p) => p.metrics[pointer]?.value ?? null);
  const repeats = (a, b) => {
    const [values, others] = [valuesOf(a), valuesOf(b)];
    return values.every((v, i) => v === others[i]) && (a.phrase === b.phrase || new Set(values).size > 1);
  };
  const isRanked = (m) => m.pointer === ranking?.metric;
  return metrics.filter(
    (m, i) => isRanked(m) || !metrics.some((other, j) => (j < i || isRanked(other)) && repeats(m, other)),
  );
}

/** The terminal's short names of a point: its own, and those of its settings' values. */
function shortNamesOf({ decision, settings }, point, index) {
  const factors = settings.map(({ pointer }) => decision.factors.find((f) => f.setting === pointer));
  const label = decision.names[index];
  return {
    label,
    names: factors.map((f, i) => f?.values[index] ?? (settings[i].pointer === '/name' ? label : point.names[i])),
    phrases: factors.map((f) => f?.phrases?.[index]),
  };
}

/**
 * The section as figures and tables show it. Points have plain words as names, unless the config names
 * them itself. Letters, which tell points apart, are left out of metrics in which no point differs,
 * and wherever a ranking says which points differ. Each point gets its `standing` in the ranking.
 */
export function readableSection(section) {
  const alike = section.metrics
    .map(({ pointer }) => pointer)
    .filter((pointer) => {
      const all = section.points.map((p) => p.metrics[pointer]?.letters).filter(Boolean);
      return all.length > 1 && [...all[0]].some((letter) => all.every((l) => l.includes(letter)));
    });
  const points = section.points.map((p, i) => ({
    ...p,
    standing: standingOf(section.ranking, i),
    ...(!isNamed(p) && { label: plain(p.label), names: p.names.map(plain) }),
    ...(section.decision && section.points.length > 1 && shortNamesOf(section, p, i)),
    metrics: Object.fromEntries(
      Object.entries(p.metrics).map(([pointer, figure]) => [
        pointer,
        alike.includes(pointer) || section.ranking ? { ...figure, letters: '' } : figure,
      ]),
    ),
  }));
  const isMinimum = (m) => m.pointer === 'nodes' && points.some((p) => p.sized && !p.sized.estimate);
  const shown = section.metrics.filter((m) => !m.only_in_files).map((m) => (isMinimum(m) ? { ...m, label: 'minimum nodes' } : m));
  return { ...section, points, metrics: distinctMetrics({ ...section, metrics: shown }), allMetrics: section.metrics };
}

/** Lets readers zoom along the x axis while they hold shift. Without shift the page scrolls. */
export const zoom = {
  name: 'zoom',
  bind: 'scales',
  select: {
    type: 'interval',
    encodings: ['x'],
    zoom: 'wheel![event.shiftKey]',
    translate: '[pointerdown[event.shiftKey], window:pointerup] > window:pointermove!',
  },
};
