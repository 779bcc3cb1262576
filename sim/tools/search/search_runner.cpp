#include "sim/tools/search/search_runner.h"

#include <algorithm>
#include <cmath>
#include <string>

#include "sim/tools/search/cluster_size.h"

namespace shardsim {

std::uint32_t min_cluster_size(const SearchedDesign& design, const Spare& spare) {
  return round_up_to_whole_shards(
      std::max({design.replicas, spare.nodes + 1, spare.zone ? 2U : 1U}),
      design.probe.nodes_per_shard());
}

LimitSearch make_capacity_search(const SearchedDesign& design, const std::vector<Expectation>& slo,
                                 const Spare& spare, double rate) {
  return {.test = {.probe = &design.probe, .slo = slo, .spare = spare},
          .nodes = rate > 0 ? min_cluster_size(design, spare) : design.probe.nodes(),
          .rate = rate};
}

void SearchRunner::run(std::span<LimitSearch> searches) {
  std::vector<RunRequest> requests;
  for (LimitSearch& search : searches) {
    const auto run_one = [&search, this](const RunOptions& options) {
      const double before = search.test.events;
      search.run(options);
      if (compares_designs_) search.test.errors_at_low_load(options);
      const RequestDemand& demand = search.found.demand;
      return RunRecord{
          .status = RunStatus::ok,
          .events = search.test.events - before + demand.requests * demand.events_per_request};
    };
    requests.push_back({.id = std::to_string(runner_.runs() + requests.size()), .run = run_one});
  }
  for (const RunRecord* record : runner_.run(requests)) {
    if (!record->error.empty()) throw_error(*record);
  }
}

LimitSearches SearchRunner::repeat_with_other_seeds(const LimitSearch& first,
                                                    const LimitSearch& search_template,
                                                    std::uint32_t seeds) {
  LimitSearches all{first};
  for (std::uint32_t seed = 1; !std::isnan(first.limit()) && seed < seeds; ++seed) {
    LimitSearch& s = all.emplace_back(search_template);
    s.test.seed = seed;
    s.similar = first.found;
    s.next = first.limit();
    s.step = 1;
  }
  run(std::span{all}.subspan(1));
  return all;
}

std::uint32_t SearchRunner::min_nodes_for_all_seeds(LimitSearches& seeds) {
  constexpr int kTries = 6;
  for (int i = 0; i < kTries; ++i) {
    double largest = 0;
    for (const LimitSearch& s : seeds) largest = std::max(largest, s.passed ? s.passed->load : 0);
    bool all = true;
    for (LimitSearch& s : seeds) {
      if (s.passed && s.passed->load == largest) continue;
      all = false;
      s.next = largest;
      s.passed.reset();
      const double smaller = largest - s.test.probe->nodes_per_shard();
      if (!s.failed || s.failed->load < smaller) s.failed = LoadOutcome{.load = smaller};
      s.step = 1;
    }
    if (all) return static_cast<std::uint32_t>(largest);
    run(seeds);
  }
  return 0;
}

}  // namespace shardsim
