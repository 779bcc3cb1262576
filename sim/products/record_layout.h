#pragma once

#include <cstdint>

#include "sim/engine/units.h"

namespace shardsim {

/// How a database rounds up the space of a value.
enum class RecordLayout : std::uint8_t { exact, size_classes, pages };

/// The mean space of a record with this value. `overhead` is that of a record without rounding.
Bytes stored_record_size(RecordLayout layout, Bytes value, Bytes overhead);

}  // namespace shardsim
