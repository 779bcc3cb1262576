#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/records/line_reader.h"

namespace shardsim {

/// What the first rows of a table have in a column.
struct ColumnPreview {
  std::string name{};  ///< what the first row has
  std::set<std::string, std::less<>> values{};
  std::size_t filled{};
  bool numbers{true};  ///< whether all fields are numbers
  bool whole{true};    ///< whether these are whole, such as 1200
  bool dates{true};
  bool rises{true};  ///< whether no number is below the one before it
  double last{};
  std::size_t runs{};  ///< how often a field differs from the one before it
  std::string before{};

  void add(std::string_view field);
  /// Whether fields often have a value that came before.
  bool has_repeats() const { return values.size() > 1 && values.size() * 10 < filled * 9; }
  /// Whether the name has one of these words, which blanks separate.
  bool has_word(std::string_view words) const;

  // Compatibility aliases.
  bool comes_again() const { return has_repeats(); }
};

/// What the first rows of a file look like.
struct TablePreview {
  char separator{','};  ///< a blank where the fields are words, which anything separates
  bool words{};  ///< whether the fields are words, so that anything between them separates them
  std::uint64_t line{};  ///< where the first row stands; 0 if there is none
  std::size_t rows{};    ///< how many there are below the header
  /// Whether the first row has names, and no numbers or dates: it may be a header.
  bool names{};
  /// Whether it is one for certain, since rows below have numbers or dates where it has a name.
  bool header{};
  std::vector<ColumnPreview> columns{};

  /// The first column whose name has one of these words; `columns.size()` if none has.
  std::size_t named(std::string_view words) const;
  /// The names of the columns for a message: "time, customer".
  std::string names_text() const;
};

/// Looks at the first rows, which have the separator that gives most of them the same number of
/// fields. Titles and comments above them are passed over. `lines` begins anew afterwards.
TablePreview preview_table(LineReader& lines);

/// Whether a row of a list is a comment, by its first field. #1001 is an order, and #cats a tag.
inline bool begins_comment(std::string_view field) {
  return field.starts_with('%') || field == "#" || field.starts_with("# ");
}

// Compatibility aliases.
using ColumnLook = ColumnPreview;
using TableLook = TablePreview;
inline constexpr auto& look_at_table = preview_table;

}  // namespace shardsim
