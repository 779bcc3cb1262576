// Measures the ScalingOptions.
#include "advisor/today/scaling_options.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "advisor/comparison/compared_plans.h"
#include "advisor/comparison/plan_choices.h"
#include "advisor/today/unsharded_server.h"
#include "sim/cluster/schema_facts.h"
#include "sim/config/config_writer.h"
#include "sim/config/quantities.h"
#include "sim/products/products.h"
#include "sim/scenario/version.h"
#include "sim/tools/output/sweep_document.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/runs/stored_results.h"
#include "sim/tools/search/find_limit.h"
#include "sim/tools/search/max_rate.h"

namespace shardsim {

namespace {

constexpr std::string_view kShardCpu = "busiest shard";

std::optional<double> number_setting(const JsonValue& config, std::string_view pointer) {
  const JsonValue* value = value_at(config, pointer);
  return value == nullptr || value->is_null() ? std::nullopt : parse_real(*value).value;
}

std::string name_of_bottleneck(const RequestDemand& demand, std::string_view cpu,
                               std::string_view routers, bool locks_tables) {
  switch (demand.bottleneck().kind) {
    case ResourceKind::cpu:
    case ResourceKind::core:
      return std::string{cpu};
    case ResourceKind::routers:
      return std::string{routers};
    case ResourceKind::caches:
      return "caches";
    case ResourceKind::row_lock:
      return locks_tables ? "a row or table lock" : "a row lock";
    case ResourceKind::disk:
    case ResourceKind::disk_writes:
      return "disk";
    case ResourceKind::outbound:
    case ResourceKind::inbound:
      return "network";
    default:
      return "a quota";
  }
}

class ScalingMeter {
 public:
  ScalingMeter(const RankedSweep& ranked, const std::string& folder)
      : file_(ranked.config),
        design_(design_of_chosen_plan(ranked)),
        runs_(ranked.ranking.points[design_]),
        point_(ranked.sweep_point_of_design(design_)),
        scenario_(file_.known_scenario(static_cast<std::size_t>(&point_ - file_.points.data()))),
        cluster_(scenario_->cluster),
        plan_(sharding_plan_of(*scenario_).value()),
        nodes_per_shard_(scenario_->system_properties().nodes_per_shard),
        shards_(cluster_.nodes / nodes_per_shard_),
        metrics_(nlohmann::ordered_json::parse(
            read_result_file_json_member(std::filesystem::path{folder} / runs_.runs[0]->file,
                                         "metrics"),
            nullptr, false)) {}

  ScalingOptions measure() && {
    options_.product = cluster_.product->name;
    options_.has_measured_overheads = cluster_.product->sql_overheads != nullptr;
    options_.calls_per_s = number_setting(point_.config, "/table/today/calls_per_s");
    if (options_.calls_per_s)
      options_.growth_per_year = number_setting(point_.config, "/table/today/growth_per_year");
    options_.has_measured_costs = has_measured_costs(point_.config);
    options_.scale = number_setting(point_.config, "/table/scale").value_or(1);
    options_.cost_factor = number_setting(point_.config, "/table/costs/factor").value_or(1);
    options_.standbys = nodes_per_shard_ - 1;
    add_unsharded_options();
    const JsonValue scalable = add_sharded_options();
    options_.shards_to_beat_today = find_shards_to_beat_today(scalable);
    describe_largest_value();
    return std::move(options_);
  }

 private:
  bool router_is_server() const { return cluster_.product->router_is_server; }
  const char* shard_noun() const {
    return nodes_per_shard_ > 1 || router_is_server() ? "shard" : "node";
  }
  /// NaN if the plan's first result lacks it.
  double metric(const char* pointer) const {
    const nlohmann::ordered_json::json_pointer at{pointer};
    return metrics_.is_object() && metrics_.contains(at) && metrics_[at].is_number()
               ? metrics_[at].get<double>()
               : NAN;
  }
  SearchedDesign design_of(const JsonValue& config) const { return {file_, config}; }
  ScalingOption option_of(std::string name, const MeasuredThroughput& measured,
                          std::string_view cpu, std::string_view routers = "routers") const {
    const bool locks_tables =
        cpu == kShardCpu && !scenario_->system_part<SchemaFacts>().table_lock_advice().empty();
    return {.name = std::move(name),
            .max_throughput = measured.rate,
            .bottleneck = name_of_bottleneck(measured.demand, cpu, routers, locks_tables),
            .is_confirmed = measured.basis != MeasuredThroughput::Basis::estimate};
  }

  ScalingOption measure_server(std::string name, const UnshardedServer& server) {
    const MeasuredThroughput measured =
        measure_max_throughput(design_of(unsharded_config(point_.config, server)), 0);
    if (options_.today.name.empty()) name_costliest_call(measured.demand);
    ScalingOption option = option_of(std::move(name), measured, "CPU");
    option.total_cores = static_cast<double>(server.cores) * (server.standbys + 1);
    for (const PlannedTable& table : plan_.tables) option.bytes_per_node += table.bytes;
    return option;
  }

