#include "sim/tools/output/data_table.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <cmath>
#include <nlohmann/json.hpp>
#include <span>

#include "sim/metrics/metric_sink.h"
#include "sim/records/csv_text.h"
#include "sim/tools/output/common_unit.h"
#include "sim/tools/output/latex_text.h"
#include "sim/tools/output/table_width.h"
#include "sim/tools/output/terminal.h"
#include "sim/tools/results/metric_text.h"

namespace shardsim {

namespace {

/// A column as terminal text.
struct TextColumn {
  std::vector<std::string> cells;  ///< the title first
  Align align{};
  bool optional{};
  std::size_t width{};
};
using TextColumns = std::vector<TextColumn>;

std::size_t total_width(const TextColumns& columns, std::size_t indent) {
  std::size_t width = indent + 2 * (columns.size() - 1);
  for (const TextColumn& c : columns) width += c.width;
  return width;
}

/// Narrows the widest labels, to no less than `min_width`, until the columns fit.
void shorten_labels(TextColumns& columns, std::size_t available_width, std::size_t min_width) {
  while (total_width(columns, 0) > available_width) {
    TextColumn& widest = *std::ranges::max_element(
        columns, {}, [](const TextColumn& c) { return c.align == Align::left ? c.width : 0; });
    if (widest.align != Align::left || widest.width <= min_width) return;
    --widest.width;
  }
}

std::string format_table_lines(const TextColumns& columns, const Terminal& terminal,
                               std::size_t indent) {
  const bool titled = std::ranges::any_of(columns, [](auto& c) { return !c.cells[0].empty(); });
  std::string text;
  for (std::size_t row = titled ? 0 : 1; row < columns[0].cells.size(); ++row) {
    std::string line(indent, ' ');
    for (const TextColumn& c : columns) {
      const std::string cell = truncate_to_width(c.cells[row], c.width, terminal.utf8);
      const std::string pad(c.width - std::min(c.width, display_width(cell)), ' ');
      line += (c.align == Align::right ? pad + cell : cell + pad) + "  ";
    }
    line.erase(line.find_last_not_of(' ') + 1);
    std::ranges::replace(line, '\n', ' ');
    text += with_text_style(terminal, row == 0 ? Ink::dim : Ink::plain, line) + "\n";
  }
  return text;
}

std::string format_table_to_terminal_width(TextColumns columns, std::size_t keys,
                                           const Terminal& terminal, std::size_t indent) {
  const std::size_t room = terminal.width - indent;
  const std::size_t min_label = (keys == 1 ? 4 : 3) * terminal.width / 10;
  TextColumns shortened = columns;
  shorten_labels(shortened, room, min_label);
  if (total_width(shortened, 0) <= room || columns.size() <= keys + 1) {
    return format_table_lines(shortened, terminal, indent);
  }
  // The last columns continue below, next to the keys.
  const auto key_end = static_cast<std::ptrdiff_t>(keys);
  TextColumns below{columns.begin(), columns.begin() + key_end};
  while (shortened.size() > keys + 1 && total_width(shortened, 0) > room) {
    below.insert(below.begin() + key_end, std::move(columns.back()));
    columns.pop_back();
    shortened.pop_back();
  }
  return format_table_to_terminal_width(std::move(columns), keys, terminal, indent) + "\n" +
         format_table_to_terminal_width(std::move(below), keys, terminal, indent);
}

std::size_t rows_in_terminal(const DataTable& table) {
  return table.all_rows_in.empty() ? table.rows.size()
                                   : std::min(table.rows.size(), kMaxTerminalRows);
}

TextColumns text_columns(const DataTable& table, bool verbose) {
  TextColumns columns;
  for (const TableColumn& column : table.columns) {
    const std::size_t i = columns.size();
    TextColumn& c = columns.emplace_back(TextColumn{{column.title}, column.align, column.optional});
    for (const std::vector<TableCell>& row : std::span{table.rows}.first(rows_in_terminal(table)))
      c.cells.push_back(i < row.size() ? cell_text(row[i], verbose) : "");
    for (const std::string& cell : c.cells) c.width = std::max(c.width, display_width(cell));
  }
  return columns;
}

/// Drops optional columns from the right until the rest fit. Returns their indices, ascending.
std::vector<std::size_t> drop_optional_columns(TextColumns& columns, std::size_t width,
                                               std::size_t indent) {
  std::vector<std::size_t> dropped;
  for (std::size_t i = columns.size(); i-- > 0;) {
    if (!columns[i].optional || total_width(columns, indent) <= width) continue;
    columns.erase(columns.begin() + static_cast<std::ptrdiff_t>(i));
    dropped.insert(dropped.begin(), i);
  }
  return dropped;
}

/// "<0.01%" for a positive metric whose confidence interval includes zero; otherwise empty.
std::string upper_bound_text(const NumberCell& cell) {
  const Estimate& e = cell.value;
  const double bound = e.value + e.within;
  if (cell.metric.empty() || !(e.value > 0 && e.within >= e.value) || !std::isfinite(bound) ||
      !std::isnan(e.low) || more_is_better(cell.metric) ||
      (is_percentage_metric(cell.metric) && bound >= 1))
    return {};
  return "<" + without_prefix(format_table_value(cell.metric, bound), "<");
}

// The Markdown, LaTeX and CSV renderers write every row and column in full.

bool is_letter_or_digit(const std::string& text, std::size_t at) {
  return at < text.size() && std::isalnum(static_cast<unsigned char>(text[at])) != 0;
}

/// An underscore within a word is no markup, and stays readable.
std::string markdown_escaped(const std::string& text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    const bool is_markup =
        c == '_'   ? i == 0 || !is_letter_or_digit(text, i - 1) || !is_letter_or_digit(text, i + 1)
        : c == '~' ? std::ranges::count(text, '~') > 1
                   : std::string_view{"\\|<&`*[$"}.find(c) != std::string_view::npos;
    if (is_markup) out += '\\';
    out += c == '\n' ? ' ' : c;
  }
  return out;
}

std::string csv_escaped(const std::string& text) { return format_csv_cell(text); }

std::string significance_letters_suffix(const NumberCell& cell) {
  return cell.letters.empty() || std::isnan(cell.value.value) ? "" : " " + cell.letters;
}

struct TableRowFormat {
  const char* begin;
  const char* separator;
  const char* end;
  std::string (*escape)(const std::string&);

