#include "tests/support/allocations.h"

#include <atomic>
#include <cstdlib>
#include <new>

namespace {

std::atomic<std::uint64_t> count{0};

}  // namespace

#ifdef __has_feature
#if __has_feature(address_sanitizer)
#define SHARDSIM_HAS_MALLOC_HOOK
#endif
#endif

#ifdef SHARDSIM_HAS_MALLOC_HOOK

// AddressSanitizer keeps its own operators, which detect mismatched calls of new and delete.
// NOLINTNEXTLINE(readability-identifier-naming)
extern "C" void __sanitizer_malloc_hook(const volatile void*, std::size_t) {
  count.fetch_add(1, std::memory_order_relaxed);
}

#else

namespace {

void* counted(std::size_t bytes) noexcept {
  count.fetch_add(1, std::memory_order_relaxed);
  return std::malloc(bytes == 0 ? 1 : bytes);
}

}  // namespace

void* operator new(std::size_t bytes) {
  if (void* memory = counted(bytes)) return memory;
  throw std::bad_alloc{};
}
void* operator new(std::size_t bytes, const std::nothrow_t&) noexcept { return counted(bytes); }
void operator delete(void* memory) noexcept { std::free(memory); }
void operator delete(void* memory, std::size_t) noexcept { std::free(memory); }

#endif

namespace shardsim {

std::uint64_t allocations() { return count.load(std::memory_order_relaxed); }

}  // namespace shardsim