  void add_unsharded_options() {
    const auto cores = static_cast<std::uint32_t>(
        number_setting(point_.config, "/table/today/cores").value_or(cluster_.node.servers));
    const std::uint32_t standbys = options_.standbys;
    const std::uint32_t replicas = standbys > 0 ? standbys : 2;
    options_.today = measure_server("today's server", {cores, standbys});
    options_.upgrades.push_back(measure_server("twice the cores", {2 * cores, standbys}));
    options_.upgrades.push_back(
        measure_server(format_counted_noun(replicas, "read replica"), {cores, replicas, true}));
  }

  /// Names a call only if it takes much of the time, and far more than its share of the calls.
  void name_costliest_call(const RequestDemand& demand) {
    constexpr double kNotableShare = 0.25;
    constexpr double kNotableFactor = 3;
    const auto& parts_s = demand.resources[ResourceKind::cpu].by_operation_s;
    double all_s = 0;
    for (const auto& part : parts_s) all_s += part.second;
    for (const auto& [name, part_s] : parts_s) {
      const double share = part_s / all_s;
      const auto call = std::ranges::find(plan_.calls, name, &PlannedCall::name);
      if (call == plan_.calls.end() ||
          share < std::max({kNotableShare, kNotableFactor * call->share, options_.costliest_share}))
        continue;
      options_.costliest_share = share;
      options_.costliest_call = name;
      options_.costliest_sql = call->sql;
    }
  }

  void add_sharded_option(ScalingOption option, double router_cores, double router_standbys) {
    option.name = format_counted_noun(shards_, shard_noun()) + option.name;
    option.router_cores = router_cores;
    option.total_cores = point_.cores + router_cores * (1 + router_standbys);
    option.bytes_per_node = metric("/hotspot/storage/mean");
    options_.sharded.push_back(std::move(option));
  }

  /// Returns the config of the first option, on which the verdict rests.
  JsonValue add_sharded_options() {
    JsonValue config = point_.config;
    const RoutersConfig& routers = cluster_.routers;
    if (!router_is_server()) {
      const std::shared_ptr<const MeasuredThroughput>& known = runs_.runs[0]->throughput;
      ScalingOption option =
          option_of("", known ? *known : measure_max_throughput(design_of(config), 0), kShardCpu);
      if (known) option.max_throughput = runs_.mean(kMaxThroughput);
      const double needed =
          std::ceil(1e-6 * metric("/routers/cpu_per_request_us") * option.max_throughput);
      add_sharded_option(std::move(option),
                         routers.is_on() && routers.count ? 1.0 * *routers.count * routers.cores
                         : needed > 0                     ? needed
                                                          : 0,
                         0);
      remove_setting(config, "/cluster/routers/count");
      return config;
    }
    const std::uint32_t count = routers.count.value_or(1);
    const std::uint32_t cores = routers.count ? routers.cores : cluster_.node.servers;
    set_value(config, "/cluster/routers/enabled", JsonValue::of_bool(true));
    set_value(config, "/cluster/routers/count", json_number(count));
    set_value(config, "/cluster/routers/cores", json_number(cores));
    add_sharded_option(
        option_of(", " + format_counted_noun(count, "coordinator"),
                  measure_max_throughput(design_of(config), 0), kShardCpu, "coordinator"),
        1.0 * count * cores, options_.standbys);
    // The cluster keeps its coordinator, for DDL.
    JsonValue without_routers = config;
    set_value(without_routers, "/cluster/routers/enabled", JsonValue::of_bool(false));
    ScalingOption via_workers = option_of(
        ", via workers", measure_max_throughput(design_of(without_routers), 0), kShardCpu);
    via_workers.why_ignored =
        "workers lack the local tables and refuse integer sequences, which the work list does not "
        "cover";
    add_sharded_option(std::move(via_workers), cores, options_.standbys);
    return config;
  }

  SearchedDesign design_with_shards(JsonValue config, double shards) const {
    set_value(config, "/cluster/nodes", json_number(shards * nodes_per_shard_));
    if (number_setting(config, kSlotsSetting).value_or(HUGE_VAL) < shards)
      set_value(config, kSlotsSetting, json_number(shards));
    return design_of(config);
  }

