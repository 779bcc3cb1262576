// Goal: `ketama` with the servers' names and the pool's hash puts keys where twemproxy does.
// Method: the counts are memcached's own (`stats`), after each key was set once through twemproxy
// 0.5.0 (Debian 12, x86-64). The pools of fnv1a_64 set neither `hash` nor `distribution`.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <cmath>
#include <fstream>
#include <nlohmann/json.hpp>

#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

struct TwemproxyPool {
  const char* hash;
  const char* key_prefix;  ///< followed by the numbers from 0 to keys - 1
  int keys;
  std::vector<long> keys_per_server;
  const char* weights{"1"};
  const char* server{"127.0.0.1:{0}"};  ///< with the ports from 7501 on
};

TEST(Twemproxy, KeysPerServerEqualTheMeasuredCounts) {
  const InFreshFolder folder{"twemproxy"};
  const std::vector<TwemproxyPool> pools{
      {"fnv1a_64", "user:", 1000, {190, 100, 210, 102, 100, 298}},
      {"fnv1a_64", "user:", 20000, {3658, 3166, 3645, 2541, 3678, 3312}},
      {"fnv1a_64", "clé:", 1000, {200, 150, 140, 100, 370, 40}},
      {"fnv1a_64", "user:", 1000, {190, 0, 210, 102, 0, 100, 398}},
      {"fnv1a_64", "user:", 20000, {1348, 3216, 4995, 1070, 1600, 7771}, "1,2,3,1,1,5"},
      {"fnv1a_64",
       "user:",
       1000,
       {110, 260, 20, 100, 230, 280},
       "1",
       "127.0.0.1:{0} cache{0}:11211"},
      {"md5", "user:", 1000, {190, 178, 144, 147, 173, 168}},
      {"fnv1a_32", "clé:", 1000, {164, 196, 155, 159, 171, 155}},
      {"crc32", "clé:", 1000, {167, 160, 153, 166, 197, 157}}};  // twemproxy's crc32a
  for (const TwemproxyPool& pool : pools) {
    std::ofstream file{"keys.txt"};
    for (int i = 0; i < pool.keys; ++i) file << pool.key_prefix << i << "\n";
    file.close();
    std::vector<std::string> servers(pool.keys_per_server.size());
    for (std::size_t i = 0; i < servers.size(); ++i)
      servers[i] = fmt::format(fmt::runtime(pool.server), 7501 + i);
    const auto result = nlohmann::json::parse(
        say({"partition", "--key-file", "keys.txt", "--hash", pool.hash, "--weights", pool.weights,
             "--server-names", fmt::format("{}", fmt::join(servers, ",")), "--json"})
            .out);
    std::vector<long> counts;
    for (const auto& share : result["strategies"][0]["keys"]["shares"])
      counts.push_back(std::lround(share.get<double>() * pool.keys));
    EXPECT_EQ(counts, pool.keys_per_server) << pool.hash << " " << pool.key_prefix;
  }
}

}  // namespace
}  // namespace shardsim
