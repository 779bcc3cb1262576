#include "sim/tools/results/event_effects.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <span>

#include "sim/config/json_text.h"
#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/scenario/time_scales.h"
#include "sim/tools/results/declared_traits.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/metric_values.h"
#include "sim/tools/results/selection.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

double json_duration_s(const Json& value) {
  if (!value.is_string()) return 0;
  const auto parsed = parse_duration(JsonValue::of_string(value));
  return parsed.value ? seconds(*parsed.value) : 0;
}

double json_duration_member_s(const Json& entry, const char* member) {
  return entry.contains(member) ? json_duration_s(entry.at(member)) : 0;
}

struct TimelineInterval {
  double offered{};
  double errors{};
  double caused_errors{};  ///< see the metric timeline.failed_by_cause
  double in_flight{};      ///< at its end
  double p99_us{NAN};
  double cpu{NAN};
};

/// `timeline` has the columns of all requests, or those of one operation, which lack the causes.
std::vector<TimelineInterval> intervals_of(const Json& timeline) {
  std::vector<TimelineInterval> all;
  for (std::size_t row = 0; row < timeline.at("failed").size(); ++row) {
    const auto at = [&](const char* column, double missing = NAN) {
      const double value =
          timeline.contains(column) ? number_of_json(timeline[column].at(row)).value_or(NAN) : NAN;
      return std::isnan(value) ? missing : value;
    };
    // An unknown p99 then depends on requests that are stuck, which the run's own counts as failed.
    const bool has_unfinished = at("unfinished") > 0;
    all.push_back({.offered = at("offered"),
                   .errors = at("failed"),
                   .caused_errors = at("failed_by_cause", at("failed")),
                   .in_flight = at("in_flight", 0),
                   .p99_us = at("p99_us", has_unfinished ? INFINITY : NAN),
                   .cpu = at("max_utilisation")});
  }
  return all;
}

/// The worst of the intervals from one event to the next. The next event may slow down or fail the
/// requests that are in flight when it begins, so these do not count in a part that is normal then.
class TimelinePart {
 public:
  /// `quiet` is the baseline, or null for the baseline itself.
  TimelinePart(std::span<const TimelineInterval> timeline, std::size_t first, std::size_t end,
               const TimelinePart* quiet)
      : intervals_(std::from_range, timeline.subspan(first, end - first)), quiet_(quiet) {
    for (const TimelineInterval& interval : intervals_) {
      errors += interval.caused_errors;
      cpu = std::fmax(cpu, interval.cpu);
    }
    if (end < timeline.size() && !intervals_.empty()) drop_requests_in_flight();
    for (const TimelineInterval& interval : intervals_) {
      max_errors_ = std::max(max_errors_, interval.errors);
      p99_us = std::fmax(p99_us, interval.p99_us);
    }
  }

  /// The number of intervals up to the last abnormal one.
  std::size_t abnormal_intervals() const {
    const auto last = std::find_if(intervals_.rbegin(), intervals_.rend(),
                                   [this](const auto& interval) { return is_abnormal(interval); });
    return static_cast<std::size_t>(intervals_.rend() - last);
  }
  std::size_t size() const { return intervals_.size(); }

  double errors{};
  double p99_us{NAN};
  double cpu{NAN};

 private:
  bool is_abnormal(const TimelineInterval& interval) const {
    return quiet_ != nullptr &&
           (interval.errors > 2 * quiet_->max_errors_ || interval.p99_us > 2 * quiet_->p99_us);
  }

  void drop_requests_in_flight() {
    double in_flight = intervals_.back().in_flight;
    for (; size() > 1 && 100 * in_flight > intervals_.back().offered; intervals_.pop_back()) {
      if (is_abnormal(intervals_[size() - 2])) return;
      in_flight -= intervals_.back().offered;
    }
    // The remaining ones are too few to set a p99, but not to be the interval's only errors.
    TimelineInterval& last = intervals_.back();
    last.errors =
        std::max(last.errors - std::max(in_flight, 0.0), std::min(last.errors, last.caused_errors));
  }

  std::vector<TimelineInterval> intervals_;
  const TimelinePart* quiet_;
  double max_errors_{};
};