  /// The estimated size, or else one a quarter larger, if a run confirms it; otherwise 0.
  std::uint32_t find_shards_to_beat_today(const JsonValue& config) const {
    const double needed = kMarginToBeat * options_.today.max_throughput;
    const std::uint32_t estimate = estimate_shards_to_beat_today(config);
    if (estimate == 0 || estimate == shards_) return estimate;
    for (const std::uint32_t shards : {estimate, estimate + (estimate + 3) / 4}) {
      if (shards == shards_ && options_.sharded.front().max_throughput > needed) return shards;
      const SearchedDesign design = design_with_shards(config, shards);
      if (DesignTrials{design, terms_of_load_alone()}.run({.rate = needed}, {}).passes())
        return shards;
    }
    return options_.sharded.front().max_throughput > needed ? shards_ : 0;
  }

  /// The fewest shards whose demand allows the throughput that beats today's; 0 if there are none.
  std::uint32_t estimate_shards_to_beat_today(const JsonValue& config) const {
    constexpr double kTolerance = 0.1;
    const double needed = kMarginToBeat * options_.today.max_throughput;
    const double measured = options_.sharded.front().max_throughput;
    if (!(needed > 0 && measured > 0)) return 0;
    AxisOutcomes trials{[&](const TrialRequest& request) {
      double rate = measured;
      if (request.value != shards_) {
        const SearchedDesign design = design_with_shards(config, request.value);
        rate = kJustBelowBound * design.bound(design.rough_demand());
      }
      LoadOutcome trial{.load = request.value, .failure = rate > needed ? "" : "it is too slow"};
      trial.needs.demand[ResourceKind::cpu] = needed / rate;
      return trial;
    }};
    const double fewest = nodes_per_shard_ > 1
                              ? 1
                              : number_setting(config, "/store/replication/replicas")
                                    .value_or(router_is_server() ? 1 : 3);
    SearchAxis axis = count_axis(fewest, std::max(shards_, kMaxShardsToBeatToday), 1, kTolerance);
    axis.last_resort = kMaxShardsToBeatToday;
    start_axis_at(axis, shards_);
    const std::optional<LoadOutcome> passed = find_limit(axis, {}, {0}, trials).passed;
    return passed ? static_cast<std::uint32_t>(passed->load) : 0;
  }

  void describe_largest_value() {
    const PlannedTable* largest = nullptr;
    double distributed_bytes = 0;
    double top_value_bytes = 0;
    for (const PlannedTable& table : plan_.tables) {
      if (table.role != TableRole::distributed) continue;
      distributed_bytes += table.bytes;
      if (table.family != 0) continue;
      top_value_bytes += table.top_key_share * table.bytes;
      if (largest == nullptr || table.bytes > largest->bytes) largest = &table;
    }
    // The run's largest partition may be smaller through a split, or be the single-shard tables.
    const double share =
        std::min(metric("/table/largest_partition_bytes"), top_value_bytes) / distributed_bytes;
    const std::shared_ptr<const MeasuredThroughput>& known = runs_.runs[0]->throughput;
    if (largest == nullptr || !(share > 0) || !known) return;
    options_.largest_key = largest->key_text();
    options_.largest_share = std::min(share, 1.0);
    const double all_shards_s = known->demand.resources[ResourceKind::cpu].mean_s * shards_;
    options_.limit_by_largest = 1 / (all_shards_s * options_.largest_share);
  }

  const ConfigFile& file_;
  std::size_t design_;
  const PointRuns& runs_;
  const Point& point_;
  std::shared_ptr<const Scenario> scenario_;
  const ClusterConfig& cluster_;
  ShardingPlan plan_;
  std::uint32_t nodes_per_shard_;
  std::uint32_t shards_;
  nlohmann::ordered_json metrics_;
  ScalingOptions options_;
};

/// A sweep without designs ranks all its conditions in one group.
bool varies_conditions(const Ranking& ranking) {
  return ranking.conditions_only && ranking.points.size() > 1;
}

}  // namespace

std::string scaling_options_id(const RankedSweep& ranked) {
  const Ranking& ranking = ranked.ranking;
  if (ranking.groups.size() != 1 || varies_conditions(ranking) || !ranked.config.answer.empty())
    return {};
  const std::size_t design = design_of_chosen_plan(ranked);
  const Point& point = ranked.sweep_point_of_design(design);
  const JsonValue* name = point.config.find("product");
  const DatabaseProduct* product = name == nullptr ? nullptr : find_product(name->text);
  const JsonValue* compare = value_at(point.config, "/table/today/compare");
  if (!has_several_tables(point.config) || !point.stationary || point.closed_loop ||
      product == nullptr || product->is_generic() || product->is_unsharded ||
      (compare != nullptr && !compare->boolean))
    return {};
  const std::vector<const RunRecord*>& runs = ranking.points[design].runs;
  return fmt::format("{}-{}-{}", runs[0]->config_hash, runs.size(), kModelVersion);
}

ScalingOptions measure_scaling_options(const RankedSweep& ranked, const std::string& folder) {
  return ScalingMeter{ranked, folder}.measure();
}

}  // namespace shardsim
