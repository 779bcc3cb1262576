#pragma once

#include <cmath>
#include <nlohmann/json.hpp>
#include <sstream>
#include <string>
#include <vector>

#include "sim/config/json_text.h"
#include "sim/metrics/metric_sink.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/output/gallery.h"
#include "sim/tools/output/sweep_document.h"
#include "tests/support/built_in.h"

namespace shardsim {

/// A document as a UTF-8 terminal of 80 columns shows it.
inline std::string screen_of(const Document& doc, Verbosity level = Verbosity::normal) {
  std::ostringstream unused;
  return doc.render({.out = unused, .err = unused, .utf8 = true}, level);
}

/// A built-in sweep whose runs are rebuilt from its reference result, with the stored means and
/// confidence intervals. The runs lack the metrics that the reference does not list, except for
/// each operation's latencies; the operations get equal shares.
struct StoredSweep {
  explicit StoredSweep(const std::string& path) : config(load_config(path, {}, built_in())) {
    if (!config.challenges.empty()) return;  // a scorecard needs each run's verdict
    const nlohmann::ordered_json reference = reference_result(path);
    const std::size_t designs = config.points.size() / config.replications;
    if (!config.swept || designs < 2 || reference.at("points").size() != designs) return;
    std::vector<Point> points;
    for (std::size_t d = 0; d < designs; ++d) {
      const nlohmann::ordered_json& stored = reference.at("points").at(d);
      const auto seeds = stored.at("runs").get<std::uint32_t>();
      for (std::uint32_t r = 0; r < seeds; ++r) {
        const Point& point =
            points.emplace_back(replicated(config.points[d * config.replications], r));
        result.runs.push_back({.point = point.values,
                               .seed = point.seed,
                               .status = RunStatus::ok,
                               .metrics = MetricValues{numbers_of_run(stored, r, seeds)}});
      }
    }
    config.points = std::move(points);
    config.answer = AnswerTemplate{config.answer.empty() ? "" : reference.value("answer", "")};
  }

  /// False if the scenario is not a comparison, or has challenges.
  bool has_runs() const { return !result.runs.empty(); }

  std::string screen() const {
    return screen_of(sweep_document(RankedSweep{config, result}, {}, ""));
  }

  ConfigFile config;
  SweepResult result;

 private:
  static Numbers numbers_of_run(const nlohmann::ordered_json& point, std::uint32_t run,
                                std::uint32_t seeds) {
    // Evenly spaced deviations, scaled so that their confidence interval has the half-width 1.
    Series deviations;
    for (std::uint32_t r = 0; r < seeds; ++r) deviations.values.push_back(r - (seeds - 1) / 2.0);
    const double deviation =
        seeds > 1 ? deviations.values[run] / mean_of(deviations, kDefaultAlpha).within : 0;
    Numbers numbers;
    const auto latencies = point.value("latency_us", nlohmann::ordered_json::object());
    for (const auto& [name, latency] : latencies.items()) {
      const std::string operation = "/metrics/ops/" + escape_pointer_segment(name);
      numbers[operation + "/offered"] = 1;
      numbers["/metrics/requests/offered"] += 1;
      if (latency.contains("p99"))
        numbers[operation + "/latency_us/p99"] = number_of_json(latency["p99"]).value_or(NAN);
    }
    for (const auto& [metric, estimate] : point.at("metrics").items()) {
      const double within = number_of_json(estimate.at("within")).value_or(NAN);
      numbers[metric] = number_of_json(estimate.at("value")).value_or(NAN) +
                        (std::isfinite(within) ? within * deviation : 0);
    }
    return numbers;
  }
};

}  // namespace shardsim
