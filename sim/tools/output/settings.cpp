#include "sim/tools/output/settings.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "sim/config/json_text.h"
#include "sim/config/nearest.h"
#include "sim/config/quantities.h"
#include "sim/config/renamed.h"
#include "sim/config/schema.h"
#include "sim/engine/error.h"
#include "sim/metrics/metric_path.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/config/shorthands.h"
#include "sim/tools/results/top_settings.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

void declare_top_level_settings(Fields& f) {
  TopSettings blank;
  f.add(blank);
}

Json::json_pointer schema_pointer_of_setting(std::string_view setting) {
  std::string location;
  for (const std::string& step : split_json_pointer(setting)) {
    location += step.starts_with('<') ? "/items" : "/properties/" + step;
  }
  return Json::json_pointer{location};
}

Json shorthand_schema(const FieldRow& row) {
  if (row.pointer == kDataSizeSetting) {
    return {{"type", Json::array({"string", "integer"})},
            {"pattern", quantity_schema_regex("size")},
            {"description", row.meaning}};
  }
  if (row.pointer == kShardCountSetting || row.pointer == kLabVnodesSetting) {
    return {{"type", "integer"}, {"minimum", 1}, {"description", row.meaning}};
  }
  // Editors complete the names in `enum`; the pattern accepts them in any case.
  const Json level = Json::parse(R"json({"anyOf": [{"enum": ["ONE", "QUORUM", "ALL"]},
      {"type": "string", "pattern": "^([Oo][Nn][Ee]|[Qq][Uu][Oo][Rr][Uu][Mm]|[Aa][Ll][Ll])$"}]})json");
  Json both{{"type", "object"}, {"additionalProperties", false}, {"minProperties", 1}};
  for (const char* key : {"reads", "writes", "read", "write"}) both["properties"][key] = level;
  return {{"anyOf", Json::array({level, both})}, {"description", row.meaning}};
}

/// See is_short_form().
void allow_short_forms_in_schema(Json& schema) {
  const auto allow = [](Json& setting, const Json& short_form) {
    setting = Json{{"anyOf", Json::array({setting, short_form})},
                   {"description", setting.value("description", "")}};
  };
  Json& service = schema[schema_pointer_of_setting(kNodeServiceSetting)];
  Json time = service["properties"]["get"];
  time.erase("default");
  time.erase("description");
  allow(service, time);
  if (!schema.contains(schema_pointer_of_setting(kMitigationListSetting))) return;
  const Json per_core{{"type", "string"}, {"pattern", fmt::format("^[0-9].*{}$", kPerCoreSuffix)}};
  allow(schema[schema_pointer_of_setting(kThrottleSetting)], per_core);
  allow(schema[schema_pointer_of_setting(kReceiveThrottleSetting)],
        Json{{"anyOf", Json::array({per_core, Json{{"const", kSameAsThrottle}}})}});
  const Json::json_pointer at = schema_pointer_of_setting(kMitigationListSetting);
  allow(schema[at]["items"], Json{{"const", "none"}});
  allow(schema[at], Json{{"$ref", "#" + at.to_string() + "/anyOf/0/items"}});
}

void allow_null_in_schema(Json& value) {
  if (value.contains("type")) {
    Json& types = value["type"];
    if (!types.is_array()) types = Json::array({types});
    if (std::find(types.begin(), types.end(), "null") == types.end()) types.push_back("null");
  }
  for (const char* alternatives : {"anyOf", "oneOf"}) {
    if (value.contains(alternatives)) value[alternatives].push_back(Json{{"type", "null"}});
  }
}

/// Lists and objects with required members replace the inherited value, so they stay as they are.
void allow_null_members_in_schema(Json& object) {
  if (object.contains("required") || object.contains("maxProperties")) return;
  const auto allow = [](Json& member) {
    allow_null_members_in_schema(member);
    allow_null_in_schema(member);
  };
  if (object.contains("anyOf")) {
    for (Json& alternative : object["anyOf"]) allow_null_members_in_schema(alternative);
  }
  if (object.contains("properties")) {
    for (Json& member : object["properties"]) allow(member);
  }
  if (object.contains("additionalProperties")) allow(object["additionalProperties"]);
}

/// With `extends`, null removes an inherited member.
void allow_removals_in_schema(Json& schema) {
  allow_null_members_in_schema(schema);
  schema.update(Json::parse(R"({
      "if": {"required": ["extends"]},
      "else": {"properties": {"designs": true, "design": true, "challenges": true, "sweep": true},
               "additionalProperties": {"$ref": "#/$defs/without_null"}},
      "$defs": {"without_null": {"not": {"type": "null"},
                                 "additionalProperties": {"$ref": "#/$defs/without_null"}}}})"));
}

}  // namespace

std::vector<FieldRow> setting_rows(const Registries& registries) {
  std::vector<FieldRow> rows = list_all_settings([&](Fields& f) {
    Scenario::all_settings(registries)(f);
    declare_top_level_settings(f);
  });
  std::ranges::move(shorthand_setting_descriptions(), std::back_inserter(rows));
  return rows;
}

std::vector<std::string> setting_names(const Registries& registries) {
  std::vector<std::string> names;
  for (const FieldRow& r : setting_rows(registries))
    append_unique(names, dotted_setting_name(r.pointer));
  for (const Renamed& alias : renamed_settings()) {
    std::string name;
    for (const std::string& step : split_json_pointer(alias.before)) {
      name += (name.empty() ? "" : ".") + (step.starts_with('<') ? "#" : step);
    }
    names.push_back(std::move(name));
  }
  return names;
}

