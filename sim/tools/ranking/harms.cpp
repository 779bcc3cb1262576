#include "sim/tools/ranking/harms.h"

#include <fmt/format.h>

#include <array>
#include <cmath>

#include "sim/config/readable.h"
#include "sim/tools/output/metric_text.h"

namespace shardsim {

std::string Harm::value_text(double value) const {
  if (only_with != nullptr) return format_table_value(kImbalance, value);
  return is_percentage_metric(metric) ? format_percent(value) : readable_count(value);
}

std::span<const Harm> harms() {
  constexpr const char* kThrottled = "/metrics/requests/failed/throttled";
  static constexpr auto kHarms = std::to_array<Harm>({
      {"data lost", kDataLost},
      {"acknowledged writes lost", kWritesLost},
      {"late points rejected", kPointsRejected},
      {"buffered views lost", kViewsLost},
      {"timeline writes dropped", "/metrics/feed/dropped_fraction"},
      {"writes dropped in a failover", "/metrics/replication/leaders/dropped_writes"},
      {"errors", kErrorRate},
      {"throttled requests", kThrottled},
      {"throttled attempts", "/metrics/capacity/throttled", kThrottled},
      {"stale reads", kStaleReads},
      {"stale pages of authors", "/metrics/feed/stale_page_fraction"},
      {"top lists that may be stale", "/metrics/video/remembered_lists"},
      {"unfinished migrations", "/metrics/rebalance/unfinished"},
      // Placement alone leaves leaders up to about 1.5x uneven.
      {"leader imbalance at the end", "/metrics/replication/leaders/max_over_mean", nullptr, 1.5,
       "/metrics/replication/leaders/elections",
       " (store.replication.return_leaders_every evens it out)"},
  });
  return kHarms;
}

std::vector<std::string> harm_metrics() {
  std::vector<std::string> paths;
  for (const Harm& harm : harms()) {
    paths.emplace_back(harm.metric);
    if (harm.only_with != nullptr) paths.emplace_back(harm.only_with);
  }
  return paths;
}

std::vector<std::string> describe_harms(const MetricValues& run) {
  const auto value_of = [&](const char* path) { return run.find(path).value_or(NAN); };
  std::vector<std::string> texts;
  for (const Harm& harm : harms()) {
    if (!harm.applies(value_of)) continue;
    texts.push_back(
        fmt::format("{} {}{}", harm.label, harm.value_text(value_of(harm.metric)), harm.remedy));
  }
  return texts;
}

}  // namespace shardsim
