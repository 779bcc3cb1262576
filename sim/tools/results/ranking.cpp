#include "sim/tools/results/ranking.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <limits>
#include <numeric>

#include "sim/config/json_value.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/metrics/event_metrics.h"
#include "sim/tools/results/broken_limits.h"
#include "sim/tools/results/design_names.h"
#include "sim/tools/results/harms.h"
#include "sim/tools/results/judged_runs.h"
#include "sim/tools/results/metric_labels.h"
#include "sim/tools/results/ranking_metric.h"
#include "sim/tools/results/shown_metric.h"
#include "sim/tools/results/slo.h"
#include "sim/tools/results/sweep_points.h"

namespace shardsim {

namespace {

using Designs = std::vector<std::size_t>;
using SettingTest = std::function<bool(std::string_view)>;

constexpr const char* kLargestPartitionBytes = "/metrics/table/largest_partition_bytes";
/// A partition below this size is no disadvantage in any database.
constexpr double kHarmlessPartitionBytes = 10e6;

std::vector<std::string> background_backlog_metric_names() {
  std::vector<std::string> all;
  for (const MetricName& m : background_work_metrics()) {
    if (m.background == Background::backlog) all.push_back(m.pointer);
  }
  return all;
}

/// How the better of two designs relates to the other one.
enum class Lead : std::uint8_t { clear, tie, settled_tie, uncertain };

/// Whether a design still misses when the next event begins, which may be the end of this one.
bool outlasts_an_event(const PointRuns& design) {
  const auto outlasts = [](const EventMetrics& event, const EventMetrics& next) {
    constexpr double kRounding = 1e-6;
    return event.at_s + event.recovery_s > next.at_s - kRounding;
  };
  return std::ranges::any_of(design.runs, [&](const RunRecord* run) {
    const RunEvents* own = run->metrics.events();
    return own != nullptr && std::ranges::adjacent_find(own->events, outlasts) != own->events.end();
  });
}

class DesignRanker {
 public:
  explicit DesignRanker(Ranking& ranking) : r_(ranking), all_(r_.points.size()) {
    std::iota(all_.begin(), all_.end(), std::size_t{0});
  }

  void rank() {
    const bool has_challenges = !r_.scorecards.empty();
    r_.metric = has_challenges && r_.criteria.rank_by.empty()
                    ? kChallengePeak
                    : choose_ranking_metric(r_.points, r_.criteria);

    for (const PointRuns& point : r_.points) {
      r_.harms.push_back(harms_of(point, harms_));
      r_.broken_limits.push_back(describe_broken_limits(point));
    }
    r_.flags.resize(all_.size());
    const std::string own_errors =
        operation_error_rate(operation_of_metric(column_metric(r_.metric)));
    if (all_have_metric(all_, own_errors)) r_.error_metric = own_errors;
    if (has_challenges) {
      for (const Scorecard& card : r_.scorecards) add_groups_of_scorecard(card);
    } else {
      for (const std::size_t d : all_)
        r_.judgments.push_back(judge_runs(r_.points[d], r_.criteria.objective));
      for (const auto& [conditions, designs] : group_designs_by_workload_and_hardware())
        r_.groups.push_back(rank_designs_in_group(conditions, designs));
    }
    r_.ranks.resize(all_.size());
    for (const RankedGroup& g : r_.groups) assign_ranks(g);
    for (const Scorecard& card : r_.scorecards) {
      if (card.result != Scorecard::Result::by_metric) assign_ranks(card);
    }
    Designs firsts;
    for (const RankedGroup& g : r_.groups) firsts.push_back(g.order.front());
    r_.best = sorted_by_flag_and_metric(std::move(firsts)).front();
    if (has_challenges) return;
    // Closed-loop clients saturate a cluster of any size, so only an SLO can make one sufficient.
    if (r_.criteria.closed_loop && r_.criteria.objective.empty()) return;
    for (const auto& [conditions, designs] : group_designs_by_settings(is_condition_)) {
      find_smallest_sufficient_cluster(conditions, designs);
    }
  }

 private:
  using Groups = std::vector<std::pair<Selection, Designs>>;

  double mean(std::size_t design, const std::string& metric) const {
    return r_.points[design].mean(metric);
  }

  bool all_have_metric(const Designs& designs, const std::string& metric) const {
    return std::ranges::none_of(designs,
                                [&](std::size_t d) { return std::isnan(mean(d, metric)); });
  }

  bool designs_differ_outside_settings(const Designs& designs,
                                       const SettingTest& is_ignored_setting) const {
    const auto others = [&](std::size_t d) {
      Selection values = r_.points[d].values;
      std::erase_if(values, [&](const auto& v) {
        return v.first == kPointName || is_ignored_setting(v.first);
      });
      return values;
    };
    const Selection first = others(designs.front());
    return std::ranges::any_of(designs, [&](std::size_t d) { return others(d) != first; });
  }

