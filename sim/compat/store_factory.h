#pragma once

#include <concepts>

#include "models/store/store_model.h"
#include "sim/cluster/system.h"
#include "sim/compat/system_factory.h"
#include "sim/engine/alias.h"

namespace shardsim {

/// The released base class of systems on replicated tables, which StoreModel replaces.
class StoreFactory : public ModelFactory {
  /// Calls the hooks of a StoreFactory, and makes the defaults accessible to it.
  class Hooks final : public StoreModel {
   public:
    using StoreModel::Allowed;
    using StoreModel::reject_per_key_settings;
    using StoreModel::store_;
    using StoreModel::store_time_sampling_rules;
    using StoreModel::StoreModel;
    std::unique_ptr<System> build(const SystemInput& input) const override {
      return owner->build(input);
    }
    std::span<const Operation> operations() const override { return owner->system_operations_; }
    std::vector<CandidateChange> section_changes(const ClusterConfig& cluster) const override {
      return owner->own_remedies(cluster);
    }
    CapacityUse capacity_use(std::size_t operation, const Workload& workload) const override {
      return owner->capacity_use(operation, workload);
    }
    CapacityUse default_capacity_use(std::size_t operation, const Workload& workload) const {
      return StoreModel::capacity_use(operation, workload);
    }
    const StoreFactory* owner{};
  };

 public:
  explicit StoreFactory(std::span<const PlacementStrategy* const> placements)
      : ModelFactory(placements, &make_system_model<Hooks>), store_(store_hooks().store_) {
    store_hooks().owner = this;
  }
  /// Serves as `make` of a SystemKind whose factory derives from this class.
  template <class Factory>
  static std::unique_ptr<SystemFactory> make(std::span<const PlacementStrategy* const> placements) {
    return std::make_unique<Factory>(placements);
  }

  std::unique_ptr<System> build(const SystemInput& input) const override = 0;
  void set_operations(std::span<const Operation> operations_of_system) override {
    system_operations_ = operations_of_system;
  }
  SampleRules sample_rules(bool has_faults) const override {
    // NOLINTNEXTLINE(bugprone-parent-virtual-call): combines the released hooks
    return SystemFactory::sample_rules(has_faults);
  }
  Duration effects_last() const override { return store_time_sampling_rules(false).effects_last; }

 protected:
  /// Candidate changes to system-specific settings.
  virtual std::vector<CandidateChange> own_remedies(const ClusterConfig&) const { return {}; }
  virtual CapacityUse capacity_use(std::size_t operation, const Workload& requests) const {
    return store_hooks().default_capacity_use(operation, requests);
  }
  SampleRules store_time_sampling_rules(bool has_faults) const {
    return store_hooks().store_time_sampling_rules(has_faults);
  }
  std::string describe_why_sampling_is_unsafe(bool has_faults) const {
    return store_time_sampling_rules(has_faults).needs_all;
  }
  using Allowed = Hooks::Allowed;
  void reject_per_key_settings(Fields& settings, std::string_view system, std::string_view records,
                               Allowed allowed) const {
    store_hooks().reject_per_key_settings(settings, system, records, allowed);
  }

  StoreConfig& store_;
  std::span<const Operation> system_operations_;

  SHARDSIM_ALIAS(void refuse_what_knows_keys(Fields& settings, std::string_view system,
                                             std::string_view records, Allowed allowed) const,
                 reject_per_key_settings(settings, system, records, allowed))
  /// A template, so that `{}` still selects `Allowed`.
  template <std::convertible_to<bool> Flag = bool>
  SHARDSIM_ALIAS(void refuse_what_knows_keys(Fields& settings, std::string_view system,
                                             std::string_view records, Flag planners = false) const,
                 reject_per_key_settings(settings, system, records,
                                         Allowed{.planners = static_cast<bool>(planners)}))
  SHARDSIM_ALIAS(SampleRules store_rules(bool faults) const, store_time_sampling_rules(faults))
  SHARDSIM_ALIAS(std::string store_needs_every_request(bool faults) const,
                 describe_why_sampling_is_unsafe(faults))

 private:
  Hooks& store_hooks() const { return static_cast<Hooks&>(adapted_model()); }
};

SHARDSIM_ALIAS(inline SystemSize size_of(const StoreConfig& store, const ClusterConfig& cluster,
                                         const Workload& workload, Duration duration),
               estimate_store_size(store, cluster, workload, duration))
SHARDSIM_ALIAS(inline double skew_of(const StoreConfig& store, const ClusterConfig& cluster,
                                     const Workload& workload, std::uint64_t seed),
               estimate_store_imbalance(store, cluster, workload, seed))

}  // namespace shardsim
