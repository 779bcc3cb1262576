#include "sim/tools/diagnosis/culprit.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <iterator>
#include <vector>

#include "sim/tools/runs/result_file.h"
#include "sim/tools/runs/runner.h"
#include "sim/tools/search/likely_remedies.h"
#include "sim/tools/search/remedies.h"
#include "sim/tools/search/short_run.h"

namespace shardsim {

namespace {

/// What all short runs may take together on one core, in seconds.
constexpr double kTrialsTake = 6;
/// A change helps if it leaves less than this share of the trouble.
constexpr double kHelps = 0.8;
/// Of changes that help nearly as much, the first one is taken, which is the likeliest.
constexpr double kAsGood = 1.15;

/// One point of a config as a config of its own.
ConfigFile config_of_point(const ConfigFile& config, std::size_t point) {
  ConfigFile alone = config;
  alone.points = {config.points[point]};
  alone.replications = 1;
  alone.first = std::make_shared<Scenario>(config.scenario(point));
  return alone;
}

Trouble trouble_in(const Numbers& numbers) {
  Trouble t;
  for (const auto& [name, value] : numbers) {
    constexpr std::string_view kParts = "/metrics/requests/latency_parts_us/slowest_1_percent/";
    if (name.starts_with(kParts) && std::isfinite(value)) t.slowest_us += value;
    if (name == "/metrics/requests/latency_us/never_fraction") t.failed = value;
  }
  return t;
}

/// How much of the trouble is left. Failures count if they were many.
double left_of(const Trouble& before, const Trouble& after) {
  constexpr double kMany = 0.01;
  const double slow = after.slowest_us / std::max(before.slowest_us, 1e-9);
  if (before.failed > kMany) return std::max(after.failed / before.failed, std::min(slow, 0.5));
  // Requests that now fail instead are no help.
  return after.failed > kMany ? HUGE_VAL : slow;
}

/// The indices of the remedies that may remove the cause, the likeliest first.
std::vector<std::size_t> candidates(const Remedies& remedies, Bottleneck cause, std::size_t most) {
  std::vector<std::size_t> all;
  for (std::size_t i = 0; i < remedies.all().size(); ++i) {
    const std::string& setting = remedies.all()[i].settings.front().first;
    if (may_remove(cause, setting) && remedies.applied({i})) all.push_back(i);
  }
  all.resize(std::min(all.size(), most));
  return all;
}

}  // namespace

std::optional<Culprit> culprit_of(const ConfigFile& config, std::size_t point, const Diagnosis& why,
                                  const RunMetrics& metrics, std::size_t most_runs) {
  if (why.what == Bottleneck::none) return {};
  const ConfigFile alone = config_of_point(config, point);
  std::vector<Remedy> likely = likely_remedies(alone, why, metrics);
  std::ranges::move(usual_values(alone), std::back_inserter(likely));
  const Remedies remedies{alone, std::move(likely)};
  std::vector<std::size_t> tried = candidates(remedies, why.what, most_runs);
  if (tried.empty()) return {};

  const ShortRun length{*alone.first, kTrialsTake / static_cast<double>(tried.size() + 1)};
  // Runs of a large cluster can't be short, so there are fewer of them.
  const double most = std::max(kTrialsTake / length.takes_s(), 2.0);
  if (static_cast<double>(tried.size()) > most) tried.resize(static_cast<std::size_t>(most));
  std::vector<RunRequest> wanted;
  for (std::size_t i = 0; i <= tried.size(); ++i) {
    wanted.push_back({.id = fmt::format("{}", i), .run = [&, i](const RunOptions& options) {
                        const auto changed = i == 0 ? alone : *remedies.applied({tried[i - 1]});
                        return simulate(length.of(changed.scenario(0)), options);
                      }});
  }
  Runner runner{{}};
  std::vector<Trouble> found;
  for (const RunRecord* run : runner.run(wanted)) {
    // Where a run failed, the change does not suit the config.
    found.push_back(run->error.empty() ? trouble_in(run->metrics.numbers())
                                       : Trouble{.slowest_us = HUGE_VAL, .failed = 1});
  }

  std::vector<double> left;
  for (std::size_t i = 1; i < found.size(); ++i) left.push_back(left_of(found[0], found[i]));
  const double least = *std::ranges::min_element(left);
  if (!(least < kHelps)) return {};
  const auto best = static_cast<std::size_t>(
      std::ranges::find_if(left, [&](double l) { return l <= kAsGood * least && l < kHelps; }) -
      left.begin());
  const Remedy& remedy = remedies.all()[tried[best]];
  const auto& [pointer, value] = remedy.settings.front();
  const JsonValue resolved = parse_json(resolved_config(*alone.first), config.file);
  Culprit culprit{.pointer = pointer,
                  .now = {},
                  .instead = value,
                  .with = Selection(remedy.settings.begin() + 1, remedy.settings.end()),
                  .price = remedy.price,
                  .before = found[0],
                  .after = found[best + 1]};
  const bool adds = pointer.ends_with("/-");  // to a list, which then is the setting to change
  if (adds) culprit.pointer.resize(pointer.size() - 2);
  if (const JsonValue* now = value_at(resolved, culprit.pointer)) culprit.now = compact(*now);
  if (adds) {
    const std::string list = culprit.now.empty() ? "[]" : culprit.now;
    const std::string others = list.substr(0, list.rfind(']'));
    culprit.instead = others + (others == "[" ? "" : ", ") + value + "]";
  }
  return culprit;
}

}  // namespace shardsim
