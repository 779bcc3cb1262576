#include "sim/tools/fit/costs.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include "sim/config/readable.h"
#include "sim/engine/error.h"
#include "sim/tools/fit/cost_config.h"
#include "sim/tools/fit/mean_costs.h"
#include "sim/tools/fit/spread.h"

namespace shardsim {

namespace {

constexpr double kLeastUnderLoad = 0.2;  ///< below it, a request costs much more than under load
constexpr double kMostUnderLoad = 0.9;   ///< above it, requests are served together and cost less
constexpr double kMostSteadyLoad = 0.7;  ///< above it, latencies change too much from run to run
constexpr double kNoLatency = 0.85;      ///< above it, latencies are not predicted
constexpr double kFull = 0.98;           ///< from it on, queues only grow
constexpr double kSameLoad = 0.85;       ///< loads from this part of the highest on are one load

using Spans = std::vector<MeasuredSpan>;

double busy_of(const MeasuredSpan& s, std::uint32_t cores) {
  return s.processor_s / s.seconds / cores;
}
double median(std::vector<double> values) {
  if (values.empty()) return kNotMeasured;
  std::ranges::sort(values);
  return (values[(values.size() - 1) / 2] + values[values.size() / 2]) / 2;
}
template <class Value>
double median_of(const Spans& spans, const Value& value) {
  std::vector<double> all;
  for (const MeasuredSpan& s : spans) {
    if (const double v = value(s); !std::isnan(v)) all.push_back(v);
  }
  return median(std::move(all));
}
double records_of(const MeasuredSpan& s) { return s.reads.records + s.writes.records; }
bool has_quantiles(const MeasuredSpan& s) {
  return !std::isnan(s.latency.p50) && !std::isnan(s.latency.p99);
}
/// The spans at the highest rate, and those close to it.
Spans busiest(const Spans& spans) {
  double most = 0;
  for (const MeasuredSpan& s : spans) most = std::max(most, s.rate());
  Spans found;
  for (const MeasuredSpan& s : spans) {
    if (s.rate() >= kSameLoad * most) found.push_back(s);
  }
  return found;
}

double mean_cost_us(const LearntCosts& costs, const MeasuredSpan& s) {
  return (costs.reads.mean_us(s.reads) * s.reads.requests +
          costs.writes.mean_us(s.writes) * s.writes.requests) /
         s.requests();
}

/// The measurements of one load.
MeasuredLoad load_of(const Spans& spans, const LearntCosts& costs) {
  MeasuredLoad load{
      .rate = median_of(spans, [](const MeasuredSpan& s) { return s.rate(); }),
      .mean_us = median_of(spans, [&](const MeasuredSpan& s) { return mean_cost_us(costs, s); }),
      .p50_us = median_of(spans, [](const MeasuredSpan& s) { return s.latency.p50; })};
  for (const MeasuredSpan& s : spans) load.latencies.push_back(s.latency);
  return load;
}

/// The three highest loads, from the highest one down. Each load takes simulations of its own.
std::vector<MeasuredLoad> loads_of(Spans spans, const LearntCosts& costs) {
  std::vector<MeasuredLoad> loads;
  while (!spans.empty() && loads.size() < 3) {
    const Spans top = busiest(spans);
    loads.push_back(load_of(top, costs));
    const double least = std::ranges::min(top, {}, &MeasuredSpan::rate).rate();
    std::erase_if(spans, [&](const MeasuredSpan& s) { return s.rate() >= least; });
  }
  return loads;
}

/// Spans with reads alone, or with writes alone, of the fewest records in a request.
Spans plain_spans(const Spans& spans, MeasuredWork MeasuredSpan::*work) {
  Spans found;
  double fewest = INFINITY;
  for (const MeasuredSpan& s : spans) {
    const MeasuredWork& w = s.*work;
    if (!has_quantiles(s) || w.requests < 0.99 * s.requests()) continue;
    fewest = std::min(fewest, w.records / w.requests);
    found.push_back(s);
  }
  std::erase_if(found, [&](const MeasuredSpan& s) {
    return (s.*work).records > 1.5 * fewest * (s.*work).requests;
  });
  return found;
}

/// What a request takes that keeps no core, in the median at all loads. It includes queues.
double other_us(const Spans& spans, const LearntCosts& costs) {
  return median_of(spans,
                   [&](const MeasuredSpan& s) { return s.latency.p50 - mean_cost_us(costs, s); });
}

/// Whether writes wait for more than a core and the way, which reads do too. A difference of less
/// than a quarter of their time can be chance.
bool wait_for_a_log(const Spans& reads, const Spans& writes, const LearntCosts& costs) {
  if (reads.empty() || writes.empty()) return false;
  const double least_us = load_of(busiest(writes), costs).p50_us / 4;
  return costs.writes.way_us - costs.reads.way_us > least_us &&
         other_us(writes, costs) - other_us(reads, costs) > least_us;
}

/// Finds the log in requests of both kinds that were measured at once. What writes took longer than
/// reads, beyond the cores, is the wait for it. The latencies of the spans are then those of reads.
LearntLog take_log_out(Spans& spans, const LearntCosts& costs) {
  std::vector<double> more_us;
  std::vector<double> writes_us;
  std::vector<double> rates;
  for (const MeasuredSpan& s : spans) {
    if (std::isnan(s.write_latency.p50)) continue;
    more_us.push_back(s.write_latency.p50 - costs.writes.mean_us(s.writes) -
                      (s.read_latency.p50 - costs.reads.mean_us(s.reads)));
    writes_us.push_back(s.write_latency.p50);
    rates.push_back(s.writes.requests / s.seconds);
  }
  if (more_us.size() < spans.size() || !(median(more_us) > median(writes_us) / 4)) return {};
  for (MeasuredSpan& s : spans) s.latency = s.read_latency;
  const double within_us = more_us.size() > 2
                               ? jackknife_within(more_us) / static_cast<double>(more_us.size() - 1)
                               : kNotMeasured;
  return log_by_wait(median(rates), median(more_us), within_us);
}

void learn_spreads(const Spans& spans, std::uint32_t cores, const Registries& registries,
                   LearntCosts& costs) {
  // Reads and writes meet the same pauses. Reads tell them better, since they wait for no disk.
  const auto learn = [&](const Spans& from, LearntWork& work) {
    if (from.empty()) return;
    learn_spread(loads_of(from, costs), cores, registries, !costs.reads.has_cv, costs, work);
  };
  // This is the spread of whole requests. What does not vary in them leaves more for the rest.
  const auto leave_to_request = [&](const Spans& from, LearntWork& work) {
    if (from.empty() || !(work.request.us > 0)) return;
    work.cv *= load_of(busiest(from), costs).mean_us / work.request.us;
  };
  const Spans reads = plain_spans(spans, &MeasuredSpan::reads);
  const Spans writes = plain_spans(spans, &MeasuredSpan::writes);
  learn(reads, costs.reads);
  learn(writes, costs.writes);
  if (wait_for_a_log(reads, writes, costs)) {
    learn_log(loads_of(writes, costs), cores, registries, costs);
  }
  leave_to_request(reads, costs.reads);
  leave_to_request(writes, costs.writes);
  if (costs.reads.has_cv || costs.writes.has_cv) return;
  Spans mixed;
  for (const MeasuredSpan& s : spans) {
    if (has_quantiles(s)) mixed.push_back(s);
  }
  if (!mixed.empty()) costs.log = take_log_out(mixed, costs);
  learn(mixed, costs.reads);
  costs.writes.cv = costs.reads.cv;
  costs.writes.way_us = costs.reads.way_us;
  costs.writes.has_cv = costs.reads.has_cv;
}

/// The mean time that a request waits for one of the cores: exact for exponential costs (Erlang's
/// formula), and for any on one core (Pollaczek and Khinchine's).
double mean_wait_us(double rate, std::uint32_t cores, double mean_us, double cv) {
  const double load = rate * mean_us * 1e-6;
  if (load >= cores) return INFINITY;
  return share_that_waits(load, cores) * mean_us / (cores - load) * (1 + cv * cv) / 2;
}

/// The mean cost that explains best how the mean latency rises with the load.
double cost_by_latency(const Spans& spans, std::uint32_t cores, double cv) {
  double most = 0;
  for (const MeasuredSpan& s : spans) most = std::max(most, s.rate());
  double best = 0;
  double least = INFINITY;
  constexpr int kSteps = 1000;
  for (int i = 1; i < kSteps; ++i) {
    const double mean_us = 1e6 * cores / most * i / kSteps;
    double way = 0;
    std::vector<double> rest;
    for (const MeasuredSpan& s : spans) {
      rest.push_back(s.latency.mean - mean_us - mean_wait_us(s.rate(), cores, mean_us, cv));
      way += rest.back() / static_cast<double>(spans.size());
    }
    way = std::max(way, 0.0);
    double squares = 0;
    for (std::size_t k = 0; k < rest.size(); ++k) {
      const double off = (rest[k] - way) / spans[k].latency.mean;
      squares += off * off;
    }
    if (squares < least) {
      least = squares;
      best = mean_us;
    }
  }
  return best;
}

std::string percent(double part) { return fmt::format("{:.0f}%", 100 * part); }

constexpr const char* kMeasure = "measure at 20%, 40% and 60% of what the server can take";

[[noreturn]] void same_loads(const std::string& file, const std::string& load) {
  throw UsageError(fmt::format(
      "{}: all measurements have about the same load, {}, so they don't tell what a request costs "
      "from what is always there; {}",
      file, load, kMeasure));
}

/// Throws if none of the loads is one from which costs can be learnt.
void check_loads(const Spans& spans, std::uint32_t cores, const std::string& file) {
  double least = INFINITY;
  double most = 0;
  for (const MeasuredSpan& s : spans) {
    least = std::min(least, busy_of(s, cores));
    most = std::max(most, busy_of(s, cores));
  }
  if (most > 1.1) {
    throw UsageError(
        fmt::format("{}: the processor time is that of {:.1f} cores, and --cores says {}; give the "
                    "number of cores that the server may use",
                    file, most * cores, cores));
  }
  if (least > kNoLatency) {
    throw UsageError(fmt::format(
        "{}: all measurements keep the server busy for more than 85% of the time ({} to "
        "{}), where latencies are a matter of chance; {}",
        file, percent(least), percent(most), kMeasure));
  }
  if (most < kLeastUnderLoad) {
    throw UsageError(fmt::format(
        "{}: the server was busy for at most {} of the time, and a request costs up to twice as "
        "much at rest as under load; {}{}",
        file, percent(most), kMeasure,
        cores > 1 ? fmt::format(", or give fewer --cores than {}", cores) : ""));
  }
  if (most < 1.2 * least)
    same_loads(file,
               percent(median_of(spans, [&](const MeasuredSpan& s) { return busy_of(s, cores); })) +
                   " of the cores");
}

/// The spans from which costs can be learnt: those that are neither close to rest nor to the limit.
/// Operations that wait for a disk never keep the cores busy, so their highest loads count.
Spans of_usual_load(const Spans& spans, std::uint32_t cores, const std::string& file) {
  std::map<std::string, double> most;
  for (const MeasuredSpan& s : spans) {
    double& busy = most[s.operation];
    busy = std::max(busy, busy_of(s, cores));
  }
  Spans found;
  for (const MeasuredSpan& s : spans) {
    const double busy = busy_of(s, cores);
    const double least = std::min(kLeastUnderLoad, most[s.operation] / 2);
    if (busy >= least && busy <= kMostUnderLoad) found.push_back(s);
  }
  if (found.empty()) {
    throw UsageError(
        fmt::format("{}: no measurement keeps the server busy for {} to {} of the time, where "
                    "costs are those of "
                    "usual loads; {}",
                    file, percent(kLeastUnderLoad), percent(kMostUnderLoad), kMeasure));
  }
  return found;
}

/// Takes the highest load of each operation out of the spans, if two others are left.
std::vector<Spans> take_highest(Spans& spans) {
  std::map<std::string, Spans> by_operation;
  for (const MeasuredSpan& s : spans) {
    by_operation[fmt::format("{}/{:.1f}", s.operation, records_of(s) / s.requests())].push_back(s);
  }
  std::vector<Spans> taken;
  Spans left;
  for (const auto& [name, all] : by_operation) {
    const Spans highest = busiest(all);
    double most = 0;
    for (const MeasuredSpan& s : highest) most = std::max(most, s.rate());
    Spans lower;
    for (const MeasuredSpan& s : all) {
      if (s.rate() < kSameLoad * most) lower.push_back(s);
    }
    const bool two = !lower.empty() && busiest(lower).size() < lower.size();
    if (two) taken.push_back(highest);
    const Spans& stay = two ? lower : all;
    left.insert(left.end(), stay.begin(), stay.end());
  }
  spans = std::move(left);
  return taken;
}

bool for_several(const MeasuredWork& work) { return work.records > 1.5 * work.requests; }

/// Says for how many keys requests for several ask. A config has one number for all of them, so it
/// is the one with which the records cost as much.
void count_keys(const Spans& spans, const LearntCosts& costs, LearntMix& mix) {
  double requests = 0;
  double further = 0;
  double fewest = INFINITY;
  double most = 0;
  const auto add = [&](const MeasuredWork& work, const LearntWork& learnt) {
    if (!for_several(work)) return;
    const double weight = learnt.record.us + 1e-6;  // it may be unknown of all
    requests += weight * work.requests;
    further += weight * (work.records - work.requests);
    fewest = std::min(fewest, work.records / work.requests);
    most = std::max(most, work.records / work.requests);
  };
  for (const MeasuredSpan& s : spans) {
    add(s.reads, costs.reads);
    add(s.writes, costs.writes);
  }
  if (requests > 0) mix.keys = std::round(1 + further / requests);
  mix.keys_differ = most > 1.2 * fewest;
}

/// Says what the requests were. The measurements may have had one operation after the other, each
/// at loads of its own, so only the time of the cores tells a load of all together.
void describe_spans(const Spans& spans, LearntCosts& costs) {
  LearntMix& mix = costs.mix;
  double requests = 0;
  double records = 0;
  double kib = 0;
  double work_us = 0;
  double most_us = 0;
  for (const MeasuredSpan& s : spans) {
    (for_several(s.reads) ? mix.multi_get : mix.get) += s.reads.requests;
    (for_several(s.writes) ? mix.multi_put : mix.put) += s.writes.requests;
    requests += s.requests();
    records += records_of(s);
    kib += s.reads.kib + s.writes.kib;
    work_us += mean_cost_us(costs, s) * s.requests();
    most_us = std::max(most_us, mean_cost_us(costs, s) * s.rate());
  }
  count_keys(spans, costs, mix);
  costs.spans = spans.size();
  costs.rate = work_us > 0 ? most_us / work_us * requests : busiest(spans)[0].rate();
  costs.record_kib = kib / records;
}

/// How busy the cores are with these costs. The busier they are, the fewer requests wake them.
double busy_with(const LearntCosts& costs, const MeasuredLoad& at, std::uint32_t cores) {
  double load = 0;
  for (int i = 0; i < 20; ++i) {
    const double us = at.mean_us + costs.wake.us * (1 - share_that_waits(load, cores));
    load = at.rate * us * 1e-6 + costs.background;
  }
  return load / cores;
}

/// Compares measurements with a run of the costs at their load.
HeldOut predicted(Spans spans, LearntCosts costs, std::uint32_t cores,
                  const Registries& registries) {
  const bool reads = costs.log.flush.known && !std::isnan(spans[0].read_latency.p50);
  if (reads) {
    for (MeasuredSpan& s : spans) s.latency = s.read_latency;
  }
  costs.mix = {};
  describe_spans(spans, costs);
  const MeasuredLoad target = load_of(spans, costs);
  const bool known = !std::isnan(target.p50_us) && (costs.reads.has_cv || costs.writes.has_cv);
  const LearntPauses pauses = std::exchange(costs.pauses, {});
  SimulatedCosts run =
      simulate_costs(costs, cores, target.rate, registries, reads ? "ops/get" : "requests");
  run.latency = with_pauses(run.latency, target.rate * target.mean_us * 1e-6 / cores, pauses);
  const auto latency = [&](double us) {
    return !known ? kNotMeasured : run.busy + pauses.share >= kFull ? INFINITY : us;
  };
  return {.operation = reads ? "reads" : spans[0].operation,
          .rate = target.rate,
          .busy = median_of(spans, [&](const MeasuredSpan& s) { return busy_of(s, cores); }),
          .busy_predicted = busy_with(costs, target, cores),
          .p50_us = target.p50_us,
          .p50_predicted_us = latency(run.latency.p50),
          .p99_us = median_of(spans, [](const MeasuredSpan& s) { return s.latency.p99; }),
          .p99_predicted_us = latency(run.latency.p99)};
}

/// The spans from whose latencies the rest is learnt: those that leave a core some time.
Spans calm_spans(const Spans& spans, const LearntCosts& costs, std::uint32_t cores) {
  Spans calm = spans;
  std::erase_if(calm, [&](const MeasuredSpan& s) {
    return s.rate() * mean_cost_us(costs, s) * 1e-6 > kMostSteadyLoad * cores;
  });
  return calm.empty() ? spans : calm;
}

/// Learns the mean cost from how the mean latency rises with the load.
LearntCosts learn_by_latency(Spans spans, std::uint32_t cores, const Registries& registries) {
  LearntCosts costs{.by_latency = true};
  costs.log = take_log_out(spans, costs);
  LearntWork& work = costs.reads;
  for (int i = 0; i < 2; ++i) {
    work.request = {
        .us = cost_by_latency(spans, cores, work.cv), .within_us = kNotMeasured, .known = true};
    costs.writes.request = work.request;
    Spans calm = calm_spans(spans, costs, cores);
    std::erase_if(calm, [](const MeasuredSpan& s) { return !has_quantiles(s); });
    if (calm.empty()) break;
    learn_spread(loads_of(calm, costs), cores, registries, true, costs, work);
  }
  const std::size_t groups = std::min<std::size_t>(spans.size(), 20);
  std::vector<double> others;
  for (std::size_t g = 0; g < groups; ++g) {
    Spans rest;
    for (std::size_t i = 0; i < spans.size(); ++i) {
      if (i % groups != g) rest.push_back(spans[i]);
    }
    others.push_back(cost_by_latency(rest, cores, work.cv));
  }
  if (groups > 3) work.request.within_us = jackknife_within(others);
  costs.writes = work;
  describe_spans(spans, costs);
  costs.reads.request.known = costs.mix.get + costs.mix.multi_get > 0;
  costs.writes.request.known = costs.mix.put + costs.mix.multi_put > 0;
  costs.most_busy = costs.rate * work.request.us * 1e-6 / cores;
  return costs;
}

LearntCosts learn_by_processor(const Spans& spans, std::uint32_t cores,
                               const Registries& registries) {
  LearntCosts costs{.least_busy = 1};
  learn_means(spans, cores, costs);
  learn_spreads(calm_spans(spans, costs, cores), cores, registries, costs);
  describe_spans(spans, costs);
  for (const MeasuredSpan& s : spans) {
    costs.least_busy = std::min(costs.least_busy, busy_of(s, cores));
    costs.most_busy = std::max(costs.most_busy, busy_of(s, cores));
  }
  return costs;
}

/// Spans that tell latencies and their loads, without processor time.
Spans with_latencies(Spans spans, const std::string& file) {
  std::erase_if(spans, [](const MeasuredSpan& s) { return std::isnan(s.latency.mean); });
  if (spans.empty()) {
    throw UsageError(fmt::format(
        "{}: without processor time the mean latency at several loads is needed; add it, such as a "
        "column mean_us, or the server's processor time in seconds (cpu_s)",
        file));
  }
  if (median_of(spans, [](const MeasuredSpan& s) { return s.latency.p50; }) == 0) {
    throw UsageError(fmt::format(
        "{}: more than half of the latencies are 0, so their unit is too large for these requests; "
        "write them in microseconds",
        file));
  }
  // A span with two loads tells neither. But where the load always changes, there is nothing
  // better.
  if (2 * std::ranges::count(spans, true, &MeasuredSpan::steady) > std::ssize(spans)) {
    std::erase_if(spans, [](const MeasuredSpan& s) { return !s.steady; });
  }
  if (spans.size() == 1) {
    throw UsageError(
        fmt::format("{}: there is one measurement, of {} requests, and costs are learnt from "
                    "several loads; {}, with 2,000 requests or more at each",
                    file, readable_count(spans[0].requests()), kMeasure));
  }
  const Spans highest = busiest(spans);
  if (highest.size() == spans.size()) {
    same_loads(file, readable_count(highest[0].rate()) + " a second");
  }
  return spans;
}

}  // namespace

double LearntWork::mean_us(const MeasuredWork& work) const {
  if (!(work.requests > 0)) return 0;
  return request.us + record.us * (work.records / work.requests - 1) +
         kib.us * work.kib / work.requests;
}

LearntCosts learn_costs(const Spans& all, std::uint32_t cores, const std::string& file,
                        const Registries& registries) {
  Spans spans;
  for (const MeasuredSpan& s : all) {
    if (!std::isnan(s.processor_s)) spans.push_back(s);
  }
  const bool by_latency = spans.empty();
  if (by_latency) {
    spans = with_latencies(all, file);
  } else {
    check_loads(spans, cores, file);
    spans = of_usual_load(spans, cores, file);
  }
  const auto learn = [&](const Spans& from) {
    return by_latency ? learn_by_latency(from, cores, registries)
                      : learn_by_processor(from, cores, registries);
  };
  Spans lower = spans;
  const std::vector<Spans> highest = take_highest(lower);
  LearntCosts costs = learn(spans);
  costs.all = all.size();
  if (by_latency && costs.most_busy < kLeastUnderLoad) {
    throw UsageError(fmt::format(
        "{}: latencies hardly rise with the load, so they don't tell a server's work from the way "
        "there; measure up to a higher load, or the server's processor time as well",
        file));
  }
  if (highest.empty()) return costs;
  const LearntCosts without = learn(lower);
  for (const Spans& s : highest) {
    costs.held_out.push_back(predicted(s, without, cores, registries));
  }
  return costs;
}

}  // namespace shardsim
