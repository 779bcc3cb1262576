#include "sim/tools/results/challenge_strength.h"

#include <fmt/format.h>

namespace shardsim {

std::string ChallengeStrength::value_text() const {
  if (unit == Unit::share) return fmt::format("{:.4g}%", 100 * value);
  constexpr double kSecondsPerHour = 3600;
  if (unit == Unit::per_s && value > 0 && value < 0.01)
    return fmt::format("{:.10g}/h", kSecondsPerHour * value);
  return fmt::format("{:.10g}{}", value, unit == Unit::per_s ? "/s" : "");
}

std::string ChallengeStrength::clause(const std::string& qualifier) const {
  const std::size_t at = meaning.find("{}");
  if (at == meaning.npos)
    return fmt::format("{} is {}{}", meaning.empty() ? name : meaning, qualifier, value_text());
  return std::string{meaning}.replace(at, 2, qualifier + value_text());
}

}  // namespace shardsim
