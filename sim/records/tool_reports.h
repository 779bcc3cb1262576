#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "sim/records/line_reader.h"

namespace shardsim {

/// Output of a database tool that users mistake for a shard list or a list of keys. Some have
/// columns such as "Host ID" or "shards", which would pass for shard names.
struct ToolReport {
  std::array<std::string_view, 2> marks;  ///< one line has both
  const char* command;
  const char* instead;
  const char* lacks{"which lists nodes, but not their shards"};
  const char* read_as{"a shard list (store.shards.file)"};  ///< what the output of `instead` is

  /// "is the output of …; use the output of …".
  std::string refusal() const;
};

/// The report that this line identifies; null if there is none.
const ToolReport* find_tool_report(std::string_view line);

/// The tools whose output `fit` reads as measurements, and which a line of it identifies.
enum class MeasuringTool : std::uint8_t { redis_info, node_exporter, ycsb };

/// Rewinds `lines` before and afterwards.
std::optional<MeasuringTool> detect_measuring_tool(LineReader& lines);

}  // namespace shardsim
