#include "sim/tools/output/placement_results.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <numeric>

#include "sim/config/readable.h"
#include "sim/tools/output/salted_reads.h"
#include "sim/tools/results/metric_text.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// The strategy's name, and each setting that it or a namesake changes from the default. `all` has
/// the metrics of all strategies.
std::string placement_label(const Json& settings, const Json& all) {
  std::string label = settings.value("strategy", "");
  for (const auto& item : settings.items()) {
    const auto changes = [&](const Json& other) {
      return other.at("strategy") == settings.at("strategy") &&
             (" " + other.value("settings", "")).contains(" " + item.key() + "=");
    };
    if (std::none_of(all.begin(), all.end(), changes)) continue;
    const Json& value = item.value();
    if (item.key() == "virtual_nodes") {
      label += ", " + format_counted_noun(value.get<double>(), "vnode");
    } else if (item.key() == "server_names") {
      label += ", " + format_counted_noun(static_cast<double>(value.size()), "name");
    } else {
      label += fmt::format(", {}={}", item.key(),
                           value.is_string() ? value.get<std::string>() : value.dump());
    }
  }
  return label;
}

}  // namespace

PlacementResults::PlacementResults(const Result& result)
    : metrics(result.metrics), settings_(std::make_shared<const Json>()) {
  if (metrics.json("/metrics/strategies/0/add").is_null()) return;
  settings_ = std::make_shared<const Json>(Json::parse(result.config).at("lab"));
  const Json& all = metrics.json("/metrics/strategies");
  for (std::size_t i = 0; i < all.size(); ++i) {
    strategies.push_back({fmt::format("/metrics/strategies/{}", i),
                          placement_label(settings().at("strategies").at(i), all)});
  }
  const double before = metrics["/metrics/nodes"];
  for (const std::string change : {"add", "remove"}) {
    const double after = metrics[strategies[0].path + "/" + change + "/nodes"];
    if (after == before) continue;
    changes.push_back({change,
                       (after > before ? "Add " : "Remove ") +
                           format_counted_noun(std::abs(after - before), "node"),
                       fmt::format("{:.0f} to {}", before, format_counted_noun(after, "node")),
                       std::abs(after - before) == 1});
  }
  if (!settings().value("reweight", Json{}).empty()) {
    changes.push_back({"reweight", "Reweight", "new weights"});
  }
  const Json given = result.given ? Json::parse(*result.given) : Json::object();
  const Json lab = given.value("/settings/lab"_json_pointer, Json::object());
  const auto is_stated = [&](const Change& change) {
    const auto items = lab.items();
    return std::any_of(items.begin(), items.end(),
                       [&](const auto& item) { return item.key().starts_with(change.metric); });
  };
  has_stated_change = std::ranges::any_of(changes, is_stated);
  for (Change& change : changes) change.is_shown = !has_stated_change || is_stated(change);
}

std::vector<PlacementResults::Change> PlacementResults::shown_changes() const {
  std::vector<Change> shown = changes;
  std::erase_if(shown, [](const Change& change) { return !change.is_shown; });
  return shown;
}

double PlacementResults::max_load_of_salted_reads(const Strategy& strategy) const {
  const std::string writes = strategy.path + "/salted_load";
  // The mean read load is reads_per_read, and no node gets fewer reads than it would get writes.
  if (!has_exact_salted_read_load()) {
    return std::max(metrics["/metrics/reads_per_read"], metrics[writes + "/max_over_mean"]);
  }
  const auto shares = metrics.json(writes + "/shares").get<std::vector<double>>();
  const auto salted_shares = metrics.json(writes + "/hot_shares").get<std::vector<double>>();
  std::vector<double> weights;
  for (const Json& group : settings().at("weights")) {
    weights.insert(weights.end(), group.value("count", std::size_t{1}), group.value("weight", 1.0));
  }
  weights.resize(shares.size(), 1);
  const std::vector<double> reads =
      salted_read_shares(shares, salted_shares, settings().at("salt").get<double>());
  double max_load = 0;
  for (std::size_t n = 0; n < reads.size(); ++n)
    max_load = std::max(max_load, reads[n] / weights[n]);
  return max_load * std::accumulate(weights.begin(), weights.end(), 0.0);
}

bool PlacementResults::has_exact_salted_read_load() const {
  return !metrics.json("/metrics/strategies/0/salted_load/hot_shares").empty();
}

std::string format_as_multiple(double ratio) {
  return readable_ratio(ratio) + (std::isfinite(ratio) ? "x" : "");
}

}  // namespace shardsim
