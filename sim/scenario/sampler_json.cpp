// The part of Sampler that reports its samples and their errors.
#include <fmt/format.h>

#include <cmath>
#include <nlohmann/json.hpp>

#include "sim/config/json_text.h"
#include "sim/config/json_value.h"
#include "sim/scenario/sampler.h"

namespace shardsim {

std::string Sampler::sampling_errors_json() const {
  Duration simulated{};
  for (const TimeSpan& s : sent_) simulated += s.to - s.from;
  nlohmann::ordered_json errors = nlohmann::ordered_json::object();
  const auto add = [&](const std::string& metric, std::optional<double> error) {
    const bool known = error && std::isfinite(*error);
    errors["/metrics/" + metric] =
        known ? nlohmann::ordered_json(std::round(*error * 1e4) / 1e4) : nlohmann::ordered_json{};
  };
  const auto add_all = [&](const std::string& whose, Samples::Operations of) {
    for (const auto& [name, q] :
         {std::pair{"p50", 0.5}, std::pair{"p90", 0.9}, std::pair{"p95", 0.95},
          std::pair{"p99", 0.99}, std::pair{"p999", 0.999}}) {
      add(fmt::format("{}/latency_us/{}", whose, name), samples_.percentile_error(of, q));
    }
    add(whose + "/failed/total", samples_.failure_count_relative_error(of));
  };
  add_all("requests", samples_.all_operation_indexes());
  for (std::size_t i = 0; i < samples_.weighted_sum_of_samples().operations.size(); ++i) {
    if (samples_.weighted_sum_of_samples().operations[i].offered == 0) continue;
    add_all("ops/" + escape_pointer_segment(parts_.recorder.setup().operations[i]), {i, i + 1});
  }
  for (const char* mean : {"hotspot/node/mean", "hotspot/served/mean"})
    add(mean, samples_.busy_time_relative_error());
  return json_text(nlohmann::ordered_json{{"samples", sent_.size()},
                                          {"simulated_s", seconds(simulated)},
                                          {"requests", samples_.unweighted_request_count()},
                                          {"error", errors}});
}

}  // namespace shardsim
