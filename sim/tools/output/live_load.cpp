#include "sim/tools/output/live_load.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "sim/tools/output/metric_text.h"
#include "sim/tools/output/node_charts.h"

namespace shardsim {

std::vector<LiveLoad::Load> LiveLoad::sample_node_utilizations(const RunProgress& p) {
  std::vector<Load> loads;
  const std::vector<NodeProgress> nodes = p.nodes();
  busy_.resize(nodes.size());
  for (std::uint32_t n = 0; n < nodes.size(); ++n) {
    const NodeProgress& node = nodes[n];
    loads.push_back(
        {.node = NodeId{n},
         .rack = node.rack,
         .busy = seconds(node.busy - busy_[n]) / (seconds(p.simulated - last_) * node.servers),
         .up = node.there});
    busy_[n] = node.busy;
  }
  last_ = p.simulated;
  return loads;
}

std::string LiveLoad::take_due_lines(const RunProgress& p) {
  constexpr int kLinesOfRun = 20;
  if (p.cluster == nullptr || p.simulated * kLinesOfRun < p.duration * (lines_ + 1)) return {};
  std::vector<Load> loads = sample_node_utilizations(p);
  // The rest of a line is "  12.5s  " and "  max 99.9% (node 1234); 1234 down".
  const std::size_t margin = 35 + 2 * fmt::formatted_size("{}", loads.size());
  const std::size_t room = terminal_.width - margin;
  const std::size_t per_column = (loads.size() + room - 1) / room;
  if (per_column > 1)
    std::ranges::stable_sort(loads, {}, [](const Load& l) { return l.rack.value; });
  std::string text;
  if (lines_++ == 0) {
    const std::string several =
        per_column > 1 ? fmt::format("; each column is the max of {} nodes", per_column) : "";
    const std::string legend = fmt::format(
        "CPU by node, from {} (idle) to {} (saturated); x is down or removed{}:",
        utilization_mark(0, terminal_.utf8), utilization_mark(1, terminal_.utf8), several);
    text = wrapped(legend, terminal_.width) + "\n";
  }
  std::string columns;
  for (std::size_t from = 0; from < loads.size(); from += per_column) {
    double peak = -1;
    for (std::size_t n = from; n < std::min(from + per_column, loads.size()); ++n) {
      if (loads[n].up) peak = std::max(peak, loads[n].busy);
    }
    columns += peak < 0 ? "x" : utilization_mark(peak, terminal_.utf8);
  }
  const auto busiest = std::ranges::max_element(loads, {}, &Load::busy);
  const auto down = std::ranges::count(loads, false, &Load::up);
  return text + fmt::format("{:>7}  {}  max {} (node {}){}\n",
                            format_duration(seconds(p.simulated)), columns,
                            format_percent(busiest->busy), busiest->node.value,
                            down > 0 ? fmt::format("; {} down", down) : "");
}

}  // namespace shardsim
