#pragma once

#include <cstdint>
#include <string>

namespace shardsim {

/// How a file of the user was read, in one line for people: "follows.csv: semicolons, 200,000 rows,
/// 3 rows left out".
struct FileRead {
  std::string setting;  ///< the setting that names the file, such as "/workload/trace/file"
  std::string text;
};

/// Writes a number with commas between its thousands: "200,000".
std::string with_commas(std::uint64_t number);
/// "1 row", "200,000 rows".
std::string counted(std::uint64_t number, const std::string& thing);

/// Joins the parts of such a line, of which some may be empty, by commas.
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

// Compatibility aliases.
template <class... Parts>
std::string line_of(const std::string& file, const Parts&... parts) {
  return file_read_summary(file, parts...);
}

}  // namespace shardsim
