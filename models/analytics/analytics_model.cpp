#include "models/analytics/analytics_model.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "models/analytics/analytics_service.h"
#include "models/analytics/distinct_users.h"
#include "models/analytics/stored_log.h"
#include "models/store/config/store_guarantees.h"
#include "models/store/node_fetch_cache.h"
#include "models/store/operation_rows.h"
#include "models/systems.h"
#include "sim/cluster/read_guarantees.h"
#include "sim/cluster/setting_traits.h"
#include "sim/cluster/stated_assumptions.h"
#include "sim/config/quantities.h"
#include "sim/config/readable.h"

namespace shardsim {

namespace {

class AnalyticsModel final : public ModelByRows<Analytics, AnalyticsConfig>,
                             public ReadGuarantees,
                             public CalibrationUnits,
                             public StatedAssumptions,
                             public DeclaredSettingTraits {
 public:
  using ModelByRows::ModelByRows;

  RecordUnit record_unit() const override {
    return {
        .name = "event", .is_appended = true, .further_write_setting = "/analytics/batched_append"};
  }
  std::vector<std::string> deciding_settings() const override {
    return {fmt::format("analytics.partitions={}", config_.partitions),
            "analytics.pane=" + text_of(config_.pane),
            fmt::format("analytics.pages={}", config_.pages),
            fmt::format("analytics.batch_events={}", config_.batch_events)};
  }
  bool may_cache_reads() const override { return has_cache_tier(store_) || has_node_caches(); }
  bool has_node_caches() const override { return config_.cache > Duration{0}; }
  void describe_store(Fields& settings, const ClusterConfig& cluster) override {
    StoreModel::describe_store(settings, cluster);
    reject_key_layout_settings(settings, "analytics", "events");
  }
  std::vector<DeclaredTable> declared_tables() const override {
    return {{kEventsTable, TableUse::log}, {kDashboardsTable}};
  }
  std::optional<PartitionKeyExtremes> partition_key_extremes(
      const Workload& workload) const override {
    return extremes_of_log(workload, config_, store_.mitigations);
  }
  void describe_section(Fields& settings, const ClusterConfig& cluster) override {
    config_.set_cluster(cluster);
    has_own_log_placement_ |= settings.sets("log_placement");
    settings.add(config_);
    if (config_.write_batch > 1 && operations_.empty())
      operations_ = with_batched_writes(analytics.operations, config_.write_batch);
  }
  std::span<const Operation> configured_operations() const override { return operations_; }
  std::vector<std::string> derived_assumptions(std::uint64_t /*clients*/) const override {
    return {write_batch_text(config_.write_batch, "events")};
  }
  UsualBatch usual_batch() const override {
    // The least that ClickHouse recommends
    // (clickhouse.com/docs/best-practices/selecting-an-insert-strategy).
    if (config_.write_batch > 1) return {};
    return {"/analytics/write_batch", 1000};
  }
  std::vector<AssumedSetting> settings_of_stored_size(bool is_size_stated) const override {
    if (is_size_stated || !config_.retention) return {};
    return {{"/analytics/compression", "uncompressed events"}};
  }
  std::vector<CandidateChange> section_changes(const ClusterConfig& cluster) const override {
    return AnalyticsConfig::candidate_mitigations(cluster);
  }
  std::unique_ptr<Workload> map_workload(std::unique_ptr<Workload> base_workload,
                                         const WorkloadInput& input) const override {
    return std::make_unique<AnalyticsWorkload>(std::move(base_workload), input, config_);
  }

  SystemProperties properties() const override {
    SystemProperties all = StoreModel::properties();
    all.has_bursty_background_work = config_.counting == Counting::combined && !config_.staggered;
    all.failover_time = std::max(all.failover_time, config_.session_timeout);
    // Copysets and planners override the even placement; see Shards::build_placement().
    if (!has_own_log_placement_ && !store_.replication.uses_copysets() &&
        store_.rebalance.planner_kind().plan == nullptr) {
      all.placement_exemption = {
          "the sweep moves only the dashboards, because the log's partitions are placed evenly",
          R"(set /analytics/log_placement to "store" to move the log too, or to "even")"};
    }
    return all;
  }

  SettingTraits setting_traits() const override {
    return {.terms = {{"/analytics/partition_by", "w_choices", "W-Choices"}},
            .inputs_of_assumptions = {"/analytics/write_batch"},
            .stores_by_arrival_rate = true,
            .has_own_stored_sizes = true};
  }
  SampleRules sample_rules(bool has_faults) const override {
    SampleRules rules = store_time_sampling_rules(has_faults);
    rules.effects_last = std::max(rules.effects_last, config_.cache);
    if (config_.counting != Counting::each_event) {
      const Duration late = config_.late_share > 0 ? 2 * config_.late_by : Duration{0};
      const Duration open = config_.pane * std::int64_t{config_.panes_per_window()} +
                            std::max(config_.wait_for_late, late);
      rules.effects_last = std::max(rules.effects_last, open);
      rules.backlog_delay = config_.pane + config_.wait_for_late;
    }
    if (config_.counting == Counting::combined) rules.rhythm = config_.pane;
    if (config_.detects_heavy_clients())
      rules.adapts_in = std::max(rules.adapts_in, EventPartitioner::kHeavyClientInterval);
    if (config_.distinct != Distinct::none) {
      rules.need_all_requests(
          Stretch::whole_run,
          "distinct users are counted over the whole run (/analytics/distinct)");
    }
    if (has_faults) {
      rules.need_all_requests(Stretch::faults,
                              "consumers lose their state in a crash (/events, /faults)");
    }
    return rules;
  }

  SystemSize size(const ClusterConfig& cluster, const Workload& workload,
                  Duration duration) const override {
    SystemSize all = StoreModel::size(cluster, workload, duration);
    const double rate =
        workload.mean_rate().per_second * workload.operation_shares().front() * config_.write_batch;
    all.log_records = rate * seconds(duration);
    // Simulator memory to record an event's partition.
    constexpr double kBytesPerEvent = 16;
    constexpr double kBytesPerPendingEvent = 100;  // simulator memory per event not yet aggregated
    all.memory.push_back(
        {.pointer = "/workload/arrivals/rate",
         .what = fmt::format("{} events", readable_count(all.log_records)),
         .bytes = all.log_records * kBytesPerEvent +
                  rate * seconds(std::min(config_.pane, duration)) * kBytesPerPendingEvent});
    if (config_.cache > Duration{0}) {
      all.memory.push_back(
          {.pointer = "/cluster/nodes",
           .what = fmt::format("caches of {} nodes (/analytics/cache)", cluster.nodes),
           .bytes = NodeFetchCache::memory_bytes(cluster.nodes, config_.cache,
                                                 workload.mean_rate().per_second)});
    }
    if (config_.distinct == Distinct::sketch) {
      all.memory.push_back(
          {.pointer = "/analytics/partitions",
           .what =
               fmt::format("sketches of {} partitions (/analytics/distinct)", config_.partitions),
           .bytes = config_.partitions * static_cast<double>(HyperLogLog::kRegisters)});
    }
    return all;
  }

 private:
  bool has_own_log_placement_{};
  std::vector<Operation> operations_;  ///< empty for unbatched writes
};

}  // namespace

std::unique_ptr<SystemModel> make_analytics_model(const SystemContext& context) {
  return std::make_unique<AnalyticsModel>(context);
}

CapacityUse capacity_of_event(const AnalyticsConfig& config, CapacityUse use) {
  use.accesses = config.write_batch;
  use.by_workload_key = config.partition_by == EventsBy::client && config.salts == 1;
  return use;
}

}  // namespace shardsim
