#include "sim/products/record_layout.h"

#include <algorithm>
#include <bit>

namespace shardsim {

namespace {

constexpr std::int64_t rounded_up_to(std::int64_t size, std::int64_t unit) {
  return (size + unit - 1) / unit * unit;
}

/// A Redis string has a header and a terminator (sds.h). Its allocator, jemalloc, has four size
/// classes per doubling, which are at least 16 bytes apart.
std::int64_t size_class_of_string(std::int64_t value) {
  const std::int64_t size = value + (value < 256 ? 4 : value < 65536 ? 6 : 10);
  const auto below =
      static_cast<std::int64_t>(std::bit_floor(static_cast<std::uint64_t>(size - 1)));
  return rounded_up_to(size, std::max<std::int64_t>(below / 4, 16));
}

// PostgreSQL manual, Database Page Layout and TOAST.
constexpr std::int64_t kPageBytes = 8192;
constexpr std::int64_t kUsablePageBytes = 8168;
/// The row's header and pointer, an 8-byte key, and the value's length.
constexpr std::int64_t kRowOverheadBytes = 40;
constexpr std::int64_t kToastChunkBytes = 1996;
constexpr std::int64_t kToastPointerBytes = 14;
constexpr std::int64_t kChunkIndexEntryBytes = 26;

constexpr std::int64_t bytes_of_row(std::int64_t value) {
  constexpr std::int64_t kLinePointerBytes = 4;
  return rounded_up_to(value + kRowOverheadBytes - kLinePointerBytes, 8) + kLinePointerBytes;
}

constexpr std::int64_t page_share_of_row(std::int64_t value) {
  return kPageBytes / (kUsablePageBytes / bytes_of_row(value));
}

/// A page holds four full TOAST chunks, or three beside the short last chunk of a value.
/// The short chunk goes into a gap of an earlier page only if the current page is full.
std::int64_t page_share_of_chunks(std::int64_t value) {
  const std::int64_t whole = value / kToastChunkBytes;
  const std::int64_t rest = value % kToastChunkBytes;
  constexpr std::int64_t kChunks = 1024;
  if (whole >= kChunks) return (whole + 1) * page_share_of_row(kToastChunkBytes);
  const std::int64_t rows = kChunks / whole;
  std::int64_t pages = 0;
  std::int64_t free = 0;
  const auto insert = [&](std::int64_t bytes) {
    if (free < bytes) {
      ++pages;
      free = kUsablePageBytes;
    }
    free -= bytes;
  };
  std::int64_t in_own_pages = 0;
  for (std::int64_t row = 0; row < rows; ++row) {
    for (std::int64_t i = 0; i < whole; ++i) insert(bytes_of_row(kToastChunkBytes));
    if (rest == 0) continue;
    if (free >= bytes_of_row(rest)) {
      insert(bytes_of_row(rest));
    } else {
      in_own_pages += page_share_of_row(rest);
    }
  }
  return (pages * kPageBytes + in_own_pages) / rows;
}

/// Without the row's own overhead.
std::int64_t page_share_of_value(std::int64_t value) {
  if (value <= kToastChunkBytes) return page_share_of_row(value) - kRowOverheadBytes;
  const std::int64_t chunks = rounded_up_to(value, kToastChunkBytes) / kToastChunkBytes;
  return page_share_of_row(kToastPointerBytes) - kRowOverheadBytes + page_share_of_chunks(value) +
         chunks * kChunkIndexEntryBytes;
}

}  // namespace

Bytes stored_record_size(RecordLayout layout, Bytes value, Bytes overhead) {
  switch (layout) {
    case RecordLayout::size_classes:
      return Bytes{size_class_of_string(value.count)} + overhead;
    case RecordLayout::pages:
      return Bytes{page_share_of_value(value.count)} + overhead;
    case RecordLayout::exact:
      break;
  }
  return value + overhead;
}

}  // namespace shardsim
