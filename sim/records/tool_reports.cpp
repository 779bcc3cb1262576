#include "sim/records/tool_reports.h"

#include <fmt/format.h>

#include <algorithm>

namespace shardsim {

std::string ToolReport::refusal() const {
  return fmt::format("is the output of {}, {}; use the output of {}", command, lacks, instead);
}

const ToolReport* find_tool_report(std::string_view line) {
  constexpr const char* kRing = "`nodetool describering KEYSPACE`";
  constexpr const char* kNoReplicas = "which does not say which nodes share a token range";
  constexpr const char* kSlotMap = "CLUSTER NODES or CLUSTER SHARDS";
  static constexpr std::array kReports{
      ToolReport{{"Address", "Host ID"}, "`nodetool status`", kRing, kNoReplicas},
      ToolReport{{"Address", "Owns"}, "`nodetool ring`", kRing, kNoReplicas},
      ToolReport{{"shards", "disk."}, "_cat/allocation", "_cat/shards?v"},
      ToolReport{{"heap.percent", "name"}, "_cat/nodes", "_cat/shards?v"},
      ToolReport{{"address", "is_live"}, "`cockroach node status`", "SHOW RANGES WITH DETAILS"},
      ToolReport{{"1) 1) (integer)", ""},
                 "CLUSTER SLOTS",
                 kSlotMap,
                 "which omits the nodes without slots"},
      ToolReport{{" keys | ", " slots | "},
                 "`redis-cli --cluster info`",
                 kSlotMap,
                 "which only counts keys and slots"},
      ToolReport{{"estimated docs per chunk", ""},
                 "getShardDistribution()",
                 "the MongoDB command in docs/your_data.md",
                 "which is a summary with rounded sizes"},
      ToolReport{{"%] ", " found so far "},
                 "`redis-cli --hotkeys` or `--bigkeys`",
                 "`redis-cli --scan`",
                 "which has neither all keys nor their request counts",
                 "a list of keys"}};
  const auto found = std::ranges::find_if(kReports, [&](const ToolReport& report) {
    return std::ranges::all_of(report.marks,
                               [&](std::string_view mark) { return line.find(mark) != line.npos; });
  });
  return found == kReports.end() ? nullptr : &*found;
}

std::optional<MeasuringTool> detect_measuring_tool(LineReader& lines) {
  std::optional<MeasuringTool> tool;
  lines.rewind();
  TextLine line;
  // Other metrics precede those of node_exporter, and log lines those of YCSB.
  for (int i = 0; !tool && i < 2000 && lines.next(line); ++i) {
    const std::string_view text = line.text();
    if (i < 20 && text.starts_with("redis_version:")) tool = MeasuringTool::redis_info;
    if (text.starts_with("[OVERALL], RunTime(ms), ")) tool = MeasuringTool::ycsb;
    if (text.starts_with("node_cpu_seconds_total{") || text.starts_with("# HELP node_"))
      tool = MeasuringTool::node_exporter;
  }
  lines.rewind();
  return tool;
}

}  // namespace shardsim
