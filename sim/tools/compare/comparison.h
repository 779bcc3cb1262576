#pragma once

#include <cmath>
#include <string>
#include <vector>

#include "sim/scenario/registries.h"
#include "sim/tools/config/selection.h"
#include "sim/tools/runs/stored_results.h"
#include "sim/tools/stats/statistics.h"

namespace shardsim {

/// Ends an entry of ComparedResult::settings that differs only because of the release.
inline constexpr const char* kChangedDefaultMark = " (the default changed with the version)";

/// A limit for the change of a metric, as --fail-if has it: "ops.get.p99 > +5%".
struct ChangeLimit {
  std::string text;
  std::string metric;
  double times{};  ///< the new mean over the old one at the limit: 1.05 for +5%
  bool above{};    ///< the limit is broken above it, otherwise below it
};
/// Throws UsageError if `text` is no limit.
ChangeLimit change_limit(const std::string& text);

/// How a metric changed at a point of two results.
struct Change {
  Selection point;
  std::string metric;
  Estimate before;
  Estimate after;
  std::string letter_before{};  ///< letters for results that can't be told apart; see
                                ///< significance_letters()
  std::string letter_after{};
  Estimate relative{};    ///< the relative change: `after` / `before` - 1
  RatioInterval times{};  ///< the interval of `after` / `before`, if they differ
  double chance{1};       ///< the p-value of the difference
  bool differs{};
  /// The difference may come from where keys and nodes fell, since each point ran only once.
  bool luck{};

  bool none() const {
    return before.value == after.value && (!differs || std::isinf(before.value));
  }
};

/// What became of a limit.
struct JudgedLimit {
  std::string text;
  Change change;    ///< the change that broke the limit, or that may have
  bool needs_runs;  ///< the limit lies within what the runs leave open: only more runs can tell
};

/// The comparison of one result with the baseline.
struct ComparedResult {
  std::string before;
  std::string after;
  std::vector<std::string> settings{};  ///< settings that differ
  std::vector<Change> changes{};
  std::vector<JudgedLimit> limits{};  ///< those that are broken or undecided
  std::string runs{};  ///< how the runs of both were matched, if they had different numbers of them

  bool fails() const;  ///< a limit is broken
};

/// Compares all results with the first one.
///
/// If the results ran under the same seeds, their runs are compared in pairs. If some of them ran
/// more often, only the runs under the seeds that all have count. If they have too few seeds in
/// common, their means are compared. Throws UsageError if the results can't be compared, or if they
/// were asked different things and `force` is false.
std::vector<ComparedResult> compare_with_first(const std::vector<std::string>& paths,
                                               const std::vector<ChangeLimit>& limits, bool force,
                                               const Registries& registries);

}  // namespace shardsim
