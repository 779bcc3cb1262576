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

std::string describe_skipped_banner(std::uint64_t last_line) {
  if (last_line == 0) return {};
  return fmt::format("banner on {} {} skipped", last_line == 1 ? "line" : "lines 1 to", last_line);
}

std::string describe_unquoted_keys(std::uint64_t keys) {
  if (keys == 0) return {};
  return fmt::format(R"(quotes removed from {} (write """key""" to keep them))",
                     format_count_with_noun(keys, "key"));
}

std::string join_reader_notes(std::vector<std::string> notes) {
  std::erase(notes, "");
  return fmt::format("{}", fmt::join(notes, ", "));
}

}  // namespace shardsim
