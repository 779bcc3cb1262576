#include "sim/tools/output/text_grid.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <numeric>
#include <span>
#include <sstream>
#include <utility>

#include "sim/tools/results/selection.h"

namespace shardsim {

namespace {

struct GridLayout {
  std::size_t indent{2};
  std::size_t gap{2};
  std::vector<std::size_t> widths{};

  std::size_t total_width() const {
    return std::accumulate(widths.begin(), widths.end(), indent + gap * (widths.size() - 1));
  }
};

std::vector<std::string> wrapped_cell_lines(const std::string& text, std::size_t width) {
  std::vector<std::string> lines;
  std::istringstream words{text};
  for (std::string word; words >> word;) {
    if (lines.empty() || display_width(lines.back()) + 1 + display_width(word) > width) {
      lines.push_back(word);
    } else {
      lines.back() += " " + word;
    }
  }
  return lines;
}

/// The columns' widths if headings and labels are wrapped at these widths.
std::vector<std::size_t> grid_column_widths(const TextGrid& grid, std::size_t heading,
                                            std::size_t label) {
  std::vector<std::size_t> widths(grid[0].size());
  for (const std::vector<GridCell>& row : grid) {
    for (std::size_t c = 0; c < row.size(); ++c) {
      const std::size_t limit = &row == grid.data() ? heading : c == 0 ? label : std::string::npos;
      for (const std::string& line : wrapped_cell_lines(row[c].text, limit))
        widths[c] = std::max(widths[c], display_width(line));
    }
  }
  return widths;
}

/// Wraps no more than it must. Returns whether the grid then fits.
bool fit_grid_columns(const TextGrid& grid, std::size_t room, GridLayout& layout) {
  constexpr std::size_t kMinLabelWidth = 20;
  std::size_t heading = room;
  for (std::size_t label = room;; --(heading > 0 ? heading : label)) {
    layout.widths = grid_column_widths(grid, heading, label);
    if (layout.total_width() <= room) return true;
    if (heading == 0 && label <= kMinLabelWidth) return false;
  }
}

/// Uses the narrow texts, and returns a line with their footnotes, if they have any.
std::string narrow_cells(TextGrid& grid, const Terminal& terminal) {
  constexpr std::array kSuperscripts{"¹", "²", "³", "⁴", "⁵", "⁶", "⁷", "⁸", "⁹"};
  const auto symbol = [&](std::size_t i) {
    return terminal.utf8 && i < kSuperscripts.size() ? std::string{kSuperscripts[i]}
                                                     : fmt::format("^{}", i + 1);
  };
  std::vector<std::string> footnotes;
  for (std::vector<GridCell>& row : grid) {
    for (GridCell& cell : row) {
      if (cell.narrow_text.empty()) continue;
      cell.text = cell.narrow_text;
      if (cell.footnote.empty()) continue;
      append_unique(footnotes, cell.footnote);
      cell.text += symbol(static_cast<std::size_t>(std::ranges::find(footnotes, cell.footnote) -
                                                   footnotes.begin()));
    }
  }
  if (footnotes.empty()) return {};
  for (std::size_t i = 0; i < footnotes.size(); ++i) footnotes[i].insert(0, symbol(i) + " ");
  return wrap_text(fmt::format("{}", fmt::join(footnotes, "; ")), terminal.width, 2) + "\n";
}

TextGrid with_marks_as_text(TextGrid grid, const Terminal& terminal) {
  constexpr std::array kInks{Ink::plain, Ink::green, Ink::yellow, Ink::red, Ink::dim};
  for (std::vector<GridCell>& row : grid) {
    for (GridCell& cell : row) {
      if (cell.mark == GridMark::none) continue;
      const std::string prefix = std::string{symbol_of(cell.mark, terminal)} + " ";
      cell.text.insert(0, prefix);
      if (!cell.narrow_text.empty()) cell.narrow_text.insert(0, prefix);
      cell.ink = kInks[static_cast<std::size_t>(std::exchange(cell.mark, GridMark::none))];
    }
  }
  return grid;
}

std::string grid_row_text(std::span<const GridCell> row, bool is_heading, const GridLayout& layout,
                          const Terminal& terminal) {
  std::vector<std::vector<std::string>> cells;
  std::size_t height = 0;
  for (std::size_t c = 0; c < row.size(); ++c)
    height = std::max(height,
                      cells.emplace_back(wrapped_cell_lines(row[c].text, layout.widths[c])).size());
  for (std::vector<std::string>& lines : cells)
    lines.insert(is_heading ? lines.begin() : lines.end(), height - lines.size(), "");
  std::string text;
  for (std::size_t line = 0; line < height; ++line) {
    for (std::size_t c = 0; c < row.size(); ++c) {
      const std::string& part = cells[c][line];
      text.append(c == 0 ? layout.indent : layout.gap, ' ');
      const std::string padding(layout.widths[c] - display_width(part), ' ');
      const std::string styled = part.empty() ? "" : with_text_style(terminal, row[c].ink, part);
      text += c == 0 ? styled + padding : padding + styled;
    }
    text.erase(text.find_last_not_of(' ') + 1) += '\n';
  }
  return text;
}

}  // namespace

std::string_view symbol_of(GridMark mark, const Terminal& terminal) {
  constexpr std::array kUnicode{"", "✓", "!", "✗", "?"};
  constexpr std::array kAscii{"", "+", "!", "x", "?"};
  return (terminal.utf8 ? kUnicode : kAscii)[static_cast<std::size_t>(mark)];
}

std::string terminal_grid(const TextGrid& marked, const Terminal& terminal) {
  const TextGrid grid = with_marks_as_text(marked, terminal);
  TextGrid shown = grid;
  GridLayout layout;
  const auto fits = [&] { return fit_grid_columns(shown, terminal.width, layout); };
  const std::string footnotes = fits() ? "" : narrow_cells(shown, terminal);
  if (!fits()) layout.indent = 0;
  if (!fits() && grid[0].size() > 2) {
    const std::ptrdiff_t middle = 1 + std::ssize(grid[0]) / 2;
    TextGrid first = grid;
    TextGrid second = grid;
    for (std::vector<GridCell>& row : first) row.erase(row.begin() + middle, row.end());
    for (std::vector<GridCell>& row : second) row.erase(row.begin() + 1, row.begin() + middle);
    return terminal_grid(first, terminal) + "\n" + terminal_grid(second, terminal);
  }
  std::string text;
  for (const std::vector<GridCell>& row : shown)
    text += grid_row_text(row, &row == shown.data(), layout, terminal);
  return text + footnotes;
}

}  // namespace shardsim
