#pragma once

#include <concepts>

#include "models/store/store_config.h"
#include "sim/cluster/system_kind.h"

namespace shardsim {

/// SystemFactory::size() of a table. The memory of a large placement is estimated from two small
/// ones. Throws UsageError where splits would make more partitions than any strategy can have.
SystemSize estimate_store_size(const StoreConfig& store, const ClusterConfig& cluster,
                               const Workload& workload, Duration duration);

/// SystemFactory::foreseen_skew() of a table whose keys are the workload's.
double estimate_store_imbalance(const StoreConfig& store, const ClusterConfig& cluster,
                                const Workload& workload, std::uint64_t seed);

/// The base of the factories of all systems with tables: it reads the `store` section. A system's
/// factory derives from it and builds the system.
class StoreFactory : public SystemFactory {
 public:
  explicit StoreFactory(std::span<const PlacementStrategy* const> placements)
      : store_(placements) {}
  /// Serves as `make` of a SystemKind whose factory derives from this class.
  template <class Factory>
  static std::unique_ptr<SystemFactory> make(std::span<const PlacementStrategy* const> placements) {
    return std::make_unique<Factory>(placements);
  }

  void describe(Fields& f, const ClusterConfig& cluster) override { store_.describe(f, cluster); }
  void set_base_folder(const std::string& folder) override { store_.shards.folder = folder; }
  std::vector<std::string> node_names() const override {
    const std::shared_ptr<const ShardList> list = store_.listed();
    return list == nullptr ? std::vector<std::string>{} : list->nodes;
  }
  std::vector<std::string> objections(const ClusterConfig& cluster) const override {
    return store_.objections(cluster);
  }
  Duration effects_last() const override {
    return store_.mitigations.effects_last().value_or(Duration{0});
  }
  UnmodelledFaults unmodelled() const override { return store_.unmodelled(); }
  std::size_t replicas() const override { return store_.replication.replicas; }
  double copies_of_key(double share) const override {
    return store_.replication.replicas * store_.mitigations.treatment(share).names;
  }
  const PlacementStrategy& placement() const override { return store_.strategy(); }
  /// Earlier versions estimated the load from these.
  std::vector<OperationCost> costs(const ClusterConfig&, const Workload&) const override {
    return {};
  }
  /// The size of a store that has one table with the workload's keys.
  SystemSize size(const ClusterConfig& cluster, const Workload& workload,
                  Duration duration) const override {
    return estimate_store_size(store_, cluster, workload, duration);
  }
  /// Remedies for all stores (other placements, other reads, mitigations), then those of the
  /// system.
  std::vector<Remedy> remedies(const ClusterConfig& cluster) const override;

 protected:
  /// Remedies among the settings that only this system has.
  virtual std::vector<Remedy> own_remedies(const ClusterConfig& cluster) const {
    static_cast<void>(cluster);
    return {};
  }
  /// The rules of a store alone, to which a system adds its own.
  SampleRules store_rules(bool faults) const {
    return {store_needs_every_request(faults), StoreFactory::effects_last()};
  }
  /// Why the store needs every request; empty where samples are enough.
  std::string store_needs_every_request(bool faults) const;
  /// Refuses settings that need to know single keys, for systems whose requests name things that
  /// records belong to. `system` is the system's name, and `records` names what it keeps, as in
  /// "orders". Planners and capacity are refused too, unless the system works with them.
  struct Allowed {
    bool planners{};
    bool capacity{};
  };
  void reject_per_key_settings(Fields& f, std::string_view system, std::string_view records,
                               Allowed allowed) const;

  StoreConfig store_;

  // Compatibility aliases.
  void refuse_what_knows_keys(Fields& f, std::string_view system, std::string_view records,
                              Allowed allowed) const {
    reject_per_key_settings(f, system, records, allowed);
  }
  /// A template, so that `{}` still selects `Allowed`.
  template <std::convertible_to<bool> Flag = bool>
  void refuse_what_knows_keys(Fields& f, std::string_view system, std::string_view records,
                              Flag planners = false) const {
    reject_per_key_settings(f, system, records, Allowed{.planners = static_cast<bool>(planners)});
  }
};

// Compatibility aliases.
inline SystemSize size_of(const StoreConfig& store, const ClusterConfig& cluster,
                          const Workload& workload, Duration duration) {
  return estimate_store_size(store, cluster, workload, duration);
}
inline double skew_of(const StoreConfig& store, const ClusterConfig& cluster,
                      const Workload& workload, std::uint64_t seed) {
  return estimate_store_imbalance(store, cluster, workload, seed);
}

}  // namespace shardsim
