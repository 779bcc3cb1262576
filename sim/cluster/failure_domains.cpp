#include "sim/cluster/failure_domains.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "sim/config/parse_double.h"
#include "sim/config/text.h"
#include "sim/engine/check.h"

namespace shardsim {

namespace {
bool all_digits(std::string_view text) { return is_all_digits(text) && text.size() <= 6; }
}  // namespace

bool is_node_number(std::string_view name) { return all_digits(name); }

std::optional<FailureDomain> parse_failure_domain(std::string_view text,
                                                  const TopologyConfig& topology_config,
                                                  std::string& error) {
  const auto fail = [&](const std::string& reason) {
    error = fmt::format(
        "{} in \"{}\"; failure domains are written \"region0\", \"region0/zone1\" or "
        "\"region0/zone1/rack2\"",
        reason, text);
    return std::nullopt;
  };
  const std::array<std::pair<std::string_view, std::uint32_t>, 3> levels{
      {{"region", topology_config.regions},
       {"zone", topology_config.zones},
       {"rack", topology_config.racks}}};
  std::array<std::uint32_t, 3> index{};
  std::size_t depth = topology_config.regions == 1 && text.starts_with("zone") ? 1 : 0;
  std::string_view rest = text;
  while (!rest.empty() && depth < 3) {
    const std::string_view part = rest.substr(0, rest.find('/'));
    rest.remove_prefix(std::min(rest.size(), part.size() + 1));
    const auto& [word, count] = levels[depth];
    if (!part.starts_with(word) || !all_digits(part.substr(word.size()))) {
      return fail(fmt::format("unknown failure domain \"{}\"", part));
    }
    index[depth] = text_as_number<std::uint32_t>(part.substr(word.size())).value();
    if (index[depth] >= count) {
      return fail(
          count == 1
              ? fmt::format("there is one {}, \"{}0\", so no \"{}\"", word, word, part)
              : fmt::format("there are {} {}s, numbered from 0, so no \"{}\"", count, word, part));
    }
    ++depth;
  }
  if (depth == 0 || !rest.empty()) return fail("no valid failure domain");
  const std::uint32_t zone = index[0] * topology_config.zones + index[1];
  if (depth == 1) return FailureDomain{FailureDomain::Level::region, index[0]};
  if (depth == 2) return FailureDomain{FailureDomain::Level::zone, zone};
  return FailureDomain{FailureDomain::Level::rack, zone * topology_config.racks + index[2]};
}

NodeGroup::NodeGroup(const TopologyConfig& t)
    : zones_in_region_(t.zones),
      racks_in_zone_(t.racks),
      racks_(static_cast<std::size_t>(t.regions) * t.zones * t.racks),
      zones_(static_cast<std::size_t>(t.regions) * t.zones) {}

void NodeGroup::add(FailureDomain domain) {
  const std::uint32_t racks = racks_in_zone_;
  switch (domain.level) {
    case FailureDomain::Level::rack:
      racks_[domain.index] = true;
      break;
    case FailureDomain::Level::zone:
      zones_[domain.index] = true;
      for (std::uint32_t r = 0; r < racks; ++r) racks_[domain.index * racks + r] = true;
      break;
    case FailureDomain::Level::region:
      for (std::uint32_t z = 0; z < zones_in_region_; ++z) {
        add({FailureDomain::Level::zone, domain.index * zones_in_region_ + z});
      }
      break;
  }
}

void NodeGroup::add(NodeId node) { nodes_.insert(std::ranges::upper_bound(nodes_, node), node); }

bool NodeGroup::has(NodeId node, RackId rack) const {
  const bool in = racks_[rack.index()] || std::ranges::binary_search(nodes_, node);
  return in != inverted_;
}

NodeGroup parse_node_group(const std::vector<std::string>& names, const TopologyConfig& topology) {
  NodeGroup group{topology};
  for (const std::string& name : names) {
    std::string error;
    if (is_node_number(name)) {
      group.add(NodeId{text_as_number<std::uint32_t>(name).value()});
      continue;
    }
    const std::optional<FailureDomain> domain = parse_failure_domain(name, topology, error);
    SHARDSIM_CHECK(domain.has_value(), "failure domains are validated before the run");
    group.add(*domain);
  }
  return group;
}

}  // namespace shardsim
