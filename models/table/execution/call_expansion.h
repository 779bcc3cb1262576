#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "models/store/coordinated_request.h"
#include "models/store/scans.h"
#include "models/table/execution/schema_rows.h"
#include "models/table/routing/call_plan.h"

namespace shardsim {

/// One round trip from the router to the shards.
struct ShardRead {
  std::uint32_t first_key{};  ///< index into ExpandedCall::keys
  std::uint32_t key_count{};  ///< 0 for a scatter-gather
  std::uint16_t tables{1};    ///< how many each shard joins
  std::uint32_t rows{1};      ///< that match, on all shards together
  ScanLimits limits{};
  Bytes row_size{};
  /// False for a lookup index or a reference table, whose shard does not count as reached.
  bool reaches_shard{true};
};

/// What one call reads and writes. The vectors keep their memory from call to call.
struct ExpandedCall {
  std::vector<ShardRead> reads{};  ///< in the order of execution
  std::vector<Key> keys{};
  std::vector<Write> writes{};  ///< without their table
  /// Writes to reference tables. Each key has only a hash, since it goes to every shard.
  std::vector<Write> reference_writes{};
  std::vector<Key> locks{};  ///< the updated rows, in ascending order
  std::vector<std::optional<ColumnValue>> shared_key_values{};  ///< by CallRoute::keys

  std::span<const Key> keys_of(const ShardRead& read) const {
    return std::span{keys}.subspan(read.first_key, read.key_count);
  }
};

/// Draws the parameters of one call, and from them the records that it reads and writes. All draws
/// follow from `random_bits`, so every plan sees the same parameters. It knows no nodes.
class CallExpansion {
 public:
  CallExpansion(const SchemaRows& rows, const CallPlan& plan, std::uint64_t random_bits)
      : rows_(rows), plan_(plan), bits_(random_bits) {}

  /// The position at which the call starts; a random one if it starts on any shard or on all.
  std::uint64_t first_position() const;
  void expand(ExpandedCall& out) const;

 private:
  /// One fragment in one repetition of its step.
  struct Instance {
    std::size_t step{};
    std::size_t fragment{};
    std::uint32_t repetition{};
  };
  const Fragment& fragment_of(const Instance& at) const {
    return plan_.route.steps[at.step].fragments[at.fragment];
  }
  const SchemaAccess& access_of(const Instance& at, std::size_t access) const {
    return plan_.call.steps[at.step].accesses[access];
  }
  /// Random bits that belong to the instance alone.
  std::uint64_t bits_of(const Instance& at) const;
  ColumnValue value_of_variable(std::size_t variable, std::uint32_t repetition) const;
  /// A hash that is equal for two accesses to the same rows.
  std::uint64_t row_of(const Instance& at, std::size_t access) const;
  ColumnValue draw_key_value(const Instance& at) const;
  std::uint64_t position_of(const Instance& at, const ColumnValue& key_value) const;
  Key lookup_entry_of(const Instance& at, std::size_t access, std::size_t column) const;

  void add_fragment(const Instance& at, ExpandedCall& out) const;
  ShardRead read_of(const Instance& at, const ColumnValue& key_value) const;
  void add_writes(const Instance& at, std::size_t access, std::span<const Key> keys,
                  ExpandedCall& out) const;

  const SchemaRows& rows_;
  const CallPlan& plan_;
  std::uint64_t bits_;
};

}  // namespace shardsim
