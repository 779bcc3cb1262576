#include "advisor/sql/export_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <span>
#include <utility>

#include "advisor/sql/sql_text.h"
#include "sim/config/parse_double.h"
#include "sim/engine/error.h"

namespace shardsim::sql {

namespace {

using ExportIndexes = std::map<ExportColumn, std::size_t>;

/// By ExportColumn, the preferred name first, without underscores.
constexpr std::array<std::string_view, 27> kExportColumnNames{
    " query sql statement querytext sqltext digesttext ",
    " calls count countstar executions executioncount execcount totalcalls ncalls numcalls "
    "callcount frequency weight cnt n ",
    " rows totalrows ",
    " datname dbid database dbname db ",
    " toplevel ",
    " queryid ",
    " totalexectime totaltime totalexectimems totaltimems totalms ",
    " meanexectime meantime meanexectimems meantimems meanms ",
    " minexectime mintime ",
    " plans ",
    " totalplantime ",
    " iotime ",
    " sharedblkreadtime blkreadtime ",
    " sharedblkwritetime blkwritetime ",
    " periods ",
    " now time timestamp ts times ",
    " schemaname tableschema nspname schema ",
    " relname tablename table relation name ",
    " nlivetup reltuples rows rowcount rowestimate liverows estimatedrows livetuples tablerows "
    "estimate count ",
    " reltuples ",
    " pgtablesize tablebytes tablesize pgrelationsize bytes sizebytes pgtotalrelationsize "
    "totalbytes totalsize size pgsizepretty relpages ",
    " attname columnname ",
    " ndistinct ",
    " nullfrac ",
    " mostcommonvals ",
    " mostcommonfreqs ",
    " inherited "};

ExportIndexes find_export_columns(std::span<const std::string> header) {
  constexpr std::size_t kMaxNameBytes = 30;
  ExportIndexes indexes;
  std::array<std::size_t, kExportColumnNames.size()> ranks{};
  ranks.fill(std::string::npos);
  for (std::size_t i = 0; i < header.size(); ++i) {
    if (header[i].size() > kMaxNameBytes) continue;
    std::string name = lower_case(header[i]);
    std::erase_if(name, [](char c) { return c == '_' || c == ' ' || c == '-'; });
    name = ' ' + name + ' ';
    for (std::size_t column = 0; column < ranks.size(); ++column) {
      const std::size_t rank = kExportColumnNames[column].find(name);
      if (rank >= ranks[column]) continue;
      ranks[column] = rank;
      indexes[static_cast<ExportColumn>(column)] = i;
    }
  }
  return indexes;
}

/// The row with the most known names is the header. An echoed query lacks its first and last one.
int score_export_header(std::span<const std::string> names) {
  const ExportIndexes indexes = find_export_columns(names);
  const bool is_export = indexes.contains(ExportColumn::query) ||
                         (indexes.contains(ExportColumn::table) && indexes.size() > 1);
  return is_export && !Lexer{names[0]}.next().is("select") ? static_cast<int>(indexes.size()) : 0;
}

/// The spaces of a single column of SQL separate nothing.
TableReader open_export(const std::string& path) {
  TableReader reader{path, path, "file", {}, &score_export_header};
  if (reader.separator() != ' ' || score_export_header(reader.column_names()) > 0) return reader;
  return {path, path, "file", {}, [](std::span<const std::string>) { return 1; }};
}

/// The digits of a cell, and the factor that its sign and unit give.
std::pair<std::string_view, double> split_quantity(std::string_view text) {
  static constexpr std::array<std::pair<std::string_view, double>, 8> kUnits{{{"bytes", 1},
                                                                              {"kB", 0x1p10},
                                                                              {"KB", 0x1p10},
                                                                              {"MB", 0x1p20},
                                                                              {"GB", 0x1p30},
                                                                              {"TB", 0x1p40},
                                                                              {"PB", 0x1p50},
                                                                              {"%", 0.01}}};
  consume(text, "+");
  const double sign = consume(text, "-") || consume(text, "−") ? -1 : 1;
  for (const auto& [unit, factor] : kUnits) {
    if (text.ends_with(unit))
      return {trimmed(text.substr(0, text.size() - unit.size())), sign * factor};
  }
  return {text, sign};
}

}  // namespace

NumberColumn::Outcome ExportFile::Quantities::read(std::string_view text, double& number) const {
  const auto [digits, factor] = split_quantity(text);
  Outcome outcome = expects_counts && factor == 1 ? counts.read(digits, number) : Outcome::wrong;
  if (outcome == Outcome::wrong) {
    const bool lacks_zero = digits.starts_with('.') || digits.starts_with(',');
    outcome = fractions.read((lacks_zero ? "0" : "") + std::string{digits}, number);
  }
  number *= factor;
  return outcome;
}

void ExportFile::Quantities::infer_format_from(std::string_view text) {
  counts.infer_format_from(split_quantity(text).first);
  fractions.infer_format_from(split_quantity(text).first);
}

std::string ExportFile::Quantities::describe_ambiguity(std::string_view text) {
  return NumberColumn::describe_ambiguity(split_quantity(text).first);
}

ExportFile::ExportFile(const std::string& path)
    : reader_(open_export(path)), indexes_(find_export_columns(reader_.column_names())) {
  if (has(ExportColumn::query)) set_query_column(indexes_[ExportColumn::query]);
  for (const auto& entry : indexes_) {
    parsers_[entry.first].expects_counts =
        entry.first != ExportColumn::null_share &&
        (entry.first < ExportColumn::total_time || entry.first > ExportColumn::period) &&
        !is_listed(lower_case(name_of(entry.first)), " frequency weight ");
  }
}

bool ExportFile::has_table_sizes() const {
  return has(ExportColumn::table) &&
         (has(ExportColumn::table_rows) || has(ExportColumn::table_bytes));
}

bool ExportFile::has_column_statistics() const {
  return has(ExportColumn::table) && has(ExportColumn::column) && has(ExportColumn::distinct);
}

void ExportFile::set_query_column(std::size_t index) {
  indexes_[ExportColumn::query] = index;
  reader_.set_free_text_column(index);
}

bool ExportFile::next() {
  for (auto found = reader_.next(); found != TableReader::Found::end; found = reader_.next()) {
    is_row_skipped_ = false;
    if (found == TableReader::Found::bad_row) {
      skip_row(reader_.last_row_error());
    } else if (const std::string_view first = reader_.fields()[0];
               reader_.fields().size() > 1 || first.find('\n') != first.npos ||
               !is_sql_client_decoration(first)) {
      return true;
    }
  }
  return false;
}

void ExportFile::skip_row(std::string_view cause) {
  if (!std::exchange(is_row_skipped_, true)) skipped_.add(cause, reader_.line_number());
}

std::string_view ExportFile::text(ExportColumn column) const {
  if (!has(column)) return {};
  std::string_view cell = trimmed(reader_.fields()[indexes_.at(column)]);
  constexpr std::string_view kNoBreakSpace = "\xc2\xa0";
  consume(cell, kNoBreakSpace);
  if (cell.ends_with(kNoBreakSpace)) cell.remove_suffix(kNoBreakSpace.size());
  return cell;
}

std::string ExportFile::as_query(std::string_view cell) const {
  std::string query;
  for (std::string_view rest = cell; !rest.empty();) {
    const bool is_escaped = reader_.separator() == '\t' && rest[0] == '\\';
    // DBeaver prints a line break as a pilcrow.
    if (is_escaped ? consume(rest, "\\n") : reader_.is_printed() && consume(rest, "¶")) {
      query += '\n';
    } else if (is_escaped && (consume(rest, "\\t") || consume(rest, "\\r"))) {
      query += ' ';
    } else {
      query += rest[0];
      rest.remove_prefix(is_escaped && rest.starts_with("\\\\") ? 2 : 1);
    }
  }
  return query;
}

std::optional<bool> ExportFile::flag(ExportColumn column) const {
  const std::string cell = lower_case(text(column));
  if (is_listed(cell, " t true 1 y yes on wahr vrai ")) return true;
  if (cell.starts_with('f') || is_listed(cell, " 0 n no off ")) return false;
  return std::nullopt;
}

std::optional<double> ExportFile::number(ExportColumn column) {
  constexpr double kMaxMagnitude = 1e18;
  if (is_missing_value(text(column))) return std::nullopt;
  double value = 0;
  const NumberColumn::Outcome outcome =
      reader_.read_field(parsers_[column], indexes_[column], value);
  if (outcome == NumberColumn::Outcome::number && std::abs(value) < kMaxMagnitude) return value;
  skip_row(fmt::format("no number in \"{}\"", name_of(column)));
  return std::nullopt;
}

std::optional<double> ExportFile::optional_number(ExportColumn column) {
  constexpr double kMaxMagnitude = 1e18;
  const std::string_view cell = text(column);
  if (is_missing_value(cell)) return std::nullopt;
  // A time often has three decimals, which are no thousands.
  const std::optional<double> plain = text_as_number<double>(cell);
  double value = plain.value_or(0);
  try {
    if (!plain && reader_.read_field(parsers_[column], indexes_[column], value) !=
                      NumberColumn::Outcome::number)
      return std::nullopt;
  } catch (const UsageError&) {  // the decimal mark is ambiguous
    return std::nullopt;
  }
  return value >= 0 && value < kMaxMagnitude ? std::optional{value} : std::nullopt;
}

}  // namespace shardsim::sql
