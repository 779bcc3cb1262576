#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <utility>

#include "sim/config/removed_names.h"
#include "sim/tools/results/migration_steps.h"

// Migrates format 4 by removing the kDroppedSettings from stored configs. A sweep over one of them
// keeps its values as the labels of its points.

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// Whether a path of keys, a pointer, or an assignment such as "store.warm_node_caches=true" ends
/// in one of them. No other setting has the same last name.
bool names_dropped_setting(std::string_view text) {
  const std::string pointer = pointer_without_indexes(text.substr(0, text.find('=')));
  return std::ranges::any_of(kDroppedSettings, [&](std::string_view setting) {
    return pointer.ends_with(setting.substr(setting.rfind('/')));
  });
}

void drop_settings_below(Json& json) {
  if (!json.is_structured()) return;
  for (auto part = json.begin(); part != json.end();) {
    const bool is_dropped =
        json.is_object() ? names_dropped_setting(part.key())
                         : part->is_string() && names_dropped_setting(part->get<std::string>());
    if (is_dropped) {
      part = json.erase(part);
    } else {
      drop_settings_below(*part++);
    }
  }
}

bool sweeps_dropped_setting(const Json& summary) {
  return std::any_of(summary.at("points").begin(), summary.at("points").end(),
                     [](const Json& point) {
                       Json values = point.value("values", Json::object());
                       const std::size_t count = values.size();
                       drop_settings_below(values);
                       return values.size() < count;
                     });
}

}  // namespace

void migrate_from_format_4(const StoredFile& file) {
  Json& json = file.json;
  const bool is_summary = file.kind == StoredFile::Kind::summary;
  if (!is_summary && file.kind != StoredFile::Kind::result) return;
  // Such a sweep cannot run again, since its points would be equal.
  if (is_summary && json.contains("config") && sweeps_dropped_setting(json)) {
    Json config = std::move(json["config"]);
    json.erase("config");
    json["earlier_config"] = std::move(config);
    return;
  }
  for (const char* member : {"config", "given", "set"}) {
    if (json.contains(member)) drop_settings_below(json[member]);
  }
}

}  // namespace shardsim
