#include "models/store/records/keys.h"

#include <fmt/format.h>

#include <cmath>

#include "sim/engine/shared_values.h"

namespace shardsim {

namespace {

constexpr double kMinSharedKeys = 1 << 15;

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
  static SharedValues<std::vector<Key>> samples{
      (64 << 20) / sizeof(Key), [](const std::vector<Key>& keys) { return keys.size(); }};
  return samples.get(std::move(identity), [&] {
    auto keys = std::make_shared<std::vector<Key>>();
    keys->reserve(static_cast<std::size_t>(sample_size) + 1);
    while (static_cast<double>(keys->size()) < sample_size) {
      const double index = static_cast<double>(keys->size()) * step / copies_;
      const auto key =
          index < initial ? keys_.key(static_cast<std::uint64_t>(index)) : std::nullopt;
      if (!key) break;
      keys->push_back(*key);
    }
    return keys;
  });
}

}  // namespace shardsim