  Groups group_designs_by_settings(const SettingTest& test) const {
    Groups groups;
    std::map<Selection, std::size_t> index;
    for (const std::size_t d : all_) {
      Selection values = r_.points[d].values;
      std::erase_if(values, [&](const auto& v) { return !test(v.first); });
      const auto [at, is_new] = index.emplace(values, groups.size());
      if (is_new) groups.emplace_back(std::move(values), Designs{});
      groups[at->second].second.push_back(d);
    }
    return groups;
  }

  /// Designs are never compared across conditions, and across hardware only if a split by hardware
  /// would leave a design alone.
  Groups group_designs_by_workload_and_hardware() {
    const auto compares = [](const auto& group) { return group.second.size() > 1; };
    Groups groups = group_designs_by_settings([this](std::string_view s) {
      return is_condition_(s) || r_.criteria.roles.find(s) == SettingRole::hardware;
    });
    if (std::ranges::all_of(groups, compares)) return groups;
    groups = group_designs_by_settings(is_condition_);
    if (std::ranges::any_of(groups, compares)) return groups;
    // A config that names its points declares them to be designs, unless only conditions vary.
    const bool named = selected_value(r_.points[0].values, kPointName) != nullptr;
    r_.conditions_only = !named || !designs_differ_outside_settings(all_, is_condition_);
    return {{{}, all_}};
  }

  /// Differences below this never matter: 0.1 percentage points of a share, and a backlog of 0.1%
  /// of the requests.
  double negligible_metric_difference(const std::string& metric, std::size_t design) const {
    if (std::ranges::contains(backlogs_, metric)) {
      return kUsualFailures * mean(design, kOfferedRequests);
    }
    const bool share = is_error_rate(metric) || metric == kStaleReads || metric == kDataMoved;
    return share ? kUsualFailures : 0;
  }

  /// `a` must have the better mean. The leader is tested against each other design at the full
  /// significance level, which needs no correction for having picked it (Hung and Fithian, Annals
  /// of Statistics, 2019). With one run per design, the measured difference decides.
  Lead test_lead_significance(const Series& a, const Series& b, double negligible) const {
    const double x = mean_of(a, 1).value;
    const double y = mean_of(b, 1).value;
    if (x == y && std::isinf(x)) return Lead::settled_tie;
    const double margin =
        std::max(r_.criteria.matters * std::max(std::abs(x), std::abs(y)), negligible);
    const bool once = a.values.size() < 2 && b.values.size() < 2;
    const double gap = std::abs(x - y);
    if (gap > margin || std::isinf(gap)) {
      return once || p_value(a, b) <= r_.alpha ? Lead::clear : Lead::uncertain;
    }
    const double half_width = once ? 0 : difference_of(a, b, r_.alpha).within;
    if (gap + half_width <= margin) return Lead::settled_tie;
    return half_width <= margin ? Lead::tie : Lead::uncertain;
  }

  Lead test_lead_significance(std::size_t best, std::size_t other,
                              const std::string& metric) const {
    return test_lead_significance(r_.points[best].series(metric), r_.points[other].series(metric),
                                  negligible_metric_difference(metric, best));
  }

  /// Whether two designs differ in a metric of which each has a single value. Another seed could
  /// widen that gap to any size. A search ties at its own tolerance, whatever the seeds.
  bool differ_under_one_seed(std::size_t a, std::size_t b, const std::string& metric) const {
    const auto has_one_value = [&](std::size_t d) {
      return !r_.points[d].runs[0]->is_at_limit && r_.points[d].series(metric).values.size() < 2;
    };
    return has_one_value(a) && has_one_value(b) &&
           std::abs(mean(a, metric) - mean(b, metric)) > negligible_metric_difference(metric, a);
  }

  /// Whether `later`, which does not come before `first` in the group's order, has its rank.
  bool shares_rank(const RankedGroup& g, std::size_t first, std::size_t later) const {
    if (std::ranges::contains(g.finalists, first)) return std::ranges::contains(g.finalists, later);
    const std::string& metric = g.contest.metric;
    if (r_.flags[first] != r_.flags[later]) return false;
    if (!all_have_metric({first, later}, metric))
      return std::isnan(mean(first, metric)) && std::isnan(mean(later, metric));
    return test_lead_significance(first, later, metric) != Lead::clear;
  }

  void assign_ranks(const RankedGroup& g) {
    if (r_.metric.empty() || r_.conditions_only) return;
    for (Designs left = g.order; !left.empty();) {
      const std::size_t first = left.front();
      const std::size_t rank = g.order.size() - left.size() + 1;
      std::erase_if(left, [&](std::size_t d) {
        if (d == first || shares_rank(g, first, d)) r_.ranks[d] = rank;
        return r_.ranks[d] == rank;
      });
    }
  }

