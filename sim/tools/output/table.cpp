#include "sim/tools/output/table.h"

#include <algorithm>
#include <initializer_list>
#include <numeric>
#include <string_view>
#include <utility>

#include "sim/records/csv_text.h"
#include "sim/tools/output/terminal.h"

namespace shardsim {

std::vector<std::size_t> TextTable::widths() const {
  std::vector<std::size_t> widths;
  for (const Column& c : columns_) widths.push_back(display_width(c.title));
  for (const auto& row : rows_) {
    for (std::size_t i = 0; i < row.size() && i < widths.size(); ++i) {
      widths[i] = std::max(widths[i], display_width(row[i]));
    }
  }
  return widths;
}

std::size_t TextTable::width(std::size_t indent) const {
  const std::vector<std::size_t> all = widths();
  return std::accumulate(all.begin(), all.end(), indent + 2 * (all.size() - 1));
}

namespace {

/// Joins cells to a line, with `between` between them, `first` in front and `last` at the end.
/// `write` formats each cell.
template <class Write>
std::string row_of(const std::vector<std::string>& cells, const char* first, const char* between,
                   const char* last, Write&& write) {
  std::string row = first;
  for (std::size_t i = 0; i < cells.size(); ++i) {
    // On a terminal, spaces after a cell's text align the letters that follow the figures. Other
    // formats don't need them.
    const std::size_t end = cells[i].find_last_not_of(' ') + 1;
    row += (i > 0 ? between : "") + write(cells[i].substr(0, end));
  }
  return row + last + "\n";
}

/// Replaces special characters in a text, such as "|" in Markdown. `rules` has the replacement for
/// each.
std::string escaped(std::string_view text,
                    std::initializer_list<std::pair<std::string_view, const char*>> rules) {
  std::string out;
  while (!text.empty()) {
    std::size_t taken = 1;
    std::string_view written = text.substr(0, 1);
    for (const auto& [from, to] : rules) {
      if (!text.starts_with(from)) continue;
      taken = from.size();
      written = to;
      break;
    }
    out += written;
    text.remove_prefix(taken);
  }
  return out;
}

/// Names are not cut below this width.
std::size_t fewest(const Terminal& terminal) { return 3 * terminal.width / 10; }

}  // namespace

std::string TextTable::markdown() const {
  const auto cell = [](const std::string& c) {
    return escaped(c, {{"\\", "\\\\"},
                       {"|", "\\|"},
                       {"<", "\\<"},
                       {"&", "\\&"},
                       {"`", "\\`"},
                       {"*", "\\*"},
                       {"[", "\\["},
                       {"~~", "\\~\\~"},
                       {" _", " \\_"},
                       {"\n", " "}});
  };
  const auto line = [&](const std::vector<std::string>& cells) {
    return row_of(cells, "| ", " | ", " |", cell);
  };
  std::vector<std::string> titles;
  std::vector<std::string> sides;
  for (const Column& c : columns_) {
    titles.push_back(c.title);
    sides.emplace_back(c.side == Side::right ? "--:" : "---");
  }
  std::string all = line(titles) + line(sides);
  for (std::vector<std::string> row : rows_) {
    row.resize(columns_.size());
    all += line(row);
  }
  return all;
}

std::string TextTable::latex() const {
  const auto cell = [](const std::string& c) {
    return escaped(c, {{"\\", "\\textbackslash{}"},
                       {"{", "\\{"},
                       {"}", "\\}"},
                       {"_", "\\_"},
                       {"%", "\\%"},
                       {"&", "\\&"},
                       {"#", "\\#"},
                       {"$", "\\$"},
                       {"^", "\\textasciicircum{}"},
                       {"<", "\\textless{}"},
                       {">", "\\textgreater{}"},
                       {"~", "\\textasciitilde{}"},
                       {"|", "\\textbar{}"},
                       {"`", "\\textasciigrave{}"},
                       {"--", "-{}-{}"},  // otherwise they become one dash
                       {"±", "$\\pm$"},
                       {"\n", " "}});
  };
  const auto line = [&](const std::vector<std::string>& cells) {
    return row_of(cells, "", " & ", " \\\\", cell);
  };
  std::vector<std::string> titles;
  std::string all = "\\begin{tabular}{";
  for (const Column& c : columns_) {
    titles.push_back(c.title);
    all += c.side == Side::right ? 'r' : 'l';
  }
  all += "}\n\\toprule\n" + line(titles) + "\\midrule\n";
  for (std::vector<std::string> row : rows_) {
    row.resize(columns_.size());
    all += line(row);
  }
  return all + "\\bottomrule\n\\end{tabular}\n";
}

std::string TextTable::csv() const {
  const auto cell = [](const std::string& c) {
    // A difference such as +12% is no formula, but +1+1 is one.
    const bool difference = c.size() > 1 && (c[0] == '+' || c[0] == '-') && c[1] >= '0' &&
                            c[1] <= '9' && c.find_first_of(",\"\n+-*/^&=<>(", 1) == c.npos;
    return difference ? c : csv_cell(c);
  };
  std::vector<std::string> names;
  for (const Column& c : columns_) names.push_back(c.in_csv.empty() ? c.title : c.in_csv);
  std::string all = row_of(names, "", ",", "", cell);
  for (std::vector<std::string> row : rows_) {
    row.resize(columns_.size());
    all += row_of(row, "", ",", "", cell);
  }
  return all;
}

std::string TextTable::text(const Terminal& terminal, std::size_t indent) const {
  if (terminal.tables == TableFormat::markdown) return markdown();
  if (terminal.tables == TableFormat::latex) return latex();
  if (terminal.tables == TableFormat::csv) return csv();
  // A name may be cut, but not a number, and a line that breaks is no row of a table.
  std::size_t names = 0;
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    if (columns_[i].side == Side::left) names = std::max(names, widths()[i]);
  }
  const std::size_t cut = names - std::min(names, fewest(terminal));
  return width(indent) - cut > terminal.width ? folded(terminal, indent) : lines(terminal, indent);
}

