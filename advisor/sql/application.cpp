#include "advisor/sql/application.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "advisor/sql/ddl.h"
#include "advisor/sql/privacy.h"
#include "advisor/sql/script_splitter.h"
#include "advisor/sql/statistics_files.h"
#include "advisor/sql/vt_files.h"
#include "sim/config/readable.h"
#include "sim/engine/error.h"
#include "sim/tools/output/terminal.h"

namespace shardsim::sql {

namespace {

std::string counted_items(std::size_t count, std::string_view noun) {
  return counted(static_cast<double>(count), noun);
}

void refuse_unusable(const Input& input) {
  if (input.kind == Input::Kind::unsupported)
    throw UsageError(fmt::format("{}: this is {}", input.path, input.advice));
  if (input.kind == Input::Kind::unknown) throw UsageError(input.advice);
}

void for_each_statement(const Input& input, const ScriptSink& sink) {
  if (input.kind == Input::Kind::script) return split_script_file(input.path, sink, input.dialect);
  LineReader lines{input.path, input.path, TextReader::Json::as_text};
  for (TextLine line; lines.next(line);) {
    if (line.too_long) {
      throw UsageError(
          fmt::format("{}:{}: the line exceeds 1 MiB; end each statement with a semicolon",
                      input.path, line.number));
    }
    if (Lexer{line.text()}.next().kind == Token::Kind::end) continue;
    split_statements(
        line.text(), [&](std::string_view text) { sink(text, line.number); }, input.dialect);
  }
}

/// Reads a statement's timing columns from the export's current row. The result is empty if the row
/// has no execution time.
Statement::Times read_statement_times(ExportFile& file, double calls) {
  const auto number = [&](ExportColumn column) { return file.optional_number(column).value_or(0); };
  std::optional<double> total_ms = file.optional_number(ExportColumn::total_time);
  // The total is the more precise if both are rounded, but queries often convert it to seconds.
  if (const double by_mean = number(ExportColumn::mean_time) * calls;
      file.optional_number(ExportColumn::mean_time) && total_ms.value_or(0) <= by_mean / 10)
    total_ms = by_mean;
  if (!total_ms || calls == 0) return {};
  const double io_ms = file.has(ExportColumn::io_time)
                           ? number(ExportColumn::io_time)
                           : number(ExportColumn::read_time) + number(ExportColumn::write_time);
  const double planning_ms = number(ExportColumn::planning_time);
  const double plans = file.has(ExportColumn::plans) ? number(ExportColumn::plans) : calls;
  return {.execution_ms = {*total_ms, calls},
          .io_ms = {io_ms, calls},
          .planning_ms = planning_ms > 0 && plans > 0 ? Mean{planning_ms, plans} : Mean{},
          .fastest_ms = file.optional_number(ExportColumn::min_time)};
}

/// The calls of the export's current row, or else its total over its mean time; negative if
/// unknown.
double read_call_count(ExportFile& file, const std::string& path) {
  if (file.has(ExportColumn::calls)) return file.number(ExportColumn::calls).value_or(-1);
  const double mean_ms = file.optional_number(ExportColumn::mean_time).value_or(0);
  const double total_ms = file.optional_number(ExportColumn::total_time).value_or(0);
  if (mean_ms == 0 && total_ms > 0 && looks_like_query(file.query()))
    throw UsageError(path + ": a mean time of 0 does not tell the calls; export the column calls");
  return mean_ms > 0 ? total_ms / mean_ms : -1;
}

/// The statements of an export that have the most characters. One that has lost its WHERE clause
/// may still parse, and would count as a full scan.
struct LongestStatements {
  std::vector<std::string> texts{""};
  double calls{};
  double all_calls{};

