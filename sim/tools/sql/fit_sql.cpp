#include "sim/tools/sql/fit_sql.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

#include "sim/config/config_writer.h"
#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/engine/error.h"
#include "sim/records/whole_file.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/fit/fit_product.h"
#include "sim/tools/sql/table_section.h"

namespace shardsim::sql {

namespace {

constexpr std::size_t kMaxConfigTables = 2000;

std::string how_many(std::size_t count, std::string_view noun) {
  return counted(static_cast<double>(count), noun);
}

/// The application's calls, without those that are left out.
struct Coverage {
  struct Group {
    double calls{};
    std::vector<const Statement*> statements{};  ///< the most frequent first
  };
  Group understood{};
  Group approximated{};
  Group not_understood{};
  double calls{};
  double modeled_calls{};
  double calls_of_any_tenant{};
  std::size_t statements{};
  bool has_nested{};

  explicit Coverage(const Workload& workload) {
    for (const Statement& statement : workload.statements()) {
      has_nested = has_nested || statement.is_nested;
      if (statement.calls == 0) continue;
      const Translation& translation = statement.translation;
      const bool is_approximated = translation.outcome == Translation::Outcome::omitted ||
                                   !translation.approximations.empty();
      Group& group = is_approximated          ? approximated
                     : statement.is_modeled() ? understood
                                              : not_understood;
      group.calls += statement.calls;
      group.statements.push_back(&statement);
      calls += statement.calls;
      ++statements;
      if (statement.is_modeled()) modeled_calls += statement.calls;
      if (translation.outcome == Translation::Outcome::any_tenant)
        calls_of_any_tenant += statement.calls;
    }
    for (Group* group : {&approximated, &not_understood})
      std::ranges::stable_sort(group->statements, std::greater{}, &Statement::calls);
  }

