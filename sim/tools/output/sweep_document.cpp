#include "sim/tools/output/sweep_document.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <optional>
#include <utility>

#include "sim/cluster/featured_metrics.h"
#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/products/products.h"
#include "sim/tools/config/indirect_values.h"
#include "sim/tools/config/size_units.h"
#include "sim/tools/output/advisor_hooks.h"
#include "sim/tools/output/assessment_output.h"
#include "sim/tools/output/comparison_tables.h"
#include "sim/tools/output/design_summaries.h"
#include "sim/tools/output/end_state.h"
#include "sim/tools/output/few_samples.h"
#include "sim/tools/output/reason.h"
#include "sim/tools/output/run_document.h"
#include "sim/tools/output/scorecard_conclusion.h"
#include "sim/tools/output/scorecard_tables.h"
#include "sim/tools/output/scorecard_text.h"
#include "sim/tools/output/sweep_files.h"
#include "sim/tools/output/sweep_findings.h"
#include "sim/tools/output/table_width.h"
#include "sim/tools/output/terminal.h"
#include "sim/tools/output/verdict_block.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/ranking_metric.h"
#include "sim/tools/results/result_summary.h"
#include "sim/tools/results/schema_settings.h"

namespace shardsim {

namespace {

/// A table, and a note on those of its first `important` columns that the terminal has no room for.
Document table_with_dropped_columns(const DataTable& table, std::size_t important,
                                    Verbosity level) {
  Document doc;
  if (table.rows.empty()) return doc;
  doc.table(table, TableIn::all_but_csv);
  if (level == Verbosity::verbose) return doc;
  return doc.chart([table, important](const Terminal& terminal) {
    constexpr std::size_t kMaxNamed = 4;
    std::vector<std::string> titles;
    for (const std::size_t column : columns_too_wide_for(table, terminal)) {
      if (column < important) titles.push_back(table.columns[column].title);
    }
    if (titles.empty()) return std::string{};
    const std::string what = titles.size() > kMaxNamed
                                 ? fmt::format("{} more columns", titles.size())
                                 : fmt::format("{}", fmt::join(titles, "; "));
    return wrap_text("--verbose adds " + what, terminal.width, 2) + "\n";
  });
}

/// few_samples_legend() for the columns that the terminal has room for.
std::string legend_of_visible_marks(const std::vector<DataTable>& tables, const Terminal& terminal,
                                    Verbosity level) {
  for (DataTable table : tables) {
    for (const std::size_t column : columns_too_wide_for(table, terminal)) {
      if (level == Verbosity::verbose) break;
      for (std::vector<TableCell>& row : table.rows) row[column] = std::string{};
    }
    if (const std::string legend = few_samples_legend(table); !legend.empty())
      return wrap_text(legend, terminal.width, 2) + "\n";
  }
  return {};
}

/// The share of each operation that its busiest node gets. The imbalance mixes the operations, so
/// this is shown if there are several, and a node gets twice its even share of one.
Document busiest_nodes_document(const RankedSweep& ranked, Verbosity level) {
  const Ranking& ranking = ranked.ranking;
  std::vector<std::string> metrics;
  std::vector<std::string> names;
  bool is_skewed = false;
  for (const std::string& operation : operations_by_frequency(ranking)) {
    names.push_back(unescape_pointer_segment(operation_of_metric(operation)));
    metrics.push_back(busiest_node_share_metric(names.back()));
    is_skewed = is_skewed || std::ranges::any_of(ranking.points, [&](const PointRuns& point) {
                  const ResultSummary* summary = point.runs[0]->summary.get();
                  return summary != nullptr &&
                         point.mean(metrics.back()) * (*summary)[SummaryField::nodes] >= 2;
                });
  }
  if (metrics.size() < 2 || (!is_skewed && level != Verbosity::verbose)) return {};
  const DesignNames design_names{ranking};
  DataTable table{.columns = {{"busiest node's share"}}, .all_rows_in = "points.csv"};
  for (const std::string& name : names) table.columns.push_back({name, Align::right, "", true});
  for (const std::size_t design : designs_in_display_order(ranking)) {
    std::vector<TableCell>& row = table.rows.emplace_back(1, design_names.name(design));
    for (const std::string& metric : metrics)
      row.emplace_back(format_percent(ranking.points[design].mean(metric)));
  }
  return Document{}.blank_line().table(std::move(table), TableIn::terminal);
}

/// The tables of designs and queries.
Document designs_document(const RankedSweep& ranked, const Decision& decision, Verbosity level) {
  const std::vector<std::string> show =
      ranked.config.show.empty() ? ranked.featured_metrics() : ranked.config.show;
  if (show == plan_comparison_metrics()) return advisor::plans_table(ranked, level);
  const auto unrequested = std::ranges::count_if(decision.metrics, [&](const std::string& m) {
    return m != ranked.ranking.metric && !std::ranges::contains(show, m);
  });
  const std::size_t requested =
      decision.designs.columns.size() - static_cast<std::size_t>(unrequested);
  Document doc = table_with_dropped_columns(decision.designs, requested, level);
  // A timeline prints the tables by query only with --verbose, so that its events stand out.
  const bool has_details =
      level == Verbosity::verbose || !ranked.ranking.criteria.recommends_by_recovery();
  const DataTable queries = has_details ? decision.queries : DataTable{};
  if (!queries.rows.empty())
    doc.blank_line().append(table_with_dropped_columns(queries, SIZE_MAX, level));
  doc.chart([tables = std::vector{decision.designs, queries}, level](const Terminal& t) {
    return legend_of_visible_marks(tables, t, level);
  });
  return has_details ? doc.append(busiest_nodes_document(ranked, level)) : doc;
}

/// What a sweep chose: "3 to 8 seeds of 800ms each (/duration sets the length)".
std::string describe_seeds_and_length(std::span<const PointRuns> points,
                                      std::optional<RunLength> chosen_length) {
  std::size_t fewest = SIZE_MAX;
  std::size_t most = 1;
  for (const PointRuns& point : points) {
    fewest = std::min(fewest, point.runs.size());
    most = std::max(most, point.runs.size());
  }
  std::string text = format_counted_noun(static_cast<double>(most), "seed");
  if (fewest < most) text = fmt::format("{} to {}", fewest, text);
  if (!chosen_length) return text;
  return fmt::format("{} of {} (/duration sets the length)", text,
                     text_of(chosen_length->duration()));
}

std::string table_legend_text(const RankedSweep& ranked) {
  const Ranking& ranking = ranked.ranking;
  const std::uint32_t seeds = ranked.config.replications;
  std::string text = describe_seeds_and_length(ranking.points, ranked.sweep.run_length);
  const std::size_t probed = ranked.sweep.runs.front().max_throughputs.size();
  if (probed > seeds) text += fmt::format(" ({} for max throughput)", probed);
  if (seeds > 1 || probed > 1) text += "; ± is a 95% confidence interval";
  if (const std::string qualifier = qualifier_of_metric(ranking, kMaxThroughput);
      !qualifier.empty())
    text += "; max throughput is" + qualifier;
  if (ranking.points.size() < 2 || ranking.conditions_only) return text;
  return text + (ranking.metric.empty() ? "; --rank-by METRIC ranks the points"
                                        : "; --rank-by picks another metric");
}

/// Adds a line that --quiet prints too. Its further lines are indented, below a short label's end.
/// A command at its end gets a line of its own, to be copied.
void add_conclusion_line(Document& doc, const std::string& line, Verbosity level) {
  if (level == Verbosity::quiet || line.empty()) {
    doc.summary(line);
    return;
  }
  doc.chart([line](const Terminal& terminal) {
    constexpr std::size_t kMaxLabelWidth = 9;
    const std::size_t label = line.find(": ");
    const std::size_t indent = label <= kMaxLabelWidth ? label + 2 : 2;
    const std::size_t command = start_of_final_command(line);
    const bool has_command = command != std::string::npos;
    const std::string wrapped =
        wrap_text(has_command ? line.substr(0, command - 1) : line, terminal.width) + "\n";
    const std::size_t first_line = wrapped.find('\n') + 1;
    std::string rest = wrapped.substr(first_line);
    std::ranges::replace(rest, '\n', ' ');
    rest = wrap_text(rest, terminal.width, indent);
    return wrapped.substr(0, first_line) + (rest.empty() ? "" : rest + "\n") +
           (has_command ? std::string(indent, ' ') + line.substr(command) + "\n" : "");
  });
}

/// The last lines: caveats, the verdict, its reason, trade-offs and the answer.
Document conclusion_document(const Decision& decision, const std::string& answer, Verbosity level) {
  Document doc;
  for (const std::string& line : decision.caveats) add_conclusion_line(doc, line, level);
  for (const std::string& line : decision.verdicts) {
    add_conclusion_line(doc, line, level);
    // The table of conditions repeats that of the designs, unless that is cut short.
    if (&line == decision.verdicts.data() && decision.designs.rows.size() > kMaxTerminalRows)
      doc.append(table_with_dropped_columns(decision.conditions, 0, level));
  }
  if (!decision.scaling.rows.empty()) {
    add_conclusion_line(doc, "Scaling efficiency, where 100% is linear:", level);
    doc.append(table_with_dropped_columns(decision.scaling, 0, level));
  }
  const bool quiet = level == Verbosity::quiet;
  if (!quiet) add_conclusion_line(doc, decision.reason, level);
  for (const std::string& line : decision.trade_offs) add_conclusion_line(doc, line, level);
  add_conclusion_line(doc, quiet || answer.empty() ? answer : "Answer: " + answer, level);
  return doc;
}

/// Empty unless the sweep compares products on a schema.
std::string unmeasured_products_caveat(const ConfigFile& config) {
  if (!std::ranges::contains(config.swept_settings(), "/product")) return {};
  std::vector<std::string> names;
  for (const Point& point : config.points) {
    const JsonValue* name = point.config.find("product");
    const DatabaseProduct* product = name == nullptr ? nullptr : find_product(name->text);
    if (product != nullptr && has_several_tables(point.config) && product->sql_overheads == nullptr)
      append_unique(names, name->text);
  }
  if (names.empty()) return {};
  return fmt::format("Unmeasured: the SQL overheads of {} are assumed", join_with_commas(names));
}

/// Inserts them before the metrics, so that a narrow terminal drops them last.
void add_indirect_value_columns(const RankedSweep& ranked, Decision& decision) {
  DataTable& table = decision.designs;
  if (table.rows.empty()) return;
  std::vector<const Point*> points;
  for (const std::size_t design : designs_in_display_order(ranked.ranking))
    points.push_back(&ranked.sweep_point_of_design(design));
  for (const IndirectValue& column : indirect_values(ranked.config, points)) {
    const auto at = std::ssize(table.columns) - std::ssize(decision.metrics);
    table.columns.insert(table.columns.begin() + at,
                         {std::string{column.title}, Align::right, "", true});
    for (std::size_t i = 0; i < points.size(); ++i)
      table.rows[i].emplace(table.rows[i].begin() + at, brief_count(column.values[i]));
  }
}

/// A narrow terminal folds the table rather than drop that column or those before it.
void keep_first_featured_column(const RankedSweep& ranked, Decision& decision) {
  const auto featured = std::ranges::find_first_of(decision.metrics, ranked.featured_metrics());
  if (featured == decision.metrics.end()) return;
  std::vector<TableColumn>& columns = decision.designs.columns;
  const auto later = decision.metrics.end() - featured - 1;
  std::for_each(columns.begin(), columns.end() - later, [](TableColumn& c) { c.optional = false; });
}

std::string filled_answer_template(const RankedSweep& ranked) {
  return ranked.config.answer.filled(ranked.sweep.verdicts, ranked.sweep.runs, ranked.sweep.alpha);
}

RankingCriteria criteria_of_sweep(const ConfigFile& config, const SweepResult& sweep) {
  RankingCriteria criteria = config.ranking_criteria();
  criteria.omits_challenges = !config.omitted_challenges.empty();
  criteria.omits_designs = !config.omitted_designs.empty();
  criteria.notes = config.notes;
  criteria.notes.breaking_point = sweep.breaking_point;
  criteria.notes.growth_limit = sweep.growth_limit;
  criteria.notes.size_units = size_units_of(config);
  criteria.notes.seed_checks = sweep.seed_checks;
  criteria.notes.hot_key_in_outage = sweep.hot_key_in_outage;
  if (config.first->challenge.on) criteria.unswept_challenge = config.first->challenge.name;
  return criteria;
}

/// The lines of the legend that define a recommended design. A design with a name of its own has
/// them only with --verbose.
std::vector<std::string> legend_of_recommended(const Ranking& ranking,
                                               std::vector<std::string> legend) {
  std::erase_if(legend, [&](const std::string& line) {
    return std::ranges::none_of(ranking.scorecards, [&](const Scorecard& card) {
      const Selection& values = card.designs[card.chosen].values;
      return card.recommends() && selected_value(values, kPointName) == nullptr &&
             line.starts_with(design_name(values) + ": ");
    });
  });
  return legend;
}

/// Those of an unchanged design problem test the simulator, and tell its user nothing.
bool has_only_passed_built_in_expectations(const RankedSweep& ranked) {
  const ConfigFile& config = ranked.config;
  return !ranked.ranking.scorecards.empty() && config.name == config.first->system().name &&
         config.notes.is_rate_assumed && config.set.empty() &&
         std::ranges::all_of(ranked.sweep.verdicts, &Verdict::passed);
}

}  // namespace

DataTable sweep_points_table(const RankedSweep& ranked, const std::vector<std::string>& metrics) {
  const ConfigFile& config = ranked.config;
  std::vector<Selection> points;
  for (const Point& point : config.points) points.push_back(point.values);
  const std::vector<std::string> settings = distinguishing_settings(points);
  DataTable table{.all_rows_in = "points.csv",
                  .key_columns = std::max<std::size_t>(settings.size(), 1)};
  table.rows.resize(ranked.ranking.points.size());
  const std::vector<std::string> setting_headings = setting_titles(settings);
  for (std::size_t s = 0; s < settings.size(); ++s) {
    table.columns.push_back({setting_headings[s]});
    for (std::size_t i = 0; i < table.rows.size(); ++i) {
      const std::optional<JsonValue> given =
          setting_value(ranked.sweep_point_of_design(i), settings[s]);
      const std::string value =
          setting_value_label(settings[s], given ? compact_json_text(*given) : "");
      table.rows[i].emplace_back(value.empty() ? "-" : value);
    }
  }
  const std::vector<std::string> headings = column_headings(metrics, config.replications);
  for (std::size_t m = 0; m < metrics.size(); ++m) {
    table.columns.push_back({headings[m], Align::right});
    std::vector<TableCell> cells = metric_column_cells(ranked.ranking, metrics[m]);
    for (std::size_t i = 0; i < cells.size(); ++i) table.rows[i].push_back(std::move(cells[i]));
  }
  return table;
}

RankedSweep::RankedSweep(const ConfigFile& of_config, const SweepResult& result,
                         std::vector<ConfigWarning> predicted)
    : Assessment(assess(of_config, result.runs, criteria_of_sweep(of_config, result),
                        std::move(predicted), result.alpha)),
      config(of_config),
      sweep(result),
      summary(summarize_ranking(
          ranking,
          ranked_metric_heading(ranking.metric,
                                config.show.empty() ? config.expected_metrics : config.show))) {}

const Point& RankedSweep::sweep_point_of_design(std::size_t design) const {
  return config
      .points[static_cast<std::size_t>(ranking.points[design].runs[0] - sweep.runs.data())];
}

const MetricValues* RankedSweep::deciding_run() const {
  if (ranking.scorecards.empty()) return nullptr;
  const Scorecard& card = ranking.scorecards[0];
  const ScoredDesign& design = card.designs[card.chosen];
  const RunRecord* run = design.cells[design.limiting].run;
  return run == nullptr ? nullptr : &run->metrics;
}

std::vector<std::string> RankedSweep::metrics() const {
  std::vector<std::string> all = config.show;
  for (const std::string& metric : summary.metrics) {
    const auto same = [&](const PointRuns& p) {
      return p.mean(metric) == p.mean(kImbalanceOfAllNodes);
    };
    const bool repeated = metric == kImbalance &&
                          std::ranges::contains(all, kImbalanceOfAllNodes) &&
                          std::ranges::all_of(ranking.points, same);
    if (!repeated) append_unique(all, metric);
  }
  const auto has_routers = [](const PointRuns& p) {
    return !p.series(kRouterCores).values.empty();
  };
  if (std::ranges::any_of(ranking.points, has_routers))
    append_unique(all, std::string{kRouterCores});
  // Releases ranked a sweep over the rate by max throughput, so its report has that chart.
  if (config.rank_by.empty() && varies_offered_load(ranking.points) &&
      !std::isnan(ranking.points[0].mean(kMaxThroughput)))
    append_unique(all, std::string{kMaxThroughput});
  for (const std::string& metric : featured_metrics()) append_unique(all, metric);
  return all;
}

std::vector<std::string> RankedSweep::featured_metrics() const {
  std::vector<std::string> all = featured_metrics_of(config);
  std::erase_if(all, [&](const std::string& metric) {
    return std::ranges::all_of(ranking.points,
                               [&](const PointRuns& p) { return std::isnan(p.mean(metric)); });
  });
  return all;
}

std::vector<std::string> RankedSweep::csv_metrics() const {
  std::vector<std::string> all = config.show;
  if (!config.rank_by.empty()) append_unique(all, config.rank_by);
  if (config.first->study() == nullptr || !config.show.empty()) return all;
  // A study has no summary.
  for (const auto& more : {shown_metrics(config, sweep.runs), featured_metrics()}) {
    for (const std::string& metric : more) append_unique(all, metric);
  }
  return all;
}

std::string RankedSweep::answer() const {
  if (std::string own = filled_answer_template(*this); !own.empty()) return own;
  std::vector<std::string> lines = verdict_lines(sweep.verdicts);
  lines.insert(lines.end(), summary.lines.begin(), summary.lines.end());
  return as_sentences(lines);
}

Decision RankedSweep::decision(Verbosity level) const {
  const auto setting = [this](std::size_t design, const std::string& pointer) {
    const std::optional<JsonValue> value = setting_value(sweep_point_of_design(design), pointer);
    return value ? compact_json_text(*value) : "";
  };
  Decision decision = decide(ranking, {.show = config.show,
                                       .expected = config.expected_metrics,
                                       .setting = setting,
                                       .seeds = config.replications,
                                       .verbose = level == Verbosity::verbose,
                                       .without_tables = level == Verbosity::quiet,
                                       .writes = write_operations_of(config),
                                       .featured = featured_metrics()});
  add_indirect_value_columns(*this, decision);
  keep_first_featured_column(*this, decision);
  if (std::string caveat = unmeasured_products_caveat(config); !caveat.empty())
    decision.caveats.push_back(std::move(caveat));
  return decision;
}

std::vector<std::string> featured_metrics_of(const ConfigFile& config) {
  if (!config.show.empty()) return {};
  if (config.first->study() == nullptr)
    return config.first->system_part<FeaturedMetrics>().featured_metrics();
  const std::string_view pattern = config.first->study_kind().main_metric;
  if (pattern.empty() || !config.expected_metrics.empty() || !config.rank_by.empty()) return {};
  constexpr int kMaxEntries = 8;  // headings have ordinals for so many
  std::vector<std::string> metrics;
  for (int i = 0; i < kMaxEntries; ++i)
    append_unique(metrics, fmt::format(fmt::runtime(pattern), i));
  return metrics;
}

std::vector<std::string> write_operations_of(const ConfigFile& config) {
  std::vector<std::string> writes;
  for (const Operation& operation : config.first->operations()) {
    if (operation.access == Access::write || operation.access == Access::read_and_write)
      writes.emplace_back(operation.name);
  }
  return writes;
}

std::vector<std::string> decision_metrics(const ConfigFile& config) {
  if (config.first->study() != nullptr) return {};
  std::vector<std::string> operations;
  for (const Operation& operation : config.first->operations())
    operations.emplace_back(operation.name);
  std::vector<std::string> all = reason_metrics(operations, config.rank_by);
  if (config.first->recovery.is_timeline()) all.append_range(end_state_metrics());
  return all;
}

Document sweep_document(const RankedSweep& ranked, const Document& files,
                        const std::string& capacity, Verbosity level) {
  const std::vector<RunRecord>& runs = ranked.sweep.runs;
  const auto max_of = [&](const char* metric) {
    double max = 0;
    for (const RunRecord& run : runs) max = std::max(max, run.metrics.value_or(metric, 0));
    return max;
  };
  Document doc =
      scenario_setup_summary(ranked.config, runs.front().metrics, {}, ranked.deciding_run());
  doc.table(design_summaries_table(ranked.config, runs, ranked.ranking, ranked.csv_metrics()),
            TableIn::csv);
  // Exported tables are the same at any level but verbose.
  Decision shown = ranked.decision(std::max(level, Verbosity::normal));
  const bool has_challenges = !ranked.ranking.scorecards.empty();
  if (has_challenges) {
    doc.append(scorecard_tables(ranked.ranking, level, ranked.featured_metrics()));
    if (level != Verbosity::verbose)
      shown.legend = legend_of_recommended(ranked.ranking, shown.legend);
  } else {
    doc.blank_line()
        .append(designs_document(ranked, shown, level))
        .note(table_legend_text(ranked))
        .note("Values that share a letter do not differ significantly.", Verbosity::verbose)
        .append(sweep_findings(ranked.ranking, level));
  }
  doc.append(trace_quality_notes(max_of("/metrics/workload/spread_over_s"),
                                 max_of("/metrics/workload/bad_rows")));
  doc.append(legend_document(shown.legend)).append(advisor::plan_sections(ranked, level));
  if (has_challenges) {
    doc.append(warnings_and_files_document(ranked.warnings, {}));
    doc.append(scorecard_conclusion(ranked, filled_answer_template(ranked), capacity, level));
    doc.blank_line().append(files);
  } else {
    doc.append(warnings_and_files_document(ranked.warnings, files));
  }
  if (std::ranges::any_of(runs, &RunRecord::max_throughput_skipped)) {
    doc.verbatim("Max throughput needs a search: " + capacity, Verbosity::quiet);
  }
  if (level != Verbosity::normal || !has_only_passed_built_in_expectations(ranked))
    doc.append(verdicts_document(ranked.sweep.verdicts));
  if (ranked.config.notes.is_quick && ranked.sweep.verdicts.empty() &&
      !ranked.config.expected_metrics.empty())
    doc.text("Expectations: the built-in ones are skipped (--quick)", Verbosity::verbose);
  if (has_challenges) return doc;
  return doc.append(conclusion_document(level == Verbosity::quiet ? ranked.decision(level) : shown,
                                        filled_answer_template(ranked), level));
}

}  // namespace shardsim
