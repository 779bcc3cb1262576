#include "sim/tools/scorecard/runs/challenge_runs.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "sim/metrics/challenge_metrics.h"
#include "sim/tools/ranking/design_names.h"
#include "sim/tools/runs/result_folder.h"
#include "sim/tools/scorecard/decision/scorecard.h"
#include "sim/tools/scorecard/runs/screening.h"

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
      : runner_(runner), config_(config), store_(store) {
    if (config.notes.is_quick) shortened_ = config;
  }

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

  /// Drops each design at its first cell without headroom. Returns the first that has none and
  /// uses joining nodes, or else the first that has none; may be null.
  const Runs* find_recommended(const std::vector<Runs>& designs) {
    // Normal load and the changes of the workload decide most often, so they run one by one.
    std::vector<std::string> first{std::string{kNormalChallenge}};
    for (const std::size_t run : designs[0]) {
      if (!config_.points[run].has_events) append_unique(first, config_.points[run].challenge);
    }
    const Runs* with_idle_nodes = nullptr;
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
      if (stopper.empty()) stopper = confirm_candidate(own);
      if (stopper.empty() && !leaves_new_nodes_idle(own)) return &own;
      if (stopper.empty() && with_idle_nodes == nullptr) with_idle_nodes = &own;
      if (stopper.empty() || stopper == kNormalChallenge) continue;
      std::erase(first, stopper);
      first.insert(first.begin() + 1, stopper);
    }
    if (with_idle_nodes != nullptr) return with_idle_nodes;
    for (const Runs& own : designs) forget_short_runs(own);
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

  bool needs_confirmation(const Runs& own) const {
    return config_.notes.confirms_close_answers() &&
           std::ranges::any_of(own, [this](std::size_t run) { return cell_of(run).is_close(); });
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

  /// The cells that may equal an earlier one run last, so that they can reuse its result.
  void execute(const Runs& runs) {
    std::set<std::pair<Selection, std::uint64_t>> seen;
    Runs first;
    Runs later;
    for (const std::size_t run : runs) {
      Selection cell = config_.points[run].values;
      std::erase_if(cell, [](const auto& v) { return is_within(v.first, "/strengths"); });
      const bool is_new = seen.emplace(std::move(cell), config_.points[run].seed).second;
      if (!records_.contains(run)) (is_new ? first : later).push_back(run);
    }
    execute_points_of(config_, first);
    execute_points_of(config_, later);
  }

  void execute_points_of(const ConfigFile& config, const Runs& runs) {
    if (runs.empty()) return;
    std::vector<RunRecord> done = runner_.run(config, runs, store_);
    for (std::size_t i = 0; i < runs.size(); ++i) records_[runs[i]] = std::move(done[i]);
  }

  /// Runs cells short, and discards results without headroom unless they are conclusive.
  void screen(Runs runs) {
    std::erase_if(runs, [this](std::size_t run) {
      return records_.contains(run) ||
             is_selected_by_expectation(config_, config_.points[run].values) ||
             has_stored_result(config_, run, store_) || !shorten_for_screening(*shortened_, run) ||
             (store_.read_only && !has_stored_result(*shortened_, run, store_));
    });
    execute_points_of(*shortened_, runs);
    for (const std::size_t run : runs) {
      records_[run].is_screened = true;
      if (!cell_of(run).has_headroom() && !is_conclusive(run)) records_.erase(run);
    }
  }

  ScorecardCell cell_of(std::size_t run) const {
    return judge_challenge_run(records_.at(run), config_.notes.headroom);
  }

  bool leaves_new_nodes_idle(const Runs& own) const {
    return std::ranges::any_of(
        own, [this](std::size_t run) { return cell_of(run).relief == JoinRelief::nothing; });
  }

  bool is_conclusive(std::size_t run) const {
    const RunRecord& record = records_.at(run);
    return !record.is_screened || is_screening_conclusive(*config_.known_scenario(run),
                                                          record.metrics, config_.notes.headroom);
  }

  void forget_short_runs(const Runs& runs) {
    std::erase_if(records_, [&](const auto& entry) {
      return entry.second.is_screened && std::ranges::binary_search(runs, entry.first);
    });
  }

  /// Repeats in full a design's short runs that are near a threshold or in its worst cell.
  /// Returns the challenge in which it proves to lack headroom, if any.
  std::string confirm_candidate(const Runs& own) {
    const auto load = [this](std::size_t run) {
      return config_.notes.inapplicable.contains(config_.points[run].values)
                 ? 0
                 : cell_of(run).demand();
    };
    for (;;) {
      const std::string& worst = config_.points[std::ranges::max(own, {}, load)].challenge;
      Runs unconfirmed = own;
      std::erase_if(unconfirmed, [&](std::size_t run) {
        return !records_[run].is_screened ||
               (is_conclusive(run) && config_.points[run].challenge != worst);
      });
      if (unconfirmed.empty()) return {};
      execute_points_of(config_, unconfirmed);
      if (std::string stopper = first_challenge_without_headroom(own); !stopper.empty())
        return stopper;
    }
  }

  std::string first_challenge_without_headroom(const Runs& runs) {
    if (shortened_) screen(runs);
    execute(runs);
    for (const std::size_t run : runs) {
      if (!cell_of(run).has_headroom()) return config_.points[run].challenge;
    }
    return {};
  }

  Runner& runner_;
  const ConfigFile& config_;
  const ResultStore& store_;
  std::optional<ConfigFile> shortened_;  ///< with --quick; its screened points are short
  std::map<std::size_t, RunRecord> records_;
};

}  // namespace

std::vector<RunRecord> execute_challenge_runs(
    Runner& runner, const ConfigFile& config, std::span<const std::size_t> runs,
    const ResultStore& store, const std::function<void(const std::string&)>& so_far) {
  ScorecardRuns cells{runner, config, store};
  std::set<Selection> skipped;
  if ((config.notes.is_quick || so_far) && runs.size() == config.runs() && config.rank_by.empty()) {
    if (config.notes.is_quick)
      runner.plan_runs(kShareOfQuickRuns * static_cast<double>(runs.size()));
    for (const auto& [conditions, designs] : cells.designs_by_scorecard()) {
      if (designs.size() < 2) continue;
      const ScorecardRuns::Runs* recommended = cells.find_recommended(designs);
      if (recommended == nullptr) continue;
      if (config.notes.is_quick) {
        for (const ScorecardRuns::Runs& own : designs) skipped.insert(cells.design_of(own[0]));
      } else {
        so_far('"' + design_name(cells.design_of(recommended->front())) +
               "\" is the simplest design with headroom" +
               (cells.needs_confirmation(*recommended)
                    ? " under this seed; the other cells and further seeds follow"
                    : "; the other cells follow"));
      }
    }
  }
  return cells.finish({runs.begin(), runs.end()}, std::move(skipped));
}

}  // namespace shardsim
