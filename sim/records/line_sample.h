#pragma once

#include <cstdint>
#include <string_view>

#include "sim/records/line_reader.h"
#include "sim/records/record_reader.h"

namespace shardsim {

/// How many of a file's first non-blank lines have a given format. The lines above the first match
/// are the file's banner.
struct LineSample {
  static constexpr std::uint64_t kMaxLines = 1000;

  std::uint64_t lines{};
  std::uint64_t matches{};
  std::uint64_t last_banner_line{};  ///< 0 without a banner

  void add(std::uint64_t line_number, bool is_match) {
    ++lines;
    matches += is_match ? 1 : 0;
    if (matches == 0) last_banner_line = line_number;
  }
  bool is_full() const { return lines == kMaxLines; }
  bool most_lines_match() const { return 2 * matches > lines; }
};

/// Applies `has_format` to the text of the first lines. Rewinds `lines` before and afterwards.
template <class Predicate>
LineSample sample_lines(LineReader& lines, const Predicate& has_format) {
  LineSample sample;
  lines.rewind();
  for (TextLine line; !sample.is_full() && lines.next(line);) {
    if (!trimmed_field(line.text()).empty()) sample.add(line.number, has_format(line.text()));
  }
  lines.rewind();
  return sample;
}

}  // namespace shardsim
