#include "sim/tools/output/capacity_document.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

#include "sim/config/readable.h"
#include "sim/tools/config/node_rate.h"
#include "sim/tools/config/resolver.h"
#include "sim/tools/output/assessment_output.h"
#include "sim/tools/output/ranking_summary.h"
#include "sim/tools/output/run_document.h"
#include "sim/tools/output/sizing_output.h"
#include "sim/tools/results/demand_text.h"
#include "sim/tools/results/harm_lines.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/slo.h"
#include "sim/tools/runs/uneven_domains_warning.h"
#include "sim/tools/search/capacity.h"
#include "sim/tools/search/cluster_size.h"

namespace shardsim {

namespace {

class CapacityWriter {
 public:
  CapacityWriter(const ConfigFile& config, const Capacities& found, const CapacityOptions& options)
      : config_(config), found_(found), options_(options) {}

  Document write() && {
    const bool any_limit = found_.best < found_.points.size();
    doc_ = scenario_setup_summary(config_, found_.points[any_limit ? found_.best : 0].metrics,
                                  settings_searched_by_capacity(options_));
    write_slo_and_failure_assumptions();
    const SizingOutput sizing{config_, found_, options_};
    DataTable csv = make_results_table(true);
    if (options_.rate) sizing.append_columns_to(csv);
    doc_.blank_line().table(std::move(csv), TableIn::csv);
    for (const TableIn format : {TableIn::terminal, TableIn::markup})
      doc_.table(options_.rate ? sizing.table(format) : make_results_table(false), format);
    if (options_.rate) doc_.note(sizing.legend());
    const bool has_details = any_limit && found_.points[found_.best].even_load_nodes > 0;
    doc_.note(describe_precision(),
              options_.rate && options_.seeds == 1 ? Verbosity::verbose : Verbosity::normal);
    const bool has_names = selected_value(found_.points[0].values, kPointName) != nullptr;
    doc_.append(
            legend_document(names_.legend(), has_names ? Verbosity::verbose : Verbosity::normal))
        .blank_line();
    if (has_details) write_best_design_details(found_.points[found_.best]);
    doc_.blank_line().append(warnings_document(found_.assessment->warnings));
    if (!any_limit) {
      for (const std::string& line : harm_lines(ranking_, names_)) doc_.summary(line);
    }
    for (const SustainedLoad& c : found_.points) {
      const std::string design = has_multiple_designs() ? " for " + name_in_summary(c) : "";
      if (c.sized.nodes > 0 && (has_multiple_designs() || !c.error.empty() || omits_minimum_))
        continue;  // the table names its limit
      if (!c.error.empty()) {
        doc_.summary(no_limit_line(c, design));
      } else if (!c.limiting_challenge.empty()) {
        const ChallengeStrength strength =
            options_.rate
                ? ChallengeStrength{}
                : strength_at_rate(config_, {c.values, c.limiting_challenge}, c.failing_load);
        doc_.summary("Limit" + design + ": " + describe_limiting_challenge(c, options_) +
                     (strength.name.empty() ? "" : "; its strength is " + strength.text));
      }
    }
    doc_.summary(omitted_challenges_line(config_, !options_.rate));
    if (config_.resolution && !config_.resolution->challenges_with_own_load.empty()) {
      doc_.summary(fmt::format(
          "Caution: a rate or device count stated in \"{}\" overrides the search's rate there; "
          "with rate_factor, a challenge follows it",
          fmt::join(config_.resolution->challenges_with_own_load, "\", \"")));
    }
    if (std::ranges::any_of(found_.points, &SustainedLoad::is_estimate))
      doc_.summary(
          "Estimate: no run can confirm the limit, because expensive requests are too rare or each "
          "node gets too few requests");
    if (any_limit && !options_.rate) doc_.summary(rate_with_headroom_line());
    if (any_limit) write_verdict();
    if (options_.rate) doc_.append(sizing.verdict(std::move(harms_of_sizes_)));
    return std::move(doc_);
  }

 private:
  bool has_multiple_designs() const { return found_.points.size() > 1; }

  const SustainedLoad& result_of(const PointRuns& ranked) const {
    return *std::ranges::find(found_.points, ranked.values, &SustainedLoad::values);
  }

