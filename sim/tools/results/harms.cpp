#include "sim/tools/results/harms.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/config/readable.h"
#include "sim/tools/results/metric_text.h"

namespace shardsim {

std::vector<Harm> harms() {
  std::vector<Harm> all;
  for (const MetricName& m : declared_harm_metrics())
    all.push_back({*m.harm, m.pointer, m.unit == "count"});
  std::ranges::stable_sort(all, {}, [](const Harm& h) { return std::pair{h.kind, h.is_count}; });
  return all;
}

std::vector<std::string> harm_metrics() {
  std::vector<std::string> paths;
  for (const Harm& harm : harms()) {
    paths.push_back(harm.metric);
    if (harm.only_with != nullptr) paths.emplace_back(harm.only_with);
  }
  return paths;
}

std::string MeasuredHarm::value_text() const {
  return is_count ? readable_count(value) : format_table_value(metric, value);
}

std::string MeasuredHarm::remedy_text() const {
  return remedy == nullptr ? "" : fmt::format(" ({})", remedy);
}

std::vector<MeasuredHarm> harms_of(const PointRuns& design, std::span<const Harm> all) {
  std::vector<MeasuredHarm> found;
  // A challenge counts a migration by its plan, and fails one that stalls.
  const bool is_challenge = !design.runs.empty() && design.runs[0]->metrics.challenge() != nullptr;
  for (const Harm& harm : all) {
    if (is_challenge && harm.metric == "/metrics/rebalance/unfinished") continue;
    const double value = design.mean(harm.metric);
    if (value > harm.harmless &&
        (harm.implied_by == nullptr || !(design.mean(harm.implied_by) > 0)) &&
        (harm.only_with == nullptr || design.mean(harm.only_with) > 0))
      found.push_back({harm, value});
  }
  return found;
}

Series comparable_harm_series(const PointRuns& design, const std::string& metric, bool is_count) {
  Series series = design.series(metric);
  if (series.values.size() != design.runs.size()) return series;
  for (std::size_t i = 0; i < series.values.size(); ++i) {
    const RunRecord& run = *design.runs[i];
    if (is_count) series.values[i] /= std::max(run.metrics.find(kOfferedRequests).value_or(1), 1.0);
  }
  return series;
}

}  // namespace shardsim
