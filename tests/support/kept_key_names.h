#pragma once

#include "sim/cluster/key_names.h"

namespace shardsim {

/// Makes workloads and studies name their keys, as --names does.
inline KeyNames* kept_key_names() {
  static KeyNames names{true};
  return &names;
}

}  // namespace shardsim
