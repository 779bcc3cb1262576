#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <span>
#include <string>
#include <string_view>

// The rule for every file that a command writes, by what is at its path:
//
//   nothing, an empty file, a device   is written
//   a result of other settings         moves to a numbered sibling if the path is a default, or if
//                                      it may be wider than a selection; otherwise it is replaced,
//                                      with a note
//   an export of the same kind         is replaced
//   an input of the command            is refused
//   anything else                      is refused without --overwrite
//
// ResultFolder applies it to the files of a sweep.

namespace shardsim {

struct CsvTable;

struct OutputRules {
  bool is_default{};    ///< the user has not named the path
  bool overwrite{};     ///< --overwrite
  bool is_selection{};  ///< --design, --challenge or --quick
  /// Receives a note on a result that has moved or was replaced; may be empty.
  std::function<void(const std::string&)> note{};

  /// The same rules for a path that is a default if `condition` holds.
  OutputRules default_if(bool condition) const {
    return {is_default || condition, overwrite, is_selection, note};
  }
};

/// What is written. It tells which existing files are shardsim's own.
enum class Output : std::uint8_t {
  result,          ///< of a run or a search
  advised_config,  ///< users edit it, so an earlier one moves to a sibling at any path
  fitted_config,   ///< no existing file counts as one
  summary,         ///< of a sweep
  sweep_table,     ///< index.csv or points.csv
  report_data,
  page,
  markdown,
  latex,
  svg,
  pdf,
  trace,
};

/// The last line of a Markdown report, which has no other mark of its origin.
inline constexpr std::string_view kMarkdownSignature =
    "<!-- Written by `shardsim report`, which replaces this file unless you delete this line. -->";

/// Throws UsageError if the rule forbids replacing what is at `path`.
void check_replaceable(const std::filesystem::path& path, Output kind, const OutputRules& rules);
/// The same, and throws RunError if the path is not writable. Commands call it before they
/// simulate.
void check_output(const std::filesystem::path& path, Output kind, const OutputRules& rules);
/// Writes a file atomically. Throws RunError if that fails, or if a file that must not be replaced
/// has appeared since check_output().
void write_output(const std::filesystem::path& path, Output kind, std::string_view text,
                  const OutputRules& rules);

/// check_output() for the tables of a run.
void check_tables(const std::filesystem::path& folder, bool is_study, const OutputRules& rules);
/// Writes each table as `folder`/NAME.csv. Throws like write_output().
void write_tables(const std::filesystem::path& folder, std::span<const CsvTable> tables,
                  const OutputRules& rules);

}  // namespace shardsim
