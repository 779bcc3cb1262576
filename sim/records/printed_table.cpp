#include "sim/records/printed_table.h"

#include <algorithm>
#include <utility>

#include "sim/config/unicode.h"
#include "sim/records/record_reader.h"

namespace shardsim {

namespace {

constexpr std::uint64_t kMaxLinesAbovePrintedTable = 100;

/// Replaces box-drawing characters (U+2500 to U+257F) and psql's Unicode marks of continued cells.
std::string with_ascii_borders(std::string_view text) {
  std::string ascii;
  while (!text.empty()) {
    const std::string_view c = text.substr(0, 3);
    const std::string_view next = text.substr(c.size(), 3);
    const auto is_bar = [](std::string_view s) { return s == "│" || s == "║" || s == "┃"; };
    char replacement = '\0';
    if (c.starts_with("\xe2\x94") || c.starts_with("\xe2\x95") || c == "↵") {
      replacement = is_bar(c) ? '|' : c == "─" || c == "═" || c == "━" ? '-' : '+';
    } else if (c == "…" && (next.empty() || is_bar(next))) {
      replacement = '.';
    }
    ascii += replacement != '\0' ? replacement : text[0];
    text.remove_prefix(replacement != '\0' ? c.size() : 1);
  }
  return ascii;
}

bool is_horizontal_rule(std::string_view text) {
  return text.find_first_not_of("-+|: ") == text.npos && text.find("---") != text.npos;
}

bool is_record_heading(std::string_view text) {
  return text.starts_with("-[ RECORD ") || text.starts_with("+-[ RECORD ");
}

std::size_t bytes_of_columns(std::string_view text, std::size_t columns) {
  return prefix_within_columns(text, columns).size();
}

std::string_view without_side_borders(std::string_view text, const PrintedLayout& layout) {
  if (layout.has_left_border && trimmed_field(text).starts_with('|'))
    text.remove_prefix(text.find('|') + 1);
  if (layout.has_right_border && trimmed_field(text).ends_with('|'))
    text = text.substr(0, text.rfind('|'));
  return text;
}

/// Markdown escapes a bar within a cell.
std::vector<std::string_view> split_at_unescaped(std::string_view text, std::string_view marks) {
  std::vector<std::string_view> parts;
  std::size_t start = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (marks.find(text[i]) == marks.npos || (i > 0 && text[i - 1] == '\\')) continue;
    parts.push_back(text.substr(start, i - start));
    start = i + 1;
  }
  parts.push_back(text.substr(start));
  return parts;
}

/// The widths decide only if the cells contain the delimiter.
std::vector<std::string_view> split_printed_line(std::string_view text,
                                                 const PrintedLayout& layout) {
  text = without_side_borders(text, layout);
  std::vector<std::string_view> delimited = split_at_unescaped(text, layout.has_bars ? "|" : " ");
  if (!layout.has_bars) std::erase(delimited, "");
  if (layout.has_bars && delimited.size() <= layout.widths.size()) return delimited;
  std::vector<std::string_view> cells;
  for (std::size_t i = 0; i + 1 < layout.widths.size(); ++i) {
    std::size_t end = bytes_of_columns(text, layout.widths[i]);
    if (layout.has_bars) {
      end = text.rfind('|', end);  // other wide characters make the bar come early
      if (end == text.npos) return delimited;
    } else if (end < text.size() && text[end - 1] != ' ' && text[end - 1] != '+') {
      return delimited;
    }
    cells.push_back(text.substr(0, end));
    text.remove_prefix(end + (layout.has_bars ? 1 : 0));
  }
  cells.push_back(text);
  return cells;
}

std::optional<PrintedLayout> layout_under_rule(std::string_view header, std::string_view rule) {
  PrintedLayout layout;
  rule = trimmed_field(rule);
  layout.has_bars = rule.find_first_of("+|") != rule.npos || rule.find(' ') == rule.npos;
  layout.has_left_border = rule.front() == '+' || rule.front() == '|';
  layout.has_right_border = rule.back() == '+' || rule.back() == '|';
  if (layout.has_left_border) rule.remove_prefix(1);
  if (layout.has_right_border) rule.remove_suffix(1);
  for (const std::string_view dashes : split_at_unescaped(rule, layout.has_bars ? "+|" : " ")) {
    if (dashes.empty()) return std::nullopt;
    layout.widths.push_back(dashes.size() + (layout.has_bars ? 0 : 1));
  }
  const bool is_padded = without_side_borders(header, layout).starts_with(' ');
  layout.marks_line_breaks = !layout.has_bars || (is_padded && rule.find('|') == rule.npos);
  for (const std::string_view name : split_printed_line(header, layout))
    layout.names.emplace_back(trimmed_field(name));
  const bool is_padded_to_rule = header.ends_with(' ') && header.size() == rule.size();
  const bool is_underlined_title =
      layout.widths.size() == 1 &&
      (!is_padded || (!is_padded_to_rule && layout.names[0].find_first_of(" |,") != rule.npos));
  if (layout.names.size() != layout.widths.size() || is_underlined_title ||
      layout.names.back().empty() || layout.names[0].starts_with("--") ||
      layout.has_left_border != trimmed_field(header).starts_with('|')) {
    return std::nullopt;
  }
  return layout;
}

/// Appends one line of a cell, without its padding. `mark` ended the cell's previous line.
void append_printed_cell_line(std::string& cell, std::string_view line, char mark) {
  if (mark == '.') {
    cell += line.substr(bytes_of_columns(line, 1));
    return;
  }
  cell.erase(cell.find_last_not_of(' ') + 1);
  if (cell.ends_with("\\r")) cell.resize(cell.size() - 2);
  if (mark == '+') cell += '\n';
  cell += line.substr(std::min(line.find_first_not_of(' '), line.size()));
}

/// The mark with which psql announces another line of the cell; 0 if there is none.
char continuation_mark(std::string_view cell, std::size_t width) {
  if (cell.ends_with(" +") || (cell.ends_with('+') && cell.size() >= width)) return '+';
  return cell.ends_with('.') && bytes_of_columns(cell, width - 1) + 1 == cell.size() ? '.' : '\0';
}

class PrintedRowReader {
 public:
  PrintedRowReader(LineReader& lines, const PrintedLayout& layout, std::vector<std::string>& cells)
      : lines_(lines), layout_(layout), cells_(cells) {}