  std::string name_in_summary(const SustainedLoad& design) const {
    return '"' + names_.name(ranking_.index_of(design.values)) + '"';
  }

  std::string no_limit_line(const SustainedLoad& c, const std::string& design) const {
    const char* nothing = options_.rate            ? "No size"
                          : has_multiple_designs() ? "No rate"
                                                   : "Max throughput: 0, since no rate";
    std::string line = fmt::format("{} holds{}: {}", nothing, design, c.error);
    if (std::isnan(c.limit_of_other_checks)) return line;
    return line + "; the other checks would allow " +
           (options_.rate ? format_cluster_size(c.limit_of_other_checks, c.nodes_per_shard)
                          : format_rate(c.limit_of_other_checks));
  }

  std::size_t ranking_seeds() const {
    return std::ranges::max(found_.points, {},
                            [](const SustainedLoad& c) { return c.limits.values.size(); })
        .limits.values.size();
  }

  std::string describe_precision() const {
    const std::string seeds = format_counted_noun(options_.seeds, "seed");
    if (config_.notes.is_quick)
      return seeds + "; most cells are estimates (--quick); `run` confirms a limit";
    if (options_.rate)
      return fmt::format("{}; the search steps by {:g}% (--tolerance)", seeds,
                         100 * options_.tolerance);
    return fmt::format("{}; within {:g}% of the limit (--tolerance); CPU is that at the limit{}",
                       seeds, 100 * options_.tolerance,
                       ranking_seeds() > 1 ? "; ± is a 95% confidence interval" : "");
  }

  std::string max_throughput_column_title() const {
    return options_.objective.empty() ? "max throughput" : "max throughput within the SLO";
  }

  std::string describe_survived_failure() const {
    const Spare& spare = options_.spare;
    const std::string down =
        !spare.any()
            ? ""
            : fmt::format(" with {} down",
                          spare.zone ? "a zone" : format_counted_noun(spare.nodes, "node"));
    if (config_.challenges.size() > 1) {
      return fmt::format("{} that {} in all {}challenges", down, options_.rate ? "hold" : "holds",
                         config_.omitted_challenges.empty() ? "" : "these ");
    }
    const std::string& only = config_.first->challenge.name;
    return only == kNormalChallenge && config_.omitted_challenges.empty()
               ? down
               : down + " in \"" + only + '"';
  }

  void write_slo_and_failure_assumptions() {
    const std::string slo = slo_list_text(options_.objective);
    if (!slo.empty()) doc_.text("SLO: " + slo);
    if (options_.spare.any()) {
      doc_.text(fmt::format(
          "Failure: permanent and worst-case, among the {}{}",
          options_.spare.zone ? "zones" : "four most loaded nodes",
          config_.challenges.size() > 1 ? ", in \"" + config_.challenges[0] + '"' : ""));
    }
    if (found_.waiting_clients) doc_.text("Load: open-loop arrivals replace closed-loop clients");
  }

