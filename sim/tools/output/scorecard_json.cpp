#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <nlohmann/json.hpp>
#include <utility>

#include "sim/config/json_text.h"
#include "sim/tools/output/design_measurements.h"
#include "sim/tools/output/scorecard_text.h"
#include "sim/tools/output/verdict_limits.h"

namespace shardsim {

namespace {

nlohmann::ordered_json scored_design_json(const Ranking& ranking, const Scorecard& card,
                                          const ScorecardText& text, std::size_t index) {
  using OrderedJson = nlohmann::ordered_json;
  const ScoredDesign& design = card.designs[index];
  const std::optional<GrowthLimit>& growth = ranking.criteria.notes.growth_limit;
  OrderedJson price = OrderedJson::array();
  for (const TradeOffItem& item : text.trade_offs(index).items) {
    price.push_back({{"metric", item.metric},
                     {"label", item.label},
                     {"value", json_of_number(item.value)},
                     {"challenge", card.challenges[item.challenge]}});
  }
  OrderedJson cells = OrderedJson::array();
  for (const ScorecardCell& cell : design.cells) {
    cells.push_back({{"challenge", card.challenges[cells.size()]},
                     {"state", cell_state_name(cell.state)},
                     {"mark", cell_mark_name(cell)},
                     {"text", text.cell_text(cell)},
                     {"reason", text.cell_reason(cell)},
                     {"applicable", cell.is_applicable}});
    if (cell.run == nullptr || !cell.point) continue;
    cells.back().update({{"point", *cell.point},
                         {"file", cell.run->file.substr(cell.run->file.rfind('/') + 1)},
                         {"seed", cell.run->seed},
                         {"seeds", ranking.points[*cell.point].runs.size()},
                         {"failed_seeds", cell.failed_seeds},
                         {"utilization", json_of_number(cell.utilization)},
                         {"resource", cell.resource},
                         {"errors", cell.errors},
                         {"errors_before", cell.errors_before},
                         {"streaming", cell.is_streaming},
                         {"fresh_reads_guaranteed", cell.guarantees_fresh_reads},
                         {"screened", cell.is_screened},
                         {"demand", json_of_number(cell.demand())},
                         {"demand_resource", description_of(cell.needs.highest().resource).name}});
  }
  return {
      {"name", text.name(index)},
      {"values", selection_json(design.values)},
      {"holds", design.holds},
      {"headroom", json_of_number(design.holds ? design.headroom() : kUnknown)},
      {"limiting_challenge", card.challenges[design.limiting]},
      {"price", std::move(price)},
      {"cells", std::move(cells)},
      {"complexity", design.complexity},
      {"growth_limit",
       json_of_number(growth && growth->design == design.values ? growth->load_factor : kUnknown)},
      {"measurements", OrderedJson::array()},
      {"seed_check",
       design.seed_check() == nullptr ? OrderedJson() : seed_check_json(*design.seed_check())}};
}

nlohmann::ordered_json strength_json(const ChallengeStrength& strength) {
  if (strength.name.empty()) return {{"text", strength.text}};
  return {{"name", strength.name},
          {"value", strength.value},
          {"set", strength.assignment()},
          {"text", strength.text}};
}

/// What the verdict rests on, and where it changes.
nlohmann::ordered_json scorecard_limits_json(const ProblemNotes& notes, const Scorecard& card,
                                             const ScorecardText& text) {
  using OrderedJson = nlohmann::ordered_json;
  OrderedJson all{{"wanted_headroom", notes.headroom},
                  {"quick", notes.is_quick},
                  {"strengths", OrderedJson::object()},
                  {"breaking_point", nullptr},
                  {"hot_key_in_outage", nullptr}};
  if (const std::optional<HotKeyInOutage>& both = notes.hot_key_in_outage) {
    all["hot_key_in_outage"] = {{"challenges", OrderedJson::array({both->hot_key, both->outage})},
                                {"holds", both->failure.empty()},
                                {"reason", both->failure}};
  }
  for (std::size_t c = 0; c < card.challenges.size(); ++c) {
    const ChallengeStrength& strength = card.designs[card.chosen].cells[c].strength;
    if (!strength.text.empty()) all["strengths"][card.challenges[c]] = strength_json(strength);
  }
  for (std::size_t d = 0; notes.breaking_point && d < card.designs.size(); ++d) {
    const BreakingPoint& point = *notes.breaking_point;
    if (card.designs[d].values != point.design) continue;
    OrderedJson strengths = OrderedJson::array();
    for (const ChallengeStrength& strength : point.strengths)
      strengths.push_back(strength_json(strength));
    all["breaking_point"] = {
        {"design", text.name(d)},
        {"strengths", std::move(strengths)},
        {"cores", point.cores > 0 ? OrderedJson(point.cores) : OrderedJson()},
        {"lower_bound", point.is_lower_bound},
        {"write_batch", point.write_batch > 0 ? OrderedJson(point.write_batch) : OrderedJson()}};
  }
  return all;
}

}  // namespace

nlohmann::ordered_json seed_check_json(const SeedCheck& check) {
  return {{"challenge", check.challenge},
          {"seeds", check.seeds},
          {"seeds_with_headroom", check.passes},
          {"confirmed", !check.is_refuted()},
          {"min_demand", json_of_number(check.min_demand)},
          {"max_demand", json_of_number(check.max_demand)}};
}

nlohmann::ordered_json scorecards_json(const Ranking& ranking) {
  using OrderedJson = nlohmann::ordered_json;
  using CardResult = Scorecard::Result;
  constexpr std::array kCardResults{"recommended", "tight", "none_holds", "by_metric"};
  OrderedJson all = OrderedJson::array();
  for (const Scorecard& card : ranking.scorecards) {
    const ScorecardText text{ranking, card};
    OrderedJson designs = OrderedJson::array();
    for (std::size_t d = 0; d < card.designs.size(); ++d)
      designs.push_back(scored_design_json(ranking, card, text, d));
    const std::vector<MeasurementRow> rows = design_measurements(ranking, card);
    for (const MeasurementRow& row : rows) {
      for (std::size_t d = 0; d < card.designs.size(); ++d) {
        const ScorecardMeasurement& m = row.designs[d];
        designs[d]["measurements"].push_back({{"label", row.label},
                                              {"metric", row.metric},
                                              {"value", json_of_number(m.value)},
                                              {"text", m.text},
                                              {"challenge", m.challenge},
                                              {"throttle", m.throttle}});
      }
    }
    const auto chosen_if = [&](bool applies) {
      return applies ? OrderedJson(text.name(card.chosen)) : OrderedJson();
    };
    all.push_back({{"conditions", selection_json(card.conditions)},
                   {"title", text.title()},
                   {"challenges", card.challenges},
                   {"all_challenges", !ranking.criteria.omits_challenges},
                   {"all_designs", !ranking.criteria.omits_designs},
                   {"result", kCardResults[static_cast<std::size_t>(card.result)]},
                   {"recommended", chosen_if(card.recommends())},
                   {"closest", chosen_if(card.result == CardResult::none_holds)},
                   {"verdict", text.verdict()},
                   {"price", fmt::format("{}", fmt::join(text.trade_off_lines(), ". "))},
                   {"legend", text.legend()},
                   {"designs", std::move(designs)},
                   {"impossible_challenges", ranking.criteria.notes.impossible_challenges},
                   {"notes", ranking.criteria.notes.lines},
                   {"measurements_legend", measurements_legend(rows)}});
    all.back().update(scorecard_limits_json(ranking.criteria.notes, card, text));
  }
  return all;
}

}  // namespace shardsim
