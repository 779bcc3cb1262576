#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "sim/cluster/placement.h"
#include "sim/cluster/system_kind.h"
#include "sim/cluster/workload.h"
#include "sim/metrics/metric_names.h"
#include "sim/records/file_profile.h"
#include "sim/scenario/study.h"

namespace shardsim {

/// A workload building block, as `list workloads` and `explain` describe it: a key distribution, an
/// arrival process, a preset or a profile.
struct WorkloadPart {
  std::string_view name;
  std::string_view kind;  ///< "keys", "arrivals", "preset", "profile"
  std::string_view summary;
  std::string_view theory;
  std::string_view source;
};

/// All systems, placement strategies, workloads and studies that a config can name. main.cpp adds
/// those that are built in. Another program may add its own before it calls run_command().
struct Registries {
  std::vector<const PlacementStrategy*> placements;
  std::vector<const SystemKind*> systems;
  std::vector<WorkloadPart> workload_parts;
  std::unique_ptr<WorkloadFactory> (*make_workload)(){};
  /// The available studies. If empty, configs can't choose the system "lab".
  std::vector<const StudyKind*> studies{};
  /// Analyzes a user's data file for `fit`. Throws UsageError and RunError. If null, the `fit`
  /// command is unavailable.
  FileProfile (*look_at_file)(const ProfileRequest& request){};
  /// Rebalancing planners that configs can name besides the built-in ones; see plugin.h.
  std::vector<const Plugin*> planner_plugins{};
  /// Receives the names of the keys that runs read from files. If null, the names are dropped.
  KeyNames* key_names{};
};

/// The metrics of a lab study (a scenario without simulated time).
std::vector<MetricName> metric_names(const Registries& registries, const StudyKind& study);
/// The metrics of a system: the common metrics, then the system-specific ones.
std::vector<MetricName> metric_names(const SystemKind& system);
/// The system-specific metrics. A result stores them in an object named after the system.
std::vector<MetricName> system_specific_metric_names(const SystemKind& system);
/// All metrics that results can have: those of systems, then those of studies.
std::vector<MetricName> metric_names(const Registries& registries);
/// The JSON Schema of a result's metrics, as text.
std::string metrics_schema(const Registries& registries);

}  // namespace shardsim
