#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <nlohmann/json.hpp>

#include "sim/config/readable.h"
#include "sim/tools/output/assessment_output.h"
#include "sim/tools/output/comparison.h"
#include "sim/tools/output/report_section.h"
#include "sim/tools/results/design_names.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/ranking_metric.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// The challenge, which the name of a named design omits.
std::string challenge_suffix(const Selection& point) {
  const std::string* challenge = selected_value(point, kChallengeName);
  if (challenge == nullptr || selected_value(point, kPointName) == nullptr) return {};
  return ", " + value_text(*challenge);
}

std::string compared_point_name(const Selection& point) {
  return design_name(point) + challenge_suffix(point);
}

std::string point_prefix(const Selection& point) {
  return point.empty() ? "" : "[" + compared_point_name(point) + "] ";
}

/// A relative change with its confidence interval: "+12.0% (+8.1% to +16.2%)", or from a factor of
/// 3 on "150x (141 to 158)".
std::string relative_change_text(const Change& c) {
  const double ratio = c.relative.value + 1;
  if (!std::isfinite(ratio)) return "-";
  const bool large = ratio >= 3;
  const auto text = [&](double r) {
    return large ? readable_ratio(r) : fmt::format("{:+.1f}%", (r - 1) * 100);
  };
  std::string change = text(ratio) + (large ? "x" : "");
  if (std::isnan(c.times.low)) return change;
  const std::string low = text(c.times.low);
  if (std::isinf(c.times.high)) return fmt::format("{} ({} or more)", change, low);
  const std::string high = text(c.times.high);
  return low == high ? change : fmt::format("{} ({} to {})", change, low, high);
}

TableCell relative_change_cell(const Change& change) {
  return NumberCell{
      .value = {change.relative.value, NAN, change.times.low - 1, change.times.high - 1},
      .text = change.none() ? "none"
              : !change.differs
                  ? "not significant"
                  : relative_change_text(change) + (change.needs_more_seeds() ? ", 1 seed" : "")};
}

/// A change as one line: "[ring] get p99 2.85ms to 3.19ms, +12.0% (+8.1% to +16.2%)"
std::string format_change_line(const Change& change, const ComparedResult& compared) {
  // Imbalances need different labels if several are compared.
  std::vector<std::string> metrics{change.metric};
  if (std::ranges::contains(compared.changes, kImbalance, &Change::metric))
    append_unique(metrics, std::string{kImbalance});
  const std::string relative = relative_change_text(change);
  return fmt::format("{}{} {} to {}{}", point_prefix(change.point), column_headings(metrics)[0],
                     format_table_value(change.metric, change.before.value),
                     format_table_value(change.metric, change.after.value),
                     relative == "-" ? "" : ", " + relative);
}

/// A limit with the change that exceeds it or may exceed it, or with the value that is missing.
std::string format_limit_line(const LimitCheck& limit, const ComparedResult& compared) {
  const Change& change = limit.change;
  if (limit.state == LimitCheck::State::exceeded || limit.state == LimitCheck::State::needs_seeds)
    return limit.text + ": " + format_change_line(change, compared);
  return fmt::format(
      "{}: {}not measured in {}", limit.text, point_prefix(change.point),
      limit.state == LimitCheck::State::lacks_before ? compared.before : compared.after);
}

/// Rates with their intervals would make the table too wide. The change has its own interval.
TableCell compared_number_cell(const std::string& metric, const Estimate& value,
                               const std::string& letter) {
  return NumberCell{metric, metric == kMaxThroughput ? Estimate{value.value} : value, letter,
                    false};
}

TableCell baseline_value_cell(const Change& change) {
  return compared_number_cell(change.metric, change.before, change.letter_before);
}

TableCell compared_value_cell(const Change& change) {
  return compared_number_cell(change.metric, change.after, change.letter_after);
}

constexpr const char* kRelativeChange = "change_fraction";

/// The cells that follow the label of a change's metric.
using ChangeCells = std::function<std::vector<TableCell>(const Change&)>;

