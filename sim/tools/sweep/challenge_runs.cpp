#include "sim/tools/sweep/challenge_runs.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "sim/tools/ranking/design_names.h"
#include "sim/tools/ranking/scorecard.h"
#include "sim/tools/runs/result_folder.h"

namespace shardsim {

namespace {

bool is_selected_by_expectation(const ConfigFile& config, const Selection& point) {
  return std::ranges::any_of(config.expectations, [&](const Expectation& e) {
    return selection_matches_sweep_point(e.of, point) ||
           (!e.than.empty() && selection_matches_sweep_point(e.than, point));
  });
}

class ScorecardRuns {
 public:
  using Runs = std::vector<std::size_t>;

  ScorecardRuns(Runner& runner, const ConfigFile& config, const ResultStore& store)
      : runner_(runner), config_(config), store_(store) {}

  /// The runs of each design, the simplest first, for each scorecard.
  std::map<Selection, std::vector<Runs>> designs_by_scorecard() const {
    std::vector<Selection> points;
    for (const Point& point : config_.points) points.push_back(point.values);
    const std::vector<std::string> settings =
        scorecard_condition_settings(points, config_.ranking_criteria());
    std::map<Selection, std::vector<Runs>> all;
    for (std::size_t run = 0; run < points.size(); ++run) {
      Selection conditions = points[run];
      std::erase_if(conditions,
                    [&](const auto& v) { return std::ranges::count(settings, v.first) == 0; });
      std::vector<Runs>& designs = all[conditions];
      if (designs.empty() || design_of(designs.back()[0]) != design_of(run)) designs.emplace_back();
      designs.back().push_back(run);
    }
    for (auto& card : all)
      std::ranges::stable_sort(card.second, {}, [&](const Runs& own) {
        return config_.notes.complexity_of(points[own[0]]);
      });
    return all;
  }

  /// Drops each design at its first cell without headroom. Returns the first that has none; may be
  /// null.
  const Runs* find_recommended(const std::vector<Runs>& designs) {
    // Normal load and the changes of the workload decide most often, so they run one by one.
    std::vector<std::string> first{std::string{kNormalChallenge}};
    for (const std::size_t run : designs[0]) {
      if (!config_.points[run].has_events) append_unique(first, config_.points[run].challenge);
    }
    for (const Runs& own : designs) {
      if (!config_.baseline.empty() &&
          selection_matches_sweep_point(config_.baseline, design_of(own[0])))
        continue;
      std::string stopper;
      for (const std::string& challenge : first) {
        if (stopper.empty())
          stopper = first_challenge_without_headroom(in_challenge(own, challenge));
      }
      if (stopper.empty()) stopper = first_challenge_without_headroom(own);
      if (stopper.empty()) return &own;
      if (stopper == kNormalChallenge) continue;
      std::erase(first, stopper);
      first.insert(first.begin() + 1, stopper);
    }
    return nullptr;
  }

  /// Executes `runs`, except those of `skipped` and of designs that fail under normal load.
  std::vector<RunRecord> finish(const Runs& runs, std::set<Selection> skipped) {
    Runs normal = in_challenge(runs, kNormalChallenge);
    std::erase_if(normal, [&](std::size_t run) { return skipped.contains(design_of(run)); });
    execute(normal);
    for (const std::size_t run : normal) {
      if (judge_challenge_run(records_[run]).state == ScorecardCell::State::fails)
        skipped.insert(design_of(run));
    }
    Runs further;
    for (const std::size_t run : runs) {
      const Point& point = config_.points[run];
      if (records_.contains(run)) continue;
      if (!skipped.contains(design_of(run)) || is_selected_by_expectation(config_, point.values)) {
        further.push_back(run);
        continue;
      }
      records_[run] = {.point = point.values, .seed = point.seed};
      if (store_.owner != nullptr && !config_.notes.is_quick)
        store_.owner->discard(result_name(config_, run));
    }
    runner_.plan_runs(static_cast<double>(runner_.runs() + further.size()));
    execute(further);
    std::vector<RunRecord> all;
    for (const std::size_t run : runs) all.push_back(std::move(records_[run]));
    return all;
  }

  Selection design_of(std::size_t run) const {
    return without_challenge(config_.points[run].values);
  }

 private:
  Runs in_challenge(Runs runs, std::string_view challenge) const {
    std::erase_if(runs,
                  [&](std::size_t run) { return config_.points[run].challenge != challenge; });
    return runs;
  }

  void execute(Runs runs) {
    std::erase_if(runs, [this](std::size_t run) { return records_.contains(run); });
    std::vector<RunRecord> done = runner_.run(config_, runs, store_);
    for (std::size_t i = 0; i < runs.size(); ++i) records_[runs[i]] = std::move(done[i]);
  }

  std::string first_challenge_without_headroom(const Runs& runs) {
    execute(runs);
    for (const std::size_t run : runs) {
      if (!judge_challenge_run(records_[run], config_.notes.headroom).has_headroom())
        return config_.points[run].challenge;
    }
    return {};
  }

  Runner& runner_;
  const ConfigFile& config_;
  const ResultStore& store_;
  std::map<std::size_t, RunRecord> records_;
};

}  // namespace

std::vector<RunRecord> execute_challenge_runs(
    Runner& runner, const ConfigFile& config, std::span<const std::size_t> runs,
    const ResultStore& store, const std::function<void(const std::string&)>& so_far) {
  ScorecardRuns cells{runner, config, store};
  std::set<Selection> skipped;
  if ((config.notes.is_quick || so_far) && runs.size() == config.runs() && config.rank_by.empty()) {
    for (const auto& [conditions, designs] : cells.designs_by_scorecard()) {
      if (designs.size() < 2) continue;
      const ScorecardRuns::Runs* recommended = cells.find_recommended(designs);
      if (recommended == nullptr) continue;
      if (config.notes.is_quick) {
        for (const ScorecardRuns::Runs& own : designs) skipped.insert(cells.design_of(own[0]));
      } else {
        so_far('"' + design_name(cells.design_of(recommended->front())) +
               "\" is the simplest design with headroom; the other cells follow");
      }
    }
  }
  return cells.finish({runs.begin(), runs.end()}, std::move(skipped));
}

}  // namespace shardsim
