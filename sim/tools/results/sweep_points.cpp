#include "sim/tools/results/sweep_points.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "sim/config/json_file.h"
#include "sim/config/value_origin.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/top_settings.h"

namespace shardsim {

namespace {

/// A text that is equal for combinations with the same values, whatever their order and name.
std::string deduplication_key(const SweepValues& values) {
  std::set<std::string> parts;
  for (const auto& [pointer, value] : values) {
    if (pointer != kPointName) parts.insert(pointer + " " + compact_json_text(value));
  }
  return fmt::format("{}", fmt::join(parts, "\n"));
}

std::string format_element_count(const auto& list, const char* noun) {
  return format_counted_noun(static_cast<double>(list.size()), noun);
}

class SweepReader {
 public:
  explicit SweepReader(const ConfigErrors& errors) : errors_(errors) {}

  std::vector<SweepValues> read(const JsonValue& sweep) {
    std::vector<SweepValues> points{{}};
    if (!sweep.is_object()) {
      errors_.add(sweep, "/sweep", "must be an object with \"grid\", \"zip\" or \"list\"");
      return points;
    }

    for (const auto& [name, block] : sweep.members) {
      const std::string at = "/sweep/" + name;
      if (name == "grid" || name == "zip" || name == "also") {
        validate_sweep_block(block, at);
        if (name == "zip") apply_cartesian_product(points, zip_value_lists(block.members, at));
        for (const auto& list : block.members) {
          if (name == "grid") apply_cartesian_product(points, zip_value_lists({list}, at));
          if (name == "also") validate_value_list(list.first, list.second, at);
        }
      } else if (name == "list") {
        apply_cartesian_product(points, read_explicit_sweep_point_list(block, at));
      } else if (name != "names" && name != "baseline" && name != "columns") {
        reject_unknown_key(name, block, at);
      }
    }
    if (sweep.members.empty()) {
      errors_.add(sweep, "/sweep", "sweeps nothing; \"grid\", \"zip\" or \"list\" says what");
    }
    reject_duplicate_points(points);
    if (const auto* names = sweep.find("names")) assign_sweep_point_names(points, *names, sweep);
    for (const SweepValues& values : points) reject_overlapping_settings(values);
    return points;
  }

