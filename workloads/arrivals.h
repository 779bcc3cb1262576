#pragma once

#include <cstdint>
#include <memory>
#include <span>

#include "sim/cluster/types.h"
#include "sim/config/fields.h"
#include "sim/engine/units.h"

namespace shardsim::workloads {

enum class ArrivalProcess : std::uint8_t { poisson, constant, on_off, diurnal, closed_loop };

/// The `arrivals` section. `rate` is the total over all clients, averaged over bursts and diurnal
/// periods.
struct ArrivalsConfig {
  ArrivalProcess process{ArrivalProcess::poisson};
  Rate rate{1000};
  RateSteps steps{};                           ///< rate schedule; overrides `rate` if not empty
  Durations on{Distribution::constant(1e9)};   ///< on_off: how long a burst lasts
  Durations off{Distribution::constant(9e9)};  ///< on_off: time between two bursts
  double off_ratio{0};                         ///< on_off: rate between bursts / rate within bursts
  double amplitude{0.5};  ///< diurnal: largest deviation from the mean rate, as a fraction of it
  Duration period{86'400'000'000'000};
  double phase{0};  ///< fraction of the period that has passed when the run begins
  std::uint32_t clients{64};
  Durations think_time{};
  Rate max_rate{0};  ///< closed_loop: limit on the mean rate of all clients; 0 for none
};

/// Describes the field `process` and the fields of the chosen process. `name` is the name of the
/// section.
void describe_arrivals(ArrivalsConfig& config, std::string_view name, Fields& settings);
/// Declares the config fields that are specific to one arrival process.
void describe_arrival_process_fields(ArrivalsConfig& config, ArrivalProcess process,
                                     Fields& settings);
std::span<const Option> arrival_processes();

/// The mean rate of an open-loop process over a run of this length. Returns 0 for closed_loop,
/// whose rate depends on latency.
Rate mean_rate(const ArrivalsConfig& config, Duration run_duration);

/// Generates open-loop arrival times in order. Time is kept in units of 2^-32 ns, so that rounding
/// does not bias inter-arrival times of a few nanoseconds. An inter-arrival time depends only on
/// the seed and the request id.
class Arrivals {
 public:
  virtual ~Arrivals() = default;
  /// Returns a request's arrival time. Call it once per request, in id order starting at 0.
  virtual Time next(RequestId request) = 0;
  // Only sampled runs need now() and skip_to(); a custom workload that is never sampled can omit
  // them.

  /// The time of the last arrival, whether drawn or skipped.
  virtual Time now() const { return kStart; }
  /// Skips the arrivals before `target_time`. `target_time` may also be slightly before the last
  /// arrival drawn.
  virtual void skip_to(Time target_time) { static_cast<void>(target_time); }
};

/// Creates the arrival process; null for closed_loop, where clients schedule their own requests.
std::unique_ptr<Arrivals> make_arrivals(const ArrivalsConfig& config, std::uint64_t seed);

}  // namespace shardsim::workloads
