#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "sim/cluster/client_config.h"
#include "sim/cluster/cluster_config.h"
#include "sim/cluster/fault_config.h"
#include "sim/cluster/system_kind.h"
#include "sim/config/fields.h"
#include "sim/config/setting_roles.h"
#include "sim/engine/rate_steps.h"
#include "sim/scenario/challenge_config.h"
#include "sim/scenario/recovery_config.h"
#include "sim/scenario/registries.h"

namespace shardsim {

/// The `metrics` section of a config.
struct MetricsConfig {
  /// The length of an interval of the timeline; it doubles if there would be too many intervals.
  Duration interval{1'000'000'000};
  void describe(Fields& f);
};

/// All settings of one run, with the chosen system and workload.
///
/// A scenario is the input of the simulation core: describe() declares its settings,
/// validation_errors() validates them, and run_scenario() (run.h) turns it into metrics. A run
/// either simulates a system in simulated time, or is a study (the system "lab"), which has no
/// clock. For a potentially long run, a short pilot run (pilot.h) estimates the cost. A run that
/// exceeds its event budget is sampled: it simulates short time spans and extrapolates between them
/// (sample_plan.h, sampler.h).
class Scenario {
 public:
  explicit Scenario(const Registries& registries);

  /// Declares every setting of a single run. TopSettings declares those that span several runs.
  void describe(Fields& f);

  /// Describes the settings of all systems at once, for the JSON Schema and for lists of settings.
  static Fields::Describe all_settings(const Registries& registries);
  static SettingRoles setting_roles(const Registries& registries);
  /// The roles of the settings outside the systems' own sections.
  static const SettingRoles& common_setting_roles();

  /// Errors for values that are valid alone but contradict each other.
  std::vector<Problem> validation_errors() const;
  /// The error messages for settings that contradict each other; see validation_errors().
  std::vector<std::string> validation_error_messages() const {
    return problem_messages(validation_errors());
  }

  std::string name;
  std::string question{};
  /// Settings whose warnings are suppressed, because their values are intended.
  std::vector<std::string> accept{};
  std::uint64_t seed{1};
  Duration duration{60'000'000'000};
  Duration warmup{0};
  /// The event budget: a number of simulator events, Fields::kAll for no limit, or Fields::kAuto,
  /// with which a run above kDefaultMaxEvents is sampled if possible.
  std::uint64_t detail{Fields::kAuto};
  static constexpr double kDefaultMaxEvents = 1e9;
  /// The event budget as a number; infinite for Fields::kAll.
  double simulation_event_budget() const;
  ClusterConfig cluster{};
  ClientConfig clients{};
  MetricsConfig metrics{};
  std::vector<EventConfig> events{};
  std::vector<FaultConfig> faults{};
  /// No setting: a trial's full rate and when it begins; see System::fill_caches_at().
  std::optional<RateStep> fills_caches{};
  ChallengeConfig challenge{};
  RecoveryConfig recovery{};
  /// With the default `detail`, a lower threshold for sampling, which never makes a run fail.
  std::optional<std::uint32_t> sample_above{};

  /// Whether the cluster stays the same during the run: no node fails, joins or leaves.
  bool has_static_cluster() const {
    return events.empty() && faults.empty() && !cluster.autoscaling.on;
  }
  /// Whether no data moves either, so that utilization is proportional to the offered rate.
  bool has_static_cluster_and_placement() const {
    return has_static_cluster() && !system_properties().has_planner;
  }
  /// Whether the load is also free of bursts, so that max throughput can be extrapolated from the
  /// mean utilization.
  bool has_steady_state() const {
    return has_static_cluster_and_placement() && !system_properties().has_bursty_background_work;
  }

  /// The study, if the system is "lab", and null otherwise. With a study, system() and
  /// its model must not be used.
  const Study* study() const { return is_study() ? study_.get() : nullptr; }
  const StudyKind& study_kind() const { return *registries_->studies[chosen_study_]; }
  const SystemKind& system() const { return *registries_->systems[system_]; }
  const SystemModel& system_model() const { return *model_; }
  /// Whether an event or a random fault makes a node unreachable.
  bool has_node_failures() const;
  SystemProperties system_properties() const { return model_->properties(); }
  /// An optional part of the model; see system_parts.h.
  template <class Part>
  const Part& system_part() const {
    return part_of_model<Part>(*model_);
  }
  const WorkloadFactory& workload() const { return *workload_; }
  WorkloadFactory& workload() { return *workload_; }
  const Registries& registries() const { return *registries_; }
  /// The operations for which there are separate metrics. A study has none.
  std::span<const Operation> operations() const {
    if (is_study()) return {};
    const std::span<const Operation> configured =
        system_part<WorkloadMapping>().configured_operations();
    return configured.empty() ? context_->operations : configured;
  }
  /// Sets the config's folder, against which relative paths are resolved.
  void set_base_folder(const std::string& folder);
  /// Hash of the names and contents of the input files, and of whether results name their keys. It
  /// is part of the config's hash. Empty if there are no files.
  std::string content_hash() const;

 private:
  bool is_study() const { return system_ == registries_->systems.size(); }
  static void declare_section_roles(Fields& f);
  void create_system_model();
  void describe_product(Fields& f);
  void describe_system(Fields& f);
  void describe_run_length(Fields& f);
  void derive_run_length_from_challenge(Fields& f);
  void describe_system_specific_settings(Fields& f);
  void describe_study_settings(Fields& f);

  const Registries* registries_;
  std::vector<Option> systems_;
  std::size_t system_{};
  std::unique_ptr<SystemContext> context_;  ///< on the heap, since model_ refers to it
  std::unique_ptr<SystemModel> model_;
  std::unique_ptr<WorkloadFactory> workload_;
  std::vector<Option> studies_;
  std::size_t chosen_study_{};
  std::size_t made_study_{};  ///< index of the StudyKind of study_
  std::unique_ptr<Study> study_;
};

}  // namespace shardsim