  /// All cells of a design have its place. Behind a recommendation, those that fail share one.
  void assign_ranks(const Scorecard& card) {
    std::size_t place = 0;
    std::size_t rank_of_failing = 0;
    for (const std::size_t index : card.order) {
      const ScoredDesign& design = card.designs[index];
      ++place;
      const bool is_out = card.recommends() && !design.holds;
      if (is_out && rank_of_failing == 0) rank_of_failing = place;
      for (const ScorecardCell& cell : design.cells) {
        if (cell.point) r_.ranks[*cell.point] = is_out ? rank_of_failing : place;
      }
    }
  }

  Designs sorted_by(Designs designs, const std::string& metric) const {
    const double sign = r_.higher_is_better(metric) ? -1 : 1;
    std::vector<std::pair<double, std::size_t>> keyed;
    for (const std::size_t d : designs) {
      const double value = mean(d, metric);
      keyed.emplace_back(std::isnan(value) ? HUGE_VAL : sign * value, d);
    }
    std::ranges::sort(keyed);
    for (std::size_t i = 0; i < keyed.size(); ++i) designs[i] = keyed[i].second;
    return designs;
  }

  Designs sorted_by_flag_and_metric(Designs designs) const {
    designs = sorted_by(std::move(designs), r_.metric);
    std::ranges::stable_sort(designs, {}, [&](std::size_t d) {
      // A design for which a search found nothing is not even the closest.
      const bool has_no_result =
          r_.points[d].runs[0]->is_at_limit && std::isnan(mean(d, r_.metric));
      return std::pair{has_no_result, disqualification_order(r_.flags[d])};
    });
    return designs;
  }

  /// The best design that is significantly worse than every leader. `order` is sorted by mean, best
  /// first. A leader with a wide confidence interval can come late in it, so the search starts
  /// after the last leader.
  std::optional<std::size_t> best_design_behind_all_leaders(const Contest& c,
                                                            const Designs& order) const {
    const auto after_leaders = std::next(std::ranges::find(order, c.leaders.back()));
    const auto found = std::find_if(after_leaders, order.end(), [&](std::size_t d) {
      return std::ranges::all_of(c.leaders, [&](std::size_t leader) {
        return test_lead_significance(leader, d, c.metric) == Lead::clear;
      });
    });
    return found == order.end() ? std::nullopt : std::optional{*found};
  }

  Contest compare_by_metric(const Designs& designs, const std::string& metric) const {
    Contest c{.metric = metric, .settled = true};
    const Designs order = sorted_by(designs, metric);
    if (order.empty() || !std::isfinite(mean(order[0], metric))) return c;
    c.result = Contest::Result::winner;
    c.leaders = {order[0]};
    for (const std::size_t d : std::span{order}.subspan(1)) {
      Lead l = test_lead_significance(order[0], d, metric);
      if (!c.rival) c.rival = d;
      if (l == Lead::clear) continue;
      if (differ_under_one_seed(order[0], d, metric)) l = Lead::uncertain;
      c.leaders.push_back(d);
      c.settled = c.settled && l == Lead::settled_tie;
      if (c.result == Contest::Result::inconclusive) continue;
      c.result = l == Lead::uncertain ? Contest::Result::inconclusive : Contest::Result::tie;
      if (l == Lead::uncertain) c.rival = d;
    }
    c.beaten = best_design_behind_all_leaders(c, order);
    // An estimate and a capped demand are optimistic: they can put a design behind, but not ahead.
    const PointRuns& leader = r_.points[order[0]];
    if (c.rival &&
        (is_unconfirmed(leader, metric) || bound_of_demand(leader, metric) == DemandBound::lower)) {
      c.result = Contest::Result::inconclusive;
      if (c.leaders.size() == 1) c.leaders.push_back(*c.rival);
      c.beaten.reset();
      c.settled = true;
    }
    if (c.rival) {
      Series a = r_.points[order[0]].series(metric);
      a.batches.clear();  // they say nothing about other seeds
      c.ratio = ratio_of(a, r_.points[*c.rival].series(metric), r_.alpha);
    }
    return c;
  }

