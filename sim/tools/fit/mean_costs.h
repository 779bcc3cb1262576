#pragma once

#include <vector>

#include "sim/tools/fit/costs.h"

namespace shardsim {

/// Fits the mean costs to the CPU time by non-negative least squares, with jackknife intervals.
/// Reads and writes are separated by the server's own per-operation times if it reports them, and
/// get equal costs if nothing separates them.
///
/// Requests cost more at low loads. This is modeled as the cost of waking a core if that comes to
/// between 5% and 100% of a request's cost. Otherwise, or if it halves the residual, it is modeled
/// as constant background CPU use.
void calibrate_mean_costs(const std::vector<MeasuredSpan>& spans, std::uint32_t cores,
                          CalibratedCosts& costs);

/// Erlang C: the probability that a request finds all cores busy, for Poisson arrivals that keep
/// `load` cores busy on average.
double erlang_wait_probability(double load, std::uint32_t cores);

/// Twice the jackknife standard error, given the leave-one-out estimates.
double jackknife_half_width(const std::vector<double>& estimates);

}  // namespace shardsim
