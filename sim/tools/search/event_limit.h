#pragma once

#include "sim/engine/error.h"
#include "sim/scenario/stopping_rule.h"

namespace shardsim {

/// Throws RunError as soon as a run is on course for more than `max_events`, before its backlog can
/// fill the memory.
class EventLimit final : public StoppingRule {
 public:
  EventLimit(Duration duration, double max_events) : duration_(duration), max_events_(max_events) {}

  Duration time_to_next_look(Duration /*now*/) const override { return duration_ / kLooks; }
  bool stops(const RunProgress& progress) override {
    if (static_cast<double>(progress.events) >
        max_events_ * (progress.completed_fraction() + kHeadStart))
      throw RunError("its run takes far more events than its share of --budget");
    return false;
  }

 private:
  static constexpr int kLooks = 2000;
  static constexpr double kHeadStart = 0.01;  ///< for a load that peaks early

  Duration duration_;
  double max_events_;
};

}  // namespace shardsim
