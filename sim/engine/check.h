#pragma once

#include <source_location>

namespace shardsim {

/// Aborts and prints the violated invariant with its source location. Only for bugs in shardsim:
/// invalid input is a UsageError, and simulated failures are part of the result.
[[noreturn]] void broken_invariant(const char* condition, const char* meaning,
                                   std::source_location where);

/// Sets this thread's context for broken_invariant() to print: simulated time, seed and config
/// hash. Null prints none.
void set_broken_invariant_context(const char* text);

}  // namespace shardsim

/// Aborts if `condition` is false, in every build type. `meaning` is a literal that states the
/// invariant.
#define SHARDSIM_CHECK(condition, meaning) \
  (static_cast<bool>(condition)            \
       ? static_cast<void>(0)              \
       : ::shardsim::broken_invariant(#condition, meaning, std::source_location::current()))
