#pragma once

#include <cstddef>
#include <cstdint>
#include <new>
#include <vector>

namespace shardsim {

/// Allocates memory for large, randomly accessed tables. The TLB holds only a few thousand pages,
/// and a TLB miss costs as much as the read itself, so allocations of 256 KiB or more request 2 MiB
/// huge pages. The operating system may ignore that hint. All memory is cache-line aligned.
void* allocate_large(std::size_t bytes);
void free_large(void* memory, std::size_t bytes) noexcept;

/// Lets malloc retain up to 2 GiB of freed memory. The operating system zeroes every page that it
/// hands out, a cost that each run would otherwise pay again. Allocations of 32 MiB or more are
/// still returned to the system.
void disable_malloc_trimming();

template <class T>
struct LargeMemory {
  using value_type = T;
  LargeMemory() = default;
  template <class U>
  LargeMemory(const LargeMemory<U>&) {}  // allocators must convert to each other
  T* allocate(std::size_t element_count) {
    return static_cast<T*>(allocate_large(element_count * sizeof(T)));
  }
  void deallocate(T* memory, std::size_t element_count) noexcept {
    free_large(memory, element_count * sizeof(T));
  }
  bool operator==(const LargeMemory&) const = default;
};
template <class T>
using LargeVector = std::vector<T, LargeMemory<T>>;

/// Starts to fetch the cache line of `address`, which need not be valid.
///
/// Without the empty asm statement, a compiler may regard a function that only prefetches as one
/// without effect, and remove its calls.
inline void prefetch_line(const void* address) {
  __builtin_prefetch(address);
  asm volatile("");
}

/// Prefetches `lines` cache lines from `address` on.
inline void prefetch_lines(const void* address, std::size_t lines) {
  constexpr std::size_t kLine = 64;
  const auto first = reinterpret_cast<std::uintptr_t>(address);
  for (std::size_t i = 0; i < lines; ++i) {
    prefetch_line(reinterpret_cast<const void*>(first + i * kLine));
  }
}

/// Prefetches the memory of upcoming appends to `table`. That memory is cold, and because stores
/// retire in order, a cache miss on it would stall all later stores.
template <class Table>
void prefetch_next_append_slot(const Table& table) {
  // How many records to look ahead; the address may lie behind the table's memory.
  constexpr std::size_t kAhead = 3;
  const auto first = reinterpret_cast<std::uintptr_t>(table.data());
  prefetch_line(reinterpret_cast<const void*>(first + (table.size() + kAhead) * sizeof(table[0])));
}

/// Prefetches the frame of a process that is about to resume, so that its cache lines load in
/// parallel.
inline void prefetch_coroutine_frame(const void* frame) {
  constexpr std::size_t kLines = 5;  // measured with 3 to 10 lines: more than 5 did not help
  prefetch_lines(frame, kLines);
}

}  // namespace shardsim