 private:
  void reject_unknown_key(const std::string& name, const JsonValue& value, const std::string& at) {
    if (!value.is_array()) return errors_.add(value, at, unknown_key_message<SweepSettings>(name));
    errors_.add(
        value, "/sweep",
        fmt::format(
            R"(there is no "{0}"; one of {1}; did you mean {{ "grid": {{ "{0}": {2} }} }}?)", name,
            fmt::join(names_of_fields<SweepSettings>(), ", "), compact_json_text(value)));
  }
  /// Names the points, unless the command line has changed the sweep and made the names stale.
  void assign_sweep_point_names(std::vector<SweepValues>& points, const JsonValue& names,
                                const JsonValue& sweep) {
    if (!names.is_array() || !std::ranges::all_of(names.elements, &JsonValue::is_string))
      return errors_.add(names, "/sweep/names", "must be a list of texts");
    for (const auto& [name, block] : sweep.members) {
      if (name != "also" &&
          std::ranges::any_of(block.members, is_from_option, &SweepValues::value_type::second))
        return;
    }
    if (names.elements.size() != points.size()) {
      return errors_.add(names, "/sweep/names",
                         fmt::format("has {} names for {}; each needs one", names.elements.size(),
                                     format_element_count(points, "point")));
    }
    std::set<std::string> seen;
    for (std::size_t i = 0; i < points.size(); ++i) {
      const JsonValue& name = names.elements[i];
      if (!seen.insert(name.text).second)
        return errors_.add(name, "/sweep/names",
                           "two points are called " + compact_json_text(name));
      points[i].emplace_back(std::string{kPointName}, name);
    }
  }
  void reject_overlapping_settings(const SweepValues& values) {
    for (auto later = values.begin(); later != values.end(); ++later) {
      const std::string& pointer = later->first;
      const auto earlier = std::find_if(values.begin(), later,
                                        [&](const auto& v) { return is_within(v.first, pointer); });
      if (earlier == later || !replaced_.insert(pointer).second) continue;
      errors_.add(later->second, "/sweep",
                  earlier->first == pointer
                      ? pointer + " is swept twice; sweep it once"
                      : fmt::format("{} replaces {}, which is swept before it; put it first",
                                    pointer, earlier->first));
    }
  }
  /// Refuses a sweep with two equal points, since their results would have the same name.
  void reject_duplicate_points(const std::vector<SweepValues>& points) {
    std::set<std::string> seen;
    for (const SweepValues& values : points) {
      std::string point;
      for (const auto& [pointer, text] : to_selection(values))
        point += fmt::format("{}{} {}", point.empty() ? "" : ", ", pointer, text);
      if (seen.insert(point).second) continue;
      return errors_.add(values.back().second, "/sweep", point + " is listed twice; list it once");
    }
  }
  static void apply_cartesian_product(std::vector<SweepValues>& points,
                                      const std::vector<SweepValues>& other_axis) {
    if (other_axis.empty()) return;  // an earlier error left no values, and it was reported already
    std::vector<SweepValues> all;

    for (const SweepValues& p : points) {
      for (const SweepValues& b : other_axis) {
        all.push_back(p);
        all.back().insert(all.back().end(), b.begin(), b.end());
      }
    }
    points = std::move(all);
  }
  bool validate_value_list(const std::string& pointer, const JsonValue& list,
                           const std::string& at) {
    if (!list.elements.empty()) return true;
    errors_.add(list, at,
                pointer + (list.is_array() ? " has no values; at least one"
                                           : " must have a list of values"));
    return false;
  }
  void validate_sweep_block(const JsonValue& block, const std::string& at) {
    if (!block.members.empty()) return;
    errors_.add(block, at,
                block.is_object() ? "sweeps nothing; at least one pointer"
                                  : "must be an object of pointers with lists of values, such as "
                                    R"({"/cluster/nodes": [10, 20]})");
  }
  /// The n-th point has the n-th value of each list. Invalid lists are left out.
  std::vector<SweepValues> zip_value_lists(const SweepValues& lists, const std::string& at) {
    std::vector<SweepValues> points;
    for (const auto& [pointer, list] : lists) {
      if (!validate_value_list(pointer, list, at)) continue;
      if (points.empty()) points.resize(list.elements.size());
      if (list.elements.size() != points.size()) {
        errors_.add(list, at,
                    fmt::format("{} has {} and {} has {}; zipped lists must have the same length",
                                pointer, format_element_count(list.elements, "value"),
                                lists[0].first, format_element_count(points, "value")));
        continue;
      }
      for (std::size_t i = 0; i < points.size(); ++i)
        points[i].emplace_back(to_json_pointer(pointer), list.elements[i]);
    }
    return points;
  }
  std::vector<SweepValues> read_explicit_sweep_point_list(const JsonValue& block,
                                                          const std::string& at) {
    if (block.elements.empty())
      errors_.add(block, at, R"(must be a list of points, such as [{"/cluster/nodes": 10}])");
    std::vector<SweepValues> points;
    for (std::size_t i = 0; i < block.elements.size(); ++i) {
      const JsonValue& point = block.elements[i];
      if (point.members.empty()) {
        errors_.add(point, fmt::format("{}/{}", at, i),
                    "must be an object of pointers with values");
        continue;
      }
      for (auto& [setting, value] : points.emplace_back(point.members))
        setting = to_json_pointer(setting);
    }
    return points;
  }

