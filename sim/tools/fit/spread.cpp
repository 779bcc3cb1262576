#include "sim/tools/fit/spread.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <numbers>

#include "sim/tools/fit/cost_config.h"

namespace shardsim {

namespace {

using Loads = std::vector<MeasuredLoad>;

constexpr double kNoise = 0.02;  ///< simulated latencies are not surer
/// The spreads that are simulated. Latencies rise so evenly with the spread that two more between
/// each two of them need no run.
constexpr std::array kSpreads{1.0, 0.55, 0.1};

/// The latencies of a run without pauses, and what pauses make of them. A short run would meet too
/// few long pauses to tell.
///
/// A pause holds up the requests that come during it, and those that come until the cores have
/// caught up: share / (1 - busy) of all. Their delays fall evenly from the pause's length to 0.
class Latencies {
 public:
  Latencies(const MeasuredLatency& run, double busy) : run_(run), busy_(busy) {}

  /// The part of the requests that takes longer than `us`, for the slower half.
  double part_above(double us, const LearntPauses& pauses) const {
    const double usual = us < run_.p90   ? 0.5 * std::pow(0.2, between(us, run_.p50, run_.p90))
                         : us < run_.p99 ? 0.1 * std::pow(0.1, between(us, run_.p90, run_.p99))
                                         : 0.01 * std::pow(0.1, between(us, run_.p99, run_.p999));
    if (!(pauses.share > 0)) return usual;
    return usual + held_up(pauses) * (delayed_beyond((us - run_.mean) / pauses.length_us) - usual);
  }
  /// Those that lie this part of the way to `other`.
  Latencies towards(const Latencies& other, double part) const {
    Latencies mixed = *this;
    for (const auto figure : {&MeasuredLatency::mean, &MeasuredLatency::p50, &MeasuredLatency::p90,
                              &MeasuredLatency::p99, &MeasuredLatency::p999}) {
      mixed.run_.*figure = std::lerp(run_.*figure, other.run_.*figure, part);
    }
    return mixed;
  }
  MeasuredLatency with(const LearntPauses& pauses) const {
    if (!(pauses.share > 0)) return run_;
    const auto exceeded_by = [&](double part, double low) {
      double high = low + run_.p999 + 1000 * pauses.length_us;
      for (int i = 0; i < 12; ++i) {
        const double us = std::sqrt(low * high);
        (part_above(us, pauses) > part ? low : high) = us;
      }
      return low;
    };
    return {.mean = run_.mean + held_up(pauses) * pauses.length_us * kSquare / 2,
            .p50 = exceeded_by(0.5, run_.p50),
            .p90 = exceeded_by(0.1, run_.p90),
            .p99 = exceeded_by(0.01, run_.p99)};
  }

 private:
  /// The mean square of lengths whose mean is 1.
  static constexpr double kSquare = 1 + LearntPauses::kCv * LearntPauses::kCv;

  static double between(double us, double low, double high) {
    return (us - low) / std::max(high - low, 1e-3);
  }
  /// The part of the delays that is longer than `x` mean pauses: E max(length - x, 0).
  static double delayed_beyond(double x) {
    if (!(x > 0)) return 1;
    const double variance = std::log(kSquare);
    const auto above = [&](double y) {
      return std::erfc(y / std::sqrt(variance) / std::numbers::sqrt2) / 2;
    };
    return above(std::log(x) - variance / 2) - x * above(std::log(x) + variance / 2);
  }
  double held_up(const LearntPauses& pauses) const {
    return std::min(0.9, pauses.share / std::max(1 - busy_, 0.01));
  }

