#include "sim/compat/system_factory.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <mutex>

#include "sim/cluster/system.h"
#include "sim/scenario/scenario.h"

namespace shardsim {

namespace {

/// Presents a released SystemFactory as a SystemModel.
class FactoryModel final : public SystemModel,
                           public WorkloadMapping,
                           public InputFiles,
                           public RunEstimates,
                           public SystemAdvice {
 public:
  FactoryModel(std::unique_ptr<SystemFactory> factory, const SystemContext& context)
      : factory_(std::move(factory)), context_(context) {
    factory_->set_base_folder(context.base_folder);
    factory_->set_operations(context.operations);
    factory_->set_planner_plugins(context.planner_plugins);
  }
  const SystemFactory& factory() const { return *factory_; }

  void describe_section(Fields& settings, const ClusterConfig& cluster) override {
    factory_->set_base_folder(context_.base_folder);
    factory_->set_cluster(cluster);
    factory_->describe_own(settings);
  }
  void describe_store(Fields& settings, const ClusterConfig& cluster) override {
    factory_->set_base_folder(context_.base_folder);
    factory_->describe(settings, cluster);
  }
  SystemProperties properties() const override {
    return {.placement = &factory_->placement(),
            .replicas = static_cast<std::uint32_t>(factory_->replicas()),
            .nodes_per_shard = factory_->nodes_per_shard(),
            .has_leaders = factory_->has_leaders(),
            .has_planner = factory_->has_planner(),
            .has_bursty_background_work = factory_->has_bursty_background_work(),
            .unsupported_faults = factory_->unmodelled()};
  }
  std::vector<Problem> validate(const ClusterConfig& cluster) const override {
    return parse_validation_errors(factory_->objections(cluster));
  }
  std::vector<Problem> warnings(const Workload& workload, Duration duration,
                                bool migrates_data) const override {
    return factory_->warnings(workload, duration, migrates_data);
  }
  std::unique_ptr<System> build(const SystemInput& input) const override {
    return factory_->build(input);
  }

  std::unique_ptr<Workload> map_workload(std::unique_ptr<Workload> base_workload,
                                         const WorkloadInput& input) const override {
    return factory_->workload(std::move(base_workload), input);
  }
  std::span<const Operation> configured_operations() const override {
    return factory_->configured_operations();
  }
  std::span<const std::string> column_names() const override {
    return factory_->table_column_names();
  }
  void report_unused_workload_settings(Objections& workload) const override {
    factory_->report_unused_workload_settings(workload);
  }

  std::string content_hash() const override { return factory_->content_hash(); }
  std::optional<std::uint64_t> listed_key_count() const override {
    return factory_->keys_in_files();
  }
  std::vector<std::string> listed_node_names() const override { return factory_->node_names(); }
  const ListedTopology* listed_topology() const override { return factory_->listed_topology(); }
  const ProductBehavior* listed_product() const override { return factory_->product_in_files(); }

  SystemSize size(const ClusterConfig& cluster, const Workload& workload,
                  Duration duration) const override {
    return factory_->size(cluster, workload, duration);
  }
  SampleRules sample_rules(bool has_faults) const override {
    return factory_->sample_rules(has_faults);
  }
  double hot_key_spread(double request_share) const override {
    return factory_->copies_of_key(request_share) / static_cast<double>(factory_->replicas());
  }
  double predicted_imbalance(const ClusterConfig& cluster, const Workload& workload,
                             std::uint64_t seed) const override {
    return factory_->foreseen_skew(cluster, workload, seed);
  }
  std::vector<LimitUse> limit_usage(const Workload& workload) const override {
    return factory_->limit_usage(workload);
  }
  std::vector<CandidateChange> candidate_changes(const ClusterConfig& cluster) const override {
    return factory_->remedies(cluster);
  }

 private:
  std::unique_ptr<SystemFactory> factory_;
  const SystemContext& context_;
};

/// A function pointer has no state, so each SystemKind::make that is converted to one takes a slot.
constinit std::array<MakeSystemModel::Function, 64> converted_makers{};

[[gnu::noinline]] std::unique_ptr<SystemFactory> make_in_slot(
    std::size_t slot, std::span<const PlacementStrategy* const> placements) {
  return MakeSystemModel{converted_makers[slot]}(placements);
}

template <std::size_t Slot>
std::unique_ptr<SystemFactory> slot_function(std::span<const PlacementStrategy* const> placements) {
  return make_in_slot(Slot, placements);
}

template <std::size_t... Slots>
MakeSystemModel::ReleasedFunction function_of_slot(std::size_t slot,
                                                   std::index_sequence<Slots...>) {
  return std::array{&slot_function<Slots>...}[slot];
}

}  // namespace

MakeSystemModel::operator ReleasedFunction() const {
  if (make_ == nullptr) return released_;
  static std::mutex mutex;
  const std::scoped_lock lock{mutex};
  std::size_t slot = 0;
  while (converted_makers.at(slot) != nullptr && converted_makers[slot] != make_) ++slot;
  if (converted_makers[slot] == nullptr) converted_makers[slot] = make_;
  return function_of_slot(slot, std::make_index_sequence<converted_makers.size()>{});
}

std::unique_ptr<System> ModelFactory::build(const SystemInput& input) const {
  return model_.build(input);
}

std::vector<Problem> ModelFactory::warnings(const Workload& workload, Duration duration,
                                            bool run_migrates_data) const {
  std::vector<Problem> all = SystemFactory::warnings(workload, duration, run_migrates_data);
  std::ranges::move(model_.warnings(workload, duration, run_migrates_data),
                    std::back_inserter(all));
  return all;
}

std::unique_ptr<SystemModel> MakeSystemModel::create(const SystemContext& context) const {
  if (make_ != nullptr) return make_(context);
  return std::make_unique<FactoryModel>(released_(context.placements), context);
}

std::unique_ptr<SystemFactory> MakeSystemModel::operator()(
    std::span<const PlacementStrategy* const> placements) const {
  if (released_ != nullptr) return released_(placements);
  return std::make_unique<ModelFactory>(placements, make_);
}

const SystemFactory& Scenario::released_system_factory() const {
  if (const auto* adapter = dynamic_cast<const FactoryModel*>(model_.get())) {
    return adapter->factory();
  }
  static std::mutex mutex;
  const std::scoped_lock lock{mutex};
  if (!factory_view_) factory_view_ = std::make_shared<ModelFactory>(*model_);
  return *factory_view_;
}

}  // namespace shardsim
