#include "models/mitigations/salted.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace shardsim {

void SaltedSettings::set_cluster_size(std::uint32_t nodes) {
  hot.set_cluster_size(nodes);
  salts = std::clamp((nodes + 31) / 32, 8u, Salted::kMaxSalts);
}

void SaltedSettings::describe(Fields& settings) {
  static constexpr std::array<Option, 2> kKeys{{{"hot", "only keys detected as hot (./hot)"},
                                                {"all", "every key, from the start of the run"}}};
  std::uint64_t count = salts;
  settings.count_or_all(
      "salts", count,
      "Number of salted keys per key: up to 64, or one per node in a larger cluster. Defaults "
      "to nodes / 32, and at least 8. \"auto\": in proportion to each key's load, so that none has "
      "more than hot.share of the cluster's work, and on lightly loaded nodes.",
      {2, Salted::kMaxSalts});
  // A lower threshold is cheap if a key just above it gets only two salts.
  if (count == Fields::kAuto && !is_proportional()) {
    hot.share = std::max(hot.share / 4, HotConfig::kMinShare);
    hot.window = std::chrono::milliseconds(200);
  }
  salts = static_cast<std::uint32_t>(count);
  settings.choice("keys", keys, kKeys, "Which keys are salted.");
  settings.field("hot", hot, "Hot-key detection.");
  if (keys == SaltedKeys::all) settings.without_effect("hot", "every key is salted (./keys)");
  if (keys == SaltedKeys::all && is_proportional()) {
    settings.objection("keys", R"("auto" (./salts) chooses the keys by their load; remove this )"
                               "setting, or give a number of salts");
  }
  if (const std::uint32_t max_salts = std::max(64u, hot.nodes); salts > max_salts) {
    settings.objection(
        "salts", fmt::format("{} salts spread a key no further on {} nodes; at most {}", salts,
                             hot.nodes, max_salts));
  }
}

double SaltedSettings::salted_key_count(double key_request_share) const {
  if (!is_proportional())
    return keys == SaltedKeys::all || key_request_share >= hot.share ? salts : 1;
  return std::min<double>(ProportionalSalts::salts_for(key_request_share, 0, hot.share),
                          std::min(hot.nodes, ProportionalSalts::kMaxSalts));
}

Salted::Salted(const SaltedSettings& settings, const MitigationInput& input)
    : Mitigation(input), settings_(settings), salt_stream_(input.seed, Purpose::salt) {
  if (!is_proportional()) hot_.emplace(settings.hot);
}

void Salted::set_layout(ClusterLoad& load, ProportionalSalts::Layout layout) {
  proportional_.emplace(settings_.hot, stores_copies(), load, std::move(layout));
}

Key Salted::salted_key(const Key& key, std::uint32_t salt_index, std::uint32_t salt_count) {
  if (salt_index == 0) return key;
  return {.hash = mix64(key.hash, HashStream::salt, salt_index),
          .position = key.position + UINT64_MAX / salt_count * salt_index};
}

std::uint32_t Salted::random_salt(const Attempt& attempt, std::size_t key_index,
                                  std::uint32_t salt_count) const {
  const RandomBits bits = salt_stream_.bits(random_draw_key_for(
      attempt.random_draw_key(static_cast<std::uint16_t>(key_index)), DrawFor::choice));
  return static_cast<std::uint32_t>(uniform_int_below(bits.a, salt_count));
}

bool Salted::record_request_and_check_hot(const Key& key) {
  const bool hot =
      settings_.keys == SaltedKeys::all ||
      (hot_ ? hot_->record_and_check_hot(key, simulation_.time_under_load()) : salt_count(key) > 1);
  counters_.hot_requests += hot ? 1 : 0;
  return hot;
}

}  // namespace shardsim
