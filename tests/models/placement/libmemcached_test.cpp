// Compares the ketama strategy with libmemcached's key-to-server mapping; no server is needed.
#include <gtest/gtest.h>

#ifdef SHARDSIM_HAS_LIBMEMCACHED
#include <libmemcached/memcached.h>
#endif

#include <cstdint>
#include <string>
#include <vector>

#include "models/placement/registry.h"
#include "tests/models/placement/placement_world.h"

namespace shardsim {
namespace {

using namespace placement_tests;

#ifdef SHARDSIM_HAS_LIBMEMCACHED

void expect_same_servers_as_libmemcached(const std::vector<std::uint32_t>& weights) {
  auto input = cluster_of(static_cast<std::uint32_t>(weights.size()));
  memcached_st* client = memcached_create(nullptr);
  ASSERT_EQ(memcached_behavior_set(client, MEMCACHED_BEHAVIOR_KETAMA_WEIGHTED, 1),
            MEMCACHED_SUCCESS);
  for (std::size_t i = 0; i < weights.size(); ++i) {
    input.membership.members[i].weight = weights[i];
    const std::string name = "server" + std::to_string(i + 1);
    ASSERT_EQ(
        memcached_server_add_with_weight(client, name.c_str(), MEMCACHED_DEFAULT_PORT, weights[i]),
        MEMCACHED_SUCCESS);
  }
  const auto built = strategy("ketama")->build(input);
  for (int i = 0; i < 20'000; ++i) {
    const std::string name = "user:" + std::to_string(i);
    const std::uint32_t server = memcached_generate_hash(client, name.data(), name.size());
    const Key key{.hash = placement::ketama.hash_of_name(name), .position = 0};
    ASSERT_EQ(built->locate(key).replicas[0], NodeId{server}) << name << " of " << weights.size();
  }
  memcached_free(client);
}

TEST(Libmemcached, MapsKeysToSameServersAsKetamaStrategy) {
  expect_same_servers_as_libmemcached(std::vector<std::uint32_t>(10, 1));
  expect_same_servers_as_libmemcached(
      std::vector<std::uint32_t>(25, 1));  // smallest size with 39 digests each
  expect_same_servers_as_libmemcached({1, 2, 3, 5, 8, 13, 21});
}

#else

TEST(Libmemcached, MapsKeysToSameServersAsKetamaStrategy) {
  GTEST_SKIP() << "there is no libmemcached; it is in Debian's package libmemcached-dev";
}

#endif

}  // namespace
}  // namespace shardsim
