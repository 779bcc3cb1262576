#pragma once

namespace shardsim {

// The levels of utilization at which the core and the tools draw conclusions.

/// The resource is never idle: its queue grows without bound, which a short run may not show.
inline constexpr double kSaturated = 0.99;
/// It cannot absorb random fluctuations, so queues grow and utilization no longer follows the load.
inline constexpr double kUnstableUtilization = 0.98;
/// A short window cannot tell this level from saturation.
inline constexpr double kNearlySaturated = 0.95;
/// A job waits about ten service times, so the resource is the likely cause of latency and errors.
inline constexpr double kLimitingUtilization = 0.9;

}  // namespace shardsim