  /// The designs with "clearly more" of a harm than the design with the least: significantly more
  /// on average, or more in every run than that design has in any.
  Designs designs_with_more_of(const std::string& harm, bool is_count, Designs designs) const {
    std::erase_if(designs, [&](std::size_t d) { return std::isnan(mean(d, harm)); });
    if (designs.empty()) return {};
    const auto series = [&](std::size_t d) {
      return comparable_harm_series(r_.points[d], harm, is_count);
    };
    const std::size_t best =
        std::ranges::min(designs, {}, [&](std::size_t d) { return mean_of(series(d), 1).value; });
    const Series least = series(best);
    const double tolerated = (1 + r_.criteria.matters) * std::ranges::max(least.values) +
                             (is_count ? 0 : kUsualFailures);
    std::erase_if(designs, [&](std::size_t d) {
      if (d == best) return true;
      const Series own = series(d);
      const Lead l = test_lead_significance(least, own, negligible_metric_difference(harm, best));
      return l == Lead::uncertain ? std::ranges::min(own.values) <= tolerated : l != Lead::clear;
    });
    return designs;
  }

  bool fails(std::size_t design, DesignCheck check) const {
    return r_.judgments[design].failure_of(check) != nullptr;
  }
  bool grows(std::size_t design) const {
    return fails(design, DesignCheck::overload) || fails(design, DesignCheck::backlog);
  }

  std::vector<std::string> operation_error_rates(std::size_t design) const {
    std::vector<std::string> metrics;
    for (const auto& [metric, value] : r_.points[design].runs[0]->metrics.numbers()) {
      if (metric != kErrorRate && is_error_rate(metric)) metrics.push_back(metric);
    }
    return metrics;
  }

  /// Only simulated runs count: equal latencies show that the designs served each request alike,
  /// whereas equal results of a study or a search may be a coincidence.
  bool have_identical_results(const Designs& designs) const {
    if (designs.size() < 2 || !all_have_metric(designs, kGoodput) ||
        !all_have_metric(designs, kP99))
      return false;
    // A sweep keeps all metrics only of its first run, so compare those that every run keeps.
    std::vector<std::string> metrics =
        main_metrics(r_.points[designs[0]].runs[0]->metrics.numbers());
    std::erase_if(metrics, [](const std::string& m) { return operation_of_metric(m).empty(); });
    for (const auto& more :
         {ranking_metrics(), limit_metrics(), harm_metrics(), r_.criteria.shown}) {
      metrics.insert(metrics.end(), more.begin(), more.end());
    }
    for (const MetricName& m : background_work_metrics()) metrics.push_back(m.pointer);
    for (const Expectation& part : r_.criteria.objective) metrics.push_back(slo_metric(part));
    metrics.insert(metrics.end(), {r_.metric, kMeanStoredBytes, kMaxCpu, kMaxCoreUtilization,
                                   kMaxLockUtilization});
    const auto same = [](double a, double b) { return a == b || (std::isnan(a) && std::isnan(b)); };
    return std::ranges::all_of(metrics, [&](const std::string& metric) {
      const std::vector<double> first = r_.points[designs[0]].series(metric).values;
      return std::ranges::all_of(designs, [&](std::size_t d) {
        return std::ranges::equal(r_.points[d].series(metric).values, first, same);
      });
    });
  }

