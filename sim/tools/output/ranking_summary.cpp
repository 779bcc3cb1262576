#include "sim/tools/output/ranking_summary.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <nlohmann/json.hpp>

#include "sim/tools/output/data_table.h"
#include "sim/tools/output/event_tables.h"
#include "sim/tools/output/scorecard_text.h"
#include "sim/tools/results/broken_limits.h"
#include "sim/tools/results/demand_text.h"
#include "sim/tools/results/harm_lines.h"
#include "sim/tools/results/judged_runs.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/ranking_metric.h"
#include "sim/tools/results/slo.h"

namespace shardsim {

namespace {

constexpr std::array kContestResults{"none", "winner", "tie", "inconclusive"};

/// A longer list ends with a count of the rest.
constexpr std::size_t kMaxListedGroups = 12;

/// A ratio below 1 as a percentage: 0.24 ± 0.02 is "76.0 ± 2.0%".
std::string format_reduction(const Estimate& ratio) {
  if (ratio.within >= ratio.value && ratio.value + ratio.within < 1)
    return fmt::format("over {:.0f}%", std::floor(100 * (1 - ratio.value - ratio.within)));
  constexpr const char* kAnyPercentage = kMaxCpu;
  return format_estimate(kAnyPercentage,
                         {1 - ratio.value, ratio.within, 1 - ratio.high, 1 - ratio.low});
}

class RankingWriter {
 public:
  RankingWriter(const Ranking& ranking, const DesignNames& names, const RankingWording& wording)
      : r_(ranking),
        names_(names),
        wording_(wording),
        label_(wording.metric_label.empty() && !ranking.metric.empty()
                   ? metric_label(ranking.metric)
                   : wording.metric_label) {
    label_ += qualifier_of_metric(ranking, ranking.metric);
  }

  RankingLines write() && {
    if (r_.points.empty()) return {};
    if (!r_.metric.empty()) append_unique(out_.metrics, r_.metric);
    write_harms();
    const std::size_t listed = std::min(r_.groups.size(), kMaxListedGroups);
    for (const RankedGroup& g : std::span{r_.groups}.first(listed)) write_design_group_ranking(g);
    group_ = {};
    if (listed < r_.groups.size()) {
      add_line(fmt::format("{} more groups are ranked in points.csv", r_.groups.size() - listed));
    }
    for (const SmallestCluster& s : r_.smallest) write_smallest_cluster(s);
    if (r_.criteria.is_timeline) {
      for (const std::string& line : r_.criteria.notes.lines)
        out_.lines.push_back({Kind::caveat, "Note: " + line});
    }
    return std::move(out_);
  }

 private:
  using Designs = std::vector<std::size_t>;
  using Kind = RankingLine::Kind;

  void add_line(const std::string& line) {
    const std::string group = names_.conditions_name(group_);
    out_.lines.push_back({kind_, group.empty() ? line : fmt::format("[{}] {}", group, line)});
  }
  std::string design_label(std::size_t design) const { return names_.noun_in(group_, design); }

  std::string format_metric_mean(std::size_t design, const std::string& metric) {
    append_unique(out_.metrics, metric);
    const Estimate mean = mean_of(r_.points[design].series(metric), r_.alpha);
    // The table has an upper bound where the interval includes zero.
    std::string cell = cell_text(NumberCell{metric, mean}, false);
    if (wording_.below_table && cell.starts_with('<')) return cell;
    return format_table_value(metric, mean.value);
  }

  std::string format_design_with_value(std::size_t design, const std::string& metric) {
    return fmt::format("{} ({})", design_label(design), format_metric_mean(design, metric));
  }

  std::string format_designs_with_values(const Designs& designs, const std::string& metric,
                                         const char* separator = "; ") {
    return format_design_list(
        designs, [&](std::size_t d) { return format_design_with_value(d, metric); }, separator);
  }

  std::string format_design_with_errors(std::size_t design) {
    const auto miss = errors_only_after_event(r_.points[design], r_.criteria.objective);
    return miss ? fmt::format("{} ({} after \"{}\")", names_.name(design),
                              format_percent(miss->value), miss->event)
                : format_design_with_value(design, r_.error_metric);
  }

