// Goal: video requests do not allocate, unless they create new index entries. Method: count
// allocations in a run that only reads and edits 200 videos with 12 tags.
#include <gtest/gtest.h>

#include "sim/tools/config/config_file.h"
#include "tests/support/allocations_in_run.h"
#include "tests/support/built_in.h"

namespace shardsim {
namespace {

TEST(VideoAllocation, NoAllocationsOnceAllIndexEntriesExist) {
  const ConfigFile config = config_from_text(R"({
    "system": "video", "duration": "21s",
    "cluster": { "nodes": 20, "node": { "servers": 4 } },
    "video": { "by_creator": "global", "by_tag": "async", "tags": 12, "tags_per_video": 4,
               "tag_exponent": 0, "tag_salts": 2, "top_refresh": "100ms", "view_batch": "10ms",
               "counter_shards": 2 },
    "workload": { "arrivals": { "rate": "20k/s" },
                  "keys": { "count": 200, "distribution": "uniform" },
                  "mix": { "get": 0.3, "edit": 0.2, "view": 0.2, "views": 0.1, "creator": 0.1,
                           "tag": 0.1 } },
    "events": [{ "at": "2s", "slow": [0, 1, 2, 3, 4, 5, 6, 7, 8, 9], "factor": 30,
                 "for": "100ms" }] })",
                                             "steady", {}, built_in());
  const AllocationsInRun counted = allocations_in_run(config.scenario(0), 10s, 20s);
  EXPECT_GE(counted.requests, 190'000u);
  EXPECT_GT(counted.before, 1'000u) << "the allocation counter works";
  EXPECT_EQ(counted.between, 0u);
}

TEST(VideoAllocation, MitigationsOnTablesDoNotAllocateOnceEveryKeyIsWritten) {
  const ConfigFile config = config_from_text(R"({
    "system": "video", "duration": "22s",
    "cluster": { "nodes": 20, "node": { "servers": 4 } },
    "video": { "by_creator": "global" },
    "store": { "mitigations": [{ "kind": "front_cache", "entries": 20 }, "coalescing",
                               { "kind": "key_copies", "salts": 2, "table": "by_creator" },
                               { "kind": "salting", "salts": 2, "table": "views", "keys": "all" }] },
    "workload": { "arrivals": { "rate": "10k/s" },
                  "keys": { "count": 50, "distribution": "uniform" },
                  "mix": { "get": 0.3, "edit": 0.2, "view": 0.2, "views": 0.1, "creator": 0.2 } },
    "events": [{ "at": "2s", "slow": [0, 1, 2, 3, 4, 5, 6, 7, 8, 9], "factor": 30,
                 "for": "100ms" }] })",
                                             "steady", {}, built_in());
  const AllocationsInRun counted = allocations_in_run(config.scenario(0), 11s, 21s);
  EXPECT_GE(counted.requests, 95'000u);
  EXPECT_EQ(counted.between, 0u);
}

}  // namespace
}  // namespace shardsim
