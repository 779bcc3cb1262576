// What tells the points of a section apart. A design is what one can choose, such as a placement
// strategy. It has one look in all figures. Conditions are what a design meets, such as the skew of
// the keys. A swept number becomes an axis.
import { wordsOf } from './units.js';

const sizes = { '': 1, k: 1e3, M: 1e6, G: 1e9 };

/** The value of a setting as a number: 20, "10k", "40k/s". NaN if it is no number. */
export function swept(value) {
  if (typeof value === 'number') return value;
  const [, digits, size] = /^([\d.]+)([kMG]?)(?:\/s)?$/.exec(value) ?? [];
  return digits ? Number(digits) * sizes[size] : NaN;
}

export const distinct = (values) => [...new Set(values)];

/** The setting that says how many requests come. */
export const isRate = ({ pointer }) => pointer === '/workload/arrivals/rate';

export const isClusterSize = ({ pointer }) => /^\/cluster\/(nodes|shards)$/.test(pointer);

const isMet = ({ pointer }) => /^\/(workload|seed|events|faults|duration)/.test(pointer);

/** Whether some points have the same value of `setting` and different ones of `other`. */
const differsAlong = (points, setting, other) => {
  const value = (point, { pointer }) => JSON.stringify(point.values[pointer]);
  const first = new Map();
  return points.some((p) => {
    const at = value(p, setting);
    if (!first.has(at)) first.set(at, value(p, other));
    return first.get(at) !== value(p, other);
  });
};

/** Whether each value of one setting goes with one value of the other, as in a `zip`. */
export const moveTogether = (points, a, b) => !differsAlong(points, a, b) && !differsAlong(points, b, a);

/**
 * Of several settings that form a grid, the one that colors stand for: that with the fewest values,
 * and of these the last. Undefined if there is no grid.
 */
function coloredSetting({ settings, points }, factors) {
  const namesOf = (p) => factors.map((s) => p.names[settings.indexOf(s)]);
  const counts = factors.map((_, i) => distinct(points.map((p) => namesOf(p)[i])).length);
  const cells = distinct(points.map((p) => JSON.stringify(namesOf(p)))).length;
  const varying = counts.filter((count) => count > 1);
  if (varying.length < 2 || cells !== varying.reduce((a, b) => a * b)) return undefined;
  return factors[counts.lastIndexOf(Math.min(...varying))];
}

/**
 * The section with `along`, the setting that becomes an axis, if there is one; with the settings that
 * make `designs`; and with the names of each point's `design` and of the `conditions` that it meets.
 * In a grid, `hue` names the value that gives a point its color, and `group` all its other values.
 */
export function arranged(section) {
  const { settings, points } = section;
  const numbers = settings.filter(({ pointer }) =>
    points.every((p) => Number.isFinite(swept(p.values?.[pointer]))),
  );
  const long = numbers.filter(
    ({ pointer }) => distinct(points.map((p) => swept(p.values[pointer]))).length >= 3,
  );
  const preferred = long.find(isRate) ?? long.find(isMet) ?? long[0];
  // The data and the load may grow with the cluster.
  const along = long.find((s) => isClusterSize(s) && moveTogether(points, s, preferred)) ?? preferred;
  // Others only change along with it.
  const others = along
    ? settings.filter((s) => s !== along && differsAlong(points, along, s))
    : settings;
  const chosen = others.filter((s) => !isMet(s));
  const words = chosen.filter((s) => !numbers.includes(s));
  const designs = words.length > 0 ? words : chosen.length > 0 ? chosen : others;
  const several = distinct(points.map((p) => p.label)).length > 1;
  const named = (point, some) =>
    some
      .map((s) => {
        const name = point.names[settings.indexOf(s)];
        if (point.phrases?.[settings.indexOf(s)]) return point.phrases[settings.indexOf(s)];
        return name && numbers.includes(s) ? `${wordsOf(s)} ${name}` : name;
      })
      .filter(Boolean)
      .join(', ');
  const combined = designs.length === others.length && !along;
  const colored = coloredSetting(section, designs);
  const hues = colored ? [colored] : designs;
  return {
    ...section,
    along,
    designs,
    points: points.map((p) => ({
      ...p,
      design: (combined ? several && p.label : named(p, designs)) || 'result',
      hue: (colored || !combined) && named(p, hues),
      group: named(
        p,
        others.filter((s) => !hues.includes(s)),
      ),
      conditions: named(
        p,
        others.filter((s) => !designs.includes(s)),
      ),
    })),
  };
}

