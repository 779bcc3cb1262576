#include <nlohmann/json.hpp>
#include <utility>

#include "sim/tools/results/migration_steps.h"

// Up to format 3, `capacity` called the load margin `headroom`.

namespace shardsim {

namespace {

/// The margin of a rate ends at any failure, not only at saturation, so it gives no demand.
void rename_load_margin(nlohmann::ordered_json& object) {
  if (!object.contains("headroom")) return;
  nlohmann::ordered_json margin = std::exchange(object["headroom"], nullptr);
  object["load_margin"] = std::move(margin);
}

}  // namespace

void migrate_from_format_3(const StoredFile& file) {
  if (file.kind != StoredFile::Kind::capacity) return;
  rename_load_margin(file.json);
  for (nlohmann::ordered_json& design : file.json.at("strategies")) rename_load_margin(design);
}

}  // namespace shardsim
