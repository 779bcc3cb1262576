#include "advisor/sql/fit_sql.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

#include "advisor/sql/json_members.h"
#include "advisor/sql/table_section.h"
#include "sim/config/config_writer.h"
#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/engine/error.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/fit/fit_product.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/shell_quoting.h"
#include "sim/tools/runs/own_files.h"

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

// Measured on the machine on which the overheads of Citus were; see docs/reality.md.
constexpr const char* kAssumedReadTime = "59us";
constexpr const char* kAssumedCommitTime = "370us";

Document describe_costs(const StatementCosts& costs) {
  Document doc;
  if (costs.measured == 0) {
    return doc.value("Assumed",
                     "default costs, so only the ratios between plans mean something; add "
                     "pg_stat_statements with its column total_exec_time");
  }
  doc.value(
      "Costs",
      fmt::format("measured for {}{}; {} of their time is for {}",
                  how_many(costs.measured, "statement"),
                  costs.unmeasured == 0 ? "" : fmt::format(", estimated for {}", costs.unmeasured),
                  readable_percent(costs.costliest_cpu_s / costs.cpu_s), costs.costliest));
  doc.value("Assumed", costs.io_wait_s > 0
                           ? fmt::format("execution time is CPU time, except for the {} that waits "
                                         "for I/O; disks are not simulated",
                                         readable_percent(costs.io_wait_s / costs.execution_s))
                           : "execution time is CPU time; with track_io_timing, I/O is subtracted");
  if (costs.with_lock_waits > 0) {
    doc.value(
        "Assumed",
        fmt::format("{}: the time above {:g}x the fastest execution, or {:g}us, per row waits for "
                    "locks, which are simulated ({} of all time)",
                    how_many(costs.with_lock_waits, "statement"), kLockingLimitFactor,
                    kLockingLimitUs, readable_percent(costs.lock_wait_s / costs.execution_s)));
  }
  if (costs.with_assumed_planning > 0) {
    doc.value(
        "Assumed",
        fmt::format(
            "every call is planned, in {:g}us per table; set pg_stat_statements.track_planning",
            kAssumedPlanningUsPerTable));
  }
  return doc;
}

/// A rate that leaves a well-sharded cluster far from saturation, and simulates quickly.
double moderate_rate(const FittedCluster& cluster, const TableSection& section) {
  constexpr double kAccessS = 2e-3;  // leaves room for scatter-gathers and row locks
  constexpr double kMaxRate = 20'000;
  const double call_s = kAccessS * section.accesses_per_call + section.costs.cpu_s / section.calls;
  return round_significant(std::min(cluster.size() / call_s, kMaxRate), 2);
}

/// The rate of today's server: --rate, or that of the export.
std::optional<double> known_rate(const Application& application, const TableSection& section,
                                 const FitChoices& choices) {
  if (choices.rate) return choices.rate->per_second;
  if (!application.period_s()) return {};
  return round_significant(section.calls / *application.period_s(), 3);
}

/// Long enough for a few thousand calls.
std::string duration_at(double rate) {
  constexpr double kMinCalls = 5000;
  constexpr double kMaxCalls = 20'000;
  constexpr double kMaxSeconds = 3600;
  if (rate > kMaxCalls)
    return fmt::format("{}ms", std::max(std::ceil(1e3 * kMaxCalls / rate), 100.0));
  return fmt::format("{}s", std::min(std::ceil(kMinCalls / rate), kMaxSeconds));
}

/// Adds the settings `costs` and `today` in front of the tables.
void add_todays_server(JsonValue& table, const TodaysServer& server, std::optional<double> rate,
                       bool has_times) {
  JsonValue costs = JsonValue::of_object();
  if (has_times) {
    put(costs, "read", json_string(kAssumedReadTime));
    put(costs, "commit", json_string(kAssumedCommitTime));
  }
  if (server.utilization) put(costs, "factor", json_number(1));
  JsonValue today = JsonValue::of_object();
  if (server.cores) put(today, "cores", json_number(*server.cores));
  if (rate) put(today, "calls_per_s", json_number(*rate));
  if (rate && server.growth_per_year)
    put(today, "growth_per_year", json_number(round_significant(*server.growth_per_year, 6)));
  if (!costs.members.empty())
    table.members.emplace(table.members.begin(), "costs", std::move(costs));
  if (!today.members.empty())
    table.members.emplace(table.members.begin(), "today", std::move(today));
}

/// The application evidently waits for its slowest statement, so that must not time out under load.
void allow_for_long_statements(JsonValue& config, double longest_mean_s) {
  constexpr double kExecutionsPerTimeout = 100;
  constexpr double kMaxTimeoutS = 3600;
  const double timeout_s =
      std::min(std::ceil(kExecutionsPerTimeout * longest_mean_s), kMaxTimeoutS);
  if (timeout_s <= 1) return;
  config.members.emplace(config.members.end() - 1, "clients",
                         json_object({{"timeout", json_string(fmt::format("{}s", timeout_s))}}));
}