  MeasuredLatency run_;
  double busy_;
};

/// Runs requests of one cost at a load, on cores that must be woken as those of `costs`.
Latencies simulated(const MeasuredLoad& load, double cv, std::uint32_t cores,
                    const Registries& registries, const LearntCosts& costs, const LearntLog& log) {
  const LearntWork work{.request = {load.mean_us, 0, true}, .cv = cv, .has_cv = true};
  const LearntCosts plain{.reads = work,
                          .log = log,
                          .mix = log.flush.known ? LearntMix{.put = 1} : LearntMix{.get = 1},
                          .wake = costs.wake};
  return {simulate_costs(plain, cores, load.rate, registries).latency,
          load.rate * load.mean_us * 1e-6 / cores};
}

/// A spread and pauses, and how well they explain the measurements.
struct Explanation {
  double cv{1};
  LearntPauses pauses{};
  double way_us{};  ///< below 0 where the run at the first load is slower than what was measured
  /// The logarithm of the factor between a measured and a simulated figure, on average. Factors are
  /// not squared, so that one disturbed measurement does not decide.
  double off{INFINITY};
};

Explanation explained(const Loads& loads, const std::vector<Latencies>& runs, double cv,
                      const LearntPauses& pauses) {
  Explanation e{.cv = cv, .pauses = pauses, .off = 0};
  double figures = 0;
  for (std::size_t i = 0; i < loads.size(); ++i) {
    const MeasuredLatency run = runs[i].with(pauses);
    if (i == 0) e.way_us = loads[0].p50_us - run.p50;
    for (const MeasuredLatency& measured : loads[i].latencies) {
      for (const auto figure : {&MeasuredLatency::mean, &MeasuredLatency::p50,
                                &MeasuredLatency::p90, &MeasuredLatency::p99}) {
        if (!(measured.*figure > 0)) continue;
        e.off += std::abs(std::log((run.*figure + std::max(e.way_us, 0.0)) / measured.*figure));
        ++figures;
      }
    }
  }
  e.off /= figures;
  return e;
}

/// All pauses that are tried: for 0.1% to 20% of the time, and from a tenth of a request's cost to
/// 1,000 times that cost.
std::vector<LearntPauses> possible_pauses(double cost_us) {
  std::vector<LearntPauses> all;
  for (int share = 0; share < 24; ++share) {
    for (int length = 0; length <= 32; ++length) {
      all.push_back({.share = 1e-3 * std::pow(10, share / 10.0),
                     .length_us = cost_us / 10 * std::pow(10, length / 8.0)});
    }
  }
  return all;
}

Explanation best_explanation(const Loads& loads, std::uint32_t cores, const Registries& registries,
                             bool find_pauses, const LearntCosts& costs, const LearntLog& log) {
  std::array<std::vector<Latencies>, kSpreads.size()> by_spread;
  for (std::size_t s = 0; s < kSpreads.size(); ++s) {
    for (const MeasuredLoad& load : loads) {
      by_spread[s].push_back(simulated(load, kSpreads[s], cores, registries, costs, log));
    }
  }
  Explanation best;
  for (std::size_t third = 0; third <= 3 * (kSpreads.size() - 1); ++third) {
    const std::size_t s = std::min(third / 3, kSpreads.size() - 2);
    const double part = static_cast<double>(third - 3 * s) / 3;
    const double cv = std::lerp(kSpreads[s], kSpreads[s + 1], part);
    std::vector<Latencies> runs;
    for (std::size_t i = 0; i < loads.size(); ++i) {
      runs.push_back(by_spread[s][i].towards(by_spread[s + 1][i], part));
    }
    const auto weigh = [&](const LearntPauses& pauses, double handicap) {
      Explanation e = explained(loads, runs, cv, pauses);
      e.off += handicap;
      if (e.off < best.off) best = e;
    };
    weigh(find_pauses ? LearntPauses{} : costs.pauses, 0);
    if (!find_pauses) continue;
    // Pauses have to explain more than the chance in a simulation.
    for (const LearntPauses& pauses : possible_pauses(std::max(loads[0].mean_us, 1.0))) {
      weigh(pauses, kNoise);
    }
  }
  return best;
}

/// How much longer than one flush a write waits in the mean, since another one may be on its way:
/// half of a flush, if there is one. Writes come at random, and a flush always takes `flush_us`.
double flushes_waited(double rate, double flush_us) {
  const double writes = rate * flush_us * 1e-6;  // that come during a flush
  return 1 + 0.5 * writes / (writes + std::exp(-writes));
}

/// The flush for which writes wait so long in the mean.
double flush_of(double rate, double waited_us) {
  double low = waited_us / 1.5;
  double high = waited_us;
  for (int i = 0; i < 40; ++i) {
    const double us = (low + high) / 2;
    (us * flushes_waited(rate, us) < waited_us ? low : high) = us;
  }
  return low;
}

}  // namespace

LearntLog log_by_wait(double writes_per_s, double waited_us, double within_us) {
  const double flush_us = flush_of(writes_per_s, waited_us);
  return {.flush = {.us = flush_us,
                    .within_us = within_us / flushes_waited(writes_per_s, flush_us),
                    .known = true}};
}

MeasuredLatency with_pauses(const MeasuredLatency& run, double busy, const LearntPauses& pauses) {
  return Latencies{run, busy}.with(pauses);
}

void learn_spread(const Loads& loads, std::uint32_t cores, const Registries& registries,
                  bool find_pauses, LearntCosts& costs, LearntWork& work) {
  const Explanation best = best_explanation(loads, cores, registries, find_pauses, costs, {});
  costs.pauses = best.pauses;
  work.cv = best.cv;
  work.has_cv = true;
  work.way_us = std::max(0.0, best.way_us);
  // The measured median stays what it is, so whatever a request costs less belongs to the way.
  MeasuredLoad cheaper = loads[0];
  cheaper.mean_us -= work.request.within_us;
  if (!(cheaper.mean_us > 0)) return;
  const Latencies run = simulated(cheaper, work.cv, cores, registries, costs, {});
  const double within_us = loads[0].p50_us - best.way_us - run.with(best.pauses).p50;
  if (std::isfinite(within_us)) work.way_within_us = std::abs(within_us);
}

void learn_log(const Loads& loads, std::uint32_t cores, const Registries& registries,
               LearntCosts& costs) {
  const MeasuredLoad& top = loads[0];
  LearntWork& writes = costs.writes;
  const double way_us = costs.reads.way_us;
  LearntLog log = log_by_wait(top.rate, writes.way_us - way_us,
                              std::hypot(costs.reads.way_within_us, writes.way_within_us));
  // A part of what looked like a spread of the costs is the wait for a flush that has begun.
  const Explanation best = best_explanation(loads, cores, registries, false, costs, log);
  writes.cv = best.cv;
  writes.way_us = way_us;
  double& flush_us = log.flush.us;
  flush_us = std::max(flush_us / 2,
                      flush_us + (best.way_us - way_us) / flushes_waited(top.rate, flush_us));

  // A write that comes during a stall waits for its end, so the waits are spread evenly.
  const Latencies run = simulated(top, writes.cv, cores, registries, costs, log);
  const MeasuredLatency simulated_top = run.with(costs.pauses);
  std::vector<double> all_p99_us;
  for (const MeasuredLatency& l : top.latencies) all_p99_us.push_back(l.p99 - way_us);
  std::ranges::sort(all_p99_us);
  const double p99_us = all_p99_us[(all_p99_us.size() - 1) / 2];
  if (p99_us > (1 + 5 * kNoise) * simulated_top.p99) {
    const double stalled = (0.01 - run.part_above(p99_us, costs.pauses)) / LearntLog::kStalled;
    log.stall_us = (p99_us - simulated_top.p50) / (1 - stalled);
  }
  costs.log = log;
}

}  // namespace shardsim