/// The steps of the request rate within the run. A longer schedule is a load curve, whose steps
/// would bury the events.
Json rate_step_markers(const Json& config) {
  constexpr std::size_t kMaxSteps = 24;
  const Json steps = config.value("/workload/arrivals/rate"_json_pointer, Json{});
  Json markers = Json::array();
  if (config.value(Json::json_pointer{kAtPeakSetting}, Json{}) == true) return markers;
  for (std::size_t i = 1; steps.is_array() && i < steps.size(); ++i) {
    const double at_s = json_duration_s(steps[i].at(0));
    if (steps[i].at(1) == steps[i - 1].at(1) || at_s >= json_duration_member_s(config, "duration"))
      continue;
    markers.push_back({{"at_s", at_s},
                       {"for_s", 0.0},
                       {"text", "rate: " + value_text(json_text(steps[i].at(1)))}});
  }
  return markers.size() <= kMaxSteps ? markers : Json::array();
}

/// The sections of a stored config that start a change of the workload, each with its marker's
/// name.
std::vector<std::pair<Json, std::string_view>> timed_sections_in(const Json& config) {
  std::vector<std::pair<Json, std::string_view>> found;
  for (const auto& [setting, marker] :
       traits_of_system(config.value("system", "")).timed_sections) {
    const Json section = config.value(Json::json_pointer{std::string{setting}}, Json{});
    if (!section.empty()) found.emplace_back(section, marker);
  }
  return found;
}

}  // namespace

bool changes_during_run(const Json& config) {
  const auto setting = [&](const char* pointer) {
    return config.value(Json::json_pointer{pointer}, Json{});
  };
  for (const char* pointer :
       {"/events", "/faults", "/cluster/autoscaling", "/workload/trace", "/workload/keys/flash"}) {
    if (!setting(pointer).empty()) return true;
  }
  if (!timed_sections_in(config).empty()) return true;
  const Json rate = setting("/workload/arrivals/rate");
  const bool is_file = rate.is_string() && !parse_rate(JsonValue::of_string(rate)).value;
  const Json process = setting("/workload/arrivals/process");
  const Json balance_by = setting("/store/rebalance/by");
  return rate.is_structured() || is_file || process == "on_off" || process == "diurnal" ||
         setting("/workload/keys/drift") > 0 ||
         (balance_by.is_string() && balance_by != "membership");
}

Json config_event_markers(const Json& config) {
  constexpr std::size_t kMaxListedIds = 4;
  Json events = Json::array();
  for (const Json& entry : config.value("events", Json::array())) {
    std::string text;
    for (const auto& [what, value] : entry.items()) {
      if (what == "at" || what == "for" || value == "kept" || value == false) continue;
      const bool nodes = value.is_array() && value[0].is_number();
      text += (text.empty() ? "" : ", ") + (what == "partition" ? "network partition" : what);
      if (value.is_object()) continue;
      text += nodes && value.size() > kMaxListedIds
                  ? fmt::format(" {} nodes", value.size())
                  : (nodes ? " node " : ": ") + value_text(json_text(value));
    }
    std::ranges::replace(text, '_', ' ');
    events.push_back({{"at_s", json_duration_member_s(entry, "at")},
                      {"for_s", json_duration_member_s(entry, "for")},
                      {"text", std::move(text)}});
  }
  for (const Json& flash : config.value("/workload/keys/flash"_json_pointer, Json::array())) {
    events.push_back(
        {{"at_s", json_duration_member_s(flash, "at")},
         {"for_s", json_duration_member_s(flash, "for")},
         {"text", fmt::format("hot key: {}%", plain_number(100 * flash.value("share", 0.0), 3))}});
  }
  for (const auto& [section, marker] : timed_sections_in(config)) {
    if (marker.empty()) continue;
    events.push_back({{"at_s", json_duration_member_s(section, "at")},
                      {"for_s", 0.0},
                      {"text", fmt::format("{}: {}%", marker,
                                           plain_number(100 * section.value("share", 0.0), 3))}});
  }
  for (const Json& step : rate_step_markers(config)) events.push_back(step);
  return events;
}

namespace {

/// The events of a run by their intervals in its timeline.
class TimedEvents {
 public:
  struct Event {
    double at_s{};
    std::string name{};
    std::size_t first{};  ///< its interval
    std::size_t end{};    ///< that of the next event
  };

