#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/config/json_value.h"
#include "sim/metrics/metric_path.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/runs/run_record.h"

namespace shardsim {

/// Runs a point of a config at any rate and with any number of nodes, in order to find out how much
/// load it can sustain. The rate of a trace changes with its speed.
class LoadProbe {
 public:
  /// Throws UsageError if the rate can't be changed: for clients that wait for each answer (a
  /// closed loop), and for a study.
  LoadProbe(const ConfigFile& config, std::size_t point);
  /// The same for the config of a single run, whose file and folder are as in ConfigFile.
  LoadProbe(const JsonValue& config, const std::string& file, const std::string& folder,
            const Registries& registries);

  /// The point's own rate: how many requests come per second on average.
  double rate() const { return rate_; }
  /// How many requests per second would keep all servers of the point's nodes busy.
  double full() const { return full_; }
  std::uint32_t nodes() const { return nodes_; }
  const TopologyConfig& places() const { return places_; }
  /// A prediction of how the highest rate differs between seeds; only the ratios count. The hottest
  /// node limits the rate of all, so the prediction is 1 / the predicted load of that node over the
  /// mean.
  std::vector<double> foreseen() const;
  /// For how long requests come at this rate: as long as in the point's own run, but a trace takes
  /// less time at a higher speed.
  double sending_s(double rate) const { return sending_s_ * (trace_ ? rate_ / rate : 1); }
  bool trace() const { return trace_; }
  /// About how much processor time a request takes on a usual machine.
  double request_takes_s() const { return request_takes_s_; }
  /// The scenario of the point at this rate, with so many nodes and the seed of a replication.
  /// Throws UsageError if the config needs more nodes.
  Scenario scenario(double rate, std::uint32_t nodes, std::uint32_t replication) const;
  /// Runs the point with its own nodes, and returns its metrics. A run lasts for a short time, but
  /// a config with events, faults or autoscaling runs as a whole, since these have fixed times.
  RunRecord run(double rate, std::uint32_t replication = 0) const;
  /// See Scenario::stationary().
  bool steady() const { return steady_; }

 private:
  std::string file_;
  std::string folder_;
  const Registries* registries_;
  JsonValue resolved_;
  bool trace_{};
  double speed_{};  ///< of the trace, if there is one
  std::uint64_t seed_{};
  std::uint32_t nodes_{};
  TopologyConfig places_{};
  double sending_s_{};       ///< how long requests come in the point's own run
  double repeat_after_s_{};  ///< the part of a trace that repeats, at the point's own rate; 0: none
  double rate_{};
  double full_{};
  double request_takes_s_{};
  bool steady_{};
};

}  // namespace shardsim
