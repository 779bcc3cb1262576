#pragma once

#include <cstdint>

namespace shardsim {

/// The number of operator new calls so far, in all threads. If a test includes this header,
/// tests/CMakeLists.txt links the counting operators into the program of its folder.
std::uint64_t allocations();

}  // namespace shardsim
