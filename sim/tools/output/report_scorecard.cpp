#include "sim/tools/output/report_scorecard.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>

#include "sim/config/json_text.h"
#include "sim/config/parse_double.h"
#include "sim/metrics/resource_kinds.h"
#include "sim/tools/output/data_table.h"
#include "sim/tools/results/demand_text.h"
#include "sim/tools/results/metric_text.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// A timeline with three significant digits, and without the starts of its intervals.
Json abridged_timeline(Json timeline) {
  if (timeline.is_null()) return timeline;
  timeline.erase("start_s");
  for (Json& column : timeline) {
    if (!column.is_array()) continue;
    for (Json& value : column) {
      if (!value.is_number_float()) continue;
      const double exact = value.get<double>();
      value = text_as_number<double>(fmt::format("{:.3g}", exact)).value_or(exact);
    }
  }
  return timeline;
}

std::string scorecard_cell_values(const Json& cell) {
  const auto percent = [&](const char* name) {
    return format_percent(number_of_json(cell.at(name)).value_or(NAN));
  };
  const bool has_demand = cell.contains("demand");
  const ResourceKind resource =
      resource_kind_named(cell.value(has_demand ? "demand_resource" : "resource", ""));
  return fmt::format("{} {} ({}); errors {} in the measurement interval, {} before it",
                     has_demand ? "demand" : "peak utilization",
                     has_demand ? demand_text(number_of_json(cell.at("demand")).value_or(NAN))
                                : percent("utilization"),
                     description_of(resource).label(), percent("errors"), percent("errors_before"));
}

/// Summaries of earlier releases have no marks.
std::string stored_cell_mark(const Json& cell, const Json& card) {
  if (cell.contains("mark")) return cell["mark"];
  std::string state = cell.at("state");
  if (state == "fails" || state == "undecided") return state;
  if (state != "holds" || !cell.value("applicable", true)) return "none";
  const double demand =
      number_of_json(cell.value("demand", cell.value("utilization", Json{}))).value_or(NAN);
  return demand > 1 - card.value("wanted_headroom", kWantedHeadroom) ? "tight" : "holds";
}

void append_stored_measurement_rows(DataTable& table, const Json& designs) {
  const Json measurements = designs.at(0).value("measurements", Json::array());
  for (std::size_t i = 0; i < measurements.size(); ++i) {
    table.rows.push_back({measurements[i].at("label").get<std::string>()});
    for (const Json& design : designs)
      table.rows.back().emplace_back(design.at("measurements").at(i).value("text", ""));
  }
  const auto has_limit = [](const Json& d) { return d.value("growth_limit", Json{}).is_number(); };
  if (std::none_of(designs.begin(), designs.end(), has_limit)) return;
  table.rows.push_back({std::string{"growth limit"}});
  for (const Json& design : designs) {
    table.rows.back().emplace_back(
        has_limit(design) ? fmt::format("{:.1f}x", design["growth_limit"].get<double>()) : "-");
  }
}

DataTable scorecard_table_for_latex(const Json& card) {
  const std::string title = card.value("title", "");
  DataTable table{{{title.empty() ? "challenge" : "challenge (" + title + ")"}}};
  for (const Json& name : card.at("challenges")) table.rows.push_back({name.get<std::string>()});
  for (const Json& design : card.at("designs")) {
    table.columns.push_back({design.value("name", "")});
    for (std::size_t i = 0; i < table.rows.size(); ++i) {
      const Json& cell = design.at("cells").at(i);
      const std::string mark = stored_cell_mark(cell, card);
      table.rows[i].emplace_back((mark == "fails"       ? "× "
                                  : mark == "tight"     ? "! "
                                  : mark == "undecided" ? "? "
                                                        : "") +
                                 cell.value("text", ""));
    }
  }
  append_stored_measurement_rows(table, card.at("designs"));
  return table;
}

