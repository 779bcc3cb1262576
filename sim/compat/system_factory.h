#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/cluster/system_kind.h"

namespace shardsim {

/// The mean cost of an operation, from which a run's load is estimated before it starts.
struct OperationCost {
  double node_seconds{};  ///< CPU time, summed over all nodes involved
  double nodes{1};        ///< the number of nodes that share that time
  double events{};        ///< approximate number of events that the simulator executes
  double bytes{};         ///< bytes of values that nodes send
  double reads{};         ///< records, or parts of scans, that nodes read
};

/// Compatibility form of a warning; see SystemFactory::warnings().
struct DoubtfulSetting {
  std::string pointer;  ///< such as "/time_series/interval"
  std::string text;     ///< the warning and the suggested value
};

/// The released interface of a system, which SystemModel and its parts replace.
class SystemFactory {
 public:
  virtual ~SystemFactory() = default;
  /// Describes the settings of `store`. `cluster` has been read before, since some defaults depend
  /// on it.
  virtual void describe(Fields& fields, const ClusterConfig& cluster) = 0;
  /// Called before describe_own(), since defaults may depend on the cluster.
  virtual void set_cluster(const ClusterConfig& cluster) { static_cast<void>(cluster); }
  /// Called once after construction, with SystemKind::operations.
  virtual void set_operations(std::span<const Operation> operations_of_system) {
    static_cast<void>(operations_of_system);
  }
  /// Called once after construction, with Registries::planner_plugins.
  virtual void set_planner_plugins(std::span<const Plugin* const> plugins) {
    static_cast<void>(plugins);
  }
  /// Describes the settings of the section that has the system's name, where there is one.
  virtual void describe_own(Fields& system_section_fields) {
    static_cast<void>(system_section_fields);
  }
  /// The operations that the system's section defines, which replace SystemKind::operations; empty
  /// if it defines none. Valid after describe_own().
  virtual std::span<const Operation> configured_operations() const { return {}; }
  /// The column names that the system's section defines; see WorkloadInput::columns.
  virtual std::span<const std::string> table_column_names() const { return {}; }
  /// Reports the settings of the `workload` section that the system ignores.
  virtual void report_unused_workload_settings([[maybe_unused]] Objections& workload) const {}
  /// Sets the folder that relative paths of files start from: that of the config file.
  virtual void set_base_folder(const std::string& folder) { static_cast<void>(folder); }
  /// Names and contents of the files that results depend on; see WorkloadFactory::content_hash().
  virtual std::string content_hash() const { return {}; }
  /// The number of keys in the user's data files; nullopt without such files. It is the default key
  /// count of the workload. Throws UsageError for a malformed file.
  virtual std::optional<std::uint64_t> keys_in_files() const { return {}; }
  /// The names of the first nodes in the user's data files, which events may use; empty without
  /// such files. Throws UsageError for a malformed file.
  virtual std::vector<std::string> node_names() const { return {}; }
  /// The failure domains of those nodes; null without such files or if one is malformed.
  virtual const ListedTopology* listed_topology() const { return nullptr; }
  /// The product that the user's data files come from; null if unknown. It supplies the default of
  /// /cluster/failure_detection.
  virtual const ProductBehavior* product_in_files() const { return nullptr; }
  /// Wraps the config's `workload` to map its requests to the system's own records. The default
  /// returns it unchanged.
  virtual std::unique_ptr<Workload> workload(std::unique_ptr<Workload> base_workload,
                                             const WorkloadInput& /*input*/) const {
    return base_workload;
  }
  /// Creates the system for one run.
  virtual std::unique_ptr<System> build(const SystemInput& input) const = 0;
  /// Validation errors for this cluster, each of the form "/store/…: problem; suggested fix".
  virtual std::vector<std::string> objections(const ClusterConfig& cluster) const = 0;
  /// Warnings about the system's settings for a run of `duration` with this workload.
  /// `run_migrates_data` says whether nodes join or leave in the run.
  virtual std::vector<Problem> warnings(const Workload& workload, Duration duration,
                                        bool run_migrates_data) const {
    std::vector<Problem> all;
    for (const DoubtfulSetting& s : doubts(workload, duration, run_migrates_data)) {
      all.push_back({Problem::Kind::warning, s.pointer, s.text});
    }
    return all;
  }
  /// Compatibility hook; new systems override warnings().
  virtual std::vector<DoubtfulSetting> doubts([[maybe_unused]] const Workload& workload,
                                              [[maybe_unused]] Duration duration,
                                              [[maybe_unused]] bool data_moves) const {
    return {};
  }
  /// The estimated mean resource use (CPU time, events, bytes) of each operation.
  virtual std::vector<OperationCost> costs(const ClusterConfig& cluster,
                                           const Workload& workload) const = 0;
  /// Fault types that the system does not model; configs that use them are rejected.
  virtual UnmodelledFaults unmodelled() const { return {}; }
  /// The system's constraints on sampling. `has_faults` says whether the run has node or network
  /// faults.
  virtual SampleRules sample_rules(bool has_faults) const {
    return {needs_every_request(has_faults), effects_last(), rhythm()};
  }
  // Compatibility hooks, one for each member of SampleRules.
  virtual std::string needs_every_request([[maybe_unused]] bool has_faults) const {
    return "this system can't be sampled yet (/system)";
  }
  virtual Duration effects_last() const { return Duration{0}; }
  virtual Duration rhythm() const { return Duration{0}; }