  /// The SLO condition that is closest to its bound, or furthest beyond it.
  SloCheck worst_slo_check(std::size_t design) const {
    return check_slo(r_.criteria.objective, r_.points[design]).front();
  }

  std::string describe_slo_status(std::size_t design) {
    const SloCheck worst = worst_slo_check(design);
    append_unique(out_.metrics, slo_metric(*worst.part));
    return worst.text();
  }

  bool has_many_errors(std::size_t design, const std::string& error_rate = kErrorRate) const {
    return r_.points[design].mean(error_rate) > kUsualFailures;
  }

  Designs designs_disqualified_for(const RankedGroup& group, DesignFlag flag) const {
    Designs designs = group.order;
    std::erase_if(designs, [&](std::size_t d) { return r_.flags[d] != flag; });
    return designs;
  }

  void write_harms() {
    kind_ = Kind::harm;
    const auto has_own_line = [&](std::size_t d) {
      return r_.groups.size() == 1 && r_.error_metric == kErrorRate &&
             (r_.flags[d] == DesignFlag::more_errors || r_.points.size() == 1);
    };
    for (const std::string& line : harm_lines(r_, names_, has_own_line)) add_line(line);
  }

  /// The first design of a group in which all are flagged, with what stops it.
  std::string describe_closest_design(const RankedGroup& group) {
    const std::size_t d = group.order.front();
    std::vector<std::string> faults = r_.broken_limits[d];
    const bool misses_slo = !meets_slo(r_.criteria.objective, r_.points[d]);
    if (misses_slo) faults.push_back(describe_slo_status(d));
    const bool names_errors = misses_slo && slo_metric(*worst_slo_check(d).part) == kErrorRate;
    std::ranges::move(describe_harms(r_, d, names_errors), std::back_inserter(faults));
    return fmt::format("{} ({})", design_label(d), join_with_commas(faults));
  }

  /// A design with another flag may miss the SLO too.
  Designs designs_that_miss_slo(const RankedGroup& group) const {
    Designs misses = group.order;
    std::erase_if(misses, [&](std::size_t d) {
      if (r_.criteria.recommends_by_recovery()) return r_.flags[d] != DesignFlag::misses_slo;
      return r_.flags[d] == DesignFlag::baseline || meets_slo(r_.criteria.objective, r_.points[d]);
    });
    return misses;
  }

  bool do_all_miss_slo(const RankedGroup& group) const {
    const std::size_t misses = designs_that_miss_slo(group).size();
    return misses > 0 && misses + designs_disqualified_for(group, DesignFlag::baseline).size() ==
                             group.order.size();
  }

  void write_refused_calls(const RankedGroup& group) {
    Designs refused = group.order;
    std::erase_if(refused, [&](std::size_t d) { return refused_share(r_.points[d]) == 0; });
    if (refused.empty()) return;
    add_line(fmt::format("Calls refused{}: {}",
                         refused.size() == group.order.size() ? " under all" : "",
                         format_design_list(refused, [&](std::size_t d) {
                           return fmt::format("{} ({})", design_label(d),
                                              format_percent(refused_share(r_.points[d])));
                         })));
  }

  /// A timeline recommends by recovery, so these misses disqualify no design.
  void write_misses_until_recovery(const RankedGroup& group) {
    Designs misses = designs_disqualified_for(group, DesignFlag::none);
    std::erase_if(misses,
                  [&](std::size_t d) { return meets_slo(r_.criteria.objective, r_.points[d]); });
    if (misses.empty()) return;
    add_line("SLO missed until the recovery: " + format_design_list(misses, [&](std::size_t d) {
               return fmt::format("{} ({})", design_label(d), worst_slo_check(d).text());
             }));
  }

  void write_failed_checks(const RankedGroup& group, DesignFlag flag, const char* heading) {
    const Designs designs = designs_disqualified_for(group, flag);
    if (designs.empty()) return;
    const auto with_reasons = [&](std::size_t d) {
      std::vector<std::string> reasons;
      for (const FailedCheck& failed : r_.judgments[d].failed) reasons.push_back(failed.reason);
      return fmt::format("{} ({})", design_label(d), join_with_commas(reasons));
    };
    add_line(
        fmt::format("{}, so ranked last: {}", heading, format_design_list(designs, with_reasons)));
  }

