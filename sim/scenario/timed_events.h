#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/scenario/scenario.h"

namespace shardsim {

/// "crash of node 3", "join of 2 nodes"
std::string event_action_text(const EventConfig& event);

/// Everything that changes the cluster or the load at a stated time of the run, in order. A fault's
/// end is an event too, and what happens at one time is one event. More than 24 steps of the rate
/// are a load curve, and no events.
std::vector<EventName> timed_events_of(const Scenario& scenario);

/// The name of one node's turn in a restart.
std::string restart_text(std::uint32_t node);

/// A run with more events measures none of them.
inline constexpr std::size_t kMaxMeasuredEvents = 200;

}  // namespace shardsim
