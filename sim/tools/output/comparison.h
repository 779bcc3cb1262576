#pragma once

#include <cmath>
#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <span>
#include <string>
#include <vector>

#include "sim/scenario/registries.h"
#include "sim/tools/output/document.h"
#include "sim/tools/results/selection.h"
#include "sim/tools/results/statistics.h"
#include "sim/tools/runs/assessment.h"
#include "sim/tools/runs/stored_results.h"

// Compares stored results with a baseline: which settings differ, which metrics changed
// significantly, and which changes exceed the limits of a regression check (--fail-if).

namespace shardsim {

/// Ends an entry of ComparedResult::settings that differs only because of the release.
inline constexpr const char* kChangedDefaultMark = " (the default changed with the version)";

struct Change;

/// A limit on the relative change of a metric: "ops.get.p99 > +5%".
struct ChangeLimit {
  std::string text;
  std::string metric;
  double times{};  ///< the ratio of the means at the limit: 1.05 for +5%
  bool above{};    ///< ratios above `times` fail; otherwise those below it do

  bool is_exceeded_by(const Change& change) const;
};
/// Parses a --fail-if expression. Throws UsageError if it is invalid.
ChangeLimit parse_change_limit(const std::string& text);

/// The change of one metric at one point, from the baseline to another result.
struct Change {
  Selection point;
  std::string metric;
  Estimate before;
  Estimate after;
  std::string letter_before{};  ///< the baseline's group in significance_letters()
  std::string letter_after{};
  Estimate relative{};    ///< `after` / `before` - 1
  RatioInterval times{};  ///< the confidence interval of `after` / `before`, if they differ
  double chance{1};       ///< the p-value of the difference
  bool differs{};         ///< the difference exceeds the noise that the runs measure
  bool luck{};            ///< the difference of single runs may be due to their seed
  bool lacks_interval{};  ///< the runs are too short to measure their noise

  /// Whether `differs` proves nothing.
  bool needs_more_seeds() const { return luck || lacks_interval; }
  bool is_significant() const { return differs && !needs_more_seeds(); }
  bool none() const {
    return before.value == after.value && (!differs || std::isinf(before.value));
  }
};

/// A --fail-if limit that a metric's change exceeds, or may exceed.
struct LimitCheck {
  /// All but `exceeded` are undecided. The last two mean that a result has no value.
  enum class State : std::uint8_t { exceeded, needs_seeds, lacks_before, lacks_after };
  std::string text;
  Change change;
  State state;
};

/// A design that holds in a challenge in only one of two results.
struct ChangedVerdict {
  Selection point;
  bool holds{};        ///< in the compared result
  std::string reason;  ///< why it fails where it does
};

/// The comparison of one result with the baseline.
struct ComparedResult {
  std::string before;
  std::string after;
  std::vector<std::string> settings{};  ///< settings that differ
  std::vector<Change> changes{};
  std::vector<LimitCheck> limits{};
  std::string runs{};  ///< how the runs were paired, if the numbers of seeds differ
  Assessment assessment_before{};
  Assessment assessment_after{};
  std::vector<ChangedVerdict> verdicts{};
  std::size_t unmatched_challenges{};  ///< points with a challenge that only one result has

  bool fails() const;  ///< the runs show that a limit is exceeded
};

/// Compares all results with the first one. Runs under the same seeds are paired, and surplus seeds
/// are dropped; with too few common seeds the test is unpaired. Throws UsageError if a result is
/// unreadable, or, without `force`, if it was edited or has another workload.
std::vector<ComparedResult> compare_with_first(const std::vector<std::string>& paths,
                                               const std::vector<ChangeLimit>& limits, bool force,
                                               const Registries& registries);

/// Each caveat after the path of its result, or after "both".
Document caveats_of_results(const ComparedResult& compared);

/// The changed settings, the table of changes and the summary. Several results begin with a table
/// that has a column for each.
Document comparison_document(std::span<const ComparedResult> all);

/// What `compare --json` prints: an object for one result, a list for several.
nlohmann::ordered_json comparison_json(std::span<const ComparedResult> all);

}  // namespace shardsim
