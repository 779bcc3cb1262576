#include "models/time_series/time_series_model.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "models/store/config/store_guarantees.h"
#include "models/store/operation_rows.h"
#include "models/systems.h"
#include "models/time_series/time_series_service.h"
#include "sim/cluster/declared_time_scales.h"
#include "sim/cluster/read_guarantees.h"
#include "sim/cluster/setting_traits.h"
#include "sim/cluster/stated_assumptions.h"
#include "sim/config/readable.h"

namespace shardsim {

namespace {

class TimeSeriesModel final : public ModelByRows<TimeSeries, TimeSeriesConfig>,
                              public StatedAssumptions,
                              public ReadGuarantees,
                              public CalibrationUnits,
                              public DeclaredTimeScales,
                              public DeclaredSettingTraits {
 public:
  using ModelByRows::ModelByRows;

  RecordUnit record_unit() const override {
    return {.name = "point", .size_in_value = TimeSeriesConfig::kPoint};
  }
  double records_per_seek(std::string_view operation) const override {
    if (operation != "dashboard") return 0;
    return static_cast<double>(TimeSeriesConfig::point_count(config_.recent, config_.interval));
  }
  bool may_cache_reads() const override { return has_cache_tier(store_); }
  bool guarantees_fresh_reads() const override {
    return serves_only_fresh_reads(store_) && config_.roll_ups.empty();
  }
  void describe_section(Fields& settings, const ClusterConfig& cluster) override {
    config_.auto_salts.set(4 * cluster.nodes);
    if (!std::exchange(has_defaults_, true) &&
        database_presets()[cluster.node.database].space.stores_rows_uncompressed)
      config_.compression = 1;
    settings.add(config_);
    if (config_.devices_per_write() > 1 && operations_.empty())
      operations_ = with_batched_writes(time_series.operations, config_.write_batch);
  }
  std::vector<std::string> derived_assumptions(std::uint64_t /*devices*/) const override {
    std::vector<std::string> all{write_batch_text(config_.devices_per_write(), "reports")};
    const std::string_view usual =
        config_.preset == 0 ? "" : time_series_presets()[config_.preset - 1].client_batches;
    if (config_.devices_per_write() == 1 && !usual.empty())
      all[0] += fmt::format(" although {}", usual);
    if (config_.series_per_core > 0)
      all.push_back(
          fmt::format("a busy core per {} active series", readable_count(config_.series_per_core)));
    return all;
  }
  UsualBatch usual_batch() const override {
    // The 2,000 samples of a remote write (Prometheus's DefaultQueueConfig), at ten per report.
    if (config_.devices_per_write() > 1) return {};
    return {"/time_series/write_batch", 200};
  }
  void describe_store(Fields& settings, const ClusterConfig& cluster) override {
    store_.rebalance.stays_by_default =
        config_.preset != 0 && time_series_presets()[config_.preset - 1].joins_move_nothing;
    StoreModel::describe_store(settings, cluster);
    reject_key_layout_settings(settings, "time_series", "points");
    if (config_.new_windows == NewWindows::hashed) return;
    static constexpr const char* kWhy =
        "new windows are placed on the emptiest nodes (/time_series/new_windows)";
    if (store_.rebalance.split.on || store_.rebalance.merge.on) {
      settings.objection(
          store_.rebalance.split.on ? "rebalance/split" : "rebalance/merge",
          fmt::format("{}, with a fixed number of partitions (/time_series/salts); leave it out",
                      kWhy));
    }
    if (store_.replication.uses_copysets() || store_.replication.nodes_per_shard() > 1) {
      settings.objection("replication/replica_sets", fmt::format("{}; \"any\"", kWhy));
    }
  }
  std::vector<CandidateChange> section_changes(const ClusterConfig& /*cluster*/) const override {
    return TimeSeriesConfig::candidate_mitigations();
  }
  std::span<const Operation> configured_operations() const override { return operations_; }
  std::vector<Problem> notes_on_node_failures(const Workload& workload) const override {
    return config_.notes_on_node_failures(workload);
  }
  std::unique_ptr<Workload> map_workload(std::unique_ptr<Workload> base_workload,
                                         const WorkloadInput& input) const override {
    return std::make_unique<TimeSeriesWorkload>(std::move(base_workload), input, config_);
  }

  void add_time_scales(TimeScales& scales) const override {
    if (config_.roll_over.on)
      scales.changes.push_back({.setting = "/time_series/roll_over/at",
                                .at = config_.roll_over.at,
                                .lasts = Duration{0},
                                .name = "new window"});
    if (config_.merges_late_points())
      scales.backlog_delay = std::max(scales.backlog_delay, config_.merge_after);
  }
  SettingTraits setting_traits() const override {
    return {.timed_sections = {{"/time_series/roll_over"}},
            .timed_settings = {{"/time_series/roll_over", "/time_series/roll_over/at"}},
            .inputs_of_assumptions = {"/time_series/write_batch", "/time_series/write_devices",
                                      "/time_series/series_per_core"},
            .has_lists_per_key = true,
            .has_own_stored_sizes = true};
  }
  std::vector<AssumedSetting> settings_of_stored_size(bool /*is_size_stated*/) const override {
    return {{"/time_series/compression", "{}x compression"}};
  }
  SampleRules sample_rules(bool has_faults) const override {
    SampleRules rules = store_time_sampling_rules(has_faults);
    if (!config_.has_sealed_blocks()) {
      rules.need_all_requests(Stretch::whole_run,
                              "expired points are purged continuously (/time_series/blocks)");
      // Long enough for a growing lag of the purge to show.
      rules.effects_last = std::max<Duration>(rules.effects_last, 1s);
    }
    if (config_.series_per_core > 0)
      rules.need_all_requests(
          Stretch::whole_run,
          "active series take CPU time continuously (/time_series/series_per_core)");
    if (config_.late_share > 0) {
      rules.need_all_requests(Stretch::whole_run,
                              "late points are merged later (/time_series/late_share)");
    }
    if (config_.is_partitioned_by_window()) {
      rules.need_all_requests(
          Stretch::whole_run,
          "each device's first write in a window counts (/time_series/partition_by)");
    }
    return rules;
  }
  std::vector<Problem> warnings(const Workload& workload, Duration duration,
                                bool migrates_data) const override {
    std::vector<Problem> all = StoreModel::warnings(workload, duration, migrates_data);
    for (Problem& p : config_.warnings(workload, duration, migrates_data))
      all.push_back(std::move(p));
    return all;
  }

 protected:
  bool has_time_ordered_key() const override {
    return config_.partition_by == PointsBy::window && (!config_.fixed_salts || config_.salts == 1);
  }
  std::vector<DeclaredTable> declared_tables() const override { return {{kPointsTable}}; }
  /// Sizes only.
  std::optional<PartitionKeyExtremes> partition_key_extremes(
      const Workload& workload) const override {
    const PointLayout layout{config_};
    const PointsAtStart points{workload, config_, layout, store_.mitigations};
    return PartitionKeyExtremes{.largest_bytes = points.largest_partition_bytes(),
                                .table_bytes = points.table_bytes()};
  }

 private:
  bool has_defaults_{};
  std::vector<Operation> operations_;  ///< empty for unbatched writes
};

}  // namespace

std::unique_ptr<SystemModel> make_time_series_model(const SystemContext& context) {
  return std::make_unique<TimeSeriesModel>(context);
}

CapacityUse capacity_of_point_access(const TimeSeriesConfig& config, CapacityUse use) {
  use.by_workload_key = config.partition_by != PointsBy::window && config.salts == 1;
  return use;
}

CapacityUse capacity_of_point_write(const TimeSeriesConfig& config, CapacityUse use) {
  use.accesses = config.devices_per_write();
  return capacity_of_point_access(config, use);
}

CapacityUse capacity_of_point_read(const TimeSeriesConfig& config, CapacityUse use) {
  use.size = TimeSeriesConfig::kPoint;
  return capacity_of_point_access(config, use);
}

}  // namespace shardsim
