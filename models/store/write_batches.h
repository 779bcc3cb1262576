#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "models/store/access/parallel_accesses.h"
#include "models/store/access/table.h"
#include "sim/cluster/workload.h"

// Writes of several records, for systems whose first operation ingests records.

namespace shardsim {

/// A system's operations if its writes have several records. For `records_per_request`, see
/// Operation.
inline std::vector<Operation> with_batched_writes(std::span<const Operation> operations,
                                                  std::uint32_t records_per_request = 1) {
  std::vector<Operation> all{operations.begin(), operations.end()};
  all.front().several = true;
  all.front().records_per_request = records_per_request;
  return all;
}

/// For the line `Assumed:`. `noun` names the records.
inline std::string write_batch_text(std::uint32_t records, std::string_view noun) {
  if (records == 1) return "unbatched writes (write_batch=1)";
  return fmt::format("{} {} per write", records, noun);
}

/// A workload whose writes have `records` each. Their keys are drawn independently, except that a
/// write which a challenge aims at a hot key has only that key.
class BatchedWorkload : public DerivedWorkload {
 public:
  BatchedWorkload(std::unique_ptr<Workload> base, const WorkloadInput& input,
                  std::string_view entity, std::uint32_t records)
      : DerivedWorkload(std::move(base), input, entity), records_(records) {}

  Key further_key(const Request& write, std::uint32_t index) const override {
    const bool is_aimed = write.system_payload().position != 0;
    return is_aimed ? write.key : base_workload().further_key(write, index);
  }
  double mean_keys() const override { return records_; }

 protected:
  void set_records_of_write(Request& write) const {
    write.rows = records_;
    if (records_ == 1) return;
    // The base workload's further_key() needs the index of the newest key.
    write.system_payload() = {.hash = static_cast<std::uint64_t>(key_count()) - 1,
                              .position = is_last_request_aimed() ? 1U : 0U};
  }

 private:
  std::uint32_t records_;
};

/// Starts `service->*put` for each index of the `records`, sends each node one message, and fails
/// if any put fails.
template <class System, class Put>
// NOLINTNEXTLINE(cppcoreguidelines-avoid-reference-coroutine-parameters)
Task<Reply> put_in_one_batch(Table& table, CoordinatedRequest write, std::uint32_t records,
                             System* service, Put put) {
  Join<Reply> all{table.simulation(), records};
  table.begin_batch();
  for (std::uint32_t i = 0; i < records; ++i)
    start_in_parallel(table, (service->*put)(write, i), all.branch());
  const std::uint32_t partitions = table.send_batches();
  co_await all.first();
  Reply reply = merge_parallel_replies(all.answers());
  reply.partitions_touched = partitions;
  co_return reply;
}

}  // namespace shardsim