/// A row per change. CSV has one table; other formats have one per point, headed by its name.
Document metric_change_tables(const std::vector<Change>& changes,
                              const std::vector<TableColumn>& values, const ChangeCells& cells,
                              bool exported) {
  std::vector<std::string> metrics;
  for (const Change& c : changes) append_unique(metrics, c.metric);
  const std::vector<std::string> labels = column_headings(metrics);
  const auto table_with = [&](std::vector<TableColumn> columns) {
    columns.append_range(values);
    return DataTable{std::move(columns)};
  };
  Document doc;
  DataTable csv = table_with({{"metric"}, {"at"}});
  const bool has_verdicts = values.back().csv_title == kRelativeChange;
  if (has_verdicts) csv.columns.push_back({"significant"});
  for (auto c = changes.begin(); c != changes.end();) {
    const Selection& point = c->point;
    DataTable table = table_with({{point.empty() ? "metric" : compared_point_name(point)}});
    for (; c != changes.end() && c->point == point; ++c) {
      const auto m =
          static_cast<std::size_t>(std::ranges::find(metrics, c->metric) - metrics.begin());
      std::ranges::move(cells(*c), std::back_inserter(table.rows.emplace_back(1, labels[m])));
      csv.rows.push_back({dotted_name(c->metric), selection_text(point) + challenge_suffix(point)});
      std::ranges::move(cells(*c), std::back_inserter(csv.rows.back()));
      if (has_verdicts) csv.rows.back().emplace_back(c->is_significant() ? "1" : "0");
    }
    doc.blank_line().table(std::move(table), exported ? TableIn::all_but_csv : TableIn::terminal);
  }
  if (exported && !changes.empty()) doc.table(std::move(csv), TableIn::csv);
  return doc;
}

Document side_by_side_tables(std::span<const ComparedResult> all) {
  std::vector<std::string> paths{all[0].before};
  for (const ComparedResult& c : all) paths.push_back(c.after);
  const auto cells = [&](const Change& first) {
    std::vector<TableCell> row{baseline_value_cell(first)};
    for (const ComparedResult& c : all) {
      const auto same = std::ranges::find_if(c.changes, [&](const Change& other) {
        return other.metric == first.metric && other.point == first.point;
      });
      row.push_back(same == c.changes.end() ? TableCell{"-"} : compared_value_cell(*same));
    }
    return row;
  };
  std::vector<TableColumn> results;
  for (const std::string& name : unique_file_stems(paths)) results.push_back({name, Align::right});
  return metric_change_tables(all[0].changes, results, cells, true);
}

/// Such as "data lost 16.9%"; of a sweep, its worst point's.
std::vector<std::string> describe_worst_harms(const Assessment& assessment) {
  const Ranking& ranking = assessment.ranking;
  std::vector<std::string> texts;
  for (const Harm& harm : harms()) {
    MeasuredHarm worst{harm, 0};
    for (const std::vector<MeasuredHarm>& of_design : ranking.harms) {
      const auto measured = std::ranges::find(of_design, harm.metric, &Harm::metric);
      if (measured != of_design.end()) worst.value = std::max(worst.value, measured->value);
    }
    if (worst.value > 0)
      texts.push_back(fmt::format("{} {}{}", harm.label, ranking.points.size() > 1 ? "up to " : "",
                                  worst.value_text()));
  }
  return texts;
}

/// What qualifies the max throughput of a result; empty if it is measured as configured.
std::string max_throughput_note(const std::string& path, const Ranking& ranking) {
  const auto is_estimate = [](const PointRuns& p) {
    return p.mean(kMaxThroughput) > 0 && is_unconfirmed(p, kMaxThroughput);
  };
  const std::string text =
      (std::ranges::any_of(ranking.points, is_estimate) ? " an estimate" : "") +
      qualifier_of_metric(ranking, kMaxThroughput);
  return text.empty() ? "" : fmt::format("The max throughput of {} is{}", path, text);
}

