#pragma once

#include <string>
#include <vector>

#include "sim/scenario/file_facts.h"
#include "workloads/trace_config.h"

namespace shardsim::workloads {

/// How a user's file is to be read.
struct FileLayout {
  FileKind kind{};
  std::vector<std::string> columns{};  ///< empty if there is no header
  /// For files with times. The words of the operation column are read as `columns.client`, since a
  /// trace's own operations must be those of a system. Where several lines are one order,
  /// `columns.page` has its number.
  TraceConfig trace{};
};

/// Finds out from the first rows of a file what it is, and which of its columns have what the
/// question does not name. Throws UsageError, which says what is missing, or which two things the
/// file may be.
FileLayout find_layout(const FileQuestion& question);

}  // namespace shardsim::workloads

namespace shardsim {

/// Reads a file once and says what is in it; see Registries::look_at_file. Takes constant memory.
FileFacts look_at_file(const FileQuestion& question);

}  // namespace shardsim
