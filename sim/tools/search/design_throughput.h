#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "sim/tools/config/config_file.h"
#include "sim/tools/search/limit_search.h"

// The max throughput by which sweeps and searches rank a design.

namespace shardsim {

/// What a config's runs need to know of max throughput, beyond their own estimates.
enum class ThroughputNeed : std::uint8_t {
  none,
  column,   ///< an estimate will do
  ranking,  ///< it must be confirmed, and omits the events and faults
  named,    ///< it includes the events and faults
};
ThroughputNeed throughput_need_of(const ConfigFile& config);

/// Whether the point's max throughput takes a longer search than the need is worth.
bool skips_max_throughput(const Point& point, ThroughputNeed need);

struct DesignMeasurement {
  std::string name;         ///< unique among the designs of a ThroughputMeter
  std::size_t first_run{};  ///< the design's first run in the config
  std::uint32_t replication{};
  ThroughputNeed need{};
  /// Also repeat the configured run without its events; see choose_ranking_metric().
  bool chooses_metric{};
};
MeasuredThroughput measure_design(ThroughputMeter& meter, const ConfigFile& config,
                                  const DesignMeasurement& wanted, const RunOptions& options = {});

/// Measures the max throughput of a run's point under `seeds` seeds, beginning with the run's own,
/// unless a stored result has it. Without a need, it takes only an estimate that the run does not
/// refute.
void add_max_throughput(ThroughputMeter& meter, const ConfigFile& config, std::size_t run,
                        std::uint32_t seeds, ThroughputNeed need, RunRecord& record);

}  // namespace shardsim
