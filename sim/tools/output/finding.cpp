#include "sim/tools/output/finding.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <vector>

#include "sim/config/json_value.h"
#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/tools/output/ranking_summary.h"
#include "sim/tools/results/metric_labels.h"
#include "sim/tools/results/ranking_metric.h"

namespace shardsim {

namespace {

using Groups = std::vector<const RankedGroup*>;

constexpr std::size_t kMaxNamedDesigns = 3;

/// The groups that have one result: consecutive ones on an axis, and otherwise all.
struct Outcome {
  Contest::Result result{};
  std::string subject{};  ///< the winner or the leaders
  std::string metric{};
  Groups groups{};
};

class FindingWriter {
 public:
  FindingWriter(const Ranking& ranking, const DesignNames& names) : r_(ranking), names_(names) {
    for (const RankedGroup& g : ranking.groups) {
      if (g.order.size() > 1 && !is_answered_by_smallest_cluster(ranking, g)) groups_.push_back(&g);
    }
    for (const DesignFactor& factor : names.factors()) {
      if (axis_ == nullptr || is_cluster_size(factor.setting)) sort_groups_if_numeric(factor);
    }
  }

  RankingFinding write(const std::string& label) const {
    RankingFinding finding = find_last_change();
    finding.conditions = groups_.size();
    finding.sentence = sentence(label, false);
    finding.verdict = sentence(label, true);
    return finding;
  }

 private:
  std::string sentence(const std::string& ranked_label, bool with_leads) const {
    std::vector<Outcome> outcomes = find_outcomes();
    if (outcomes.empty()) return {};
    const auto has_winner = [](const Outcome& o) { return o.result == Contest::Result::winner; };
    std::ranges::stable_partition(outcomes, has_winner);
    std::string text = exclusions();
    if (!std::ranges::contains(outcomes, r_.metric, &Outcome::metric))
      text += "the " + ranked_label + " does not decide; ";
    const auto winners = static_cast<std::size_t>(std::ranges::count_if(outcomes, has_winner));
    // A winner is named once, before all its outcomes.
    for (auto next = outcomes.begin(); next != outcomes.end() && has_winner(*next);) {
      next = std::stable_partition(next, outcomes.end(),
                                   [&, subject = next->subject](const Outcome& o) {
                                     return has_winner(o) && o.subject == subject;
                                   });
    }

    for (std::size_t i = 0; i < outcomes.size(); ++i) {
      const Outcome& o = outcomes[i];
      const bool is_named = i > 0 && i < winners && o.subject == outcomes[i - 1].subject;
      if (i > 0 && !is_named)
        text += i >= winners ? "; " : o.subject == outcomes[winners - 1].subject ? ", and " : ", ";
      const bool names_metric = i == 0 || o.metric != outcomes[i - 1].metric;
      const std::string label = (o.metric == r_.metric ? ranked_label : metric_label(o.metric)) +
                                qualifier_of_metric(r_, o.metric);
      const char* const best = r_.higher_is_better(o.metric) ? "highest" : "lowest";
      const std::string in_metric = names_metric ? " in " + label : "";
      switch (o.result) {
        case Contest::Result::winner:
          text += is_named ? " and" : o.subject;
          if (names_metric)
            text += fmt::format("{} the {} {}", is_named ? "" : " has", best, label);
          break;
        case Contest::Result::tie:
          text += o.subject + " tie" + in_metric;
          break;
        case Contest::Result::inconclusive:
          text += o.subject + " do not differ significantly" + in_metric;
          break;
        case Contest::Result::none:
          text += "no design wins" + in_metric;
      }
      if (r_.groups.size() > 1) text += " " + (axis_ ? range_of(o) : conditions_of(o));
      if (with_leads) text += lead_of(o);
    }
    return capitalized(text);
  }

  /// " (by 1.5x to 2.1x)" for a winner. Otherwise the designs that a tie beats, or the closest
  /// ones.
  std::string lead_of(const Outcome& outcome) const {
    std::vector<double> factors;
    std::vector<std::string> named;
    for (const RankedGroup* g : outcome.groups) {
      const double ratio = g->contest.ratio.value;
      if (ratio > 0 && std::isfinite(ratio)) factors.push_back(std::max(ratio, 1 / ratio));
      const auto design = r_.are_all_flagged(*g) ? g->order.front() : g->contest.beaten;
      if (design) append_unique(named, '"' + names_.name_in(*g, *design) + '"');
    }
    if (outcome.result != Contest::Result::winner) {
      const char* relation = outcome.result == Contest::Result::none ? "closest:" : "ahead of";
      return named.empty() ? "" : fmt::format(" ({} {})", relation, join_with_and(named));
    }
    if (factors.empty()) return {};
    const std::string low = readable_ratio(std::ranges::min(factors));
    const std::string high = readable_ratio(std::ranges::max(factors));
    return fmt::format(" (by {}x)", low == high ? low : low + "x to " + high);
  }

  void sort_groups_if_numeric(const DesignFactor& factor) {
    std::map<double, const RankedGroup*> by_value;
    for (const RankedGroup* g : groups_) {
      const std::string* json = selected_value(g->conditions, factor.setting);
      const auto number = json ? parse_any_quantity(parse_json(*json, "value")) : std::nullopt;
      if (!number || !by_value.emplace(number->value, g).second) return;
    }
    axis_ = &factor;
    std::ranges::transform(by_value, groups_.begin(), [](const auto& g) { return g.second; });
  }

