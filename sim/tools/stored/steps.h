#pragma once

#include <cstdint>
#include <filesystem>
#include <nlohmann/json_fwd.hpp>

// The steps of migrate(). Each changes a file of one format into the next format, and derives what
// it can. A value that an older release did not measure stays absent.

namespace shardsim {

struct StoredFile {
  enum class Kind : std::uint8_t { result, summary, report_data, capacity, table };
  Kind kind{};
  std::filesystem::path path{};
  /// A table is a list of rows, each a list of cells as they are written, with any quotes. It has
  /// no rows if the file is missing.
  nlohmann::ordered_json& json;
};

/// Replaces the names in sim/config/removed_names.h with their successors.
void replace_removed_names(const StoredFile& file);

void migrate_from_format_2(const StoredFile& file);
void migrate_from_format_3(const StoredFile& file);
void migrate_from_format_4(const StoredFile& file);

}  // namespace shardsim
