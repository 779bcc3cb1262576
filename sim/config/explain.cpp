#include "sim/config/explain.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/config/outline.h"
#include "sim/config/text.h"

namespace shardsim {

namespace {

using Kind = OutlineNode::Kind;

std::string format_option_names(const OutlineNode& setting) {
  std::string all;
  for (const auto& [name, meaning] : setting.options) all += (all.empty() ? "" : ", ") + name;
  return all;
}

void flatten_settings_tree(const std::vector<OutlineNode>& nodes, const std::string& prefix,
                           std::vector<FieldRow>& rows) {
  for (const OutlineNode& n : nodes) {
    const std::string at = prefix + "/" + n.name;
    FieldRow row{at, n.type, n.value ? compact_json_text(*n.value) : "", n.range, n.meaning};
    row.min_plausible = n.min_plausible;
    switch (n.kind) {
      case Kind::object:
        rows.push_back(row);
        flatten_settings_tree(n.children, at, rows);
        break;
      case Kind::list:
        rows.push_back(row);
        flatten_settings_tree(n.children, at + "/#", rows);
        break;
      case Kind::named:
        rows.push_back(row);
        flatten_settings_tree(n.children, at + "/<name>", rows);
        break;
      case Kind::choice:
      case Kind::shares:
        row.type = fmt::format("{} {}", n.type, format_option_names(n));
        row.options = n.options;
        rows.push_back(row);
        break;
      case Kind::family:
        rows.push_back({at, "object", "", "", n.meaning});
        rows.push_back({at + "/" + n.tag, "one of " + format_option_names(n),
                        "\"" + n.options[n.chosen].first + "\"", "", n.meaning, n.options});
        for (const auto& member : n.members) flatten_settings_tree(member, at, rows);
        break;
      case Kind::families:
        rows.push_back({at, "list", "", "", n.meaning});
        rows.push_back(
            {at + "/#/" + n.tag, "one of " + format_option_names(n), "", "", n.meaning, n.options});
        for (std::size_t i = 0; i < n.members.size(); ++i) {
          const std::size_t first = rows.size();
          flatten_settings_tree(n.members[i], at + "/#", rows);
          for (std::size_t r = first; r < rows.size(); ++r)
            rows[r].alternative = n.options[i].first;
        }
        break;
      case Kind::keyed:
        row.type = "one of " + format_option_names(n);
        row.default_value = "\"" + n.options[n.chosen].first + "\"";
        row.options = n.options;
        rows.push_back(row);
        for (std::size_t i = 0; i < n.members.size(); ++i) {
          const std::string member = at + "/" + n.options[i].first;
          rows.push_back({member, "object", "", "", n.options[i].second});
          flatten_settings_tree(n.members[i], member, rows);
        }
        break;
      case Kind::json:
        row.default_value = n.form.default_value;
        rows.push_back(row);
        flatten_settings_tree(n.children, n.type.starts_with("list") ? at + "/#" : at, rows);
        break;
      default:
        rows.push_back(row);
        break;
    }
  }
}

JsonValue setting_nodes_to_json(const std::vector<OutlineNode>& nodes);

JsonValue setting_node_to_json(const OutlineNode& setting) {
  switch (setting.kind) {
    case Kind::object:
      return setting_nodes_to_json(setting.children);
    case Kind::list:
    case Kind::families: {
      JsonValue all;
      all.kind = JsonValue::Kind::array;
      for (const auto& element : setting.members)
        all.elements.push_back(setting_nodes_to_json(element));
      return all;
    }
    case Kind::named: {
      JsonValue v = JsonValue::of_object();
      for (std::size_t i = 0; i < setting.members.size(); ++i) {
        v.members.emplace_back(setting.options[i].first, setting_nodes_to_json(setting.members[i]));
      }
      return v;
    }
    case Kind::family: {
      JsonValue v = JsonValue::of_object();
      v.members.emplace_back(setting.tag,
                             JsonValue::of_string(setting.options[setting.chosen].first));
      for (auto& member : setting_nodes_to_json(setting.members[setting.chosen]).members) {
        v.members.push_back(std::move(member));
      }
      return v;
    }
    case Kind::keyed: {
      JsonValue v = JsonValue::of_object();
      v.members.emplace_back(setting.options[setting.chosen].first,
                             setting_nodes_to_json(setting.members[setting.chosen]));
      return v;
    }
    default:
      return *setting.value;
  }
}

JsonValue setting_nodes_to_json(const std::vector<OutlineNode>& nodes) {
  JsonValue v = JsonValue::of_object();
  for (const OutlineNode& n : nodes) {
    const bool present = n.value.has_value() || n.kind == Kind::object || n.kind == Kind::list ||
                         n.kind == Kind::families || n.kind == Kind::family ||
                         n.kind == Kind::keyed || n.kind == Kind::named;
    if (present) v.members.emplace_back(n.name, setting_node_to_json(n));
  }
  return v;
}

}  // namespace

std::vector<FieldRow> list_all_settings(const Fields::Describe& describe) {
  std::vector<FieldRow> rows;
  flatten_settings_tree(build_settings_tree(describe).children, "", rows);
  return rows;
}

std::vector<std::string> all_setting_pointers(const Fields::Describe& describe) {
  std::vector<std::string> pointers;
  for (FieldRow& r : list_all_settings(describe)) {
    if (!std::ranges::contains(pointers, r.pointer)) {
      pointers.push_back(std::move(r.pointer));
    }
  }
  return pointers;
}

bool pointer_matches(std::string_view setting_pointer, std::string_view pointer) {
  while (!setting_pointer.empty() && !pointer.empty()) {
    const std::string_view k = setting_pointer.substr(0, setting_pointer.find('/', 1));
    const std::string_view p = pointer.substr(0, pointer.find('/', 1));
    const bool index = k == "/#" && is_all_digits(p.substr(1));
    if (k != p && !index && k != "/<name>") return false;
    setting_pointer.remove_prefix(k.size());
    pointer.remove_prefix(p.size());
  }
  return pointer.empty();
}

JsonValue resolved_config_json(const Fields::Describe& describe) {
  return setting_nodes_to_json(build_selected_settings_tree(describe).children);
}

}  // namespace shardsim
