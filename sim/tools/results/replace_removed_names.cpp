#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <utility>

#include "sim/config/json_text.h"
#include "sim/config/removed_names.h"
#include "sim/config/text.h"
#include "sim/metrics/metric_path.h"
#include "sim/tools/results/metric_labels.h"
#include "sim/tools/results/migration_steps.h"
#include "sim/tools/results/selection.h"

// Files name a setting in many ways: by nested keys, by a pointer or a dotted path as a key, or by
// a mix of these, below a design or a sweep. So a setting matches the end of the path of all keys.

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// The members that hold the paths of settings.
constexpr std::string_view kMembersWithSettings =
    "setting pointer columns overrides assumed precedence";
/// The members of a config that mention metrics.
constexpr std::string_view kMembersWithMetrics = "show rank_by expect objective slo matters";
/// The members in which the tools name metrics.
constexpr std::string_view kMembersWithPointers = "metric metrics pointer decided_by columns";

/// `key` may have several segments, and `parent` is the path that leads to it.
std::string key_with_current_names(std::string key, const std::string& parent = {}) {
  for (const Renamed& setting : removed_settings()) {
    const std::size_t start = setting.before.rfind('/') + 1;
    const std::string_view word = std::string_view{setting.before}.substr(start);
    const std::size_t at = key.find(word);
    if (at == std::string::npos) continue;
    if (pointer_without_indexes(parent + "/" + key.substr(0, at + word.size()))
            .ends_with(setting.before))
      key.replace(at, word.size(), setting.now.substr(start));
  }
  return key;
}

std::string current_value_of(const std::string& path, std::string value) {
  for (const RemovedValue& removed : kRemovedValues) {
    if (value == removed.before && pointer_without_indexes(path).ends_with(removed.setting))
      return std::string{removed.now};
  }
  return value;
}

std::string text_with_current_metrics(std::string_view text) {
  const auto is_in_name = [](char c) {
    return is_alphanumeric(c) || std::string_view{"_./~"}.find(c) != std::string_view::npos;
  };
  std::string result;
  for (auto at = text.begin(); at != text.end();) {
    const auto end = std::max(at + 1, std::find_if_not(at, text.end(), is_in_name));
    const std::string word{std::exchange(at, end), end};
    const std::string before = metric_pointer(word);
    const std::string now = replace_deprecated_name(before, removed_metrics());
    result += now == before ? word : word.starts_with('/') ? now : dotted_name(now);
  }
  return result;
}

void replace_names_below(Json& json, const std::string& path) {
  if (json.is_array()) {
    for (Json& element : json) replace_names_below(element, path);
  } else if (json.is_object()) {
    Json renamed = Json::object();
    for (const auto& member : json.items()) {
      const std::string key = key_with_current_names(member.key(), path);
      // A factor of a decision lists the `values` of its `setting`.
      const bool is_factor = key == "values" && renamed.value("setting", Json{}).is_string();
      replace_names_below(member.value(),
                          is_factor ? renamed["setting"].get<std::string>() : path + "/" + key);
      renamed[key] = std::move(member.value());
    }
    json = std::move(renamed);
  } else if (json.is_string()) {
    auto& text = json.get_ref<std::string&>();
    const std::string_view member = std::string_view{path}.substr(path.rfind('/') + 1);
    if (is_listed(member, kMembersWithSettings)) text = key_with_current_names(text);
    text = current_value_of(path, text);
  }
}

/// An answer is the user's prose, which names metrics only in braces.
std::string answer_with_current_metrics(std::string answer) {
  for (std::size_t open = answer.find('{'); open != std::string::npos;
       open = answer.find('{', open + 1)) {
    const std::size_t length = std::min(answer.find('}', open), answer.size()) - open;
    answer.replace(open, length, text_with_current_metrics(answer.substr(open, length)));
  }
  return answer;
}

/// Keys that are pointers name metrics anywhere, and texts do below certain members.
void replace_metrics_below(Json& json, bool texts_name_metrics) {
  if (json.is_string() && texts_name_metrics)
    json = text_with_current_metrics(json.get<std::string>());
  if (json.is_array()) {
    for (Json& element : json) replace_metrics_below(element, texts_name_metrics);
  }
  if (!json.is_object()) return;
  Json renamed = Json::object();
  for (const auto& member : json.items()) {
    const std::string& key = member.key();
    if (key == "answer" && member.value().is_string())
      member.value() = answer_with_current_metrics(member.value().get<std::string>());
    replace_metrics_below(member.value(), texts_name_metrics ||
                                              is_listed(key, kMembersWithMetrics) ||
                                              is_listed(key, kMembersWithPointers));
    renamed[key.contains("/metrics/") ? text_with_current_metrics(key) : key] =
        std::move(member.value());
  }
  json = std::move(renamed);
}

