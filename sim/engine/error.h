#pragma once

#include <fmt/format.h>

#include <compare>
#include <cstdint>
#include <iosfwd>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace shardsim {

/// A diagnostic (error, warning or note) about a config, a command-line option or a file. Code
/// inspects the members and never parses the formatted text().
struct Problem {
  enum class Kind : std::uint8_t {
    error,
    warning,
    note,
    file,      ///< a note that says how a file was read
    long_run,  ///< a note printed before a run that will take minutes or hours
  };
  /// Marks the predictions that a run may refute, or that a search makes irrelevant.
  enum class Prediction : std::uint8_t { none, lasting_overload, lack_of_space };

  Kind kind{Kind::error};
  std::string setting{};  ///< JSON pointer of the setting; empty if none is concerned
  std::string what{};     ///< description of the problem
  std::string instead{};  ///< suggested fix or valid range, such as "1 to 64"; may be empty
  std::string place{};    ///< source location: "file:line", or the command-line option
  Prediction predicts{};

  /// Formats "problem; suggested fix".
  std::string problem_and_fix_text() const;
  /// Formats "file:line: /setting: problem; suggested fix", omitting empty parts.
  std::string text() const;
  auto operator<=>(const Problem&) const = default;
};

/// Parses a validation error of a system or study, which their interfaces return as a string of the
/// form "/store/…: problem". No other code parses these strings.
Problem parse_validation_error(std::string_view error_text);
std::vector<Problem> parse_validation_errors(const std::vector<std::string>& error_texts);

std::vector<std::string> problem_messages(const std::vector<Problem>& problems);

/// Removes duplicates and keeps the order. The configs of a sweep mostly repeat the same problems.
std::vector<Problem> unique_problems(std::vector<Problem> problems);

/// Invalid user input, with all errors found. `main` catches it and exits with status 2.
class UsageError : public std::runtime_error {
 public:
  explicit UsageError(const std::vector<Problem>& problems);
  explicit UsageError(Problem problem) : UsageError(std::vector{std::move(problem)}) {}
  /// An error in the setting with this JSON pointer.
  UsageError(std::string setting, std::string what, std::string instead = {});
  // Errors that concern no particular setting.
  explicit UsageError(std::string message) : UsageError(Problem{.what = std::move(message)}) {}
  explicit UsageError(const std::vector<std::string>& messages);

  const std::vector<Problem>& problems() const { return problems_; }
  const std::vector<std::string>& messages() const { return messages_; }

 private:
  std::vector<Problem> problems_;
  std::vector<std::string> messages_;
};

/// A failure after a run has started: a malformed trace row, a full disk, out of memory. The exit
/// status is 1.
class RunError : public std::runtime_error {
 public:
  explicit RunError(Problem problem)
      : std::runtime_error(problem.text()), problem_(std::move(problem)) {}
  explicit RunError(std::string message) : RunError(Problem{.what = std::move(message)}) {}
  const Problem& problem() const { return problem_; }

 private:
  Problem problem_;
};

}  // namespace shardsim

template <>
struct fmt::formatter<shardsim::Problem> : fmt::formatter<std::string> {
  auto format(const shardsim::Problem& problem, fmt::format_context& context) const {
    return fmt::formatter<std::string>::format(problem.text(), context);
  }
};
