#pragma once

#include <cstdint>
#include <string>

namespace shardsim {

/// A one-line summary of how an input file was parsed, for display: its name, separator, row count
/// and skipped rows, for example. Results store its texts, so they must not quote a key.
struct FileRead {
  std::string setting;  ///< the setting that names the file, such as "/workload/trace/file"
  std::string text;
  std::string warning{};  ///< empty unless the file has other readings
};

/// Formats a number with thousands separators: "200,000".
std::string format_with_commas(std::uint64_t number);
/// A count with its noun, pluralized: "1 row", "200,000 rows".
std::string format_count_with_noun(std::uint64_t number, const std::string& noun);

/// Builds the text of a FileRead: "file: part, part". Empty parts are omitted.
template <class... Parts>
std::string file_read_summary(const std::string& file, const Parts&... parts) {
  std::string line = file + ": ";
  const std::size_t begin = line.size();
  const auto add = [&](const std::string& part) {
    if (!part.empty()) line += (line.size() > begin ? ", " : "") + part;
  };
  (add(parts), ...);
  return line;
}

}  // namespace shardsim
