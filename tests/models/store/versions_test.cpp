// Goal: Versions matches a reference map of maps for any order of writes, rollbacks and disk
// losses. Method: random operations on both, with random and with sequential hashes.
#include "models/store/records/versions.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "sim/engine/random.h"

namespace shardsim {
namespace {

struct Draws {
  explicit Draws(std::uint64_t seed) : stream(seed, Purpose::test) {}
  std::uint64_t below(std::uint64_t n) {
    return shardsim::uniform_int_below(stream.bits({.request = next++}).a, n);
  }
  RandomStream stream;
  std::uint64_t next{};
};

struct ReferenceRecord {
  std::map<NodeId, Version> held;
  Version acknowledged;
  Time last_acknowledgment_time;
};

void assert_matches_reference(const Versions& versions,
                              const std::map<Versions::Index, ReferenceRecord>& reference) {
  for (const auto& [record, p] : reference) {
    for (std::uint32_t n = 0; n < 8; ++n) {
      const auto at = p.held.find(NodeId{n});
      ASSERT_EQ(versions.version_on_node(record, NodeId{n}),
                at == p.held.end() ? Version{} : at->second)
          << "record " << record << ", node " << n;
    }
    ASSERT_EQ(versions.newest_acknowledged_version(record), p.acknowledged) << record;
    ASSERT_EQ(versions.last_acknowledgment_time(record), p.last_acknowledgment_time) << record;
  }
}

class VersionsOf : public testing::TestWithParam<bool> {};
INSTANTIATE_TEST_SUITE_P(Keys, VersionsOf, testing::Values(false, true), [](const auto& i) {
  return i.param ? "SequentialHashes" : "RandomHashes";
});

TEST_P(VersionsOf, RandomOperationsMatchReferenceMap) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    SCOPED_TRACE(seed);
    Draws draws{seed};
    Versions versions;
    std::map<Versions::Index, ReferenceRecord> reference;
    std::set<Version> withdrawn;  // rolled back; never applied again
    std::uint64_t written = 0;
    for (int step = 0; step < 20'000; ++step) {
      const std::uint64_t number = draws.below(2'000);
      const Key key{
          .hash = GetParam() ? number : draws.stream.bits({.request = number, .entity = 1}).a,
          .position = number};
      const Versions::Index record = versions.find_or_add(key);
      ASSERT_EQ(versions.find(key), record);
      ASSERT_EQ(versions.key(record), key);
      ReferenceRecord& p = reference[record];
      const NodeId node{static_cast<std::uint32_t>(draws.below(8))};
      const std::uint64_t what = draws.below(1'000);
      if (what < 700) {
        // Some versions are older than those before, since messages may overtake each other.
        ++written;
        const Version version{(draws.below(3) << 34) + written - draws.below(written)};
        versions.apply(record, node, version);
        if (!withdrawn.contains(version)) p.held[node] = std::max(p.held[node], version);
      } else if (what < 900) {
        const Version version{draws.below(written + 1)};
        const Time now = kStart + Duration{step};
        versions.acknowledge(record, version, now);
        if (version > p.acknowledged) {
          p.acknowledged = version;
          p.last_acknowledgment_time = now;
        }
      } else if (what < 950 && !p.held.empty()) {
        const Version gone = p.held.begin()->second;
        if (gone <= Version{1}) continue;  // no previous version to roll back to
        versions.roll_back_write(record, gone, Version{1});
        withdrawn.insert(gone);
        for (auto& [holder, version] : p.held) version = version == gone ? Version{1} : version;
      } else if (what < 999) {
        const std::vector<NodeId> keep{NodeId{0}, node, NodeId{7}};
        versions.keep_versions_only_on(record, keep);
        std::erase_if(p.held, [&](const auto& h) { return !std::ranges::contains(keep, h.first); });
      } else {
        versions.drop_versions_on_node(node);
        for (auto& [r, other] : reference) other.held.erase(node);
      }
      if (step % 1'000 == 0) assert_matches_reference(versions, reference);
    }
    assert_matches_reference(versions, reference);
    EXPECT_EQ(versions.size(), reference.size());
  }
}

TEST(Versions, SequentialKeysUseAtMost77BytesEach) {
  Versions versions;
  constexpr std::uint64_t kVersionedKeys = 1'000'000;
  for (std::uint64_t i = 0; i < kVersionedKeys; ++i)
    versions.find_or_add({.hash = i, .position = 0});
  EXPECT_LE(versions.memory().count, 77 * static_cast<std::int64_t>(kVersionedKeys));
  EXPECT_EQ(versions.find({.hash = kVersionedKeys, .position = 0}), Versions::kAbsent);
  EXPECT_EQ(versions.find({.hash = kVersionedKeys - 1, .position = 0}), kVersionedKeys - 1);
}

// More writes are in flight than the ring buffer initially has slots. They finish in any order, and
// some never do.
TEST(Versions, VersionTrackingDropsOnlyAcknowledgedFullyReplicatedRecords) {
  constexpr std::size_t kCopies = 3;
  std::size_t forgotten = 0;
  std::size_t again = 0;
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    SCOPED_TRACE(seed);
    Draws draws{seed};
    Versions versions{kCopies};
    std::map<Versions::Index, ReferenceRecord> reference;
    std::vector<Key> in_flight;
    for (int step = 0; step < 100'000; ++step) {
      if (draws.below(5) == 0) {
        const std::uint64_t number = reference.size() + 1;
        const Key key{.hash = draws.below(7) << 40 | number, .position = 1};
        ASSERT_EQ(versions.find_or_add(key), number);
        ASSERT_EQ(versions.find(key), number);
        ASSERT_EQ(versions.key(static_cast<Versions::Index>(number)), key);
        in_flight.push_back(key);
        reference[static_cast<Versions::Index>(number)];
      }
      if (in_flight.empty()) continue;
      const Key& key = in_flight[draws.below(in_flight.size())];
      const auto record = static_cast<Versions::Index>(key.hash);
      ReferenceRecord& p = reference[record];
      if (draws.below(20) == 0 && versions.find(key) == Versions::kAbsent) {
        ASSERT_EQ(versions.find_or_add(key), record);
        p = {};
        ++again;
      }
      const NodeId node{static_cast<std::uint32_t>(draws.below(kCopies + 1))};
      // A client may send an event twice.
      const Version version{1'000 * std::uint64_t{record} + draws.below(50) / 49};
      if (node.value < kCopies) {
        versions.apply(record, node, version);
        p.held[node] = std::max(p.held[node], version);
      } else {
        versions.acknowledge(record, version, kStart + Duration{step});
        if (version > p.acknowledged) {
          p.acknowledged = version;
          p.last_acknowledgment_time = kStart + Duration{step};
        }
      }
    }
    // Versions may differ from the reference only by dropped records, and may drop only records
    // that are acknowledged and on all replicas.
    std::map<Versions::Index, ReferenceRecord> kept;
    for (const auto& [record, p] : reference) {
      if (versions.key(record) != Key{}) {
        kept[record] = p;
        continue;
      }
      ++forgotten;
      ASSERT_EQ(p.held.size(), kCopies) << record;
      ASSERT_NE(p.acknowledged, Version{}) << record;
      for (const auto& [node, version] : p.held)
        ASSERT_EQ(versions.version_on_node(record, node), Version{});
      ASSERT_EQ(versions.newest_acknowledged_version(record), Version{});
    }
    assert_matches_reference(versions, kept);
    EXPECT_EQ(versions.size(), reference.size() + 1);
  }
  EXPECT_GT(forgotten, 1'000u);
  EXPECT_GT(again, 1'000u);
}

}  // namespace
}  // namespace shardsim