  /// A p99 that breaks a tie makes no design the best in the ranked metric.
  Outcome outcome_of(const RankedGroup& group) const {
    std::vector<std::size_t> leaders = group.contest.leaders;
    std::ranges::sort(leaders);
    std::vector<std::string> names;
    for (const std::size_t d : leaders) names.push_back('"' + names_.name_in(group, d) + '"');
    if (names.size() > 1 && names.size() == group.order.size()) {
      names = {names.size() == 2 ? "the two designs" : fmt::format("the {} designs", names.size())};
    } else if (names.size() > kMaxNamedDesigns) {
      names = {fmt::format("{} designs", names.size())};
    }
    return {group.contest.result, names.empty() ? "" : join_with_and(names), group.contest.metric};
  }

  std::vector<Outcome> find_outcomes() const {
    std::vector<Outcome> all;
    for (const RankedGroup* group : groups_) {
      const Outcome own = outcome_of(*group);
      const auto first = axis_ != nullptr && !all.empty() ? all.end() - 1 : all.begin();
      auto same = std::find_if(first, all.end(), [&](const Outcome& o) {
        return o.result == own.result && o.subject == own.subject && o.metric == own.metric;
      });
      if (same == all.end()) same = all.insert(all.end(), own);
      same->groups.push_back(group);
    }
    return all;
  }

  /// Names the flags of designs whose value is better than the winner's.
  std::string exclusions() const {
    std::vector<std::string> flags;
    for (const RankedGroup* group : groups_) {
      const std::string& metric = group->contest.metric;
      const double sign = r_.higher_is_better(metric) ? 1 : -1;
      const auto score = [&](std::size_t d) { return sign * r_.points[d].mean(metric); };
      for (const std::size_t d : group->order) {
        if (!group->contest.leaders.empty() && r_.flags[d] != DesignFlag::none &&
            score(d) > score(group->contest.leaders[0]))
          append_unique(flags, fmt::format("\"{}\"", disqualification_label(r_.flags[d])));
      }
    }
    return flags.empty()
               ? ""
               : fmt::format("of the designs not disqualified as {}, ", fmt::join(flags, " or "));
  }

  RankingFinding find_last_change() const {
    RankingFinding found;
    std::string before;
    for (const RankedGroup* group : groups_) {
      if (group->contest.result != Contest::Result::winner) continue;
      for (const std::size_t d : group->order) {
        if (d != group->contest.leaders[0] && names_.name_in(*group, d) == before)
          found = {.change = group, .former_winner = d};
      }
      before = names_.name_in(*group, group->contest.leaders[0]);
    }
    return found;
  }

  /// "up to Zipf 1", "on 20 to 2000 nodes"
  std::string range_of(const Outcome& outcome) const {
    const bool is_size = is_cluster_size(axis_->setting);
    const auto value = [&](const RankedGroup* g) { return axis_->values[g->order[0]]; };
    std::string values = value(outcome.groups.back());
    const char* preposition = is_size ? "on" : "at";
    if (outcome.groups.size() > 1) {
      const bool is_first_part = outcome.groups[0] == groups_[0] && outcome.groups != groups_;
      if (!is_first_part) values = value(outcome.groups[0]) + " to " + values;
      if (is_first_part || !is_size) preposition = is_first_part ? "up to" : "from";
    }
    // "at most 0.9" would read as a bound.
    if (axis_->title == "most")
      return fmt::format("{} {} {}", preposition, dotted_setting_name(axis_->setting), values);
    const bool is_zipf = axis_->setting.contains("/zipf");
    return is_size ? fmt::format("{} {} {}", preposition, values, axis_->title)
                   : fmt::format("{} {} {}", preposition, is_zipf ? "Zipf" : axis_->title, values);
  }

  std::string conditions_of(const Outcome& outcome) const {
    if (outcome.groups.size() == r_.groups.size()) return "under every condition";
    if (outcome.groups.size() >= kMaxNamedDesigns)
      return fmt::format("under {} of {} conditions", outcome.groups.size(), groups_.size());
    std::vector<std::string> all;
    for (const RankedGroup* group : outcome.groups) {
      const std::string name = names_.conditions_name(*group);
      all.push_back(name.empty() ? "the defaults" : '"' + name + '"');
    }
    return "with " + join_with_and(all);
  }

  const Ranking& r_;
  const DesignNames& names_;
  Groups groups_;               ///< those in which designs compete, in the order of the axis
  const DesignFactor* axis_{};  ///< a numeric setting with another value in each group
};

}  // namespace

RankingFinding finding_of(const Ranking& ranking, const DesignNames& names,
                          const std::string& label) {
  if (ranking.metric.empty() || ranking.conditions_only) return {};
  if (ranking.criteria.recommends_by_recovery()) {
    const std::string verdict =
        ranking.groups.size() == 1 ? recovery_verdict(ranking, names, ranking.groups[0]) : "";
    return {.sentence = verdict.empty() ? "" : "Recommended: " + verdict};
  }
  return FindingWriter{ranking, names}.write(label);
}

}  // namespace shardsim