std::string metric_changes_summary(const ComparedResult& compared) {
  if (compared.changes.empty()) return "The results have no point and metric in common";
  std::vector<Change> significant = compared.changes;
  std::erase_if(significant, [](const Change& c) {
    return !c.is_significant() || (c.before.value == INFINITY && c.after.value == INFINITY);
  });
  const auto size = [](const Change& c) {
    return std::isfinite(c.relative.value) ? std::abs(c.relative.value) : HUGE_VAL;
  };
  if (significant.empty()) {
    if (compared.fails() || !compared.verdicts.empty()) return "No other significant difference";
    const Change& untested = *std::ranges::max_element(
        compared.changes, {}, [&](const Change& c) { return c.needs_more_seeds() ? size(c) : -1; });
    if (untested.needs_more_seeds()) {
      return fmt::format("Largest change: {}. One seed cannot confirm it; run both with --seeds 8",
                         format_change_line(untested, compared));
    }
    return describe_worst_harms(compared.assessment_before) ==
                   describe_worst_harms(compared.assessment_after)
               ? "No significant difference"
               : "No significant difference in latency, errors or imbalance; data loss and stale "
                 "reads are not "
                 "tested";
  }
  const auto most = std::ranges::max_element(significant, {}, size);
  std::string largest = format_change_line(*most, compared);
  const auto limit = std::ranges::max_element(
      significant, {}, [&](const Change& c) { return c.metric == kMaxThroughput ? size(c) : 0; });
  if (limit->metric == kMaxThroughput && limit != most)
    largest += "; " + format_change_line(*limit, compared);
  return significant.size() == 1
             ? "Significant change: " + largest
             : fmt::format("Largest of {} significant changes: {}", significant.size(), largest);
}

std::vector<std::string> comparison_summary(const ComparedResult& compared) {
  std::vector<std::string> lines;
  for (const ChangedVerdict& v : compared.verdicts) {
    lines.push_back(fmt::format("{}{}{}", point_prefix(v.point),
                                v.holds ? "Now holds; before, " : "No longer holds: ", v.reason));
  }
  if (compared.unmatched_challenges > 0) {
    lines.push_back(fmt::format(
        "Not compared: {} that only one result has, as when a design is skipped or redefined",
        format_counted_noun(static_cast<double>(compared.unmatched_challenges), "scorecard cell")));
  }
  lines.push_back(metric_changes_summary(compared));
  return lines;
}

/// One result against the baseline. Among several results, only its significant changes are listed.
Document result_vs_baseline_document(const ComparedResult& compared, bool is_only_result) {
  constexpr std::size_t kMaxSettings = 12;
  Document doc;
  doc.heading(fmt::format("{} against baseline {}", compared.after, compared.before),
              is_only_result ? Verbosity::normal : Verbosity::quiet);
  doc.text(compared.settings.empty() ? "Changed settings: none" : "Changed settings:");
  for (std::size_t i = 0; i < compared.settings.size(); ++i) {
    doc.note(compared.settings[i], i < kMaxSettings ? Verbosity::normal : Verbosity::verbose);
  }
  if (compared.settings.size() > kMaxSettings) {
    doc.note(fmt::format("{} in all; --verbose lists them", compared.settings.size()));
  }
  if (!compared.runs.empty()) doc.text("Seeds: " + compared.runs);
  std::vector<Change> changes = compared.changes;
  if (!is_only_result) std::erase_if(changes, [](const Change& c) { return !c.differs; });
  const auto cells = [](const Change& c) {
    return std::vector<TableCell>{baseline_value_cell(c), compared_value_cell(c),
                                  relative_change_cell(c)};
  };
  const std::vector<TableColumn> columns{
      {"before", Align::right}, {"after", Align::right}, {"change", Align::right, kRelativeChange}};
  doc.append(metric_change_tables(changes, columns, cells, is_only_result));
  if (!changes.empty()) doc.note("± and ranges are 95% confidence intervals");
  if (std::ranges::contains(changes, kMaxThroughput, &Change::metric)) {
    doc.note(max_throughput_note(compared.before, compared.assessment_before.ranking));
    doc.note(max_throughput_note(compared.after, compared.assessment_after.ranking));
  }
  doc.note("Values that share a letter do not differ significantly.", Verbosity::verbose)
      .blank_line();
  for (const LimitCheck& limit : compared.limits) {
    doc.summary(fmt::format(
        "{}: {}{}", limit.state == LimitCheck::State::exceeded ? "Failed" : "Undecided",
        format_limit_line(limit, compared),
        limit.state == LimitCheck::State::needs_seeds ? "; try more seeds (--seeds N)" : ""));
  }
  doc.append(caveats_of_results(compared));
  for (const std::string& line : comparison_summary(compared)) doc.summary(line);
  return doc;
}

