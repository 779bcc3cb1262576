#include "sim/tools/runs/placement_summary.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <nlohmann/json.hpp>

#include "sim/tools/output/metric_text.h"
#include "sim/tools/runs/placement_setup.h"
#include "sim/tools/runs/run_document.h"
#include "sim/tools/values/selection.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// A value of each strategy, in ascending order: "9.09% (jump), 90.9% (modulo)". More than three
/// strategies give a range, and there are no labels if all values read the same.
template <class ValueOf>
std::string format_value_per_placement_strategy(const PlacementResults& results,
                                                NumberFormat format, const ValueOf& value_of) {
  std::vector<PlacementResults::Strategy> sorted = results.strategies;
  std::ranges::stable_sort(sorted, {}, value_of);
  std::string lowest = format(value_of(sorted.front()));
  if (lowest == format(value_of(sorted.back()))) return lowest;
  std::vector<std::string> items;
  for (const auto& s : sorted) items.push_back(format(value_of(s)) + " (" + s.label + ")");
  return items.size() > 3 ? items.front() + " to " + items.back() : join_with_commas(items);
}

/// Names the baseline that accounts for the imbalance of even the worst strategy, if one does: for
/// at least nine tenths of its excess over 1.
std::string describe_imbalance_cause(double worst, double lower_bound, double random_hash) {
  constexpr double kBalanced = 1.05;
  const auto explains = [&](double baseline) { return baseline - 1 >= 0.9 * (worst - 1); };
  if (worst < kBalanced) return {};
  if (explains(lower_bound)) {
    return "the lower bound explains the imbalance, so more vnodes or another strategy cannot help";
  }
  return explains(random_hash) ? "a random hash is as uneven, so more vnodes cannot help" : "";
}

/// Vnodes are there to balance the keys, so that is what such strategies are compared by.
bool differ_only_in_vnodes(Json strategies) {
  for (Json& strategy : strategies) strategy.erase("virtual_nodes");
  return strategies.size() > 1 &&
         std::equal(strategies.begin() + 1, strategies.end(), strategies.begin());
}

/// "2 of 4 (modulo)"; empty if every strategy uses all nodes.
std::string describe_empty_nodes(const PlacementResults& results) {
  std::map<double, std::vector<std::string>, std::greater<>> labels_by_count;
  for (const auto& s : results.strategies) {
    if (const double empty = results.metrics[s.path + "/empty_nodes"]; empty > 0)
      labels_by_count[empty].push_back(s.label);
  }
  std::vector<std::string> items;
  for (const auto& [empty, labels] : labels_by_count) {
    items.push_back(fmt::format("{:.0f} of {:.0f}", empty, results.metrics["/metrics/nodes"]));
    if (labels.size() < results.strategies.size())
      items.back() += fmt::format(" ({})", fmt::join(labels, "; "));
  }
  return join_with_commas(items);
}

}  // namespace

Document study_summary(const Result& result, Verbosity level) {
  const PlacementResults p{result};
  Document doc;
  if (p.strategies.empty()) return doc;
  const auto line = [&](const std::string& label, const std::string& text) {
    if (level == Verbosity::quiet || label == "Cause") doc.value(label, text, Verbosity::quiet);
  };
  const auto value_at_path = [&p](const std::string& metric) {
    return [&p, metric](const auto& strategy) { return p.metrics[strategy.path + metric]; };
  };
  const auto imbalances = [&](const std::string& group) {
    return format_value_per_placement_strategy(p, &format_as_multiple,
                                               value_at_path(group + "/max_over_mean"));
  };
  doc.value("Key hash", describe_key_hashes(p), Verbosity::quiet)
      .value("Sampled", describe_key_sample(p), Verbosity::quiet)
      .value("Empty nodes", describe_empty_nodes(p), Verbosity::quiet);
  // Baselines and ideals are the same for all strategies.
  const auto shared = [&](const std::string& m) { return p.metrics[p.strategies[0].path + m]; };
  line("Imbalance", fmt::format("{}; random hash {}, lower bound {}", imbalances("/load"),
                                format_as_multiple(shared("/load/chance")),
                                format_as_multiple(shared("/load/best"))));
  const auto imbalance = value_at_path("/load/max_over_mean");
  line("Cause", describe_imbalance_cause(imbalance(std::ranges::max(p.strategies, {}, imbalance)),
                                         shared("/load/best"), shared("/load/chance")));
  if (p.has_salted_keys()) {
    const auto read_load = [&](const auto& s) { return p.max_load_of_salted_reads(s); };
    line("Salted writes", "imbalance " + imbalances("/salted_load"));
    line("Salted reads",
         fmt::format("read amplification {}; max load over the unsalted mean {}{}",
                     format_as_multiple(p.metrics["/metrics/reads_per_read"]),
                     p.has_exact_salted_read_load() ? "" : "at least ",
                     format_value_per_placement_strategy(p, &format_as_multiple, read_load)));
  }
  for (const auto& change : p.changes) {
    const std::string group = "/" + change.metric;
    line(change.action,
         fmt::format("data moved {}; ideal {}",
                     format_value_per_placement_strategy(
                         p, &format_percent, value_at_path(group + "/keys_moved_fraction")),
                     format_percent(shared(group + "/least_fraction"))));
    line("After " + change.metric, "imbalance " + imbalances(group));
  }
  return doc.summary(placement_verdict(result));
}

