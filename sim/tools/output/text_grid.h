#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/tools/output/terminal.h"

namespace shardsim {

enum class GridMark : std::uint8_t { none, holds, tight, fails, undecided };
std::string_view symbol_of(GridMark mark, const Terminal& terminal);

struct GridCell {
  std::string text{};
  Ink ink{Ink::plain};
  std::string narrow_text{};  ///< replaces `text` where space is short; may be empty
  GridMark mark{};            ///< precedes the text, and gives it a color
  std::string footnote{};     ///< what `narrow_text` omits
};

/// Rows of equal length. The first row has the headings, and the first column the labels. All
/// other columns are aligned to the right.
using TextGrid = std::vector<std::vector<GridCell>>;

/// Fits a grid to the terminal and, unlike terminal_table(), cuts no name short. As far as needed,
/// it wraps headings and long labels, uses the narrow texts and no indent, and continues in a
/// second grid.
std::string terminal_grid(const TextGrid& marked, const Terminal& terminal);

}  // namespace shardsim