  /// The replication factor.
  virtual std::size_t replicas() const = 0;
  /// Above 1, each shard is a replica set of this many nodes, which join and leave together.
  virtual std::uint32_t nodes_per_shard() const { return 1; }
  /// The design's expected value for each limit that is enforced.
  virtual std::vector<LimitUse> limit_usage([[maybe_unused]] const Workload& workload) const {
    return {};
  }
  /// Whether each partition has a leader; see System::leader_of_first_key().
  virtual bool has_leaders() const { return false; }
  /// Whether a planner may move, split or merge partitions without a change of membership.
  virtual bool has_planner() const { return false; }
  /// Whether background work arrives in synchronized bursts. These can overflow queues at any mean
  /// utilization, so max throughput is not extrapolated.
  virtual bool has_bursty_background_work() const { return false; }
  /// How many nodes serve a key that receives this share of all requests. May exceed the cluster
  /// size, and is infinite if something other than nodes, such as a cache, can answer.
  virtual double copies_of_key(double key_request_share) const {
    static_cast<void>(key_request_share);
    return static_cast<double>(replicas());
  }
  /// The chosen placement strategy.
  virtual const PlacementStrategy& placement() const = 0;
  /// The approximate size at the end of a run of `duration`. Throws UsageError for settings that
  /// contradict this workload.
  virtual SystemSize size(const ClusterConfig& cluster, const Workload& workload,
                          Duration duration) const = 0;
  /// Candidate changes that may help in this cluster. The caller filters out those that are invalid
  /// for the config or already applied.
  virtual std::vector<CandidateChange> remedies(const ClusterConfig& cluster) const {
    static_cast<void>(cluster);
    return {};
  }
  /// The predicted load imbalance (max/mean) from placement and key popularity alone. Much faster
  /// than a run, and close to the result of a run with `seed`. NaN if unknown.
  virtual double foreseen_skew([[maybe_unused]] const ClusterConfig& cluster,
                               [[maybe_unused]] const Workload& workload,
                               [[maybe_unused]] std::uint64_t seed) const {
    return std::numeric_limits<double>::quiet_NaN();
  }
};

/// Presents a SystemModel as a SystemFactory.
class ModelFactory : public SystemFactory {
 public:
  /// Owns the model that `make` creates.
  template <class Make>
  ModelFactory(std::span<const PlacementStrategy* const> placements, const Make& make)
      : context_{.placements = placements}, owned_(make(context_)), model_(*owned_) {}
  /// A view of `model`, which must outlive it.
  explicit ModelFactory(SystemModel& model) : model_(model) {}

