// Goal: systems written against the released SystemFactory give the results that they gave. Method:
// a released factory that only forwards to kv_store must give the results of kv_store itself.
#include "sim/compat/system_factory.h"

#include <gtest/gtest.h>

#include "models/systems.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/built_in.h"

namespace shardsim {
namespace {

class ForwardingFactory final : public SystemFactory {
 public:
  explicit ForwardingFactory(std::span<const PlacementStrategy* const> placements)
      : inner_(kv_store.make(placements)) {}
  void set_operations(std::span<const Operation> all) override { inner_->set_operations(all); }
  void describe(Fields& fields, const ClusterConfig& cluster) override {
    inner_->describe(fields, cluster);
  }
  std::unique_ptr<System> build(const SystemInput& input) const override {
    return inner_->build(input);
  }
  std::vector<std::string> objections(const ClusterConfig& cluster) const override {
    return inner_->objections(cluster);
  }
  std::vector<OperationCost> costs(const ClusterConfig&, const Workload&) const override {
    return {};
  }
  SystemSize size(const ClusterConfig& cluster, const Workload& requests,
                  Duration duration) const override {
    return inner_->size(cluster, requests, duration);
  }
  std::size_t replicas() const override { return inner_->replicas(); }
  const PlacementStrategy& placement() const override { return inner_->placement(); }

 private:
  std::unique_ptr<SystemFactory> inner_;
};

class ReleasedSystemFactory : public testing::Test {
 protected:
  ReleasedSystemFactory() {
    kind_.make =
        [](std::span<const PlacementStrategy* const> placements) -> std::unique_ptr<SystemFactory> {
      return std::make_unique<ForwardingFactory>(placements);
    };
    forwarding_.systems = {&kind_};
  }
  static Scenario scenario_of(const Registries& registries) {
    return config_from_text(R"({"duration": "1s", "store": {"placement": "jump"}})", "c.json",
                            {.set = {"store.replication.replicas=2"}, .seed = {}}, registries)
        .scenario(0);
  }
  SystemKind kind_{kv_store};
  Registries forwarding_{built_in()};
};

TEST_F(ReleasedSystemFactory, ThatForwardsToABuiltInSystemGivesItsMetrics) {
  EXPECT_EQ(run_scenario(scenario_of(forwarding_)).metrics,
            run_scenario(scenario_of(built_in())).metrics);
}

TEST_F(ReleasedSystemFactory, OfAScenarioIsTheUsersOwnOrAViewOfTheModel) {
  const Scenario own = scenario_of(forwarding_);
  EXPECT_NE(dynamic_cast<const ForwardingFactory*>(&own.system_factory()), nullptr);
  const Scenario usual = scenario_of(built_in());
  EXPECT_EQ(usual.system_factory().replicas(), 2U);
  EXPECT_EQ(usual.store().placement().name, "jump");
  EXPECT_EQ(usual.system_factory().remedies(usual.cluster).front().name, "read from a quorum only");
}

TEST(ReleasedSystemKind, MakeWorksAsAFunctionPointer) {
  EXPECT_TRUE(kv_store.make != nullptr);
  EXPECT_TRUE(SystemKind{}.make == nullptr);
  EXPECT_TRUE(!SystemKind{}.make);
  EXPECT_TRUE(kv_store.make != built_in_systems().back()->make);
  std::unique_ptr<SystemFactory> (*const pointer)(std::span<const PlacementStrategy* const>) =
      kv_store.make;
  EXPECT_TRUE(pointer == kv_store.make);
  EXPECT_NE(pointer(built_in().placements), nullptr);
  EXPECT_NE((*kv_store.make)(built_in().placements), nullptr);
}

}  // namespace
}  // namespace shardsim
