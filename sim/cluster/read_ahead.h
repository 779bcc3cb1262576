#pragma once

#include <cstdint>

namespace shardsim {

/// The bytes of contiguous records per disk read: Linux's read-ahead size.
inline constexpr std::int64_t kReadAhead = std::int64_t{128} * 1024;

}  // namespace shardsim
