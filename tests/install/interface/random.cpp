#include <sim/engine/random.h>

namespace random_example {

using namespace shardsim;

double toss(std::uint64_t seed, std::uint64_t request) {
  const RandomStream coins{seed, Purpose::test};
  return uniform_unit_interval(coins.bits({.request = request}).a);
}

}  // namespace random_example
