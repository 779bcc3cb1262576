#include "sim/tools/output/assessment_output.h"

#include <fmt/format.h>

#include <map>
#include <nlohmann/json.hpp>
#include <utility>

#include "sim/tools/config/key_sweep.h"
#include "sim/tools/output/ranking_summary.h"
#include "sim/tools/results/harm_lines.h"

namespace shardsim {

Document warnings_document(std::span<const ConfigWarning> warnings) {
  Document doc;
  std::map<std::string_view, std::size_t> count;
  for (const ConfigWarning& w : warnings)
    count[w.setting] += w.kind == Problem::Kind::warning && !is_key_sweep_warning(w);
  for (const ConfigWarning& w : warnings) {
    const bool is_of_keys = is_key_sweep_warning(w);
    if (w.kind != Problem::Kind::warning || (count[w.setting] == 0 && !is_of_keys)) continue;
    const std::size_t more = is_of_keys ? 0 : std::exchange(count[w.setting], 0) - 1;
    doc.warning(fmt::format("{}{}{}{}", w.setting.empty() ? "" : w.setting + ": ",
                            w.problem_and_fix_text(),
                            w.point.empty() ? "" : " (" + full_selection_text(w.point) + ")",
                            more == 0 ? "" : fmt::format("; and {} more (shardsim check)", more)));
  }
  for (const ConfigWarning& w : warnings) {
    if (w.kind == Problem::Kind::file) doc.text("Read " + w.problem_and_fix_text());
  }
  return doc;
}

Document legend_document(const std::vector<std::string>& legend, Verbosity level) {
  if (legend.empty()) return {};
  return Document{}.blank_line().chart(
      [legend](const Terminal& terminal) {
        std::string text = "Designs:\n";
        for (const std::string& line : legend)
          text += wrap_text(line, terminal.width, 4).substr(2) + "\n";
        return text;
      },
      level);
}

Document caveats_document(const Assessment& assessment) {
  Document doc = not_modeled_document(assessment.omissions);
  doc.append(warnings_document(assessment.warnings));
  if (assessment.ranking.points.empty()) return doc;
  for (const std::string& line : harm_lines(assessment.ranking, DesignNames{assessment.ranking}))
    doc.summary(line);
  return doc;
}

Document scorecard_caveats_document(const Assessment& assessment) {
  Document doc =
      caveats_document({.warnings = assessment.warnings, .omissions = assessment.omissions});
  for (const std::string& line : summarize_ranking(assessment.ranking).lines) doc.summary(line);
  return doc;
}

nlohmann::ordered_json caveats_json(const Assessment& assessment) {
  using OrderedJson = nlohmann::ordered_json;
  const Ranking& ranking = assessment.ranking;
  OrderedJson designs = OrderedJson::array();
  for (std::size_t d = 0; d < ranking.points.size(); ++d) {
    const PointRuns& point = ranking.points[d];
    OrderedJson harmed = OrderedJson::array();
    for (const MeasuredHarm& harm : ranking.harms[d])
      harmed.push_back(
          {{"metric", harm.metric}, {"label", harm.label}, {"value", json_of_number(harm.value)}});
    designs.push_back({{"name", design_name(point.values)},
                       {"values", selection_json(point.values)},
                       {"offered_per_s", json_of_number(point.mean(kOfferedRate))},
                       {"harms", std::move(harmed)},
                       {"broken_limits", ranking.broken_limits[d]}});
    if (d >= ranking.judgments.size() || point.runs[0]->is_at_limit) continue;
    designs.back()["holds"] = ranking.judgments[d].holds();
    designs.back()["reason"] = ranking.judgments[d].reason();
  }
  std::vector<ConfigWarning> warnings;
  for (const Problem& problem : assessment.without_effect) warnings.push_back({problem});
  warnings.insert(warnings.end(), assessment.warnings.begin(), assessment.warnings.end());
  return {{"designs", std::move(designs)},
          {"warnings", OrderedJson::parse(warnings_json(warnings))},
          {"not_modeled", not_modeled_json(assessment.omissions)}};
}

nlohmann::ordered_json assessment_json(const Assessment& assessment) {
  const Ranking& ranking = assessment.ranking;
  nlohmann::ordered_json json = caveats_json(assessment);
  json["metric"] = ranking.metric;
  const std::vector<std::string> outcomes = design_outcomes(ranking);
  for (std::size_t d = 0; d < outcomes.size(); ++d) {
    nlohmann::ordered_json& design = json["designs"][d];
    design["value"] = json_of_number(ranking.points[d].mean(ranking.metric));
    design["by_seed"] = nlohmann::ordered_json::array();
    for (const double value : ranking.points[d].series(ranking.metric).values)
      design["by_seed"].push_back(json_of_number(value));
    design["flag"] = disqualification_label(ranking.flags[d]);
    design["outcome"] = outcomes[d];
  }
  return json;
}

Document not_modeled_document(const std::vector<AppliedOmission>& omissions) {
  Document doc;
  for (const AppliedOmission& omission : omissions) doc.text(omission.line());
  return doc;
}

}  // namespace shardsim
