#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/metrics/metrics_json.h"
#include "sim/scenario/scenario.h"

namespace shardsim {

class Cluster;

/// What a node has done up to now.
struct NodeProgress {
  RackId rack{};
  std::uint32_t servers{};
  Duration busy{};  ///< how long its servers worked, all added up
  bool there{};     ///< the node is up and belongs to the cluster
};

/// How far a run has come.
struct RunProgress {
  Duration simulated{};
  Duration duration{};
  std::uint64_t requests{};
  const Cluster* cluster{};  ///< null in a study
  std::vector<NodeProgress> nodes() const;
  std::uint64_t events{};
  /// The part of the work that is done, where that is not the part of the time: a run in samples
  /// leaves out time, and may begin again with more of them.
  std::optional<double> work{};
  /// The part of the run that is over.
  double part() const {
    if (work) return *work;
    return duration > Duration{0} ? seconds(simulated) / seconds(duration) : 0;
  }
};

class RunObserver;

struct RunOptions {
  /// Receives the progress now and then, in the thread of the run. It may throw to stop the run.
  /// May be empty.
  std::function<void(const RunProgress&)> progress{};
  bool tables{false};      ///< fill RunResult::tables
  std::size_t threads{1};  ///< how many threads a study may use
  /// A study may measure times; false if other runs at the same time would disturb that.
  bool timed{true};
  RunObserver* observer{};  ///< watches the run of a system; may be null
  /// Whether the metrics say how uneven an ideal hash would be. That takes up to 40 ms, which is as
  /// long as a short run. Without it, each `chance` is null.
  bool chance{true};
  /// Whether the metrics say how much each node stores. To count that takes up to half a second.
  bool stored{true};
};

/// Whether a run computes this metric (a JSON pointer) only if RunOptions::chance is set.
inline bool needs_random_baseline(std::string_view metric) { return metric.ends_with("/chance"); }

/// The same for RunOptions::stored.
inline bool needs_stored(std::string_view metric) {
  return metric.starts_with("/metrics/hotspot/storage");
}

/// What a run found.
struct RunResult {
  std::string metrics;  ///< JSON text, which is the same on every machine for the same scenario
  std::uint64_t events{};
  std::uint64_t requests{};
  double wall_s{};
  /// The times that a study has measured, each with a name.
  std::vector<std::pair<std::string, double>> measured{};
  std::vector<CsvTable> tables{};
  /// For a run in samples, as JSON: their number, and for each metric half of its 95% interval over
  /// its value, or null where samples can't tell. Empty for other runs.
  std::string sampling{};
};

/// Builds the workload of a scenario that simulates a system.
std::unique_ptr<Workload> workload_of(const Scenario& scenario);

/// For how many seeds foreseen_skews() predicts the skew. All predictions together take as long as
/// one or two runs.
inline constexpr std::uint32_t kSkewPredictions = 200;

/// Predictions of the load of the hottest node over the mean, for the seeds of the first
/// `replications` replications. They come from SystemFactory::foreseen_skew(). Empty if the system
/// can't predict it.
std::vector<double> predicted_skews(Scenario& scenario, std::uint32_t replications);

/// The seed of a replication. The first replication has the config's own seed. The seeds of the
/// others are hashes of that seed and the replication's number. Seeds are below 2^53, so that every
/// JSON library reads them exactly.
std::uint64_t replication_seed(std::uint64_t seed, std::uint32_t replication);

/// Runs a scenario. Throws UsageError if it can't be built, and RunError if the run fails, for
/// example because of a bad row in a trace or too little memory.
RunResult run_scenario(const Scenario& scenario, const RunOptions& options = {});

// Compatibility aliases.
inline constexpr auto& needs_chance = needs_random_baseline;
inline constexpr auto kForeseen = kSkewPredictions;
inline constexpr auto& foreseen_skews = predicted_skews;

}  // namespace shardsim
