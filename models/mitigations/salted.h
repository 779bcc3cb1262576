#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "models/mitigations/hot_keys.h"
#include "models/mitigations/mitigation.h"
#include "models/mitigations/proportional_salts.h"
#include "sim/engine/random.h"

namespace shardsim {

/// Which keys are salted.
enum class SaltedKeys : std::uint8_t { hot, all };

struct SaltedSettings {
  std::uint32_t salts{8};  ///< Fields::kAuto: see ProportionalSalts
  SaltedKeys keys{SaltedKeys::hot};
  HotConfig hot{};
  /// Sets the default salts: one per 32 nodes, and at least 8.
  void set_cluster_size(std::uint32_t nodes);
  void describe(Fields& settings);
  bool is_proportional() const { return salts == Fields::kAuto; }
  /// The number of salted variants of a key with this share of the traffic; 1 if it is not salted.
  /// A proportional count is that of a key whose load is all divided.
  double salted_key_count(double key_request_share) const;
};

/// The salts that an access uses: `count` consecutive ones from `first`.
struct SaltRange {
  std::uint32_t first{};
  std::uint32_t count{1};
};

/// Base class of mitigations that store a partition key under several salted keys. It detects hot
/// keys and chooses their salts; TableMitigations makes the accesses.
class Salted : public Mitigation {
 public:
  static constexpr std::uint32_t kMaxSalts = 1024;
  /// Why a TableUse::fan_out table can have no salted keys.
  static constexpr std::string_view kBatchedWrites =
      "fan-out writes the records of a partition in one batch, so none can be stored apart";

  Salted(const SaltedSettings& settings, const MitigationInput& input);
  static std::optional<Duration> effects_last(const SaltedSettings& settings) {
    return settings.keys == SaltedKeys::all ? std::optional{Duration{0}} : std::nullopt;
  }

  /// The i-th salted key; salt 0 gives the key itself. The salt acts as a prefix, so salted keys
  /// are far apart both by hash and in key order.
  static Key salted_key(const Key& key, std::uint32_t salt_index, std::uint32_t salt_count);

  /// Whether counts follow the keys' load. If so, the table must call set_layout() once, and
  /// record_work() before each record_access().
  bool is_proportional() const { return settings_.is_proportional(); }
  void set_layout(ClusterLoad& load, ProportionalSalts::Layout layout);
  void record_work(const ProportionalSalts::KeyAccess& access) {
    proportional_->record(access, simulation_.now());
  }

  /// Counts an access of a key. A result other than 0 asks the caller to copy what it reads to
  /// salts_to_fill(), and then to pass the result to end_copying().
  virtual std::uint64_t record_access(const Key& key, bool is_read) = 0;
  virtual SaltRange salts_to_fill([[maybe_unused]] const Key& key) const { return {1, 0}; }
  virtual void end_copying([[maybe_unused]] const Key& key,
                           [[maybe_unused]] std::uint64_t promotion,
                           [[maybe_unused]] bool is_complete) {}
  /// The salts that an access of the key uses now. `key_index` selects the attempt's random draw.
  virtual SaltRange salts_of(const Key& key, const Attempt& attempt, std::size_t key_index,
                             bool is_read) const = 0;
  std::uint32_t random_salt(const Attempt& attempt, std::size_t key_index,
                            std::uint32_t salt_count) const;
  /// The number of salts that the key has while it is hot.
  std::uint32_t salt_count(const Key& key) const {
    return proportional_ ? proportional_->count_of(key) : settings_.salts;
  }
  /// Which of suffix_count() possible salted keys stands for a salt of the key.
  std::uint32_t suffix_of(const Key& key, std::uint32_t salt) const {
    return proportional_ ? proportional_->suffix_of(key, salt) : salt;
  }
  std::uint32_t suffix_count() const {
    return proportional_ ? ProportionalSalts::kSuffixes : settings_.salts;
  }
  void count_partial_write() { ++counters_.partly_written; }
  /// Whether each salted key holds the whole value, rather than a part.
  virtual bool stores_copies() const { return false; }
  bool lacks_hot_keys() const override {
    return settings_.keys == SaltedKeys::hot && hot_ && hot_->hot_key_detection_count() == 0;
  }

 protected:
  /// Counts the request, and returns whether its key is treated as hot.
  bool record_request_and_check_hot(const Key& key);

  const SaltedSettings settings_;

 private:
  // One of these two decides which keys are hot.
  std::optional<HotKeys> hot_;
  std::optional<ProportionalSalts> proportional_;
  RandomStream salt_stream_;
};

}  // namespace shardsim
