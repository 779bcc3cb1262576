#include "sim/tools/help/settings.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "sim/config/json_text.h"
#include "sim/config/reader.h"
#include "sim/config/schema.h"
#include "sim/scenario/scenario.h"
#include "sim/tools/config/top_settings.h"
#include "sim/tools/output/table.h"

namespace shardsim {

namespace {

void describe_top(Fields& f) {
  TopSettings blank;
  f.add(blank);
}

}  // namespace

std::vector<FieldRow> setting_rows(const Registries& registries) {
  return field_rows([&](Fields& f) {
    Scenario::all_settings(registries)(f);
    describe_top(f);
  });
}

std::vector<std::string> setting_names(const Registries& registries) {
  std::vector<std::string> names;
  for (const FieldRow& r : setting_rows(registries)) {
    std::string name = dotted(r.pointer);
    if (std::ranges::find(names, name) == names.end()) names.push_back(std::move(name));
  }
  return names;
}

std::string dotted(std::string_view pointer) {
  if (pointer.starts_with('/')) pointer.remove_prefix(1);
  std::string name{pointer};
  std::ranges::replace(name, '/', '.');
  return name;
}

std::string resolved_table(const ConfigFile& config, const Terminal& terminal) {
  const ReadReport report =
      read_scenario(config.points.front().config, config.file, config.folder, *config.registries)
          .report;
  TextTable table{{{"setting"}, {"value"}, {"from"}}};
  for (const ResolvedValue& v : report.values) table.row({v.pointer, v.value, v.origin});
  Terminal wide{terminal};
  wide.width = 10'000;  // a value that is cut off would be useless
  return table.text(wide);
}

std::string schema_of_configs(const Registries& registries) {
  const auto parsed = [](const std::string& text) { return nlohmann::ordered_json::parse(text); };
  nlohmann::ordered_json schema = parsed(config_schema("A config of shardsim", "config.schema.json",
                                                       Scenario::all_settings(registries)));
  schema["properties"].update(parsed(config_schema("", "", describe_top))["properties"]);
  return json_text(schema, 2) + "\n";
}

}  // namespace shardsim