  void write_disqualified_designs(const RankedGroup& group) {
    const auto missed = [&](std::size_t d) {
      return fmt::format("{} ({})", design_label(d), describe_slo_status(d));
    };
    const Designs misses = designs_that_miss_slo(group);
    const Designs baselines = designs_disqualified_for(group, DesignFlag::baseline);
    if (!baselines.empty() && !r_.metric.empty()) {
      add_line("Baseline, not ranked: " + format_designs_with_values(baselines, r_.metric));
    }
    if (do_all_miss_slo(group)) {
      add_line("SLO missed by all; closest: " + describe_closest_design(group));
    } else if (!misses.empty()) {
      add_line("SLO missed: " + format_design_list(misses, missed));
    } else if (!r_.criteria.objective.empty() && r_.groups.size() == 1 &&
               !r_.criteria.recommends_by_recovery()) {
      add_line("SLO met by all: " + slo_list_text(r_.criteria.objective));
    }
    if (r_.criteria.recommends_by_recovery()) write_misses_until_recovery(group);
    write_refused_calls(group);
    if (const Designs d = designs_disqualified_for(group, DesignFlag::more_errors); !d.empty()) {
      add_line(fmt::format(
          "More {}{}, so ranked last: {}", metric_label(r_.error_metric), at_rate_of_designs(r_, d),
          format_design_list(
              d, [&](std::size_t one) { return format_design_with_errors(one); }, "; ")));
    }
    write_failed_checks(group, DesignFlag::operation_fails, "An operation fails");
    write_failed_checks(group, DesignFlag::overloaded, "Overloaded");
    write_failed_checks(group, DesignFlag::migration_fails, "A migration fails");
    const auto label = [&](std::size_t design) { return design_label(design); };
    if (const Designs d = designs_disqualified_for(group, DesignFlag::never_recovers); !d.empty()) {
      add_line("No recovery, so ranked last: " + format_design_list(d, [&](std::size_t design) {
                 const PointRuns& runs = r_.points[design];
                 return fmt::format("{} ({})", label(design),
                                    is_saturated_before_events(runs) ? "saturated before any event"
                                                                     : worst_event_of(runs)->name);
               }));
    }
    if (const Designs d = designs_disqualified_for(group, DesignFlag::loses_data); !d.empty())
      add_line("More data lost, so ranked last: " + format_design_list(d, label));
    if (const Designs d = designs_disqualified_for(group, DesignFlag::no_value); !d.empty()) {
      add_line(fmt::format("No {}, so ranked last: {}", label_, format_design_list(d, label)));
    }
    if (const Designs d = designs_disqualified_for(group, DesignFlag::no_requests); !d.empty())
      add_line("No request measured, so not ranked: " + format_design_list(d, label));
    const auto fails = [&](std::size_t d) { return has_many_errors(d); };
    if (std::ranges::any_of(designs_disqualified_for(group, DesignFlag::none), fails))
      append_unique(out_.metrics, kErrorRate);
  }

  /// Why a design has no rival. Being the last one left is no pass if its own requests fail.
  std::string describe_unrivaled_design(std::size_t design) {
    if (group_.order.size() == 1) return "the only design";
    const bool loses = r_.loses_data(design);
    if (designs_disqualified_for(group_, DesignFlag::loses_data).size() + 1 ==
        group_.order.size()) {
      return loses ? "which loses the least data" : "the only design that loses no data";
    }
    if (!has_many_errors(design))
      return loses ? "the only design left, but it loses data" : "the only design that passes";
    const bool has_fewest =
        designs_disqualified_for(group_, DesignFlag::more_errors).size() + 1 == group_.order.size();
    if (has_fewest && has_many_errors(design, r_.error_metric) && r_.criteria.objective.empty()) {
      return fmt::format("which has the fewest {} ({}); no design passes",
                         metric_label(r_.error_metric),
                         format_metric_mean(design, r_.error_metric));
    }
    return fmt::format("the only design left, but with {} errors",
                       format_metric_mean(design, kErrorRate));
  }

