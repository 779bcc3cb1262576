#include "sim/tools/runs/rerun_comparison.h"

#include <fmt/format.h>

#include <vector>

#include "sim/metrics/metric_path.h"
#include "sim/scenario/version.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/runs/metric_values.h"

namespace shardsim {

namespace {

/// A line for each of the first main metrics whose formatted values differ between the runs.
std::string changed_metrics_text(const Numbers& before, const Numbers& after) {
  constexpr std::size_t kMaxListed = 8;
  std::vector<std::string> lines;
  for (const std::string& metric : main_metrics(after)) {
    const auto earlier = before.find(metric);
    if (earlier == before.end()) continue;
    const std::string was = readable_metric(metric, earlier->second);
    const std::string is = readable_metric(metric, after.at(metric));
    if (was != is) lines.push_back(fmt::format("\n  {}: {}, now {}", dotted_name(metric), was, is));
  }
  std::string text;
  for (std::size_t i = 0; i < lines.size() && i < kMaxListed; ++i) text += lines[i];
  if (lines.size() > kMaxListed) text += fmt::format("\n  and {} more", lines.size() - kMaxListed);
  return text;
}

}  // namespace

Comparison compare_with_stored_result(const ConfigFile& config, const RunMetrics& metrics) {
  const std::string& before = *config.earlier_metrics;
  Comparison c = compare_metrics(before, metrics.text());
  if (c.same || config.earlier_model == kModelVersion) return c;
  const std::string changes =
      changed_metrics_text(parse_numeric_metrics(before), metrics.numbers());
  return {true,
          fmt::format("The earlier result is from model version {}, this one from version {}, "
                      "which simulates the same config differently:{}",
                      config.earlier_model, kModelVersion,
                      changes.empty() ? "\n  " + c.text : changes)};
}

}  // namespace shardsim
