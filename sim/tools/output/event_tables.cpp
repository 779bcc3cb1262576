#include "sim/tools/output/event_tables.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <utility>
#include <vector>

#include "sim/config/readable.h"
#include "sim/metrics/utilization_levels.h"
#include "sim/tools/results/demand_text.h"
#include "sim/tools/results/harm_lines.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/slo.h"

namespace shardsim {

namespace {

constexpr std::size_t kMaxDetailedDesigns = 3;
constexpr std::size_t kMaxDesignsWithEvents = 24;

struct EventRow {
  std::string design{};
  EventMetrics event{};
  bool is_before{};
};

std::string event_time_text(double s) { return s > 0 ? format_duration(s) : "0s"; }

std::pair<double, double> severity_of_event(const EventMetrics& event) {
  return {std::fmax(event.recovery_s, 0), std::fmax(event.worst_p99_us, 0)};
}

/// Each event under the seed in which it is worst.
RunEvents worst_events_over_seeds(const PointRuns& design) {
  RunEvents worst;
  for (const RunRecord* run : design.runs) {
    const RunEvents* own = run->metrics.events();
    if (own == nullptr) continue;
    if (worst.events.empty()) worst = *own;
    for (std::size_t i = 0; i < std::min(worst.events.size(), own->events.size()); ++i)
      worst.events[i] = std::ranges::max(worst.events[i], own->events[i], {}, severity_of_event);
  }
  return worst;
}

std::vector<EventRow> rows_of_events(const RunEvents& run, const std::string& design) {
  std::vector<EventRow> rows;
  if (run.before && !run.events.empty()) rows.push_back({design, *run.before, true});
  for (const EventMetrics& event : run.events) rows.push_back({design, event});
  return rows;
}

std::string title_of_event(const EventRow& row) {
  return row.is_before ? "before" : event_time_text(row.event.at_s) + ": " + row.event.name;
}

/// Designs are listed below their event. Columns that no row has a value for are left out.
DataTable table_of_event_rows(const std::vector<EventRow>& rows) {
  DataTable table{{{"event"}}};
  std::vector<std::size_t> places;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const bool has_design = !rows[i].design.empty();
    if (!has_design || i == 0 || title_of_event(rows[i]) != title_of_event(rows[i - 1]))
      table.rows.emplace_back(1, title_of_event(rows[i]));
    if (has_design) table.rows.emplace_back(1, "  " + rows[i].design);
    places.push_back(table.rows.size() - 1);
  }
  const auto add = [&](const std::string& title, Align align,
                       const std::function<std::string(const EventRow&)>& text_of_row) {
    if (std::ranges::all_of(rows, &std::string::empty, text_of_row)) return;
    table.columns.push_back({.title = title, .align = align, .optional = title == "p99"});
    for (std::vector<TableCell>& cells : table.rows) cells.emplace_back("");
    for (std::size_t i = 0; i < rows.size(); ++i)
      table.rows[places[i]].back() = text_of_row(rows[i]).empty() ? "-" : text_of_row(rows[i]);
  };
  add("recovery", Align::right,
      [](const EventRow& r) { return r.is_before ? "" : recovery_text(r.event); });
  add("errors", Align::right, [](const EventRow& r) { return readable_count(r.event.errors); });
  add("p99", Align::right, [](const EventRow& r) {
    const auto judged = r.event.judged_values.find(kP99);
    return judged == r.event.judged_values.end() ? "" : format_value(kP99, judged->second);
  });
  add("worst p99", Align::right, [](const EventRow& r) {
    return std::isnan(r.event.worst_p99_us) ? "" : format_value(kP99, r.event.worst_p99_us);
  });
  add("of", Align::left, [](const EventRow& r) { return r.event.worst_operation; });
  add("demand", Align::right, [](const EventRow& r) {
    return std::isnan(r.event.demand)
               ? ""
               : demand_text(r.event.demand,
                             r.event.is_demand_capped ? DemandBound::lower : DemandBound::none);
  });
  add("min hits", Align::right, [](const EventRow& r) {
    return std::isnan(r.event.min_hit_ratio) ? "" : format_percent(r.event.min_hit_ratio);
  });
  add("peak backlog", Align::left, [](const EventRow& r) {
    const EventMetrics& e = r.event;
    return e.backlog.empty() ? ""
                             : e.backlog + " " +
                                   (e.is_backlog_in_seconds ? format_duration(e.peak_backlog)
                                                            : readable_count(e.peak_backlog));
  });
  add("later miss at", Align::right, [](const EventRow& r) {
    return std::isnan(r.event.later_miss_s) ? "" : event_time_text(r.event.later_miss_s);
  });
  return table;
}

/// The titles of the events in order of time; of many, only those with the slowest recoveries.
std::vector<std::string> titles_of_worst_events(std::vector<EventRow> rows) {
  constexpr std::size_t kMaxEvents = 6;
  std::ranges::stable_sort(rows, std::greater{},
                           [](const EventRow& row) { return severity_of_event(row.event); });
  std::set<std::pair<double, std::string>> worst;
  for (const EventRow& row : rows) {
    if (worst.size() < kMaxEvents) worst.emplace(row.event.at_s, title_of_event(row));
  }
  return std::ranges::to<std::vector>(std::views::values(worst));
}

/// The rows of the events that some design needs time to recover from. A design that is saturated
/// before the events says nothing about them.
std::vector<EventRow> rows_with_recoveries(const std::vector<EventRow>& rows) {
  std::vector<EventRow> slow;
  std::optional<std::string> saturated;
  for (const EventRow& row : rows) {
    if (row.is_before && row.event.demand > kSaturated) saturated = row.design;
    if (!row.is_before && row.design != saturated && row.event.recovery_s != 0) slow.push_back(row);
  }
  return slow;
}

/// A row for each design, with the errors and the worst p99 of all events.
DataTable table_of_recoveries(std::vector<EventRow> rows) {
  const std::vector<std::string> titles = titles_of_worst_events(rows_with_recoveries(rows));
  std::map<std::string, double> usual_p99_us;  // by design
  for (const EventRow& row : rows) {
    if (row.is_before) usual_p99_us[row.design] = row.event.worst_p99_us;
  }
  std::erase_if(rows, [](const EventRow& row) { return row.is_before; });
  const auto p99_text = [](double us) { return std::isnan(us) ? "-" : format_value(kP99, us); };
  DataTable table{{{"slowest recoveries"}}};
  if (titles.empty()) table.columns.push_back({"any event", Align::right});
  for (const std::string& title : titles) table.columns.push_back({title, Align::right});
  table.columns.push_back({"all errors", Align::right});
  table.columns.push_back({"worst p99", Align::right});
  if (!usual_p99_us.empty()) table.columns.push_back({"p99 before", Align::right});
  const auto is_same_design = [](const EventRow& a, const EventRow& b) {
    return a.design == b.design;
  };
  for (const auto own : std::views::chunk_by(rows, is_same_design)) {
    std::vector<TableCell>& cells = table.rows.emplace_back(1, own.front().design);
    if (titles.empty()) {
      const auto severity = [](const EventRow& row) { return severity_of_event(row.event); };
      cells.emplace_back(recovery_text(std::ranges::max_element(own, {}, severity)->event));
    }
    for (const std::string& title : titles) {
      const auto row = std::ranges::find(own, title, title_of_event);
      cells.emplace_back(row == own.end() ? "-" : recovery_text(row->event));
    }
    double errors = 0;
    double worst_p99_us = NAN;
    for (const EventRow& row : own) {
      errors += row.event.errors;
      worst_p99_us = std::fmax(worst_p99_us, row.event.worst_p99_us);
    }
    cells.emplace_back(readable_count(errors));
    cells.emplace_back(p99_text(worst_p99_us));
    if (usual_p99_us.empty()) continue;
    const auto usual = usual_p99_us.find(own.front().design);
    cells.emplace_back(usual == usual_p99_us.end() ? "-" : p99_text(usual->second));
  }
  return table;
}

}  // namespace

