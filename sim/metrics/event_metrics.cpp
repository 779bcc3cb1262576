#include "sim/metrics/event_metrics.h"

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <utility>

#include "sim/config/json_text.h"
#include "sim/metrics/metric_path.h"

namespace shardsim {

namespace {

void describe_time_between_events(const EventMetrics& event, MetricSink& sink) {
  sink.number(
      "errors", event.errors,
      "The failed requests that are blamed on this time's fault, or else start in this time.");
  sink.number("worst_p99_us", event.worst_p99_us,
              "The highest p99 of any operation in any span of 1,000 requests, without batch work.",
              kLatency);
  sink.text("worst_operation", event.worst_operation, "The operation with that p99.");
  sink.number(
      "demand_fraction", event.demand,
      "The demand on the most loaded resource, without migrations; above 1 in an overload.");
  sink.text("resource", description_of(event.resource).name,
            "That resource, as in `demand.resources`.");
  sink.flag("is_demand_capped", event.is_demand_capped,
            "Whether saturation makes that demand a lower bound.");
  sink.number("min_hit_fraction", event.min_hit_ratio,
              "The lowest hit ratio of the front caches in such a span; null without them.",
              kFraction);
}

void describe_one_event(const EventMetrics& event, MetricSink& sink) {
  sink.text("name", event.name, "What happens.");
  sink.number("at_s", event.at_s, "When it happens.");
  describe_time_between_events(event, sink);
  sink.object_if(!event.backlog.empty(), "backlog",
                 "The backlog that rises most; present only if one leaves its earlier level.", [&] {
                   sink.text("name", event.backlog, "Its name.");
                   sink.number("peak", event.peak_backlog, "Its highest level.");
                   sink.flag("is_in_seconds", event.is_backlog_in_seconds,
                             "Whether that level is a lag, rather than a count.");
                   sink.numbers("at_s", event.backlog_times_s,
                                "The times at which it was read, until it was back.");
                   sink.numbers("levels", event.backlog_levels, "Its level at each of them.");
                 });
  sink.number("judged_s", event.judged_s,
              "The length of the event's interval, which must meet the SLO by itself; null if it "
              "begins in the warm-up.");
  sink.list("judged",
            std::vector<std::pair<std::string, double>>{event.judged_values.begin(),
                                                        event.judged_values.end()},
            "The error rate, and the SLO's latencies and error rates, in that interval.",
            [&](const std::pair<std::string, double>& judged) {
              sink.text("metric", judged.first, "The metric's JSON pointer.");
              sink.number("value", judged.second, "Its value in its own unit.", kLatency);
            });
  sink.number("recovery_s", event.recovery_s,
              "The time until the SLO and the error bound hold again, and backlogs and hit ratios "
              "are back; infinite if the run ends before.",
              kLatency);
  sink.number("later_miss_s", event.later_miss_s,
              "When they are missed after five healthy seconds, which the recovery leaves out; "
              "usually null.");
}

EventMetrics event_from_json(const nlohmann::ordered_json& json) {
  const auto number = [](const nlohmann::ordered_json& object, const char* key) {
    return object.contains(key) ? number_of_json(object[key]).value_or(kUnknown) : kUnknown;
  };
  const auto text = [](const nlohmann::ordered_json& object, const char* key) {
    return object.contains(key) && object[key].is_string() ? object[key].get<std::string>()
                                                           : std::string{};
  };
  const auto flag = [](const nlohmann::ordered_json& object, const char* key) {
    return object.contains(key) && object[key] == true;
  };
  const nlohmann::ordered_json backlog =
      json.contains("backlog") ? json["backlog"] : nlohmann::ordered_json{};
  Numbers judged_values;
  for (const auto& judged : json.value("judged", nlohmann::ordered_json::array()))
    judged_values[text(judged, "metric")] = number(judged, "value");
  return {.name = text(json, "name"),
          .at_s = number(json, "at_s"),
          .errors = number(json, "errors"),
          .worst_p99_us = number(json, "worst_p99_us"),
          .worst_operation = text(json, "worst_operation"),
          .demand = number(json, "demand_fraction"),
          .resource = resource_kind_named(text(json, "resource")),
          .is_demand_capped = flag(json, "is_demand_capped"),
          .backlog = text(backlog, "name"),
          .peak_backlog = number(backlog, "peak"),
          .is_backlog_in_seconds = flag(backlog, "is_in_seconds"),
          .min_hit_ratio = number(json, "min_hit_fraction"),
          .judged_s = number(json, "judged_s"),
          .judged_values = std::move(judged_values),
          .recovery_s = number(json, "recovery_s"),
          .later_miss_s = number(json, "later_miss_s")};
}

}  // namespace

const EventMetrics& RunEvents::worst() const {
  return *std::ranges::max_element(events, {}, [](const EventMetrics& event) {
    return std::pair{std::fmax(event.recovery_s, 0), std::fmax(event.worst_p99_us, 0)};
  });
}

void describe_events(const RunEvents& run, MetricSink& sink) {
  sink.list("events", run.events,
            "Each change of the cluster or the load, with the time up to the next one.",
            [&](const EventMetrics& event) { describe_one_event(event, sink); });
  sink.object_if(
      !run.events.empty(), "recovery", "All events together; present only if there are any.", [&] {
        double worst_p99_us = kUnknown;
        for (const EventMetrics& event : run.events)
          worst_p99_us = std::fmax(worst_p99_us, event.worst_p99_us);
        sink.number("time_s", run.events.empty() ? kUnknown : run.worst().recovery_s,
                    "The longest recovery_s of the events.", kLatency);
        sink.called("the longest time to recover", "recovery");
        sink.number("worst_p99_us", worst_p99_us, "Their highest worst_p99_us.", kLatency);
        sink.called("the worst p99 of an event", "worst p99");
        const auto shift =
            std::ranges::find(run.events, run.shift_at_s.value_or(kUnknown), &EventMetrics::at_s);
        sink.number("p99_s", shift == run.events.end() ? kUnknown : shift->recovery_s,
                    "With /video/rising: the recovery_s of that event.", kLatency);
        sink.called("the time until p99 recovers", "p99 recovery", "p99 recovery time");
        sink.object_if(
            run.before.has_value(), "before",
            "The time from the warm-up to the first event; present only if it has requests.",
            [&] { describe_time_between_events(run.before.value_or(EventMetrics{}), sink); });
        sink.flag("is_cut_short", run.is_cut_short,
                  "Whether the run has ended early, since the cluster was overloaded before the "
                  "first event, and no event could relieve it.");
        sink.object_if(!run.skipped.from_s.empty(), "skipped",
                       "Steady stretches in which no request was simulated; present only if there "
                       "are any.",
                       [&] {
                         sink.number("time_fraction", run.skipped.share,
                                     "Their share of the run's time.", kFraction);
                         sink.numbers("from_s", run.skipped.from_s, "When each begins.");
                         sink.numbers("to_s", run.skipped.to_s, "When each ends.");
                       });
      });
}

RunEvents events_of(const nlohmann::ordered_json& metrics) {
  RunEvents run;
  if (!metrics.contains("recovery") || !metrics.contains("events")) return run;
  for (const nlohmann::ordered_json& event : metrics["events"])
    run.events.push_back(event_from_json(event));
  if (metrics["recovery"].contains("before"))
    run.before = event_from_json(metrics["recovery"]["before"]);
  run.is_cut_short = metrics["recovery"].value("is_cut_short", false);
  if (const auto skipped = metrics["recovery"].find("skipped");
      skipped != metrics["recovery"].end())
    run.skipped = {skipped->value("from_s", std::vector<double>{}),
                   skipped->value("to_s", std::vector<double>{}),
                   skipped->value("time_fraction", 0.0)};
  return run;
}

}  // namespace shardsim
