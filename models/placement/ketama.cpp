#include "models/placement/ketama.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <set>
#include <vector>

#include "models/placement/chosen_hash.h"
#include "models/placement/hash_functions.h"
#include "models/placement/registry.h"
#include "models/placement/ring_placement.h"
#include "models/placement/spread.h"
#include "sim/config/fields.h"

namespace shardsim {

namespace {

// The MD5 digest of a text as four little-endian words.
std::array<std::uint32_t, 4> md5_words(std::string_view text) {
  const std::array<std::uint8_t, 16> digest = md5_digest(text);
  std::array<std::uint32_t, 4> words{};
  for (std::size_t i = 0; i < 16; ++i) words[i / 4] |= std::uint32_t{digest[i]} << (8 * (i % 4));
  return words;
}

}  // namespace

std::uint32_t ketama_digests(double weight, double all_weights, std::size_t servers) {
  const float share = static_cast<float>(weight) / static_cast<float>(all_weights);
  return static_cast<std::uint32_t>(share * 160 / 4 * static_cast<float>(servers));
}

std::vector<KetamaPoint> ketama_ring(const std::vector<KetamaServer>& servers) {
  double all = 0;
  for (const KetamaServer& s : servers) all += s.weight;
  std::vector<KetamaPoint> points;
  for (std::uint32_t server = 0; server < servers.size(); ++server) {
    const std::uint32_t digests = ketama_digests(servers[server].weight, all, servers.size());
    for (std::uint32_t i = 0; i < digests; ++i) {
      for (const std::uint32_t position :
           md5_words(fmt::format("{}-{}", servers[server].name, i))) {
        points.push_back({position, server});
      }
    }
  }
  std::ranges::sort(points);
  return points;
}

std::uint32_t ketama_hash(std::string_view key) { return md5_words(key)[0]; }

}  // namespace shardsim

namespace shardsim::placement {

namespace {

/// Whether the address ends in ":port:weight", as in twemproxy's list of servers.
bool has_port_and_weight(std::string_view address) {
  return std::ranges::count(address, ':') == 2 && address.find("::") == address.npos &&
         address.find_first_not_of(":0123456789", address.find(':')) == address.npos;
}

struct KetamaParameters {
  std::vector<std::string> server_names{};

