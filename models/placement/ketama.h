#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace shardsim {

/// A server in libmemcached's list of servers.
struct KetamaServer {
  std::string name;  ///< "address:port", or the address alone at memcached's default port, 11211
  double weight{1};  ///< relative server weight; libmemcached accepts only integers
};

/// A point on the 32-bit ring, and the index of the server it belongs to.
struct KetamaPoint {
  std::uint32_t place{};
  std::uint32_t server{};
  auto operator<=>(const KetamaPoint&) const = default;
};

/// The number of MD5 digests ("name-0", "name-1", ...) that generate a server's points: floor(40 *
/// weight / mean weight), with libmemcached's single-precision rounding. At some cluster sizes this
/// rounding costs equally weighted servers one digest: at 25 servers, the first such size, each has
/// 39.
std::uint32_t ketama_digests(double weight, double all_weights, std::size_t servers);

/// The ring of libmemcached with MEMCACHED_BEHAVIOR_KETAMA_WEIGHTED, in ascending order. Each
/// digest gives four points of 32 bits. If two servers have a point at the same position, which
/// happens from some 10^3 servers on, the point belongs to the one that is earlier in the list.
///
/// The ring of libketama differs: its names always have the port (`server1:11211-0`), and it
/// multiplies in double precision, so that 25 equal servers have all 40 digests.
///
/// Sources: github.com/awesomized/libmemcached 1.1.4, src/libmemcached/hosts.cc,
/// update_continuum(); github.com/RJ/ketama, libketama/ketama.c, ketama_create_continuum().
std::vector<KetamaPoint> ketama_ring(const std::vector<KetamaServer>& servers);

/// A key's ring position in libmemcached: the first 32 bits of its MD5. The key belongs to the
/// first point at or after this position, wrapping around.
std::uint32_t ketama_hash(std::string_view key);

}  // namespace shardsim