  bool read(TextLine& first, std::vector<std::string>* record_names = nullptr) {
    cells_.clear();
    do {
      is_too_long_ = false;
      if (!next_line()) return false;
    } while (number_ < layout_.header_line || (number_ > layout_.header_line && is_decoration()));
    first = {.number = number_};
    if (number_ == layout_.header_line) {
      cells_ = layout_.names;
    } else if (layout_.widths.empty()) {
      read_record(record_names);
    } else {
      read_aligned_row();
    }
    for (std::string& cell : cells_) cell.erase(cell.find_last_not_of(' ') + 1);
    first.too_long = is_too_long_;
    return true;
  }

 private:
  bool next_line() {
    TextLine line;
    if (!lines_.next(line)) return false;
    number_ = line.number;
    text_ = layout_.is_unicode ? with_ascii_borders(line.text()) : std::string{line.text()};
    bytes_ = cells_.empty() ? 0 : bytes_ + line.size;
    is_too_long_ = is_too_long_ || line.too_long || bytes_ > LineReader::kMaxSkippedBytes;
    return true;
  }

  bool is_decoration() const {
    // No bar marks the rows of a single column, but psql pads them.
    const std::string_view cell = trimmed_field(text_);
    if (is_table_markup(cell) && text_.find('|') == text_.npos) return true;
    if (layout_.widths.size() == 1 && !layout_.has_left_border && text_.starts_with(' '))
      return cell.empty();
    return !is_too_long_ &&
           (trimmed_field(text_).empty() || is_horizontal_rule(text_) || is_record_heading(text_) ||
            (text_.find('|') == text_.npos && is_sql_client_decoration(text_)));
  }

  void read_aligned_row() {
    std::string marks(layout_.widths.size(), '\0');
    do {
      std::vector<std::string_view> parts = split_printed_line(text_, layout_);
      cells_.resize(parts.size());
      if (parts.size() != marks.size()) return cells_.assign(parts.begin(), parts.end());
      for (std::size_t i = 0; i < parts.size(); ++i) {
        const char mark =
            layout_.marks_line_breaks ? continuation_mark(parts[i], layout_.widths[i]) : '\0';
        if (mark != '\0') parts[i].remove_suffix(1);
        append_printed_cell_line(cells_[i], parts[i], std::exchange(marks[i], mark));
      }
    } while (marks.find_first_not_of('\0') != marks.npos && !is_too_long_ && next_line());
    if (layout_.marks_line_breaks) return;
    for (std::string& cell : cells_) {
      std::string plain;
      for (std::size_t i = 0; i < cell.size(); ++i) {
        if (cell[i] != '\\' || cell[i + 1] != '|') plain += cell[i];
      }
      cell = std::move(plain);
    }
  }