  std::string describe_leader_vs_runner_up(const Contest& c) {
    const bool has_ratio = c.ratio.value > 0 && std::isfinite(c.ratio.value);
    const auto describe = [&](std::size_t design) {
      const std::string with_value = format_design_with_value(design, c.metric);
      return wording_.below_table && has_ratio ? design_label(design) : with_value;
    };
    const std::string first = describe(c.leaders[0]);
    if (!c.rival) return first + ", " + describe_unrivaled_design(c.leaders[0]);
    const std::string margin = !has_ratio ? "ahead of"
                               : wording_.below_table && c.ratio.value < 1
                                   ? format_reduction(c.ratio) + " lower than"
                                   : format_estimate("", c.ratio) + "x";
    return fmt::format("{}, {} {}", first, margin, describe(*c.rival));
  }

  /// What the leaders of a tie beat; empty if all competing designs are among them.
  std::string describe_beaten_design(const RankedGroup& group) {
    const Contest& c =
        group.contest.beaten || !group.undecided_by_p99 ? group.contest : *group.undecided_by_p99;
    if (!c.beaten) return {};
    return fmt::format("; {} ahead of {}", group.contest.leaders.size() == 2 ? "both" : "all",
                       format_design_with_value(*c.beaten, c.metric));
  }

  std::string label_of_contest(const RankedGroup& group) const {
    const std::string& metric = group.contest.metric;
    if (metric == r_.metric) return label_;
    const char* why = !group.undecided_by_p99                   ? ""
                      : group.undecided_by_p99->leaders.empty() ? " (p99 is unbounded)"
                                                                : " (p99 ties)";
    return metric_label(metric) + qualifier_of_metric(r_, metric) + why;
  }

  void write_unbounded_designs(const RankedGroup& group) {
    const auto is_bounded = [&](std::size_t d) {
      return !std::isinf(r_.points[d].mean(r_.metric));
    };
    Designs unbounded = designs_disqualified_for(group, DesignFlag::none);
    const bool some_are_bounded = std::erase_if(unbounded, is_bounded) > 0;
    if (unbounded.empty()) return;
    std::string designs = "every design";
    if (std::ranges::any_of(group.order, is_bounded)) {
      const std::string list =
          format_design_list(unbounded, [&](std::size_t d) { return design_label(d); });
      designs = some_are_bounded ? list : fmt::format("the designs that remain ({})", list);
    }
    add_line(fmt::format("No winner by {}: it is unbounded for {}", label_, designs));
  }

  void write_settings_without_effect(const RankedGroup& group) {
    std::vector<std::string> settings;
    for (const std::size_t d : group.order) {
      for (const auto& entry : r_.points[d].values) {
        const auto has_it = [&](std::size_t other) {
          return std::ranges::contains(r_.points[other].values, entry);
        };
        if (entry.first != kPointName && !std::ranges::all_of(group.order, has_it))
          append_unique(settings, dotted_setting_name(entry.first));
      }
    }
    add_line("Identical results for all designs" +
             (settings.empty() ? ""
                               : fmt::format(": {} {} no effect in the model of this scenario",
                                             join_with_commas(settings),
                                             settings.size() == 1 ? "has" : "have")));
  }

  void write_slowest_recovery(std::size_t design) {
    const EventMetrics* worst = worst_event_of(r_.points[design]);
    if (worst == nullptr) return;
    append_unique(out_.metrics, kRecoveryTime);
    if (worst->recovery_s != 0) {
      return add_line(fmt::format("Its slowest recovery: {}, after \"{}\"", recovery_text(*worst),
                                  worst->name));
    }
    add_line("It needs no time to recover from any event" +
             (std::isnan(worst->worst_p99_us)
                  ? ""
                  : fmt::format("; its worst p99 is {}, after \"{}\"",
                                format_value(kP99, worst->worst_p99_us), worst->name)));
  }

