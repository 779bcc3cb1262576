#include "sim/tools/output/verdict_limits.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <vector>

#include "sim/config/readable.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/metrics/headline_metrics.h"
#include "sim/tools/output/trade_offs.h"
#include "sim/tools/results/demand_text.h"
#include "sim/tools/results/metric_text.h"

namespace shardsim {

namespace {

std::string failed_batches_clause(const BreakingPoint& point, const Scorecard& card,
                                  const ScoredDesign& design) {
  const auto failed = std::ranges::find(card.challenges, point.failed_with_batches);
  if (failed == card.challenges.end()) return {};
  const bool is_new = design.cells.begin()[failed - card.challenges.begin()].has_headroom();
  return fmt::format("; write_batch={} {} \"{}\"", point.failed_write_batch,
                     is_new ? "saves it there, but not in" : "is not enough in", *failed);
}

}  // namespace

std::string strengths_line(const Scorecard& card, bool has_details) {
  std::vector<std::string> texts;
  for (const ScorecardCell& cell : card.designs[card.chosen].cells) {
    const ChallengeStrength& own = cell.strength;
    append_unique(texts, has_details ? own.text : own.name.empty() ? "" : own.assignment());
  }
  std::erase(texts, "");
  if (texts.empty()) return {};
  return fmt::format("{}: {}",
                     !has_details                 ? "Tested with"
                     : card.challenges.size() > 1 ? "Strengths, tested one at a time"
                                                  : "Strengths",
                     join_with_commas(texts));
}

std::string breaking_point_line(const ProblemNotes& notes, const Scorecard& card,
                                std::span<const std::string> names) {
  if (!notes.breaking_point) return {};
  const BreakingPoint& point = *notes.breaking_point;
  const auto design = std::ranges::find(card.designs, point.design, &ScoredDesign::values);
  if (design == card.designs.end()) return {};
  std::vector<std::string> assignments;
  for (const ChallengeStrength& strength : point.strengths)
    assignments.push_back(strength.assignment());
  std::vector<std::string> ways;
  if (assignments.size() == 1) {
    ways.push_back(fmt::format("if {} ({})",
                               point.strengths[0].clause(point.is_lower_bound ? "" : "up to "),
                               assignments[0]));
  } else if (!assignments.empty()) {
    ways.push_back(fmt::format("{} {}, each alone", point.is_lower_bound ? "with" : "up to",
                               join_with_and(assignments)));
  }
  if (point.cores > 0) ways.push_back(fmt::format("with cores={}", point.cores));
  if (point.write_batch > 0) ways.push_back(fmt::format("with write_batch={}", point.write_batch));
  const bool is_simpler =
      card.recommends() && design->complexity < card.designs[card.chosen].complexity;
  return fmt::format("{}: {} {}suffices {}{}", is_simpler ? "Simpler" : "Limit",
                     names.begin()[design - card.designs.begin()],
                     point.is_lower_bound ? "still " : "", fmt::join(ways, ", or "),
                     failed_batches_clause(point, card, *design));
}

std::string growth_line(const ProblemNotes& notes, const Scorecard& card) {
  if (!notes.growth_limit || notes.growth_limit->design != card.designs[card.chosen].values)
    return {};
  const GrowthLimit& limit = *notes.growth_limit;
  if (std::isnan(limit.load_factor))
    return fmt::format("Growth: not measured, because {} nodes are invalid ({})", limit.nodes,
                       limit.obstacle);
  const ResourceDescription& resource = description_of(limit.resource);
  const std::string cause =
      !resource.setting.empty() ? resource.phrase() + " does not grow with them"
      : limit.is_on_every_node  ? "scatter-gathers load every node"
                                : fmt::format("a hot key loads one {}", resource.noun);
  return fmt::format(
      "Growth: more nodes stop helping at {} {}x this load, because {} in \"{}\" (measured on "
      "{} nodes){}",
      limit.is_lower_bound ? "no less than" : "about", plain_number(limit.load_factor, 2), cause,
      limit.challenge, limit.nodes,
      limit.failing_nodes > 0
          ? fmt::format("; on {} nodes, it fails even at this load", limit.failing_nodes)
          : "");
}

std::string join_relief_line(JoinRelief relief) {
  if (relief != JoinRelief::later_data && relief != JoinRelief::nothing) return {};
  return fmt::format("Join: new nodes bring no relief yet, because the old data stays in place; {}",
                     relief == JoinRelief::later_data
                         ? "they fill only over time"
                         : "they get nothing until you move data to them");
}

std::string close_rivals_line(const Ranking& ranking, const Scorecard& card,
                              std::span<const std::string> names) {
  std::vector<std::string> close;
  for (std::size_t d = 0; d < card.designs.size(); ++d) {
    const ScoredDesign& design = card.designs[d];
    if (design.holds && !design.has_headroom() &&
        design.complexity < card.designs[card.chosen].complexity &&
        design.headroom() > ranking.criteria.notes.headroom - kCloseMargin &&
        design.seed_check() == nullptr && ranking.points[0].runs.size() == 1)
      close.push_back(names[d]);
  }
  if (close.empty()) return {};
  return fmt::format("Close: {} may have enough headroom with another placement (--seed 2)",
                     join_with_and(close));
}

std::string seed_check_text(const SeedCheck& check) {
  return fmt::format(
      "headroom in \"{}\" under {}{} of {} seeds, with a demand of {}% to {}%{}", check.challenge,
      check.is_refuted() ? "only " : "", check.passes, check.seeds,
      whole_percent_of(check.min_demand), whole_percent_of(check.max_demand),
      check.top_10_share >= kFewKeysShare
          ? fmt::format("; ten keys have {:.0f}% of the requests, so their placement matters",
                        100 * check.top_10_share)
          : "");
}

std::string seed_checks_line(const Scorecard& card, std::span<const std::string> names) {
  std::vector<std::string> sentences;
  for (std::size_t d = 0; d < card.designs.size(); ++d) {
    const SeedCheck* check = card.designs[d].seed_check();
    if (check != nullptr && (check->passes < check->seeds || check->is_wide()))
      sentences.push_back(names[d] + " has " + seed_check_text(*check));
  }
  return sentences.empty() ? "" : fmt::format("Seeds: {}", fmt::join(sentences, ". "));
}

std::string unconfirmed_headroom_caution(const Ranking& ranking, const Scorecard& card,
                                         std::span<const std::string> names) {
  const ScoredDesign& design = card.designs[card.chosen];
  const ScorecardCell* close = design.closest_cell();
  if (!design.has_headroom() || design.seed_check() != nullptr || close == nullptr ||
      !close->point || ranking.points[*close->point].runs.size() > 1)
    return {};
  const auto safer = std::ranges::find_if(card.order, [&](std::size_t d) {
    return card.designs[d].has_headroom() && card.designs[d].closest_cell() == nullptr;
  });
  return fmt::format(
      "Caution: this is borderline, and another seed or timing may leave too little headroom; "
      "confirm "
      "it {}{}",
      ranking.criteria.notes.is_quick ? "without --quick" : "with --seeds 3",
      safer == card.order.end() ? "" : ", or choose " + names[*safer]);
}

std::string hot_key_in_outage_line(const ProblemNotes& notes, const std::string& name) {
  const std::optional<HotKeyInOutage>& both = notes.hot_key_in_outage;
  if (!both || both->failure.empty()) return {};
  return fmt::format(R"(Combined: {} fails in "{}" during "{}", where {})", name, both->hot_key,
                     both->outage, both->failure);
}

std::string cache_count_line(const Scorecard& card) {
  const ScoredDesign& design = card.designs[card.chosen];
  const ScorecardCell& cell = design.cells[design.limiting];
  const ResourceKind limit = cell.needs.highest().resource;
  if ((limit != ResourceKind::caches && limit != ResourceKind::cache_network) ||
      cell.needs.has_headroom(cell.wanted_headroom))
    return {};
  return fmt::format("Caches: the limit is the {}; store.caches.count adds more",
                     format_counted_noun(cell.run->metrics[kCacheMachineCount], "cache machine"));
}

}  // namespace shardsim