  Designs remove_disqualified_designs(Designs designs) {
    const auto flag = [&](DesignFlag why, const auto& applies) {
      std::erase_if(designs, [&](std::size_t d) {
        if (applies(d)) r_.flags[d] = why;
        return r_.flags[d] == why;
      });
    };
    const Selection& baseline = r_.criteria.baseline;
    flag(DesignFlag::baseline, [&](std::size_t d) {
      return !baseline.empty() && selection_matches_sweep_point(baseline, r_.points[d].values);
    });
    flag(DesignFlag::no_requests,
         [&](std::size_t d) { return r_.points[d].measured_no_request(); });
    flag(DesignFlag::breaks_limit, [&](std::size_t d) { return fails(d, DesignCheck::limit); });
    // If the product refuses calls under every plan, those with about the fewest still compete.
    constexpr double kRefusedShareMargin = 0.01;
    double fewest_refused = 1;
    for (const std::size_t d : designs)
      fewest_refused = std::fmin(fewest_refused, refused_share(r_.points[d]));
    flag(DesignFlag::refused_calls, [&](std::size_t d) {
      return fails(d, DesignCheck::refused) &&
             (fewest_refused == 0 ||
              refused_share(r_.points[d]) > fewest_refused + kRefusedShareMargin);
    });
    const auto flag_more_of = [&](DesignFlag why, DesignCheck check, const std::string& harm,
                                  bool is_count) {
      if (r_.conditions_only || r_.metric == harm) return;
      const Designs worse = designs_with_more_of(harm, is_count, designs);
      flag(why, [&](std::size_t d) { return fails(d, check) && std::ranges::contains(worse, d); });
    };
    // Losses come before the SLO, which a design could otherwise meet by discarding its writes.
    for (const Harm& harm : harms_) {
      if (harm.kind == HarmKind::data_loss)
        flag_more_of(DesignFlag::loses_data, DesignCheck::data_loss, harm.metric, harm.is_count);
    }
    flag(DesignFlag::misses_slo, [&](std::size_t d) {
      return std::ranges::any_of(r_.judgments[d].bounds, [&](const MeasuredBound& bound) {
        const bool is_of_requests = bound.metric.starts_with("/metrics/requests/") ||
                                    !operation_of_metric(bound.metric).empty();
        return !bound.is_met() && !(is_by_recovery_ && is_of_requests);
      });
    });
    if (is_by_recovery_) {
      flag(DesignFlag::never_recovers,
           [&](std::size_t d) { return std::isinf(mean(d, kRecoveryTime)); });
    } else {
      flag_more_of(DesignFlag::more_errors, DesignCheck::errors, r_.error_metric, false);
      // Healthy time dilutes the errors that these designs have after an event.
      const auto has_errors = [&](std::size_t d) { return fails(d, DesignCheck::errors); };
      if (!r_.conditions_only && !std::ranges::all_of(designs, has_errors)) {
        flag(DesignFlag::more_errors, [&](std::size_t d) {
          return has_errors(d) && errors_only_after_event(r_.points[d], r_.criteria.objective);
        });
      }
    }
    for (const std::size_t d : is_by_recovery_ ? Designs{} : designs) {
      for (const FailedCheck& failed : r_.judgments[d].failed) {
        if (failed.operation.empty() || r_.error_metric != kErrorRate) continue;
        flag_more_of(DesignFlag::operation_fails, DesignCheck::errors,
                     operation_error_rate(escape_pointer_segment(failed.operation)), false);
      }
    }
    // Max throughput says by itself how far an overloaded design is behind.
    const auto is_overloaded = std::bind_front(&DesignRanker::grows, this);
    if (!r_.conditions_only && r_.metric != kMaxThroughput && !is_by_recovery_ &&
        !std::ranges::all_of(designs, is_overloaded))
      flag(DesignFlag::overloaded, is_overloaded);
    const auto has_failed_migration = [&](std::size_t d) {
      return fails(d, DesignCheck::data_moved) || fails(d, DesignCheck::stalled_migration);
    };
    if (!r_.conditions_only && r_.metric != kDataMoved &&
        !std::ranges::all_of(designs, has_failed_migration))
      flag(DesignFlag::migration_fails, has_failed_migration);
    if (!r_.metric.empty()) {
      flag(DesignFlag::no_value, [&](std::size_t d) { return !all_have_metric({d}, r_.metric); });
    }
    return designs;
  }

  /// Of designs that are all flagged, those that come closest to passing, the closest first.
  Designs closest_designs(Designs designs) const {
    const DesignFlag mildest = r_.flags[designs.front()];
    std::erase_if(designs, [&](std::size_t d) { return r_.flags[d] != mildest; });
    const auto drop_more_of = [&](const std::string& harm, bool is_count) {
      for (const std::size_t d : designs_with_more_of(harm, is_count, designs))
        std::erase(designs, d);
    };
    const auto keep_lowest = [&](const auto& excess) {
      std::ranges::stable_sort(designs, {}, excess);
      const double lowest = excess(designs.front());
      std::erase_if(designs,
                    [&](std::size_t d) { return (1 - r_.criteria.matters) * excess(d) > lowest; });
    };
    const auto keep_leaders = [&](const std::string& metric) {
      const Designs leaders = compare_by_metric(designs, metric).leaders;
      if (leaders.empty()) return;
      std::erase_if(designs, [&](std::size_t d) { return !std::ranges::contains(leaders, d); });
    };
    const auto slo_excess = [&](std::size_t d) {
      const std::vector<SloCheck> checks = check_slo(r_.criteria.objective, r_.points[d]);
      return checks.empty() ? 1 : std::max(checks.front().usage, 1.0);
    };
    for (const Harm& harm : harms_) {
      if (harm.kind == HarmKind::data_loss) drop_more_of(harm.metric, harm.is_count);
    }
    drop_more_of(r_.error_metric, false);
    keep_lowest([&](std::size_t d) { return worst_limit_excess(r_.points[d]); });
    keep_lowest(slo_excess);
    if (slo_excess(designs.front()) == 1) keep_leaders(r_.metric);
    keep_leaders(kP99);
    return designs;
  }

