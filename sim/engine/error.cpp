#include "sim/engine/error.h"

#include <set>

namespace shardsim {

namespace {

std::string join_problem_lines(const std::vector<Problem>& problems) {
  std::string all;
  for (const Problem& p : problems) all.append(all.empty() ? "" : "\n").append(p.text());
  return all;
}

std::vector<Problem> problems_from_messages(const std::vector<std::string>& messages) {
  std::vector<Problem> problems;
  for (const std::string& m : messages) problems.push_back({.what = m});
  return problems;
}

}  // namespace

std::string Problem::problem_and_fix_text() const {
  return instead.empty() ? what : what + "; " + instead;
}

std::string Problem::text() const {
  std::string all;
  for (const std::string& part : {place, setting, problem_and_fix_text()}) {
    if (!part.empty()) all.append(all.empty() ? "" : ": ").append(part);
  }
  return all;
}

Problem parse_validation_error(std::string_view error_text) {
  const std::size_t end = error_text.find(": ");
  if (!error_text.starts_with('/') || end == error_text.npos)
    return {.what = std::string{error_text}};
  return {.setting = std::string{error_text.substr(0, end)},
          .what = std::string{error_text.substr(end + 2)}};
}

std::vector<Problem> parse_validation_errors(const std::vector<std::string>& error_texts) {
  std::vector<Problem> errors;
  for (const std::string& text : error_texts) errors.push_back(parse_validation_error(text));
  return errors;
}

std::vector<std::string> problem_messages(const std::vector<Problem>& problems) {
  std::vector<std::string> texts;
  for (const Problem& p : problems) texts.push_back(p.text());
  return texts;
}

std::vector<Problem> unique_problems(std::vector<Problem> problems) {
  std::set<Problem> seen;
  std::erase_if(problems, [&](const Problem& p) { return !seen.insert(p).second; });
  return problems;
}

UsageError::UsageError(const std::vector<Problem>& problems)
    : std::runtime_error(join_problem_lines(unique_problems(problems))),
      problems_(unique_problems(problems)),
      messages_(problem_messages(problems_)) {}

UsageError::UsageError(std::string setting, std::string what, std::string instead)
    : UsageError(Problem{
          .setting = std::move(setting), .what = std::move(what), .instead = std::move(instead)}) {}

UsageError::UsageError(const std::vector<std::string>& messages)
    : UsageError(problems_from_messages(messages)) {}

}  // namespace shardsim
