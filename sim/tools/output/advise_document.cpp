#include "sim/tools/output/advise_document.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <nlohmann/json.hpp>

#include "sim/config/json_text.h"
#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/tools/config/cell_config.h"
#include "sim/tools/config/extended_files.h"
#include "sim/tools/output/assessment_output.h"
#include "sim/tools/output/ranking_summary.h"
#include "sim/tools/output/run_document.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/shell_quoting.h"
#include "sim/tools/results/slo.h"
#include "sim/tools/search/advise.h"
#include "sim/tools/search/candidate_changes.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;
using TrialList = std::vector<const RemedyTrial*>;

/// The resource costs of a trial that are shown relative to the unchanged config.
struct RelativeCost {
  const char* name;
  const char* csv_title;
  double RemedyCost::* value;
};
constexpr auto kRelativeCosts =
    std::to_array<RelativeCost>({{"node-hours", "node_hours_ratio", &RemedyCost::node_hours},
                                 {"messages", "messages_ratio", &RemedyCost::messages},
                                 {"bytes", "bytes_ratio", &RemedyCost::bytes}});

std::string trial_name(const RemedyTrial& trial) { return name_of_changes(trial.remedies); }

/// Formats one SLO metric of a trial: "get p99 12.1 ± 0.3ms".
std::string format_slo_metric(const Advice& advice, const RemedyTrial& trial,
                              std::size_t slo_condition_index) {
  const std::string& metric = advice.objective[slo_condition_index].metric;
  if (std::isnan(trial.parts[slo_condition_index].value)) return metric_label(metric) + " unknown";
  return metric_label(metric) + " " +
         format_table_estimate(metric, trial.parts[slo_condition_index]);
}

/// With an SLO, the metric that is closest to its bound. Otherwise the goal's metric, errors and
/// p99: "max throughput 47.3k ops/s (2.4x the load), p99 17.4ms".
std::string format_trial_result(const Advice& advice, const RemedyTrial& trial) {
  if (!trial.challenge_failure.empty()) return trial.challenge_failure;
  if (advice.goal == AdviceGoal::slo) return format_slo_metric(advice, trial, trial.nearest);
  const bool fails = trial.failed.value > kUsualFailures;
  const double headroom = trial.parts.back().value / advice.offered_per_s;
  const bool extrapolated = advice.goal == AdviceGoal::max_throughput;
  std::vector<std::string> items;
  // Max throughput misleads if requests fail for another reason than overload.
  if (!extrapolated || !fails || headroom < 1) {
    for (std::size_t part = 1; part < trial.parts.size(); ++part) {
      items.push_back(format_slo_metric(advice, trial, part));
    }
    if (extrapolated && headroom > 0) items.back() += fmt::format(" ({:.2f}x the load)", headroom);
  }
  if (fails) items.push_back("errors " + format_percent(trial.failed.value));
  if (std::isfinite(trial.p99_us.value))
    items.push_back("p99 " + format_value(kP99, trial.p99_us.value));
  return join_with_commas(items);
}

bool has_more_stale_reads(const RemedyTrial& trial, const RemedyTrial& unchanged) {
  return trial.cost.stale_reads > unchanged.cost.stale_reads + 1e-4;
}

/// Formats a trial's extra cost and drawbacks: "+12% messages; reads may be up to 1s stale".
std::string format_trial_overhead_and_drawbacks(const RemedyTrial& trial,
                                                const RemedyTrial& unchanged) {
  std::vector<std::string> items;
  for (const auto& [name, unused, cost] : kRelativeCosts) {
    const double more = trial.cost.*cost / unchanged.cost.*cost - 1;
    if (more > 0.005) items.push_back(fmt::format("{:+.0f}% {}", 100 * more, name));
  }
  if (has_more_stale_reads(trial, unchanged)) {
    items.push_back(format_percent(trial.cost.stale_reads) + " stale reads");
  }
  if (items.empty()) items.emplace_back("no more nodes, messages or bytes");
  return fmt::format("{}{}{}", fmt::join(items, ", "), trial.prices.empty() ? "" : "; ",
                     fmt::join(trial.prices, "; "));
}