std::string TextTable::lines(const Terminal& terminal, std::size_t indent) const {
  std::vector<std::string> titles;
  for (const Column& c : columns_) titles.push_back(c.title);
  std::vector<std::size_t> widths = this->widths();
  const std::size_t total = width(indent);
  if (total > terminal.width) {
    std::size_t* widest = nullptr;
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      const bool text = columns_[i].side == Side::left;
      if (text && (widest == nullptr || widths[i] > *widest)) widest = &widths[i];
    }
    const std::size_t excess = total - terminal.width;
    if (widest != nullptr) {
      *widest =
          std::max(*widest > excess ? *widest - excess : 0, std::min(*widest, fewest(terminal)));
    }
  }
  const auto line = [&](const std::vector<std::string>& cells, Ink ink) {
    std::string text(indent, ' ');
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      const std::string cell = cut_to(i < cells.size() ? cells[i] : "", widths[i], terminal.utf8);
      const std::size_t used = display_width(cell);
      const std::string pad(widths[i] > used ? widths[i] - used : 0, ' ');
      text += columns_[i].side == Side::right ? pad + cell : cell + pad;
      if (i + 1 < columns_.size()) text += "  ";
    }
    while (text.size() > indent && text.back() == ' ') text.pop_back();
    std::ranges::replace(text, '\n', ' ');
    return inked(terminal, ink, text) + "\n";
  };
  std::string all;
  if (std::ranges::any_of(titles, [](const std::string& t) { return !t.empty(); })) {
    all += line(titles, Ink::dim);
  }
  for (const auto& row : rows_) all += line(row, Ink::plain);
  return all;
}

std::string TextTable::folded(const Terminal& terminal, std::size_t indent) const {
  const std::vector<std::size_t> widths = this->widths();
  std::size_t fit = 1;
  // The first column may be cut if its names are long, but they must still differ from each other.
  for (std::size_t used = indent + std::min(widths[0], 2 * terminal.width / 5);
       fit < widths.size() && used + 2 + widths[fit] <= terminal.width; ++fit) {
    used += 2 + widths[fit];
  }
  if (terminal.tables != TableFormat::text) return text(terminal, indent);
  if (fit == widths.size() || fit == 1) return lines(terminal, indent);
  const auto first = static_cast<std::ptrdiff_t>(fit);
  const auto divide = [&](const auto& all, auto& above, auto& below) {
    above.assign(all.begin(), all.begin() + first);
    below.assign(all.begin() + first, all.end());
    below.insert(below.begin(), all.front());
  };
  TextTable above{std::vector<Column>{}};
  TextTable below{std::vector<Column>{}};
  divide(columns_, above.columns_, below.columns_);
  for (std::vector<std::string> row : rows_) {
    row.resize(columns_.size());
    above.row({});
    below.row({});
    divide(row, above.rows_.back(), below.rows_.back());
  }
  return above.lines(terminal, indent) + "\n" + below.folded(terminal, indent);
}

}  // namespace shardsim