std::vector<std::string> component_and_setting_names(const Registries& registries) {
  std::vector<std::string> names;
  for (const char* list : {"placements", "systems", "studies", "workloads"}) {
    for (ListEntry& e : entries_for_list_command(list, registries))
      names.push_back(std::move(e.name));
  }
  std::ranges::move(setting_names(registries), std::back_inserter(names));
  return names;
}

Document resolved_settings_document(const ConfigFile& config) {
  const ReadScenario read =
      read_scenario(config.points.front().config, config.file, config.folder, *config.registries);
  DataTable table{{{"setting"}, {"value"}, {"from"}}};
  for (const ResolvedValue& v : read.report.values) {
    std::string origin = v.origin;
    for (const SuppliedSetting& supplied : read.report.supplied) {
      if (origin == "default" && is_within(v.pointer, supplied.setting)) origin = supplied.by;
    }
    table.rows.push_back({v.pointer, v.value, origin});
  }
  return untruncated_table_document(std::move(table));
}

std::string schema_of_configs(const Registries& registries) {
  Json schema = Json::parse(config_schema("A config of shardsim", "config.schema.json",
                                          Scenario::all_settings(registries)));
  schema["properties"].update(
      Json::parse(config_schema("", "", declare_top_level_settings))["properties"]);
  const Json of_workload = Json::parse(config_schema("", "", declare_workload_shorthands));
  for (const FieldRow& row : shorthand_setting_descriptions()) {
    const Json::json_pointer at = schema_pointer_of_setting(row.pointer);
    schema[at] = of_workload.contains(at) ? of_workload[at] : shorthand_schema(row);
    if (row.default_value.empty()) schema[at].erase("default");
  }
  allow_short_forms_in_schema(schema);
  for (const Renamed& alias : renamed_settings()) {
    if (!schema.contains(schema_pointer_of_setting(alias.now))) continue;
    Json copy = schema[schema_pointer_of_setting(alias.now)];
    copy.erase("default");
    copy["description"] = "Alias of " + alias.now + ". " + copy.value("description", "");
    schema[schema_pointer_of_setting(alias.before)] = std::move(copy);
  }
  allow_removals_in_schema(schema);
  return json_text(schema, 2) + "\n";
}

std::vector<ListEntry> entries_for_list_command(const std::string& list_name,
                                                const Registries& registries) {
  std::vector<ListEntry> entries;
  const auto add = [&](std::string_view name, std::string_view text, std::string_view kind = {}) {
    entries.push_back({std::string{name}, std::string{text}, std::string{kind}});
  };
  if (list_name == "systems") {
    for (const SystemKind* s : registries.systems) add(s->name, s->summary);
    if (!registries.studies.empty()) add(kLab.name, kLab.meaning);
  } else if (list_name == "studies") {
    for (const StudyKind* s : registries.studies) add(s->name, s->summary);
  } else if (list_name == "placements") {
    for (const PlacementStrategy* p : registries.placements) add(p->name, p->summary);
  } else if (list_name == "workloads") {
    for (const WorkloadPart& w : registries.workload_parts) add(w.name, w.summary, w.kind);
  } else if (list_name == "configs") {
    for (const BuiltInScenario& s : built_in_scenarios()) add(s.path, s.question);
  } else if (list_name == "metrics") {
    for (const MetricName& m : metric_names(registries)) add(m.pointer, m.meaning, m.unit);
  } else {
    constexpr std::array kLists{"systems", "studies", "placements", "workloads",
                                "configs", "metrics", "gallery"};
    throw UsageError(fmt::format("list: there is no list of \"{}\"; one of {}{}", list_name,
                                 fmt::join(kLists, ", "), did_you_mean(list_name, kLists)));
  }
  return entries;
}

Document list_command_document(const std::vector<ListEntry>& entries, const Terminal& terminal) {
  const auto label = [](const ListEntry& e) {
    return e.kind.empty() ? e.name : fmt::format("{} ({})", e.name, e.kind);
  };
  if (terminal.out_is_terminal) {
    constexpr std::size_t kMinSummaryWidth = 44;
    const bool side_by_side = std::ranges::all_of(entries, [&](const ListEntry& e) {
      return !e.summary.empty() && label(e).size() + kMinSummaryWidth <= terminal.width;
    });
    Document doc;
    for (const ListEntry& e : entries) {
      side_by_side ? doc.value(label(e), e.summary) : doc.verbatim(label(e)).note(e.summary);
    }
    return doc;
  }
  DataTable table;
  for (const ListEntry& e : entries) {
    auto& row = table.rows.emplace_back(std::vector<TableCell>{e.name, e.summary});
    if (!e.kind.empty()) row.insert(row.begin() + 1, e.kind);
    table.columns.resize(std::max(table.columns.size(), row.size()));
  }
  return untruncated_table_document(std::move(table));
}

Json list_command_json(const std::vector<ListEntry>& entries) {
  Json all = Json::array();
  for (const ListEntry& e : entries) {
    all.push_back({{"name", e.name}, {"summary", e.summary}});
    if (!e.kind.empty()) all.back()["kind"] = e.kind;
  }
  return all;
}

Document untruncated_table_document(DataTable table, std::size_t indent) {
  return Document{}.chart([whole = std::move(table), indent](Terminal terminal) {
    terminal.width = 100'000;
    return terminal_table(whole, terminal, indent);
  });
}

}  // namespace shardsim
