#include "sim/tools/output/size_caveats.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <numeric>
#include <set>

#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/config/text.h"
#include "sim/config/value_origin.h"
#include "sim/engine/check.h"
#include "sim/metrics/resource_kinds.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/node_rate.h"
#include "sim/tools/config/point_challenges.h"
#include "sim/tools/config/size_units.h"
#include "sim/tools/output/verdict_limits.h"
#include "sim/tools/results/schema_settings.h"
#include "sim/tools/search/cluster_size.h"

namespace shardsim {

namespace {

std::string fullest_node_line(const SizedCluster& sized, SizeUnits units) {
  if (std::isnan(sized.fullest_node_bytes)) return "Space was not checked";
  const double used = sized.resident.bytes > 0 ? sized.disk_utilization : sized.space_utilization;
  return fmt::format(
      "Max storage: {} on one node{}", readable_size(sized.fullest_node_bytes, units),
      std::isnan(used) ? "; space was not checked (--set disk=4TB does)"
                       : fmt::format(", {:.0f}% of its limit, without compaction and snapshots",
                                     std::ceil(100 * used)));
}

std::string_view nodes_label_of(ResourceKind kind) {
  return kind == ResourceKind::disk ? "disk I/O" : description_of(kind).label();
}

std::string nodes_by_resource_line(const SizedCluster& sized) {
  std::vector<std::string> needs;
  std::set<std::string_view> labels;  // the directions of an interface share one
  for (const auto& [kind, nodes] : sized.nodes_by_resource) {
    if (labels.insert(nodes_label_of(kind)).second)
      needs.push_back(
          fmt::format("{}{} for {}", nodes, needs.empty() ? " nodes" : "", nodes_label_of(kind)));
  }
  // At the smallest valid size, each would be that size.
  if (needs.empty() || sized.limit.empty()) return {};
  return "By resource: about " + join_with_commas(needs);
}

std::string seeds_line(const SizedCluster& sized) {
  if (sized.is_estimate && sized.is_close)
    return "Caution: this is borderline, and another seed may need more nodes; confirm it without "
           "--quick";
  const SeedCheck& check = sized.check;
  if (check.passes == check.seeds && !check.is_wide()) return {};
  return "Seeds: this size has " + seed_check_text(check);
}

/// Whole slots cannot be spread evenly over nearly as many shards.
std::string few_slots_line(const SustainedLoad& design) {
  constexpr double kRelevantSaving = 0.8;
  const SizedCluster& sized = design.sized;
  if (sized.slots == 0 || !(sized.even_nodes < kRelevantSaving * sized.nodes) ||
      sized.slots >= 2 * sized.nodes / design.nodes_per_shard ||
      sized.hottest_key_share * sized.slots > 1)
    return {};
  const std::uint32_t even =
      round_up_to_whole_shards(sized.even_nodes, std::lcm(sized.zones, design.nodes_per_shard));
  return fmt::format(
      "Slots: the {} slots decide this size, since fewer nodes cannot share them evenly; "
      "with many more (store.placement.slots), about {} would do",
      sized.slots, format_cluster_size(even, design.nodes_per_shard));
}

/// A product's number of slots is fixed when the table is created.
std::string more_slots_line(const SustainedLoad& design, const DatabaseProduct& product) {
  const auto fact =
      std::ranges::find(product.facts, "/store/placement/slots", &ProductFact::setting);
  if (fact == product.facts.end() || fact->formula.compute != nullptr) return {};
  const double usual = parse_json(fact->value, "fact").number();
  const std::uint32_t shards = design.sized.nodes / design.nodes_per_shard;
  if (shards <= usual || design.sized.slots > shards) return {};
  return fmt::format(
      "Slots: this size needs at least {} slots (store.placement.slots), but {} has {} by default",
      shards, product.name, usual);
}

std::string skipped_challenges_line(const SizedCluster& sized) {
  std::vector<std::string> names;
  for (const std::string& name : sized.skipped_challenges) names.push_back('"' + name + '"');
  return names.empty() ? "" : "Not possible at this size: " + join_with_and(names);
}

std::string compaction_reserve_line(const SizedCluster& sized, const StorageConfig& storage) {
  if (!(storage.disk_reserve > 0 && sized.disk_utilization > 0)) return {};
  return fmt::format("Compaction: this size keeps {:g}% of each disk free (disk.reserve)",
                     100 * storage.disk_reserve);
}

std::string resident_memory_line(const ResidentPeak& peak, const StorageConfig& storage,
                                 SizeUnits units) {
  if (!(peak.bytes > 0)) return {};
  const auto memory = static_cast<double>(storage.memory.count);
  const std::string need =
      fmt::format("Memory: {} take {} per node", peak.subject, readable_size(peak.bytes, units));
  return memory > 0 ? fmt::format("{}, of {}", need, readable_size(memory, units))
                    : need + ", unchecked (--set memory=32GB checks it)";
}

std::string disk_writes_line(const SizedCluster& sized, const StorageConfig& storage) {
  constexpr double kMaxUncheckedBytesPerS = 100e6;
  if (storage.write_bandwidth.count > 0 || (storage.is_in_memory && !storage.has_log) ||
      !(sized.written_bytes_per_s > kMaxUncheckedBytesPerS))
    return {};
  return fmt::format(
      "Disk writes: up to {}/s per node, unchecked (--set disk.write_bandwidth=500MB/s checks it)",
      readable_bytes(sized.written_bytes_per_s));
}

/// Says so if a challenge makes a key larger than any of the stored data is.
std::string brief_large_key_line(const ConfigFile& config, const SustainedLoad& design) {
  for (std::size_t i = 0; i < config.points.size(); ++i) {
    const Point& point = config.points[i];
    const JsonValue* flash = value_at(point.config, "/workload/keys/flash/0/share");
    if (flash == nullptr || point.challenge.empty() ||
        without_challenge(point.values) != design.values)
      continue;
    const WorkloadHistory history = build_scenario_workload(config.scenario(i))->history();
    const double share = parse_real(*flash).value.value_or(0);
    if (history.popularity.groups.empty() ||
        share <= 1.001 * history.popularity.groups.front().share_each)
      continue;
    return fmt::format(
        "Large key: \"{0}\" gives one key {1:g}% of the requests, but no extra data; --set "
        "largest.share={1:g}% makes it last",
        point.challenge, 100 * share);
  }
  return {};
}

/// The shares of the CPU time whose costs the user has not stated.
struct DefaultCostShares {
  double of_preset{};
  double of_problem{};  ///< that a built-in problem sets
};

DefaultCostShares default_cost_shares(const SizedCluster& sized, const JsonValue& point_config) {
  const auto time_of = [&](const std::string& cost) {
    return value_at(point_config, fmt::format("{}/{}", kServiceTimesSetting, cost));
  };
  DefaultCostShares shares;
  for (const auto& [cost, share] : sized.cost_shares) {
    const JsonValue* time = time_of(cost);
    if (time == nullptr && cost == "append") time = time_of("put");
    if (time == nullptr) {
      shares.of_preset += share;
    } else if (origin_of(*time).source == ValueSource::problem) {
      shares.of_problem += share;
    }
  }
  return shares;
}

std::string known_error_text(const KnownError& error) {
  if (error.benchmarks == 0) return "They are untested";
  const std::string low = fmt::format("{}x", plain_number(error.min_ratio, 2));
  const std::string high = fmt::format("{}x", plain_number(error.max_ratio, 2));
  return fmt::format("In {}, they gave {} the real CPU time",
                     format_counted_noun(error.benchmarks, "published benchmark"),
                     low == high ? low : low + " to " + high);
}

/// Default costs decide a size that the CPU limits if they make most of its CPU time.
std::string accuracy_line(const SizedCluster& sized, const ClusterConfig& cluster,
                          const JsonValue& point_config) {
  const bool is_limited_by_cpu = sized.limit_kind == SizeLimit::cpu ||
                                 sized.limit == description_of(ResourceKind::core).label();
  if (!is_limited_by_cpu || has_measured_costs(point_config)) return {};
  const DefaultCostShares shares = default_cost_shares(sized, point_config);
  if (shares.of_preset + shares.of_problem <= 0.5) return {};
  const Database& preset = database_presets()[cluster.node.database];
  const bool is_borrowed = !cluster.product->is_generic() && cluster.own_database() == nullptr;
  const bool is_of_preset = shares.of_preset > shares.of_problem;
  return fmt::format(
      "Accuracy: {} service times decide this size. {}; calibrate with --set node_rate=OPS or "
      "`shardsim fit FILE --costs`",
      is_of_preset ? fmt::format("default {}", preset.name) : "assumed",
      known_error_text(is_of_preset && !is_borrowed ? preset.known_error : KnownError{}));
}

}  // namespace

std::vector<std::string> size_caveats(const ConfigFile& config, const SustainedLoad& design) {
  const SizedCluster& sized = design.sized;
  const auto point = std::ranges::find_if(
      config.points, [&](const Point& p) { return without_challenge(p.values) == design.values; });
  SHARDSIM_CHECK(point != config.points.end(), "a sized design is a point of its config");
  const auto scenario =
      config.known_scenario(static_cast<std::size_t>(point - config.points.begin()));
  const ClusterConfig& cluster = scenario->cluster;
  std::vector<std::string> lines{
      nodes_by_resource_line(sized),
      seeds_line(sized),
      few_slots_line(design),
      more_slots_line(design, *cluster.product),
      skipped_challenges_line(sized),
      fullest_node_line(sized, size_units_of(config)),
      compaction_reserve_line(sized, cluster.node.storage),
      resident_memory_line(sized.resident, cluster.node.storage, size_units_of(config)),
      disk_writes_line(sized, cluster.node.storage),
      brief_large_key_line(config, design),
      join_relief_line(design.relief()),
      accuracy_line(sized, cluster, point->config)};
  lines.insert(lines.end() - 1, sized.move_times.begin(), sized.move_times.end());
  std::erase(lines, "");
  return lines;
}

}  // namespace shardsim