  void describe(Fields& settings) {
    settings.field("server_names", server_names,
                   "The servers in node order, followed by those that join: each a name, "
                   "host:port, or \"host:port name\". An unnamed node i is server{i+1}.");
  }
  void check(Objections& problems) const {
    for (const std::string& server : server_names) {
      if (server.empty() || server.front() == ' ' || server.back() == ' ') {
        return problems.objection(
            "server_names",
            fmt::format("\"{}\" is empty or has surrounding spaces; write a name or host:port",
                        server));
      }
      if (has_port_and_weight(server.substr(0, server.find(' ')))) {
        return problems.objection(
            "server_names",
            fmt::format("\"{}\" includes a weight; write host:port, and set the node's weight",
                        server));
      }
    }
  }
  /// The text that is hashed. libmemcached and twemproxy omit the default port from an address.
  std::string name_of(NodeId node) const {
    constexpr std::string_view kDefaultPort = ":11211";
    if (node.index() >= server_names.size())
      return fmt::format("server{}", std::uint64_t{node.value} + 1);
    const std::string& server = server_names[node.index()];
    if (const std::size_t space = server.rfind(' '); space != server.npos)
      return server.substr(space + 1);
    return server.substr(
        0, server.size() - (server.ends_with(kDefaultPort) ? kDefaultPort.size() : 0));
  }
};

std::optional<std::string> validate_server_names(const KetamaParameters& params,
                                                 const Membership& membership) {
  if (params.server_names.empty()) return {};
  std::set<std::string> names;
  for (const Member& m : membership.members) {
    if (membership.epoch == 0 && m.node.index() >= params.server_names.size()) {
      return fmt::format(
          "node {} has no name (/store/placement/server_names); name every initial node",
          m.node.value);
    }
    if (const auto [name, is_new] = names.insert(params.name_of(m.node)); !is_new) {
      return fmt::format(
          "node {} is the second server named \"{}\" (/store/placement/server_names); give it a "
          "name of its own",
          m.node.value, *name);
    }
  }
  return {};
}

/// The ring of memcached's clients: each server has 160 points, four from each MD5 digest of
/// "name-number".
///
/// The points depend only on the servers' names and weights, so the ring is the same under every
/// seed. By default a named key is positioned by its MD5, as in libmemcached under
/// MEMCACHED_BEHAVIOR_KETAMA_WEIGHTED. A generated key is a number, and lies at the top 32 bits of
/// its hash.
///
/// A node's share varies as on a ring with 160 virtual nodes: its coefficient of variation is
/// sqrt((n-1)/(160n+1)). A join moves 1/(n+1) of the replicas in expectation, to the new node only,
/// as long as the other nodes keep their points. They lose or gain points if weights differ, since
/// point counts depend on weight relative to the mean, and at cluster sizes where rounding costs
/// each node four points: 25 is the first, see ketama_digests().
///
/// Memory: 12 to 16 bytes for each point, and 4 for each replica of it. Sources: see ketama_ring();
/// secondary replicas follow Dynamo's clockwise walk.
class KetamaPlacement final : public RingPlacement {
 public:
  KetamaPlacement(const KetamaParameters& params, const PlacementInput& input)
      : KetamaPlacement(params, input, ordered_members(input)) {}
  static std::optional<std::string> objection(const KetamaParameters& params,
                                              const PlacementInput& input) {
    if (auto error = validate_server_names(params, input.membership)) return error;
    const std::vector<Member>& members = input.membership.members;
    double all = 0;
    for (const Member& m : members) all += m.weight;
    const double min_weight = std::ranges::min(members, {}, &Member::weight).weight;
    if (ketama_digests(min_weight, all, members.size()) > 0) return {};
    const double mean = all / static_cast<double>(members.size());
    return fmt::format(
        "a node of weight {} (/cluster/node/weight, /cluster/classes) gets no point on the "
        "\"ketama\" ring, where a node of the mean weight {} has 160; use a weight of at least {}, "
        "or choose \"ring\" (/store/placement/strategy)",
        min_weight, mean, mean / 40);
  }

 private:
  KetamaPlacement(const KetamaParameters& params, const PlacementInput& input,
                  const std::vector<Member>& members)
      : RingPlacement(ketama_tokens(params, members), members,
                      SpreadRule{members, input.replicas, input.spread}) {}

  // A point owns the keys whose top 32 bits are at or before it, whatever their lower bits are.
  static std::vector<RingToken> ketama_tokens(const KetamaParameters& params,
                                              const std::vector<Member>& members) {
    std::vector<KetamaServer> servers;
    servers.reserve(members.size());
    for (const Member& m : members) servers.push_back({params.name_of(m.node), m.weight});
    std::vector<RingToken> tokens;
    for (const KetamaPoint& p : ketama_ring(servers)) {
      tokens.push_back({(std::uint64_t{p.place} << 32) | UINT32_MAX, p.server});
    }
    return tokens;
  }
};

}  // namespace

constinit const PlacementStrategy ketama{
    .name = "ketama",
    .summary = "libmemcached's ketama ring: 160 MD5 points per server",
    .theory =
        "A node's share varies by sqrt((n-1)/(160n+1)) around 1/n: 7.9% for many nodes. n to n+1 "
        "moves 1/(n+1) of the keys on average, all to the new node if weights are equal, rounding "
        "aside. Keys from a file or trace map as in libmemcached and twemproxy, given "
        "server_names and hash; generated keys are spread evenly over the ring.",
    .source =
        "libmemcached 1.1.4, hosts.cc, after libketama (Jones, Last.fm, 2007); Karger et al., STOC "
        "1997",
    .make = &make_with_chosen_hash<HashUse::ketama,
                                   PlacementFactoryOf<KetamaParameters, KetamaPlacement>>,
    .hash_of_name = &ketama_md5_of_name,
    .hash_name = "ketama_md5"};

}  // namespace shardsim::placement