  ConfigErrors errors_;
  /// Pointers for which reject_overlapping_settings() has reported an error already.
  std::set<std::string> replaced_;
};

}  // namespace

const JsonValue* find_swept_value(const SweepValues& values, std::string_view setting) {
  const auto found = std::ranges::find(values, setting, &SweepValues::value_type::first);
  return found == values.end() ? nullptr : &found->second;
}

Selection to_selection(const SweepValues& values) {
  Selection selection;
  for (const auto& [setting, value] : values)
    selection.emplace_back(to_json_pointer(setting), compact_json_text(value));
  return selection;
}

double sweep_size(const JsonValue& sweep) {
  double size = 1;
  const auto multiply_by = [&size](const JsonValue& list) {
    size *= std::max(1.0, static_cast<double>(list.elements.size()));
  };
  for (const auto& [name, block] : sweep.members) {
    if (name == "list") multiply_by(block);
    if (name == "zip" && !block.members.empty()) multiply_by(block.members.front().second);
    if (name != "grid") continue;
    for (const auto& [pointer, values] : block.members) multiply_by(values);
  }
  return size * static_cast<double>(1 + alternative_setting_values_of_sweep(&sweep).size());
}

SweepValues alternative_setting_values_of_sweep(const JsonValue* sweep) {
  SweepValues all;
  const JsonValue* also = sweep == nullptr ? nullptr : sweep->find("also");
  if (also == nullptr) return all;
  for (const auto& [pointer, values] : also->members) {
    for (const JsonValue& value : values.elements)
      all.emplace_back(to_json_pointer(pointer), value);
  }
  return all;
}

std::vector<SweepValues> sweep_points_with_setting_replaced(
    const std::vector<SweepValues>& combinations, const std::string& setting,
    const JsonValue& value) {
  const std::string replaced =
      setting.ends_with("/strategy") ? setting.substr(0, setting.rfind('/')) : setting;
  std::set<std::string> seen;
  for (const SweepValues& values : combinations) seen.insert(deduplication_key(values));
  std::vector<SweepValues> added;
  for (SweepValues values : combinations) {
    auto own = std::ranges::find_if(
        values, [&](const auto& v) { return v.first == setting || v.first == replaced; });
    if (own == values.end()) own = values.emplace(own, setting, JsonValue{});
    const std::string pointer = own->first;
    const std::string old_text = std::exchange(own->second, value).text;
    std::erase_if(values, [&](const auto& v) {
      return v.first != pointer && is_within(v.first, replaced) &&
             !v.first.ends_with("/partitions");
    });
    if (!seen.insert(deduplication_key(values)).second) continue;
    for (auto& [key, name] : values) {
      if (key != kPointName) continue;
      const bool names_old_value = !old_text.empty() && name.text.ends_with(old_text);
      name.text = (names_old_value ? name.text.substr(0, name.text.size() - old_text.size())
                                   : name.text + ", with ") +
                  value_text(compact_json_text(value));
    }
    added.push_back(std::move(values));
  }
  return added;
}

std::vector<SweepValues> sweep_points(const JsonValue* sweep, const std::string& file,
                                      std::vector<Problem>& errors) {
  if (sweep == nullptr) return {{}};
  return SweepReader{{file, errors}}.read(*sweep);
}

void set_origin(JsonValue& value, const std::string& origin_for_error_messages) {
  value.origin = origin_for_error_messages;
  value.line = 0;
  for (JsonValue& v : value.elements) set_origin(v, origin_for_error_messages);
  for (auto& [name, v] : value.members) set_origin(v, origin_for_error_messages);
}

JsonValue option_value(const std::string& argument_text, const std::string& option_name) {
  JsonValue value =
      parse_json_if_valid(argument_text).value_or(JsonValue::of_string(argument_text));
  set_origin(value, option_name);
  return value;
}

SweepValues override_values(const ConfigOverrides& overrides, std::vector<Problem>& errors) {
  SweepValues values;
  for (const std::string& set : overrides.set) {
    const std::size_t at = set.find('=');
    if (at == std::string::npos || at == 0) {
      errors.push_back(
          {.what = "must be KEY=VALUE, such as cluster.nodes=20", .place = "--set " + set});
      continue;
    }
    const std::string setting = to_json_pointer(set.substr(0, at));
    values.emplace_back(
        setting, option_value(set.substr(at + 1), setting == kTimelineSetting ? "--at" : "--set"));
  }
  values.insert(values.end(), overrides.values.begin(), overrides.values.end());
  if (!overrides.rank_by.empty()) {
    values.emplace_back("/rank_by", option_value(overrides.rank_by, "--rank-by"));
  }
  if (overrides.seed) values.emplace_back("/seed", option_value(*overrides.seed, "--seed"));
  return values;
}

}  // namespace shardsim
