#include "sim/tools/output/placement_summary.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <iterator>
#include <map>
#include <nlohmann/json.hpp>

#include "sim/tools/output/placement_setup.h"
#include "sim/tools/output/run_document.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/selection.h"
#include "sim/tools/results/statistics.h"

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

/// One strategy at one point, with a metric's value under each seed.
struct PlacementCandidate {
  std::string label;
  Series values{};

  double mean() const { return mean_of(values, kDefaultAlpha).value; }
};

/// In ascending order. A point without salts has its plain load for a salted one.
std::vector<PlacementCandidate> candidates_by(const std::string& metric,
                                              std::span<const PlacementPoint> points) {
  std::vector<PlacementCandidate> all;
  for (const auto& [name, seeds] : points) {
    const bool lacks_salts = metric.starts_with("/salted_") && !seeds[0].has_salted_keys();
    for (const auto& s : seeds[0].strategies) {
      PlacementCandidate& own = all.emplace_back(
          PlacementCandidate{name.empty() ? s.label : fmt::format("{} at {}", s.label, name)});
      for (const PlacementResults& seed : seeds)
        own.values.values.push_back(
            seed.metrics[s.path + (lacks_salts ? "/load/max_over_mean" : metric)]);
    }
  }
  std::erase_if(all, [](const PlacementCandidate& c) { return std::isnan(c.mean()); });
  std::ranges::stable_sort(all, {}, &PlacementCandidate::mean);
  return all;
}

/// By a paired test, since all candidates have the same seeds.
bool is_within_noise(const PlacementCandidate& a, const PlacementCandidate& b) {
  Series differences;
  std::ranges::transform(a.values.values, b.values.values, std::back_inserter(differences.values),
                         std::minus{});
  const Estimate difference = mean_of(differences, kDefaultAlpha);
  return differences.values.size() > 1 && std::abs(difference.value) < difference.within;
}

/// Names the best and the worst, and those that only noise may separate from the best.
std::string comparison_clause(const std::vector<PlacementCandidate>& all, const char* pattern,
                              NumberFormat format) {
  if (all.empty()) return "no strategy has a value";
  std::string text = fmt::format(fmt::runtime(pattern), all[0].label, format(all[0].mean()));
  if (all.size() == 1) return text;
  text += fmt::format(", and {} {}", all.back().label, format(all.back().mean()));
  std::vector<std::string> close;
  for (const PlacementCandidate& other : std::span{all}.subspan(1)) {
    if (is_within_noise(all[0], other)) close.push_back(other.label);
  }
  if (close.empty()) return text;
  const std::string noise =
      fmt::format("within the noise of {} seeds", all[0].values.values.size());
  return text + (close.size() + 1 == all.size()
                     ? fmt::format(" (a difference {})", noise)
                     : fmt::format(" (the lead over {} is {})", join_with_and(close), noise));
}

/// How many nodes take over the keys, if the user has asked for a leave.
std::string receivers_clause(std::span<const PlacementPoint> points) {
  const PlacementResults& p = points.front().seeds.front();
  if (!p.has_stated_change ||
      !std::ranges::contains(p.shown_changes(), "remove", &PlacementResults::Change::metric))
    return {};
  const std::vector<PlacementCandidate> all = candidates_by("/remove/heirs", points);
  if (all.empty()) return {};
  const std::string fewest = format_counted_noun(std::round(all[0].mean()), "node");
  if (std::round(all[0].mean()) == std::round(all.back().mean()))
    return "; the keys go to " + fewest;
  return fmt::format("; the keys go to {} with {}, and to {:.0f} with {}", fewest, all[0].label,
                     all.back().mean(), all.back().label);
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
  for (const auto& change : p.shown_changes()) {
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
  const std::array runs{PlacementResults{result}};
  return placement_verdict_over_points(std::array{PlacementPoint{"", runs}});
}

std::string placement_verdict_over_points(std::span<const PlacementPoint> points) {
  const PlacementResults& p = points.front().seeds.front();
  if (p.strategies.empty()) return {};
  const bool is_swept = points.size() > 1;
  const auto clause = [&](const std::string& metric, const char* pattern, NumberFormat format) {
    if (points.front().name == points.back().name || p.strategies.size() == 1)
      return comparison_clause(candidates_by(metric, points), pattern, format);
    // Strategies compete under the same conditions, here at both ends of the sweep.
    std::vector<std::string> ends;
    for (const PlacementPoint& end : {points.front(), points.back()}) {
      const std::array alone{PlacementPoint{"", end.seeds}};
      ends.push_back(fmt::format(
          "{} at {}", comparison_clause(candidates_by(metric, alone), pattern, format), end.name));
    }
    return fmt::format("{}", fmt::join(ends, "; "));
  };
  const std::string on_nodes =
      is_swept ? "In this sweep" : fmt::format("On {:.0f} nodes", p.metrics["/metrics/nodes"]);
  constexpr const char* kHasImbalance = "{} has an imbalance of {}";
  const auto has_salts = [](const PlacementPoint& point) {
    return point.seeds[0].has_salted_keys();
  };
  if (std::ranges::any_of(points, has_salts)) {
    const std::string reads = fmt::format("; reads need {} the requests",
                                          format_as_multiple(p.metrics["/metrics/reads_per_read"]));
    return fmt::format("For salted writes, {}{}.",
                       clause("/salted_load/max_over_mean", kHasImbalance, &format_as_multiple),
                       is_swept ? "" : reads);
  }
  if (const Json& listed = p.metrics.json("/metrics/listed_nodes");
      !listed.empty() && p.changes.empty() && p.strategies.size() == 1 && !is_swept &&
      points[0].seeds.size() == 1) {
    const Json& top = *std::max_element(
        listed.begin(), listed.end(),
        [](const Json& a, const Json& b) { return a.at("load_share") < b.at("load_share"); });
    return fmt::format("The most loaded master is {}, with {} of the load and {} of the keys.",
                       top.value("name", ""), format_percent(top.value("load_share", 0.0)),
                       format_percent(top.value("keys", 0.0) / p.metrics["/metrics/keys"]));
  }
  Json strategies = Json::array();
  for (const PlacementPoint& point : points) {
    const Json& own = point.seeds[0].settings().at("strategies");
    for (const Json& strategy : own) {
      if (std::count(strategies.begin(), strategies.end(), strategy) == 0)
        strategies.push_back(strategy);
    }
  }
  if (differ_only_in_vnodes(strategies) && !p.has_stated_change) {
    return fmt::format(
        "{}, {}.", on_nodes,
        clause("/keys/max_over_mean", "{} has a key imbalance of {}", &format_as_multiple));
  }
  if (p.changes.empty() || (is_swept && !p.has_stated_change)) {
    return fmt::format("{}, {}.", on_nodes,
                       clause("/load/max_over_mean", kHasImbalance, &format_as_multiple));
  }
  std::string verdict;
  for (auto change : p.shown_changes()) {
    if (is_swept && change.metric != "reweight")
      change.title = change.metric == "add" ? "a join" : "a node removal";
    const bool takes_with = is_swept || change.metric == "reweight";
    const std::string moved = "/" + change.metric + "/keys_moved_fraction";
    verdict += verdict.empty()
                   ? fmt::format("{} {}, {}", takes_with ? "With" : "From", change.title,
                                 clause(moved, "{} moves {} of the data", &format_percent))
                   : fmt::format("; {} {}, {}", takes_with ? "with" : "from", change.title,
                                 clause(moved, "{} moves {}", &format_percent));
  }
  return verdict + receivers_clause(points) + ".";
}

}  // namespace shardsim
