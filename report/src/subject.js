// What the answer of a section talks about, so that the figure of it can come first.

/** Where a figure's text stands in the answer. Texts such as "0" or "100%" may mean anything. */
function placeOf(text, answer) {
  if (!text || text.replace(/\D/g, '').length < 2 || /^(100%|1\.00)$/.test(text)) return Infinity;
  const escaped = text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
  const found = new RegExp(`(^|[^\\d.,])${escaped}(?![\\d%]|[.,]\\d)`).exec(answer);
  return found ? found.index : Infinity;
}

/**
 * The metrics of a section: first the one that it is ranked by, then those whose figures are in its
 * answer, in the order of the answer.
 */
export function metricsByAnswer({ metrics, points, answer, ranking }) {
  const places = new Map(
    metrics.map((m) => [
      m,
      m.pointer === ranking?.metric
        ? -1
        : Math.min(Infinity, ...points.map((p) => placeOf(p.metrics[m.pointer]?.text, answer ?? ''))),
    ]),
  );
  const compare = (a, b) => (places.get(a) === places.get(b) ? 0 : places.get(a) - places.get(b));
  return {
    sorted: [...metrics].sort(compare),
    told: metrics.filter((m) => places.get(m) < Infinity).sort(compare),
  };
}

/** Whether the designs are ranked by their recovery from events. */
export const isTimeline = ({ ranking }) => ranking?.metric === '/metrics/recovery/time_s';

/** The metrics that read the same at all of several points. */
export function equalMetrics({ metrics, points }) {
  if (points.length < 2) return [];
  return metrics.filter(({ pointer }) => {
    const all = points.map((p) => p.metrics[pointer]);
    return all.every((e) => e && e.value !== null && (e.value === all[0].value || (e.text && e.text === all[0].text)));
  });
}
