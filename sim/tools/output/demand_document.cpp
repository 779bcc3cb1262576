#include "sim/tools/output/demand_document.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "sim/config/json_value.h"
#include "sim/config/readable.h"
#include "sim/metrics/headline_metrics.h"
#include "sim/tools/results/demand_text.h"
#include "sim/tools/results/metric_labels.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/selection.h"

namespace shardsim {

namespace {

/// "get 1 read, 250us; put 3 writes, 800us"
std::string work_per_request_text(const MetricValues& run) {
  std::vector<std::string> operations;
  for (const auto& [name, unused] : run.json("/metrics/demand/ops").items()) {
    const std::string path = "/metrics/demand/ops/" + escape_pointer_segment(name);
    std::vector<std::string> parts;
    for (const std::string noun : {"read", "write"}) {
      const double count = run[fmt::format("{}/replica_{}s", path, noun)];
      if (!(count > 0)) continue;
      const std::string number = fmt::format("{:.{}f}", count, count < 10 ? 1 : 0);
      parts.push_back(fmt::format("{} {}s", number, noun));
    }
    parts.push_back(readable_us(run[path + "/cpu_us"]));
    operations.push_back(name + " " + join_with_commas(parts));
  }
  return fmt::format("{}", fmt::join(operations, "; "));
}

/// "put 52%, get 31%, coordinate 17%"
std::string cost_shares_text(const MetricValues& run) {
  constexpr double kMinShare = 0.005;
  std::vector<std::pair<double, std::string>> shares;
  for (const auto& [name, unused] : run.json("/metrics/demand/costs").items())
    shares.emplace_back(run[cost_share_metric(name)], name);
  std::ranges::sort(shares, std::greater{});
  std::vector<std::string> parts;
  for (const auto& [share, name] : shares) {
    if (share >= kMinShare) parts.push_back(fmt::format("{} {:.0f}%", name, 100 * share));
  }
  return join_with_commas(parts);
}

std::string cpu_split_text(const MetricValues& run) {
  std::vector<std::string> parts;
  for (const char* part : {"operations", "background", "streaming"}) {
    if (const double share = run[fmt::format("/metrics/demand/cpu/{}", part)]; share > 0)
      parts.push_back(fmt::format("{} {}", part, format_percent(share)));
  }
  return fmt::format("mean CPU of all nodes {}{}", format_percent(run[kMeanCpuDemand]),
                     parts.size() > 1 ? " (" + join_with_commas(parts) + ")" : "");
}

}  // namespace

std::string imbalance_text(const MetricValues& run) {
  const std::string text = format_table_value(kImbalance, run[kImbalance]);
  if (is_imbalance_capped(run)) return text + " (capped)";
  return run.needs().bound == DemandBound::upper ? "<" + text : text;
}

Document demand_document(const MetricValues& run, SizeUnits units) {
  Document doc;
  if (std::isnan(run[kMeanCpuDemand])) return doc;
  const ResourceNeed load = run.needs().highest_load();
  const Verbosity level = load.demand > 1 ? Verbosity::normal : Verbosity::verbose;
  doc.value("Demand",
            fmt::format("max {} ({}), {}", load_demand_text(run.needs()),
                        description_of(load.resource).label(), cpu_split_text(run)),
            level)
      .value("Per request", work_per_request_text(run), level)
      .value("CPU by cost", cost_shares_text(run), level);
  if (const double added = run["/metrics/demand/growth/daily_bytes"]; added > 0) {
    const double days = run["/metrics/demand/growth/history_days"];
    doc.value("Added per day",
              readable_size(added, units) +
                  (std::isnan(days)
                       ? ""
                       : fmt::format("; the node storing the most data holds {:.0f} days", days)),
              std::isnan(days) ? Verbosity::verbose : Verbosity::normal);
  }
  return doc;
}

}  // namespace shardsim
