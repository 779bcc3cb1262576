#include "sim/tools/output/placement_setup.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>

#include "sim/config/readable.h"
#include "sim/tools/output/run_document.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/selection.h"

namespace shardsim {

Document PlacementStudySetup::header(const std::string& name) const {
  return Document{}
      .title(fmt::format("{}: {}", name, fmt::join(studied, ", ")))
      .text(assumed.empty() ? "" : "Assumed: " + join_with_commas(assumed));
}

PlacementStudySetup setup_of_placement_study(const Point& point, const PlacementResults& p) {
  const JsonValue& given = *point.config.find("lab");
  std::vector<std::string> studied;
  std::vector<std::string> assumed;
  const auto assume = [&](const char* setting, const std::string& text) {
    if (given.find(setting) == nullptr) assumed.push_back(text);
  };
  const double key_count = p.metrics["/metrics/keys"];
  const std::string keys = readable_count(key_count) + (key_count == 1 ? " key" : " keys");
  if (const std::string file = p.settings().value("key_file", ""); !file.empty()) {
    studied.push_back(keys + " from " + (file == "-" ? "standard input" : file));
  } else if (const auto largest = p.settings().value("largest", nlohmann::ordered_json{});
             !largest.is_null()) {
    studied.push_back(keys);
    studied.push_back(fmt::format("{} on the {} largest",
                                  format_percent(largest.value("share", 0.0)),
                                  largest.value("count", std::uint64_t{1})));
    assumed.emplace_back("equal keys within both groups");
  } else {
    studied.push_back(keys);
    studied.push_back(fmt::format("Zipf {}", p.settings().value("zipf", 0.0)));
  }
  studied.push_back(format_counted_noun(p.metrics["/metrics/nodes"], "node"));
  studied.push_back(fmt::format("RF {}", p.settings().value("replicas", 1)));
  if (p.has_salted_keys()) {
    studied.push_back(format_counted_noun(p.metrics["/metrics/salted_keys"], "key") + " with " +
                      format_counted_noun(p.settings().value("salt", 1.0), "salt"));
    assume("salted_keys", "salts for keys above a fifth of a node's mean load");
  }
  for (std::size_t i = 0; i < p.strategies.size(); ++i) {
    const auto& settings = p.settings().at("strategies").at(i);
    const std::string changed = p.metrics.text(p.strategies[i].path + "/settings");
    if (settings.value("strategy", "") == "ketama" && !p.settings().value("key_file", "").empty()) {
      const std::size_t named = settings.value("server_names", nlohmann::ordered_json{}).size();
      if (static_cast<double>(named) < p.metrics[p.strategies[i].path + "/add/nodes"])
        append_unique(assumed,
                      fmt::format("ketama names from server{} on (--server-names)", named + 1));
    }
    if (!settings.contains("virtual_nodes") || changed.find("virtual_nodes=") != changed.npos ||
        settings.value("tokens", "") == "equal_partitions") {
      continue;
    }
    assumed.push_back(fmt::format("{} vnodes for {}", settings.value("virtual_nodes", 0),
                                  settings.value("strategy", "")));
  }
  if (std::ranges::contains(p.shown_changes(), "remove", &PlacementResults::Change::metric) &&
      given.find("remove_nodes") == nullptr) {
    assume("remove_order", "the last nodes leave");
  }
  return {std::move(studied), std::move(assumed)};
}

Document placement_study_header(const ConfigFile& config, const Result& result) {
  return setup_of_placement_study(config.points.front(), PlacementResults{result})
      .header(config.name);
}

std::string describe_key_hashes(const PlacementResults& results) {
  if (results.settings().value("key_file", "").empty()) return {};
  std::vector<std::string> hashes;
  std::map<std::string, std::vector<std::string>> users;
  for (const auto& s : results.strategies) {
    const std::string hash = results.metrics.text(s.path + "/hash");
    append_unique(hashes, hash);
    append_unique(users[hash], results.metrics.text(s.path + "/strategy"));
  }
  const bool only_default = hashes == std::vector<std::string>{"xxh64"};
  if (only_default) return "xxh64, which may not be your system's; --hash sets another";
  if (hashes.size() == 1) return hashes[0];
  for (std::string& hash : hashes) hash += " (" + join_with_commas(users[hash]) + ")";
  return join_with_commas(hashes);
}

std::string describe_key_sample(const PlacementResults& results) {
  const auto value = [&](const char* name) {
    return results.metrics.value_or(std::string{"/metrics/key_sample/"} + name, 0);
  };
  if (value("sampled") == 0) return {};
  std::string text = fmt::format(
      "the {} hottest keys are exact and {} stand for the rest (--exact-keys); at 95% confidence, "
      "a node's load is ± {} of the mean, its keys ± {}",
      readable_count(value("exact")), readable_count(value("sampled")),
      format_percent(value("load_error")), format_percent(value("keys_error")));
  if (results.changes.empty()) return text;
  const double ideal = results.metrics[results.strategies[0].path + "/" +
                                       results.changes[0].metric + "/least_fraction"];
  if (!(ideal > 0)) return text;
  return fmt::format("{}, and {} of the data moved ± {}", text, format_percent(ideal),
                     format_percent(1.96 * std::sqrt(ideal * (1 - ideal) / value("sampled"))));
}

}  // namespace shardsim
