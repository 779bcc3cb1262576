#include "sim/tools/output/live_load.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include "sim/config/readable.h"
#include "sim/tools/output/node_charts.h"

namespace shardsim {

namespace {

constexpr int kLinesOfRun = 20;

}  // namespace

std::vector<LiveLoad::Load> LiveLoad::loads_since_last(const RunProgress& p) {
  std::vector<Load> loads;
  const std::vector<NodeProgress> nodes = p.nodes();
  busy_.resize(nodes.size());
  for (std::uint32_t n = 0; n < nodes.size(); ++n) {
    const NodeProgress& node = nodes[n];
    loads.push_back(
        {.node = NodeId{n},
         .rack = node.rack,
         .busy = seconds(node.busy - busy_[n]) / (seconds(p.simulated - last_) * node.servers),
         .there = node.there});
    busy_[n] = node.busy;
  }
  last_ = p.simulated;
  return loads;
}

std::string LiveLoad::due(const RunProgress& p) {
  if (p.cluster == nullptr || p.simulated * kLinesOfRun < p.duration * (lines_ + 1)) return {};
  std::vector<Load> loads = loads_since_last(p);
  // Beside the columns stand "  12.5s  " and "  busiest: 1234, 99.9%; 1234 gone".
  const std::size_t beside = 34 + 2 * fmt::formatted_size("{}", loads.size());
  const std::size_t room = terminal_.width - beside;
  const std::size_t together = (loads.size() + room - 1) / room;
  if (together > 1) std::ranges::stable_sort(loads, {}, [](const Load& l) { return l.rack.value; });
  std::string text;
  if (lines_++ == 0) {
    const std::string several =
        together > 1 ? fmt::format(", a column the busiest of {}", together) : "";
    text = wrapped(fmt::format(
                       "Load of the nodes, from {} (idle) to {} (always busy), x where none "
                       "is up, with the busiest node and the number of those that are down or have "
                       "left{}:",
                       utilization_mark(0, terminal_.utf8), utilization_mark(1, terminal_.utf8),
                       several),
                   terminal_.width) +
           "\n";
  }
  std::string columns;
  for (std::size_t from = 0; from < loads.size(); from += together) {
    double most = -1;
    for (std::size_t n = from; n < std::min(from + together, loads.size()); ++n) {
      if (loads[n].there) most = std::max(most, loads[n].busy);
    }
    columns += most < 0 ? "x" : utilization_mark(most, terminal_.utf8);
  }
  const auto busiest = std::ranges::max_element(loads, {}, &Load::busy);
  const auto gone = std::ranges::count(loads, false, &Load::there);
  return text + fmt::format("{:>7}  {}  busiest: {}, {}{}\n",
                            readable_us(seconds(p.simulated) * 1e6), columns, busiest->node.value,
                            readable_percent(busiest->busy),
                            gone > 0 ? fmt::format("; {} gone", gone) : "");
}

}  // namespace shardsim
