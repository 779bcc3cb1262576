#include "sim/config/schema.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "sim/config/json_text.h"
#include "sim/config/outline.h"
#include "sim/config/quantities.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;
using Kind = OutlineNode::Kind;

Json to_nlohmann_json(const JsonValue& json_value) {
  return Json::parse(compact_json_text(json_value));
}
Json schema_of_setting(const OutlineNode& setting);

Json any_of_schema(Json alternatives) { return Json{{"anyOf", std::move(alternatives)}}; }

Json closed_object_schema(Json properties) {
  Json s = Json::object();
  s["type"] = "object";
  s["properties"] = std::move(properties);
  s["additionalProperties"] = false;
  return s;
}

Json object_schema(const std::vector<OutlineNode>& nodes) {
  Json properties = Json::object();
  for (const OutlineNode& n : nodes) properties[n.name] = schema_of_setting(n);
  return closed_object_schema(std::move(properties));
}

void add_min_max_to_schema(Json& schema, const OutlineNode& setting) {
  if (setting.least) schema[setting.above ? "exclusiveMinimum" : "minimum"] = *setting.least;
  if (setting.most) schema["maximum"] = *setting.most;
}

/// The schema of a number, which may also be text with a suffix, such as "10k".
Json number_field_schema(const OutlineNode& setting, std::string_view type) {
  Json s = Json::object();
  s["type"] = Json::array({type, "string"});
  add_min_max_to_schema(s, setting);
  s["pattern"] = quantity_schema_regex("number");
  return s;
}

/// The schema of a quantity: a string with a unit, or a bare number if the quantity allows one.
/// Zero needs no unit.
Json quantity_schema(const OutlineNode& setting) {
  Json text = Json::object();
  text["type"] = "string";
  text["pattern"] = quantity_schema_regex(setting.unit);
  Json bare = Json::object();
  if (allows_unitless_number(setting.unit)) {
    bare["type"] = setting.unit.starts_with("size") ? "integer" : "number";
    add_min_max_to_schema(bare, setting);
  } else {
    bare["const"] = 0;
  }
  Json s = any_of_schema(Json::array({std::move(text), std::move(bare)}));
  if (!setting.range.empty()) s["$comment"] = setting.range;
  return s;
}

/// The schema of a rate, of a list of steps, or of the name of a file.
Json rate_steps_schema(const OutlineNode& setting) {
  Json steps = Json::parse(R"({"type": "array", "minItems": 1, "items": {"type": "array",
      "items": {"type": ["string", "number"]}, "minItems": 2, "maxItems": 2}})");
  Json file = Json::parse(R"({"type": "string", "pattern": "\\.[a-z]+$"})");
  Json s = quantity_schema(setting);
  s["anyOf"].push_back(std::move(steps));
  s["anyOf"].push_back(std::move(file));
  return s;
}

Json distribution_schema(const OutlineNode& setting) {
  OutlineNode amount;
  amount.unit = setting.unit;
  amount.least = 0;
  const Json value = quantity_schema(amount);
  const Json ratio{{"type", "number"}, {"exclusiveMinimum", 0}};
  const auto pair_of = [&](const char* a, const char* b) {
    Json properties = Json::object();
    properties[a] = value;
    properties[b] = ratio;
    Json s = closed_object_schema(std::move(properties));
    s["required"] = Json::array({a, b});
    return s;
  };
  Json interval = Json::object();
  interval["type"] = "array";
  interval["items"] = value;
  interval["minItems"] = 2;
  interval["maxItems"] = 2;
  Json kinds = Json::object();
  kinds["constant"] = value;
  kinds["exponential"] = value;
  kinds["lognormal"] = pair_of("mean", "cv");
  kinds["uniform"] = std::move(interval);
  kinds["pareto"] = pair_of("least", "shape");
  kinds["gamma"] = pair_of("mean", "cv");
  kinds["weibull"] = pair_of("mean", "shape");
  kinds["poisson"] = value;
  // Each mixture component is itself a distribution. Repeating the schema for it would double the
  // file size, so only the config reader validates it.
  Json part = Json::object();
  part["share"] = Json{{"type", "number"}, {"exclusiveMinimum", 0}, {"maximum", 1}};
  part["of"] = Json{{"type", Json::array({"number", "string", "object"})}};
  Json parts = closed_object_schema(std::move(part));
  parts["required"] = Json::array({"share", "of"});
  Json mixture = Json::object();
  mixture["type"] = "array";
  mixture["items"] = std::move(parts);
  mixture["minItems"] = 2;
  kinds["mixture"] = std::move(mixture);
  Json one = closed_object_schema(std::move(kinds));
  one["minProperties"] = 1;
  one["maxProperties"] = 1;
  return any_of_schema(Json::array({value, std::move(one)}));
}

