#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "sim/cluster/types.h"
#include "sim/config/fields.h"
#include "sim/engine/random.h"

namespace shardsim::workloads {

/// A flash crowd: for a limited time, a share of all requests goes to one key.
struct FlashConfig {
  Duration at{0};
  Duration lasting{30'000'000'000};  ///< how long the flash lasts; the config calls this `for`
  double share{0.2};
  bool is_active_at(Duration time) const { return time >= at && time - at < lasting; }
  void describe(Fields& settings);
};

/// Changes of key popularity during a run: flash crowds and drift. A request's key depends only on
/// the request and its time. An unaffected request has the same key as in a run without changes.
class KeyChanges {
 public:
  /// `drift` is the fraction of popularity ranks that are reassigned to another key per minute.
  KeyChanges(std::vector<FlashConfig> flashes, double drift, std::uint64_t keys,
             std::uint64_t seed);

  bool has_flash_crowd_or_drift() const { return !flashes_.empty() || period_ > Duration{0}; }
  /// Returns the index of the key that a request accesses at `when`, given that the distribution
  /// drew `drawn_key`.
  std::uint64_t apply_flash_crowds_and_drift(std::uint64_t drawn_key, RequestId request,
                                             Time when) const;
  /// Returns the key that a flash crowd makes hot.
  std::uint64_t flash_key(std::size_t flash_crowd_index) const;

 private:
  std::uint64_t key_after_drift(std::uint64_t drawn_key, Time when) const;

  std::vector<FlashConfig> flashes_;
  Duration period_{};  ///< time between two reassignments of a rank; 0 without drift
  std::uint64_t keys_;
  RandomStream flash_stream_;
  RandomStream drift_stream_;
};

enum class KeyDistribution : std::uint8_t {
  zipf,
  ycsb_scrambled,
  uniform,
  hotspot,
  latest,
  lognormal,
  measured,
};

/// Where the popular keys are in key order. Adjacent ones all fall into the same range partition.
enum class Locality : std::uint8_t { adjacent, scattered, text };

/// Where inserted keys are in key order.
enum class NewKeys : std::uint8_t { last, anywhere };

/// One of the hottest keys of a measured distribution.
struct HotKeyConfig {
  double share{0.01};
  std::string name{};
  void describe(Fields& settings);
};

/// The `keys` section.
struct KeysConfig {
  static constexpr std::uint64_t kMaxKeys = 100'000'000'000'000;

  std::uint64_t count{1'000'000};
  KeyDistribution distribution{KeyDistribution::zipf};
  double exponent{0.99};                ///< exponent of `zipf`
  double latest_exponent{0.99};         ///< exponent of `latest`
  double hot_keys{0.2};                 ///< hotspot: fraction of the keys that are hot
  double hot_requests{0.8};             ///< hotspot: fraction of the requests for hot keys
  double sigma{3.1};                    ///< shape parameter of the `lognormal` distribution
  std::vector<HotKeyConfig> hottest{};  ///< measured: the hottest keys, the hottest first
  double tail_exponent{0.99};           ///< measured: Zipf exponent of the unlisted keys
  Locality locality{Locality::scattered};
  NewKeys new_keys{NewKeys::last};
  std::vector<FlashConfig> flash{};
  double drift{0};  ///< fraction of the popularity ranks reassigned per minute
  void describe(Fields& settings);
};

/// Declares the config fields that are specific to one key distribution.
void describe_key_distribution_fields(KeysConfig& config, KeyDistribution distribution,
                                      Fields& settings);

std::span<const Option> key_distributions();

/// The drift per minute; 0 for the distributions on which it has no effect.
double effective_popularity_drift(const KeysConfig& config);

}  // namespace shardsim::workloads
