#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "sim/tools/config/config_file.h"
#include "sim/tools/search/max_rate.h"

// The max throughput by which sweeps and searches rank a design.

namespace shardsim {

/// The results of many designs under their first seed, for use from any thread. The other seeds
/// start from these, so no result depends on the order of the calls.
class FirstSeeds {
 public:
  /// Gets the replication number and, unless that is 0, the result under the first seed.
  using Measure = std::function<MeasuredThroughput(std::uint32_t, const MeasuredThroughput*)>;
  /// `name` is unique to the design and the method.
  MeasuredThroughput measure(const std::string& name, std::uint32_t replication,
                             const Measure& measure_seed);

 private:
  struct Entry {
    std::mutex mutex;
    std::optional<MeasuredThroughput> result;
  };
  std::mutex mutex_;
  std::map<std::string, Entry> entries_;
};

/// What a config's runs need to know of max throughput, beyond their own estimates.
enum class ThroughputNeed : std::uint8_t {
  unavailable,  ///< its challenges run at the configured rate; `capacity` searches in them
  none,
  column,   ///< an estimate will do
  ranking,  ///< it must be confirmed, and omits the events and faults
  named,    ///< it includes the events and faults
};
ThroughputNeed throughput_need_of(const ConfigFile& config);

/// Whether max throughput needs runs of its own, beyond each run's estimate from its utilization.
inline bool needs_measurement(ThroughputNeed need) { return need > ThroughputNeed::none; }

/// Whether the point's max throughput takes a longer search than the need is worth.
bool skips_max_throughput(const Point& point, ThroughputNeed need);

struct DesignMeasurement {
  std::string name;         ///< unique among the designs of a FirstSeeds
  std::size_t first_run{};  ///< the design's first run in the config
  std::uint32_t replication{};
  ThroughputNeed need{};
  /// Also repeat the configured run without its events; see choose_ranking_metric().
  bool chooses_metric{};
};
MeasuredThroughput measure_design(FirstSeeds& meter, const ConfigFile& config,
                                  const DesignMeasurement& wanted, const RunOptions& options = {});

/// Measures the max throughput of a run's point under `seeds` seeds, beginning with the run's own,
/// unless a stored result has it. Without a need, it takes only an estimate that the run does not
/// refute.
void add_max_throughput(FirstSeeds& meter, const ConfigFile& config, std::size_t run,
                        std::uint32_t seeds, ThroughputNeed need, RunRecord& record);

}  // namespace shardsim
