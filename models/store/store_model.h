#pragma once

#include <functional>

#include "models/store/config/capacity_check.h"
#include "models/store/config/store_config.h"
#include "sim/cluster/system_kind.h"

namespace shardsim {

/// RunEstimates::size() for one table. The memory of a large placement is extrapolated from two
/// small ones. Throws UsageError if splits would exceed the max partition count.
SystemSize estimate_store_size(const StoreConfig& store, const ClusterConfig& cluster,
                               const Workload& workload, Duration duration);

/// RunEstimates::predicted_imbalance() for a table with the workload's keys.
double estimate_store_imbalance(const StoreConfig& store, const ClusterConfig& cluster,
                                const Workload& workload, std::uint64_t seed);

/// The base class of all systems on replicated tables. It reads the `store` section; a derived
/// class builds the system.
class StoreModel : public SystemModel, public InputFiles, public RunEstimates, public SystemAdvice {
 public:
  explicit StoreModel(const SystemContext& context)
      : context_(context), store_(context.placements) {}

  void describe_store(Fields& settings, const ClusterConfig& cluster) override;
  SystemProperties properties() const override;
  std::vector<Problem> validate(const ClusterConfig& cluster) const override;
  /// Warns if the workload exceeds /store/capacity or /store/limits, and of defaults that belong to
  /// another product than the named database. An override should include these warnings.
  std::vector<Problem> warnings(const Workload& workload, Duration duration,
                                bool migrates_data) const override;

  std::vector<std::string> listed_node_names() const override {
    const std::shared_ptr<const ShardList> list = store_.initial_shard_list();
    return list == nullptr ? std::vector<std::string>{} : list->all_node_names();
  }
  double listed_data_bytes() const override {
    const std::shared_ptr<const ShardList> list = store_.initial_shard_list();
    return list == nullptr ? 0 : list->data_bytes;
  }
  bool lists_primaries_with_readable_backups() const override {
    const std::shared_ptr<const ShardList> list = store_.initial_shard_list();
    return list != nullptr && list->product == ListedBy::elasticsearch && list->max_replicas() > 1;
  }
  std::optional<std::uint32_t> least_replicated_listed_node() const override;
  const ListedTopology* listed_topology() const override { return store_.listed_topology(); }
  const ProductBehavior* listed_product() const override { return store_.product_of_shard_list(); }

  /// The size of one table with the workload's keys.
  SystemSize size(const ClusterConfig& cluster, const Workload& workload,
                  Duration duration) const override {
    return estimate_store_size(store_, cluster, workload, duration);
  }
  double hot_key_spread(double request_share) const override {
    return store_.mitigations.estimate_hot_key_spreading(request_share).names;
  }
  std::vector<LimitUse> limit_usage(const Workload& workload) const override {
    return store_.limits.enforced ? usage_of_all_limits(workload) : std::vector<LimitUse>{};
  }
  void correct_read_unit_warning(std::vector<Problem>& findings, const Workload& workload,
                                 Duration duration,
                                 const std::function<double()>& measure_units) const override;
  /// The changes for any store (placement, read routing, mitigations), then the system's own.
  std::vector<CandidateChange> candidate_changes(const ClusterConfig& cluster) const override;

 protected:
  /// The operations of this config.
  virtual std::span<const Operation> operations() const { return context_.operations; }
  /// The tables and global indexes of this config, in the order of Service::add_table().
  /// Configs and results can then name them. By default there are none.
  virtual std::vector<DeclaredTable> declared_tables() const { return {}; }
  /// Whether the placement gets Request::key itself, rather than a partition key derived from it.
  virtual bool places_request_keys() const { return false; }
  /// Whether some table's key begins with the time, so that new records lie beyond all ranges.
  virtual bool has_time_ordered_key() const { return false; }
  /// The largest and hottest partition key, for checking /store/limits; nullopt if unknown. A run
  /// also counts the rates at its tables; see correct_key_rates().
  virtual std::optional<PartitionKeyExtremes> partition_key_extremes(
      const Workload& /*workload*/) const {
    return {};
  }
  /// Candidate changes to the system's own section.
  virtual std::vector<CandidateChange> section_changes(const ClusterConfig& /*cluster*/) const {
    return {};
  }
  /// How an operation uses provisioned capacity. The default fits a system with one table whose
  /// partition key is the workload's key.
  virtual CapacityUse capacity_use(std::size_t operation, const Workload& workload) const;
  /// size() for a system with this many such tables.
  SystemSize size_of_tables(double tables, const ClusterConfig& cluster, const Workload& workload,
                            Duration duration) const;
  /// When the store lets a long run be simulated in samples; a system adds its own rules.
  SampleRules store_time_sampling_rules(bool has_faults) const;
  /// Rejects the key scheme and shard list of `kv_store`, for systems that build their own keys.
  /// `records` names these, as in "orders".
  void reject_key_layout_settings(Fields& settings, std::string_view system,
                                  std::string_view records) const;
  struct Allowed {
    bool planners{};
    bool capacity{};
  };
  /// As reject_key_layout_settings(), and rejects mitigations, for a system without
  /// declared_tables() whose requests address entities with many records. Planners and capacity
  /// limits are rejected too unless `allowed`.
  void reject_per_key_settings(Fields& settings, std::string_view system, std::string_view records,
                               Allowed allowed) const;

  const SystemContext& context_;
  StoreConfig store_;

 private:
  std::vector<CandidateChange> mitigation_changes(const ClusterConfig& cluster) const;
  std::vector<CapacityUse> capacity_uses(const Workload& workload) const;
  std::vector<LimitUse> usage_of_all_limits(const Workload& workload) const;
  std::vector<Problem> limit_warnings(const Workload& workload) const;

  std::uint32_t cluster_nodes_{1};
  Duration hold_down_time_{};
  Duration lock_drain_time_{};
  Duration detection_delay_{};
  std::optional<Problem> region_warning_{};
  std::optional<Problem> chunk_warning_{};
  const Database* named_database_{};  ///< null unless the config names a database and no product
};

/// Serves as SystemKind::make for a system without settings of its own, which is constructed from a
/// StoreConfig and a SystemInput.
template <class StoreSystem>
std::unique_ptr<SystemModel> make_store_model(const SystemContext& context) {
  struct Model final : StoreModel {
    using StoreModel::StoreModel;
    std::unique_ptr<System> build(const SystemInput& input) const override {
      return std::make_unique<StoreSystem>(store_, input);
    }
  };
  return std::make_unique<Model>(context);
}

}  // namespace shardsim
