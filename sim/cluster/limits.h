#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

namespace shardsim {

/// A limit of `/store/limits`, or of a machine, that a design is checked against.
enum class Limit : std::uint8_t {
  partition_size,
  recommended_partition_size,
  recommended_node_size,
  key_reads,
  key_writes,
  disk_size,
  memory_size,
};

struct LimitKind {
  std::string_view name;     ///< key under /store/limits and under /metrics/limits
  std::string_view subject;  ///< what is limited, for messages
  bool is_guideline{};
  double tolerance{1};       ///< the multiple of the limit above which a design is disqualified
  bool is_rate{};            ///< the unit is operations per second; otherwise bytes
  bool is_per_node{};        ///< more nodes relieve it
  std::string_view space{};  ///< "disk" or "memory", if it limits a machine's data
};

/// In the order of Limit.
inline constexpr std::array<LimitKind, 7> kLimitKinds{{
    {.name = "partition_size", .subject = "largest partition"},
    {.name = "recommended_partition_size", .subject = "largest partition", .is_guideline = true},
    {.name = "recommended_node_size",
     .subject = "data per node",
     .is_guideline = true,
     .tolerance = 10,  // it is about the time of repairs and backups, and many clusters exceed it
     .is_per_node = true},
    {.name = "key_reads", .subject = "reads of the hottest partition key", .is_rate = true},
    {.name = "key_writes", .subject = "writes of the hottest partition key", .is_rate = true},
    {.name = "disk_size",
     .subject = "data on the fullest disk",
     .is_per_node = true,
     .space = "disk"},
    {.name = "memory_size",
     .subject = "data in the fullest node's memory",
     .is_per_node = true,
     .space = "memory"},
}};

/// A design's expected value for one limit.
struct LimitUse {
  Limit which{};
  double value{};
  double limit{};  ///< above 0

  const LimitKind& kind() const { return kLimitKinds[static_cast<std::size_t>(which)]; }
  double usage() const { return value / (limit * kind().tolerance); }
  bool disqualifies() const { return value > limit * kind().tolerance; }
};

/// The reads or writes of the hottest partition key that a run has counted at its tables, in the
/// units of their limit.
struct HottestKeyUnits {
  double units{};
  double standard_error{};
};

/// Replaces each expected rate in `usage` by the count over `window_s` seconds, if the system
/// expects none or the count exceeds it by four standard errors. An expected rate is free of noise.
inline void correct_key_rates(std::span<LimitUse> usage, const HottestKeyUnits& reads,
                              const HottestKeyUnits& writes, double window_s) {
  for (LimitUse& use : usage) {
    const HottestKeyUnits& counted = use.which == Limit::key_reads ? reads : writes;
    const double margin = use.value == 0 ? 0 : 4 * counted.standard_error;
    if (use.kind().is_rate && counted.units - margin > use.value * window_s)
      use.value = counted.units / window_s;
  }
}

}  // namespace shardsim
