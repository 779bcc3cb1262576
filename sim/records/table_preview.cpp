#include "sim/records/table_preview.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "sim/config/parse_double.h"
#include "sim/config/text.h"
#include "sim/config/unicode.h"
#include "sim/records/names.h"
#include "sim/records/number_column.h"
#include "sim/records/record_reader.h"
#include "sim/records/table_limits.h"
#include "sim/records/time_column.h"

namespace shardsim {

namespace {

constexpr std::size_t kTablePreviewRows = 500;
constexpr std::size_t kMaxOverwidePreviewRows = 20;

bool try_parse_number_field(std::string_view text, double& number) {
  // Accept a decimal comma. Dates don't match, because they have two separators.
  std::string point{text};
  if (std::ranges::count(point, ',') == 1) std::ranges::replace(point, ',', '.');
  const std::optional<double> parsed = text_as_number<double>(point);
  if (parsed) number = *parsed;
  return parsed.has_value();
}

bool is_date_field(std::string_view text) {
  std::int64_t ns = 0;
  return TimeColumn{TimeUnit::s}.read(text, ns) != TimeColumn::Outcome::wrong;
}

/// The first rows of a file, split by one candidate separator.
struct RowSample {
  struct Row {
    std::uint64_t line{};
    std::size_t filled{};  ///< number of fields, excluding trailing empty ones
    std::vector<std::string> fields{};
    bool has_prose_comma{};  ///< as in "March 3, 2024"
  };
  char separator{','};
  std::vector<Row> rows{};
  std::size_t width{};   ///< the most common number of fields
  double modal_share{};  ///< the share of rows with that number of fields
};

RowSample read_row_sample(LineReader& lines, char separator,
                          const std::optional<PrintedLayout>& printed = {}) {
  lines.rewind();
  RecordReader reader{lines, separator, printed};
  RowSample sample{.separator = separator};
  std::size_t overwide_rows = 0;
  while (sample.rows.size() < kTablePreviewRows && overwide_rows < kMaxOverwidePreviewRows) {
    const RecordReader::Found found = reader.next();
    if (found == RecordReader::Found::end) break;
    if (found == RecordReader::Found::bad_row || is_comment_start(reader.fields()[0]) ||
        is_sql_client_decoration(reader.text()) || is_table_markup(reader.text())) {
      continue;
    }
    RowSample::Row row{.line = reader.line_number()};
    row.has_prose_comma =
        separator == ',' && reader.fields().size() > 1 && reader.fields()[1].starts_with(' ');
    for (const std::string_view field : reader.fields()) {
      row.fields.emplace_back(trimmed_field(field));
      if (!row.fields.back().empty()) row.filled = row.fields.size();
    }
    overwide_rows += row.filled > kMaxProfiledColumns ? 1 : 0;
    sample.rows.push_back(std::move(row));
  }
  std::size_t max_count = 0;
  for (const RowSample::Row& row : sample.rows) {
    const std::size_t width = row.fields.size();
    const auto same = static_cast<std::size_t>(std::ranges::count_if(
        sample.rows, [width](const RowSample::Row& r) { return r.fields.size() == width; }));
    if (same < max_count || (same == max_count && width <= sample.width)) continue;
    max_count = same;
    sample.width = width;
  }
  if (sample.rows.empty()) return sample;
  sample.modal_share = static_cast<double>(max_count) / static_cast<double>(sample.rows.size());
  if (lines.text().has_synthetic_header()) return sample;
  // Some programs write a trailing comma.
  const std::size_t filled = std::ranges::max(sample.rows, {}, &RowSample::Row::filled).filled;
  sample.width = std::min(sample.width, filled);
  return sample;
}

/// Whether the first row is the single name "key". The spaces below it then belong to the keys.
bool has_only_key_column(const RowSample& sample) {
  return sample.rows[0].fields.size() == 1 && equal_ignoring_case(sample.rows[0].fields[0], "key");
}

/// Among separators that give an equally consistent field count, the one with the most fields wins,
/// because numbers may contain decimal commas and text may contain any character.
RowSample sample_with_best_separator(LineReader& lines) {
  if (lines.text().has_synthetic_header()) return read_row_sample(lines, ',');
  RowSample best;
  double best_score = -1;
  for (const char separator : {',', ';', '\t', '|', ' '}) {
    // Spaces also occur inside text fields, so they are tried only if no other separator fits.
    if (separator == ' ' && best.width > 1) break;
    RowSample sample = read_row_sample(lines, separator);
    double score = sample.width > 1 ? sample.modal_share : 0;
    if (score > 0 && sample.rows[0].fields.size() >= sample.width) score += 0.5;
    if (separator == ' ' && (sample.modal_share < 0.6 || has_only_key_column(sample))) continue;
    const bool as_good = score > best_score - 0.1 && sample.width > best.width;
    if (score <= best_score + 0.1 && !as_good) continue;
    best_score = score;
    best = std::move(sample);
  }
  return best;
}

/// The rows above the header of a single column of numbers. With one column, only its spaces mark a
/// row as a title.
std::ptrdiff_t count_titles_of_single_column(const RowSample& sample) {
  const auto is_number = [](const RowSample::Row& row) {
    double number = 0;
    return try_parse_number_field(row.fields[0], number);
  };
  const auto header = std::ranges::find_if(
      sample.rows, [](const RowSample::Row& row) { return !row.fields[0].contains(' '); });
  if (sample.rows.end() - header < 2 || !std::all_of(header + 1, sample.rows.end(), is_number))
    return 0;
  const std::ptrdiff_t titles = header - sample.rows.begin();
  return titles > 0 && is_number(*header) ? titles - 1 : titles;  // a header may have spaces too
}

bool is_number_or_date_field(const std::string& field) {
  double number = 0;
  // What a program prints for an overflow is no column's name either.
  return try_parse_number_field(field, number) || is_date_field(field) ||
         is_listed(lower_case(field), "nan inf -inf infinity -infinity");
}

/// The titles above a header that their commas split like rows. Unlike the header, they have a
/// space after the comma.
std::ptrdiff_t count_titles_with_commas(const RowSample& sample) {
  const auto has_values = [](const RowSample::Row& row) {
    return std::ranges::any_of(row.fields, is_number_or_date_field);
  };
  const auto header = std::ranges::find_if(sample.rows, [](const RowSample::Row& row) {
    return row.filled > 1 && !row.has_prose_comma;
  });
  if (sample.rows.end() - header < 2 || header->filled < sample.width || has_values(*header) ||
      header[1].has_prose_comma || std::ranges::any_of(header->fields, is_missing_value))
    return 0;
  // Above rows of text, a row of text is itself the header.
  const bool are_titles =
      has_values(header[1]) || std::all_of(sample.rows.begin(), header, has_values);
  return are_titles ? header - sample.rows.begin() : 0;
}

RowSample read_declared_row_sample(LineReader& lines, std::uint64_t directive_line) {
  RowSample sample = read_row_sample(lines, ' ');
  std::erase_if(sample.rows, [&](const RowSample::Row& row) { return row.line < directive_line; });
  if (!sample.rows.empty()) sample.width = sample.rows[0].fields.size();
  return sample;
}

}  // namespace

void ColumnPreview::add(std::string_view field) {
  if (is_missing_value(field)) return;
  ++filled;
  values.emplace(field);
  runs += filled == 1 || field != before ? 1 : 0;
  before = field;
  double number = 0;
  const bool is = try_parse_number_field(field, number);
  numbers = numbers && is;
  std::int64_t ns = 0;
  const bool date = !is && TimeColumn{TimeUnit::s}.read(field, ns) != TimeColumn::Outcome::wrong;
  dates = dates && date;
  date_cells += date ? 1 : 0;
  clock_cells += !is && !date && parse_time_of_day_ns(field) ? 1 : 0;
  const bool grouped =
      !is && !date && NumberColumn{false}.read(field, number) != NumberColumn::Outcome::wrong;
  number_cells += is || grouped ? 1 : 0;
  fraction_cells += (is || grouped) && (number < 0 || number != std::floor(number)) ? 1 : 0;
  whole = whole && field.find_first_not_of("0123456789") == field.npos;
  rises = rises && is && number >= last;
  if (!is && !grouped && !date) return;
  if (date) number = static_cast<double>(ns) * 1e-9;
  if (number_cells + date_cells > 1 && number != last) ++(number > last ? ascents : descents);
  last = number;
}

bool ColumnPreview::has_any_word_in_name(std::string_view name_words) const {
  return std::ranges::any_of(split_into_words(name),
                             [&](const std::string& word) { return is_listed(word, name_words); });
}

std::size_t TablePreview::find_column_named_any_of(std::string_view name_words) const {
  const auto found = std::ranges::find_if(
      columns, [&](const ColumnPreview& c) { return c.has_any_word_in_name(name_words); });
  return static_cast<std::size_t>(found - columns.begin());
}

std::vector<std::string> TablePreview::column_names() const {
  std::vector<std::string> all;
  for (const ColumnPreview& c : columns) all.push_back(c.name);
  return all;
}

std::string TablePreview::column_names_text() const {
  std::vector<std::string> all;
  for (const ColumnPreview& c : columns) all.push_back(field_excerpt(c.name));
  return fmt::format("{}", fmt::join(all, ", "));
}

TablePreview preview_table(LineReader& lines) {
  const std::optional<std::uint64_t> directive = find_fields_directive(lines);
  const std::optional<PrintedLayout> printed =
      directive ? std::nullopt : detect_printed_layout(lines);
  const RowSample sample = directive ? read_declared_row_sample(lines, *directive)
                           : printed ? read_row_sample(lines, '|', printed)
                                     : sample_with_best_separator(lines);
  const RowSample in_words = read_row_sample(lines, ' ');
  lines.rewind();
  TablePreview preview{.separator = sample.separator,
                       .words = !printed && in_words.width == sample.width &&
                                in_words.modal_share >= sample.modal_share,
                       .printed = printed,
                       .has_fields_directive = directive.has_value(),
                       .regular_share = sample.modal_share};
  const auto below_titles =
      sample.rows.begin() + (printed || directive || lines.text().has_synthetic_header() ? 0
                             : sample.width == 1 ? count_titles_of_single_column(sample)
                                                 : count_titles_with_commas(sample));
  const auto first = std::find_if(below_titles, sample.rows.end(), [&](const RowSample::Row& row) {
    return row.fields.size() >= sample.width && 2 * row.filled > sample.width;
  });
  if (first == sample.rows.end()) return preview;
  preview.line = first->line;
  preview.first_row_fields = first->fields.size();
  preview.columns.resize(sample.width);
  preview.names = true;
  for (std::size_t i = 0; i < sample.width; ++i) {
    const std::string& name = preview.columns[i].name = escape_invalid_utf8(first->fields[i]);
    // pandas writes an unnamed index as the first column.
    preview.names = preview.names && (!name.empty() || (i == 0 && sample.width > 1)) &&
                    !is_number_or_date_field(name);
  }
  for (auto row = sample.rows.begin(); row != first && !preview.names; ++row) {
    if (row->filled > 1 && std::ranges::none_of(row->fields, is_number_or_date_field))
      preview.short_header_fields = row->filled;
  }
  for (auto row = preview.names ? first + 1 : first; row != sample.rows.end(); ++row) {
    // Concatenated files repeat their header.
    const bool again = preview.names && row->fields == first->fields;
    if (again || row->fields.size() < sample.width) continue;
    ++preview.rows;
    for (std::size_t i = 0; i < sample.width; ++i) preview.columns[i].add(row->fields[i]);
  }
  preview.header =
      preview.names &&
      (printed || directive || std::ranges::any_of(preview.columns, [](const ColumnPreview& c) {
         return c.filled > 0 && !c.has_text();
       }));
  return preview;
}

}  // namespace shardsim