  void write_winner_or_tie(const RankedGroup& group) {
    const Contest& c = group.contest;
    if (const std::string verdict = recovery_verdict(r_, names_, group); !verdict.empty()) {
      add_line("Recommended: " + verdict);
      return write_slowest_recovery(c.leaders[0]);
    }
    if (group.identical) return write_settings_without_effect(group);
    if (r_.are_all_flagged(group)) {
      const DesignFlag flag = r_.flags[group.order[0]];
      if (!do_all_miss_slo(group) && flag != DesignFlag::no_value &&
          flag != DesignFlag::no_requests && flag != DesignFlag::baseline)
        add_line("No design passes; closest: " + describe_closest_design(group));
      return;
    }
    if (c.leaders.empty()) return write_unbounded_designs(group);
    const PointRuns& first = r_.points[c.leaders[0]];
    const std::string label = label_of_contest(group);
    const std::size_t seeds = std::max(first.series(c.metric).values.size(), first.runs.size());
    const std::string more =
        fmt::format("try {}{}", wording_.seeds_option, std::max<std::size_t>(5, 4 * seeds));
    const bool one_seed = first.runs.size() == 1 &&
                          std::isnan(group.comparison_that_decided_winner().ratio.within) &&
                          c.rival && (seeds == 1 || group.tie_break);
    const std::string caveat = one_seed ? "; 1 seed, " + more : "";
    if (group.tie_break) {
      add_line(fmt::format("Best by p99, after a tie in {}: {}{}", label,
                           describe_leader_vs_runner_up(*group.tie_break), caveat));
    } else if (c.result == Contest::Result::winner) {
      add_line(fmt::format("Best by {}: {}{}", label, describe_leader_vs_runner_up(c), caveat));
    } else if (c.result == Contest::Result::tie) {
      add_line(fmt::format("Tie by {}, within {}: {}{}{}", label, describe_tie_margin(c),
                           format_designs_with_values(c.leaders, c.metric),
                           describe_beaten_design(group), caveat));
    } else if (bound_of_demand(first, c.metric) == DemandBound::lower) {
      add_line(fmt::format("No winner by {}, which overload caps in the leading design: {}", label,
                           format_designs_with_values(c.leaders, c.metric)));
    } else if (is_unconfirmed(first, c.metric)) {
      add_line(fmt::format("No winner by {}, which no run has confirmed; estimates: {}", label,
                           format_designs_with_values(c.leaders, c.metric)));
    } else {
      add_line(fmt::format("Inconclusive by {} with {}: {}{}; {}", label,
                           format_counted_noun(static_cast<double>(seeds), "seed"),
                           format_designs_with_values(c.leaders, c.metric, " or "),
                           describe_beaten_design(group), more));
    }
  }

  void write_trade_offs(const RankedGroup& group) {
    std::vector<std::string> items;
    std::map<std::size_t, std::vector<std::string>> advantages;  // by design
    for (const TradeOff& t : group.trade_offs) {
      const bool of_winner =
          group.comparison_that_decided_winner().result == Contest::Result::winner;
      const bool is_estimate = is_unconfirmed(r_.points[t.better], t.metric) ||
                               is_unconfirmed(r_.points[t.than], t.metric);
      advantages[t.better].push_back(fmt::format(
          "{} {} ({} against {}{})", r_.higher_is_better(t.metric) ? "higher" : "lower",
          (is_estimate ? "est. " : "") + metric_label(t.metric) + qualifier_of_metric(r_, t.metric),
          format_metric_mean(t.better, t.metric), format_metric_mean(t.than, t.metric),
          of_winner ? "" : " with " + design_label(t.than)));
    }
    for (const auto& [design, texts] : advantages) {
      items.push_back(fmt::format("{} has {}", design_label(design), fmt::join(texts, ", ")));
    }
    if (!items.empty()) add_line(fmt::format("Trade-off: {}", fmt::join(items, "; ")));
  }

  /// Near zero, ties use an absolute margin; see DesignRanker::negligible_metric_difference().
  std::string describe_tie_margin(const Contest& tie) const {
    const auto mean = [&](std::size_t d) { return r_.points[d].mean(tie.metric); };
    const auto [low, high] = std::ranges::minmax(tie.leaders, {}, mean);
    if (!(mean(high) - mean(low) > r_.criteria.matters * std::abs(mean(high)))) {
      return fmt::format("{:g}%", 100 * r_.criteria.matters);
    }
    return fmt::format("{:g}% of all {}", 100 * kUsualFailures,
                       tie.metric == kDataMoved ? "data" : "requests");
  }

