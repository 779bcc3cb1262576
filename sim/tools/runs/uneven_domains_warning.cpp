#include "sim/tools/runs/uneven_domains_warning.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string_view>

namespace shardsim {

namespace {

constexpr std::array<std::string_view, 3> kDomainLevels{"region", "zone", "rack"};

std::string uneven_domain_metric(std::string_view level, std::string_view name) {
  return fmt::format("/metrics/hotspot/uneven_{}s/{}", level, name);
}

/// "1 to 2"; empty if the run has no uneven domains at this level.
std::string domain_sizes_text(const MetricValues& run, std::string_view level) {
  const double smallest = run.find(uneven_domain_metric(level, "smallest")).value_or(0);
  return smallest > 0 ? fmt::format("{:.0f} to {:.0f}", smallest,
                                    run[uneven_domain_metric(level, "largest")])
                      : "";
}

}  // namespace

std::vector<std::string> uneven_domain_metrics() {
  std::vector<std::string> all;
  for (const std::string_view level : kDomainLevels) {
    for (const char* name : {"load_factor", "nodes", "smallest", "largest"})
      all.push_back(uneven_domain_metric(level, name));
  }
  return all;
}

std::string uneven_domains_phrase(const MetricValues& run) {
  for (const std::string_view level : kDomainLevels) {
    if (const std::string sizes = domain_sizes_text(run, level); !sizes.empty())
      return fmt::format("uneven {}s of {} nodes", level, sizes);
  }
  return {};
}

std::optional<Problem> uneven_domains_warning(const ConfigFile& config,
                                              std::span<const RunRecord> runs) {
  constexpr std::size_t kMaxSizes = 3;
  constexpr const char* kTopology = "/cluster/topology";
  if (std::ranges::contains(config.first->accept, kTopology, to_json_pointer)) return {};
  std::vector<const MetricValues*> first_runs;
  std::set<Selection> seen;
  for (const RunRecord& run : runs) {
    // The user has not chosen the size that a challenge's join or leave ends with.
    const std::string* challenge = selected_value(run.point, kChallengeName);
    if (challenge != nullptr && value_text(*challenge) != kNormalChallenge) continue;
    if (run.has_metrics() && seen.insert(run.point).second) first_runs.push_back(&run.metrics);
  }
  std::vector<std::string> levels;
  std::vector<std::string> findings;
  for (const std::string_view level : kDomainLevels) {
    std::map<double, std::string> by_nodes;
    for (const MetricValues* run : first_runs) {
      const std::string sizes = domain_sizes_text(*run, level);
      if (sizes.empty()) continue;
      const double nodes = (*run)[uneven_domain_metric(level, "nodes")];
      by_nodes.try_emplace(nodes, fmt::format("{:.2f}x the mean load with {:.0f} nodes ({} per {})",
                                              (*run)[uneven_domain_metric(level, "load_factor")],
                                              nodes, sizes, level));
    }
    if (by_nodes.empty()) continue;
    std::vector<std::string_view> listed;
    for (const auto& [nodes, text] : by_nodes) {
      if (listed.size() < kMaxSizes) listed.emplace_back(text);
    }
    levels.emplace_back(level);
    findings.push_back(fmt::format(
        "uneven {0}s limit the throughput: replicas are spread over {0}s of any size, so nodes in "
        "the smallest have {1}{2}",
        level, fmt::join(listed, ", "), by_nodes.size() > kMaxSizes ? ", and so on" : ""));
  }
  if (levels.empty()) return {};
  return Problem{Problem::Kind::warning, kTopology, fmt::format("{}", fmt::join(findings, "; ")),
                 fmt::format("give each {} equally many nodes, or set your own topology",
                             join_with_and(levels))};
}

}  // namespace shardsim
