#include "sim/tools/results/result_summary.h"

#include <cmath>
#include <nlohmann/json.hpp>
#include <span>

#include "sim/metrics/headline_metrics.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

constexpr std::array kValueBoundNames{"exact", "estimate", "at_most", "at_least", "unbounded"};

/// A whole number has no decimal point, so that ids and counts read as integers.
Json finite_number_or_null(double value) {
  constexpr double kMaxExactInteger = 0x1p53;
  if (!std::isfinite(value)) return nullptr;
  if (value != std::trunc(value) || std::abs(value) > kMaxExactInteger) return value;
  return static_cast<std::int64_t>(value);
}

SummaryValue headroom_left_by(const SummaryValue& demand) {
  // Metrics have six digits, beyond which the difference has only rounding errors.
  const double headroom = std::round(1e12 * (1 - demand.estimate.value)) / 1e12;
  return {{headroom, demand.estimate.within},
          demand.bound == ValueBound::at_least  ? ValueBound::at_most
          : demand.bound == ValueBound::at_most ? ValueBound::at_least
                                                : demand.bound};
}

}  // namespace

constinit const std::array<SummaryFieldDescription, kSummaryFieldCount> kSummaryFields{{
    {SummaryField::holds, "holds", nullptr, "1 if the design passes every check, and else 0."},
    {SummaryField::headroom, "headroom_fraction", nullptr, "1 minus demand_fraction."},
    {SummaryField::offered, "offered_per_s", kOfferedRate,
     "The load, in the unit of the stated rate."},
    {SummaryField::completed, "completed_per_s", kGoodput, "The part of it that succeeds."},
    {SummaryField::max_throughput, "max_throughput_per_s", kMaxThroughput,
     "The highest rate at which the design holds."},
    {SummaryField::errors, "error_fraction", kErrorRate, "The share of the requests that fail."},
    {SummaryField::p50, "p50_us", "/metrics/requests/latency_us/p50", "The median latency."},
    {SummaryField::p99, "p99_us", kP99, "The 99th percentile of the latency."},
    {SummaryField::p999, "p999_us", "/metrics/requests/latency_us/p999", "The 99.9th percentile."},
    {SummaryField::demand, "demand_fraction", kPeakDemand,
     "The demand on the most loaded resource; above 1 in an overload."},
    {SummaryField::mean_cpu_demand, "mean_cpu_demand_fraction", kServingCpuDemand,
     "The mean CPU demand of the serving nodes."},
    {SummaryField::load_imbalance, "load_imbalance", kImbalance, "Max/mean of their CPU demand."},
    {SummaryField::load_imbalance_lower_bound, "load_imbalance_lower_bound", kImbalanceLowerBound,
     "The lowest load_imbalance that any placement can have."},
    {SummaryField::hottest_key, "hottest_key_fraction", "/metrics/hotspot/key/hottest/0/share",
     "The hottest key's share of the requests."},
    {SummaryField::busiest_node, "busiest_node", kBusiestNode,
     "The id of the node with the highest CPU demand."},
    {SummaryField::storage_imbalance, "storage_imbalance", "/metrics/hotspot/storage/max_over_mean",
     "Max/mean of the data on the nodes."},
    {SummaryField::fullest_node, "fullest_node_bytes", nullptr, "The most data on any node."},
    {SummaryField::move_share, "move_fraction", kDataMoved,
     "The share of the data that all moves plan to move."},
    {SummaryField::move_ideal_share, "move_ideal_fraction", "/metrics/rebalance/least_over_all",
     "The lowest share that any placement would move."},
    {SummaryField::move_bytes, "move_bytes", "/metrics/rebalance/planned_bytes",
     "The data that they plan to move."},
    {SummaryField::move_time, "move_time_s", nullptr,
     "The whole time of the longest join, leave or rebuild, or else of all moves."},
    {SummaryField::worst_p99, "worst_p99_us", kWorstEventP99,
     "The highest p99 of an operation from the first event on."},
    {SummaryField::recovery, "recovery_s", kRecoveryTime,
     "The longest time until the design holds again after an event."},
    {SummaryField::stale_reads, "stale_read_fraction", kStaleReads,
     "The share of the reads that miss an acknowledged write."},
    {SummaryField::lost_writes, "lost_writes", "/metrics/replication/acknowledged_writes_lost",
     "The keys whose acknowledged write is lost."},
    {SummaryField::nodes, "nodes", nullptr, "The nodes at the start."},
}};

ResultSummary::ResultSummary() { values_.fill(NAN); }

SummaryValue ResultSummary::at(SummaryField field) const {
  const auto i = static_cast<std::size_t>(field);
  Estimate estimate = intervals_.empty() ? Estimate{} : intervals_[i];
  estimate.value = values_[i];
  return {estimate, bounds_[i]};
}

void ResultSummary::set(SummaryField field, Estimate estimate, ValueBound bound) {
  if (std::isnan(estimate.value)) bound = ValueBound::exact;
  if (std::isinf(estimate.value)) bound = ValueBound::unbounded;
  const auto i = static_cast<std::size_t>(field);
  values_[i] = estimate.value;
  bounds_[i] = bound;
  if (estimate.has_interval()) intervals_.resize(kSummaryFieldCount);
  if (!intervals_.empty()) intervals_[i] = estimate;
  if (field != SummaryField::demand) return;
  const SummaryValue headroom = headroom_left_by(at(field));
  set(SummaryField::headroom, headroom.estimate, headroom.bound);
}

Json ResultSummary::json() const {
  Json all = Json::object();
  for (const SummaryFieldDescription& f : kSummaryFields)
    all[f.name] = finite_number_or_null((*this)[f.field]);
  for (const SummaryFieldDescription& f : kSummaryFields) {
    const Estimate estimate = at(f.field).estimate;
    if (!estimate.has_interval()) continue;
    all[std::string{f.name} + "_low"] = finite_number_or_null(estimate.lower_end());
    all[std::string{f.name} + "_high"] = finite_number_or_null(estimate.upper_end());
  }
  return all;
}

Json ResultSummary::bounds_json() const {
  Json all = Json::object();
  for (const SummaryFieldDescription& f : kSummaryFields) {
    if (const ValueBound bound = at(f.field).bound; bound != ValueBound::exact)
      all[f.name] = kValueBoundNames[static_cast<std::size_t>(bound)];
  }
  return all;
}

Json summary_schema() {
  Json schema{{"type", "object"},
              {"description", "The main values of the run. A lab study has none."},
              {"additionalProperties", false}};
  for (const SummaryFieldDescription& f : kSummaryFields) {
    schema["required"].push_back(f.name);
    schema["properties"][f.name] = {{"type", Json::array({"number", "null"})},
                                    {"description", f.meaning}};
  }
  return schema;
}

Json bounds_schema() {
  Json schema{{"type", "object"}, {"description", "The fields of the summary that are inexact."}};
  for (const char* name : std::span{kValueBoundNames}.subspan(1))
    schema["additionalProperties"]["enum"].push_back(name);
  return schema;
}

}  // namespace shardsim
