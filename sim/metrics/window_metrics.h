#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>

#include "sim/metrics/design_checks.h"
#include "sim/metrics/metric_sink.h"

namespace shardsim {

// `metrics.checks`: what judge() needs of a run of a stated length, beyond its other metrics.

void describe_window(const Measurement& seen, MetricSink& sink);

/// The members on joins and leaves, which `metrics.challenge` has too.
void describe_planned_moves(const Measurement& seen, MetricSink& sink);

/// Reads it from a result's `metrics`; nullopt if they lack it.
std::optional<Measurement> window_measurement_of(const nlohmann::ordered_json& metrics);

}  // namespace shardsim
