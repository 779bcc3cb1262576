#pragma once

#include <cstddef>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "sim/tools/results/design_names.h"
#include "sim/tools/results/ranking.h"

// The lines in which every command states harms and broken limits. Beside a max throughput, a harm
// names the rate at which it was measured.

namespace shardsim {

/// Whether another line already states the error rate of a design.
using StatesErrors = std::function<bool(std::size_t design)>;

/// A line for each harm, with the designs that have it, the worst first: "Stale reads: cache
/// (39%)". Then one for the broken limits.
std::vector<std::string> harm_lines(const Ranking& ranking, const DesignNames& names,
                                    const StatesErrors& states_errors = {});

/// The lines of one design, without its name: "Data lost: 33.1%", "Limit exceeded: …".
std::vector<std::string> harm_lines_of_design(const Ranking& ranking, std::size_t design,
                                              bool omits_errors = false);

/// A text for each harm of a design, such as "data lost 33.1%".
std::vector<std::string> describe_harms(const Ranking& ranking, std::size_t design,
                                        bool omits_errors = false);

/// " at 2.00k ops/s"; empty if the designs ran at different rates, or none has a max throughput.
std::string at_rate_of_designs(const Ranking& ranking, std::span<const std::size_t> designs);

/// Joins the descriptions of some designs. A long list ends with a count of the rest.
std::string format_design_list(std::span<const std::size_t> designs,
                               const std::function<std::string(std::size_t)>& describe,
                               const char* separator = "; ");

}  // namespace shardsim
