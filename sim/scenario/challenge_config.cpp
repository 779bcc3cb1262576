#include "sim/scenario/challenge_config.h"

#include <algorithm>
#include <chrono>
#include <cmath>

namespace shardsim {

void ChallengeConfig::describe(Fields& f) {
  f.field("name", name, "The challenge's name.");
  f.field("at", at,
          "Start of the challenge, and of the events and flash crowds that state no time. Defaults "
          "to /warmup, if that is set.",
          {Duration{0}, kMaxPhase});
  f.field("adapt", adapt,
          "Time allowed to detect the challenge and adapt. Its errors are shown, but not judged.",
          {Duration{0}, kMaxPhase});
  f.field("window", window, "The time after that, which is measured and judged.",
          {std::chrono::milliseconds{1}, kMaxPhase});
  f.field("min_requests", min_requests,
          "At a low rate, the window is lengthened until it expects this many requests, but to no "
          "more than 60 s.");
  f.field("slo", slo, R"(Bounds that must hold in the window, such as ["p99 < 50ms"].)");
  f.field("demand_threshold", demand_threshold,
          "Set by --quick and searches, for a short run: the window ends once the demand is known "
          "to be above or below this share of the capacity.",
          {0, 1});
}

Duration ChallengeConfig::window_at(Rate rate) const {
  constexpr double kMaxLengthenedS = 60;
  if (rate.per_second <= 0 || rate.per_second * seconds(window) >= min_requests) return window;
  const double tenths = std::ceil(10 * std::min(min_requests / rate.per_second, kMaxLengthenedS));
  return std::max<Duration>(window, std::chrono::milliseconds{100 * std::llround(tenths)});
}

}  // namespace shardsim
