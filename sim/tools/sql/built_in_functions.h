#pragma once

#include <cstdint>
#include <string>

namespace shardsim::sql {

/// What PostgreSQL's common functions, and their MySQL namesakes, mean for a statement.
enum class FunctionKind : std::uint8_t {
  unknown,
  plain,     ///< one value for the same arguments, without access to tables
  changing,  ///< another value for each row
  aggregate,
  extreme,  ///< an aggregate that an index answers from one row
  advisory_lock
};
FunctionKind kind_of_function(const std::string& name);

}  // namespace shardsim::sql
