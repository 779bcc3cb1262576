#include "sim/engine/random.h"

#include <Random123/philox.h>

#include <boost/math/special_functions/erf.hpp>

namespace shardsim {

RandomBits RandomStream::philox_bits(DrawKey draw_key) const {
  const r123::Philox4x32::ctr_type counter{
      {static_cast<std::uint32_t>(draw_key.request),
       static_cast<std::uint32_t>(draw_key.request >> 32), draw_key.entity,
       (static_cast<std::uint32_t>(draw_key.attempt) << 16) | draw_key.replica}};
  const auto out = r123::Philox4x32{}(
      counter, {{static_cast<std::uint32_t>(key_), static_cast<std::uint32_t>(key_ >> 32)}});
  return {(static_cast<std::uint64_t>(out[1]) << 32) | out[0],
          (static_cast<std::uint64_t>(out[3]) << 32) | out[2]};
}

double standard_normal(std::uint64_t random_bits) {
  return normal_quantile(uniform_unit_interval(random_bits));
}

double normal_quantile(double probability) {
  // erfc_inv keeps its precision in both tails, where 1 - 2u would not.
  // By default Boost computes in long double, which is slow and differs between architectures.
  using InDouble = boost::math::policies::policy<boost::math::policies::promote_double<false>>;
  return -1.4142135623730951 * boost::math::erfc_inv(2 * probability, InDouble{});
}

}  // namespace shardsim
