#pragma once

#include <cmath>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/cluster/cluster_config.h"

// Values that follow from settings, for the line `Assumed:`.

namespace shardsim {

struct AssumedSetting {
  const char* pointer;
  const char* wording;  ///< "{}" stands for its value
};

/// The records per write that a system's clients usually send.
struct UsualBatch {
  const char* pointer{};  ///< of the setting; null for none
  std::uint32_t records{};
};

/// An optional part of a SystemModel; see system_parts.h.
class StatedAssumptions {
 public:
  virtual ~StatedAssumptions() = default;
  /// What decides the result although no setting has its value: "lists end after 1,000 entries".
  virtual std::vector<std::string> derived_assumptions(std::uint64_t /*key_count*/) const {
    return {};
  }
  /// The settings without short names that can change a scorecard's recommendation, with their
  /// values: "feed.page=20".
  virtual std::vector<std::string> deciding_settings() const { return {}; }
  /// The settings whose defaults decide how much is stored.
  virtual std::vector<AssumedSetting> settings_of_stored_size(bool /*is_size_stated*/) const {
    return {};
  }
  /// The settings that decide how many reads miss the memory, if that is limited.
  virtual std::vector<AssumedSetting> settings_of_disk_reads() const { return {}; }
  /// The settings that make a request by key a scatter-gather.
  virtual std::vector<AssumedSetting> settings_of_fan_out() const { return {}; }
  /// A ratio of costs that decides the result; empty if there is none.
  virtual std::string deciding_costs(const ServiceConfig& /*service*/, Bytes /*value_size*/) const {
    return {};
  }
  /// None if the config batches its writes already, or the system can't.
  virtual UsualBatch usual_batch() const { return {}; }
};

/// The time until a node is marked down: from its failure or, under phi accrual, its last
/// heartbeat.
inline Duration failure_detection_delay(const ClusterConfig& config) {
  if (config.detector == DetectorKind::timeout) {
    const double agreement_ns =
        config.agreement_delay * static_cast<double>(config.failure_detection.count());
    return config.failure_detection +
           Duration{round_capped(agreement_ns, Durations::kLongest.count())};
  }
  // Cassandra's formula, which assumes exponential heartbeat gaps (github.com/apache/cassandra,
  // gms/FailureDetector.java, ArrivalWindow). The paper that it cites assumes normal gaps
  // (Hayashibara et al., SRDS 2004).
  constexpr double kLn10 = 2.302585092994046;
  const double mean_gap = static_cast<double>(config.heartbeat.count()) / (1 - config.network.loss);
  return Duration{std::llround(config.phi * kLn10 * mean_gap)};
}

}  // namespace shardsim
