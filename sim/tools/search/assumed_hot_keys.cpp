#include "sim/tools/search/assumed_hot_keys.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <nlohmann/json.hpp>

#include "sim/config/json_text.h"
#include "sim/config/text.h"
#include "sim/tools/config/cell_config.h"
#include "sim/tools/config/point_challenges.h"
#include "sim/tools/results/design_names.h"
#include "sim/tools/search/cluster_size.h"
#include "sim/tools/search/design_trials.h"

namespace shardsim {

namespace {

std::string quoted_challenges(std::vector<std::string> names) {
  for (std::string& name : names) name = '"' + name + '"';
  return join_with_and(names);
}

}  // namespace

std::optional<ConfigFile> without_assumed_hot_keys(const ConfigFile& config,
                                                   const CapacityOptions& options) {
  if (!options.rate || (options.is_configured_rate && config.notes.is_rate_assumed) ||
      !config.omitted_challenges.empty())
    return {};
  std::vector<std::string> kept = config.challenges;
  const auto is_assumed_hot_key = [&](const std::string& challenge) {
    return std::ranges::all_of(config.points, [&](const Point& point) {
      const auto strength = config.notes.strengths.find(point.values);
      return point.challenge != challenge ||
             (strength != config.notes.strengths.end() && strength->second.is_assumed_hot_key);
    });
  };
  if (std::erase_if(kept, is_assumed_hot_key) == 0 || kept.empty()) return {};
  std::ranges::copy(config.notes.impossible_challenges, std::back_inserter(kept));
  return config_with_settings(config,
                              {"/select/challenges=" + json_text(nlohmann::ordered_json(kept))});
}

bool test_sizes_with_hot_keys(const ConfigFile& config, const ConfigFile& sized_for,
                              const CapacityOptions& options, Capacities& found) {
  const SearchGoal goal{.headroom = config.notes.headroom};
  found.hot_key_challenges = config.challenges;
  std::erase_if(found.hot_key_challenges, [&](const std::string& name) {
    return std::ranges::contains(sized_for.challenges, name);
  });
  bool fails = false;
  for (std::size_t d = 0; d < found.points.size(); ++d) {
    SizedCluster& sized = found.points[d].sized;
    if (!sized.is_recommended) continue;
    const SearchedDesign design =
        SearchedDesign::in_challenges(config, d * runs_per_design(config), true);
    DesignTrials trials{design, {.slo = options.objective}};
    AxisOutcomes outcomes =
        trials.over_nodes(options.is_configured_rate ? 0 : options.rate.value().per_second,
                          sized.has_searched_caches ? static_cast<std::uint32_t>(sized.caches) : 0);
    for (std::size_t test = 0; test < design.challenges().size(); ++test) {
      const std::string& name = design.challenges()[test];
      if (std::ranges::contains(found.hot_key_challenges, name) &&
          !goal.is_met_by(outcomes.at({test, static_cast<double>(sized.nodes)})))
        sized.failed_hot_keys.push_back(name);
    }
    fails = fails || !sized.failed_hot_keys.empty();
  }
  return fails;
}

std::string hot_keys_line(const SustainedLoad& design, const Capacities& found) {
  const SizedCluster& sized = design.sized;
  if (found.hot_key_challenges.empty()) return {};
  if (sized.failed_hot_keys.empty())
    return "Hot keys: this size also has headroom in the assumed " +
           quoted_challenges(found.hot_key_challenges);
  std::vector<std::string> sizes;
  for (const SustainedLoad& other : found.with_hot_keys) {
    const std::string name = design_name(other.values);
    sizes.push_back((name.empty() ? "" : '"' + name + "\" on ") +
                    format_cluster_size(other.sized.nodes, other.nodes_per_shard));
  }
  return fmt::format(
      "Hot keys: this size lacks headroom in the assumed {}; {}",
      quoted_challenges(sized.failed_hot_keys),
      sizes.empty() ? "so does every size" : join_with_and(sizes) + " would have it");
}

}  // namespace shardsim
