#pragma once

#include <vector>

#include "sim/tools/fit/costs.h"

namespace shardsim {

/// The mean costs that explain the processor time best. If the server says how long it worked on
/// reads and on writes, these times tell them apart; if nothing does, they cost the same. Their ±
/// is twice the standard error that leaving out a part of the spans after the other gives.
///
/// Requests cost more at low loads. That is what waking a core costs, if it comes to between a
/// twentieth of a request's cost and all of it. Otherwise a part of the cores is busy at any load;
/// also if that explains the measurements twice as closely.
void learn_means(const std::vector<MeasuredSpan>& spans, std::uint32_t cores, LearntCosts& costs);

/// The part of the requests that finds all cores busy, if they come at random and keep `load` cores
/// busy on average (Erlang's formula).
double share_that_waits(double load, std::uint32_t cores);

/// Twice the standard error of an estimate, by what it is when a part after the other is left out.
double jackknife_within(const std::vector<double>& others);

}  // namespace shardsim
