#include "advisor/plan_search/call_reach.h"

#include <algorithm>
#include <cmath>

#include "sim/engine/portable_math.h"

namespace shardsim {

namespace {

double probability_of_all(double base, double count) {
  return portable::integer_power(base, static_cast<std::uint64_t>(count));
}

double step_repeats_at_quantile(const SchemaStep& step, double quantile) {
  return step.min_repeats + std::floor(quantile * (step.max_repeats - step.min_repeats + 1));
}

/// The probability that a call without scatter-gather stays on one shard, if its repeated steps
/// run for this quantile of their range.
double single_shard_probability(const Schema& schema, const SchemaPlan& plan,
                                const SchemaCall& call, const CallRoute& route, double shards,
                                double quantile) {
  std::vector<double> values(route.keys.size());  // how many each key takes
  double independent_keys = 0;
  for (std::size_t s = 0; s < call.steps.size(); ++s) {
    const SchemaStep& step = call.steps[s];
    const double repeats = step_repeats_at_quantile(step, quantile);
    for (const Fragment& fragment : route.steps[s].fragments) {
      if (fragment.route == FragmentRoute::any_shard || repeats == 0) continue;
      if (fragment.route == FragmentRoute::all_shards) return 0;
      const double draws = route.keys[fragment.key].is_shared ? 1 : repeats;
      values[fragment.key] = std::max(values[fragment.key], draws * fragment.key_values);
      for (const std::size_t a : fragment.accesses) {
        const SchemaAccess& access = step.accesses[a];
        if (!access.config->insert) continue;
        independent_keys +=
            repeats * access.config->rows * static_cast<double>(plan[access.table].lookups.size());
      }
    }
  }
  const auto is_key_value = [&](std::size_t variable) {
    return std::ranges::contains(route.keys, variable, &CallKey::variable);
  };
  double all_local = 1;
  for (std::size_t k = 0; k < values.size(); ++k) {
    const CallKey& key = route.keys[k];
    const std::size_t usual =
        key.variable == kNoIndex ? kNoIndex : call.variables[key.variable].remote_of;
    if (usual == kNoIndex || values[k] == 0) {
      independent_keys += values[k];
      continue;
    }
    // Of the other values, those on the usual value's shard are still local.
    const auto count = static_cast<double>(schema.domains()[key.domain].values);
    const double elsewhere = count > 1 ? std::min((1 - 1 / shards) * count / (count - 1), 1.0) : 0;
    const bool has_usual_value = is_key_value(usual);
    independent_keys += has_usual_value ? 0 : 1;
    all_local *= probability_of_all(1 - call.variables[key.variable].remote_probability * elsewhere,
                                    values[k] - (has_usual_value ? 0 : 1));
  }
  return all_local * probability_of_all(1 / shards, std::max(independent_keys - 1, 0.0));
}

}  // namespace

CallShares expected_reach(const Schema& schema, const SchemaPlan& plan, const SchemaCall& call,
                          const CallRoute& route, std::uint32_t shards) {
  if (shards <= 1) return {.single_shard = 1};
  std::uint32_t quantiles = 1;
  for (const SchemaStep& step : call.steps) {
    quantiles = std::max(quantiles, step.max_repeats - step.min_repeats + 1);
  }
  CallShares reach;
  for (std::uint32_t i = 0; i < quantiles; ++i) {
    const double quantile = (i + 0.5) / quantiles;
    bool scatters = false;
    for (std::size_t s = 0; s < call.steps.size(); ++s) {
      scatters |=
          step_repeats_at_quantile(call.steps[s], quantile) > 0 &&
          std::ranges::contains(route.steps[s].fragments, FragmentRoute::scatter, &Fragment::route);
    }
    if (scatters) {
      reach.scatter_gather += 1;
      continue;
    }
    const double single = single_shard_probability(schema, plan, call, route, shards, quantile);
    reach.single_shard += single;
    reach.distributed += 1 - single;
  }
  return {reach.single_shard / quantiles, reach.scatter_gather / quantiles,
          reach.distributed / quantiles};
}

bool writes_rows_on_several_shards(const SchemaCall& call, const CallRoute& route) {
  std::size_t written_key = kNoIndex;
  for (std::size_t s = 0; s < call.steps.size(); ++s) {
    const SchemaStep& step = call.steps[s];
    for (const Fragment& fragment : route.steps[s].fragments) {
      const auto writes = [&](std::size_t a) { return step.accesses[a].writes(); };
      if (std::ranges::none_of(fragment.accesses, writes)) continue;
      // A scatter-gather by a unique key finds its row on one shard.
      const bool finds_one_row = fragment.route == FragmentRoute::scatter &&
                                 step.accesses[fragment.accesses[0]].config->rows == 1;
      if ((fragment.route >= FragmentRoute::key_list && !finds_one_row) ||
          (step.max_repeats > 1 && !route.keys[fragment.key].is_shared) ||
          (written_key != kNoIndex && written_key != fragment.key))
        return true;
      written_key = fragment.key;
    }
  }
  return false;
}

}  // namespace shardsim
