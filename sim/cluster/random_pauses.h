#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>

#include "sim/cluster/types.h"
#include "sim/engine/distribution.h"
#include "sim/engine/random.h"
#include "sim/engine/units.h"

namespace shardsim {

/// The random pauses of one node's cores or log, with exponential gaps between them. They depend
/// only on the seed and the node, so all strategies see the same pauses, and they cost no events.
class RandomPauses {
 public:
  /// `every` is the mean interval between the starts of two consecutive pauses.
  RandomPauses(RandomStream stream, NodeId node, Duration every, Durations length)
      : random_(stream),
        node_(node),
        mean_gap_ns_(static_cast<double>((every - length.mean()).count())),
        length_(std::move(length)),
        next_(draw_pause(0, kStart)) {}

  /// The completion time of `cpu_time` that starts at `now` and is suspended during pauses. `now`
  /// must not decrease between calls.
  Time completion_time(Time now, Duration cpu_time) {
    while (next_.to <= now) next_ = draw_next_pause(next_);
    Time end = now + cpu_time;
    for (Pause p = next_; p.from < end && end - now < Durations::kLongest; p = draw_next_pause(p)) {
      end += p.to - std::max(now, p.from);
    }
    return end;
  }

 private:
  struct Pause {
    std::uint64_t number{};
    Time from{};
    Time to{};
  };
  Pause draw_pause(std::uint64_t pause_index, Time previous_pause_end) const {
    const RandomBits bits = random_.bits({.request = pause_index, .entity = node_.value});
    const double gap_ns = mean_gap_ns_ * exponential(bits.a);
    const Time from =
        previous_pause_end + Duration{round_capped(gap_ns, Durations::kLongest.count())};
    return {pause_index, from, from + length_.draw(bits.b)};
  }
  Pause draw_next_pause(const Pause& previous) const {
    return draw_pause(previous.number + 1, previous.to);
  }

  RandomStream random_;
  NodeId node_;
  double mean_gap_ns_;
  Durations length_;
  Pause next_;  ///< the current or next pause
};

}  // namespace shardsim
