#include "models/store/records/keys.h"

#include <fmt/format.h>

#include <cmath>
#include <list>
#include <mutex>

namespace shardsim {

namespace {

constexpr double kMinSharedKeys = 1 << 15;

/// The most recently used samples of all threads.
class SharedKeySamples {
 public:
  using Sample = std::shared_ptr<const std::vector<Key>>;

  Sample find(const std::string& identity) {
    const std::lock_guard lock{mutex_};
    const auto found = std::ranges::find(entries_, identity, &Entry::identity);
    if (found == entries_.end()) return nullptr;
    entries_.splice(entries_.begin(), entries_, found);
    return found->keys;
  }

  void add(std::string identity, Sample keys) {
    constexpr std::size_t kMaxKeys = (64 << 20) / sizeof(Key);
    const std::lock_guard lock{mutex_};
    key_count_ += keys->size();
    entries_.push_front({std::move(identity), std::move(keys)});
    for (; key_count_ > kMaxKeys; entries_.pop_back()) key_count_ -= entries_.back().keys->size();
  }

 private:
  struct Entry {
    std::string identity;
    Sample keys;
  };
  std::mutex mutex_;
  std::list<Entry> entries_;
  std::size_t key_count_{};
};

}  // namespace

KeySample::Stride KeySample::stride_for(std::size_t max_keys) const {
  const double all = count();
  const double size = std::floor(std::min(all, static_cast<double>(max_keys)));
  if (size < kMinSharedKeys || all <= static_cast<double>(max_keys)) return {all / size, size};
  // The steps are 2% to 5% apart. They are no integers, which could fall in with a key pattern.
  constexpr double kMantissas = 41;
  int exponent = 0;
  const double mantissa = std::frexp(all / size, &exponent);
  const double step = std::ldexp((std::floor(mantissa * kMantissas) + 1.3) / kMantissas, exponent);
  return {step, std::ceil(all / step)};
}

std::shared_ptr<const std::vector<Key>> KeySample::shared_initial_keys(double step,
                                                                       double sample_size) const {
  const double initial = keys_.count();
  sample_size = std::ceil(std::min(sample_size, initial * copies_ / step));
  std::string identity = 2 * sample_size >= kMinSharedKeys ? identity_of_keys(keys_) : "";
  if (identity.empty()) return nullptr;
  identity += fmt::format("; {} {} {} {}", initial, step, sample_size, copies_);
  static SharedKeySamples samples;
  if (auto known = samples.find(identity)) return known;

  auto keys = std::make_shared<std::vector<Key>>();
  keys->reserve(static_cast<std::size_t>(sample_size) + 1);
  while (static_cast<double>(keys->size()) < sample_size) {
    const double index = static_cast<double>(keys->size()) * step / copies_;
    const auto key = index < initial ? keys_.key(static_cast<std::uint64_t>(index)) : std::nullopt;
    if (!key) break;
    keys->push_back(*key);
  }
  samples.add(std::move(identity), keys);
  return keys;
}

}  // namespace shardsim
