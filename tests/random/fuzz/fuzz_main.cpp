// The libFuzzer entry point. SHARDSIM_FUZZ_TARGET selects the parser; tests/random/fuzz/run sets
// it.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>

#include "sim/engine/check.h"
#include "tests/random/fuzz/targets.h"

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using shardsim::fuzz::Target;
  static const Target target = [] {
    const char* const name = std::getenv("SHARDSIM_FUZZ_TARGET");
    const auto all = shardsim::fuzz::targets();
    const auto found = std::ranges::find(all, name != nullptr ? name : "", &Target::name);
    SHARDSIM_CHECK(found != all.end(), "SHARDSIM_FUZZ_TARGET names a target");
    return *found;
  }();
  shardsim::fuzz::accepts(target, {reinterpret_cast<const char*>(data), size});
  return 0;
}
