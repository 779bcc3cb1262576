#pragma once

// Included before all sources of the module. It has what their libraries miss in WebAssembly.

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <mutex>
#include <string>

// Lets <filesystem> declare its functions, although the library does not define them.
#undef _LIBCPP_HAS_FILESYSTEM
#define _LIBCPP_HAS_FILESYSTEM 1

// Random123 compiles for processors that it knows alone. What it does for this one is plain C.
#define __riscv
#include <Random123/philox.h>
#undef __riscv

namespace std {

// Sizes have 32 bits here. Where the command compares one with 64 bits, both have the same type.
constexpr size_t min(size_t a, uint64_t b) { return b < a ? static_cast<size_t>(b) : a; }
constexpr size_t min(uint64_t a, size_t b) { return min(b, a); }
constexpr uint64_t max(size_t a, uint64_t b) { return a < b ? b : a; }
constexpr uint64_t max(uint64_t a, size_t b) { return max(b, a); }

// The module has one thread, so its standard library has nothing to lock or to wait with.
struct mutex {
  void lock() {}
  void unlock() {}
};
using scoped_lock = lock_guard<mutex>;
struct condition_variable {
  void notify_all() {}
  template <class Ready>
  void wait(unique_lock<mutex>&, const Ready&) {}
};

}  // namespace std
