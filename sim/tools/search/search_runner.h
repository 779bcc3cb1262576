#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "sim/tools/runs/runner.h"
#include "sim/tools/search/find_limit.h"
#include "sim/tools/search/limit_search.h"

namespace shardsim {

using LimitSearches = std::vector<LimitSearch>;

struct SearchedDesign {
  std::size_t point;  ///< index of the design's first replication in the config
  JsonValue config;
  LoadProbe probe;
  std::uint32_t replicas;
  bool closed_loop;
  std::vector<double> evenness{};  ///< 1 / predicted load imbalance of each seed
};

std::uint32_t min_cluster_size(const SearchedDesign& design, const Spare& spare);

/// A search for the fewest nodes that sustain `rate`, or for max throughput if that is 0.
LimitSearch make_capacity_search(const SearchedDesign& design, const std::vector<Expectation>& slo,
                                 const Spare& spare, double rate);

/// Combines the trials of one size search per seed. The store refers to `seeds`, which must outlive
/// it and must not be resized.
TrialStore size_trials_of(LimitSearches& seeds, const RunOptions& options);

/// Runs searches without challenges in parallel, one per thread.
class SearchRunner {
 public:
  /// With `compares_designs`, each search also measures the errors at low load.
  SearchRunner(Runner& runner, bool compares_designs)
      : runner_(runner), compares_designs_(compares_designs) {}

  /// Throws the error of the first search that has one.
  void run(std::span<LimitSearch> searches);
  /// Repeats the first seed's finished search under the other seeds, as copies of
  /// `search_template`.
  LimitSearches repeat_with_other_seeds(const LimitSearch& first,
                                        const LimitSearch& search_template, std::uint32_t seeds);
  /// The fewest nodes that suffice under every seed, each of which has found a size. Balance is not
  /// monotonic in the size, so every seed runs at the answer, and that becomes its `passed`.
  Bracket min_nodes_for_all_seeds(LimitSearches& seeds);
  /// The events simulated so far.
  double events() const { return runner_.events(); }

 private:
  Runner& runner_;
  bool compares_designs_;
};

}  // namespace shardsim
