#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/tools/stats/verdicts.h"

namespace shardsim {

/// The text of a config's `answer`, in which placeholders stand for figures:
///
///   "Reading one replica cuts the load to {1}, and no placement can be below {hotspot.node.best}."
///
/// `{1}` is the metric or ratio that the second expectation has measured (they count from 0).
/// `{METRIC with A, B}` is a metric at the points that have the values A and B, written as in
/// tables ("ring", "nodes 20"). Without "with" it is the metric at all points. If the figures of
/// several points differ, the text shows their range.
class Wording {
 public:
  Wording() = default;
  explicit Wording(std::string text) : text_(std::move(text)) {}

  bool empty() const { return text_.empty(); }
  /// The metrics that the placeholders name, as JSON pointers.
  std::vector<std::string> metrics() const;
  /// Error messages about the text. `expectations` is how many the config has, and `points` are the
  /// values of its points.
  std::vector<std::string> objections(std::size_t expectations,
                                      std::span<const Selection> points) const;
  /// The text with figures in place of the placeholders.
  std::string filled(std::span<const Verdict> verdicts, std::span<const JudgedRun> runs,
                     double false_alarm) const;

 private:
  std::string text_;
};

/// The answer to the config's question. It is the config's own text if it has one and all
/// expectations hold; otherwise verdict_sentence().
std::string config_answer(const Wording& wording, std::span<const Verdict> verdicts,
                          std::span<const JudgedRun> runs, double false_alarm = kUsualFalseAlarm);

/// Changes the beginning of an answer from "Yes" or "No" to "As expected" or "Not as expected" if
/// the question asks for something else, such as "Which …?".
std::string answer_matching_question(std::string answer, std::string_view question);

}  // namespace shardsim
