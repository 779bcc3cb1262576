#include "sim/records/skipped_rows.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/records/file_read.h"

namespace shardsim {

void SkippedRows::add(std::string_view cause, std::uint64_t line, std::string_view example) {
  constexpr std::size_t kMaxListedLines = 10;
  auto found = std::ranges::find(causes_, cause, &Cause::text);
  if (found == causes_.end()) {
    found = causes_.insert(found, {.text = std::string{cause}, .example = std::string{example}});
  }
  ++found->rows;
  if (found->lines.size() < kMaxListedLines) found->lines.push_back(line);
}

std::uint64_t SkippedRows::count() const {
  std::uint64_t rows = 0;
  for (const Cause& cause : causes_) rows += cause.rows;
  return rows;
}

std::vector<std::string> SkippedRows::describe_by_cause() const {
  std::vector<std::string> texts;
  for (const Cause& c : causes_) {
    texts.push_back(fmt::format("{}, {}: line{} {}{}{}", format_count_with_noun(c.rows, "row"),
                                c.text, c.rows == 1 ? "" : "s", fmt::join(c.lines, ", "),
                                c.rows > c.lines.size() ? " and later ones" : "",
                                c.example.empty() ? "" : " (" + c.example + ")"));
  }
  return texts;
}

}  // namespace shardsim