  void read_record(std::vector<std::string>* names) {
    do {
      const std::string_view text = without_side_borders(text_, layout_);
      const std::size_t bar = text.find('|');
      const std::string_view name = trimmed_field(text.substr(0, bar));
      char mark = '\0';
      if (!name.empty() || cells_.empty()) {
        cells_.emplace_back();
        if (names != nullptr) names->emplace_back(name);
      } else {
        std::string& cell = cells_.back();
        mark = cell.ends_with('.') ? '.' : '+';
        if (cell.ends_with(mark)) cell.pop_back();
      }
      append_printed_cell_line(cells_.back(), text.substr(bar + 1), mark);
    } while (!is_too_long_ && next_line() && !is_decoration());
  }

  LineReader& lines_;
  const PrintedLayout& layout_;
  std::vector<std::string>& cells_;
  std::string text_;
  std::uint64_t number_{};
  std::size_t bytes_{};
  bool is_too_long_{};
};

std::optional<PrintedLayout> find_printed_layout(LineReader& lines) {
  std::string previous;
  bool is_quoted = false;  // a cell of a CSV file may contain anything
  for (TextLine line; lines.next(line) && line.number <= kMaxLinesAbovePrintedTable;) {
    const bool may_be_unicode = line.text().find('\xe2') != previous.npos;
    std::string text = may_be_unicode ? with_ascii_borders(line.text()) : std::string{line.text()};
    const bool is_unicode = text.size() != line.size;
    if (!is_quoted && is_record_heading(text)) {
      PrintedLayout layout{.header_line = line.number, .is_unicode = is_unicode};
      layout.has_left_border = layout.has_right_border = text[0] == '+';
      std::vector<std::string> cells;
      PrintedRowReader{lines, layout, cells}.read(line, &layout.names);
      return layout.names.empty() ? std::nullopt : std::optional{layout};
    }
    if (!is_quoted && is_horizontal_rule(text)) {
      if (std::optional<PrintedLayout> layout = layout_under_rule(previous, text)) {
        layout->header_line = line.number - 1;
        layout->is_unicode = is_unicode;
        return layout;
      }
    }
    if (std::ranges::count(text, '"') % 2 == 1) is_quoted = !is_quoted;
    previous = std::move(text);
  }
  return std::nullopt;
}

}  // namespace

std::optional<PrintedLayout> detect_printed_layout(LineReader& lines) {
  lines.rewind();
  if (lines.text().has_synthetic_header()) return std::nullopt;
  std::optional<PrintedLayout> layout = find_printed_layout(lines);
  lines.rewind();
  return layout;
}

bool read_printed_row(LineReader& lines, const PrintedLayout& layout,
                      std::vector<std::string>& cells, TextLine& first) {
  return PrintedRowReader{lines, layout, cells}.read(first);
}

bool is_table_markup(std::string_view text) {
  if (text.starts_with("---")) return text.find_first_not_of('-') == text.npos;
  if (text.starts_with("```") || text == "sep=," || text == "sep=;") return true;
  if (!text.starts_with('(')) return false;
  const std::size_t end = std::min(text.find_first_not_of("0123456789", 1), text.size());
  // psql's row count in any language: (40 rows), (40 Zeilen).
  return end > 1 && text.rfind(' ') == end && text.ends_with(')') &&
         text.find_first_of("0123456789", end) == text.npos;
}

bool is_sql_client_decoration(std::string_view text) {
  text = trimmed_field(text);
  const bool counts =
      text.ends_with(" row)") || text.ends_with(" rows)") || text.find(" in set (") != text.npos;
  if (counts && text.find_first_of("0123456789") <= 1) return true;
  for (const char* start : {"---", "+--", "```", "Time: ", "Timing is ", "Expanded display is ",
                            "Pager usage is ", "Output format is ", "Border style is ",
                            "Line style is ", "Null display is ", "Field separator is "}) {
    if (text.starts_with(start)) return true;
  }
  const std::string_view word = text.substr(0, text.find(' '));
  const bool is_prompt = word.size() > 2 && (word.ends_with("=#") || word.ends_with("=>"));
  return (is_prompt && word.find_first_of(",;|\t\"") == word.npos) ||
         (text.starts_with("COPY ") && text.find_first_not_of("0123456789", 5) == text.npos);
}

}  // namespace shardsim