std::string recovery_text(const EventMetrics& event) {
  return std::isnan(event.recovery_s) ? "unknown" : format_value(kRecoveryTime, event.recovery_s);
}

const EventMetrics* worst_event_of(const PointRuns& design) {
  const EventMetrics* worst = nullptr;
  for (const RunRecord* run : design.runs) {
    const RunEvents* own = run->metrics.events();
    if (own != nullptr &&
        (worst == nullptr || severity_of_event(own->worst()) > severity_of_event(*worst)))
      worst = &own->worst();
  }
  return worst;
}

std::string event_columns_note(std::span<const Expectation> slo) {
  return fmt::format(
      "A recovery lasts from the event until errors and backlogs are as usual, and {}. {}The worst "
      "p99 is that of the slowest operation at the worst moment, and demand is the load of the "
      "busiest resource.",
      slo.empty() ? "p99 is within twice the usual" : slo_list_text(slo),
      slo.empty() ? "" : "The SLO applies to all requests up to 5s after that. ");
}

std::string cut_short_note(std::string_view subject) {
  return fmt::format(
      "{}: overloaded before any event, so the run ends early. With --set duration=TIME, it plays "
      "all events.",
      subject);
}

std::string cut_short_note(const Ranking& ranking, const DesignNames& names) {
  std::vector<std::size_t> designs;
  for (std::size_t d = 0; d < ranking.points.size(); ++d) {
    const RunEvents* events = ranking.points[d].runs[0]->metrics.events();
    if (events != nullptr && events->is_cut_short) designs.push_back(d);
  }
  if (designs.empty()) return {};
  return cut_short_note(
      format_design_list(designs, [&](std::size_t d) { return '"' + names.name(d) + '"'; }, ", "));
}