  void set_cluster(const ClusterConfig& cluster) override { cluster_ = cluster; }
  void set_operations(std::span<const Operation> operations) override {
    context_.operations = operations;
  }
  void set_planner_plugins(std::span<const Plugin* const> plugins) override {
    context_.planner_plugins = plugins;
  }
  void set_base_folder(const std::string& folder) override { context_.base_folder = folder; }
  void describe(Fields& fields, const ClusterConfig& cluster) override {
    model_.describe_store(fields, cluster);
  }
  void describe_own(Fields& fields) override { model_.describe_section(fields, cluster_); }
  std::unique_ptr<System> build(const SystemInput& input) const override;
  std::vector<std::string> objections(const ClusterConfig& cluster) const override {
    return problem_messages(model_.validate(cluster));
  }
  /// Starts with the doubts() of a derived class.
  std::vector<Problem> warnings(const Workload& workload, Duration duration,
                                bool run_migrates_data) const override;
  std::vector<OperationCost> costs(const ClusterConfig&, const Workload&) const override {
    return {};
  }

  UnmodelledFaults unmodelled() const override { return model_.properties().unsupported_faults; }
  std::size_t replicas() const override { return model_.properties().replicas; }
  std::uint32_t nodes_per_shard() const override { return model_.properties().nodes_per_shard; }
  bool has_leaders() const override { return model_.properties().has_leaders; }
  bool has_planner() const override { return model_.properties().has_planner; }
  bool has_bursty_background_work() const override {
    return model_.properties().has_bursty_background_work;
  }
  const PlacementStrategy& placement() const override { return *model_.properties().placement; }

  std::unique_ptr<Workload> workload(std::unique_ptr<Workload> base_workload,
                                     const WorkloadInput& input) const override {
    return model_part<WorkloadMapping>().map_workload(std::move(base_workload), input);
  }
  std::span<const Operation> configured_operations() const override {
    return model_part<WorkloadMapping>().configured_operations();
  }
  std::span<const std::string> table_column_names() const override {
    return model_part<WorkloadMapping>().column_names();
  }
  void report_unused_workload_settings(Objections& section) const override {
    model_part<WorkloadMapping>().report_unused_workload_settings(section);
  }

  std::string content_hash() const override { return model_part<InputFiles>().content_hash(); }
  std::optional<std::uint64_t> keys_in_files() const override {
    return model_part<InputFiles>().listed_key_count();
  }
  std::vector<std::string> node_names() const override {
    return model_part<InputFiles>().listed_node_names();
  }
  const ListedTopology* listed_topology() const override {
    return model_part<InputFiles>().listed_topology();
  }
  const ProductBehavior* product_in_files() const override {
    return model_part<InputFiles>().listed_product();
  }

  SystemSize size(const ClusterConfig& cluster, const Workload& requests,
                  Duration duration) const override {
    return model_part<RunEstimates>().size(cluster, requests, duration);
  }
  SampleRules sample_rules(bool has_faults) const override {
    return model_part<RunEstimates>().sample_rules(has_faults);
  }
  double copies_of_key(double key_request_share) const override {
    return model_.properties().replicas *
           model_part<RunEstimates>().hot_key_spread(key_request_share);
  }
  double foreseen_skew(const ClusterConfig& cluster, const Workload& requests,
                       std::uint64_t seed) const override {
    return model_part<RunEstimates>().predicted_imbalance(cluster, requests, seed);
  }
  std::vector<LimitUse> limit_usage(const Workload& requests) const override {
    return model_part<RunEstimates>().limit_usage(requests);
  }
  std::vector<CandidateChange> remedies(const ClusterConfig& cluster) const override {
    return model_part<SystemAdvice>().candidate_changes(cluster);
  }

 protected:
  SystemModel& adapted_model() const { return model_; }

 private:
  template <class Part>
  const Part& model_part() const {
    return part_of_model<Part>(model_);
  }

  SystemContext context_{};
  ClusterConfig cluster_{};
  std::unique_ptr<SystemModel> owned_{};
  SystemModel& model_;
};

}  // namespace shardsim