std::string placement_verdict(const Result& result) {
  return placement_verdict_over_seeds(std::array{PlacementResults{result}});
}

std::string placement_verdict_over_seeds(std::span<const PlacementResults> seeds) {
  const PlacementResults& p = seeds.front();
  if (p.strategies.empty()) return {};
  const auto mean = [&](const std::string& metric) {
    double sum = 0;
    for (const PlacementResults& seed : seeds) sum += seed.metrics[metric];
    return sum / static_cast<double>(seeds.size());
  };
  const auto best_and_worst = [&](const std::string& metric) {
    std::vector<std::pair<double, std::string>> all;
    for (const auto& s : p.strategies) all.emplace_back(mean(s.path + metric), s.label);
    return std::ranges::minmax(all);
  };
  const auto clause = [&](const std::string& metric, const char* pattern, NumberFormat format) {
    const auto [best, worst] = best_and_worst(metric);
    return fmt::format(fmt::runtime(pattern), best.second, format(best.first)) +
           (best == worst ? "" : fmt::format(", and {} {}", worst.second, format(worst.first)));
  };
  constexpr const char* kHasImbalance = "{} has an imbalance of {}";
  if (p.has_salted_keys()) {
    return fmt::format("For salted writes, {}; reads need {} the requests.",
                       clause("/salted_load/max_over_mean", kHasImbalance, &format_as_multiple),
                       format_as_multiple(mean("/metrics/reads_per_read")));
  }
  if (const Json& listed = p.metrics.json("/metrics/listed_nodes");
      !listed.empty() && p.changes.empty() && p.strategies.size() == 1 && seeds.size() == 1) {
    const Json& top = *std::max_element(
        listed.begin(), listed.end(),
        [](const Json& a, const Json& b) { return a.at("load_share") < b.at("load_share"); });
    return fmt::format("The most loaded master is {}, with {} of the load and {} of the keys.",
                       top.value("name", ""), format_percent(top.value("load_share", 0.0)),
                       format_percent(top.value("keys", 0.0) / p.metrics["/metrics/keys"]));
  }
  if (differ_only_in_vnodes(p.settings().at("strategies"))) {
    return fmt::format(
        "On {:.0f} nodes, {}.", p.metrics["/metrics/nodes"],
        clause("/keys/max_over_mean", "{} has a key imbalance of {}", &format_as_multiple));
  }
  if (p.changes.empty()) {
    return fmt::format("On {:.0f} nodes, {}.", p.metrics["/metrics/nodes"],
                       clause("/load/max_over_mean", kHasImbalance, &format_as_multiple));
  }
  std::string verdict;
  for (const auto& change : p.changes) {
    const bool is_reweight = change.metric == "reweight";
    const std::string moved = "/" + change.metric + "/keys_moved_fraction";
    verdict += verdict.empty()
                   ? fmt::format("{} {}, {}", is_reweight ? "With" : "From", change.title,
                                 clause(moved, "{} moves {} of the data", &format_percent))
                   : fmt::format("; {} {}, {}", is_reweight ? "with" : "from", change.title,
                                 clause(moved, "{} moves {}", &format_percent));
  }
  return verdict + ".";
}

}  // namespace shardsim