/// A cost that is the same for all rows has no column.
DataTable trials_table(const Advice& advice, const TrialList& trials) {
  const RemedyTrial& unchanged = advice.trials[advice.as_it_is];
  DataTable table{.rows = std::vector<std::vector<TableCell>>(trials.size())};
  const auto add = [&](TableColumn column, const auto& cell) {
    table.columns.push_back(std::move(column));
    for (std::size_t i = 0; i < trials.size(); ++i) table.rows[i].emplace_back(cell(*trials[i]));
  };
  const auto add_cost = [&](const char* title, std::string csv_title, const auto& cell) {
    const auto differs = [&](const RemedyTrial* t) {
      return cell(*t).text != cell(unchanged).text;
    };
    if (std::ranges::any_of(trials, differs))
      add({title, Align::right, std::move(csv_title), true}, cell);
  };
  add({"change"}, trial_name);
  for (std::size_t i = 0; i < advice.objective.size(); ++i) {
    const std::string& metric = advice.objective[i].metric;
    const auto cell = [&](auto& t) { return NumberCell{metric, t.parts[i], "", false}; };
    add({metric_label(metric), Align::right, dotted_name(metric)}, cell);
  }
  if (advice.goal != AdviceGoal::slo) {
    add({"p99", Align::right, "p99_us"},
        [](auto& t) { return NumberCell{kP99, t.p99_us, "", false}; });
  }
  for (const RelativeCost& cost : kRelativeCosts) {
    add_cost(cost.name, cost.csv_title, [&](const RemedyTrial& t) {
      const double ratio = t.cost.*cost.value / unchanged.cost.*cost.value;
      const double more = std::round(100 * (ratio - 1));
      return NumberCell{.value = {ratio},
                        .text = std::isnan(more) ? "-"
                                : more == 0      ? "same"
                                                 : fmt::format("{:+.0f}%", more)};
    });
  }
  add_cost("stale reads", "stale_read_fraction", [](auto& t) {
    return NumberCell{.value = {t.cost.stale_reads}, .text = format_percent(t.cost.stale_reads)};
  });
  add({"seeds met", Align::right, "seeds_met_fraction", true}, [](auto& t) {
    return NumberCell{.value = {ratio(t.kept, t.seeds)},
                      .text = fmt::format("{} of {}", t.kept, t.seeds)};
  });
  add({"of the limit", Align::right, "limit_fraction", true},
      [](auto& t) { return NumberCell{"", t.used, t.letters, false}; });
  add({"worth its cost", Align::right, "worth_its_cost", true}, [](auto& t) {
    return NumberCell{.value = {t.dominated ? 0.0 : 1.0}, .text = t.dominated ? "" : "*"};
  });
  return table;
}

/// The recommended trial, up to two runners-up and the unchanged config.
TrialList trials_to_show(const Advice& advice) {
  constexpr std::size_t kMaxTop = 3;
  const RemedyTrial* unchanged = &advice.trials[advice.as_it_is];
  TrialList top{&advice.trials[advice.best]};
  // Trials with several seeds come first, since a single run may have been lucky.
  for (const bool replicated : {true, false}) {
    for (const RemedyTrial& t : advice.trials) {
      const bool fits = replicated ? t.seeds > 1 : t.used.value < unchanged->used.value;
      const bool is_new = &t != unchanged && !std::ranges::contains(top, &t);
      if (fits && is_new && !t.loses_more_data && top.size() < kMaxTop) top.push_back(&t);
    }
  }
  if (top.front() != unchanged) top.push_back(unchanged);
  return top;
}

/// If the recommended trial has stale reads or a drawback that no metric shows: the best trial that
/// meets the objective without these. Otherwise null.
const RemedyTrial* trial_without_drawbacks(const Advice& advice) {
  const RemedyTrial& unchanged = advice.trials[advice.as_it_is];
  const auto no_drawback = [&](const RemedyTrial& t) {
    return t.prices.empty() && !has_more_stale_reads(t, unchanged);
  };
  if (no_drawback(advice.trials[advice.best])) return nullptr;
  const auto other = std::ranges::find_if(advice.trials, [&](const RemedyTrial& t) {
    return no_drawback(t) && t.broken_limits.empty() && !t.loses_more_data && !t.remedies.empty() &&
           t.seeds > 1 && t.kept == t.seeds && t.cost.node_hours <= unchanged.cost.node_hours &&
           t.used.value < unchanged.used.value;
  });
  return other == advice.trials.end() ? nullptr : &*other;
}

