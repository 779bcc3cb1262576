#include "advisor/sql/input_kind.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <stdexcept>
#include <utility>

#include "advisor/sql/export_file.h"
#include "advisor/sql/privacy.h"
#include "advisor/sql/script_splitter.h"
#include "sim/records/text_reader.h"
#include "sim/tools/fit/measurements.h"

namespace shardsim::sql {

namespace {

using InputKind = Input::Kind;

constexpr std::size_t kHeadBytes = std::size_t{256} << 10;
constexpr std::size_t kSampledRows = 200;

std::string read_head(const std::string& path) {
  TextReader reader{path, path, TextReader::Json::as_text};
  std::string head(kHeadBytes, '\0');
  std::size_t size = 0;
  while (size < head.size()) {
    const std::size_t read = reader.read(head.data() + size, head.size() - size);
    if (read == 0) break;
    size += read;
  }
  head.resize(size);
  return head;
}

bool has_text(std::string_view text, std::string_view part) { return text.find(part) != text.npos; }

/// The first lines that are neither blank nor a comment.
std::vector<std::string_view> first_lines(std::string_view head) {
  std::vector<std::string_view> lines;
  while (!head.empty() && lines.size() < kSampledRows) {
    const std::size_t end = std::min(head.find('\n'), head.size() - 1);
    const std::string_view line = trimmed(head.substr(0, end + 1));
    if (!line.empty() && !line.starts_with("--")) lines.push_back(line);
    head.remove_prefix(end + 1);
  }
  return lines;
}

bool is_redis_monitor_line(std::string_view line) {
  const std::size_t time_end = line.find_first_not_of("+0123456789.");
  return time_end > 10 && time_end != line.npos && line.substr(time_end).starts_with(" [") &&
         has_text(line, "] \"");
}

std::string use_vt_keys(const std::string& command) {
  return "Convert it with `" + command + "` (github.com/vitessio/vt), and give fit the JSON output";
}

/// Names the log of another database, and says what to do. Empty for other files.
std::string advice_for_other_log(std::string_view head) {
  const std::vector<std::string_view> lines = first_lines(head);
  const auto any_line = [&](const auto& test) { return std::ranges::any_of(lines, test); };
  if (any_line([](std::string_view line) { return line.starts_with("# Query_time: "); }))
    return "a MySQL slow query log. " + use_vt_keys("vt keys");
  if (any_line([](std::string_view line) {
        const std::size_t at = line.find(" Query\t");
        return (line.starts_with("Time ") && has_text(line, " Id Command ")) ||
               (at != line.npos && looks_like_query(line.substr(at + 7)));
      })) {
    return "a MySQL general log. " + use_vt_keys("vt keys --input-type mysql-log");
  }
  if (any_line([](std::string_view line) {
        constexpr std::ptrdiff_t kMinTabs = 12;
        return (line.starts_with("Execute\t") || line.starts_with("StreamExecute\t")) &&
               std::ranges::count(line, '\t') >= kMinTabs;
      })) {
    return "a query log of vtgate. " + use_vt_keys("vt keys --input-type vtgate-log");
  }
  const std::string export_as_table =
      "Write a CSV file with one row per request and the columns time, operation and ";
  if (any_line([](std::string_view line) {
        return (line.starts_with(R"({"t":{"$date")") && has_text(line, R"("ctx":)")) ||
               ((has_text(line, " I COMMAND ") || has_text(line, " I NETWORK ")) &&
                (has_text(line, " [conn") || has_text(line, " [initandlisten]")));
      })) {
    return "a MongoDB log, whose filters fit can't read. " + export_as_table +
           "each filtered field, and fit that with --product mongodb";
  }
  if (any_line(is_redis_monitor_line))
    return "the output of Redis MONITOR. " + export_as_table +
           "key, and fit that with --system kv_store";
  return "";
}

bool is_mysql_dump(std::string_view head) {
  bool is_mysql = head.starts_with("-- MySQL dump") || head.starts_with("-- MariaDB dump") ||
                  head.starts_with("-- phpMyAdmin") || has_text(head, "\n/*!40");
  const ScriptSink look = [&](std::string_view statement, std::uint64_t) {
    if (!Lexer{statement}.next().is("create")) return;
    const std::vector<Token> tokens = tokens_of(statement);
    for (std::size_t i = 2; tokens[1].is("table") && i + 1 < tokens.size(); ++i) {
      is_mysql = is_mysql || tokens[i].text.starts_with('`') ||
                 (tokens[i].is("auto_increment") && !tokens[i - 1].expects_operand()) ||
                 (tokens[i - 1].is(")") && tokens[i].is("engine") && tokens[i + 1].is("="));
    }
  };
  split_script_start(head, look, head.starts_with('#') ? Dialect::mysql : Dialect::postgres);
  return is_mysql;
}

Dialect dialect_of_script(std::string_view head) {
  DialectEvidence evidence;
  split_script_start(head,
                     [&](std::string_view statement, std::uint64_t) { evidence.add(statement); });
  return evidence.dialect();
}

bool is_script(std::string_view head, Dialect dialect) {
  if (has_text(head.substr(0, 200), "-- PostgreSQL database ")) return true;
  bool is_first = true;
  bool starts_like_script = false;
  bool has_table_or_query = false;
  const ScriptSink look = [&](std::string_view statement, std::uint64_t) {
    if (std::exchange(is_first, false)) starts_like_script = starts_like_statement(statement);
    Lexer lexer{statement};
    const bool creates =
        lexer.next().is("create") &&
        lexer.next().is_any_of(
            " table unlogged type or function extension policy trigger view index unique ");
    has_table_or_query = has_table_or_query || creates || looks_like_query(statement);
  };
  split_script_start(head, look, dialect);
  return starts_like_script && has_table_or_query;
}

bool is_query_list(std::string_view head) {
  const std::vector<std::string_view> lines = first_lines(head);
  return std::ranges::all_of(lines,
                             [](std::string_view line) {
                               return starts_like_statement(line) && !has_text(line, ";") &&
                                      !Lexer{line}.next().is_any_of(" set values ");
                             }) &&
         std::ranges::count_if(lines, looks_like_query) > 1;
}

/// Finds the column in which most cells are statements, and their dialect.
void find_query_column(ExportFile& file, Input& input) {
  struct Cells {
    std::size_t filled{};
    std::size_t statements{};
    bool has_query{};
    DialectEvidence evidence{};
  };
  const std::vector<std::string>& names = file.reader().column_names();
  std::vector<Cells> columns(names.size());
  for (std::size_t rows = 0; rows < kSampledRows && file.next(); ++rows) {
    for (std::size_t c = 0; c < columns.size(); ++c) {
      const std::string cell = file.as_query(trimmed(file.reader().fields()[c]));
      if (!cell.empty() && !cell.starts_with('<')) ++columns[c].filled;
      if (!starts_like_statement(cell)) continue;
      ++columns[c].statements;
      columns[c].has_query =
          columns[c].has_query || looks_like_query(cell) ||
          (Lexer{cell}.next().is("copy") && has_text(lower_case(cell), " from "));
      columns[c].evidence.add(cell);
    }
  }
  for (std::size_t c = columns.size(); c-- > 0;) {
    const bool is_named =
        file.has(ExportColumn::query) && names[c] == file.name_of(ExportColumn::query);
    const bool is_of_extension = is_named && file.has(ExportColumn::query_id) &&
                                 lower_case(file.name_of(ExportColumn::query_id)) == "queryid";
    if (!is_of_extension &&
        !(columns[c].has_query && (is_named || 2 * columns[c].statements > columns[c].filled)))
      continue;
    input.query_column = c;
    input.dialect = is_of_extension ? Dialect::postgres : columns[c].evidence.dialect();
    if (is_named) return;
  }
}

/// Whether a table of statements was made for calibrating costs: it has a latency for each
/// request, or repeated snapshots of pg_stat_statements.
bool measures_costs(const std::string& path) {
  ExportFile file{path};
  if (!file.has(ExportColumn::calls)) return is_measurement(path);
  if (!file.has(ExportColumn::total_time) || !file.next()) return false;
  const std::vector<std::string>& names = file.reader().column_names();
  const std::vector<std::string> first{file.reader().fields().begin(),
                                       file.reader().fields().end()};
  const auto is_snapshot_time = [&](std::size_t c) {
    const bool is_date = first[c].find_first_not_of("0123456789") == 4 && first[c][4] == '-';
    return (file.has(ExportColumn::snapshot_time) &&
            names[c] == file.name_of(ExportColumn::snapshot_time)) ||
           (is_date && !lower_case(names[c]).ends_with("since"));
  };
  while (file.next()) {
    for (std::size_t c = 0; c < names.size(); ++c) {
      if (is_snapshot_time(c) && file.reader().fields()[c] != first[c]) return true;
    }
  }
  return false;
}

/// Quotes no cell, since the first row may be data.
std::string why_table_is_unknown(const ExportFile& file, std::string_view head) {
  if (has_text(head, "<table")) return "it is HTML; export it with psql --csv";
  if (has_text(head, "* Record 1") || has_text(head, "\nquery|") || has_text(head, "\nrelname|") ||
      has_text(head, "\nattname|"))
    return "it has psql's expanded records without borders; export it with psql --csv";
  const std::uint64_t line = std::max<std::uint64_t>(file.reader().header_line(), 1);
  if (file.has(ExportColumn::query)) {
    return fmt::format(
        "the column \"{}\" has no queries{}", file.name_of(ExportColumn::query),
        file.skipped().count() == 0 ? "" : "; skipped " + file.skipped().describe_by_cause()[0]);
  }
  return fmt::format("line {} was taken for its header, and lacks {}", line,
                     !file.has(ExportColumn::table) ? "a column named query, relname or tablename"
                     : file.has(ExportColumn::column)
                         ? "n_distinct"
                         : "attname, n_live_tup, reltuples or pg_table_size");
}

Input recognize_table(const std::string& path, std::string_view head) {
  Input input{path};
  ExportFile file{path};
  const std::vector<std::string>& names = file.reader().column_names();
  if (file.has_column_statistics()) return {path, InputKind::column_statistics};
  if (names.size() <= Catalog::kMaxColumns) find_query_column(file, input);
  if (input.query_column != kNone && starts_like_statement(names[input.query_column])) {
    input.kind = InputKind::unsupported;
    input.advice = "a table of statements without a header. Export it with one: CSV HEADER";
  } else if (input.query_column != kNone) {
    input.kind = InputKind::statement_table;
    input.is_certain = !measures_costs(path);
  } else if (file.has_table_sizes()) {
    input.kind = InputKind::table_sizes;
    input.is_certain = file.has(ExportColumn::estimated_rows) ||
                       (file.has(ExportColumn::table_rows) &&
                        lower_case(file.name_of(ExportColumn::table_rows)) == "n_live_tup");
  } else {
    input.advice = fmt::format("{}: not a schema, statements, statistics or a PostgreSQL log: {}",
                               path, why_table_is_unknown(file, head));
  }
  return input;
}

/// Whether the text that looks like a script is a catalog query with its result, as from psql -e.
bool is_echoed_export(const std::string& path, std::string_view head) {
  constexpr std::size_t kMaxEchoBytes = 4096;
  if (head.starts_with("--\n") || !has_text(lower_case(head.substr(0, kMaxEchoBytes)), "pg_"))
    return false;
  ExportFile file{path};
  if ((!file.has(ExportColumn::query) && !file.has(ExportColumn::table)) || !file.next() ||
      file.skipped().count() > 0)
    return false;
  return file.reader().is_printed() ||
         std::ranges::any_of(file.reader().fields(),
                             [](std::string_view cell) { return plain_number(cell).has_value(); });
}

void recognize_text(Input& input) {
  const std::string head = read_head(input.path);
  const std::string_view start = trimmed(head).substr(0, 100);
  const bool starts_like_script =
      start.starts_with("# ") || start.starts_with("--") || start.starts_with("/*") ||
      start.starts_with('\\') ||
      (starts_like_statement(start) && start.find_first_of(" \n;") < start.find_first_of(",\t|"));
  if (starts_like_script) input.dialect = dialect_of_script(head);
  input.advice = advice_for_other_log(head);
  if (starts_like_script && is_mysql_dump(head)) {
    input.advice =
        "a MySQL dump, and only PostgreSQL's dialect is parsed. Give fit the JSON output of "
        "Vitess' "
        "`vt keys` for the queries and `vt dbinfo` for the schema (github.com/vitessio/vt)";
  }
  if (!input.advice.empty()) {
    input.kind = InputKind::unsupported;
  } else if (start.starts_with('{') && has_text(head, "\"queryStructure\"")) {
    input.kind = InputKind::vt_keys;
  } else if (start.starts_with('{') && has_text(start, "\"fileType\"") &&
             has_text(start, "\"dbinfo\"")) {
    input.kind = InputKind::vt_dbinfo;
  } else if (start.starts_with('{') && has_text(head, "\"system\"") &&
             has_text(head, "\"tables\"")) {
    input.advice = input.path + ": this is a config or a result, not an export";
  } else if (starts_like_script && is_script(head, input.dialect) &&
             !is_echoed_export(input.path, head)) {
    input.kind = is_query_list(head) ? InputKind::query_list : InputKind::script;
  } else if (const std::optional<LogFormat> format = detect_log_format(head)) {
    input.kind = InputKind::log;
    input.log_format = *format;
    input.dialect = Dialect::postgres;
  } else {
    input = recognize_table(input.path, head);
  }
}

}  // namespace

Input recognize_input(const std::string& path) {
  Input input{path};
  try {
    std::string magic(5, '\0');
    InputFile{path, path}.read(magic.data(), magic.size());
    if (magic == "PGDMP") {
      input.kind = InputKind::unsupported;
      input.advice =
          "an archive of pg_dump. Convert it: pg_restore --schema-only -f schema.sql FILE";
    } else {
      recognize_text(input);
    }
  } catch (const std::runtime_error& error) {
    input = {.path = path, .advice = error.what()};
  }
  return input;
}

std::vector<Input> recognize_inputs(const std::string& file_or_folder) {
  std::error_code error;
  const std::filesystem::directory_iterator entries{file_or_folder, error};
  if (error) return {recognize_input(file_or_folder)};
  std::vector<Input> inputs;
  for (const std::filesystem::directory_entry& entry : entries) {
    const std::string path = entry.path().string();
    if (entry.path().filename().string().starts_with('.')) continue;
    if (entry.path().filename() == "export.psql") continue;
    inputs.push_back(entry.is_regular_file(error)
                         ? recognize_input(path)
                         : Input{.path = path, .advice = path + ": not a regular file"});
    inputs.back().is_in_folder = true;
  }
  std::ranges::sort(inputs, {}, &Input::path);
  return inputs;
}

}  // namespace shardsim::sql
