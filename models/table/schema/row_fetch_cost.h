#pragma once

namespace shardsim {

/// The most CPU time per row that is taken to fetch it, as each shard of a scatter-gather does up
/// to the LIMIT. The rest of a measured time is a search or a sort, which the shards divide.
inline constexpr double kMaxRowFetchS = 2e-6;

}  // namespace shardsim
