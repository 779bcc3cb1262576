#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

namespace shardsim {

/// Whether a resolved config changes the load or the cluster while it runs.
bool changes_during_run(const nlohmann::ordered_json& config);

/// The events, flash crowds and rate steps of a resolved config, in the form
/// { "at_s": 5, "for_s": 2, "text": "crash node 3" }.
nlohmann::ordered_json config_event_markers(const nlohmann::ordered_json& config);

/// The errors that an event caused, and the worst timeline intervals from it to the next event.
struct EventEffect {
  std::string name{};
  double at_s{};
  double errors{};
  double worst_p99_us{};
  double max_cpu{};
  /// Until the last abnormal interval ends: 0 without one, or NaN if there is no baseline either.
  /// An interval is abnormal if it has over twice the errors or the p99 of the baseline.
  double recovery_s{};
  bool has_recovered{};  ///< otherwise `recovery_s` ends with the next event or the run
};

struct EventEffects {
  /// The baseline, between the warm-up and the first event; empty if no request started there.
  std::optional<EventEffect> before{};
  std::vector<EventEffect> events{};
};

EventEffects event_effects(const nlohmann::ordered_json& metrics,
                           const nlohmann::ordered_json& config);

/// The operation whose p99 an event raises the most.
struct AffectedOperation {
  std::string event{};
  std::string operation{};
  double p99_before_us{};
  double p99_during_us{};
};

/// One for each event that doubles the worst p99 of an operation; none with a single operation.
std::vector<AffectedOperation> most_affected_operations(const nlohmann::ordered_json& metrics,
                                                        const nlohmann::ordered_json& config);

}  // namespace shardsim
