#include "sim/tools/runs/runner.h"

#include <algorithm>
#include <atomic>
#include <mutex>

#include "sim/engine/error.h"
#include "sim/engine/threads.h"
#include "sim/scenario/run_estimate.h"

namespace shardsim {

namespace {

/// Thrown out of a run that must end.
struct Stopped {};

}  // namespace

void throw_error(const Found& found) {
  if (found.usage) throw UsageError(found.error);
  throw RunError(found.error);
}

std::vector<const Found*> Figures::of(const std::vector<Wanted>& wanted) {
  std::vector<std::pair<const Wanted*, Found*>> missing;
  for (const Wanted& w : wanted) {
    const auto [entry, fresh] = known_.try_emplace({w.point, w.seed});
    if (fresh) missing.emplace_back(&w, &entry->second);
  }
  std::atomic<bool> stopped{stopped_};
  std::vector<char> ended(missing.size());
  std::mutex mutex;
  RunOptions options{.chance = false};
  if (effort_.stop) {
    options.progress = [&](const RunProgress&) {
      if (effort_.stop()) throw Stopped{};
    };
  }
  in_parallel(missing.size(), effort_.jobs, [&](std::size_t i) {
    if (stopped) return;
    auto& [asked, found] = missing[i];
    try {
      *found = asked->run(options);
    } catch (const UsageError& e) {
      *found = {.error = e.what(), .usage = true};
    } catch (const RunError& e) {
      *found = {.error = e.what()};
    } catch (const Stopped&) {
      stopped = true;
      return;
    }
    const std::lock_guard lock{mutex};
    ended[i] = 1;
    ++runs_;
    requests_ += found->requests;
    events_ += found->events;
    if (!effort_.progress) return;
    const double done =
        effort_.budget > 0 ? requests_ / effort_.budget : static_cast<double>(runs_) / expected_;
    effort_.progress(std::min(done, 1.0));
  });
  stopped_ = stopped;
  for (std::size_t i = 0; i < missing.size(); ++i) {
    if (ended[i] == 0) known_.erase({missing[i].first->point, missing[i].first->seed});
  }
  std::vector<const Found*> all;
  for (const Wanted& w : wanted) {
    const auto found = known_.find({w.point, w.seed});
    all.push_back(found == known_.end() ? nullptr : &found->second);
  }
  return all;
}

std::size_t Figures::left(double part) const {
  if (runs_ == 0) return 1;
  const double each = std::max(requests_ / static_cast<double>(runs_), 1.0);
  return static_cast<std::size_t>(std::max((part * effort_.budget - requests_) / each, 0.0));
}

Found found_in(const Scenario& scenario, const RunOptions& options,
               const std::vector<std::string>& also) {
  RunOptions wanted = options;
  wanted.chance = std::ranges::any_of(also, needs_chance);
  wanted.stored = std::ranges::any_of(also, needs_stored);
  const RunResult result = run_scenario(scenario, wanted);
  return {.numbers = numbers_of(result.metrics, also),
          .requests = static_cast<double>(result.requests),
          .events = static_cast<double>(result.events)};
}

ShortRun::ShortRun(const Scenario& scenario, double takes_s)
    : whole_s_(estimate(scenario).reference_s) {
  if (!scenario.steady()) return;
  const double second = 1 / std::max(seconds(scenario.duration - scenario.warmup), 1e-9);
  part_ = std::min(1.0, std::max(takes_s / whole_s_, second));
}

Scenario ShortRun::of(Scenario scenario) const {
  if (part_ == 1) return scenario;
  const auto shorter = [this](Duration d) {
    return Duration{static_cast<std::int64_t>(static_cast<double>(d.count()) * part_)};
  };
  scenario.duration = shorter(scenario.duration);
  // The start of a run, with empty queues and nothing learnt, would count for more than before.
  scenario.warmup = std::max(shorter(scenario.warmup), scenario.duration / 4);
  return scenario;
}

}  // namespace shardsim