/// The schema of an enum, with a description for each value.
Json enum_schema(const std::vector<std::pair<std::string, std::string>>& options) {
  Json all = Json::array();
  for (const auto& [name, meaning] : options) {
    all.push_back(Json{{"const", name}, {"description", meaning}});
  }
  return Json{{"oneOf", std::move(all)}};
}

Json weights_by_name_schema(const OutlineNode& setting) {
  if (setting.options.empty()) {  // the names are the user's own
    return Json{{"type", "object"},
                {"additionalProperties", {{"type", Json::array({"number", "string"})}}}};
  }
  Json properties = Json::object();
  for (const auto& [name, meaning] : setting.options) {
    properties[name] = Json{{"type", Json::array({"number", "string"})},
                            {"minimum", 0},
                            {"pattern", quantity_schema_regex("number")},
                            {"description", meaning}};
  }
  return closed_object_schema(std::move(properties));
}

/// The schema of a tagged union (Fields::family()). A sweep may use the settings of several
/// alternatives, so all of them are allowed. A setting name that two alternatives share accepts the
/// values of either.
Json tagged_union_schema(const OutlineNode& setting) {
  Json tag = enum_schema(setting.options);
  if (setting.kind == Kind::family) tag["default"] = setting.options[setting.chosen].first;
  Json properties = Json::object();
  properties[setting.tag] = std::move(tag);
  for (const auto& member : setting.members) {
    for (const OutlineNode& field : member) {
      Json s = schema_of_setting(field);
      if (!properties.contains(field.name)) {
        properties[field.name] = std::move(s);
        continue;
      }
      Json& before = properties[field.name];
      if (before == s) continue;
      const bool several = before.contains("anyOf") && !before.contains("description");
      Json& all =
          several ? before["anyOf"] : (before = any_of_schema(Json::array({before})))["anyOf"];
      if (!std::ranges::contains(all, s)) all.push_back(std::move(s));
    }
  }
  return any_of_schema(
      Json::array({closed_object_schema(std::move(properties)), enum_schema(setting.options)}));
}

/// The schema of Fields::keyed_family(), where the alternative's name is the object's only key. If
/// the alternative has one setting, that value may replace the inner object. If the first
/// alternative is "constant", a plain number is valid too: 200 means {"constant": 200}.
Json single_key_union_schema(const OutlineNode& setting) {
  Json all = Json::array();
  for (std::size_t i = 0; i < setting.options.size(); ++i) {
    Json member = object_schema(setting.members[i]);
    if (setting.members[i].size() == 1) {
      member = any_of_schema(
          Json::array({std::move(member), schema_of_setting(setting.members[i].front())}));
    }
    Json properties = Json::object();
    properties[setting.options[i].first] = std::move(member);
    Json one = closed_object_schema(std::move(properties));
    one["required"] = Json::array({setting.options[i].first});
    one["description"] = setting.options[i].second;
    all.push_back(std::move(one));
  }
  all.push_back(enum_schema(setting.options));
  if (setting.options.front().first == "constant") all.push_back(Json{{"type", "number"}});
  Json s = any_of_schema(std::move(all));
  s["default"] = setting.options[setting.chosen].first;
  return s;
}

Json named_objects_schema(const OutlineNode& setting) {
  Json one = object_schema(setting.children);
  const auto short_form = std::ranges::find(setting.children, setting.tag, &OutlineNode::name);
  if (short_form != setting.children.end()) {
    one = any_of_schema(Json::array({std::move(one), schema_of_setting(*short_form)}));
  }
  return Json{{"type", "object"}, {"additionalProperties", std::move(one)}};
}

