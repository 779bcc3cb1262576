#pragma once

#include <coroutine>
#include <cstdint>
#include <vector>

#include "models/store/replica_work.h"

namespace shardsim {

/// Lets the records that a request reads or writes at the same node share a message, which is one
/// job there. Between collect() and send(), each record takes a place in the message to its node:
///
///   SharedMessages::Place place = messages_.place(request, key, costs_.get);
///   if (const bool there = co_await place.job(); !there) co_return;
///   …                        // what the node does with this record; it must not wait here
///   if (const bool heard = co_await place.answer(size); !heard) co_return;
///
/// A process that has to wait before it can answer sends an answer of its own instead. What nodes
/// send on at once for the records of a message, such as a leader's entries to its followers,
/// shares messages again.
class SharedMessages final : public ReplicaWork {
  struct Message;

 public:
  using ReplicaWork::ReplicaWork;

  class Slot {
   public:
    /// Waits for the next event in the life of a message.
    struct Wait {
      Slot& slot;
      bool await_ready() const noexcept { return false; }
      void await_suspend(std::coroutine_handle<> process) const { slot.wait(process); }
      bool await_resume() const { return slot.message_->arrived; }
    };
    /// Waits until the node has done, or refused, the job; false where it will not answer.
    Wait job() { return {*this}; }
    /// Waits until the answer with `value` is back; false where it is lost.
    Wait answer(Bytes value) {
      message_->answer += value;
      return {*this};
    }
    /// How the job went, between job() and the next wait. Its times are those of the whole message.
    const Reply& reply() const { return message_->reply; }
    /// How many records the message has.
    std::uint16_t records() const { return message_->request.records; }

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

  bool collecting() const { return collecting_; }
  void collect() { collecting_ = true; }
  /// Sends all messages in which a place was taken since collect().
  void send();

  /// Takes a place for the record of `key` in the message to request.to. `cost` is that of a record
  /// that comes alone: costs_.get or costs_.put. With `replicates`, the job is one of
  /// Node::serve_beyond_queue(), and a write is over when it is in the node's log. Otherwise
  /// whoever writes sees to that, as a leader does.
  Slot reserve_slot(const ReplicaRequest& request, const Key& key, const Durations& cost,
                    bool replicates = false);

  // Compatibility aliases.
  using Place = Slot;
  Slot place(const ReplicaRequest& request, const Key& key, const Durations& cost,
             bool replicates = false) {
    return reserve_slot(request, key, cost, replicates);
  }

 private:
  struct Message {
    /// That of the first record, but for `size` and `records`, which are those of all together.
    ReplicaRequest request{};
    const Durations* cost{};
    bool replicates{};
    bool arrived{};
    Reply reply{};
    Bytes answer{};  ///< size of the values that go back
    Slot* first{};   ///< who waits, in the order in which they came
    Slot** last{&first};
    Message* next{};  ///< the next of those that are not sent yet
    std::coroutine_handle<> transmitter{};
  };
  struct UntilSent {
    Message& message;
    bool await_ready() const noexcept { return false; }
    void await_suspend(std::coroutine_handle<> process) const { message.transmitter = process; }
    void await_resume() const noexcept {}
  };
  /// Whether the record may share this message.
  static bool can_share(const Message& m, const ReplicaRequest& request, const Durations& cost);
  /// Brings a message to its node, and the answer back. It sets `made` before it first waits.
  Process transmit(Message** created);
  static void resume_waiters(Message& message);
  /// Says what the message's job needs of the node's log, memory and disk.
  void add_storage_demand(const Message& message, Node::Job& job);

  bool collecting_{};
  Message* unsent_{};
  Message** last_unsent_{&unsent_};
  std::vector<Message*>
      open_batches_;  ///< by node: the last message to it that is not sent yet, or null
};

}  // namespace shardsim
