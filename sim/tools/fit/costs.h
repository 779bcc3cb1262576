#pragma once

#include <cmath>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/scenario/registries.h"
#include "sim/tools/fit/measurements.h"

namespace shardsim {

/// A cost that was learnt, and how far it changes when some of the measurements are left out.
struct LearntCost {
  double us{};
  double within_us{};
  bool known{};  ///< whether the measurements tell it apart from the others
};

/// What reading or writing costs.
struct LearntWork {
  LearntCost request{};  ///< a message with one record
  LearntCost record{};   ///< each further record of the same message
  LearntCost kib{};
  double cv{1};  ///< of a request's cost: the standard deviation over the mean
  bool has_cv{};
  double way_us{};            ///< both ways, and whatever else keeps a request but no core
  double way_within_us{NAN};  ///< what the ± of a request's cost makes of it

  double mean_us(const MeasuredWork& work) const;  ///< of a request
};

/// The log for which writes wait: one flush takes all that wait.
struct LearntLog {
  /// Now and then a log takes nothing for a while: for this part of all time.
  static constexpr double kStalled = 0.04;

  LearntCost flush{};
  double stall_us{};  ///< how long it takes nothing
};

/// The pauses in which all cores stand still. Real ones last from microseconds to many
/// milliseconds, so their lengths are lognormal and vary much.
struct LearntPauses {
  static constexpr double kCv = 2;

  double share{};      ///< of all time; 0 if the latencies show no pauses
  double length_us{};  ///< on average
  double every_us() const { return length_us / share; }
};

/// How many requests of each kind there were.
struct LearntMix {
  double get{};
  double put{};
  double multi_get{};
  double multi_put{};
  double keys{1};      ///< of a request for several, in the mean
  bool keys_differ{};  ///< whether some had far more than others
};

/// How a prediction and a measurement that was left out agree. Latencies are those at half and at
/// 99% of the requests.
struct HeldOut {
  std::string operation{};
  double rate{};
  double busy{};  ///< the part of the cores' time that was measured
  double busy_predicted{};
  double p50_us{};
  double p50_predicted_us{};
  double p99_us{};
  double p99_predicted_us{};
};

struct LearntCosts {
  LearntWork reads{};
  LearntWork writes{};
  LearntLog log{};
  double background{};  ///< the part of a core that is busy, however many requests there are
  bool by_latency{};    ///< there was no processor time
  std::size_t spans{};  ///< how many measurements were used
  std::size_t all{};    ///< of so many
  double least_busy{};
  double most_busy{};
  LearntMix mix{};
  double rate{};        ///< requests of this mix that keep the cores as busy as the highest load
  double record_kib{};  ///< the mean size of a record; 0 if unknown
  std::vector<HeldOut> held_out{};
  LearntCost wake{};  ///< what a request costs more if it finds a core idle
  LearntPauses pauses{};
};

/// Learns what requests cost. The means are those that explain the processor time best, at 20% to
/// 90% load: at rest a request costs up to twice as much, and close to the limit requests are
/// served together. The spread of the costs and the pauses are those that explain the latencies
/// best, at up to 70% load. The costs are also learnt without the highest load of each operation,
/// which they must predict. Without processor time the latencies tell the means, by how they rise
/// with the load.
///
/// Throws UsageError, which says what to measure, if the loads don't allow this. `file` names the
/// measurements in messages.
LearntCosts learn_costs(const std::vector<MeasuredSpan>& spans, std::uint32_t cores,
                        const std::string& file, const Registries& registries);

}  // namespace shardsim
