#include "sim/tools/sql/input_kind.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "sim/records/text_reader.h"
#include "sim/tools/measurements/measurements.h"
#include "sim/tools/sql/sql_text.h"
#include "sim/tools/sql/statistics_files.h"

namespace shardsim::sql {

namespace {

using InputKind = Input::Kind;

constexpr std::size_t kHeadBytes = std::size_t{256} << 10;
constexpr std::size_t kSampledRows = 200;

std::string read_head(const std::string& path) {
  TextReader reader{path, path, TextReader::Json::as_text};
  std::string head(kHeadBytes, '\0');
  std::size_t size = 0;
  while (head.size() - size >= 8) {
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
  return head.starts_with("-- MySQL dump") || head.starts_with("-- MariaDB dump") ||
         head.starts_with("-- phpMyAdmin") || has_text(head, "\n/*!40") ||
         has_text(head, ") ENGINE=") || has_text(head, ") ENGINE = ") ||
         has_text(head, "CREATE TABLE `") || has_text(head, " AUTO_INCREMENT");
}

bool is_script(std::string_view head) {
  if (has_text(head.substr(0, 200), "-- PostgreSQL database ")) return true;
  bool is_first = true;
  bool starts_like_script = false;
  bool has_table_or_query = false;
  split_statements(std::string{head} + "\n;", [&](std::string_view statement) {
    if (std::exchange(is_first, false)) starts_like_script = starts_like_statement(statement);
    Lexer lexer{statement};
    const bool creates = lexer.next().is("create") &&
                         lexer.next().is_any_of(" table unlogged type or function extension ");
    has_table_or_query = has_table_or_query || creates || looks_like_query(statement);
  });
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

/// The column in which most cells are statements.
std::size_t find_query_column(ExportTable& table) {
  std::vector<std::size_t> statements(table.header().size());
  std::vector<std::size_t> filled(statements.size());
  std::vector<bool> has_query(statements.size());
  Row row;
  for (std::size_t rows = 0; rows < kSampledRows && table.next(row); ++rows) {
    for (std::size_t c = 0; c < row.size(); ++c) {
      if (!row[c].empty() && !row[c].starts_with('<')) ++filled[c];
      if (!starts_like_statement(row[c])) continue;
      ++statements[c];
      has_query[c] = has_query[c] || looks_like_query(row[c]);
    }
  }
  if (table.column({"queryid"}) != kNone && table.column({"query"}) != kNone)
    return table.column({"query"});
  for (std::size_t c = 0; c < statements.size(); ++c) {
    if (has_query[c] && 2 * statements[c] > filled[c]) return c;
  }
  return kNone;
}

/// Whether a table of statements was made for calibrating costs: it has a latency for each
/// request, or repeated snapshots of pg_stat_statements.
bool measures_costs(const std::string& path) {
  ExportTable table{path};
  if (calls_column(table) == kNone) return is_measurement(path);
  if (table.column({"total_exec_time", "total_time"}) == kNone) return false;
  Row first;
  table.next(first);
  const std::size_t named_time = table.column({"now", "time", "timestamp", "ts", "time_s"});
  const auto is_snapshot_time = [&](std::size_t c) {
    const bool is_date = first[c].find_first_not_of("0123456789") == 4 && first[c][4] == '-';
    return c == named_time || (is_date && !table.header()[c].ends_with("_since"));
  };
  for (Row row; table.next(row);) {
    for (std::size_t c = 0; c < row.size(); ++c) {
      if (is_snapshot_time(c) && row[c] != first[c]) return true;
    }
  }
  return false;
}

void recognize_table(Input& input) {
  ExportTable table{input.path};
  if (table.header().size() > Catalog::kMaxColumns) return;
  if (has_column_statistics(table)) {
    input.kind = InputKind::column_statistics;
    return;
  }
  input.query_column = find_query_column(table);
  if (input.query_column == kNone) {
    if (!has_table_sizes(table)) return;
    input.kind = InputKind::table_sizes;
    input.is_certain = table.column({"n_live_tup", "reltuples"}) != kNone;
  } else if (!starts_like_statement(table.header()[input.query_column])) {
    input.kind = InputKind::statement_table;
    input.is_certain = !measures_costs(input.path);
  } else {
    input.kind = InputKind::unsupported;
    input.advice = "a table of statements without a header. Export it with one: CSV HEADER";
  }
}

void recognize_text(Input& input) {
  const std::string head = read_head(input.path);
  const std::string_view start = trimmed(head).substr(0, 100);
  const bool starts_like_script =
      start.starts_with("--") || start.starts_with("/*") || start.starts_with('\\') ||
      (starts_like_statement(start) && start.find_first_of(" \n;") < start.find_first_of(",\t|"));
  input.advice = advice_for_other_log(head);
  if ((starts_like_script || start.starts_with("# ")) && is_mysql_dump(head)) {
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
  } else if (starts_like_script && is_script(head)) {
    input.kind = is_query_list(head) ? InputKind::query_list : InputKind::script;
  } else if (const std::optional<LogFormat> format = detect_log_format(head)) {
    input.kind = InputKind::log;
    input.log_format = *format;
  } else {
    recognize_table(input);
  }
}

}  // namespace

std::size_t calls_column(const ExportTable& table) {
  return table.column({"calls", "count", "count_star", "executions", "execution_count",
                       "exec_count", "total_calls", "ncalls", "num_calls", "call_count",
                       "frequency", "weight", "cnt", "n"});
}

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

}  // namespace shardsim::sql
