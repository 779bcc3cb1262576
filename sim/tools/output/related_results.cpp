#include "sim/tools/output/related_results.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "sim/tools/output/report_section.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;
using ResultGroups = std::vector<std::vector<std::size_t>>;

/// The settings of a config's events and faults, such as "crash", and the values that name a kind.
std::set<std::string> kinds_of_events(const Json& config) {
  std::set<std::string> kinds;
  for (const char* list : {"events", "faults"}) {
    for (const Json& entry : config.value(list, Json::array())) {
      for (const auto& [key, value] : entry.items()) {
        if (value.empty() || key == "at" || key == "for") continue;
        kinds.insert(key == "kind" ? value.dump() : key);
      }
    }
  }
  return kinds;
}

Json config_without_events(Json config) {
  for (const char* key : {"events", "faults", "duration", "warmup", "seed", "question", "accept"})
    config.erase(key);
  return config;
}

/// Divides the results of one scenario by their kinds of events.
ResultGroups split_by_events(const std::vector<std::size_t>& results,
                             const std::vector<Json>& configs) {
  std::map<std::set<std::string>, std::vector<std::size_t>> by_kinds;
  for (const std::size_t i : results) by_kinds[kinds_of_events(configs[i])].push_back(i);
  ResultGroups groups;
  for (const auto& entry : by_kinds) groups.push_back(entry.second);
  if (groups.size() != 2 || !by_kinds.begin()->first.empty()) return groups;
  const auto is_baseline = [&](std::size_t calm) {
    return std::ranges::any_of(groups[1], [&](std::size_t other) {
      return config_without_events(configs[calm]) == config_without_events(configs[other]);
    });
  };
  return std::ranges::all_of(groups[0], is_baseline) ? ResultGroups{results} : groups;
}

}  // namespace

ResultGroups group_related_results(const std::vector<Json>& configs,
                                   const std::vector<std::string>& questions) {
  ResultGroups scenarios;
  for (std::size_t i = 0; i < configs.size(); ++i) {
    const auto is_same_scenario = [&](std::size_t other) {
      const auto agree = [&](const char* key) {
        return configs[i].value(key, "") == configs[other].value(key, "");
      };
      return agree("name") && agree("system") &&
             (questions[i].empty() || questions[other].empty() || questions[i] == questions[other]);
    };
    const auto found = std::ranges::find_if(
        scenarios, [&](const auto& group) { return std::ranges::all_of(group, is_same_scenario); });
    (found == scenarios.end() ? scenarios.emplace_back() : *found).push_back(i);
  }
  ResultGroups groups;
  for (const std::vector<std::size_t>& results : scenarios)
    std::ranges::move(split_by_events(results, configs), std::back_inserter(groups));
  return groups;
}

void add_distinct_titles(std::vector<Json>& sections, const std::vector<std::string>& paths) {
  std::map<std::string, std::vector<std::size_t>> by_title;
  for (std::size_t i = 0; i < sections.size(); ++i) {
    const std::string question = sections[i].value("question", "");
    by_title[question.empty() ? sections[i].value("name", "") : question].push_back(i);
  }
  for (const auto& [title, alike] : by_title) {
    if (alike.size() < 2) continue;
    std::vector<std::string> own;
    for (const std::size_t i : alike) {
      const std::filesystem::path path{paths[i]};
      own.push_back((path.has_filename() ? path : path.parent_path()).string());
    }
    const std::vector<std::string> names = unique_file_stems(own);
    for (std::size_t k = 0; k < alike.size(); ++k) {
      const bool is_unique = std::ranges::count(names, names[k]) == 1;
      sections[alike[k]]["title"] =
          fmt::format("{}{}: {}", names[k], is_unique ? "" : fmt::format(" ({})", k + 1), title);
    }
  }
}

}  // namespace shardsim
