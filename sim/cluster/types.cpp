#include "sim/cluster/types.h"

#include <xxhash.h>

namespace shardsim {

std::uint64_t xxhash_of_name(std::string_view name) { return XXH64(name.data(), name.size(), 0); }

std::uint64_t hash_below_place(std::uint64_t place, int bits, std::string_view name) {
  return (place << (64 - bits)) | (xxhash_of_name(name) >> bits);
}

}  // namespace shardsim
