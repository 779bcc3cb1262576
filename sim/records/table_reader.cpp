#include "sim/records/table_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "sim/config/unicode.h"
#include "sim/engine/error.h"
#include "sim/records/file_read.h"
#include "sim/records/record_reader.h"
#include "sim/records/skipped_rows.h"
#include "sim/records/table_preview.h"

namespace shardsim {

namespace {

struct Separator {
  char character;
  const char* name;
};
constexpr std::array<Separator, 5> kSeparators{
    {{',', "commas"}, {';', "semicolons"}, {'\t', "tabs"}, {'|', "bars"}, {' ', "blanks"}}};

/// The header must be within this many rows of the start.
constexpr int kMaxHeaderSearchRows = 50;

/// The name in lowercase, without spaces, tabs, hyphens and underscores.
std::string normalized_column_name(std::string_view name) {
  std::string plain;
  for (const char c : name) {
    if (c == ' ' || c == '_' || c == '-' || c == '\t') continue;
    plain += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  }
  return plain;
}

/// The separator declared by an Excel "sep=;" line; 0 if this is not such a line.
char declared_excel_separator(const TextLine& line) {
  std::string_view text = trimmed_field(line.text());
  if (text.starts_with('"') && text.ends_with('"') && text.size() > 1) {
    text = text.substr(1, text.size() - 2);
  }
  const bool is = text.size() >= 5 && normalized_column_name(text.substr(0, 4)) == "sep=";
  return is ? text[4] : '\0';
}

}  // namespace

std::size_t find_column_index(std::span<const std::string> names, std::string_view column,
                              const std::string& error_location) {
  const auto exact = std::ranges::find(names, column);
  if (exact != names.end()) return static_cast<std::size_t>(exact - names.begin());
  const std::string plain = normalized_column_name(column);
  std::size_t index = names.size();
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (plain.empty() || normalized_column_name(names[i]) != plain) continue;
    if (index < names.size()) {
      throw UsageError(
          fmt::format("{}: \"{}\" may be the column \"{}\" or \"{}\"; write it as it "
                      "is in the file",
                      error_location, column, names[index], names[i]));
    }
    index = i;
  }
  return index;
}

TableReader::TableReader(const std::string& path, const std::string& name, std::string thing,
                         std::vector<std::string> wanted)
    : TableReader(path, name, std::move(thing), std::move(wanted), nullptr) {}

TableReader::TableReader(const std::string& path, const std::string& name, std::string thing,
                         std::vector<std::string> wanted, HeaderScore score)
    : path_(path),
      name_(name),
      thing_(std::move(thing)),
      wanted_(std::move(wanted)),
      score_(score),
      lines_(std::make_unique<LineReader>(path, name)) {
  find_header_row();
  rewind();
}

TableReader::TableReader(const std::string& path, const std::string& name,
                         const TablePreview& preview, std::vector<std::string> column_names)
    : path_(path),
      name_(name),
      score_(nullptr),
      lines_(std::make_unique<LineReader>(path, name)),
      separator_(preview.separator),
      header_line_(preview.line - 1),
      has_header_(false),
      columns_(std::move(column_names)) {
  rewind();
}

const std::string* TableReader::locate_requested_columns() {
  column_indexes_.clear();
  for (const std::string& column : wanted_) {
    const std::size_t index =
        find_column_index(columns_, column, fmt::format("{}:{}", name_, header_line_));
    if (index == columns_.size()) return &column;
    column_indexes_.push_back(index);
  }
  return nullptr;
}

void TableReader::set_free_text_column(std::size_t column_index) {
  free_text_column_ = column_index;
  records_->set_free_text_field(column_index);
}

void TableReader::set_key_column(std::size_t column_index) {
  if (!lines_->text().has_synthetic_header()) key_column_ = column_index;
}

void TableReader::take_header(const RecordReader& rows) {
  header_line_ = rows.line_number();
  columns_.clear();
  for (const std::string_view field : rows.fields())
    columns_.push_back(escape_invalid_utf8(trimmed_field(field)));
  while (!columns_.empty() && columns_.back().empty()) columns_.pop_back();
}

bool TableReader::find_header_by_score() {
  int best_score = 0;
  std::vector<std::string> names;
  for (const char separator : {',', ';', '\t', '|'}) {
    lines_->rewind();
    RecordReader rows{*lines_, separator};
    for (int i = 0; i < kMaxHeaderSearchRows; ++i) {
      const Found found = rows.next();
      if (found == Found::end) break;
      if (found != Found::row) continue;
      names.clear();
      for (const std::string_view field : rows.fields()) names.emplace_back(trimmed_field(field));
      const int score = score_(names);
      if (score <= best_score) continue;
      best_score = score;
      separator_ = separator;
      take_header(rows);
    }
  }
  return best_score > 0;
}

bool TableReader::find_header_with_separator(char separator, bool skip_first) {
  if (wanted_.empty()) return false;
  separator_ = separator;
  lines_->rewind();
  if (TextLine first; skip_first) lines_->next(first);
  RecordReader rows{*lines_, separator};
  for (int i = 0; i < kMaxHeaderSearchRows; ++i) {
    const Found found = rows.next();
    if (found == Found::end) break;
    if (found != Found::row) continue;
    take_header(rows);
    if (locate_requested_columns() == nullptr) return true;
  }
  return false;
}

bool TableReader::find_undeclared_header(char excel_separator) {
  if (score_ != nullptr && !lines_->text().has_synthetic_header() && find_header_by_score() &&
      locate_requested_columns() == nullptr) {
    return true;
  }
  for (const auto& [separator, word] : kSeparators) {
    // Title lines contain spaces too, so a space is the separator only if rows have no other.
    if (separator == ' ' || (excel_separator != '\0' && excel_separator != separator)) continue;
    if (find_header_with_separator(separator, excel_separator != '\0')) return true;
  }
  return false;
}