Document describe_todays_server(const Application& application, const TableSection& section,
                                const FitChoices& choices, const TodaysServer& server,
                                std::optional<double> rate, double factor) {
  constexpr double kStagingBytes = 1e9;
  constexpr double kPlausibleFactor = 4;
  Document doc;
  if (application.has(Input::Kind::table_sizes) && section.bytes < kStagingBytes) {
    doc.value("Assumed",
              fmt::format("{} is the production size; if not, run with --set table.scale=N",
                          readable_bytes(section.bytes)));
  }
  const std::string load =
      !rate
          ? "load unknown"
          : format_rate(*rate) +
                (choices.rate ? ""
                              : fmt::format(" on average over the export's {}",
                                            readable_seconds(application.period_s().value_or(0))));
  const std::string cores = server.cores ? how_many(*server.cores, "core")
                                         : how_many(NodeConfig{}.servers, "core") + " assumed";
  doc.value("Today", server.utilization
                         ? fmt::format("{}, {} busy at {}, so all costs are scaled by {}", cores,
                                       readable_percent(*server.utilization), load,
                                       shardsim::plain_number(factor, 3))
                         : fmt::format("{}, {}; not calibrated (--cores, --cpu, --rate, --growth)",
                                       cores, load));
  if (section.costs.measured > 0 && (factor > kPlausibleFactor || factor < 1 / kPlausibleFactor)) {
    doc.warning(
        fmt::format("--cpu: the measured times give {}x this utilization; check that "
                    "--cores, --cpu and the rate are of the same server and period",
                    shardsim::plain_number(1 / factor, 3)));
  }
  if (server.growth_per_year && !rate)
    doc.warning("--growth has no effect, because today's load is unknown; add --rate");
  return doc;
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
  for (const std::string& warning : application.warnings()) doc.warning(warning);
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
                          const TodaysServer& server, const Registries& registries) {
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
  const std::optional<double> todays_rate = known_rate(application, section, choices);
  if (server.utilization && !todays_rate) {
    throw UsageError(
        "--cpu: the export does not say over which period it counted the calls, so add --rate with "
        "the calls per second at this utilization; a transaction is one call");
  }
  const double per_second = todays_rate.value_or(moderate_rate(cluster, section));
  const std::string rate = choices.rate ? text_of(*choices.rate) : fmt::format("{}/s", per_second);

  const auto count_of = [&](const char* list, std::string_view noun) {
    const JsonValue* items = section.json.find(list);
    return how_many(items == nullptr ? 0 : items->members.size(), noun);
  };
  const std::string contents =
      fmt::format("{}, {}, {}", count_of("tables", "table"), count_of("statements", "statement"),
                  count_of("transactions", "transaction"));
  Document doc = describe_assumptions(application, inference, section);
  doc.append(describe_costs(section.costs));

  add_todays_server(section.json, server, todays_rate, section.costs.measured > 0);
  JsonValue config = json_object(
      {{"question", json_string("How should these tables be sharded?")},
       {"system", json_string(std::string{kTableSystem})},
       {"product", cluster.product_setting()},
       {"duration", json_string(duration_at(per_second))},
       {"cluster", cluster.cluster_section()},
       {"store", cluster.store_section()},
       {"workload", json_object({{"arrivals", json_object({{"rate", json_string(rate)}})}})}});
  if (server.cores) set_value(config, "/cluster/node/cores", json_number(*server.cores));
  config.members.emplace_back("table", std::move(section.json));
  // An invalid config is never written.
  const ConfigFile checked =
      config_from_text(text_to_validate(config), choices.config, {}, registries);
  double factor = 1;
  if (server.utilization) {
    factor = round_significant(
        calibrate_cost_factor(checked, server.cores.value(), *server.utilization), 3);
    set_value(config, "/table/costs/factor", json_number(factor));
  }
  allow_for_long_statements(config, factor * section.costs.longest_mean_s);
  write_output(choices.config, Output::fitted_config, format_config(config), choices.outputs);

  doc.append(describe_todays_server(application, section, choices, server, todays_rate, factor));
  doc.value("Cluster", fmt::format("product {}, {}, {} (--product, --nodes, --rate)", product,
                                   cluster.size_text(), rate));
  const std::string path = quote_for_shell(choices.config);
  doc.blank_line()
      .summary(fmt::format("Wrote {}: {}", choices.config, contents))
      .verbatim("  shardsim run " + path +
                (cluster.product().is_unsharded ? "" : "  # ranks sharding plans"));
  if (const PlanFormat format = cluster.product().plan_format; format != PlanFormat::none) {
    doc.verbatim(fmt::format("  shardsim run {} --format {}  # prints the best plan's {}", path,
                             product, format == PlanFormat::ddl ? "DDL" : "VSchema"));
  }
  return doc;
}

}  // namespace shardsim::sql