  TimedEvents(const Json& metrics, const Json& config) {
    if (!metrics.contains("/timeline/interval_s"_json_pointer)) return;
    interval_s_ = metrics["timeline"].at("interval_s");
    rows_ = metrics["timeline"].at("failed").size();
    warm_s_ = metrics.at("window").value("start_s", 0.0);
    whole_rows_ = row_of(metrics["window"].value("end_s", 0.0));
    std::map<std::size_t, Event> by_row;
    const Json markers = config_event_markers(config);
    for (const Json& marker : markers) {
      const double at_s = marker["at_s"];
      Event& event = by_row.try_emplace(row_of(at_s), Event{at_s, "", row_of(at_s)}).first->second;
      event.at_s = std::min(event.at_s, at_s);
      event.name += (event.name.empty() ? "" : "; ") + marker["text"].get<std::string>();
    }
    by_row.erase(rows_);
    for (const auto& entry : by_row) {
      if (!events_.empty()) events_.back().end = entry.first;
      Event& event = events_.emplace_back(entry.second);
      event.end = rows_;
      const auto lasting = std::find_if(markers.begin(), markers.end(), [&](const Json& m) {
        return row_of(m["at_s"]) < event.first &&
               event.first < row_of(m["at_s"].get<double>() + m["for_s"].get<double>());
      });
      if (lasting != markers.end())
        event.name += ", during " + (*lasting)["text"].get<std::string>();
    }
  }

  const std::vector<Event>& all() const { return events_; }
  /// The intervals without a last one that the end of the run cuts short.
  std::size_t whole_rows() const { return whole_rows_; }
  double interval_s() const { return interval_s_; }
  /// An interval with a part of the warm-up is better than no baseline.
  TimelinePart before_all(const std::vector<TimelineInterval>& timeline) const {
    const std::size_t end = events_.front().first;
    return {timeline,
            std::min(row_of(warm_s_ + 0.999 * interval_s_), std::max<std::size_t>(end, 1) - 1), end,
            nullptr};
  }

 private:
  /// Results have six significant digits.
  std::size_t row_of(double s) const {
    return std::min(rows_, static_cast<std::size_t>(s / interval_s_ * (1 + 1e-5)));
  }

  double interval_s_{};
  std::size_t rows_{};
  std::size_t whole_rows_{};
  double warm_s_{};
  std::vector<Event> events_;
};

}  // namespace

EventEffects event_effects(const Json& metrics, const Json& config) {
  const TimedEvents events{metrics, config};
  if (events.all().empty()) return {};
  const auto timeline = intervals_of(metrics.at("timeline"));
  const TimelinePart quiet = events.before_all(timeline);
  EventEffects effects;
  if (!std::isnan(quiet.p99_us))
    effects.before = {.errors = quiet.errors, .worst_p99_us = quiet.p99_us, .max_cpu = quiet.cpu};
  for (const auto& [at_s, name, first, end] : events.all()) {
    const TimelinePart during{timeline, first, end, &quiet};
    const std::size_t normal = first + during.abnormal_intervals();
    const double without_harm_s = std::isfinite(quiet.p99_us) ? 0 : NAN;
    effects.events.push_back(
        {.name = name,
         .at_s = at_s,
         .errors = during.errors,
         .worst_p99_us = during.p99_us,
         .max_cpu = during.cpu,
         .recovery_s = normal == first ? without_harm_s
                                       : static_cast<double>(normal) * events.interval_s() - at_s,
         .has_recovered =
             normal == first || normal < std::min(first + during.size(), events.whole_rows())});
  }
  return effects;
}

std::vector<AffectedOperation> most_affected_operations(const Json& metrics, const Json& config) {
  const TimedEvents events{metrics, config};
  if (events.all().empty()) return {};
  std::map<std::string, std::vector<TimelineInterval>> timelines;
  const Json operations = metrics["timeline"].value("ops", Json::object());
  for (const auto& [name, columns] : operations.items()) {
    const Json& offered = columns.at("offered");
    if (std::any_of(offered.begin(), offered.end(), [](const Json& n) { return n > 0; }))
      timelines[name] = intervals_of(columns);
  }
  if (timelines.size() < 2) return {};
  std::vector<AffectedOperation> all;
  for (const TimedEvents::Event& event : events.all()) {
    double highest_ratio = 2;
    std::optional<AffectedOperation> worst;
    for (const auto& [operation, timeline] : timelines) {
      const TimelinePart quiet = events.before_all(timeline);
      const double before_us = quiet.p99_us;
      const double during_us = TimelinePart{timeline, event.first, event.end, &quiet}.p99_us;
      if (!(during_us / before_us > highest_ratio)) continue;
      highest_ratio = during_us / before_us;
      worst = {event.name, operation, before_us, during_us};
    }
    if (worst) all.push_back(*worst);
  }
  return all;
}

}  // namespace shardsim
