#pragma once

// The `summary` of a result: the same flat numbers for a run and for a design, in JSON, in CSV and
// on the screen.

#include <array>
#include <cstddef>
#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "sim/tools/results/estimate.h"

namespace shardsim {

/// In the order of the files; see kSummaryFields.
enum class SummaryField : std::uint8_t {
  holds,
  headroom,
  offered,
  completed,
  max_throughput,
  errors,
  p50,
  p99,
  p999,
  demand,
  mean_cpu_demand,
  load_imbalance,
  load_imbalance_lower_bound,
  hottest_key,
  busiest_node,
  storage_imbalance,
  fullest_node,
  move_share,
  move_ideal_share,
  move_bytes,
  move_time,
  worst_p99,
  recovery,
  stale_reads,
  lost_writes,
  nodes
};

struct SummaryFieldDescription {
  SummaryField field{};
  const char* name{};
  const char* metric{};  ///< the metric that it repeats; null if it is derived from several
  const char* meaning{};
};

inline constexpr std::size_t kSummaryFieldCount = static_cast<std::size_t>(SummaryField::nodes) + 1;
extern const std::array<SummaryFieldDescription, kSummaryFieldCount> kSummaryFields;

/// Why a value is inexact. Among the seeds of a design, the last of these counts.
enum class ValueBound : std::uint8_t { exact, estimate, at_most, at_least, unbounded };

struct SummaryValue {
  /// Infinite if it is unbounded. Only a design with several seeds has an interval.
  Estimate estimate{};
  ValueBound bound{};
};

class ResultSummary {
 public:
  ResultSummary();

  SummaryValue at(SummaryField field) const;
  /// NaN if it is unknown.
  double operator[](SummaryField field) const { return at(field).estimate.value; }

  /// Only a finite value takes the `bound`. The demand also sets the headroom.
  void set(SummaryField field, Estimate estimate, ValueBound bound = ValueBound::exact);

  /// Every field as a number or null, and then `NAME_low` and `NAME_high` of each interval.
  nlohmann::ordered_json json() const;
  /// The ValueBound of each inexact field.
  nlohmann::ordered_json bounds_json() const;

  std::string_view resource{};  ///< the ResourceDescription::name of that with the highest demand

 private:
  // A sweep keeps a summary of each run, so intervals take space only where there are some.
  std::array<double, kSummaryFieldCount> values_{};
  std::array<ValueBound, kSummaryFieldCount> bounds_{};
  std::vector<Estimate> intervals_;  ///< by field, or empty
};

/// The JSON Schema of ResultSummary::json() without intervals, and that of bounds_json().
nlohmann::ordered_json summary_schema();
nlohmann::ordered_json bounds_schema();

}  // namespace shardsim
