#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/engine/error.h"
#include "sim/records/record_reader.h"

namespace shardsim {

// The CSV interface of version 0.1 (sim/config/csv.h), kept for compatibility. New code should use
// TableReader, which supports more formats.

using CsvFields = std::array<std::string_view, 256>;

/// Splits a line into `fields` and returns their number; 0 for an unclosed quote or too many
/// fields. The fields point into the line, which is unquoted in place.
inline std::size_t split_csv(const TextLine& line, CsvFields& fields) {
  char* at = line.first;
  char* const end = line.first + line.size;
  for (std::size_t columns = 0; columns < fields.size(); ++at) {
    char* first = at;
    char* last = at;
    if (at != end && *at == '"') {
      last = first = ++at;
      for (;; ++at) {
        if (at == end) return 0;
        if (*at == '"') {
          if (at + 1 == end || at[1] != '"') break;
          ++at;
        }
        *last++ = *at;
      }
      ++at;
      if (at != end && *at != ',') return 0;
    } else {
      last = at = std::find(at, end, ',');
    }
    fields[columns++] = {first, static_cast<std::size_t>(last - first)};
    if (at == end) return columns;
  }
  return 0;
}

/// The names of a file's columns, from its first line.
class CsvHeader {
 public:
  CsvHeader() = default;
  CsvHeader(LineReader& lines, std::string file, std::string thing)
      : CsvHeader(std::move(file), std::move(thing), {}) {
    TextLine line;
    CsvFields fields;
    const std::size_t columns = lines.next(line) && !line.too_long ? split_csv(line, fields) : 0;
    if (columns == 0) throw UsageError(fmt::format("{}: the {} has no header", file_, thing_));
    for (std::size_t i = 0; i < columns; ++i) names_.emplace_back(trimmed_field(fields[i]));
  }
  CsvHeader(std::string file, std::string thing, std::vector<std::string> names)
      : file_(std::move(file)), thing_(std::move(thing)), names_(std::move(names)) {}
  std::size_t place_of(const std::string& column) const {
    const auto found = std::ranges::find(names_, column);
    if (found == names_.end()) {
      throw UsageError(fmt::format("{}:1: there is no column \"{}\" in the {}'s header; it has {}",
                                   file_, field_excerpt(column), thing_, fmt::join(names_, ", ")));
    }
    return static_cast<std::size_t>(found - names_.begin());
  }
  std::size_t size() const { return names_.size(); }
  const std::string& operator[](std::size_t column) const { return names_[column]; }

 private:
  std::string file_;
  std::string thing_;
  std::vector<std::string> names_;
};

}  // namespace shardsim
