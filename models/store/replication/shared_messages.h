#pragma once

#include <coroutine>
#include <cstdint>
#include <vector>

#include "models/store/replication/replica_work.h"

namespace shardsim {

/// Batches the records of a multi-key request into one message, and one job, per node, or per
/// core with shard per core, or per partition with Subrequests::per_partition. Between
/// begin_batch() and send_batches(), each record reserves a slot in the message to its node:
///
///   SharedMessages::Slot slot = messages_.reserve_batch_slot(request, key, costs_.get);
///   if (const bool there = co_await slot.await_job(); !there) co_return;
///   …                        // what the node does with this record; it must not wait here
///   if (const bool heard = co_await slot.await_reply(size); !heard) co_return;
///
/// A coroutine that must wait before replying sends its own reply message instead. Messages that a
/// node sends immediately while handling a batch, such as a leader's appends to its followers, are
/// batched again.
class SharedMessages final : public ReplicaWork {
  struct Message;

 public:
  using ReplicaWork::ReplicaWork;

  class Slot {
   public:
    /// Awaits the batch's next stage: job completion or reply arrival.
    struct Wait {
      Slot& slot;
      bool await_ready() const noexcept { return false; }
      void await_suspend(std::coroutine_handle<> process) const { slot.wait(process); }
      bool await_resume() const { return slot.message_->arrived; }
    };
    /// Waits until the node has served or rejected the job; false if the node will not reply.
    Wait await_job() { return {*this}; }
    /// Adds `value` bytes to the batch's reply and waits for its arrival; false if it is lost.
    Wait await_reply(Bytes value) {
      message_->answer += value;
      return {*this};
    }
    /// The job's outcome, valid from await_job() until the next wait. Its times cover the whole
    /// batch.
    const Reply& reply() const { return message_->reply; }
    /// The number of records in the batched message.
    std::uint32_t records() const { return message_->request.records; }

   private:
    friend class SharedMessages;
    Slot(Message* message, const Key& key, Bytes size)
        : message_(message), record_(key.hash), size_(size) {}
    void wait(std::coroutine_handle<> process);
    Message* message_;
    std::uint64_t record_;  ///< hash of the record's key
    Bytes size_;
    std::coroutine_handle<> process_{};
    Slot* next_{};
  };

  bool is_batching() const { return collecting_; }
  /// A message takes further records only up to `max_records`.
  void begin_batch(std::uint32_t max_records = UINT32_MAX) {
    collecting_ = true;
    max_records_ = max_records;
  }
  std::size_t unsent_message_count() const;
  /// Sends all batches opened since begin_batch().
  void send_batches();

  /// Reserves a slot for `key` in the batch to request.to. `service_times` is the single-record
  /// service time: costs_.get or costs_.put. With `replicates`, the job uses
  /// Node::serve_ignoring_queue_limit() and completes once the write is in the node's log.
  /// Otherwise the caller handles durability, as a leader does.
  Slot reserve_batch_slot(const ReplicaRequest& request, const Key& key,
                          const Durations& service_times, bool replicates = false);

 private:
  struct Message {
    /// The first record's request, with `size` and `records` summed over the batch.
    ReplicaRequest request{};
    const Durations* cost{};
    bool replicates{};
    std::uint16_t core{Node::Job::kAnyCore};  ///< the core that owns all records of the batch
    PartitionId partition{};                  ///< 0 unless subrequests are per partition
    bool arrived{};
    Reply reply{};
    Bytes answer{};  ///< total value bytes in the reply
    Slot* first{};   ///< list of the records waiting on this batch, in arrival order
    Slot** last{&first};
    Message* next{};             ///< next unsent batch
    Message* earlier_of_node{};  ///< the unsent batch to the same node before this one
    std::coroutine_handle<> transmitter{};
  };
  struct UntilSent {
    Message& message;
    bool await_ready() const noexcept { return false; }
    void await_suspend(std::coroutine_handle<> process) const { message.transmitter = process; }
    void await_resume() const noexcept {}
  };
  /// Whether the request's record may be added to this batched message.
  bool can_join_batch(const Message& batch, const ReplicaRequest& request,
                      const Durations& service_times) const;
  /// Delivers a batch to its node, runs the job and returns the reply. Sets `*created` before it
  /// first suspends.
  Process transmit_batch(Message** created);
  static void resume_waiters(Message& message);
  /// Adds the batch's log, memory and disk I/O to the job.
  void add_batch_storage_io(const Message& message, Node::Job& job);

  bool collecting_{};
  std::uint32_t max_records_{UINT32_MAX};
  Message* unsent_{};
  Message** last_unsent_{&unsent_};
  std::vector<Message*> open_batches_;  ///< by node: its latest unsent batch, or null
};

}  // namespace shardsim
