#include "workloads/keys_config.h"

#include <fmt/format.h>

#include <array>
#include <chrono>
#include <utility>

#include "workloads/zipf.h"

namespace shardsim::workloads {

void FlashConfig::describe(Fields& settings) {
  settings.start_time("at", at, "When the key becomes hot.");
  if (settings.challenge_start()) lasting = std::chrono::hours{24};  // longer than any challenge
  settings.field("for", lasting, "How long the key stays hot.", {Duration{1}, Duration::max()});
  settings.field("share", share,
                 "Share of the requests, excluding inserts, that go to the key while it is hot.",
                 {0, 1});
}

KeyChanges::KeyChanges(std::vector<FlashConfig> flashes, double drift, std::uint64_t keys,
                       std::uint64_t seed)
    : flashes_(std::move(flashes)),
      keys_(keys),
      flash_stream_(seed, Purpose::flash),
      drift_stream_(seed, Purpose::drift) {
  // At a drift of 1e-8 per minute, a rank changes once in 190 years; treat less as no drift.
  if (drift > 1e-8) period_ = Duration{static_cast<std::int64_t>(60e9 / drift + 0.5)};
}

std::uint64_t KeyChanges::flash_key(std::size_t flash_crowd_index) const {
  const RandomBits bits = flash_stream_.bits({.request = flash_crowd_index, .entity = 1});
  return uniform_int_below(bits.a, keys_);
}

std::uint64_t KeyChanges::apply_flash_crowds_and_drift(std::uint64_t drawn_key, RequestId request,
                                                       Time when) const {
  for (std::size_t i = 0; i < flashes_.size(); ++i) {
    const FlashConfig& flash = flashes_[i];
    if (!flash.is_active_at(when - kStart)) continue;
    const RandomBits bits =
        flash_stream_.bits({.request = request.value, .replica = static_cast<std::uint16_t>(i)});
    if (uniform_unit_interval(bits.a) < flash.share) return flash_key(i);
  }
  return period_ > Duration{0} ? key_after_drift(drawn_key, when) : drawn_key;
}

// Each rank is reassigned once per period, at its own random phase. So drift is uniform over time,
// and a rank's current key can be computed without replaying its history.
std::uint64_t KeyChanges::key_after_drift(std::uint64_t drawn_key, Time when) const {
  const auto period = static_cast<std::uint64_t>(period_.count());
  const std::uint64_t phase =
      uniform_int_below(drift_stream_.bits({.request = drawn_key}).a, period);
  const std::uint64_t generation =
      (static_cast<std::uint64_t>((when - kStart).count()) + phase) / period;
  if (generation == 0) return drawn_key;
  const RandomBits bits =
      drift_stream_.bits({.request = drawn_key, .entity = static_cast<std::uint32_t>(generation)});
  return uniform_int_below(bits.a, keys_);
}

namespace {

constexpr std::array<Option, 7> kDistributions{{
    {"zipf", "exact Zipf: the key of rank r has a share proportional to r^-exponent"},
    {"ycsb_scrambled",
     "YCSB's default generator, reproduced exactly: hottest key 3.78% for any key count"},
    {"uniform", "all keys are equally popular"},
    {"hotspot", "a fixed fraction of the keys gets a fixed fraction of the requests"},
    {"latest", "Zipf by recency: the newest inserted key is the hottest"},
    {"lognormal", "lognormal key popularity, typical of video views"},
    {"measured", "the hottest keys have measured shares, and the tail follows Zipf"},
}};

constexpr std::array<Option, 3> kLocalities{{
    {"adjacent", "key order is popularity order: popular keys are neighbors"},
    {"scattered", "popular keys lie anywhere in key order"},
    {"text", "keys are numbered by popularity and sort as text: user1, user10, user2"},
}};

constexpr std::array<Option, 2> kNewKeys{{
    {"last", "after all others, like auto-increment ids and timestamps"},
    {"anywhere", "between the others, like hashes and random ids; YCSB hashes its keys"},
}};

void check_hottest_key_shares(const KeysConfig& config, Fields& settings) {
  double sum = 0;
  for (std::size_t i = 0; i < config.hottest.size(); ++i) {
    sum += config.hottest[i].share;
    if (i > 0 && config.hottest[i].share > config.hottest[i - 1].share) {
      settings.objection(fmt::format("hottest/{}", i),
                         "its share is larger than the previous key's; list the hottest key first");
      return;
    }
  }
  // Users round shares, so a sum may be a little above 1.
  if (sum > 1 + 1e-4) {
    settings.objection("hottest", fmt::format("the shares add up to {:.5g}; at most 1", sum));
  }
}

}  // namespace

void HotKeyConfig::describe(Fields& settings) {
  settings.field("name", name, "Name of the key in results.");
  settings.field("share", share, "Share of the requests, excluding inserts, that go to this key.",
                 {0, 1});
}

std::span<const Option> key_distributions() { return kDistributions; }

void describe_key_distribution_fields(KeysConfig& config, KeyDistribution distribution,
                                      Fields& settings) {
  switch (distribution) {
    case KeyDistribution::zipf:
      settings.field("exponent", config.exponent, "Zipf exponent (skew); 0 is uniform.",
                     {0, Zipf::kMaxExponent});
      break;
    case KeyDistribution::latest:
      settings.field("exponent", config.latest_exponent, "Zipf exponent of popularity by key age.",
                     {0, Zipf::kMaxExponent});
      break;
    case KeyDistribution::hotspot:
      settings.field("hot_keys", config.hot_keys, "Fraction of the keys that is hot.",
                     {0, 1, true});
      settings.field("hot_requests", config.hot_requests,
                     "Fraction of the requests that go to hot keys.", {0, 1, true});
      if (config.hot_requests < config.hot_keys) {
        settings.objection(
            "hot_requests",
            fmt::format("the hot {} of the keys would have only {} of the requests and be "
                        "colder than the others; at least hot_keys ({})",
                        config.hot_keys, config.hot_requests, config.hot_keys));
      }
      break;
    case KeyDistribution::lognormal:
      settings.field("sigma", config.sigma,
                     "Standard deviation of the logarithm of a key's popularity.", {0, 10, true});
      break;
    case KeyDistribution::measured:
      settings.field("hottest", config.hottest,
                     "The hottest keys with their shares, the hottest first.");
      settings.field(
          "exponent", config.tail_exponent,
          "Zipf exponent of the unlisted keys, which share the remaining requests: rank r has "
          "a share proportional to r^-exponent.",
          {0, Zipf::kMaxExponent});
      check_hottest_key_shares(config, settings);
      break;
    case KeyDistribution::ycsb_scrambled:
    case KeyDistribution::uniform:
      break;
  }
}

void KeysConfig::describe(Fields& settings) {
  settings.field("count", count, "Number of keys at the start of the run.",
                 {1, KeysConfig::kMaxKeys});
  auto index = static_cast<std::size_t>(distribution);
  settings.keyed_family("distribution", index, kDistributions,
                        "Popularity distribution of the keys.",
                        [this](std::size_t chosen) -> Fields::Describe {
                          const auto member = static_cast<KeyDistribution>(chosen);
                          return [this, member](Fields& inner) {
                            describe_key_distribution_fields(*this, member, inner);
                          };
                        });
  distribution = static_cast<KeyDistribution>(index);
  settings.choice("locality", locality, kLocalities, "Where popular keys lie in key order.");
  settings.choice("new_keys", new_keys, kNewKeys,
                  "Where the keys of inserted records lie in key order. If they come last, range "
                  "partitioning puts all of them on one node.");
  if (locality == Locality::adjacent) {
    settings.without_effect("new_keys", "new keys always follow adjacent ones (./locality)");
  } else if (locality == Locality::text) {
    settings.without_effect("new_keys", "new keys sort as text too (./locality)");
  }
  settings.field(
      "flash", flash,
      "Flash crowds: each makes one key hot for a limited time. They raise the keys that "
      "already have 1% of the requests, the largest first, and then random ones.");
  settings.field("drift", drift,
                 "Fraction of the popularity ranks that are reassigned to a random key per minute.",
                 {0, 60});
  if (distribution == KeyDistribution::uniform) {
    settings.without_effect("drift", "all keys are equally popular (./distribution)");
  } else if (distribution == KeyDistribution::latest) {
    settings.without_effect("drift",
                            "the popular keys of `latest` move with the inserts (./distribution)");
  }
}

double effective_popularity_drift(const KeysConfig& config) {
  const bool drifts = config.distribution != KeyDistribution::uniform &&
                      config.distribution != KeyDistribution::latest;
  return drifts ? config.drift : 0;
}

}  // namespace shardsim::workloads
