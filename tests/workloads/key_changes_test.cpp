// Goal: flash crowds and drift change key popularity at the configured times and by the configured
// amounts, and change nothing else. Method: compare streams with and without the change, request by
// request.
#include <cmath>
#include <map>

#include "tests/workloads/workload_world.h"
#include "workloads/keys_config.h"

namespace shardsim::workload_tests {
namespace {

using workloads::FlashConfig;
using workloads::KeyChanges;

std::string workload_json(const std::string& more) {
  return R"({"arrivals": {"process": "poisson", "rate": 1000}, "mix": {"get": 0.9, "put": 0.1},
            "keys": {"count": 100000, "distribution": {"zipf": 0.99})" +
         more + "}}";
}

TEST(Flash, FlashCrowdRedirectsItsShareToOneKeyOnlyWhileActive) {
  const auto plain = make(workload_json(""));
  const auto flashing =
      make(workload_json(R"(, "flash": [{"at": "20s", "for": "20s", "share": 0.2}])"));
  const auto before = requests(*plain, 60'000);
  const auto after = requests(*flashing, 60'000);
  std::map<std::uint64_t, int> taken;
  int inside = 0;
  std::map<std::uint64_t, int> own;
  for (std::size_t i = 0; i < before.size(); ++i) {
    const Time at = before[i].intended_start;
    ASSERT_EQ(after[i].intended_start, at);
    ASSERT_EQ(after[i].operation, before[i].operation);
    const bool lasts = at >= kStart + 20s && at < kStart + 40s;
    inside += lasts ? 1 : 0;
    if (lasts) ++own[after[i].key.hash];
    if (after[i].key == before[i].key) continue;
    EXPECT_TRUE(lasts);
    ++taken[after[i].key.hash];
  }
  ASSERT_EQ(taken.size(), 1u) << "one key";
  // About 20,000 requests, so 4.9 sigma is 4.9 sqrt(0.2 * 0.8 / 20000) = 0.014.
  EXPECT_NEAR(static_cast<double>(own[taken.begin()->first]) / inside, 0.2, 0.014);
  EXPECT_TRUE(flashing->popularity().groups.empty()) << "whole-run popularity is unknown";
  EXPECT_FALSE(flashing->last_rank().has_value());
}

TEST(Flash, HotKeyDiffersBySeedAndByFlashCrowd) {
  const KeyChanges one{{FlashConfig{}, FlashConfig{}}, 0, 1'000'000, 1};
  const KeyChanges other{{FlashConfig{}}, 0, 1'000'000, 2};
  EXPECT_NE(one.flash_key(0), one.flash_key(1));
  EXPECT_NE(one.flash_key(0), other.flash_key(0));
}

TEST(Drift, PopularityDriftChangesTheConfiguredShareOfRanksEachMinute) {
  constexpr std::uint64_t kKeys = 100'000;
  const KeyChanges changes{{}, 0.01, kKeys, 7};
  for (const int minutes : {0, 1, 10, 50, 100, 150}) {
    int changed = 0;
    for (std::uint64_t key = 0; key < kKeys; ++key) {
      const std::uint64_t now =
          changes.apply_flash_crowds_and_drift(key, RequestId{0}, kStart + 60s * minutes);
      EXPECT_LT(now, kKeys);
      changed += now == key ? 0 : 1;
    }
    // Each rank is reassigned once per 100 minutes, at its own phase.
    const double expected = std::min(1.0, minutes / 100.0);
    const double error = 4.9 * std::sqrt(expected * (1 - expected) / kKeys);
    EXPECT_NEAR(changed / static_cast<double>(kKeys), expected, error + 2e-4) << minutes;
  }
}

TEST(Drift, PopularityRankKeepsItsKeyBetweenDriftSteps) {
  const KeyChanges changes{{}, 1, 1'000'000, 7};  // every rank once a minute
  for (std::uint64_t key = 0; key < 100; ++key) {
    int changed = 0;
    std::uint64_t last = changes.apply_flash_crowds_and_drift(key, RequestId{0}, kStart);
    EXPECT_EQ(last, key);
    for (int second = 1; second <= 180; ++second) {
      const std::uint64_t now =
          changes.apply_flash_crowds_and_drift(key, RequestId{0}, kStart + 1s * second);
      changed += now == last ? 0 : 1;
      last = now;
    }
    EXPECT_EQ(changed, 3) << key;
  }
}

TEST(Drift, DriftSettingIsReportedAsWithoutEffectForUniformAndLatestKeys) {
  for (const char* distribution : {"uniform", "latest"}) {
    const Section section{R"({"arrivals": {"process": "poisson", "rate": 1000},
      "mix": {"get": 1}, "keys": {"count": 1000, "drift": 0.1, "distribution": ")" +
                          std::string(distribution) + R"("}})"};
    EXPECT_EQ(section.report.errors.size(), 0u);
    ASSERT_EQ(section.report.without_effect.size(), 1u) << distribution;
    EXPECT_EQ(section.report.without_effect[0].setting, "/keys/drift");
  }
}

}  // namespace
}  // namespace shardsim::workload_tests
