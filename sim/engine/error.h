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

/// Something that users should know about a config, an option or a file. Code looks at its members;
/// only text() makes words of them.
struct Problem {
  enum class Kind : std::uint8_t {
    error,
    warning,
    note,
    file,      ///< a note that says how a file was read
    long_run,  ///< a note that `run` prints before it begins, since the run takes minutes or hours
  };
  Kind kind{Kind::error};
  std::string setting{};  ///< the JSON pointer of the setting; empty where it is about none
  std::string what{};     ///< what is wrong or doubtful
  std::string instead{};  ///< what would be right, such as "1 to 64"; may be empty
  std::string place{};    ///< where the value stands: "file:line", or the option that gave it

  /// "what is wrong; what would be right"
  std::string sentence() const;
  /// "file:line: /setting: what is wrong; what would be right", without the parts that are empty.
  std::string text() const;
  // NOLINTNEXTLINE(google-explicit-constructor): where programs expect the words alone
  operator std::string() const { return text(); }
  auto operator<=>(const Problem&) const = default;

  // Released programs treat a problem as its text.
  bool empty() const { return text().empty(); }
  template <class Traits>
  friend std::basic_ostream<char, Traits>& operator<<(std::basic_ostream<char, Traits>& out,
                                                      const Problem& p) {
    return out << p.text();
  }
  friend std::string operator+(std::string left, const Problem& p) { return left += p.text(); }
  friend std::string operator+(const Problem& p, std::string_view right) {
    return p.text() += right;
  }
};

/// The error that a system or a study means by an objection. Their interface has it as a text that
/// begins with the setting, "/store/…: what is wrong", and only this function takes that apart.
Problem parse_objection(std::string_view objection);

std::vector<std::string> texts_of(const std::vector<Problem>& problems);

/// Leaves out problems that are there already. Points of a sweep share most of theirs.
std::vector<Problem> unique_problems(std::vector<Problem> problems);

/// A user's mistakes, all of them at once. `main` catches it and exits with status 2.
class UsageError : public std::runtime_error {
 public:
  explicit UsageError(const std::vector<Problem>& problems);
  explicit UsageError(Problem problem) : UsageError(std::vector{std::move(problem)}) {}
  /// A mistake in the setting with this JSON pointer.
  UsageError(std::string setting, std::string what, std::string instead = {});
  // Mistakes that are about no setting.
  explicit UsageError(std::string message) : UsageError(Problem{.what = std::move(message)}) {}
  explicit UsageError(const std::vector<std::string>& messages);

  const std::vector<Problem>& problems() const { return problems_; }
  const std::vector<std::string>& messages() const { return messages_; }

 private:
  std::vector<Problem> problems_;
  std::vector<std::string> messages_;
};

/// Something that stopped a run after it had begun: a bad row of a trace, a full disk, too little
/// memory. The exit status is 1.
class RunError : public std::runtime_error {
 public:
  explicit RunError(Problem problem)
      : std::runtime_error(problem.text()), problem_(std::move(problem)) {}
  explicit RunError(std::string message) : RunError(Problem{.what = std::move(message)}) {}
  const Problem& problem() const { return problem_; }

 private:
  Problem problem_;
};

// Compatibility aliases.
inline Problem problem_of_objection(std::string_view text) { return parse_objection(text); }
inline std::vector<Problem> each_once(const std::vector<Problem>& p) { return unique_problems(p); }

}  // namespace shardsim

template <>
struct fmt::formatter<shardsim::Problem> : fmt::formatter<std::string> {
  auto format(const shardsim::Problem& problem, fmt::format_context& context) const {
    return fmt::formatter<std::string>::format(problem.text(), context);
  }
};