  std::string format_row(std::vector<std::string> cells) const {
    for (std::string& cell : cells) cell = escape(cell);
    return fmt::format("{}{}{}\n", begin, fmt::join(cells, separator), end);
  }

  std::string format_header(const DataTable& table) const {
    std::vector<std::string> titles;
    for (const TableColumn& c : table.columns) titles.push_back(c.title);
    return format_row(std::move(titles));
  }

  std::string format_body(const DataTable& table, bool verbose) const {
    std::string text;
    for (const std::vector<TableCell>& row : table.rows) {
      std::vector<std::string> cells;
      for (const TableCell& cell : row) cells.push_back(cell_text(cell, verbose));
      cells.resize(table.columns.size());
      text += format_row(std::move(cells));
    }
    return text;
  }
};

/// The value in a column of a row; unknown for a text, and beyond the end of the row.
Estimate estimate_in(const std::vector<TableCell>& row, std::size_t column) {
  const NumberCell* number = column < row.size() ? std::get_if<NumberCell>(&row[column]) : nullptr;
  return number != nullptr ? number->value : Estimate{};
}

constexpr TableRowFormat kLatexRow{"", " & ", " \\\\", &latex_escaped};

/// The end of the columns that share a group with column `first`.
std::size_t end_of_column_group(const DataTable& table, std::size_t first) {
  const std::string& group = table.columns[first].group;
  std::size_t end = first + 1;
  while (!group.empty() && end < table.columns.size() && table.columns[end].group == group) ++end;
  return end;
}

/// Replaces the cells of some columns by texts in one unit, and returns that unit.
std::string extract_common_unit(DataTable& table, std::size_t first, std::size_t end,
                                bool letters) {
  std::vector<TableCell> cells;
  for (const std::vector<TableCell>& row : table.rows)
    std::ranges::copy(std::span{row}.subspan(first, end - first), std::back_inserter(cells));
  const UnitlessCells unitless = without_common_unit(cells);
  for (std::size_t i = 0; i < cells.size(); ++i) {
    const auto* number = std::get_if<NumberCell>(&cells[i]);
    table.rows[i / (end - first)][first + i % (end - first)] =
        unitless.texts[i] + (letters && number ? significance_letters_suffix(*number) : "");
  }
  return unitless.unit;
}

}  // namespace

std::string cell_text(const TableCell& cell, bool verbose) {
  const auto* number = std::get_if<NumberCell>(&cell);
  if (number == nullptr) return std::get<std::string>(cell);
  if (number->text) return *number->text;
  const std::string sign{std::isfinite(number->value.value) ? number->sign : ""};
  if (number->in_parentheses)
    return "(" + sign + format_table_estimate(number->metric, number->value) + ")";
  if (std::string bound = upper_bound_text(*number); !verbose && !bound.empty()) return bound;
  const Estimate& e = number->value;
  const bool interval = verbose || number->always_interval || e.within > 0.1 * std::abs(e.value);
  return sign + (number->few_samples && std::isfinite(e.value) ? "~" : "") +
         format_table_estimate(number->metric, interval ? e : Estimate{.value = e.value}) +
         (verbose ? significance_letters_suffix(*number) : "");
}

std::string terminal_table(const DataTable& table, const Terminal& terminal, std::size_t indent,
                           bool verbose) {
  if (table.columns.empty()) return {};
  const std::size_t rows = rows_in_terminal(table);
  TextColumns columns = text_columns(table, verbose);
  if (!verbose) drop_optional_columns(columns, terminal.width, indent);
  std::string text =
      format_table_to_terminal_width(std::move(columns), table.key_columns, terminal, indent);
  if (rows < table.rows.size()) {
    text += fmt::format("{:{}}… and {} more, in {}\n", "", indent, table.rows.size() - rows,
                        table.all_rows_in);
  }
  return text;
}