Json custom_json_schema(const OutlineNode& setting) {
  Json s = Json::parse(setting.form.schema);
  if (setting.children.empty()) return s;
  Json& object = s[Json::json_pointer(std::string{setting.form.fields_at})];
  for (const OutlineNode& field : setting.children)
    object["properties"][field.name] = schema_of_setting(field);
  return s;
}

Json schema_of_value_type(const OutlineNode& setting) {
  switch (setting.kind) {
    case Kind::boolean:
      return Json{{"type", "boolean"}};
    case Kind::integer:
      return number_field_schema(setting, "integer");
    case Kind::real:
      return number_field_schema(setting, "number");
    case Kind::text:
      return Json{{"type", "string"}};
    case Kind::quantity:
      return quantity_schema(setting);
    case Kind::count_or_all:
      return any_of_schema(Json::array(
          {number_field_schema(setting, "integer"),
           Json{{"enum", setting.most ? Json::array({"auto"}) : Json::array({"auto", "all"})}}}));
    case Kind::count_or_percent:
      return any_of_schema(Json::array({number_field_schema(setting, "integer"),
                                        Json{{"type", "string"}, {"pattern", "^[0-9.eE+-]+%$"}}}));
    case Kind::rate_steps:
      return rate_steps_schema(setting);
    case Kind::distribution:
      return distribution_schema(setting);
    case Kind::choice:
      return enum_schema(setting.options);
    case Kind::numbers:
      return Json{{"type", "array"}, {"items", number_field_schema(setting, "integer")}};
    case Kind::names:
      return Json{{"type", "array"},
                  {"items", Json{{"type", Json::array({"string", "integer"})}, {"minimum", 0}}}};
    case Kind::shares:
      return weights_by_name_schema(setting);
    case Kind::object:
      return object_schema(setting.children);
    case Kind::list:
      return Json{{"type", "array"}, {"items", object_schema(setting.children)}};
    case Kind::family:
      return tagged_union_schema(setting);
    case Kind::families:
      return Json{{"type", "array"}, {"items", tagged_union_schema(setting)}};
    case Kind::keyed:
      return single_key_union_schema(setting);
    case Kind::json:
      return custom_json_schema(setting);
    case Kind::named:
      return named_objects_schema(setting);
  }
  return true;
}

Json schema_of_setting(const OutlineNode& setting) {
  Json s = schema_of_value_type(setting);
  if (!setting.meaning.empty()) s["description"] = setting.meaning;
  if (setting.value) s["default"] = to_nlohmann_json(*setting.value);
  return s;
}

/// If a section lets a config name its own objects, such as queries, the shares in every section
/// may have these names as keys.
void allow_custom_names_as_weight_keys(const std::vector<OutlineNode>& sections, Json& properties) {
  const auto has_named_objects = [](const OutlineNode& section) {
    return std::ranges::contains(section.children, Kind::named, &OutlineNode::kind);
  };
  if (std::ranges::none_of(sections, has_named_objects)) return;
  for (const OutlineNode& section : sections) {
    for (const OutlineNode& n : section.children) {
      if (section.kind != Kind::object || n.kind != Kind::shares) continue;
      properties[section.name]["properties"][n.name]["additionalProperties"] =
          Json{{"type", Json::array({"number", "string"})}, {"minimum", 0}};
    }
  }
}

}  // namespace

std::string config_schema(std::string_view title, std::string_view id,
                          const Fields::Describe& describe) {
  Json s = Json::object();
  s["$schema"] = "https://json-schema.org/draft/2020-12/schema";
  s["$id"] = id;
  s["title"] = title;
  const OutlineNode root = build_settings_tree(describe);
  Json body = object_schema(root.children);
  allow_custom_names_as_weight_keys(root.children, body["properties"]);
  body["properties"]["$schema"] = Json{{"type", "string"}};
  s.update(body);
  return json_text(s, 2);
}

}  // namespace shardsim