void TableReader::find_header_row() {
  TextLine first;
  if (!lines_->next(first)) {
    throw UsageError(fmt::format("{}: the {} is empty: not even a header", name_, thing_));
  }
  const char named = declared_excel_separator(first);
  has_fields_directive_ = find_fields_directive(*lines_).has_value();
  if (!has_fields_directive_) {
    printed_ = detect_printed_layout(*lines_);
    if (!printed_ && find_undeclared_header(named)) return;
  }
  const TablePreview preview = preview_table(*lines_);
  if (preview.columns.empty()) throw UsageError(fmt::format("{}: the {} is empty", name_, thing_));
  separator_ = preview.separator;
  header_line_ = preview.line;
  columns_.clear();
  for (const ColumnPreview& c : preview.columns) columns_.push_back(c.name);
  const std::string* const missing = locate_requested_columns();
  if (missing == nullptr || (preview.separator == ' ' && find_header_with_separator(' ', false)))
    return;
  throw UsageError(fmt::format("{}:{}: there is no column \"{}\" in the {}'s header; it has {}",
                               name_, preview.line, field_excerpt(*missing), thing_,
                               preview.column_names_text()));
}

void TableReader::rewind() {
  lines_->rewind();
  if (!records_) records_ = std::make_unique<RecordReader>(*lines_, separator_, printed_);
  records_->set_expected_field_count(0);
  if (has_header_) {
    while (records_->next() != Found::end && records_->line_number() < header_line_) {
    }
  } else {
    for (TextLine line; line.number < header_line_ && lines_->next(line);) {
    }
  }
  records_->set_expected_field_count(columns_.size());
}

TableReader::Found TableReader::next() {
  for (;;) {
    const Found found = records_->next();
    if (found == Found::bad_row) problem_ = records_->last_row_error();
    if (found != Found::row) return found;
    const auto fields = this->fields();
    if (fields.size() != columns_.size() && has_wrong_field_count()) {
      if (fields[0].starts_with('#') || fields[0].starts_with('%') ||
          (fields.size() == 1 && is_sql_client_decoration(fields[0]))) {
        note_skipped_line();
        continue;
      }
      problem_ = fmt::format("the row has {} columns, {} {}", fields.size(),
                             has_header_ ? "the header" : "most rows", columns_.size());
      return Found::bad_row;
    }
    // Concatenated files repeat their header.
    const auto same = [](std::string_view field, const std::string& name) {
      field = trimmed_field(field);
      return field == name || (name.find('\\') != name.npos && escape_invalid_utf8(field) == name);
    };
    const bool is_header = has_header_ && same(fields[0], columns_[0]) &&
                           std::ranges::equal(fields.first(columns_.size()), columns_, same);
    if (is_header || (fields.size() == 1 && is_table_markup(trimmed_field(fields[0])))) {
      note_skipped_line();
      continue;
    }
    if (key_column_ && records_->was_quoted(*key_column_) && line_number() > last_unquoted_line_) {
      last_unquoted_line_ = line_number();
      ++unquoted_keys_;
    }
    return found;
  }
}

void TableReader::note_skipped_line() {
  if (line_number() <= last_skipped_line_) return;  // counted before a rewind
  last_skipped_line_ = line_number();
  ++skipped_lines_;
}

bool TableReader::has_wrong_field_count() {
  const auto fields = this->fields();
  return fields.size() < columns_.size() ||
         std::ranges::any_of(
             fields.subspan(columns_.size()),
             [](std::string_view f) { return !trimmed_field(f).empty(); });
}

void TableReader::throw_ambiguous_value(std::size_t column_index, const std::string& readings,
                                        const char* unambiguous_form) const {
  throw UsageError(fmt::format(
      "{}:{}: column \"{}\": \"{}\" is {}, and no other row resolves the ambiguity; write {}",
      name_, line_number(), columns_[column_index],
      field_excerpt(trimmed_field(fields()[column_index])), readings, unambiguous_form));
}

bool TableReader::scan_column(std::size_t column_index,
                              const std::function<bool(std::string_view)>& on_field) const {
  TableReader all{path_, name_, thing_, wanted_, score_};
  if (free_text_column_) all.set_free_text_column(*free_text_column_);
  for (Found found = all.next(); found != Found::end; found = all.next()) {
    if (found == Found::row && !on_field(trimmed_field(all.fields()[column_index]))) return true;
  }
  return false;
}

std::string TableReader::describe_layout() const {
  const auto used = std::ranges::find(kSeparators, separator_, &Separator::character);
  const bool has_separator =
      columns_.size() > 1 && !has_fields_directive_ && !lines_->text().has_synthetic_header();
  return join_reader_notes(
      {lines_->text().encoding(), has_separator ? used->name : "", describe_changes()});
}

std::string TableReader::describe_changes() const {
  return join_reader_notes(
      {has_fields_directive_ ? fmt::format("#Fields on line {}", header_line_)
       : !has_header_        ? describe_skipped_banner(header_line_)
       : header_line_ > 1    ? fmt::format("header on line {}", header_line_)
                             : "",
       printed_ ? "table borders and footers skipped" : "",
       skipped_lines_ > 0
           ? fmt::format("{} skipped as comment or repeated header (the last on line {})",
                         format_count_with_noun(skipped_lines_, "line"), last_skipped_line_)
           : "",
       describe_unquoted_keys(unquoted_keys_)});
}

}  // namespace shardsim
