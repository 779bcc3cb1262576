#pragma once

#include <cstdint>
#include <string>

namespace shardsim {

/// How a system's operations use a table, which decides the mitigations that have meaning for it.
enum class TableUse : std::uint8_t {
  keyed,       ///< records and pages are read and written by key
  log,         ///< records are appended, and read by consumers and range scans
  write_only,  ///< no operation reads it
  lookup,      ///< read only to find a record of another table
  fan_out,     ///< read by key, but one write updates a batch of records of one partition
};

/// A table or global index of a system; see StoreModel::declared_tables().
struct DeclaredTable {
  std::string name{};
  TableUse use{TableUse::keyed};
};

}  // namespace shardsim