/// A line break in a user's name would end the comment.
std::string latex_comment_line(std::string text) {
  std::ranges::replace(text, '\n', ' ');
  std::ranges::replace(text, '\r', ' ');
  return text.empty() ? "" : "% " + text + "\n";
}

}  // namespace

void add_scorecard_timelines(Json& section, std::span<const RunRecord> runs,
                             const std::vector<Json>& charts) {
  const auto add_to_cell = [&](Json& cell) {
    cell["values"] = scorecard_cell_values(cell);
    Json& point = section.at("points").at(cell.at("point").get<std::size_t>());
    const auto run = std::ranges::find_if(runs, [&](const RunRecord& r) {
      return r.file.ends_with(cell.value("file", "")) && cell.at("seed") == r.seed &&
             selection_json(r.point) == point.at("values");
    });
    if (run == runs.end()) {
      point["missing"] = Json::array({"timeline"});
      return;
    }
    const Json& own = charts[static_cast<std::size_t>(run - runs.begin())];
    point["timeline"] = abridged_timeline(own.at("timeline"));
    for (const char* name : {"challenge", "events", "moves", "missing", "skipped"}) {
      if (own.contains(name)) point[name] = own[name];
    }
  };
  for (Json& card : section.at("scorecards")) {
    for (Json& design : card.at("designs")) {
      for (Json& cell : design.at("cells")) {
        if (cell.contains("point")) add_to_cell(cell);
      }
    }
  }
}

void add_missing_marks(Json& scorecards) {
  for (Json& card : scorecards) {
    for (Json& design : card.at("designs")) {
      for (Json& cell : design.at("cells")) cell["mark"] = stored_cell_mark(cell, card);
    }
  }
}

bool can_rank_scorecards_again(const Json& summary, std::size_t results) {
  if (!summary.contains("scorecards")) return true;
  const auto has_candidate = [](const Json& card) { return card.at("result") != "none_holds"; };
  const Json& cards = summary["scorecards"];
  return std::any_of(cards.begin(), cards.end(), has_candidate) &&
         (!summary.contains("points") || summary["points"].size() == results);
}

std::string latex_scorecards(const Json& section) {
  std::string text;
  for (const Json& card : section.at("scorecards")) {
    if (!text.empty()) text += '\n';
    for (const Json& line : card.at("verdict")) text += latex_comment_line(line.get<std::string>());
    text += latex_comment_line(card.value("price", ""));
    text += latex_comment_line(card.value("measurements_legend", ""));
    text += latex_table(scorecard_table_for_latex(card));
  }
  return text;
}

std::string scorecard_caption_facts(const Json& section) {
  return without_prefix(section.at("scorecards").at(0).value("legend", ""), "Cells: ") +
         "; shares are in percent, a cross marks a failure, ! too little headroom, and a dash a "
         "missing run";
}

ProblemNotes stored_problem_notes(const Json& summary, std::span<const RunRecord> runs) {
  const std::vector<std::string> none;
  ProblemNotes notes{summary.value("/scorecards/0/notes"_json_pointer, none),
                     summary.value("/scorecards/0/impossible_challenges"_json_pointer, none)};
  notes.headroom = summary.value("/scorecards/0/wanted_headroom"_json_pointer, kWantedHeadroom);
  std::map<std::string, Selection> points;  // by file name
  for (const RunRecord& run : runs) points[run.file.substr(run.file.rfind('/') + 1)] = run.point;
  for (const Json& card : summary.value("scorecards", Json::array())) {
    for (const Json& design : card.at("designs")) {
      for (const Json& cell : design.at("cells")) {
        const auto point = points.find(cell.value("file", ""));
        if (point == points.end()) continue;
        const auto strength = "/strengths"_json_pointer / cell.value("challenge", "") / "text";
        notes.strengths[point->second].text = card.value(strength, "");
        if (!cell.value("applicable", true)) notes.inapplicable.insert(point->second);
        if (cell.value("fresh_reads_guaranteed", false))
          notes.with_fresh_reads.insert(point->second);
      }
    }
  }
  return notes;
}

}  // namespace shardsim
