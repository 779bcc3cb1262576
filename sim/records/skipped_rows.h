#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace shardsim {

/// Counts the rows that a reader leaves out, by cause.
class SkippedRows {
 public:
  /// `example` is shown for the first row of a cause, and may be empty.
  void add(std::string_view cause, std::uint64_t line, std::string_view example = {});
  std::uint64_t count() const;
  /// One text per cause: "2 rows, failed request: lines 7, 12". Lists the first ten lines.
  std::vector<std::string> describe_by_cause() const;

 private:
  struct Cause {
    std::string text{};
    std::string example{};
    std::uint64_t rows{};
    std::vector<std::uint64_t> lines{};
  };
  std::vector<Cause> causes_;
};

/// "banner on lines 1 to 3 skipped"; empty if `last_line` is 0.
std::string describe_skipped_banner(std::uint64_t last_line);
/// Says how many keys lost their quotes, which changes their hash; empty if `keys` is 0.
std::string describe_unquoted_keys(std::uint64_t keys);
/// Joins the non-empty notes with commas.
std::string join_reader_notes(std::vector<std::string> notes);

}  // namespace shardsim