  /// Replaces a contest by p99 if the group's events do not raise p99, or if it names no winner.
  /// Events that fail 1% of the requests leave every p99 unbounded.
  void compare_beyond_p99(RankedGroup& g, const Designs& candidates) const {
    const bool is_raised = std::ranges::any_of(
        g.order, [&](std::size_t d) { return do_events_raise_p99(r_.points[d], r_.criteria); });
    const bool is_tie = g.contest.result == Contest::Result::tie;
    if (is_raised && !is_tie && !g.contest.leaders.empty()) return;
    const Designs& left = is_raised && is_tie ? g.contest.leaders : candidates;
    const std::string metric = is_raised && left.size() == 1 ? r_.error_metric : kMaxThroughput;
    if (left.empty() || !all_have_metric(left, metric)) return;
    const Designs sorted = sorted_by(left, metric);
    std::ranges::stable_sort(g.order, {},
                             [&](std::size_t d) { return std::ranges::find(sorted, d); });
    if (is_raised) g.undecided_by_p99 = g.contest;
    g.contest = compare_by_metric(sorted, metric);
  }

  /// Sets the group's contests and finalists.
  void compare_candidates(RankedGroup& g, const Designs& candidates) const {
    g.contest = compare_by_metric(candidates, r_.metric);
    if (is_by_events_) compare_beyond_p99(g, candidates);
    g.identical = have_identical_results(g.order);
    if (g.identical && g.contest.leaders.size() > 1) {
      g.contest.result = Contest::Result::tie;
      g.contest.settled = true;
    }
    if (!g.contest.leaders.empty()) g.finalists = g.contest.leaders;
    if (g.contest.result != Contest::Result::tie || g.contest.metric == kP99 ||
        !all_have_metric(g.finalists, kP99))
      return;
    Contest c = compare_by_metric(g.finalists, kP99);
    if (!c.leaders.empty()) g.finalists = sorted_by(c.leaders, g.contest.metric);
    if (c.result == Contest::Result::winner) g.tie_break = std::move(c);
  }

  static void put_first_finalist_first(RankedGroup& g) {
    const auto first = std::ranges::find(g.order, g.finalists.front());
    std::rotate(g.order.begin(), first, first + 1);
  }

  /// A design that recovers only because an event ends comes after those that cope with it.
  Designs simplest_that_recover(Designs designs) const {
    const auto place = [this](std::size_t d) {
      return std::pair{outlasts_an_event(r_.points[d]),
                       r_.criteria.notes.complexity_of(r_.points[d].values)};
    };
    if (designs.empty()) return designs;
    const auto first = place(std::ranges::min(designs, {}, place));
    std::erase_if(designs, [&](std::size_t d) { return place(d) > first; });
    return designs;
  }

  RankedGroup rank_designs_in_group(Selection conditions, const Designs& designs) {
    const Designs candidates = remove_disqualified_designs(designs);
    RankedGroup g{.conditions = std::move(conditions), .order = sorted_by_flag_and_metric(designs)};
    g.sizes_only =
        !r_.criteria.cores.empty() && !designs_differ_outside_settings(designs, &is_cluster_size);
    g.finalists = candidates.empty() ? closest_designs(g.order) : Designs{g.order.front()};
    const bool compete = !r_.metric.empty() && !r_.conditions_only;
    if (compete)
      compare_candidates(g, is_by_recovery_ ? simplest_that_recover(candidates) : candidates);
    put_first_finalist_first(g);
    if (compete && !candidates.empty()) find_trade_offs(g, candidates);
    return g;
  }

  /// Flags the designs of a scorecard in one challenge, and lists them in its order.
  RankedGroup flagged_group_of_challenge(const Scorecard& card, std::size_t challenge) {
    RankedGroup g{.conditions = card.conditions, .contest = {.metric = r_.metric, .settled = true}};
    g.conditions.emplace_back(kChallengeName,
                              compact_json_text(JsonValue::of_string(card.challenges[challenge])));
    for (const std::size_t index : card.order) {
      const ScoredDesign& design = card.designs[index];
      const std::optional<std::size_t> point = design.cells[challenge].point;
      if (!point) continue;
      g.order.push_back(*point);
      r_.flags[*point] = design.is_baseline                    ? DesignFlag::baseline
                         : !design.holds                       ? DesignFlag::fails_challenge
                         : std::isnan(mean(*point, r_.metric)) ? DesignFlag::no_value
                                                               : DesignFlag::none;
    }
    return g;
  }

  void add_groups_of_scorecard(const Scorecard& card) {
    for (std::size_t challenge = 0; challenge < card.challenges.size(); ++challenge) {
      RankedGroup g = flagged_group_of_challenge(card, challenge);
      if (g.order.empty()) continue;
      g.finalists = {g.order.front()};
      if (card.recommends()) {
        g.contest.result = Contest::Result::winner;
        g.contest.leaders = g.finalists;
      } else if (card.result == Scorecard::Result::by_metric) {
        Designs candidates = g.order = sorted_by_flag_and_metric(g.order);
        std::erase_if(candidates, [&](std::size_t d) { return r_.flags[d] != DesignFlag::none; });
        compare_candidates(g, candidates);
        put_first_finalist_first(g);
      }
      r_.groups.push_back(std::move(g));
    }
  }

