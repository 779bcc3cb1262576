#include "sim/cluster/types.h"

#include <xxhash.h>

namespace shardsim {

std::uint64_t xxhash_of_name(std::string_view name) { return XXH64(name.data(), name.size(), 0); }

std::uint64_t hash_with_prefix(std::uint64_t short_hash, int short_hash_bits,
                               std::string_view key_name) {
  return (short_hash << (64 - short_hash_bits)) | (xxhash_of_name(key_name) >> short_hash_bits);
}

}  // namespace shardsim
