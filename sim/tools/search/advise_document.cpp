#include "sim/tools/search/advise_document.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <vector>

#include "sim/config/readable.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/output/table.h"
#include "sim/tools/stats/slo.h"

namespace shardsim {

namespace {

/// A column of the table with one cost of the remedies. It shows how the cost changes against the
/// config as it is.
struct RemedyCostColumn {
  const char* title;
  double RemedyCost::*what;
  bool absolute;  ///< show the cost itself, as a percentage, and not its change

  std::string text(const RemedyTrial& trial, const RemedyTrial& before) const {
    const double now = trial.cost.*what;
    if (absolute) return readable_percent(now);
    const double percent = std::round(100 * (now / (before.cost.*what) - 1));
    if (std::isnan(percent)) return "-";
    return percent == 0 ? "same" : fmt::format("{:+.0f}%", percent);
  }
};
constexpr RemedyCostColumn kRemedyCosts[] = {{"node-hours", &RemedyCost::node_hours, false},
                                             {"messages", &RemedyCost::messages, false},
                                             {"bytes", &RemedyCost::bytes, false},
                                             {"stale reads", &RemedyCost::stale_reads, true}};

bool more_stale(const RemedyTrial& trial, const RemedyTrial& before) {
  return trial.cost.stale_reads > before.cost.stale_reads + 1e-4;
}

/// Says which metric of a trial is nearest to its limit, and how near: "the p99 latency of get is
/// 12.1 ± 0.3ms, 0.605 of the limit".
std::string state_of(const Advice& found, const RemedyTrial& t) {
  const Expectation& part = found.objective[t.nearest];
  const Estimate& figure = t.parts[t.nearest];
  const std::string what =
      part.metric == kFailedShare
          ? readable_percent(figure.value) + " of the requests fail"
          : fmt::format("{} is {}", phrase(part.metric), readable_figure(part.metric, figure));
  const double own = part.at_most ? figure.value / *part.at_most : *part.at_least / figure.value;
  std::string text =
      fmt::format("{}, {} {} limit", what, readable_ratio(own), own > 1 ? "times the" : "of the");
  // Under each seed another limit may be the worst one, so the mean of the worst limits can be
  // above 1 even if the mean of this limit is not.
  if (own < 1 && t.used.value > 1) {
    text += fmt::format("; but on average a run has {} times what one of the limits allows",
                        readable_ratio(t.used.value));
  }
  return text;
}

/// How much a trial carries, and how that compares with the load. Empty if that is unknown because
/// requests fail at any load.
std::string carried_text(const Advice& so_far, const RemedyTrial& trial) {
  const double carried = trial.parts.back().value;
  const double load = so_far.offered_per_s;
  if (std::isnan(carried)) return trial.failed.value > 0 ? "" : "has more to do than it can";
  if (carried < load) {
    return fmt::format("carries {} of {} requests/s", readable_count(carried),
                       readable_count(load));
  }
  return fmt::format("carries {} requests/s, {:.1f} times the load", readable_count(carried),
                     carried / load);
}

/// The first trial that meets the objective without stale reads and without a price that no metric
/// shows, for users who won't pay these. Null where the best trial has neither.
const RemedyTrial* without_price(const Advice& found) {
  const RemedyTrial& before = found.trials[found.as_it_is];
  const auto free = [&](const RemedyTrial& t) {
    return t.prices.empty() && !more_stale(t, before);
  };
  if (free(found.trials[found.best])) return nullptr;
  const auto other = std::ranges::find_if(found.trials, [&](const RemedyTrial& t) {
    return free(t) && !t.remedies.empty() && t.seeds > 1 && t.kept == t.seeds &&
           t.cost.node_hours <= before.cost.node_hours && t.used.value < before.used.value;
  });
  return other == found.trials.end() ? nullptr : &*other;
}

std::string kept_text(const RemedyTrial& t) {
  return fmt::format("{} of {} seeds", t.kept, t.seeds);
}

/// The other values of the sweep: "partition_by order 38.4k/s, time 19.9k/s".
std::string others_of_sweep(const Advice& found) {
  std::vector<std::string> others;
  std::string setting;
  for (const RemedyTrial& t : found.trials) {
    if (t.remedies.empty()) continue;
    std::string name = name_of(t);
    const std::string first = name.substr(0, name.find(' ') + 1);
    if (first == setting) name.erase(0, first.size());
    setting = first;
    const double carried = t.parts.back().value;
    others.push_back(
        fmt::format("{} {}", name, std::isnan(carried) ? "fails" : readable_count(carried) + "/s"));
  }
  return fmt::format("{}", fmt::join(others, ", "));
}

/// What to say if the config as it is carries its load, in two lines.
std::string carries_already(const Advice& found, const Selection& values) {
  const RemedyTrial& before = found.trials[found.as_it_is];
  const RemedyTrial& best = found.trials[found.best];
  const std::string text =
      fmt::format("Nothing has to be done: {} {}.\n",
                  values.empty() ? "it" : selection_text(values), carried_text(found, before));
  if (found.best != found.as_it_is) {
    return text + fmt::format("Better still is {}: {}.", name_of(best), gain_text(found, best));
  }
  if (found.swept > 0) return text + "No better by a tenth: " + others_of_sweep(found) + ".";
  // The objective in this hint can be typed as it stands.
  return text + fmt::format("p99 is {}; to halve it: --objective 'requests.latency_us.p99 < {}'",
                            readable_us(before.p99_us.value), readable_us(before.p99_us.value / 2));
}

std::string carries_answer(const Advice& found, const Selection& values) {
  const RemedyTrial& before = found.trials[found.as_it_is];
  const RemedyTrial& best = found.trials[found.best];
  if (before.used.value <= 1) return carries_already(found, values);
  const std::string now = fmt::format("As it is: {}.", gain_text(found, before));
  if (found.best == found.as_it_is) return "Nothing that was tried helps. " + now;
  std::string text =
      fmt::format("What helps most: {}: {}. {}", name_of(best), gain_text(found, best), now);
  if (best.used.value > 1) return text + " That is not enough yet.";
  if (best.kept < best.seeds) text += fmt::format(" It is enough under {}.", kept_text(best));
  return text;
}

}  // namespace

std::string name_of(const RemedyTrial& trial) {
  return trial.remedies.empty() ? "as it is" : fmt::format("{}", fmt::join(trial.remedies, " + "));
}

std::string gain_text(const Advice& so_far, const RemedyTrial& trial) {
  if (!so_far.carries) return state_of(so_far, trial);
  std::vector<std::string> all;
  // If requests fail for another reason than the load, what the system could carry is no gain.
  const bool fails = trial.failed.value > kUsualFailures;
  const std::string carried = carried_text(so_far, trial);
  if (!carried.empty() && !(fails && trial.parts.back().value >= so_far.offered_per_s)) {
    all.push_back(carried);
  }
  if (fails) {
    all.push_back(readable_percent(trial.failed.value) + " of the requests fail");
  }
  if (std::isfinite(trial.p99_us.value)) all.push_back("p99 " + readable_us(trial.p99_us.value));
  return fmt::format("{}", fmt::join(all, "; "));
}

std::string price_text(const RemedyTrial& trial, const RemedyTrial& before) {
  std::vector<std::string> all;
  const auto add = [&](double RemedyCost::*what, const char* name) {
    const double share = trial.cost.*what / before.cost.*what - 1;
    if (share > 0.005) all.push_back(fmt::format("{:.0f}% more {}", 100 * share, name));
  };
  add(&RemedyCost::node_hours, "node-hours");
  add(&RemedyCost::messages, "messages");
  add(&RemedyCost::bytes, "bytes on the network");
  if (more_stale(trial, before)) {
    all.push_back(fmt::format("{} stale reads", readable_percent(trial.cost.stale_reads)));
  }
  std::string text =
      all.empty() ? "no more nodes, messages or bytes" : fmt::format("{}", fmt::join(all, ", "));
  for (const std::string& price : trial.prices) text += "; " + price;
  return text;
}

std::string trials_table(const Advice& found, const Terminal& t) {
  constexpr auto kRight = TextTable::Side::right;
  const RemedyTrial& before = found.trials[found.as_it_is];
  std::vector<TextTable::Column> columns{{"remedies"}, {"of the limit", kRight}, {"breaks first"}};
  std::vector<RemedyCostColumn> costs;
  for (const RemedyCostColumn& c : kRemedyCosts) {
    const auto same = [&](const RemedyTrial& trial) {
      return c.text(trial, before) == c.text(before, before);
    };
    if (std::ranges::all_of(found.trials, same)) continue;
    costs.push_back(c);
    columns.push_back({c.title, kRight});
  }
  columns.push_back({"worth its cost", kRight});
  TextTable table{columns};
  for (const RemedyTrial& trial : found.trials) {
    const std::string& metric = found.objective[trial.nearest].metric;
    std::vector<std::string> row{
        name_of(trial),
        readable_figure("", trial.used) + (trial.letters.empty() ? "" : " " + trial.letters),
        metric == kFailedShare
            ? metric
            : (t.tables == TableFormat::csv ? column_titles(std::vector{metric})
                                            : column_headings(std::vector{metric}))
                  .front()};
    for (const RemedyCostColumn& c : costs) row.push_back(c.text(trial, before));
    row.emplace_back(trial.dominated ? "" : "*");
    table.row(std::move(row));
  }
  return table.folded(t, 2);
}

std::string best_trials(const Advice& found, const Terminal& t) {
  constexpr std::size_t kBest = 3;
  const RemedyTrial& before = found.trials[found.as_it_is];
  std::vector<const RemedyTrial*> all{&found.trials[found.best]};
  for (const RemedyTrial& trial : found.trials) {
    // Those that ran under several seeds come first, since one run may have been lucky.
    if (all.size() < kBest && &trial != all.front() && trial.seeds > 1) all.push_back(&trial);
  }
  for (const RemedyTrial& trial : found.trials) {
    const bool there = std::ranges::find(all, &trial) != all.end();
    if (all.size() < kBest && !there && trial.used.value < before.used.value) all.push_back(&trial);
  }
  std::erase_if(all, [](const RemedyTrial* trial) { return trial->remedies.empty(); });
  std::string text;
  for (const RemedyTrial* trial : all) {
    text += wrapped(inked(t, Ink::bold, name_of(*trial)), t.width, 2) + "\n" +
            wrapped("gains: " + gain_text(found, *trial), t.width, 4) + "\n" +
            wrapped("costs: " + price_text(*trial, before), t.width, 4) + "\n";
  }
  return text;
}

std::string advice_answer(const Advice& found, const Selection& values) {
  if (found.carries) return carries_answer(found, values);
  const RemedyTrial& before = found.trials[found.as_it_is];
  const RemedyTrial& best = found.trials[found.best];
  const bool kept = before.kept == before.seeds;
  std::string text =
      kept ? fmt::format("Nothing has to be done: as it is, {}, at most.", state_of(found, before))
           : fmt::format("As it is, the objective holds under {}: {}.", kept_text(before),
                         state_of(found, before));
  if (found.best == found.as_it_is) {
    return kept ? text : text + " Nothing that was tried makes that better by more than 2%.";
  }
  text += fmt::format(" {}: {}. With it, the objective holds under {}: {}. It costs {}.",
                      kept ? "What gives the most room" : "What helps most", name_of(best),
                      kept_text(best), state_of(found, best), price_text(best, before));
  if (const RemedyTrial* other = without_price(found)) {
    text += fmt::format(" Without that price: {}, at {} of the limit, for {}.", name_of(*other),
                        readable_ratio(other->used.value), price_text(*other, before));
  }
  return text;
}

}  // namespace shardsim
