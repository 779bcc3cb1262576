#include "sim/engine/memory.h"

#include <sys/mman.h>
#include <sys/resource.h>

#include <initializer_list>
#include <limits>

#if __has_include(<malloc.h>)
#include <malloc.h>
#endif

namespace shardsim {

namespace {
constexpr std::size_t kPage = std::size_t{2} * 1024 * 1024;
constexpr std::size_t kLarge = kPage / 8;
constexpr std::align_val_t kLine{64};
}  // namespace

void* allocate_large(std::size_t bytes) {
  if (bytes < kLarge) return ::operator new(bytes, kLine);
  const std::size_t pages = (bytes + kPage - 1) / kPage;
  void* memory = ::operator new(pages * kPage, std::align_val_t{kPage});
#ifdef MADV_HUGEPAGE
  madvise(memory, pages * kPage, MADV_HUGEPAGE);
#endif
  return memory;
}

void free_large(void* memory, std::size_t bytes) noexcept {
  if (bytes < kLarge) {
    ::operator delete(memory, kLine);
  } else {
    ::operator delete(memory, std::align_val_t{kPage});
  }
}

void disable_malloc_trimming() {
#ifdef M_TOP_PAD
  constexpr int kMiB = 1024 * 1024;
  mallopt(M_TRIM_THRESHOLD, std::numeric_limits<int>::max());
  mallopt(M_MMAP_THRESHOLD, 32 * kMiB);  // the largest value that the library accepts
  // A large top pad lets the heap use huge pages. Under a memory limit, the padded request could
  // fail although the actual allocation would fit.
  for (const auto resource : {RLIMIT_DATA, RLIMIT_AS}) {
    rlimit limit{};
    if (getrlimit(resource, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY) return;
  }
  mallopt(M_TOP_PAD, 64 * kMiB);
#endif
}

}  // namespace shardsim
