#pragma once

#include <span>
#include <string>
#include <vector>

#include "sim/tools/results/verdicts.h"

namespace shardsim {

/// A config's `answer`: a text with placeholders for measured values.
///
///   "Reading one replica cuts the load to {1}, and no placement can be below
///   {hotspot.node.lower_bound}."
///
/// `{1}` is the value or ratio that the second expectation measured (they count from 0). `{METRIC
/// with A, B}` is a metric at the points with the values A and B, written as in tables ("ring",
/// "nodes 20"). Without "with", it covers all points. Several points with different values give a
/// range.
class AnswerTemplate {
 public:
  AnswerTemplate() = default;
  explicit AnswerTemplate(std::string text) : text_(std::move(text)) {}

  bool empty() const { return text_.empty(); }
  /// The metrics that the placeholders name, as JSON pointers.
  std::vector<std::string> metrics() const;
  /// Error messages for invalid placeholders, given the number of the config's expectations and the
  /// swept values of its points.
  std::vector<std::string> objections(std::size_t expectation_count,
                                      std::span<const Selection> sweep_points) const;
  /// The text with values in place of the placeholders. Empty if an expectation failed or nothing
  /// ran, since the text is then untrue.
  std::string filled(std::span<const Verdict> verdicts, std::span<const RunRecord> runs,
                     double alpha) const;

 private:
  std::string text_;
};

}  // namespace shardsim