/// A line for each change that loses more data, unless the unchanged config does too.
Document lossy_changes_document(const Advice& advice) {
  Document doc;
  if (advice.trials[advice.as_it_is].loses_more_data) return doc;
  for (const RemedyTrial& t : advice.trials) {
    if (t.loses_more_data && !t.harm_lines.empty())
      doc.summary(
          fmt::format("More data lost, so ranked last: {}. {}", trial_name(t), t.harm_lines[0]));
  }
  return doc;
}

/// The verdict on the trials that meet the goal, if the goal's own values do not show it: they are
/// ranked by another metric, or by an estimate.
std::string verdict_beyond_goal(const Advice& advice) {
  const Ranking& ranking = advice.assessment->ranking;
  const bool is_shown = std::ranges::contains(advice.objective, ranking.metric, slo_metric) &&
                        !is_unconfirmed(ranking.points[ranking.best], ranking.metric);
  if (advice.goal == AdviceGoal::slo || is_shown || !ranking.groups[0].contest.rival ||
      ranking.groups[0].identical)
    return {};
  const RankingLines written =
      ranking_lines(ranking, DesignNames{ranking}, {.seeds_option = "--seeds "});
  const auto verdict =
      std::ranges::find(written.lines, RankingLine::Kind::verdict, &RankingLine::kind);
  return verdict == written.lines.end() ? "" : verdict->text;
}

Document advice_summary(const ConfigFile& config, const Advice& advice) {
  const RemedyTrial& unchanged = advice.trials[advice.as_it_is];
  const RemedyTrial& best = advice.trials[advice.best];
  const bool has_slo = advice.goal == AdviceGoal::slo;
  const bool needed = !unchanged.broken_limits.empty() || unchanged.loses_more_data ||
                      (has_slo ? unchanged.kept < unchanged.seeds : unchanged.used.value > 1);
  const Selection& values = config.points.front().values;
  Document doc = lossy_changes_document(advice);
  doc.summary(fmt::format("{}{}: {}",
                          needed || unchanged.loses_data ? "Unchanged" : "No change needed",
                          values.empty() ? "" : " (" + selection_text(values) + ")",
                          format_trial_result(advice, unchanged)));
  for (const std::string& line : unchanged.harm_lines) doc.summary(line);
  if (!best.broken_limits.empty()) {
    doc.summary("No candidate change that was tried stays within the limits");
  }
  if (&best != &unchanged) {
    const char* const verdict = !best.broken_limits.empty() ? "Insufficient"
                                : needed                    ? "Best"
                                                            : "Optional";
    doc.summary(fmt::format("{} change: {}: {}", verdict, trial_name(best),
                            format_trial_result(advice, best)))
        .summary("Cost: " + format_trial_overhead_and_drawbacks(best, unchanged));
    for (const std::string& line : best.harm_lines) doc.summary(line);
    if (const RemedyTrial* other = trial_without_drawbacks(advice)) {
      doc.summary(fmt::format("Without that drawback: {}: {}; {}", trial_name(*other),
                              format_trial_result(advice, *other),
                              format_trial_overhead_and_drawbacks(*other, unchanged)));
    }
  } else if (needed) {
    if (best.broken_limits.empty()) doc.summary("No candidate change that was tried helps");
  } else if (advice.trials.size() - 1 + advice.rejected.size() < advice.swept) {
    doc.summary("Not all other values of the sweep were tried; --budget allows a longer search");
  } else if (!has_slo && advice.swept > 0) {
    doc.summary(fmt::format("No other value of the sweep {}is better by {:g}%",
                            std::ranges::any_of(advice.trials, &RemedyTrial::loses_more_data)
                                ? "that keeps the data "
                                : "",
                            100 * config.matters));
  } else if (!has_slo && std::isfinite(best.p99_us.value)) {
    const std::string slo = "requests.latency_us.p99 < " + readable_us(best.p99_us.value / 2);
    doc.verbatim("To halve p99: --slo " + quote_for_shell(slo), Verbosity::quiet);
  }
  doc.summary(verdict_beyond_goal(advice)).summary(omitted_challenges_line(config));
  if (!has_slo && !needed) return doc;
  return doc.summary(fmt::format("{} {}{}: {} of {} seeds pass", has_slo ? "SLO" : "Goal",
                                 best.used.value > 1          ? "missed"
                                 : best.broken_limits.empty() ? "met"
                                                              : "met only beyond a limit",
                                 &best == &unchanged ? "" : " with " + trial_name(best), best.kept,
                                 best.seeds));
}

}  // namespace

