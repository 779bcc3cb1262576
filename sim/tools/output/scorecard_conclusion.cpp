#include "sim/tools/output/scorecard_conclusion.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>
#include <vector>

#include "sim/config/value_origin.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/tools/output/scorecard_text.h"
#include "sim/tools/output/verdict_block.h"
#include "sim/tools/output/verdict_limits.h"
#include "sim/tools/results/design_names.h"

namespace shardsim {

namespace {

/// The strengths of a sweep. It omits swept strengths, since they label the table's rows.
std::string strengths_line_of_sweep(const Ranking& ranking) {
  const auto line_of = [](Scorecard card) {
    for (ScorecardCell& cell : card.designs[card.chosen].cells) {
      if (selected_value(card.conditions, "/strengths/" + cell.strength.name) != nullptr)
        cell.strength = {};
    }
    return strengths_line(card, false);
  };
  const Scorecard& first = ranking.scorecards[0];
  const std::string line = line_of(first);
  const bool is_constant = std::ranges::all_of(
      ranking.scorecards, [&](const Scorecard& card) { return line_of(card) == line; });
  return line +
         (is_constant || line.empty() ? "" : " (at " + conditions_name(first.conditions) + ")");
}

std::vector<std::string> verdicts_of_scorecards(const Ranking& ranking, Verbosity level) {
  std::vector<std::string> lines;
  if (const std::string overview = changing_recommendation_line(ranking);
      !overview.empty() && level != Verbosity::verbose) {
    lines = ranking.criteria.notes.lines;
    lines.insert(lines.begin(), {overview, strengths_line_of_sweep(ranking)});
    return lines;
  }
  const VerdictForm form =
      level == Verbosity::normal ? VerdictForm::after_tables : VerdictForm::standalone;
  for (const RankingLine& line : scorecard_lines(ranking, form).lines) lines.push_back(line.text);
  return lines;
}

/// False if the chosen designs only lack replicas, time to adapt or room under a rate limit, or
/// move too much data.
bool may_lack_capacity(const RankedSweep& ranked) {
  const bool has_one_replica = ranked.config.first->system_properties().replicas == 1;
  for (const Scorecard& card : ranked.ranking.scorecards) {
    for (const ScorecardCell& cell : card.designs[card.chosen].cells) {
      const bool has_other_cause =
          cell.loses_data || (cell.errors > 0 && has_one_replica) ||
          (cell.run != nullptr && (cell.run->metrics[kRateLimitedShare] > 0 ||
                                   cell.run->metrics.challenge()->fails_at_any_load()));
      if (cell.cause.empty() && !cell.has_headroom() &&
          !(has_other_cause && cell.needs.has_headroom(cell.wanted_headroom)))
        return true;
    }
  }
  return false;
}

/// Suggests sizing for a cluster that is too small or mostly idle.
std::vector<std::string> next_steps(const RankedSweep& ranked, const std::string& capacity) {
  const Ranking& ranking = ranked.ranking;
  if (capacity.empty() || ranking.criteria.closed_loop) return {};
  const auto has_headroom = [](const Scorecard& card) {
    return card.designs[card.chosen].has_headroom();
  };
  const auto is_mostly_idle = [](const Scorecard& card) {
    constexpr double kIdleHeadroom = 0.75;
    return card.recommends() && card.designs[card.chosen].headroom() > kIdleHeadroom;
  };
  const std::string sizing = capacity + " --fewest-nodes";
  if (may_lack_capacity(ranked) && std::ranges::none_of(ranking.scorecards, has_headroom)) {
    const ScoredDesign& chosen = ranking.scorecards[0].designs[ranking.scorecards[0].chosen];
    const JsonValue* cores = value_at(ranked.config.points[0].config, "/cluster/node/servers");
    const bool lacks_cores =
        cores != nullptr && !is_from_option(*cores) && cores->text == "1" &&
        chosen.cells[chosen.limiting].needs.highest().resource == ResourceKind::cpu;
    return {lacks_cores ? "These nodes have only one core; --set cores=N gives them more" : "",
            "To size the cluster: " + sizing};
  }
  if (ranked.config.omitted_challenges.empty() &&
      std::ranges::all_of(ranking.scorecards, is_mostly_idle))
    return {"The cluster is mostly idle. To size it: " + sizing};
  return {};
}

/// The first line of each verdict is its title, and a command gets a line of its own.
Document verdict_blocks(const std::vector<std::string>& lines) {
  Document doc;
  std::optional<std::string> conditions;
  for (std::string line : lines) {
    const std::string own = line.starts_with('[') ? line.substr(0, line.find("] ") + 2) : "";
    if (const auto before = std::exchange(conditions, own); before != own) {
      doc.blank_line();
      if (!before || !own.empty()) {
        doc.title(line);
        continue;
      }
    }
    line.erase(0, own.size());
    const std::size_t command = start_of_final_command(line);
    const bool has_command = command != std::string::npos;
    add_supporting_line(doc, has_command ? line.substr(0, command - 1) : line);
    if (has_command) doc.verbatim("    " + line.substr(command));
  }
  return doc;
}

}  // namespace

Document scorecard_conclusion(const RankedSweep& ranked, const std::string& answer,
                              const std::string& capacity, Verbosity level) {
  std::vector<std::string> lines = verdicts_of_scorecards(ranked.ranking, level);
  if (const std::vector<std::string>& omitted = ranked.config.omitted_challenges;
      !omitted.empty() && level != Verbosity::normal)
    lines.push_back("Not tested: " + join_with_commas(omitted));
  std::ranges::move(next_steps(ranked, capacity), std::back_inserter(lines));
  if (!answer.empty()) lines.push_back("Answer: " + answer);
  std::erase(lines, "");
  if (level != Verbosity::quiet) return verdict_blocks(lines);
  Document doc;
  for (const std::string& line : lines) doc.summary(line);
  return doc;
}

}  // namespace shardsim