/**
 * The section with a single setting, by which each point has its whole name, if its points are a list:
 * not each value of one setting is combined with each value of the others.
 */
export function listed(section) {
  const combined = section.settings.reduce(
    (product, _, i) => product * distinct(section.points.map((p) => p.names[i])).length,
    1,
  );
  if (section.settings.length < 2 || combined === section.points.length) return section;
  return {
    ...section,
    settings: [{ pointer: '', title: '' }],
    points: section.points.map((p) => ({ ...p, names: [p.label], phrases: [] })),
  };
}

/** The names of a point in rows of data: its own, and that of its design. */
export const marked = (p) => ({ point: p.label || p.design || 'result', first: p.design });

/** Picks `most` of the points at equal distances, or all if there are no more. */
export function someOf(points, most) {
  if (points.length <= most) return points;
  return Array.from(
    { length: most },
    (_, i) => points[Math.round((i * (points.length - 1)) / (most - 1))],
  );
}

/** A sentence for figures in which someOf() has left out points. */
export const howMany = (shown, all) =>
  shown.length < all.length ? ` ${shown.length} of ${all.length} points are shown.` : '';

const called = (p, name) => ({ ...p, label: name === 'result' ? '' : name, design: name });

/**
 * The section with one point of each design, for figures that look closely. All met the same: the
 * conditions under which the designs differ the most.
 */
export function closely(section) {
  const { along, settings } = section;
  const place = settings.indexOf(along);
  const met = (p) =>
    [along && `${wordsOf(along)} ${p.names[place]}`, p.conditions].filter(Boolean).join(', ');
  const all = distinct(section.points.map((p) => p.design));
  if (all.length < 2 && section.points.length > 1) {
    // Of one design under many conditions, a few of these.
    const points = someOf(section.points, 4).map((p) => called({ ...p, hue: '' }, met(p) || p.label));
    return { ...section, points, shown: howMany(points, section.points).trim() };
  }
  // What a design carries is the same at every rate.
  const telling = section.metrics.filter(({ pointer }) => !(along && isRate(along) && /carried/.test(pointer)));
  const groups = distinct(section.points.map(met)).map((name) => {
    const points = section.points.filter((p) => met(p) === name);
    const ratios = telling.map(({ pointer }) => {
      const values = points.map((p) => Number(p.metrics[pointer]?.value ?? NaN));
      return Math.min(...values) > 0 ? Math.max(...values) / Math.min(...values) : 1;
    });
    return { name, points, apart: Math.max(1, ...ratios.filter(Number.isFinite)) };
  });
  const points = (some) => some.map((p) => called(p, p.design));
  if (groups.length < 2) return { ...section, points: points(section.points), shown: '' };
  const whole = groups.filter((g) => g.points.length === all.length);
  const most = (whole.length > 0 ? whole : groups).reduce((a, b) => (b.apart > a.apart ? b : a));
  return {
    ...section,
    points: points(most.points),
    shown: `Shown at ${most.name}, where the designs differ most.`,
  };
}

const dashes = ['', '7 3', '2 3', '9 3 2 3'];
export const shapes = ['circle', 'square', 'triangle-up', 'diamond', 'cross', 'triangle-down'];

/**
 * How each design is drawn: no two have the same colour, dashes and shape. Designs with the same `hue`
 * share a color.
 */
export function looksOf(section, theme) {
  // Beside drawings of placements, where each colour has a meaning, points have no colours.
  const plain = section.points.some((p) => p.placed);
  const designs = section.allDesigns ?? distinct(section.points.map((p) => p.design));
  const hueOf = new Map(section.points.map((p) => [p.design, p.hue]));
  const hues = designs.map((design) => hueOf.get(design) || design);
  const colors = distinct(hues);
  const count = theme.series.length;
  return new Map(
    designs.map((design, i) => {
      const color = colors.indexOf(hues[i]);
      const variant = hues.slice(0, i).filter((hue) => hue === hues[i]).length;
      return [
        design,
        {
          colour: plain ? theme.keys : theme.series[color % count],
          dash: dashes[(variant + Math.floor(color / count)) % dashes.length],
          shape: shapes[(colors.length < designs.length ? variant : i) % shapes.length],
        },
      ];
    }),
  );
}
