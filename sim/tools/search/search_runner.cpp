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
    s.first_nodes = first.limit();
  }
  run(std::span{all}.subspan(1));
  return all;
}

TrialStore size_trials_of(LimitSearches& seeds, const RunOptions& options) {
  TrialStore trials{[&seeds, options](const TrialRequest& request) {
    LimitSearch& search = seeds[request.seed];
    return search.tried_sizes.emplace_back(try_cluster_size(search, request.value, options));
  }};
  for (const LimitSearch& search : seeds) {
    for (const LoadOutcome& trial : search.tried_sizes) trials.add(0, search.test.seed, trial);
  }
  return trials;
}

Bracket SearchRunner::min_nodes_for_all_seeds(LimitSearches& seeds) {
  const LimitSearch& largest = *std::ranges::max_element(seeds, {}, &LimitSearch::limit);
  const auto events = [&] {
    double sum = 0;
    for (const LimitSearch& s : seeds) sum += s.test.events;
    return sum;
  };
  Bracket found;
  const auto search = [&](const RunOptions& options) {
    const double before = events();
    TrialStore trials = size_trials_of(seeds, options);
    found = find_limit(cluster_size_axis(largest, largest.limit()),
                       {.seeds = static_cast<std::uint32_t>(seeds.size())}, {0}, trials);
    if (!found.failed) found.failed = largest.failed;
    for (LimitSearch& s : seeds) {
      if (found.passed) s.passed = trials.at({0, found.passed->load, s.test.seed});
    }
    return RunRecord{.status = RunStatus::ok, .events = events() - before};
  };
  const RunRecord* record = runner_.run({{.id = std::to_string(runner_.runs()), .run = search}})[0];
  if (!record->error.empty()) throw_error(*record);
  return found;
}

}  // namespace shardsim