  void find_trade_offs(RankedGroup& group, const Designs& candidates) const {
    const Designs& best = group.comparison_that_decided_winner().leaders;
    const Designs& leaders = best.empty() ? candidates : best;
    const bool by_operation = r_.error_metric != kErrorRate;
    const bool saturation = all_have_metric(candidates, kMaxThroughput);
    for (const std::string& metric : ranking_metrics()) {
      const bool same = metric == group.contest.metric || (metric == kGoodput && saturation) ||
                        (metric == kImbalance && (r_.metric.ends_with("/node/max_over_mean") ||
                                                  group.contest.metric == kDemandImbalance));
      if (same || (by_operation && metric == kErrorRate)) continue;
      if (const auto t = find_trade_off(displayed_metric(r_.points, metric), candidates, leaders))
        group.trade_offs.push_back(*t);
    }
    if (!by_operation) return;
    // A design that protects the ranked operation at the expense of others, as a rate limit does,
    // is also compared with the designs that it beat by errors.
    Designs rivals = group.order;
    std::erase_if(rivals, [&](std::size_t d) {
      return r_.flags[d] != DesignFlag::none && r_.flags[d] != DesignFlag::more_errors;
    });
    for (const std::string& metric : operation_error_rates(leaders[0])) {
      if (metric == r_.error_metric) continue;
      if (const auto t = find_trade_off(metric, rivals, leaders)) group.trade_offs.push_back(*t);
    }
  }

  /// The best of `rivals` in a metric, if it is clearly better than one of the `leaders`.
  std::optional<TradeOff> find_trade_off(const std::string& metric, Designs rivals,
                                         Designs leaders) const {
    // One design with a planner makes p99 the metric, which must not hide a lead among the others.
    if (metric == kMaxThroughput && r_.criteria.rank_by.empty()) {
      for (Designs* designs : {&rivals, &leaders})
        std::erase_if(*designs, [&](std::size_t d) { return std::isnan(mean(d, metric)); });
    }
    if (leaders.empty() || !all_have_metric(rivals, metric)) return {};
    const std::size_t better = sorted_by(rivals, metric).front();
    const std::size_t than = sorted_by(leaders, metric).back();
    if (metric == kLargestPartitionBytes && mean(than, metric) < kHarmlessPartitionBytes) return {};
    // A metric measured under only one of several seeds cannot show a significant trade-off.
    const std::size_t seeds = r_.points[leaders[0]].runs.size();
    if (better == than || (seeds > 1 && r_.points[than].series(metric).values.size() < 2))
      return {};
    if (test_lead_significance(better, than, metric) != Lead::clear) return {};
    return TradeOff{metric, better, than};
  }

  bool is_cluster_large_enough(std::size_t design) const {
    if (fails(design, DesignCheck::limit) || r_.flags[design] == DesignFlag::loses_data)
      return false;
    if (!r_.criteria.objective.empty()) return !fails(design, DesignCheck::bound);
    return !fails(design, DesignCheck::errors) && !grows(design);
  }

  void find_smallest_sufficient_cluster(const Selection& conditions, const Designs& designs) {
    std::map<double, Designs> by_size;
    for (const std::size_t d : designs) {
      const auto cores = r_.criteria.cores.find(r_.points[d].values);
      if (cores != r_.criteria.cores.end()) by_size[cores->second].push_back(d);
    }
    if (by_size.size() < 2) return;
    SmallestCluster& smallest = r_.smallest.emplace_back(SmallestCluster{conditions});
    for (auto& [cores, same_size] : by_size) {
      std::erase_if(same_size, [&](std::size_t d) { return !is_cluster_large_enough(d); });
      if (same_size.empty()) continue;
      smallest.designs = sorted_by(same_size, r_.metric);
      return;
    }
  }

