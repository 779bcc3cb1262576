#include "sim/tools/search/hot_key_in_outage.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "sim/config/quantities.h"
#include "sim/engine/error.h"
#include "sim/tools/config/cell_config.h"
#include "sim/tools/results/failure_cause.h"
#include "sim/tools/runs/runner.h"
#include "sim/tools/search/breaking_point.h"

namespace shardsim {

namespace {

const ScorecardCell* deciding_hot_key(const ConfigFile& config, const Scorecard& card) {
  const ScoredDesign& chosen = card.designs[card.chosen];
  const auto share_in = [&](std::size_t c) {
    return top_10_share_of(chosen.cells[c].run->metrics);
  };
  constexpr double kAboveNoise = 0.03;
  std::vector<std::size_t> challenges;
  for (std::size_t c = 0; c < card.challenges.size(); ++c) {
    if (share_in(c) > share_in(0) + kAboveNoise && !point_of(config, chosen.cells[c]).has_events)
      challenges.push_back(c);
  }
  if (challenges.empty()) return nullptr;
  return &chosen.cells[std::ranges::max(challenges, {}, [&](std::size_t c) {
    const bool decides = std::ranges::any_of(card.designs, [&](const ScoredDesign& rival) {
      return rival.complexity < chosen.complexity && rival.cells[0].has_headroom() &&
             !rival.cells[c].has_headroom();
    });
    return std::pair{decides, share_in(c)};
  })];
}

const Point* outage_of(const ConfigFile& config, const ScoredDesign& design) {
  for (const ScorecardCell& cell : design.cells) {
    const Point& point = point_of(config, cell);
    if (point.has_events && value_at(point.config, "/events/0/outage") != nullptr) return &point;
  }
  return nullptr;
}

}  // namespace

std::optional<HotKeyInOutage> test_hot_key_in_outage(const ConfigFile& config,
                                                     const Ranking& ranking, Trials& trials) {
  if (!is_whole_scorecard(config, ranking) || !ranking.scorecards[0].recommends()) return {};
  const Scorecard& card = ranking.scorecards[0];
  const ScorecardCell* hot_key = deciding_hot_key(config, card);
  const Point* outage = outage_of(config, card.designs[card.chosen]);
  if (hot_key == nullptr || outage == nullptr) return {};
  Point both = point_of(config, *hot_key);
  const Duration adapt = std::max(scenario_of_point(config, both).challenge.adapt,
                                  scenario_of_point(config, *outage).challenge.adapt);
  set_value(both.config, "/events", *outage->config.find("events"));
  set_value(both.config, "/challenge/adapt", JsonValue::of_string(text_of(adapt)));
  HotKeyInOutage result{.hot_key = both.challenge, .outage = outage->challenge};
  try {
    const RunRecord run = trials.run(scenario_of_point(config, both));
    const ScorecardCell cell = judge_challenge_run(run, config.notes.headroom);
    if (!cell.holds()) result.failure = cause_of_failure(cell);
  } catch (const UsageError&) {  // the outage has times of its own, which the other run lacks
    return {};
  } catch (const RunError& e) {
    result.failure = std::string{"its run has no result: "} + e.what();
  }
  return result;
}

}  // namespace shardsim
