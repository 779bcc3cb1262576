#pragma once

#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "models/systems.h"
#include "sim/cluster/system.h"
#include "sim/cluster/system_kind.h"
#include "sim/scenario/registries.h"
#include "tests/support/built_in.h"

namespace shardsim {

/// A function of the test that wraps a system, for example to watch its requests.
using WrapSystem = std::unique_ptr<System> (*)(std::unique_ptr<System> store,
                                               const SystemInput& input);

/// A kind of system that builds the original system and wraps it.
template <WrapSystem wrap>
class WrappedStoreFactory final : public SystemFactory {
 public:
  explicit WrappedStoreFactory(std::unique_ptr<SystemFactory> store) : store_(std::move(store)) {}
  void describe(Fields& fields, const ClusterConfig& cluster) override {
    store_->describe(fields, cluster);
  }
  void describe_own(Fields& fields) override { store_->describe_own(fields); }
  std::unique_ptr<Workload> workload(std::unique_ptr<Workload> drawn,
                                     const WorkloadInput& input) const override {
    return store_->workload(std::move(drawn), input);
  }
  std::unique_ptr<System> build(const SystemInput& input) const override {
    return wrap(store_->build(input), input);
  }
  std::vector<std::string> objections(const ClusterConfig& cluster) const override {
    return store_->objections(cluster);
  }
  std::vector<OperationCost> costs(const ClusterConfig& cluster,
                                   const Workload& workload) const override {
    return store_->costs(cluster, workload);
  }
  SystemSize size(const ClusterConfig& cluster, const Workload& workload,
                  Duration duration) const override {
    return store_->size(cluster, workload, duration);
  }
  UnmodelledFaults unmodelled() const override { return store_->unmodelled(); }
  std::size_t replicas() const override { return store_->replicas(); }
  const PlacementStrategy& placement() const override { return store_->placement(); }

 private:
  std::unique_ptr<SystemFactory> store_;
};

/// The registries of the simulator, with the wrapped kv_store as the only system.
template <WrapSystem wrap, const SystemKind& which = kv_store>
const Registries& with_wrapped_store() {
  static const SystemKind kind = [] {
    SystemKind k = which;
    k.make =
        [](std::span<const PlacementStrategy* const> placements) -> std::unique_ptr<SystemFactory> {
      return std::make_unique<WrappedStoreFactory<wrap>>(which.make(placements));
    };
    return k;
  }();
  static const Registries all = [] {
    Registries r = built_in();
    r.systems = {&kind};
    return r;
  }();
  return all;
}

}  // namespace shardsim