  Ranking& r_;
  Designs all_;
  const bool is_by_recovery_{r_.criteria.recommends_by_recovery()};
  const bool is_by_events_{is_ranked_by_effect_of_events(r_.points, r_.criteria)};
  const std::vector<Harm> harms_{harms()};
  const std::vector<std::string> backlogs_{background_backlog_metric_names()};
  const SettingTest is_condition_{
      [this](std::string_view s) { return r_.criteria.is_condition(s); }};
};

}  // namespace

std::string_view disqualification_label(DesignFlag flag) {
  constexpr std::array<std::string_view, 14> kFlagTexts{"",
                                                        "no value",
                                                        "more errors",
                                                        "misses SLO",
                                                        "baseline",
                                                        "breaks limit",
                                                        "refused calls",
                                                        "loses data",
                                                        "fails challenge",
                                                        "operation fails",
                                                        "overloaded",
                                                        "no requests",
                                                        "migration fails",
                                                        "no recovery"};
  return kFlagTexts[static_cast<std::size_t>(flag)];
}

int disqualification_order(DesignFlag flag) {
  if (flag == DesignFlag::operation_fails || flag == DesignFlag::overloaded ||
      flag == DesignFlag::migration_fails)
    flag = DesignFlag::no_value;
  return flag == DesignFlag::baseline ? std::numeric_limits<int>::max() : static_cast<int>(flag);
}

bool RankingCriteria::is_condition(std::string_view setting) const {
  return roles.is_condition(setting);
}

bool is_cluster_size(std::string_view setting) {
  return setting == "/cluster/nodes" || setting == "/cluster/shards" ||
         setting == "/cluster/node/servers";
}

std::vector<std::string> ranking_metrics() {
  std::vector<std::string> all{kMaxThroughput, kGoodput,   kP99,        kErrorRate,
                               kImbalance,     kDataMoved, kStaleReads, kLargestPartitionBytes,
                               kRouterCores};
  std::ranges::copy(background_backlog_metric_names(), std::back_inserter(all));
  return all;
}

bool Ranking::higher_is_better(const std::string& of_metric) const {
  const bool chosen = of_metric == criteria.rank_by && criteria.higher_is_better;
  return chosen ? *criteria.higher_is_better : more_is_better(of_metric);
}

std::vector<std::size_t> Ranking::undecided_designs() const {
  Designs undecided;
  for (std::size_t design = 0; design < points.size(); ++design) {
    const auto is_open = [&](const Expectation& part) {
      const Estimate e = mean_of(points[design].series(slo_metric(part)), alpha);
      return std::abs(e.value - part.at_most.value_or(part.at_least.value_or(0))) < e.within;
    };
    if (std::ranges::any_of(criteria.objective, is_open)) undecided.push_back(design);
  }
  for (const RankedGroup& group : groups) {
    if (group.contest.settled) continue;
    for (const std::size_t design : group.contest.leaders) {
      if (!std::ranges::contains(undecided, design)) undecided.push_back(design);
    }
  }
  return undecided;
}

Ranking rank_designs(std::span<const RunRecord> runs, const RankingCriteria& criteria,
                     double alpha) {
  Ranking ranking{.criteria = criteria, .alpha = alpha, .points = group_by_point(runs)};
  if (ranking.points.empty()) return ranking;
  if (std::ranges::any_of(
          runs, [](const RunRecord& run) { return run.metrics.challenge() != nullptr; })) {
    std::vector<Selection> points;
    for (const RunRecord& run : runs) points.push_back(run.point);
    ranking.scorecards = scorecards_of(
        runs, ranking.points,
        {.notes = criteria.notes,
         .condition_settings = scorecard_condition_settings(std::move(points), criteria),
         .baseline = criteria.baseline,
         .unswept_challenge = criteria.unswept_challenge,
         .ranks_by_metric = !criteria.rank_by.empty()});
  }
  DesignRanker{ranking}.rank();
  return ranking;
}

// What a design's name stands for is part of it, except a retention: that changes the records.
std::vector<std::string> scorecard_condition_settings(std::vector<Selection> points,
                                                      const RankingCriteria& criteria) {
  for (Selection& point : points) point = without_challenge(point);
  std::vector<std::string> settings = distinguishing_settings(points);
  std::erase_if(settings, [&](const std::string& setting) {
    if (setting == kPointName) return true;
    if (criteria.is_condition(setting) || is_cluster_size(setting)) return false;
    // Hardware that only some points have, such as caches, is part of their design.
    return criteria.roles.find(setting) != SettingRole::hardware ||
           std::ranges::any_of(points, [&](const Selection& point) {
             return selected_value(point, setting) == nullptr;
           });
  });
  for (const Selection& point : points) {
    for (const auto& [setting, value] : point) {
      if (setting.ends_with("/retention")) append_unique(settings, setting);
    }
  }
  return settings;
}

std::vector<std::string> operations_by_frequency(const Ranking& ranking) {
  std::vector<std::pair<double, std::string>> counted;
  for (const PointRuns& point : ranking.points) {
    for (const auto& [metric, value] : point.runs[0]->metrics.numbers()) {
      const std::string name = operation_of_metric(metric);
      const std::string path = "/metrics/ops/" + name;
      if (name.empty() || metric != path + "/offered" || !(value > 0)) continue;
      if (!std::ranges::contains(counted, path, &std::pair<double, std::string>::second))
        counted.emplace_back(-value, path);
    }
  }
  std::ranges::sort(counted);
  std::vector<std::string> paths;
  for (auto& entry : counted) paths.push_back(std::move(entry.second));
  return paths;
}

}  // namespace shardsim
