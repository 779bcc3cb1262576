#pragma once

#include <array>
#include <coroutine>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "sim/engine/poison.h"

namespace shardsim {

/// A pool allocator for coroutine frames and the small states that they share. It keeps a free list
/// per size class and frees memory only in its destructor, so a simulation does not allocate in
/// steady state.
///
/// The pool also marks the blocks of root (detached) processes. Processes still suspended at the
/// end of a run can thus be destroyed without a list of live processes, which would cost two cache
/// misses per process.
///
/// If the library is built with AddressSanitizer, free blocks are poisoned and wait in a queue per
/// size class instead. A free list would hand a block to the next process at once, and thus hide
/// a dangling pointer.
class FramePool {
 public:
  FramePool() = default;
  FramePool(const FramePool&) = delete;
  FramePool& operator=(const FramePool&) = delete;
  /// Aborts if a block is still in use: a frame must not outlive its simulation.
  ~FramePool();

  /// Allocates a 16-byte-aligned block of at least `bytes`. O(1); no heap allocation once warm.
  void* allocate(std::size_t bytes) {
    const std::size_t c = (bytes + kHeader + kStep - 1) / kStep;
    if (c < kClasses && free_[c] != nullptr) [[likely]] {
      Block* block = free_[c];
      free_[c] = next_free_block(block);
      ++in_use_;
      return block + 1;
    }
    return allocate_frame_slow_path(c);
  }

  /// Frees a block from allocate(). The block's header identifies its pool.
  static void release(void* memory) noexcept {
    Block* block = header(memory);
    FramePool& pool = *block->pool;
    block->root = false;
    --pool.in_use_;
    if (asan::kEnabled && !pool.quarantines_.empty()) return pool.push_to_quarantine(block);
    next_free_block(block) = pool.free_[block->size_class];
    pool.free_[block->size_class] = block;
  }

  /// Marks the frame of a root process, which no other coroutine awaits.
  static void mark_as_root_coroutine(std::coroutine_handle<> frame) noexcept {
    header(frame.address())->root = true;
  }

  /// Destroys every process marked as a root that is still suspended, with all that it owns.
  void destroy_detached_processes();

  std::size_t blocks_in_use() const { return in_use_; }
  std::size_t reserved_bytes() const { return reserved_; }

 private:
  // 16 bytes before each block keep the payload aligned.
  struct alignas(16) Block {
    FramePool* pool{};
    std::uint32_t size_class{};
    bool root{};
  };
  // A free block stores the pointer to the next free block where a used one has its payload.
  static Block*& next_free_block(Block* block) { return *reinterpret_cast<Block**>(block + 1); }
  // The header is before the frame. Its address is computed with integers, since the compiler
  // assumes that there is nothing before a frame.
  static Block* header(void* memory) {
    return reinterpret_cast<Block*>(reinterpret_cast<std::uintptr_t>(memory) - sizeof(Block));
  }
  static constexpr std::size_t kHeader = sizeof(Block);
  static constexpr std::size_t kStep = 64;
  static constexpr std::size_t kClasses = 1024;  // one size class for each 64 bytes, up to 64 KiB
  static constexpr std::size_t kLarge = 40;      // size classes above 64 KiB, one per power of two
  static constexpr std::size_t kSlab = std::size_t{64} * 1024;
  static constexpr std::size_t kChunk = std::size_t{2} * 1024 * 1024;
  struct Slab {
    std::byte* memory;
    std::size_t block_bytes;
    std::size_t blocks;
  };
  /// Backing memory for slabs, from allocate_large().
  struct Chunk {
    std::byte* memory;
    std::size_t bytes;
  };
  /// The poisoned blocks of a size class, in the order of their release.
  struct Quarantine {
    Block* oldest{};
    Block* newest{};
    std::size_t payload_bytes{};
  };
  void push_to_quarantine(Block* block) noexcept;
  Block* pop_from_quarantine(std::size_t size_class, std::size_t block_bytes);
  void* allocate_frame_slow_path(std::size_t size_in_granules);
  void add_slab_to_free_list(std::size_t size_class, std::size_t block_bytes);
  std::byte* allocate_slab_from_chunk(std::size_t bytes);
  static Block* block_in_slab(const Slab& slab, std::size_t block_index);

  std::array<Block*, kClasses + kLarge> free_{};
  std::vector<Slab> slabs_;
  std::vector<Chunk> chunks_;
  std::size_t left_{};  ///< bytes left in the last chunk
  std::size_t in_use_{};
  std::size_t reserved_{};
  std::vector<Quarantine> quarantines_;  ///< by size class; empty unless the library is sanitized
};

}  // namespace shardsim
