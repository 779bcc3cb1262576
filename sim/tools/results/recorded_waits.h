#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/metrics/wait_sampler.h"

namespace shardsim {

class MetricValues;
class Scenario;

/// An entry of a result's `waits`, with its key, partition and fault looked up.
struct RecordedWait {
  WaitCause cause{};
  double share{};
  enum class Of : std::uint8_t { failures, tail_latency, requests };
  Of of{Of::tail_latency};  ///< what `share` is a share of
  bool at_router{};
  std::optional<std::uint32_t> node{};
  double node_share{};
  double node_cpu{};
  /// One of the hottest keys or partitions, with a replica on `node`.
  struct HotItem {
    std::string name{};
    double share_of_requests{};
  };
  std::optional<HotItem> key{};
  double key_share_of_waits{};
  std::optional<HotItem> partition{};
  std::string fault{};    ///< "node 0 paused from 2.00s to 2.60s"; empty if there was none
  double fault_share{1};  ///< the part of `share` that is due to `fault`
  bool at_cache{};

  /// "(99% of tail latency)"
  std::string share_text() const;
};

/// The list `failed`, `slowest_1_percent` or `delayed` of a result's `waits`, the largest share
/// first. Empty if the result lacks it.
std::vector<RecordedWait> recorded_waits(const MetricValues& run, const Scenario& scenario,
                                         RecordedWait::Of of);

/// What a single request waited for: "CPU of node 3", "paused node 0"; empty if nothing.
std::string wait_label(const Wait& wait);

}  // namespace shardsim
