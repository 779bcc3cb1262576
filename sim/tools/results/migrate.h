#pragma once

#include <filesystem>
#include <string>
#include <string_view>

// The one way into the files that shardsim has stored: results, a sweep's summary and tables, the
// data of reports, and the JSON of `capacity`. Readers get the current format, whatever is on disk.

namespace shardsim {

/// The member `format` of the files that this version writes. To raise it, add a step to
/// migrate.cpp, and change `FORMAT` in python/shardsim/_stored.py.
inline constexpr int kStoredFormat = 6;

/// The format that a file's text states, or 2 if it states none. The start of the text suffices.
/// Throws UsageError, which names `path`, if the format is later than kStoredFormat.
int stored_format(std::string_view text, const std::string& path);

/// Whether JSON text has the members of a stored file, or the number of a format.
bool is_stored_json(std::string_view text);

/// The JSON text of a stored file in the current format; any other text is returned as it is.
/// Members that need no change keep their bytes, and `metrics_hash` matches afterwards only if it
/// matched before. Throws UsageError if the format is later, or an older file is damaged.
std::string migrate(std::string text, const std::filesystem::path& path);

/// migrate(), but the text of a damaged or later file is returned as it is.
std::string migrate_if_possible(const std::string& text, const std::filesystem::path& path);

/// Reads and migrates a JSON file. Throws UsageError if it is unreadable.
std::string read_stored_json(const std::filesystem::path& file);

/// Reads and migrates `index.csv` or `points.csv`, whose format is that of the summary beside it.
std::string read_stored_table(const std::filesystem::path& file);

/// XXH64 of a text, as 16 hexadecimal digits.
std::string hash_of_text(std::string_view text);

}  // namespace shardsim
