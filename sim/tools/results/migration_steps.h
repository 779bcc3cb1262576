#pragma once

#include <cstdint>
#include <filesystem>
#include <nlohmann/json_fwd.hpp>
#include <string>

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

/// The member keeps its position. Nothing happens if `object` lacks it.
void rename_member(nlohmann::ordered_json& object, const std::string& before,
                   const std::string& now);

/// Replaces the names in sim/config/removed_names.h with their successors.
void replace_removed_names(const StoredFile& file);
/// Does that for the metrics alone, wherever a file names one outside a result's `metrics`.
void replace_removed_metrics(const StoredFile& file);

void migrate_from_format_2(const StoredFile& file);
void migrate_from_format_3(const StoredFile& file);
void migrate_from_format_4(const StoredFile& file);
void migrate_from_format_5(const StoredFile& file);

// Parts of migrate_from_format_5().
void migrate_metrics_of_format_5(nlohmann::ordered_json& result);
/// Gives a result or a sweep its `summary`, if it has none.
void add_missing_summary(const StoredFile& file);

}  // namespace shardsim