  /// Reports the metric's range over sweep points that differ only in workload or faults.
  void write_ranking_metric_min_and_max(const RankedGroup& group) {
    Designs known = group.order;
    const auto mean = [&](std::size_t d) { return r_.points[d].mean(r_.metric); };
    std::erase_if(known, [&](std::size_t d) { return std::isnan(mean(d)); });
    if (known.empty()) return;
    const auto [low, high] = std::ranges::minmax_element(known, {}, mean);
    const std::string lowest = format_metric_mean(*low, r_.metric);
    const std::string highest = format_metric_mean(*high, r_.metric);
    if (lowest == highest)
      return add_line(fmt::format("Same {} at all points: {}", label_, lowest));
    add_line(fmt::format("Range of {}: {} ({}) to {} ({})", label_, lowest, design_label(*low),
                         highest, design_label(*high)));
  }

  void write_single_design_summary() {
    group_ = {.conditions = r_.points[0].values};
    kind_ = Kind::verdict;
    std::vector<std::string> items;
    for (const char* metric :
         {r_.criteria.closed_loop ? kGoodput : kMaxThroughput, kP99, kErrorRate}) {
      if (std::isnan(r_.points[0].mean(metric))) continue;
      items.push_back(metric_label(metric) + " " + format_metric_mean(0, metric));
    }
    if (!items.empty()) add_line(fmt::format("Summary: {}", fmt::join(items, ", ")));
    if (r_.criteria.is_timeline) write_slowest_recovery(0);
    if (!r_.criteria.objective.empty())
      append_unique(out_.metrics, slo_metric(*worst_slo_check(0).part));
    const std::string verdict = verdict_line(r_.points[0], r_.criteria.objective);
    if (!verdict.empty()) add_line(verdict);
  }

  void write_design_group_ranking(const RankedGroup& group) {
    if (r_.points.size() == 1) return write_single_design_summary();
    group_ = group;
    kind_ = Kind::caveat;
    write_disqualified_designs(group);
    kind_ = Kind::verdict;
    if (r_.metric.empty()) return;
    if (r_.conditions_only) return write_ranking_metric_min_and_max(group);
    if (is_answered_by_smallest_cluster(r_, group)) return;
    if (wording_.below_table && group.order.size() == 1) return;
    write_winner_or_tie(group);
    kind_ = Kind::trade_off;
    write_trade_offs(group);
  }

  void write_smallest_cluster(const SmallestCluster& s) {
    group_ = {.conditions = s.conditions};
    kind_ = Kind::sizing;
    const bool has_slo = !r_.criteria.objective.empty();
    const bool some_break_limits = std::ranges::any_of(r_.points, [&](const PointRuns& p) {
      return selection_matches_sweep_point(s.conditions, p.values) &&
             !describe_broken_limits(p).empty();
    });
    const std::string_view within = some_break_limits ? " within the limits" : "";
    if (s.designs.empty()) {
      if (!has_slo) add_line(fmt::format("No cluster size{} avoids saturation and errors", within));
      return;
    }
    add_line(
        fmt::format("Smallest cluster{} {}: {}", within,
                    has_slo ? "that meets the SLO" : "without saturation or errors (no SLO is set)",
                    format_design_list(s.designs, [&](std::size_t d) {
                      std::string status = has_slo ? describe_slo_status(d)
                                                   : "max CPU " + format_metric_mean(d, kMaxCpu);
                      if (has_many_errors(d))
                        status += ", but " + format_metric_mean(d, kErrorRate) + " errors";
                      return fmt::format("{} ({}{})", design_label(d), status, lack_of_headroom(d));
                    })));
  }

  /// "; tight: disk space at 94%" if any seed lacks headroom. Closed loops always saturate.
  std::string lack_of_headroom(std::size_t design) const {
    const auto demand = [](const RunRecord* run) { return run->metrics.needs().highest().demand; };
    const ResourceNeeds& needs =
        std::ranges::max(r_.points[design].runs, {}, demand)->metrics.needs();
    if (r_.criteria.closed_loop || needs.has_headroom(r_.criteria.notes.headroom)) return {};
    if (needs.highest().resource == ResourceKind::cpu) return "; tight";
    return "; tight: " + peak_resource_text(needs);
  }