bool is_saturated_before_events(const PointRuns& design) {
  return std::ranges::any_of(design.runs, [](const RunRecord* run) {
    const RunEvents* own = run->metrics.events();
    return own != nullptr && own->before && own->before->demand > kSaturated;
  });
}

std::string skipped_time_note(const Ranking& ranking) {
  double min_share = 1;
  double max_share = 0;
  for (const PointRuns& design : ranking.points) {
    for (const RunRecord* run : design.runs) {
      if (const RunEvents* events = run->metrics.events()) {
        min_share = std::min(min_share, 1 - events->skipped.share);
        max_share = std::max(max_share, 1 - events->skipped.share);
      }
    }
  }
  if (min_share == 1) return {};
  const std::string least = fmt::format("{:.0f}%", std::ceil(100 * min_share));
  const std::string most = fmt::format("{:.0f}%", std::ceil(100 * max_share));
  return fmt::format(
      "Sampled: {} of the time was simulated, and steady stretches are extrapolated. --set "
      "detail=all simulates every request.",
      least == most ? least : least + " to " + most);
}

DataTable event_table(const RunEvents* run) {
  return run == nullptr ? DataTable{} : table_of_event_rows(rows_of_events(*run, ""));
}

DataTable events_of_best_design_table(const Ranking& ranking, const DesignNames& names,
                                      bool verbose) {
  if (verbose || ranking.points.size() <= kMaxDetailedDesigns || ranking.groups.size() != 1)
    return {};
  std::vector<EventRow> rows =
      rows_of_events(worst_events_over_seeds(ranking.points[ranking.best]), "");
  if (rows.empty()) return {};
  const std::vector<std::string> titles =
      titles_of_worst_events({rows.begin() + (rows[0].is_before ? 1 : 0), rows.end()});
  const std::size_t omitted = std::erase_if(rows, [&](const EventRow& row) {
    return !row.is_before && !std::ranges::contains(titles, title_of_event(row));
  });
  DataTable table = table_of_event_rows(rows);
  table.columns[0].title = fmt::format("{} with \"{}\"", omitted > 0 ? "worst events" : "events",
                                       names.name(ranking.best));
  return table;
}

DataTable events_by_design_table(const Ranking& ranking, const DesignNames& names, bool verbose) {
  if (ranking.points.size() > kMaxDesignsWithEvents) return {};
  std::vector<EventRow> rows;
  for (std::size_t d = 0; d < ranking.points.size(); ++d)
    rows.append_range(rows_of_events(worst_events_over_seeds(ranking.points[d]),
                                     ranking.points.size() > 1 ? names.name(d) : ""));
  if (rows.empty()) return {};
  if (ranking.points.size() > kMaxDetailedDesigns && !verbose) return table_of_recoveries(rows);
  std::ranges::stable_sort(rows, {},
                           [](const EventRow& row) { return row.is_before ? -1 : row.event.at_s; });
  return table_of_event_rows(rows);
}

}  // namespace shardsim