std::vector<std::size_t> columns_too_wide_for(const DataTable& table, const Terminal& terminal,
                                              std::size_t indent) {
  TextColumns columns = text_columns(table, false);
  return drop_optional_columns(columns, terminal.width, indent);
}

std::string markdown_table(const DataTable& table, bool verbose) {
  constexpr TableRowFormat kSyntax{"| ", " | ", " |", &markdown_escaped};
  std::vector<std::string> rules;
  for (const TableColumn& c : table.columns) {
    rules.emplace_back(c.align == Align::right ? "--:" : "---");
  }
  return kSyntax.format_header(table) + kSyntax.format_row(rules) +
         kSyntax.format_body(table, verbose);
}

std::string latex_table(const DataTable& table, bool verbose) {
  DataTable plain = table;
  for (std::size_t i = 0; i < table.fixed_order.size(); ++i)
    plain.rows[i] = table.rows[table.fixed_order[i]];
  for (std::vector<TableCell>& row : plain.rows) {
    row.resize(table.columns.size());
    for (TableCell& cell : row) {
      if (const auto* number = std::get_if<NumberCell>(&cell); number && number->text)
        cell = cell_text(cell, false);
    }
  }
  std::string alignments;
  for (const TableColumn& c : table.columns) alignments += c.align == Align::right ? 'r' : 'l';
  std::vector<std::string> groups;
  std::string group_rules;
  std::vector<std::string> units(table.columns.size());
  for (std::size_t first = 0, end = 0; first < table.columns.size(); first = end) {
    end = end_of_column_group(table, first);
    const TableColumn& column = table.columns[first];
    std::string unit;
    if (column.align == Align::right) unit = extract_common_unit(plain, first, end, verbose);
    unit = unit.empty() || unit == column.title ? "" : "(" + unit + ")";
    if (column.group.empty()) {
      groups.emplace_back();
      units[first] = unit;
      continue;
    }
    groups.push_back(fmt::format("\\multicolumn{{{}}}{{c}}{{{}}}", end - first,
                                 latex_escaped(column.group + (unit.empty() ? "" : " " + unit))));
    group_rules += fmt::format("\\cmidrule(l){{{}-{}}}", first + 1, end);
  }
  std::string header = kLatexRow.format_header(table);
  if (!group_rules.empty())
    header.insert(0, fmt::format("{} \\\\\n{}\n", fmt::join(groups, " & "), group_rules));
  if (!std::ranges::all_of(units, &std::string::empty)) header += kLatexRow.format_row(units);
  return fmt::format(
      "\\begin{{tabular}}{{{}}}\n\\toprule\n{}\\midrule\n{}\\bottomrule\n\\end{{tabular}}\n",
      alignments, header, kLatexRow.format_body(plain, false));
}

std::string csv_number(double value) {
  if (std::isnan(value)) return {};
  return std::isinf(value) ? number_text(value) : fmt::format("{}", value);
}

DataTable with_plain_numbers(const DataTable& table) {
  DataTable plain;
  for (const TableColumn& c : table.columns)
    plain.columns.push_back({c.csv_title.empty() ? c.title : c.csv_title});
  for (const std::vector<TableCell>& row : table.rows) {
    std::vector<TableCell>& cells = plain.rows.emplace_back();
    for (const TableCell& cell : row) {
      const auto* number = std::get_if<NumberCell>(&cell);
      cells.push_back(number != nullptr ? csv_number(number->value.value) : cell);
    }
    cells.resize(table.columns.size());
  }
  for (std::size_t column = 0; column < table.columns.size(); ++column) {
    const auto has_interval = [&](auto& row) { return estimate_in(row, column).has_interval(); };
    if (std::ranges::none_of(table.rows, has_interval)) continue;
    for (const char* end : {"_low", "_high"})
      plain.columns.push_back({plain.columns[column].title + end});
    for (std::size_t i = 0; i < table.rows.size(); ++i) {
      const Estimate estimate = estimate_in(table.rows[i], column);
      for (const double end : {estimate.lower_end(), estimate.upper_end()})
        plain.rows[i].emplace_back(estimate.has_interval() ? csv_number(end) : "");
    }
  }
  return plain;
}

std::string csv_table(const DataTable& table) {
  constexpr TableRowFormat kSyntax{"", ",", "", &csv_escaped};
  const DataTable plain = with_plain_numbers(table);
  return kSyntax.format_header(plain) + kSyntax.format_body(plain, false);
}

nlohmann::ordered_json data_table_json(const DataTable& table) {
  using OrderedJson = nlohmann::ordered_json;
  if (table.rows.empty()) return {};
  OrderedJson json;
  for (const TableColumn& c : table.columns) {
    json["columns"].push_back(
        {{"title", c.title}, {"number", c.align == Align::right}, {"optional", c.optional}});
  }
  for (const std::vector<TableCell>& row : table.rows) {
    std::vector<std::string> cells;
    for (const TableCell& cell : row) cells.push_back(cell_text(cell, false));
    json["rows"].push_back(cells);
  }
  return json;
}

}  // namespace shardsim