  const Ranking& r_;
  const DesignNames& names_;
  const RankingWording& wording_;
  std::string label_;  ///< of the ranked metric
  RankedGroup group_;  ///< the group that is being written
  Kind kind_{};        ///< of the lines that are being written
  RankingLines out_;
};

}  // namespace

std::string recovery_verdict(const Ranking& ranking, const DesignNames& names,
                             const RankedGroup& group) {
  if (!ranking.criteria.recommends_by_recovery() || group.contest.leaders.size() != 1 ||
      group.contest.rival)
    return {};
  const auto recovers = [&](std::size_t d) {
    return std::isfinite(ranking.points[d].mean(kRecoveryTime));
  };
  const auto competes = [&](std::size_t d) { return ranking.flags[d] == DesignFlag::none; };
  const std::size_t chosen = group.contest.leaders[0];
  const auto complexity = [&](std::size_t d) {
    return ranking.criteria.notes.complexity_of(ranking.points[d].values);
  };
  const bool passes_over_one = std::ranges::any_of(group.order, [&](std::size_t d) {
    return d != chosen && competes(d) && complexity(d) <= complexity(chosen);
  });
  const auto competing = std::ranges::count_if(group.order, competes);
  return fmt::format(
      "\"{}\", the {} {}design that recovers from every event{}{}", names.name_in(group, chosen),
      competing == 1 ? "only" : "simplest", ranking.criteria.omits_designs ? "selected " : "",
      passes_over_one ? " before it ends" : "",
      std::ranges::count_if(group.order, recovers) > competing ? " and passes the other checks"
                                                               : "");
}

bool is_answered_by_smallest_cluster(const Ranking& ranking, const RankedGroup& group) {
  return group.sizes_only && !ranking.smallest.empty() && ranking.criteria.rank_by.empty();
}

RankingLines ranking_lines(const Ranking& ranking, const DesignNames& names,
                           const RankingWording& wording) {
  if (!ranking.scorecards.empty()) return scorecard_lines(ranking);
  return RankingWriter{ranking, names, wording}.write();
}

RankingSummary summarize_ranking(const Ranking& ranking, const std::string& label,
                                 std::string_view seeds_option) {
  RankingLines written = ranking_lines(ranking, DesignNames{ranking}, {label, seeds_option});
  RankingSummary summary{{}, std::move(written.metrics)};
  for (RankingLine& line : written.lines) summary.lines.push_back(std::move(line.text));
  return summary;
}

std::vector<std::string> design_outcomes(const Ranking& ranking) {
  std::vector<std::string> outcomes(ranking.points.size());
  if (ranking.metric.empty() || ranking.conditions_only) return outcomes;
  for (const RankedGroup& group : ranking.groups) {
    if (group.order.size() < 2 && ranking.scorecards.empty()) continue;
    const Contest& contest = group.comparison_that_decided_winner();
    for (const std::size_t d : group.order) {
      const bool is_unbounded = contest.leaders.empty() && ranking.flags[d] == DesignFlag::none;
      outcomes[d] = is_unbounded ? "inconclusive" : "behind";
    }
    for (const std::size_t d : contest.leaders)
      outcomes[d] = kContestResults[static_cast<std::size_t>(contest.result)];
    if (ranking.are_all_flagged(group)) outcomes[group.order.front()] = "closest";
  }
  return outcomes;
}

nlohmann::ordered_json ranking_json(const Ranking& ranking, const std::vector<std::string>& lines) {
  using OrderedJson = nlohmann::ordered_json;

  OrderedJson groups = OrderedJson::array();
  for (const RankedGroup& g : ranking.groups) {
    const Contest& c = g.comparison_that_decided_winner();
    groups.push_back({{"order", g.order},
                      {"result", kContestResults[static_cast<std::size_t>(c.result)]},
                      {"decided_by", c.metric},
                      {"leaders", c.leaders}});
  }
  OrderedJson flags = OrderedJson::array();
  for (const DesignFlag flag : ranking.flags) flags.push_back(disqualification_label(flag));
  OrderedJson json{{"metric", ranking.metric},
                   {"higher_is_better", ranking.higher_is_better(ranking.metric)},
                   {"groups", std::move(groups)},
                   {"flags", std::move(flags)},
                   {"summary", lines}};
  if (ranking.criteria.objective.empty()) return json;
  for (const PointRuns& point : ranking.points) {
    json["meets_slo"].push_back(meets_slo(ranking.criteria.objective, point));
  }
  return json;
}

}  // namespace shardsim
