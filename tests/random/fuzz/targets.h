#pragma once

#include <span>
#include <string_view>

namespace shardsim::fuzz {

/// A parser under test. It may reject its input with UsageError or RunError; any other exception,
/// abort or sanitizer report is a bug.
struct Target {
  std::string_view name;  ///< also its folder in tests/random/fuzz/corpus
  void (*parse)(std::string_view input);
};

std::span<const Target> targets();

/// Feeds `input` to the target. Returns false if the parser rejected it.
bool accepts(const Target& target, std::string_view input);

}  // namespace shardsim::fuzz
