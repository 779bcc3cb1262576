#include "sim/tools/config/point_selection.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include "sim/config/nearest.h"
#include "sim/config/value_origin.h"
#include "sim/tools/results/design_names.h"

namespace shardsim {

namespace {

bool is_selected_name(const std::vector<JsonValue>& selected, const std::string& name) {
  return std::ranges::contains(selected, name, &JsonValue::text);
}

/// What tables and files call the design of a point.
struct NamesOfPoint {
  Selection values{};
  std::string displayed{};
  std::set<std::string> whole{};  ///< with and without its conditions
  std::set<std::string> parts{};  ///< "ring" and "nodes 20"
};

std::vector<NamesOfPoint> design_names_of_points(const ConfigFile& config) {
  Ranking ranking;
  for (std::size_t i = 0; i < config.points.size(); i += config.replications) {
    ranking.points.push_back({without_challenge(config.points[i].values), {}});
  }
  std::map<std::size_t, ReadReport> reports;
  const auto unswept = [&](std::size_t design, const std::string& setting) {
    const auto [entry, is_new] = reports.try_emplace(design);
    const JsonValue& point = config.points[design * config.replications].config;
    if (is_new)
      entry->second = read_scenario(point, config.file, config.folder, *config.registries).report;
    const auto found = std::ranges::find(entry->second.values, setting, &ResolvedValue::pointer);
    return found == entry->second.values.end() ? std::string{} : found->value;
  };
  const DesignNames names{ranking, unswept};
  const SettingRoles roles = Scenario::setting_roles(*config.registries);
  std::vector<NamesOfPoint> all;
  for (std::size_t d = 0; d < ranking.points.size(); ++d) {
    const Selection& values = ranking.points[d].values;
    if (values.empty()) continue;
    RankedGroup group;
    group.order = {d};
    for (const auto& value : values) {
      if (roles.is_condition(value.first)) group.conditions.push_back(value);
    }
    if (group.conditions == values) group.conditions.clear();
    NamesOfPoint& own = all.emplace_back();
    own.values = config.points[d * config.replications].values;
    own.displayed = selected_value(values, kPointName) != nullptr ? selection_text(values)
                                                                  : names.name_in(group, d);
    own.whole = {own.displayed,           names.name(d),
                 names.name_in(group, d), names.noun_in(group, d),
                 design_name(values),     design_name(values, group.conditions)};
    for (const DesignFactor& factor : names.factors()) {
      if (!factor.phrases[d].empty()) own.parts.insert({factor.phrases[d], factor.values[d]});
    }
  }
  return all;
}

}  // namespace

std::string unknown_selection_text(std::string_view noun, const JsonValue& name,
                                   const std::vector<std::string>& names) {
  const std::string what = fmt::format("there is no {} {}", noun, compact_json_text(name));
  if (names.empty()) return fmt::format("{}; the config has no {}s", what, noun);
  constexpr std::size_t kMaxListed = 30;
  std::vector<std::string> quoted;
  for (std::size_t i = 0; i < std::min(names.size(), kMaxListed); ++i)
    quoted.push_back(fmt::format("\"{}\"", names[i]));
  if (names.size() > kMaxListed)
    quoted.push_back(fmt::format("{} more", names.size() - kMaxListed));
  return fmt::format("{}; one of {}{}", what, join_with_commas(quoted),
                     did_you_mean(name.text, names));
}

PointSelector::PointSelector(const JsonValue* select, ConfigFile& config,
                             const ConfigErrors& errors)
    : config_(config), errors_(errors) {
  if (select == nullptr) return;
  if (!select->is_object())
    errors_.add(*select, "/select", R"(must be an object with "designs" or "challenges")");
  for (const auto& [key, value] : select->members) {
    if (!std::ranges::contains(names_of_fields<SelectSettings>(), key))
      errors_.add(value, "/select/" + key, unknown_key_message<SelectSettings>(key));
  }
  designs_ = read_names(select->find("designs"), kSelectedDesigns, "--design");
  challenges_ = read_names(select->find("challenges"), kSelectedChallenges, "--challenge");
  if (const JsonValue* quick = select->find("quick")) {
    config_.notes.is_quick = quick->boolean;
    if (quick->kind != JsonValue::Kind::boolean)
      errors_.add(*quick, kQuickSelection, "must be true or false");
  }
}

std::vector<JsonValue> PointSelector::read_names(const JsonValue* list, const char* setting,
                                                 const char* option) {
  if (list == nullptr || list->is_null()) return {};
  if (list->elements.empty() || !std::ranges::all_of(list->elements, &JsonValue::is_string)) {
    errors_.add(*list, setting, "must be a list of names");
    return {};
  }
  std::vector<JsonValue> names = list->elements;
  for (JsonValue& name : names) {
    if (is_from_option(name)) name.origin = option;
  }
  return names;
}

void PointSelector::report_unknown(std::string_view noun, const JsonValue& name,
                                   const std::vector<std::string>& names) const {
  errors_.add(
      name, is_from_option(name) ? "" : "/select", unknown_selection_text(noun, name, names),
      noun == "challenge" && !names.empty()
          ? R"(to add your own: --set 'challenges.down={"events":[{"crash":[0]}]}' --challenge down)"
          : "");
}

void PointSelector::choose_design(TopSettings& top) {
  if (top.design == nullptr || top.designs == nullptr || designs_.empty()) return;
  const auto is_entry = [&](const JsonValue& name) {
    return top.designs->find(name.text) != nullptr;
  };
  if (top.sweep != nullptr && !std::ranges::all_of(designs_, is_entry)) return;
  top.design = nullptr;
  if (designs_.size() > 1) return;
  chosen_design_ = std::exchange(designs_, {}).front();
  top.design = &chosen_design_;
}

void PointSelector::select_challenges(std::vector<NamedChallenge>& challenges) {
  std::vector<std::string> names;
  for (const NamedChallenge& challenge : challenges) {
    names.push_back(challenge.name);
    const bool runs = challenges_.empty() || is_selected_name(challenges_, challenge.name);
    (runs ? config_.challenges : config_.omitted_challenges).push_back(challenge.name);
  }
  if (names.empty()) names.emplace_back(kNormalChallenge);
  for (const JsonValue& name : challenges_) {
    if (!std::ranges::contains(names, name.text)) report_unknown("challenge", name, names);
  }
  std::erase_if(challenges, [&](const NamedChallenge& challenge) {
    return std::ranges::contains(config_.omitted_challenges, challenge.name);
  });
}

void PointSelector::select_named_designs(std::vector<SweepValues>& combinations) {
  const auto name_of = [](const SweepValues& values) {
    const JsonValue* name = find_swept_value(values, kPointName);
    return name == nullptr ? design_name(to_selection(values)) : name->text;
  };
  const auto is_known = [&](const JsonValue& name) {
    return std::ranges::any_of(combinations, [&](const SweepValues& values) {
      return find_swept_value(values, kPointName) != nullptr && name_of(values) == name.text;
    });
  };
  if (designs_.empty() || !std::ranges::all_of(designs_, is_known)) return;
  std::erase_if(combinations, [&](const SweepValues& values) {
    if (is_selected_name(designs_, name_of(values))) return false;
    append_unique(config_.omitted_designs, name_of(values));
    return true;
  });
  designs_.clear();
}

void PointSelector::select_displayed_designs() {
  if (designs_.empty() || !errors_.list.empty()) return;
  const std::vector<NamesOfPoint> points = design_names_of_points(config_);
  std::vector<std::string> names;
  for (const NamesOfPoint& point : points) append_unique(names, point.displayed);
  std::set<Selection> kept;
  config_.omitted_designs = names;
  const auto keep = [&](const std::string& name, std::set<std::string> NamesOfPoint::* kind) {
    bool found = false;
    for (const NamesOfPoint& point : points) {
      if (!(point.*kind).contains(name)) continue;
      kept.insert(point.values);
      std::erase(config_.omitted_designs, point.displayed);
      found = true;
    }
    return found;
  };
  for (const JsonValue& name : designs_) {
    if (!keep(name.text, &NamesOfPoint::whole) && !keep(name.text, &NamesOfPoint::parts))
      report_unknown("design", name, names);
  }
  if (!errors_.list.empty()) return;
  std::erase_if(config_.points, [&](const Point& p) { return !kept.contains(p.values); });
  config_.first = std::make_shared<Scenario>(config_.scenario(0));
}

}  // namespace shardsim
