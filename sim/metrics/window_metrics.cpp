#include "sim/metrics/window_metrics.h"

#include <cmath>
#include <nlohmann/json.hpp>
#include <string>

namespace shardsim {

void describe_planned_moves(const Measurement& seen, MetricSink& sink) {
  sink.number("moved_over_all", seen.moved,
              "Share of the stored data that joins and leaves plan to move; null without any.");
  sink.called("the share of the data planned to move", "planned to move");
  sink.number("ideal_over_all", seen.ideal_moved,
              "Share of the cluster that joins or leaves; null if no node does.");
  sink.called("the ideal share of the data to move", "ideal to move");
  sink.number("judged_moved_over_all", seen.moved_without_large_keys,
              "The share that may be at most twice the ideal. It is moved_over_all or, if that is "
              "too much, what remains without indivisible large keys.");
  sink.called("the share of the data planned to move, without large keys",
              "moves without large keys");
}

void describe_window(const Measurement& seen, MetricSink& sink) {
  const Saturation overload = seen.overload.value_or(Saturation{});
  sink.object_if(
      true, "checks", "What the verdict rests on; with /challenge, that is in `challenge`.", [&] {
        sink.text(
            "overloaded_resource", seen.overload ? description_of(overload.resource).name : "",
            "The resource whose queue grows, as in `demand.resources`; empty if there is none.");
        sink.object_if(overload.sign == Saturation::Sign::request_memory, "stopped",
                       "Present only if the requests in flight have ended a trial.", [&] {
                         sink.number("memory_limit_bytes", overload.limit_bytes,
                                     "The simulator's memory that they have exceeded.");
                       });
        sink.text("growing_backlog", seen.growing_backlog,
                  "The backlog that grows; empty if there is none.");
        sink.text("stalled_migration", seen.stalled,
                  "The cause of a migration that does not progress; empty if there is none.");
        describe_planned_moves(seen, sink);
      });
}

std::optional<Measurement> window_measurement_of(const nlohmann::ordered_json& metrics) {
  const auto window = metrics.find("checks");
  if (window == metrics.end() || !window->is_object()) return {};
  const auto text = [&](const char* key) {
    const auto found = window->find(key);
    return found != window->end() && found->is_string() ? found->get<std::string>() : std::string{};
  };
  const auto number = [](const nlohmann::ordered_json& object, const char* key) {
    const auto found = object.find(key);
    return found != object.end() && found->is_number() ? found->get<double>() : kUnknown;
  };
  Measurement seen{.growing_backlog = text("growing_backlog"),
                   .stalled = text("stalled_migration"),
                   .moved = number(*window, "moved_over_all"),
                   .ideal_moved = number(*window, "ideal_over_all"),
                   .moved_without_large_keys = number(*window, "judged_moved_over_all")};
  if (window->contains("stopped")) {
    seen.overload = Saturation{.sign = Saturation::Sign::request_memory,
                               .limit_bytes = number((*window)["stopped"], "memory_limit_bytes")};
  } else if (const std::string resource = text("overloaded_resource"); !resource.empty()) {
    seen.overload = Saturation{.resource = resource_kind_named(resource)};
  }
  return seen;
}

}  // namespace shardsim
