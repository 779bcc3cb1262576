#pragma once

#include <string>
#include <vector>

#include "sim/records/file_format.h"
#include "sim/records/file_profile.h"
#include "workloads/trace_config.h"

namespace shardsim::workloads {

/// How to parse a user's file.
struct FileLayout {
  FileKind kind{};
  std::vector<std::string> columns{};  ///< column names; empty if there is no header
  /// Trace settings, for files with timestamps. The operation column is read as `columns.client`,
  /// because a trace's operation column accepts only the operations of a system. If an order spans
  /// several rows, `columns.order_id` names its id column.
  TraceConfig trace{};
  std::vector<ColumnUse> uses{};  ///< the role of each column of a log
  std::string returned_rows{};    ///< the column with the number of rows that a read returned
  std::string system{};
  std::string system_reason{};
  FileReading reading{};
};

/// Detects the kind of a file from its first rows, and the system and columns that `request` does
/// not name. Throws UsageError if a column is missing or the kind is ambiguous.
FileLayout detect_file_layout(const ProfileRequest& request);

}  // namespace shardsim::workloads

namespace shardsim {

/// Scans a file in constant memory and returns its statistics; see Registries::look_at_file.
FileProfile profile_data_file(const ProfileRequest& request);

}  // namespace shardsim
