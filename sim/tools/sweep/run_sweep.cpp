#include "sim/tools/sweep/run_sweep.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <numeric>
#include <set>
#include <string_view>
#include <utility>

#include "sim/config/whole_file.h"
#include "sim/engine/error.h"
#include "sim/engine/threads.h"
#include "sim/scenario/plausibility.h"
#include "sim/tools/config/shown_metric.h"
#include "sim/tools/runs/result_folder.h"
#include "sim/tools/sweep/run_points.h"
#include "sim/tools/sweep/sweep_files.h"

namespace shardsim {

namespace {

std::vector<std::size_t> up_to(std::size_t n) {
  std::vector<std::size_t> all(n);
  std::iota(all.begin(), all.end(), std::size_t{0});
  return all;
}

/// Finds the points that already have a result in the folder, and marks these results so that they
/// are not removed.
std::vector<bool> found_again(const ConfigFile& config, const SweepOptions& options,
                              SweepFolder& folder) {
  std::vector<bool> found = results_there(config, up_to(config.points.size()), options);
  for (std::size_t i = 0; i < found.size(); ++i) {
    if (found[i]) folder.keep(result_name(config, i));
  }
  return found;
}

std::set<std::string> result_names(const ConfigFile& config) {
  std::set<std::string> names;
  for (std::size_t i = 0; i < config.points.size(); ++i) names.insert(result_name(config, i));
  return names;
}

WriteResult into(SweepFolder& folder) {
  return [&folder](const std::string& name, std::string_view text) { folder.write(name, text); };
}

void judge_and_write(const ConfigFile& config, SweepOutcome& sweep, const SweepOptions& options,
                     SweepFolder& folder) {
  sweep.verdicts = judge(config.expectations, judged_runs(config, sweep.points), sweep.false_alarm);
  try {
    folder.finish(index_csv(config, sweep), sweep_json(config, sweep, options.doubts));
  } catch (const RunError& e) {
    sweep.error = e.what();
  }
}

/// Throws RunError if results are missing. Otherwise people would take an index with gaps for a
/// complete one.
void refuse_gaps(const SweepOutcome& sweep, const SweepOptions& options) {
  constexpr std::size_t kNamed = 5;
  std::vector<std::string> missing;
  for (const PointOutcome& o : sweep.points) {
    if (!o.ran) missing.push_back(o.file);
  }
  if (missing.empty()) return;
  const std::size_t named = std::min(missing.size(), kNamed);
  throw RunError(fmt::format(
      "{}: {} of {} results are missing or not whole: {}{}; the same jobs again run only "
      "these, and so does this command without --merge",
      options.folder.string(), missing.size(), sweep.points.size(),
      fmt::join(missing.begin(), missing.begin() + static_cast<std::ptrdiff_t>(named), ", "),
      missing.size() > named ? ", …" : ""));
}

constexpr std::uint32_t kFewestRuns = 3;
constexpr std::uint32_t kMostRuns = 32;
// More runs are not worth their time for metrics that differ by less than this part of the larger
// one.
constexpr double kMatters = 0.05;

/// Predicts for each point how unevenly its nodes are loaded under many seeds, and stores this in
/// the outcome of the point's first run. There are `times` runs of each point.
void foresee(const ConfigFile& config, std::uint32_t times, const SweepOptions& options,
             std::vector<PointOutcome>& outcomes) {
  in_parallel(outcomes.size() / times, options.jobs, [&](std::size_t i) {
    Scenario scenario = config.scenario(i * times);
    outcomes[i * times].foreseen = foreseen_skews(scenario, kForeseen);
  });
}

/// Whether more runs would change nothing that matters: for a recommendation, or for the metrics of
/// the config's expectations.
bool all_told_apart(const ConfigFile& config, const SweepOutcome& sweep) {
  // The share of the runs in which something happens, and the worst of them, need all the runs that
  // there is time for.
  if (std::ranges::any_of(config.show, needs_many_runs)) return false;
  const std::vector<JudgedRun> runs = judged_runs(config, sweep.points);
  if (config.recommends()) return recommend(runs, config.demands(), sweep.false_alarm).certain;
  const std::vector<JudgedPoint> points = judged_points(runs);
  return std::ranges::all_of(
      compared_metrics(config.expectations, runs), [&](const std::string& metric) {
        std::vector<Series> series;
        for (const JudgedPoint& p : points) series.push_back(p.series(metric));
        return metric == kCarried || all_decided(series, sweep.false_alarm, kMatters);
      });
}

/// Returns the first `times` runs of each point; `outcomes` has `all` runs of each.
std::vector<PointOutcome> first_runs(std::vector<PointOutcome>& outcomes, std::uint32_t all,
                                     std::uint32_t times) {
  std::vector<PointOutcome> first;
  for (std::size_t i = 0; i < outcomes.size(); ++i) {
    if (i % all < times) first.push_back(std::move(outcomes[i]));
  }
  return first;
}

}  // namespace

std::string point_name(const ConfigFile& config, std::size_t point) {
  const Point& p = config.points[point];
  std::string name;
  const bool named = selected_value(p.values, kPointName) != nullptr;
  for (const auto& [pointer, value] : p.values) {
    if (named && pointer != kPointName) continue;
    if (!name.empty()) name += '_';
    // A number alone says nothing, so the name of its setting goes before it.
    if (!value.starts_with('"')) name += pointer.substr(pointer.rfind('/') + 1) + "-";
    for (const char c : value_text(value)) {
      const bool plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
                         (c >= '0' && c <= '9') || c == '.' || c == '-';
      if (plain) {
        name += c;
      } else if (!name.empty() && name.back() != '-') {
        name += '-';
      }
    }
  }
  while (!name.empty() && name.back() == '-') name.pop_back();
  constexpr std::size_t kLongest = 80;
  if (name.size() > kLongest) name = name.substr(0, kLongest);
  if (p.replication > 0) name += fmt::format("{}r{}", name.empty() ? "" : "_", p.replication);
  const std::size_t index = point / config.replications;
  return fmt::format("{:03}{}{}", index, name.empty() ? "" : "_", name);
}

SweepOutcome run_sweep(const ConfigFile& config, const SweepOptions& options) {
  const std::size_t total = config.points.size();
  SweepFolder folder{options.folder, result_names(config)};
  SweepOutcome sweep;
  sweep.points.resize(total);
  Meter meter{options, total};
  run_points(config, up_to(total), 0, found_again(config, options, folder), options, into(folder),
             meter, sweep.points);
  if (options.merge) refuse_gaps(sweep, options);
  judge_and_write(config, sweep, options, folder);
  return sweep;
}

std::vector<PointOutcome> run_part(const ConfigFile& config, const SweepPart& part,
                                   const SweepOptions& options) {
  check_writable(options.folder / "index.csv");
  std::vector<PointOutcome> all(config.points.size());
  std::vector<std::size_t> which;
  for (std::size_t i = part.number - 1; i < all.size(); i += part.of) which.push_back(i);
  Meter meter{options, which.size()};
  const auto write = [&](const std::string& name, std::string_view text) {
    write_whole(options.folder / name, text);
  };
  run_points(config, which, 0, results_there(config, which, options), options, write, meter, all);
  std::vector<PointOutcome> ran;
  for (const std::size_t i : which) ran.push_back(std::move(all[i]));
  return ran;
}

std::uint32_t most_runs(std::size_t points, double requests, double budget) {
  const double passes = requests > 0 ? budget / requests : 0;
  if (points < 2 || passes < kFewestRuns) return 1;
  return static_cast<std::uint32_t>(std::min<double>(passes, kMostRuns));
}

SweepOutcome run_until_decided(ConfigFile& config, const SweepOptions& given) {
  const std::size_t points = config.points.size();
  SweepOptions options = given;
  // A recommendation should not rest on a single seed. If there is only time for one run of each
  // point, short runs under other seeds measure what matters most.
  const bool has_load = config.first->study() == nullptr;
  const double expected = config.recommends() && has_load ? estimate(*config.first).requests : 0;
  if (most_runs(points, expected * static_cast<double>(points), options.budget) == 1) {
    options.carried_seeds = kFewestRuns;
  }
  SweepFolder folder{options.folder, result_names(config)};
  SweepOutcome sweep;
  sweep.points.resize(points);
  Meter meter{options, points};
  run_points(config, up_to(points), 0, found_again(config, options, folder), options, into(folder),
             meter, sweep.points);
  // The budget is in simulated requests. Results do not count those of the warm-up, which take as
  // long to simulate.
  const double measured =
      seconds(config.first->duration - config.first->warmup) / seconds(config.first->duration);
  double requests = 0;
  bool good = measured > 0;
  for (const PointOutcome& o : sweep.points) {
    requests += o.requests / measured;
    good = good && o.error.empty();
  }
  const std::uint32_t most = good ? most_runs(points, requests, options.budget) : 1;
  if (most == 1) {
    judge_and_write(config, sweep, options, folder);
    return sweep;
  }

  if (options.so_far && config.recommends()) options.so_far(sweep_answer(config, sweep));
  const ConfigFile all = config.repeated(most);
  meter.plan_runs(all.points.size());
  const std::vector<bool> found = found_again(all, options, folder);
  folder.add_results(result_names(all));
  std::vector<PointOutcome> first = std::exchange(sweep.points, {});
  sweep.points.resize(all.points.size());
  for (std::size_t i = 0; i < points; ++i) sweep.points[i * most] = std::move(first[i]);
  foresee(all, most, options, sweep.points);
  std::vector<std::uint32_t> looks = looks_until(most);
  // What designs carry mostly differs so much that few runs can tell.
  if (config.recommends() && looks.front() >= 2 * kFewestRuns) {
    looks.insert(looks.begin(), kFewestRuns);
  }
  sweep.false_alarm = kUsualFalseAlarm / static_cast<double>(looks.size());
  std::uint32_t runs = 1;
  for (const std::uint32_t look : looks) {
    std::vector<std::size_t> next;
    for (std::size_t i = 0; i < points; ++i) {
      for (std::uint32_t r = runs; r < look; ++r) next.push_back(i * most + r);
    }
    run_points(all, next, points * runs, found, options, into(folder), meter, sweep.points);
    runs = look;
    sweep.decided = all_told_apart(all, sweep);
    if (sweep.decided) break;
  }
  config = config.repeated(runs);
  sweep.points = first_runs(sweep.points, most, runs);
  folder.settle(result_names(config));
  judge_and_write(config, sweep, options, folder);
  return sweep;
}

}  // namespace shardsim
