#include "models/store/replication/shared_messages.h"

#include <utility>

#include "sim/cluster/node_storage.h"

namespace shardsim {

void SharedMessages::Slot::wait(std::coroutine_handle<> process) {
  process_ = process;
  next_ = nullptr;
  *message_->last = this;
  message_->last = &next_;
}

bool SharedMessages::can_join_batch(const Message& batch, const ReplicaRequest& request,
                                    const Durations& service_times) const {
  return batch.request.from == request.from &&
         batch.request.draws.request == request.draws.request &&
         batch.request.draws.attempt == request.draws.attempt && batch.cost == &service_times &&
         batch.request.records + request.records <= max_records_;
}

SharedMessages::Slot SharedMessages::reserve_batch_slot(const ReplicaRequest& request,
                                                        const Key& key,
                                                        const Durations& service_times,
                                                        bool replicates) {
  const std::size_t node = request.to.index();
  if (node >= open_batches_.size()) open_batches_.resize(node + 1);
  Message* message = open_batches_[node];
  std::uint16_t core = Node::Job::kAnyCore;
  PartitionId partition{};
  if (has_shard_per_core_ || shards_.has_subrequest_per_partition()) [[unlikely]] {
    if (has_shard_per_core_) core = shards_.core_of(request.to, key);
    if (shards_.has_subrequest_per_partition()) partition = shards_.route(key).partition;
    while (message != nullptr && !(message->core == core && message->partition == partition &&
                                   can_join_batch(*message, request, service_times)))
      message = message->earlier_of_node;
  }
  if (message != nullptr && can_join_batch(*message, request, service_times)) {
    message->request.size += request.size;
    message->request.records += request.records;
    return Slot{message, key, request.size};
  }
  transmit_batch(&message);
  message->request = request;
  message->cost = &service_times;
  message->replicates = replicates;
  message->core = core;
  message->partition = partition;
  message->earlier_of_node = std::exchange(open_batches_[node], message);
  *last_unsent_ = message;
  last_unsent_ = &message->next;
  return Slot{message, key, request.size};
}

std::size_t SharedMessages::unsent_message_count() const {
  std::size_t count = 0;
  for (const Message* m = unsent_; m != nullptr; m = m->next) ++count;
  return count;
}

void SharedMessages::send_batches() {
  collecting_ = false;
  Message* message = std::exchange(unsent_, nullptr);
  last_unsent_ = &unsent_;
  for (const Message* m = message; m != nullptr; m = m->next)
    open_batches_[m->request.to.index()] = nullptr;
  while (message != nullptr) {
    // The message lives in its transmit_batch() frame, which may be destroyed on resume.
    Message* const next = message->next;
    message->transmitter.resume();
    message = next;
  }
}

void SharedMessages::resume_waiters(Message& message) {
  Slot* slot = std::exchange(message.first, nullptr);
  message.last = &message.first;
  while (slot != nullptr) {
    Slot* const next = slot->next_;
    slot->process_.resume();
    slot = next;
  }
}

void SharedMessages::add_batch_storage_io(const Message& message, Node::Job& job) {
  NodeStorage& storage = *cluster_[message.request.to].storage();
  std::uint64_t accesses = 0;
  for (const Slot* p = message.first; p != nullptr; p = p->next_) {
    if (message.cost == &costs_.get) {
      accesses +=
          storage.look_up_and_count_disk_reads(p->record_, p->size_, {}, job.reads_recent_data());
    } else if (message.replicates) {
      storage.write(job, p->record_, p->size_);
    }
  }
  job.set_disk_reads(accesses);
}

Process SharedMessages::transmit_batch(Message** created) {
  Message message;
  *created = &message;
  co_await UntilSent{message};
  const ReplicaRequest& request = message.request;
  const bool writes = message.cost == &costs_.put;
  std::uint64_t back{};
  Network::Message hop = send_request(request, writes ? kHeader + request.size : kHeader, back);
  if (const bool there = co_await hop; !there) co_return resume_waiters(message);
  Node& node = cluster_[request.to];
  cluster_.count_request(request.to, request.context.origin);
  const Duration demand =
      draw_service_time(*message.cost, request) +
      (writes ? charge(request, ServiceCost::write_kib, costs_.write_time_for_size(request.size))
              : charge(request, ServiceCost::read_kib, costs_.read_time_for_size(request.size)));
  Node::Job job = message.replicates ? node.serve_ignoring_queue_limit(demand, &request.context)
                                     : node.serve(demand, &request.context);
  job.pin_to_core(message.core);
  if (message.replicates) node.count_written(request.size);
  if (stores_) [[unlikely]]
    add_batch_storage_io(message, job);
  co_await job;
  message.arrived = !job.sends_no_reply();
  message.reply = reply_of(job);
  begin_batch();
  resume_waiters(message);
  send_batches();
  if (message.first == nullptr) co_return;
  hop = network_.send(request.to, request.from, kHeader + message.answer, back, &request.context);
  message.arrived = co_await hop;
  resume_waiters(message);
}

}  // namespace shardsim