  void add(const std::string& text, double own_calls) {
    all_calls += own_calls;
    if (text.size() < texts[0].size()) return;
    if (text.size() > texts[0].size()) *this = {{}, 0, all_calls};
    if (texts.empty() || texts[0] != text) texts.push_back(text);
    calls += own_calls;
  }
  bool are_cut_off() const {
    if (texts.size() < 2) return false;
    std::size_t evidence = 0;  // one error of another kind may be due to the dialect
    for (const std::string& text : texts) {
      const std::string error = parse_statement(text).error;
      evidence += error.empty() ? 0 : error.find("at end of input") != error.npos ? 2 : 1;
    }
    return evidence > 1;
  }
};

std::size_t declared_tables(const Catalog& catalog) {
  return static_cast<std::size_t>(std::ranges::count_if(
      catalog.tables(), [](const Table& t) { return t.is_declared && t.parent == kNone; }));
}

}  // namespace

std::string counted(double count, std::string_view noun) {
  const std::string number = format_with_thousands_separators(count, 1);
  return fmt::format("{} {}{}", number, noun, number == "1" ? "" : "s");
}

std::string first_names(const std::vector<std::string>& names) {
  const std::size_t shown = std::min<std::size_t>(names.size(), 3);
  return fmt::format(
      "{}{}", fmt::join(std::span{names}.first(shown), ", "),
      shown == names.size() ? "" : fmt::format(" and {} more", names.size() - shown));
}

Application::Application(std::vector<Input> inputs, bool keeps_values, const Progress& progress)
    : inputs_(std::move(inputs)), workload_(catalog_, keeps_values) {
  using Kind = Input::Kind;
  std::erase_if(inputs_, [this](const Input& input) {
    const bool is_other_file = input.is_in_folder && input.kind == Kind::unknown;
    if (is_other_file) warnings_.push_back("left out " + input.advice);
    return is_other_file;
  });
  std::ranges::for_each(inputs_, refuse_unusable);
  std::ranges::stable_sort(inputs_, {}, &Input::kind);
  std::vector<ScriptContent> schemas(inputs_.size());
  for (std::size_t i = 0; i < inputs_.size(); ++i) {
    if (inputs_[i].kind <= Kind::query_list) schemas[i] = read_ddl(inputs_[i]);
    if (inputs_[i].kind == Kind::vt_dbinfo)
      schemas[i].tables = read_vt_dbinfo(inputs_[i].path, catalog_);
  }
  catalog_.finish_schema();
  for (std::size_t i = 0; i < inputs_.size(); ++i) {
    const Input& input = inputs_[i];
    std::string& content = files_.emplace_back(input.path, "").second;
    workload_.begin_file(input.path, input.dialect, input.kind == Kind::log);
    if (input.dialect == Dialect::mysql) {
      warn(input,
           "this is MySQL's dialect, of which only what PostgreSQL also accepts is understood; "
           "prefer the output of `vt keys`, or pass --product vitess");
    }
    if (input.kind <= Kind::query_list) {
      content = read_script(input, schemas[i]);
    } else if (input.kind == Kind::vt_dbinfo) {
      content = "vt dbinfo, " + counted_items(schemas[i].tables, "table");
    } else if (input.kind == Kind::statement_table) {
      content = read_statement_table(input);
    } else if (input.kind == Kind::vt_keys) {
      content =
          "vt keys, " + counted_items(read_vt_keys(input.path, catalog_, workload_), "statement");
      has_calls_ = true;
    } else {
      content = input.kind == Kind::log ? read_log(input, progress) : read_statistics(input);
    }
  }
  workload_.finish();
  warn_of_tenancy();
}

void Application::warn_of_tenancy() {
  std::vector<std::string> hidden;
  for (const Table& table : catalog_.tables()) {
    if (table.has_row_security && !table.has_statistics && table.parent == kNone &&
        (!table.has_row_count || table.rows > 0))
      hidden.push_back(table.name);
  }
  if (!hidden.empty() && has(Input::Kind::column_statistics)) {
    warnings_.push_back(
        fmt::format("row-level security hides the statistics of {}, so their skew is unknown; "
                    "export pg_stats as a role with BYPASSRLS",
                    first_names(hidden)));
  }
  if (const std::set<std::string>& tenants = catalog_.tenant_schemas(); !tenants.empty()) {
    warnings_.push_back(
        fmt::format("the schemas {} have the same tables, as with a schema per tenant. Plans treat "
                    "these as unrelated tables, and do not include sharding by schema",
                    first_names({tenants.begin(), tenants.end()})));
  }
}

bool Application::has(Input::Kind kind) const {
  return std::ranges::contains(inputs_, kind, &Input::kind);
}

Application::ScriptContent Application::read_ddl(const Input& input) {
  const std::size_t tables_before = declared_tables(catalog_);
  bool creates_tables = false;
  bool has_queries = false;
  std::size_t failures = 0;
  std::string first_failure;
  for_each_statement(input, [&](std::string_view statement, std::uint64_t line) {
    Lexer lexer{statement};
    const Token verb = lexer.next();
    creates_tables = creates_tables || (verb.is("create") && lexer.next().is("table"));
    has_queries = has_queries || (!verb.is("insert") && looks_like_query(statement));
    const std::string error = apply_ddl(statement, catalog_);
    if (error.empty() || failures++ > 0) return;
    constexpr std::size_t kShownWidth = 40;
    const NameTest is_table = [this](const std::string& name) {
      return catalog_.find("", name) != kNone;
    };
    first_failure =
        fmt::format("line {}: {}: {}", line,
                    truncate_to_width(outline_of(statement, is_table), kShownWidth, false), error);
  });
  if (failures > 0) {
    warn(input, fmt::format("{} of the schema could not be read in full. The first, on {}",
                            counted_items(failures, "statement"), first_failure));
  }
  const std::size_t tables = declared_tables(catalog_);
  return {tables - std::min(tables, tables_before), has_queries || !creates_tables};
}

std::string Application::read_script(const Input& input, const ScriptContent& content) {
  std::string schema = "schema, " + counted_items(content.tables, "table");
  if (!content.has_queries) return schema;
  std::size_t queries = 0;
  for_each_statement(input, [&](std::string_view statement, std::uint64_t line) {
    if (Lexer{statement}.next().is_any_of(" create alter comment grant ")) return;
    workload_.add_logged({.session = "script", .text = statement, .line = line});
    ++queries;
  });
  return (content.tables > 0 ? schema + " and " : "SQL script, ") +
         counted_items(queries, "statement");
}

void Application::warn_of_skipped_rows(const Input& input, const SkippedRows& skipped) {
  constexpr std::size_t kShownCauses = 3;
  std::vector<std::string> causes = skipped.describe_by_cause();
  if (causes.size() > kShownCauses) {
    causes.resize(kShownCauses);
    causes.push_back(counted_items(skipped.count(), "row") + " in all");
  }
  if (!causes.empty()) warn(input, fmt::format("skipped {}", fmt::join(causes, "; ")));
}

void Application::check_skipped_rows(const Input& input, const SkippedRows& skipped,
                                     std::size_t used) {
  warn_of_skipped_rows(input, skipped);
  if (skipped.count() > used)
    throw UsageError(warnings_.back() +
                     ". These are most rows; export the file again with psql --csv");
}

std::string Application::read_statistics(const Input& input) {
  ExportFile file{input.path};
  const bool has_sizes = input.kind == Input::Kind::table_sizes;
  const StatisticsRead read =
      has_sizes ? read_table_sizes(file, catalog_) : read_column_statistics(file, catalog_);
  warn_of_skipped_rows(input, file.skipped());
  if (read.used == 0) warn(input, "it describes no table of the schema");
  if (!read.combined_tables.empty()) {
    warn(input,
         fmt::format("the statistics of {} are combined from those of the partitions; for exact "
                     "ones, ANALYZE the parent and export again",
                     first_names({read.combined_tables.begin(), read.combined_tables.end()})));
  }
  const std::string unknown = first_names({read.unknown_tables.begin(), read.unknown_tables.end()});
  // pg_stats also has rows for the indexes on expressions.
  if (has_sizes && read.used > 0 && !unknown.empty())
    warn(input, "the schema lacks its tables " + unknown);
  return (has_sizes ? "sizes of " + counted_items(read.used, "table")
                    : "pg_stats, " + counted_items(read.used, "column")) +
         (unknown.empty() ? "" : "; not in the schema: " + unknown);
}

std::string Application::read_statement_table(const Input& input) {
  ExportFile file{input.path};
  file.set_query_column(input.query_column);
  const bool has_counts = file.has(ExportColumn::calls) ||
                          (file.has(ExportColumn::total_time) && file.has(ExportColumn::mean_time));
  const auto is_total = [](std::string_view cell) {
    return is_listed(lower_case(trimmed(cell)), " total sum ");
  };
  std::size_t statements = 0;
  std::size_t without_time = 0;
  double period_s = 0;
  LongestStatements longest;
  while (file.next()) {
    const std::string query = file.query();
    if (is_missing_value(query) || is_total(query)) {
      file.skip_row("no statement");
      continue;
    }
    Workload::Count count{file.text(ExportColumn::database)};
    count.calls = has_counts ? read_call_count(file, input.path) : 1;
    if (count.calls < 0) {
      file.skip_row(
          fmt::format("no number in \"{}\"",
                      file.name_of(file.has(ExportColumn::calls) ? ExportColumn::calls
                                                                 : ExportColumn::mean_time)));
      continue;
    }
    count.rows = file.number(ExportColumn::result_rows);
    count.is_nested = !file.flag(ExportColumn::top_level).value_or(true);
    count.line = file.reader().line_number();
    if (has_counts || file.has(ExportColumn::mean_time))
      count.times = read_statement_times(file, count.calls);
    if (count.times.execution_ms.weight < count.calls) ++without_time;
    period_s = std::max(period_s, file.optional_number(ExportColumn::period).value_or(0));
    workload_.add_counted(query, count);
    longest.add(query, count.calls);
    ++statements;
  }
  check_skipped_rows(input, file.skipped(), statements);
  if (longest.are_cut_off()) {
    warn(input,
         fmt::format("{} statements are cut off after {} characters; export their whole text",
                     longest.texts.size(), longest.texts[0].size()));
    if (longest.calls > 0.1 * longest.all_calls) throw UsageError(warnings_.back());
  }
  workload_.add_skipped_lines(file.skipped().count());
  if (!has_counts && file.reader().column_names().size() > 1)
    warn(input, "no column is named calls or count, so each row counts as one call");
  has_calls_ = has_calls_ || has_counts;
  if (without_time > 0 && (file.has(ExportColumn::total_time) || file.has(ExportColumn::mean_time)))
    warn(input, counted_items(without_time, "row") + " without a time in milliseconds");
  if (period_s > 0) period_s_ = std::max(period_s, period_s_.value_or(0));
  const bool is_extension = file.has(ExportColumn::query_id) || file.has(ExportColumn::total_time);
  return fmt::format("{}, {}{}", is_extension ? "pg_stat_statements" : "table of SQL",
                     counted_items(statements, "statement"),
                     !has_counts    ? " without counts"
                     : is_extension ? ""
                                    : " counted by \"" + file.name_of(ExportColumn::calls) + '"');
}

std::string Application::read_log(const Input& input, const Progress& progress) {
  std::size_t queries = 0;
  std::size_t with_session = 0;
  std::size_t with_duration = 0;
  bool has_transaction_control = false;
  const auto take = [&](const LoggedQuery& query) {
    ++queries;
    if (!query.session.empty()) ++with_session;
    if (query.has_duration) ++with_duration;
    has_transaction_control = has_transaction_control || Lexer{query.text}.next().is("begin");
    workload_.add_logged(query);
  };
  const LogFaults faults = read_postgres_log(input.path, input.log_format, take, progress);
  warn_of_skipped_rows(input, faults.skipped);
  workload_.add_skipped_lines(faults.skipped.count());
  const Workload::FileFacts& facts = workload_.file_facts();
  // Some clients commit without a transaction. Sampling always logs durations.
  constexpr std::size_t kBoundariesPerUnpaired = 20;
  const std::size_t unpaired =
      facts.unpaired_begins + (with_duration > 0 ? facts.unpaired_commits : 0);
  if (facts.reads == 0 && facts.writes > 0)
    warn(input,
         "this log has no reads, as with log_statement = 'mod'; a plan depends on them, so set it "
         "to 'all'");
  if (queries == 0) {
    warn(input,
         "this PostgreSQL log has no statements; set log_statement = 'all' and lc_messages = 'C'");
  } else if (faults.is_newest_first) {
    workload_.discard_transactions_of_file();
    warn(input,
         "this log is sorted newest first, so it gives no transactions; export it in ascending "
         "order of time");
  } else if (unpaired * kBoundariesPerUnpaired > facts.boundaries) {
    workload_.discard_transactions_of_file();
    warn(
        input,
        fmt::format(
            "{} of {} BEGIN and COMMIT statements do not pair, as in a sampled log, so it gives no "
            "transactions; set log_statement = 'all', or sample with log_transaction_sample_rate",
            unpaired, facts.boundaries));
  } else if (with_session == 0 && has_transaction_control) {
    warnings_.push_back(input.path +
                        ": transactions can't be identified; add [%p] to log_line_prefix");
  } else if (with_duration == queries && !has_transaction_control && !has_calls_) {
    warnings_.push_back(input.path +
                        ": unless log_min_duration_statement was 0, this log has only the slow "
                        "statements; add a pg_stat_statements export for the calls");
  }
  has_calls_ = has_calls_ || queries > 0;
  constexpr std::array kFormats{"log", "csvlog", "jsonlog", "log within JSON or CSV"};
  return fmt::format("PostgreSQL {}, {}", kFormats.at(static_cast<std::size_t>(input.log_format)),
                     counted_items(queries, "statement"));
}

}  // namespace shardsim::sql
