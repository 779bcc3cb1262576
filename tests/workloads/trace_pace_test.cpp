// Goal: a trace can be replayed at a target peak rate and from its busiest interval.
#include <gtest/gtest.h>

#include <cmath>

#include "tests/workloads/workload_world.h"

namespace shardsim {
namespace {

using namespace workload_tests;

/// A two-hour trace at 1 row/s, with a peak of 10 rows/s from 01:00 to 01:10.
std::string trace_with_peak() {
  std::string text = "time,key\n";
  int row = 0;
  for (int second = 0; second < 7200; ++second) {
    for (int i = 0; i < (second >= 3600 && second < 4200 ? 10 : 1); ++i) {
      text += std::to_string(second) + "." + std::to_string(i) + ",k" + std::to_string(row++ % 7) +
              "\n";
    }
  }
  return text;
}

std::unique_ptr<Workload> replay_peak_trace(const Folder& folder, const std::string& settings,
                                            Duration run) {
  const std::string file = folder.file("rush.csv", trace_with_peak());
  return make(R"({ "trace": { "file": ")" + file +
                  R"(", "columns": { "time": "time", "key": "key" }, "equal_times": "keep", )" +
                  settings + "} }",
              {.duration = run});
}

TEST(TracePace, BusiestIntervalIsScaledToPeakRate) {
  const Folder folder;
  const auto workload = replay_peak_trace(folder, R"("peak_rate": "1k/s", "from": "busiest")",
                                          Duration{2'000'000'000});
  // 10 rows/s become 1,000 requests/s: a speedup of 100, so ten minutes last six seconds.
  EXPECT_NEAR(workload->mean_rate().per_second, 1000, 10);
  const std::vector<Request> all = requests(*workload, 2000);
  ASSERT_EQ(all.size(), 2000u);
  EXPECT_EQ(all.front().id, RequestId{0});
  EXPECT_GE(all.front().intended_start, kStart);
  EXPECT_LT(all.front().intended_start, kStart + Duration{10'000'000});
  EXPECT_NEAR(seconds(all.back().intended_start - kStart), 2, 0.02);
}

TEST(TracePace, ReportsWhichTimeRangeIsReplayedIfRunIsShorterThanTrace) {
  const Folder folder;
  const auto part = [&](const std::string& from, std::int64_t run_s) {
    const auto workload =
        replay_peak_trace(folder, "\"from\": \"" + from + "\"", Duration{run_s * 1'000'000'000});
    const std::string text = workload->files_read().at(0).text;
    const std::size_t at = text.find("; the run");
    return at == text.npos ? "" : text.substr(at + 2);
  };
  EXPECT_EQ(part("start", 60), "the run replays its start, 0 to 60 s");
  EXPECT_EQ(part("busiest", 600), "the run replays its busiest time, 3600 to 4200 s");
  EXPECT_EQ(part("start", 7300), "");
}

}  // namespace
}  // namespace shardsim
