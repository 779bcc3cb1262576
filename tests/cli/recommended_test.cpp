// Goal: the recommended design is never the one that fails. Method: random configs of every system,
// with and without events. All designs run at the load that the recommended one carries, which must
// then fail no more than the others.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>

#include "sim/engine/random.h"
#include "sim/tools/stats/ranking.h"
#include "sim/tools/sweep/run_sweep.h"
#include "sim/tools/sweep/sweep_files.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

struct Question {
  const char* system;
  const char* setting;
  const char* one;
  const char* other;
};
constexpr Question kQuestions[] = {
    {"kv_store", "/store/placement/strategy", "modulo", "ring"},
    {"orders", "/orders/partition_by", "customer", "time"},
    {"time_series", "/time_series/partition_by", "device", "window"},
    {"feed", "/feed/fan_out", "write", "read"},
    {"video", "/video/partition_by", "creator", "video"},
    {"analytics", "/analytics/partition_by", "client", "page"},
};

class RecommendedSlow : public testing::TestWithParam<Question> {};
INSTANTIATE_TEST_SUITE_P(In, RecommendedSlow, testing::ValuesIn(kQuestions),
                         [](const auto& i) { return std::string{i.param.system}; });

TEST_P(RecommendedSlow, DesignIsNotTheOneThatFails) {
  const Question& q = GetParam();
  const InFreshFolder folder{fmt::format("recommended_{}", q.system)};
  std::uint64_t seed = 0;
  for (const char* events : {"", R"("events": [{ "at": "500ms", "add_nodes": 2 }],)",
                             R"("events": [{ "at": "500ms", "crash": [0] }],)"}) {
    ++seed;
    const auto config = [&](double rate) {
      return config_from_text(
          fmt::format(R"({{ "system": "{}", "seed": {}, "duration": "2s", "warmup": "1s", {}
            "cluster": {{ "nodes": {} }}, "workload": {{ "arrivals": {{ "rate": {} }},
            "keys": {{ "count": 10000 }} }}, "replications": 2,
            "sweep": {{ "grid": {{ "{}": ["{}", "{}"] }} }} }})",
                      q.system, seed, events, 5 + seed % 7, rate, q.setting, q.one, q.other),
          "c.json", {}, built_in());
    };
    const double rate = 1000 + static_cast<double>(mix64(seed, 1) % 9000);
    const ConfigFile asked = config(rate);
    const SweepOutcome sweep = run_sweep(asked, {.folder = "asked", .fresh = true});
    const std::string answer = sweep_answer(asked, sweep);
    SCOPED_TRACE(fmt::format("seed {}, {} {}: {}", seed, rate, events, answer));
    // The best is named first.
    const std::size_t one = answer.find(fmt::format("ith {}", q.one));
    const std::size_t other = answer.find(fmt::format("ith {}", q.other));
    if (one == other || answer.starts_with("No ") || answer.starts_with("Only ")) continue;
    const std::size_t best = one < other ? 0 : 1;
    const Numbers& found = sweep.points[2 * best].numbers;
    const double carried = found.contains(kCarried) ? found.at(kCarried) : 0;
    const SweepOutcome all = run_sweep(config(carried > 0 ? 0.8 * carried : rate),
                                       {.folder = "at_its_load", .fresh = true});
    const auto unanswered = [&](std::size_t design) {
      const Numbers& run = all.points[2 * design].numbers;
      return 1 - run.at(kGoodput) / run.at("/metrics/requests/offered_per_s");
    };
    EXPECT_LE(unanswered(best), unanswered(1 - best) + 0.02);
  }
}

}  // namespace
}  // namespace shardsim