  /// Rounded down, so that 100% means all.
  std::string percent(double part) const {
    return fmt::format("{:g}%", std::floor(part / calls * 1000) / 10);
  }
};

void check_coverage(const Application& application, const Coverage& coverage) {
  constexpr double kMaxShareOfAnyTenant = 0.1;
  if (coverage.modeled_calls + coverage.not_understood.calls == 0) {
    throw UsageError(fmt::format(
        "{}, so no config was written: a sharding plan depends on the queries. Add a "
        "pg_stat_statements export, a log with log_statement = 'all', or a .sql file of queries",
        application.catalog().has_schema()
            ? "the files have a schema but no queries on it"
            : "the files have no queries on an application's tables"));
  }
  if (coverage.calls_of_any_tenant > kMaxShareOfAnyTenant * coverage.calls) {
    throw UsageError(
        fmt::format("the database has a schema per tenant, and {} of the calls leave the schema to "
                    "search_path, so no config was written. Shard such a database by schema, as "
                    "with citus.enable_schema_based_sharding. To see how its tenants balance, fit "
                    "a CSV file with the columns tenant and requests; to shard within one tenant, "
                    "dump it with pg_dump --schema",
                    coverage.percent(coverage.calls_of_any_tenant)));
  }
  if (coverage.modeled_calls >= coverage.not_understood.calls) return;
  const Translation& largest = coverage.not_understood.statements[0]->translation;
  throw UsageError(fmt::format(
      "only {} of the calls were understood or approximated, and a plan needs at least half, so no "
      "config was "
      "written. The largest statement that was not: {}{}",
      coverage.percent(coverage.modeled_calls), largest.reason,
      largest.outcome == Translation::Outcome::routine_call && !coverage.has_nested
          ? ". With pg_stat_statements.track = all, the export shows the statements within routines"
          : ". Check that the files are of one PostgreSQL database and that no text is cut off"));
}

void list_largest(const Coverage::Group& group, const char* label, double all_calls,
                  Document& doc) {
  constexpr std::size_t kShownStatements = 5;
  constexpr std::size_t kShownWidth = 70;
  for (std::size_t i = 0; i < std::min(kShownStatements, group.statements.size()); ++i) {
    const Statement& statement = *group.statements[i];
    doc.value(label, fmt::format("{}: {} ({}{})", readable_percent(statement.calls / all_calls),
                                 truncate_to_width(statement.stored.text, kShownWidth, false),
                                 statement.translation.reason,
                                 fmt::join(statement.translation.approximations, "; ")));
  }
}

Document describe_assumptions(const Application& application, const Inference& inference,
                              const TableSection& section) {
  const bool is_mysql = application.has(Input::Kind::vt_keys);
  Document doc;
  const auto assume = [&](std::size_t count, std::string_view noun, std::string_view what,
                          std::string_view file) {
    if (count == 0) return;
    doc.value("Assumed", fmt::format("{}: {}{}{}", how_many(count, noun), what,
                                     file.empty() ? "" : "; add ", file));
  };
  if (!application.has_calls())
    doc.value("Assumed",
              "each listed statement runs equally often; add a pg_stat_statements export");
  assume(inference.primary_keys_by_name, "table", "id is the primary key",
         is_mysql ? "the output of vt dbinfo" : "the output of pg_dump --schema-only");
  assume(inference.foreign_keys_by_join, "foreign key", "inferred from joins to a unique key", "");
  assume(inference.foreign_keys_by_name, "foreign key", "inferred from names, as user_id for users",
         "");
  assume(inference.shared_keys.size(), "key",
         "columns of one name and type hold the same values: " + first_names(inference.shared_keys),
         "");
  assume(inference.polymorphic_columns.size(), "column",
         "polymorphic, so no foreign key: " + first_names(inference.polymorphic_columns), "");
  const auto has_policy = [](const Table& table) {
    return table.has_row_security && !table.policies.empty();
  };
  assume(
      static_cast<std::size_t>(std::ranges::count_if(application.catalog().tables(), has_policy)),
      "table",
      "the row-level security policies filter every statement, and the router knows their values",
      "");
  assume(inference.empty_tables, "empty table",
         fmt::format("size unknown, simulated with about {}",
                     counted(inference.rows_of_empty_table, "row")),
         "");
  assume(inference.tables_without_size, "table",
         fmt::format("{} of {} bytes", counted(kAssumedTableRows, "row"), kAssumedRowBytes),
         is_mysql ? "the output of vt dbinfo" : "the table sizes");
  assume(
      inference.columns_without_statistics, "column", "default number of values",
      is_mysql || application.has(Input::Kind::column_statistics) ? "" : "an export of pg_stats");
  assume(section.with_assumed_rows, "statement", "estimated rows per call",
         is_mysql ? "" : "pg_stat_statements with its column rows");
  assume(section.with_assumed_selectivity, "aggregate",
         "a tenth of the rows pass the filters other than equalities", "");
  assume(section.with_assumed_list_length, "statement", "estimated length of a list",
         is_mysql ? "" : "a statement log");
  assume(section.with_assumed_equal_parameters, "statement",
         "id columns of the same name get the same value", is_mysql ? "" : "a statement log");
  assume(section.with_assumed_returned_value, "transaction",
         "a key that one step returns is the one that a later step uses", "");
  assume(application.workload().dissolved_transactions(), "logged transaction",
         "too long or too rare to keep, so the statements run singly", "");
  if (section.json.find("transactions") == nullptr && !application.has(Input::Kind::log)) {
    doc.value("Assumed", is_mysql ? "each statement commits on its own"
                                  : "each statement commits on its own; add a statement log for "
                                    "the transactions");
  }
  return doc;
}

/// A rate that leaves a well-sharded cluster far from saturation, and simulates quickly.
double moderate_rate(const FittedCluster& cluster, const TableSection& section) {
  constexpr double kAccessesPerShardAndSecond = 2000;
  constexpr double kMaxRate = 20'000;
  const double rate = std::clamp(
      kAccessesPerShardAndSecond * cluster.size() / section.accesses_per_call, 10.0, kMaxRate);
  const double step = rate >= 1000 ? 100 : 10;
  return std::round(rate / step) * step;
}

/// Long enough for a few thousand calls.
std::string duration_at(double rate) {
  constexpr double kMinCalls = 5000;
  constexpr double kMaxSeconds = 60;
  return fmt::format("{}s", std::min(std::ceil(kMinCalls / rate), kMaxSeconds));
}

/// With a plan, loading the config does not start the search. Nothing refers to `other_columns`,
/// which would take much of the memory.
std::string text_to_validate(JsonValue config) {
  JsonMembers& tables = config.find("table")->find("tables")->members;
  for (auto& table : tables)
    std::erase_if(table.second.members,
                  [](const auto& member) { return member.first == "other_columns"; });
  set_value(config, "/table/plan/" + escape_pointer_segment(tables[0].first),
            JsonValue::of_string("single_shard"));
  return format_config(config);
}

}  // namespace

Document describe_sql_inputs(const Application& application) {
  const Coverage coverage{application.workload()};
  Document doc;
  for (const std::string& warning : application.warnings()) doc.warning(warning, Verbosity::quiet);
  for (const auto& [path, content] : application.files()) doc.value("Read", path + ": " + content);
  if (coverage.calls > 0) {
    const Coverage::Group& approximated = coverage.approximated;
    const std::string rest =
        approximated.statements.empty()
            ? ""
            : fmt::format("; {} of the calls approximated ({})",
                          readable_percent(approximated.calls / coverage.calls),
                          how_many(approximated.statements.size(), "statement"));
    doc.value("Understood",
              fmt::format("{} of {}; {} of {}{}", coverage.percent(coverage.understood.calls),
                          counted(coverage.calls, "call"),
                          format_with_thousands_separators(
                              static_cast<double>(coverage.understood.statements.size()), 1),
                          how_many(coverage.statements, "statement"), rest),
              Verbosity::quiet);
  }
  list_largest(coverage.approximated, "Approximated", coverage.calls, doc);
  list_largest(coverage.not_understood, "Not understood", coverage.calls, doc);
  std::vector<std::string> left_out;
  for (const auto& [category, calls] : application.workload().left_out()) {
    left_out.push_back(fmt::format("{} ({})", category, counted(calls, "call")));
  }
  doc.value("Left out", fmt::format("{}", fmt::join(left_out, ", ")));
  return doc;
}

Document write_sql_config(Application& application, const FitChoices& choices,
                          const Registries& registries) {
  const Coverage coverage{application.workload()};
  check_coverage(application, coverage);
  const Inference inference = complete_catalog(application.catalog(), application.workload());
  if (inference.used_columns.size() > kMaxConfigTables) {
    throw UsageError(
        fmt::format("the files have {}, and a config has at most {}; dump fewer with "
                    "pg_dump --schema or --table",
                    how_many(inference.used_columns.size(), "table"), kMaxConfigTables));
  }
  TableSection section =
      build_table_section(application.catalog(), application.workload(), inference, choices.names);
  const DatabaseProduct* const by_files =
      find_product(application.has(Input::Kind::vt_keys) ? "vitess" : "citus");
  const FittedCluster cluster{choices.product != nullptr ? *choices.product : *by_files,
                              choices.nodes};
  const std::string product{cluster.product().name};
  const double per_second =
      choices.rate ? choices.rate->per_second : moderate_rate(cluster, section);
  const std::string rate = choices.rate ? text_of(*choices.rate) : fmt::format("{}/s", per_second);

  const JsonValue& tables = *section.json.find("tables");
  const JsonValue* transactions = section.json.find("transactions");
  Document doc = describe_assumptions(application, inference, section);
  doc.value("Cluster", fmt::format("product {}, {}, {} (--product, --nodes, --rate)", product,
                                   cluster.size_text(), rate));
  const std::string path = quote_for_shell(choices.config);
  doc.blank_line()
      .summary(fmt::format(
          "Wrote {}: {}, {}, {}", choices.config, how_many(tables.members.size(), "table"),
          how_many(section.json.find("statements")->members.size(), "statement"),
          how_many(transactions == nullptr ? 0 : transactions->members.size(), "transaction")))
      .verbatim("  shardsim run " + path + "  # ranks sharding plans");
  if (product == "citus" || product == "vitess") {
    doc.verbatim(fmt::format("  shardsim run {} --format {}  # prints the best plan's {}", path,
                             product, product == "citus" ? "DDL" : "VSchema"));
  }

  JsonValue config = json_object(
      {{"question", json_string("How should these tables be sharded?")},
       {"system", json_string(std::string{kTableSystem})},
       {"product", cluster.product_setting()},
       {"duration", json_string(duration_at(per_second))},
       {"cluster", cluster.cluster_section()},
       {"workload", json_object({{"arrivals", json_object({{"rate", json_string(rate)}})}})}});
  config.members.emplace_back("table", std::move(section.json));
  const std::string text = format_config(config);
  // An invalid config is never written.
  const std::string checked = text_to_validate(std::move(config));
  config_from_text(checked, choices.config, {}, registries);
  write_atomically(choices.config, text);
  return doc;
}

}  // namespace shardsim::sql
