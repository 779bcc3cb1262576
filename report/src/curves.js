// Shows how metrics depend on a swept number. Each metric has a figure with a line for each design,
// and a panel for each of the other conditions.
import { distinct, isClusterSize, looksOf, swept } from './designs.js';
import { lineChart } from './line_chart.js';
import { directionOf, meaningOf, numberOf, titleOf, unitOf, wordsOf } from './units.js';

/** Whether a figure of these values would show a difference that decides anything. */
function tells(values, pointer) {
  const known = values.filter((v) => !Number.isNaN(v));
  const [least, most] = [Math.min(...known), Math.max(...known)];
  return (
    known.length > 0 && most > least && most - least > (/latency/.test(pointer) ? 0.1 : 0.02) * most
  );
}

function linesOf(section, metric, factor, unit) {
  const { along } = section;
  const points = section.points.filter((p) => p.metrics[metric.pointer]);
  const whole = unit === '%' ? 100 : Infinity;
  return distinct(points.map((p) => p.conditions)).map((title) => ({
    title,
    lines: distinct(points.map((p) => p.design)).map((name) => ({
      name,
      points: points
        .filter((p) => p.conditions === title && p.design === name)
        .map((p) => {
          const { value, within, text } = p.metrics[metric.pointer];
          const [y, about] = [numberOf(value) * factor, numberOf(within) * factor];
          return {
            x: swept(p.values[along.pointer]),
            y,
            low: Math.max(0, y - about),
            high: Math.min(whole, y + about),
            told: `${p.label}: ${text}`,
          };
        }),
    })),
  }));
}

const linear = 'linear scaling';

/** Adds the line that the best design of the smallest cluster would follow if it scaled linearly. */
function withLinearScaling(panel) {
  const all = panel.lines.flatMap((line) => line.points).filter((p) => p.y > 0 && Number.isFinite(p.y));
  if (all.length === 0) return panel;
  const sizes = distinct(all.map((p) => p.x));
  const smallest = Math.min(...sizes);
  const perNode = Math.max(...all.filter((p) => p.x === smallest).map((p) => p.y)) / smallest;
  const points = sizes.map((x) => ({ x, y: perNode * x }));
  return { ...panel, lines: [{ name: linear, points, marks: [] }, ...panel.lines] };
}

export function curves(section) {
  const { along, settings, points, turns = [] } = section;
  const place = settings.indexOf(along);
  const ticks = distinct(points.map((p) => swept(p.values[along.pointer])))
    .sort((a, b) => a - b)
    .map((at) => ({
      at,
      text: points
        .find((p) => swept(p.values[along.pointer]) === at)
        .names[place].replace('/s', ''),
    }));
  return section.metrics.flatMap((metric) => {
    const figures = points.map((p) => p.metrics[metric.pointer]).filter(Boolean);
    const values = figures.map((f) => numberOf(f.value));
    // A search for where the best one changes has this figure alone, even if nothing changes.
    const isRanked = metric.pointer === section.ranking?.metric;
    if (!(section.turns || isRanked || tells(values, metric.pointer)) || !values.some(Number.isFinite)) return [];
    const { unit, factor } = unitOf(metric.dimension, Math.max(...values.filter(Number.isFinite)));
    const title = titleOf(metric);
    const showsScaling = isClusterSize(along) && metric.pointer === '/metrics/hotspot/max_throughput_per_s';
    const panels = linesOf(section, metric, factor, unit).map((p) => (showsScaling ? withLinearScaling(p) : p));
    // Linear scaling is a straight line only if both axes are of one kind.
    const isWide = ticks.at(-1).at >= 20 * ticks[0].at;
    const minLogSpan = showsScaling ? (isWide ? 0 : Infinity) : undefined;
    const turn = turns.length > 0 ? 'Dashed lines mark crossovers, where the best design changes.' : '';
    return [
      {
        id: metric.title,
        title: `${title}, by ${wordsOf(along)}`,
        half: panels.length === 1,
        metric: metric.pointer,
        note: [meaningOf(metric), directionOf(metric, section), turn].filter(Boolean).join(' '),
        reading: figures.some((f) => numberOf(f.within) > 0) ? 'The band is a 95% confidence interval.' : '',
        rows: points.map((p) => ({
          [along.title]: swept(p.values[along.pointer]),
          design: p.design,
          conditions: p.conditions,
          value: numberOf(p.metrics[metric.pointer]?.value),
          within: numberOf(p.metrics[metric.pointer]?.within),
        })),
        draw: (view) =>
          lineChart(
            {
              panels,
              x: { title: wordsOf(along), ticks },
              y: { title, unit, whole: unit === '%' ? 100 : undefined, minLogSpan },
              posts: turns.map(({ at }) => ({ x: numberOf(at), text: '' })),
            },
            looksOf(section, view.theme).set(linear, { colour: view.theme.faint, dash: '2 4' }),
            view,
          ),
      },
    ];
  });
}
