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

/// A model that builds the system `which` and wraps it.
template <WrapSystem wrap, const SystemKind& which>
class WrappedStoreModel final : public SystemModel, public WorkloadMapping {
 public:
  explicit WrappedStoreModel(const SystemContext& context) : store_(which.make(context)) {}
  void describe_section(Fields& fields, const ClusterConfig& cluster) override {
    store_->describe_section(fields, cluster);
  }
  void describe_store(Fields& fields, const ClusterConfig& cluster) override {
    store_->describe_store(fields, cluster);
  }
  SystemProperties properties() const override { return store_->properties(); }
  std::vector<Problem> validate(const ClusterConfig& cluster) const override {
    return store_->validate(cluster);
  }
  std::vector<Problem> warnings(const Workload&, Duration, bool) const override { return {}; }
  std::unique_ptr<Workload> map_workload(std::unique_ptr<Workload> drawn,
                                         const WorkloadInput& input) const override {
    return part_of_model<WorkloadMapping>(*store_).map_workload(std::move(drawn), input);
  }
  std::unique_ptr<System> build(const SystemInput& input) const override {
    return wrap(store_->build(input), input);
  }

 private:
  std::unique_ptr<SystemModel> store_;
};

/// The registries of the simulator, with the wrapped kv_store as the only system.
template <WrapSystem wrap, const SystemKind& which = kv_store>
const Registries& with_wrapped_store() {
  static const SystemKind kind = [] {
    SystemKind k = which;
    k.make = &make_system_model<WrappedStoreModel<wrap, which>>;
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