Document AdviceLog::add(const Advice& so_far, const RemedyTrial& trial, bool best) {
  constexpr std::size_t kTrialsPerNote = 10;
  no_better_ = best ? 0 : no_better_ + 1;
  if (!trial.remedies.empty()) {
    if (best)
      return Document{}.note("Tried " + trial_name(trial) + ": " +
                             format_trial_result(so_far, trial));
    if (no_better_ % kTrialsPerNote != 0) return {};
    return Document{}.note(fmt::format("Tried {} more changes; none is better", no_better_));
  }
  const bool has_slo = so_far.goal == AdviceGoal::slo;
  return scenario_setup_summary(config_, so_far.first_run)
      .blank_line()
      .value(has_slo ? "SLO" : "Goal",
             slo_list_text(so_far.objective) + (has_slo ? "" : " (--slo sets another)"))
      .value("First run", format_trial_result(so_far, trial))
      .value("Bottleneck", so_far.why.cause)
      .value("Diagnosis", so_far.why.details, Verbosity::verbose);
}

Document advice_document(const ConfigFile& config, const Advice& advice,
                         const std::string& arguments, const std::string& file) {
  TrialList all;
  for (const RemedyTrial& t : advice.trials) all.push_back(&t);
  Document doc;
  if (const TrialList top = trials_to_show(advice); all.size() > 1) {
    doc.table(trials_table(advice, top), TableIn::terminal);
    for (const RemedyTrial* t : top) {
      if (!t->challenge_failure.empty())
        doc.note(trial_name(*t) + " does not hold: " + t->challenge_failure);
      for (const std::string& price : t->prices) doc.note(trial_name(*t) + ": " + price);
    }
  }
  for (const RemedyTrial& t : advice.trials) {
    if (t.broken_limits.empty() || t.broken_limits == advice.trials[advice.as_it_is].broken_limits)
      continue;
    doc.note(trial_name(t) + " exceeds a limit: " + join_with_commas(t.broken_limits));
  }
  for (const RejectedChange& change : advice.rejected)
    doc.note(fmt::format("{} was not tried: {}", change.name, change.reason));
  doc.heading("All trials", Verbosity::verbose)
      .table(trials_table(advice, all), TableIn::all, Verbosity::verbose)
      .blank_line()
      .append(warnings_document(advice.assessment->warnings))
      .verbatim(file.empty() ? "" : "Config: " + file);
  if (advice.end == AdviceEnd::stopped) {
    const bool changed = advice.best != advice.as_it_is;
    doc.text("Stopped early; to continue:")
        .verbatim("  shardsim advise " + (changed ? quote_for_shell(file) : arguments));
  } else if (advice.end == AdviceEnd::budget) {
    doc.text(fmt::format("The budget is spent after {} simulated requests; to search longer:",
                         readable_count(advice.requests)))
        .verbatim(
            fmt::format("  shardsim advise {} --budget {:.0f}", arguments, 4 * advice.budget));
  }
  return doc.append(advice_summary(config, advice));
}

std::string advice_json(const ConfigFile& config, const Advice& advice, const std::string& file) {
  // In the order of AdviceEnd and AdviceGoal.
  constexpr std::array kEnds{"holds", "nothing left to try", "budget", "stopped"};
  constexpr std::array kGoals{"slo", "max_throughput", "utilization", "throughput"};
  Json objective = Json::array();
  for (const Expectation& part : advice.objective) objective.push_back(describe_slo_met(part));
  Json trials = Json::array();
  for (const RemedyTrial& t : advice.trials) {
    Json parts = Json::object();
    // Without an SLO this released key is always present; it is null if the goal is another metric.
    if (advice.goal != AdviceGoal::slo)
      parts = {{kFailedShare, nullptr}, {kMaxThroughput, nullptr}};
    for (std::size_t i = 0; i < t.parts.size(); ++i) {
      parts[advice.objective[i].metric] = json_of_number(t.parts[i].value);
    }
    trials.push_back({{"remedies", t.remedies},
                      {"limits_used", json_of_number(t.used.value)},
                      {"within", json_of_number(t.used.within)},
                      {"breaks_first", advice.objective[t.nearest].metric},
                      {"kept", t.kept},
                      {"seeds", t.seeds},
                      {"letters", t.letters},
                      {"objective", std::move(parts)},
                      {"cost",
                       {{"node_hours", json_of_number(t.cost.node_hours)},
                        {"messages", json_of_number(t.cost.messages)},
                        {"bytes", json_of_number(t.cost.bytes)},
                        {"stale_reads", json_of_number(t.cost.stale_reads)},
                        {"besides", t.prices}}},
                      {"dominated", t.dominated}});
    if (!t.broken_limits.empty()) trials.back()["broken_limits"] = t.broken_limits;
    if (!t.challenge_failure.empty()) trials.back()["challenge_failure"] = t.challenge_failure;
    if (t.loses_more_data) trials.back()["flag"] = disqualification_label(DesignFlag::loses_data);
  }
  Json rejected = Json::array();
  for (const RejectedChange& change : advice.rejected)
    rejected.push_back({{"name", change.name}, {"reason", change.reason}});
  const Json all{{"name", config.name},
                 {"objective", std::move(objective)},
                 {"goal", kGoals[static_cast<std::size_t>(advice.goal)]},
                 {"bottleneck", name_of(advice.why.what)},
                 {"why", advice.why.text},
                 {"best", advice.best},
                 {"as_it_is", advice.as_it_is},
                 {"trials", std::move(trials)},
                 {"rejected", std::move(rejected)},
                 {"runs", advice.runs},
                 {"config", file},
                 {"requests", advice.requests},
                 {"ended", kEnds[static_cast<std::size_t>(advice.end)]},
                 {"answer", as_sentences(advice_summary(config, advice).summary_lines())},
                 {"assessment", assessment_json(*advice.assessment)}};
  return json_text(all, 1) + "\n";
}

