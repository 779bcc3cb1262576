#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace shardsim {

struct Terminal;

/// A table for people. Columns are as wide as their cells and stand two spaces apart; numbers are
/// aligned to the right. Where the table is wider than the terminal, the widest left-aligned column
/// is cut, or else the table is folded.
class TextTable {
 public:
  enum class Side { left, right };
  struct Column {
    std::string title;
    Side side{Side::left};
    std::string in_csv{};  ///< the column's name in CSV, if the title is another one
  };

  explicit TextTable(std::vector<Column> columns) : columns_(std::move(columns)) {}

  /// Adds a row. If it has fewer cells than the table has columns, the others are blank.
  void row(std::vector<std::string> cells) { rows_.push_back(std::move(cells)); }
  bool empty() const { return rows_.empty(); }
  /// The width of the table's lines if nothing is cut.
  std::size_t width(std::size_t indent = 0) const;

  /// Returns the table as lines, each with `indent` spaces before it and a line break at its end.
  /// The first line has the titles, unless all are blank. If Terminal::tables asks for another
  /// format, such as LaTeX, nothing is cut, whatever the width. The LaTeX table needs the package
  /// booktabs.
  std::string text(const Terminal& terminal, std::size_t indent = 0) const;
  /// Returns the table, but columns that don't fit the terminal follow in another table below it.
  /// That table repeats the first column, so that hardly anything has to be cut.
  std::string folded(const Terminal& terminal, std::size_t indent = 0) const;

 private:
  std::vector<std::size_t> widths() const;  ///< the width of each column
  std::string lines(const Terminal& terminal, std::size_t indent) const;
  std::string markdown() const;
  std::string latex() const;
  std::string csv() const;
  std::vector<Column> columns_;
  std::vector<std::vector<std::string>> rows_;
};

}  // namespace shardsim
