#include "models/table/execution/record_batch.h"

namespace shardsim {

// NOLINTBEGIN(cppcoreguidelines-avoid-reference-coroutine-parameters): they outlive the tasks
namespace {

Process access_record_of_batch([[maybe_unused]] Cluster& cluster, CoordinatedRequest coordinated,
                               Access access, Write record, Join<Reply>::Branch done) {
  Reply reply;
  if (access == Access::write) {
    reply = co_await record.table->put(coordinated, record.key, record.size, record.records);
  } else {
    reply = co_await record.table->get(coordinated, record.key, record.size, record.records);
  }
  // Report failures too: the attempt must stay alive until every record has finished.
  done.answer(reply);
}

}  // namespace

Task<Reply> run_record_batch(Cluster& cluster, CoordinatedRequest coordinated, Access access,
                             std::span<Table* const> tables, std::span<const Write> records) {
  Join<Reply> all{cluster.simulation(), records.size()};
  const std::uint32_t sent_before = coordinated.attempt->subrequests;
  for (Table* table : tables) table->begin_batch();
  for (const Write& record : records) {
    access_record_of_batch(cluster, coordinated, access, record, all.branch());
  }
  const std::uint32_t subrequests = coordinated.attempt->subrequests - sent_before;
  for (Table* table : tables) table->send_batches();
  co_await all.first();
  Reply slowest = all.answers().back();
  slowest.partitions_touched = subrequests;
  for (const Reply& one : all.answers()) {
    // A timeout takes precedence over other failures: the client gets no reply at all.
    if (!one.is_success() && !slowest.sends_no_reply()) slowest.failure = one.failure;
  }
  co_return slowest;
}

// NOLINTEND(cppcoreguidelines-avoid-reference-coroutine-parameters)

}  // namespace shardsim
