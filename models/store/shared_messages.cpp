#include "models/store/shared_messages.h"

#include <algorithm>
#include <utility>

#include "sim/cluster/node_storage.h"

namespace shardsim {

void SharedMessages::Place::wait(std::coroutine_handle<> process) {
  process_ = process;
  next_ = nullptr;
  *message_->last = this;
  message_->last = &next_;
}

bool SharedMessages::fits(const Message& m, const ReplicaRequest& request, const Durations& cost) {
  return m.request.from == request.from && m.request.draws.request == request.draws.request &&
         m.request.draws.attempt == request.draws.attempt && m.cost == &cost;
}

SharedMessages::Place SharedMessages::place(const ReplicaRequest& request, const Key& key,
                                            const Durations& cost, bool replicates) {
  const std::size_t node = request.to.index();
  if (node >= to_.size()) to_.resize(node + 1);
  Message*& message = to_[node];
  if (message != nullptr && fits(*message, request, cost)) {
    message->request.size += request.size;
    message->request.records =
        static_cast<std::uint16_t>(message->request.records + request.records);
    return Place{message, key, request.size};
  }
  carry(&message);
  message->request = request;
  message->cost = &cost;
  message->replicates = replicates;
  *last_unsent_ = message;
  last_unsent_ = &message->next;
  return Place{message, key, request.size};
}

void SharedMessages::send() {
  collecting_ = false;
  Message* message = std::exchange(unsent_, nullptr);
  last_unsent_ = &unsent_;
  for (const Message* m = message; m != nullptr; m = m->next) to_[m->request.to.index()] = nullptr;
  while (message != nullptr) {
    // The message lives in the frame of its carrier, which may end when it is resumed.
    Message* const next = message->next;
    message->carrier.resume();
    message = next;
  }
}

void SharedMessages::wake(Message& message) {
  Place* place = std::exchange(message.first, nullptr);
  message.last = &message.first;
  while (place != nullptr) {
    Place* const next = place->next_;
    place->process_.resume();
    place = next;
  }
}

void SharedMessages::needs_storage(const Message& message, Node::Job& job) {
  NodeStorage& storage = *cluster_[message.request.to].storage();
  std::uint32_t accesses = 0;
  for (const Place* p = message.first; p != nullptr; p = p->next_) {
    if (message.cost == &costs_.get) {
      accesses += storage.look_up(p->record_, p->size_);
    } else if (message.replicates) {
      storage.write(job, p->record_, p->size_);
    }
  }
  job.accesses(std::min(accesses, Node::Job::kMostAccesses));
}

Process SharedMessages::carry(Message** made) {
  Message message;
  *made = &message;
  co_await UntilSent{message};
  const ReplicaRequest& request = message.request;
  const bool writes = message.cost == &costs_.put;
  std::uint64_t back{};
  Network::Message hop = send_question(request, writes ? kHeader + request.size : kHeader, back);
  if (const bool there = co_await hop; !there) co_return wake(message);
  Node& node = cluster_[request.to];
  node.count_request();
  const Duration demand = work(*message.cost, request) +
                          (writes ? costs_.writing(request.size) : costs_.reading(request.size));
  Node::Job job = message.replicates ? node.serve_beyond_queue(demand, &request.context)
                                     : node.serve(demand, &request.context);
  if (stores_) [[unlikely]]
    needs_storage(message, job);
  co_await job;
  message.arrived = !job.silent();
  message.reply = reply_of(job);
  collect();
  wake(message);
  send();
  if (message.first == nullptr) co_return;
  hop = network_.send(request.to, request.from, kHeader + message.answer, back, &request.context);
  message.arrived = co_await hop;
  wake(message);
}

}  // namespace shardsim