  /// The values of the swept settings, then the limit and the utilizations. CSV has the config's
  /// order; other formats have the best design first.
  DataTable make_results_table(bool csv) const {
    std::vector<Selection> designs;
    for (const SustainedLoad& c : found_.points) designs.push_back(c.values);
    std::vector<std::string> swept =
        config_.challenges.size() > 1 ? distinguishing_settings(designs) : config_.swept_settings();
    std::erase(swept, kChallengeName);
    if (config_.challenges.size() <= 1 && std::ranges::contains(swept, kPointName))
      swept = {std::string{kPointName}};
    DataTable table;
    for (const std::string& title : setting_titles(swept))
      table.columns.push_back({title, Align::left, dotted_name(swept[table.columns.size()])});
    table.columns.push_back(
        options_.rate ? TableColumn{"nodes", Align::right}
                      : TableColumn{"max throughput", Align::right, "max_throughput_per_s"});
    if (!csv && ranking_seeds() > 1)
      table.columns.push_back({fmt::format("mean of {} seeds", ranking_seeds()), Align::right});
    if (!options_.rate)
      table.columns.push_back({"with headroom", Align::right, "rate_with_headroom_per_s"});
    table.columns.push_back({"max CPU", Align::right, "max_cpu_fraction"});
    table.columns.push_back({"mean CPU", Align::right, "mean_cpu_fraction"});
    const bool names_limits = std::ranges::any_of(found_.points, [](const SustainedLoad& c) {
      return std::ranges::any_of(c.trials,
                                 [](const ListedTrial& trial) { return !trial.challenge.empty(); });
    });
    if (names_limits) {
      table.columns.push_back({"limited by", Align::left, "limiting_challenge"});
    } else if (!csv) {
      table.columns.push_back({"imbalance", Align::right});
    }
    const std::string none = csv ? "" : "-";
    const auto add_row = [&](const SustainedLoad& c) {
      std::vector<TableCell>& row = table.rows.emplace_back();
      for (const std::string& setting : swept) {
        const std::string* value = selected_value(c.values, setting);
        row.emplace_back(value == nullptr ? none
                         : csv            ? value_text(*value)
                                          : setting_value_label(setting, *value));
      }
      std::ranges::move(result_cells(c, csv), std::back_inserter(row));
      if (!names_limits) return;
      row.resize(table.columns.size(), TableCell{none});
      row.back() = c.limiting_challenge.empty() ? none : c.limiting_challenge;
    };
    if (csv || ranking_.conditions_only) {
      std::ranges::for_each(found_.points, add_row);
      return table;
    }
    for (const RankedGroup& g : ranking_.groups) {
      for (const std::size_t d : g.order) {
        add_row(result_of(ranking_.points[d]));
      }
    }
    return table;
  }

  std::vector<TableCell> result_cells(const SustainedLoad& design, bool csv) const {
    if (!design.error.empty()) return {options_.rate ? "" : "0"};
    if (csv) {
      std::vector<TableCell> cells{csv_number(options_.rate ? design.nodes : design.max_rate)};
      if (!options_.rate) cells.emplace_back(csv_number(design.rate_with_headroom));
      cells.insert(cells.end(),
                   {csv_number(design.hottest_utilisation), csv_number(design.live_utilization)});
      return cells;
    }
    // A unit that the column shares could round the rate up.
    std::vector<TableCell> cells{format_rate(design.max_rate)};
    if (ranking_seeds() > 1)
      cells.emplace_back(NumberCell{kMaxThroughput, design.limit, design.letters});
    cells.insert(cells.end(),
                 {std::isnan(design.rate_with_headroom) ? std::string{"-"}
                                                        : format_rate(design.rate_with_headroom),
                  NumberCell{kMaxCpu, {design.hottest_utilisation}},
                  NumberCell{kMeanCpu, {design.live_utilization}},
                  NumberCell{kImbalance, {design.imbalance()}}});
    return cells;
  }

  /// States the highest rate that any unflagged design sustains with the wanted headroom.
  std::string rate_with_headroom_line() const {
    const SustainedLoad* best = nullptr;
    for (const SustainedLoad& c : found_.points) {
      const bool is_flagged = has_multiple_designs() && c.error.empty() &&
                              ranking_.flags[ranking_.index_of(c.values)] != DesignFlag::none;
      if (!is_flagged && c.rate_with_headroom > (best == nullptr ? 0 : best->rate_with_headroom))
        best = &c;
    }
    const std::string title = fmt::format("With {:g}% headroom: ", 100 * config_.notes.headroom);
    if (best == nullptr) return title + "no rate was found";
    const double today = best->max_rate / (1 + best->load_margin);
    return title + format_rate(best->rate_with_headroom) +
           (has_multiple_designs() ? " for " + name_in_summary(*best) : "") +
           (std::isnan(today) ? ""
                              : fmt::format(", {}x the configured {}",
                                            readable_ratio(best->rate_with_headroom / today),
                                            format_rate(today)));
  }

