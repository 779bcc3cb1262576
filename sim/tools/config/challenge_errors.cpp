#include "sim/tools/config/challenge_errors.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "sim/tools/results/shell_quoting.h"

namespace shardsim {

std::string how_to_leave_out(const std::string& challenge) {
  return fmt::format("to leave out the challenge \"{}\", add --set {}", challenge,
                     quote_for_shell("/challenges/" + escape_pointer_segment(challenge) + "=null"));
}

void name_challenge_in_errors(std::vector<Problem>& errors, std::size_t first,
                              const NamedChallenge& challenge,
                              const std::vector<NamedChallenge>& selected) {
  if (challenge.name.empty() || challenge.name == kNormalChallenge) return;
  for (Problem& error : std::span{errors}.subspan(first)) {
    const auto sets_it = [&](const auto& change) { return is_within(error.setting, change.first); };
    // An error that also occurs under normal load is not the challenge's.
    const bool is_own = selected.front().name == kNormalChallenge
                            ? !std::ranges::contains(std::span{errors}.first(first), error)
                            : std::ranges::any_of(challenge.changes, sets_it);
    if (!is_own) continue;
    error.instead += (error.instead.empty() ? "" : "; ") + how_to_leave_out(challenge.name);
  }
}

std::string reason_of_first_problem(const std::vector<Problem>& problems) {
  if (problems.empty()) return "unknown error";
  const Problem& first = problems.front();
  return first.setting.empty() ? first.what : fmt::format("{}: {}", first.setting, first.what);
}

}  // namespace shardsim
