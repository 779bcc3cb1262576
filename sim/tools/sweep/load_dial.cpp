#include "sim/tools/sweep/load_dial.h"

#include <fmt/core.h>

#include <algorithm>

#include "sim/config/reader.h"
#include "sim/engine/error.h"
#include "sim/scenario/plausibility.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/result.h"

namespace shardsim {

namespace {

constexpr std::string_view kRate = "/workload/arrivals/rate";
constexpr std::string_view kSpeed = "/workload/trace/speed";
constexpr std::string_view kNodes = "/cluster/nodes";

Scenario read_whole_scenario(const JsonValue& config, const std::string& file,
                             const std::string& folder, const Registries& registries) {
  auto [scenario, report] = read_scenario(config, file, folder, registries);
  if (!report.errors.empty()) throw UsageError(report.errors);
  return std::move(scenario);
}

}  // namespace

LoadDial::LoadDial(const ConfigFile& config, std::size_t point)
    : LoadDial(config.points.at(point).config, config.file, config.folder, *config.registries) {}

LoadDial::LoadDial(const JsonValue& config, const std::string& file, const std::string& folder,
                   const Registries& registries)
    : file_(file), folder_(folder), registries_(&registries) {
  Scenario scenario = read_whole_scenario(config, file, folder, registries);
  if (scenario.study() != nullptr) {
    throw UsageError(
        fmt::format("{}: a study of the lab has no requests and so no capacity", file));
  }
  seed_ = scenario.seed;
  nodes_ = scenario.cluster.nodes;
  steady_ = scenario.steady();
  places_ = scenario.cluster.topology;
  resolved_ = parse_json(resolved_config(scenario), file);
  const std::unique_ptr<Workload> workload = workload_of(scenario);
  const auto [pace, value] = workload->pace();
  trace_ = pace == kSpeed;
  speed_ = value;
  if (workload->closed_loop_clients() > 0 || value_at(resolved_, pace) == nullptr) {
    throw UsageError(
        fmt::format("{}: requests come from waiting clients, so there is no {} to change; give one "
                    "for this question",
                    file, kRate));
  }
  // A trace may end before the run does.
  const double run_s = seconds(scenario.duration);
  sending_s_ = std::min(run_s, seconds(workload->length().value_or(scenario.duration)));
  rate_ = workload->mean_rate().per_second * run_s / sending_s_;
  const RunEstimate e = estimate(scenario, *workload);
  full_ = e.mean_utilisation > 0 ? workload->mean_rate().per_second / e.mean_utilisation : 0;
  request_takes_s_ = e.reference_s / std::max(e.requests, 1.0);
  if (!(full_ > 0)) {
    throw UsageError(
        fmt::format("{}: no request costs a node any work, so nothing limits the rate "
                    "(/cluster/node/service)",
                    file));
  }
}

std::vector<double> LoadDial::foreseen() const {
  Scenario scenario = read_whole_scenario(resolved_, file_, folder_, *registries_);
  std::vector<double> evenness = foreseen_skews(scenario, kForeseen);
  for (double& skew : evenness) skew = 1 / skew;
  return evenness;
}

Scenario LoadDial::scenario(double rate, std::uint32_t nodes, std::uint32_t replication) const {
  JsonValue changed = resolved_;
  const auto set = [&changed](std::string_view pointer, const auto& number) {
    set_value(changed, pointer, JsonValue::of_number(fmt::format("{}", number)));
  };
  if (trace_) {
    set(kSpeed, speed_ * rate / rate_);
  } else {
    set(kRate, rate);
  }
  set(kNodes, nodes);
  set("/seed", replication_seed(seed_, replication));
  Scenario scenario = read_whole_scenario(changed, file_, folder_, *registries_);
  const std::vector<Problem> wrong = scenario.problems();
  if (!wrong.empty()) throw UsageError(wrong);
  return scenario;
}

Numbers LoadDial::run(double rate, std::uint32_t replication) const {
  Scenario scenario = this->scenario(rate, nodes_, replication);
  if (steady_) {
    // In two seconds, what happens once a second has happened, such as the writing of counts. The
    // first second is not measured, because systems still learn then who sends the most.
    constexpr double kRequests = 50'000;
    const double warmup = std::min(1.0, kRequests / rate);
    const double whole = warmup + std::max(kRequests / rate, std::min(2.0, 2 * kRequests / rate));
    const double most = sending_s(rate);
    const auto duration = [&](double s) {
      return Duration{static_cast<std::int64_t>(s * std::min(1.0, most / whole) * 1e9)};
    };
    scenario.warmup = duration(warmup);
    scenario.duration = duration(whole);
  }
  return numbers_of(run_scenario(scenario, {.chance = false, .stored = false}).metrics);
}

}  // namespace shardsim