Json advice_report(const ConfigFile& config, const Advice& advice) {
  const auto estimate = [](const Estimate& e) {
    return Json{
        {"value", json_of_number(e.value)}, {"within", json_of_number(e.within)}, {"letters", ""}};
  };
  std::vector<std::string> facts = advice_summary(config, advice).summary_lines();
  const std::string verdict = advice.best == advice.as_it_is
                                  ? "No change that was tried is better"
                                  : "Of the changes that were tried, the best is: " +
                                        trial_name(advice.trials[advice.best]);
  facts.push_back("Bottleneck: " + advice.why.cause);
  Json compared = Json::array();
  for (const RemedyTrial* t : trials_to_show(advice)) {
    Json metrics = Json::object();
    for (std::size_t i = 0; i < t->parts.size(); ++i) {
      if (advice.objective[i].metric != kFailedShare)
        metrics[advice.objective[i].metric] = estimate(t->parts[i]);
    }
    metrics[kP99] = estimate(t->p99_us);
    metrics[kErrorRate] = estimate(t->failed);
    compared.push_back({{"values", {{kPointName, trial_name(*t)}}},
                        {"runs", t->seeds},
                        {"metrics", std::move(metrics)}});
    if (!t->challenge_failure.empty())
      facts.push_back(trial_name(*t) + " does not hold: " + t->challenge_failure);
    for (const std::string& price : t->prices) facts.push_back(trial_name(*t) + ": " + price);
  }
  if (advice.end == AdviceEnd::stopped || advice.end == AdviceEnd::budget)
    facts.emplace_back("The search ended early, so a better change may exist");
  return {{"name", config.name},
          {"question", "Which changes help most?"},
          {"answer", verdict},
          {"facts", facts},
          {"setup", setup_json(config, advice.first_run)},
          {"compared", std::move(compared)},
          {"assessment", caveats_json(*advice.assessment)}};
}

std::string format_recommended_config(const ConfigFile& config, const Advice& advice,
                                      const std::filesystem::path& file,
                                      const std::vector<std::string>& slo) {
  JsonValue best = advice.config;
  // `accept` may name warnings that the changes have removed, which would be a config error.
  std::erase_if(best.members, [](const auto& member) { return member.first == "accept"; });
  // A single run would write its result over a config at results/NAME.json.
  const std::string name = config.name + "_advised";
  const JsonValue* runs = best.find("replications");
  const bool collides =
      file == "results/" + name + ".json" && (runs == nullptr || runs->text == "1");
  set_value(best, "/name", JsonValue::of_string(collides ? name + "_run" : name));
  rebase_config_paths(best, config.folder_from(file.parent_path()));
  // The config of a single run has no SLO. With it, `advise` can continue from the new config.
  if (!slo.empty()) {
    JsonValue list{.kind = JsonValue::Kind::array};
    for (const std::string& part : slo) list.elements.push_back(JsonValue::of_string(part));
    set_value(best, "/objective", std::move(list));
  }
  return pretty_json_text(best) + "\n";
}

}  // namespace shardsim