Json compared_result_json(const ComparedResult& compared) {
  Json all{{"before", compared.before}, {"after", compared.after}, {"settings", compared.settings}};
  for (const char* list : {"changes", "broken", "undecided"}) all[list] = Json::array();
  for (const Change& change : compared.changes) {
    all["changes"].push_back({{"values", selection_json(change.point)},
                              {"metric", change.metric},
                              {"before", json_of_number(change.before.value)},
                              {"after", json_of_number(change.after.value)},
                              {"change", json_of_number(change.relative.value)},
                              {"within", json_of_number(change.relative.within)},
                              {"at_least", json_of_number(change.times.low - 1)},
                              {"at_most", json_of_number(change.times.high - 1)},
                              {"differs", change.is_significant()},
                              {"letters", {change.letter_before, change.letter_after}}});
  }
  for (const LimitCheck& limit : compared.limits) {
    all[limit.state == LimitCheck::State::exceeded ? "broken" : "undecided"].push_back(
        format_limit_line(limit, compared));
  }
  for (const ChangedVerdict& v : compared.verdicts) {
    all["changed_verdicts"].push_back(
        {{"values", selection_json(v.point)}, {"holds", v.holds}, {"reason", v.reason}});
  }
  all["answer"] = as_sentences(comparison_summary(compared));
  all["harms"] = {{"before", describe_worst_harms(compared.assessment_before)},
                  {"after", describe_worst_harms(compared.assessment_after)}};
  all["assessment"] = {{"before", caveats_json(compared.assessment_before)},
                       {"after", caveats_json(compared.assessment_after)}};
  return all;
}

}  // namespace

Document caveats_of_results(const ComparedResult& compared) {
  const Document before = caveats_document(compared.assessment_before);
  const Document after = caveats_document(compared.assessment_after);
  Document doc;
  // Calls `add` with each line of either result and its label, once for those that both have.
  const auto for_each_line = [&](const auto& lines_of, const auto& add) {
    for (const Document* own : {&before, &after}) {
      const std::vector<std::string> others = lines_of(own == &before ? after : before);
      for (const std::string& line : lines_of(*own)) {
        const bool is_shared = std::ranges::contains(others, line);
        if (is_shared && own == &after) continue;
        const std::string& path = own == &before ? compared.before : compared.after;
        add(fmt::format("[{}] {}", is_shared ? "both" : path, line),
            std::ranges::contains(own->summary_lines(), line));
      }
    }
  };
  for_each_line([](const Document& own) { return own.warnings(); },
                [&](const std::string& text, bool /*is_summary*/) { doc.warning(text); });
  for_each_line([](const Document& own) { return own.summary_lines(Verbosity::normal); },
                [&](const std::string& text, bool is_summary) {
                  doc.text(text, is_summary ? Verbosity::quiet : Verbosity::normal);
                });
  return doc;
}

Document comparison_document(std::span<const ComparedResult> all) {
  Document doc = all.size() == 1 ? Document{} : side_by_side_tables(all);
  for (const ComparedResult& c : all) doc.append(result_vs_baseline_document(c, all.size() == 1));
  return doc;
}

Json comparison_json(std::span<const ComparedResult> all) {
  Json list = Json::array();
  for (const ComparedResult& c : all) list.push_back(compared_result_json(c));
  return list.size() == 1 ? list[0] : list;
}

}  // namespace shardsim