/// An entry of a summary's `set`: "PATH=VALUE", where the value is JSON or a word.
std::string assignment_with_current_names(const std::string& assignment) {
  const std::size_t sign = assignment.find('=');
  if (sign == std::string::npos) return assignment;
  const std::string path = key_with_current_names(assignment.substr(0, sign));
  const std::string text = assignment.substr(sign + 1);
  const Json before = Json::accept(text) ? Json::parse(text) : Json(text);
  Json value = before;
  replace_names_below(value, path);
  return path + "=" + (value == before ? text : json_text(value));
}

/// A design without a name of its own is called by its swept values, as in "later, nodes 3".
std::string design_name_with_current_values(const std::string& name) {
  std::string result;
  for (std::size_t at = 0; at < name.size();) {
    const std::size_t end = std::max(at + 1, std::min(name.find_first_of(" ,", at), name.size()));
    const std::string_view word = std::string_view{name}.substr(at, end - at);
    const auto removed = std::ranges::find(kRemovedValues, word, &RemovedValue::before);
    result += removed == kRemovedValues.end() ? word : removed->now;
    at = end;
  }
  return result;
}

/// Renames the designs that `--design` or the config's `select` has selected by a removed value.
void replace_values_in_selection(Json& summary) {
  const Json designs = summary.value("/config/designs"_json_pointer, Json{});
  const auto rename = [&](Json& names) {
    for (Json& name : names) {
      const auto is_its_name = [&](const Json& run) {
        return run.at("values").value(std::string{kPointName}, Json{}) == name;
      };
      if (name.is_string() && !designs.contains(name.get<std::string>()) &&
          std::none_of(summary.at("points").begin(), summary.at("points").end(), is_its_name))
        name = design_name_with_current_values(name.get<std::string>());
    }
  };
  if (const auto own = "/config/select/designs"_json_pointer; summary.contains(own))
    rename(summary[own]);
  const std::string option = "/select/designs=";
  for (Json& entry : summary.at("set")) {
    const auto assignment = entry.get<std::string>();
    if (!assignment.starts_with(option)) continue;
    const Json before = Json::parse(assignment.substr(option.size()), nullptr, false);
    if (!before.is_array()) continue;
    Json names = before;
    rename(names);
    if (names != before) entry = option + json_text(names);
  }
}

void replace_names_in_table(Json& rows) {
  for (std::size_t column = 0; !rows.empty() && column < rows[0].size(); ++column) {
    const std::string name = key_with_current_names(rows[0][column].get<std::string>());
    rows[0][column] = name;
    for (Json& row : rows) {
      if (column < row.size()) row[column] = current_value_of(name, row[column].get<std::string>());
    }
  }
}

}  // namespace

void rename_member(Json& object, const std::string& before, const std::string& now) {
  if (!object.contains(before)) return;
  Json renamed = Json::object();
  for (const auto& member : object.items())
    renamed[member.key() == before ? now : member.key()] = std::move(member.value());
  object = std::move(renamed);
}

void replace_removed_names(const StoredFile& file) {
  Json& json = file.json;
  if (file.kind == StoredFile::Kind::table) return replace_names_in_table(json);
  const Json stored_points = json.value("points", Json{});
  for (const auto& member : json.items()) {
    if (!is_listed(member.key(), "metrics demand")) replace_names_below(member.value(), "");
  }
  if (file.kind != StoredFile::Kind::summary) return;
  for (Json& assignment : json.at("set"))
    assignment = assignment_with_current_names(assignment.get<std::string>());
  if (json.at("points") != stored_points) replace_values_in_selection(json);
}

void replace_removed_metrics(const StoredFile& file) {
  Json& json = file.json;
  if (file.kind == StoredFile::Kind::table) {
    if (json.empty()) return;
    for (Json& title : json[0]) {
      // The columns of an interval end in "_low" and "_high".
      const auto name = title.get<std::string>();
      const std::size_t end =
          name.ends_with("_low") || name.ends_with("_high") ? name.rfind('_') : name.size();
      title = text_with_current_metrics(name.substr(0, end)) + name.substr(end);
    }
    return;
  }
  const bool is_result = file.kind == StoredFile::Kind::result;
  for (const auto& member : json.items()) {
    if (!is_result || !is_listed(member.key(), "metrics demand"))
      replace_metrics_below(member.value(), is_listed(member.key(), "expect objective"));
  }
  if (file.kind != StoredFile::Kind::summary) return;
  for (Json& entry : json.at("set")) {
    const auto assignment = entry.get<std::string>();
    const std::string path = pointer_without_indexes(assignment.substr(0, assignment.find('=')));
    if (is_listed(path.substr(path.rfind('/') + 1), kMembersWithMetrics))
      entry = text_with_current_metrics(assignment);
    if (path == "/answer") entry = answer_with_current_metrics(assignment);
  }
}

}  // namespace shardsim