  void write_best_design_details(const SustainedLoad& best) {
    if (options_.rate) {
      doc_.value("No headroom", fmt::format("{}, with max CPU {} and mean CPU {}",
                                            format_cluster_size(best.nodes, best.nodes_per_shard),
                                            format_percent(best.hottest_utilisation),
                                            format_percent(best.live_utilization)));
    }
    if (has_multiple_designs())
      doc_.value("Details for", design_name(best.values), Verbosity::quiet);
    const std::string unit = best.nodes_per_shard > 1 ? "shard" : "node";
    const BusiestPart bottleneck = throughput_bottleneck(best.metrics);
    const std::string not_nodes =
        options_.rate || bottleneck.setting.empty() ||
                !best.breaks_first.contains(bottleneck.phrase())
            ? ""
            : fmt::format("; more nodes do not help, see {}", bottleneck.setting);
    doc_.value("Limit",
               !best.limiting_challenge.empty() ? ""  // it has a line of its own
               : best.breaks_first.empty()
                   ? "the minimum size for the replication factor and spare nodes"
                   : (options_.rate ? "with one " + unit + " fewer, " : "at a higher rate, ") +
                         best.breaks_first + not_nodes,
               best.limited_by_config ? Verbosity::quiet : Verbosity::normal);
    doc_.value("Load margin", format_load_margin(best), Verbosity::quiet);
    doc_.value("Routers", describe_routers(best), Verbosity::quiet);
    doc_.value("Even load", describe_nodes_needed_if_balanced(best), Verbosity::quiet);
  }

  std::string describe_routers(const SustainedLoad& design) const {
    const double growth = 1 + design.load_margin;
    const double rate = options_.rate ? options_.rate->per_second : design.max_rate / growth;
    return describe_router_cores(design.metrics, rate,
                                 options_.rate ? rate * growth : design.max_rate);
  }

  std::string format_load_margin(const SustainedLoad& design) const {
    if (!std::isfinite(design.load_margin)) return {};
    const ResourceNeeds& needs = design.needs;
    const ResourceKind bottleneck = needs.highest_load().resource;
    const bool lacks_space = description_of(needs.highest().resource).is_space();
    const std::string remark = design.load_margin < 0                       ? " (overloaded)"
                               : needs.has_headroom(config_.notes.headroom) ? ""
                               : lacks_space ? " (tight: " + peak_resource_text(needs) + ")"
                                             : " (tight)";
    if (options_.rate) {
      return fmt::format("{} more load until {} saturates{}", format_percent(design.load_margin),
                         description_of(bottleneck).phrase(), remark);
    }
    return fmt::format("the limit is {}x the configured {}{}",
                       readable_ratio(1 + design.load_margin),
                       format_rate(design.max_rate / (1 + design.load_margin)), remark);
  }

  std::string describe_nodes_needed_if_balanced(const SustainedLoad& design) const {
    const std::string nodes =
        format_cluster_size(design.even_load_nodes, design.nodes_per_shard) + " would do";
    constexpr double kBalanced = 1.1;
    if (!(design.imbalance() > kBalanced)) return nodes + "; the imbalance is below 10%";
    std::vector<std::string> causes;
    constexpr double kRelevantPart = 0.2;
    const bool skewed = design.hot_key_excess > kRelevantPart * (design.imbalance() - 1);
    if (skewed) {
      const bool trace = value_at(config_.points[0].config, "/workload/trace/file") != nullptr;
      causes.push_back(fmt::format("key skew (hottest key {}; /workload/{})",
                                   format_percent(design.hot_key_share),
                                   trace ? "trace" : "keys/distribution"));
    }
    // Placement is no cause where the imbalance is close to its lower bound for any placement.
    const bool unavoidable = design.nodes_per_shard == 1 &&
                             kBalanced * design.metrics["/metrics/hotspot/node/lower_bound"] >
                                 design.metrics["/metrics/hotspot/node/max_over_mean"];
    if (const std::string uneven = uneven_domains_phrase(design.metrics); !uneven.empty()) {
      causes.push_back(uneven + " (/cluster/topology)");
    } else if (!skewed || !unavoidable) {
      causes.emplace_back("placement (/store/placement)");
    }
    if (!config_.first->has_static_cluster_and_placement())
      causes.emplace_back("possibly events or faults");
    return fmt::format("{}; the imbalance comes from {}", nodes, fmt::join(causes, " and "));
  }

  /// The harms of a size follow its recommendation.
  void write_harm(const std::string& line) {
    if (options_.rate) {
      harms_of_sizes_.push_back(line);
    } else {
      doc_.summary(line);
    }
  }

  void write_verdict() {
    const std::string title = options_.rate
                                  ? "cluster size"
                                  : max_throughput_column_title() + describe_survived_failure();
    if (!has_multiple_designs()) {
      for (const std::string& line : harm_lines(ranking_, names_)) write_harm(line);
      const SustainedLoad& only = found_.points[0];
      if (!options_.rate) {
        doc_.summary(capitalized(title) + ": " + format_rate(only.max_rate));
      } else if (!omits_minimum_ && only.sized.caches == 0) {
        doc_.summary(fmt::format(
            "Fewest nodes for {}{}: {}", sized_load_text(only.sized, *options_.rate),
            describe_survived_failure(), format_cluster_size(only.nodes, only.nodes_per_shard)));
      }
    } else {
      for (const RankingLine& line :
           ranking_lines(ranking_, names_,
                         {(ranking_seeds() > 1 ? "mean " : "") + title, "--seeds "})
               .lines) {
        using Kind = RankingLine::Kind;
        if (line.kind == Kind::caveat) continue;  // "No rate holds" says why
        // A trade-off would compare designs at different rates. The harms are listed instead, each
        // with the rate at which it was measured.
        if (line.kind == Kind::harm) {
          write_harm(line.text);
        } else if (line.kind != Kind::trade_off && (line.kind != Kind::verdict || !options_.rate)) {
          doc_.summary(line.text);
        }
      }
    }
  }

  const ConfigFile& config_;
  const Capacities& found_;
  const CapacityOptions& options_;
  /// Whether the verdict leaves the bare minimum to the table, so that it has one node count.
  const bool omits_minimum_{config_.notes.is_quick ||
                            (config_.challenges.size() > 1 && options_.is_configured_rate)};
  const Ranking& ranking_{found_.assessment->ranking};
  const DesignNames names_{ranking_};
  Document doc_;
  std::vector<std::string> harms_of_sizes_;
};

/// Describes the gain from more nodes: "7 to 8 nodes add little throughput over 6; 9 nodes add
/// 50.1%".
std::string describe_larger_cluster_sizes(const std::vector<OtherSize>& sizes,
                                          std::uint32_t nodes_per_shard) {
  if (sizes.empty()) return {};
  const OtherSize& last = sizes.back();
  const std::uint32_t plateau_end = last.nodes - (last.helps ? nodes_per_shard : 0);
  const std::string gain = format_percent(last.rate_per_s / sizes[0].rate_per_s - 1);
  return fmt::format(
      "{}{} add little throughput over {}{}",
      plateau_end > sizes[1].nodes ? fmt::format("{} to ", sizes[1].nodes / nodes_per_shard) : "",
      format_cluster_size(plateau_end, nodes_per_shard), sizes[0].nodes / nodes_per_shard,
      last.helps
          ? fmt::format("; {} add {}", format_cluster_size(last.nodes, nodes_per_shard), gain)
          : "");
}

std::string describe_service_time_sensitivity(const std::vector<CostEffect>& costs,
                                              const SustainedLoad& best) {
  constexpr std::size_t kMaxListed = 3;
  std::vector<std::string> effects;
  for (const CostEffect& c : costs) {
    if (effects.size() == kMaxListed) break;
    effects.push_back(fmt::format("{} if {} ({}, {}) doubles",
                                  format_rate(best.max_rate * c.if_twice), c.name, c.what,
                                  format_duration(seconds(c.cost))));
  }
  if (effects.empty()) return {};
  return fmt::format("{}; see {}", fmt::join(effects, "; "), kServiceTimesSetting);
}

}  // namespace

Document further_searches_document(const Capacities& found) {
  Document doc;
  if (found.best >= found.points.size()) return doc;
  const SustainedLoad& best = found.points[found.best];
  if (const auto& down = found.one_down) {
    const std::string nodes =
        fmt::format("{} ({} more{})", format_cluster_size(down->nodes, best.nodes_per_shard),
                    down->more, best.nodes_per_shard > 1 ? " nodes" : "");
    doc.value("One node down",
              "the same load needs " + (down->more == 0 ? "no more nodes" : nodes));
  }
  return doc.value("Other sizes", describe_larger_cluster_sizes(found.sizes, best.nodes_per_shard))
      .value("Sensitivity", describe_service_time_sensitivity(found.costs, best));
}

Document capacity_document(const ConfigFile& config, const Capacities& found,
                           const CapacityOptions& options) {
  return CapacityWriter{config, found, options}.write().blank_line().append(
      further_searches_document(found));
}

}  // namespace shardsim
