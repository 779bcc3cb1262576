#pragma once

#include <coroutine>
#include <cstdint>
#include <memory>
#include <vector>

#include "sim/cluster/attempt.h"
#include "sim/cluster/counters.h"
#include "sim/cluster/network_faults.h"
#include "sim/cluster/node.h"
#include "sim/cluster/topology.h"
#include "sim/engine/random.h"
#include "sim/engine/simulation.h"

namespace shardsim {

class SpanLog;
class WaitLog;

/// The cluster's nodes, held by pointer so that their addresses stay stable when nodes join.
using Nodes = std::vector<std::unique_ptr<Node>>;

/// The node or router with this id. `routers` may be null if there are none.
inline Node& node_or_router(const Nodes& nodes, const Nodes* routers, NodeId id) {
  if (is_data_node(id)) [[likely]]
    return *nodes[id.index()];
  return *(*routers)[id.value - kFirstRouterId];
}
/// The node, router or cache with this id.
inline Node& machine_with_id(const Nodes& nodes, const Nodes* routers, const Nodes* caches,
                             NodeId id) {
  if (is_data_node(id)) [[likely]]
    return *nodes[id.index()];
  return is_cache(id) ? *(*caches)[id.value - kFirstCacheId] : node_or_router(nodes, routers, id);
}

struct NetworkCounters {
  std::uint64_t messages{};
  std::int64_t bytes{};
  std::uint64_t cross_zone_messages{};
  std::int64_t cross_zone_bytes{};
  std::uint64_t cross_region_messages{};
  std::int64_t cross_region_bytes{};
  std::uint64_t lost_messages{};
};

/// Carries messages between nodes, and between clients and nodes. A message leaves through the
/// sender's interface, travels for the topology's latency plus jitter, and enters through the
/// receiver's interface. Sending and receiving overlap (cut-through), so transmission time counts
/// once. Each interface is a FIFO queue. Client interfaces have the nodes' bandwidth but never
/// queue.
class Network {
 public:
  Network(Simulation& simulation, const Topology& topology, const NetworkConfig& config,
          Nodes& nodes)
      : simulation_(simulation),
        topology_(topology),
        jitter_(config.jitter),
        bandwidth_(config.bandwidth),
        faults_(config.loss),
        fast_path_(config.loss == 0 && simulation.history() == nullptr),
        nodes_(nodes) {}

  /// Whether a message is lost and whether it is traced; decided at send time.
  struct Fate {
    bool lost{};
    std::uint32_t span{};  ///< the message's number in the SpanLog; 0: it is not traced
  };

  /// An in-flight message. `co_await` yields true on arrival, and false if the message was lost or
  /// the receiver is down. A real sender cannot observe that, so on false the awaiting process must
  /// end without replying.
  ///
  /// A message costs one event; two where it is long or the receiver's interface is busy.
  ///
  /// A process that sends several messages, one after the other, should reuse one variable, which
  /// keeps its frame small.
  class [[nodiscard("a message is sent only when it is awaited")]] Message : ChainedAction {
   public:
    bool await_ready() const noexcept { return lost_ || local_; }
    void await_suspend(std::coroutine_handle<> awaiting) {
      process = awaiting;
      run = &Message::arrive;
      node().simulation().schedule(transmission_ > kShort ? begun_ : begun_ + transmission_, *this);
    }
    /// The receiver will wake `waiter`, so its frame is prefetched while the message arrives.
    void prefetch_on_arrival(const ChainedAction* waiter) { next = waiter; }
    bool await_resume() const {
      if (span_ != 0) [[unlikely]]
        trace_arrival();
      return !lost_;
    }

   private:
    friend class Network;
    // A short message has one event, at its end. So it may queue behind a message that began to
    // arrive after it did. That delays it by one transmission, which is no more than jitter.
    static constexpr Duration kShort{10'000};

    Message(Node& node, bool to_client, Duration transmission, Time begun, Fate fate, bool local,
            WaitTicket waits)
        : ChainedAction{{.subject = &node}},
          transmission_(transmission),
          begun_(begun),
          to_client_(to_client),
          lost_(fate.lost),
          local_(local),
          span_(fate.span),
          waits_(waits) {}
    static void arrive(Action& self) {
      auto& m = static_cast<Message&>(self);
      if (!m.to_client_) {
        if (!m.node().is_up()) [[unlikely]] {
          if (m.hold_or_lose(&Message::arrive_after_pause)) return;
        } else {
          const Time passed = m.node().occupy_inbound_interface(m.begun_, m.transmission_);
          if (passed > m.node().simulation().now()) {
            return m.wait_for_inbound_interface(passed);
          }
        }
      }
      m.process.resume();
    }
    static void resume(Action& self) {
      auto& m = static_cast<Message&>(self);
      if (!m.node().is_up()) [[unlikely]] {
        if (m.hold_or_lose(&Message::resume_after_pause)) return;
      }
      m.process.resume();
    }
    void wait_for_inbound_interface(Time passed);
    /// Handles a receiver that is not up. Returns true if it is paused and holds the message.
    bool hold_or_lose(void (*after_pause)(Action&));
    static void arrive_after_pause(Action& self);
    static void resume_after_pause(Action& self);
    void record_pause() const;
    void trace_arrival() const;

    /// The receiver; for a message to a client, the sender.
    Node& node() const { return *static_cast<Node*>(subject); }

    Duration transmission_;
    Time begun_;  ///< when the first bit of the message reaches the receiver
    bool to_client_;
    bool lost_;
    bool local_;
    std::uint32_t span_;
    WaitTicket waits_;
  };

  /// Sends a message. `random_bits` determines its jitter and whether it is lost. A message from a
  /// node to itself arrives immediately and is not counted. `context` is the attempt's, as for
  /// Node::serve(); null for background work.
  Message send(NodeId from, NodeId to, Bytes size, std::uint64_t random_bits,
               const JobContext* context = nullptr) {
    const Address source = address_of(from);
    const Address target = address_of(to);
    Node& sender = *source.node;
    Node& receiver = *target.node;
    if (from == to) return {receiver, false, Duration{0}, simulation_.now(), {}, true, {}};
    const Duration span = transmission_time(size, bandwidth_);
    const Time begun = sender.occupy_outbound_interface(span) - span;
    sender.count_sent_message(size);
    count_message(source.zone, target.zone, size);
    const Fate fate = leaves_uneventfully(begun + span)
                          ? Fate{}
                          : decide_fate_at_sender(sender, NetworkEndpoint{receiver}, size,
                                                  begun + span, random_bits, context);
    return make_message(receiver, false, span, begun, topology_.latency(source.rack, target.rack),
                        random_bits, fate, context);
  }
  Message send(ZoneId client_zone, NodeId to, Bytes size, std::uint64_t random_bits,
               const JobContext* context = nullptr) {
    const Address target = address_of(to);
    count_message(client_zone, target.zone, size);
    const Fate fate =
        fast_path_ ? Fate{}
                   : decide_loss_and_tracing(NetworkEndpoint{client_zone},
                                             NetworkEndpoint{*target.node}, random_bits, context);
    return make_message(*target.node, false, transmission_time(size, bandwidth_), simulation_.now(),
                        topology_.latency(client_zone, target.rack), random_bits, fate, context);
  }
  Message send(NodeId from, ZoneId client_zone, Bytes size, std::uint64_t random_bits,
               const JobContext* context = nullptr) {
    Node& sender = machine_with_id(nodes_, routers_, caches_, from);
    const Time sent = sender.occupy_outbound_interface(transmission_time(size, bandwidth_));
    sender.count_sent_message(size);
    count_message(sender.setup().zone, client_zone, size);
    const Fate fate = leaves_uneventfully(sent)
                          ? Fate{}
                          : decide_fate_at_sender(sender, NetworkEndpoint{client_zone}, size, sent,
                                                  random_bits, context);
    return make_message(sender, true, Duration{0}, sent,
                        topology_.latency(client_zone, sender.setup().rack), random_bits, fate,
                        nullptr);
  }

  /// Lets routers or caches send and receive messages. The list must outlive the network's use.
  void connect_routers(const Nodes& routers) { routers_ = &routers; }
  void connect_caches(const Nodes& caches) { caches_ = &caches; }

  /// Reports lost messages to `waits`. The nodes report the waits at their interfaces.
  void attach(WaitLog& waits) { waits_ = &waits; }
  /// Reports the messages of traced requests to `spans` from now on.
  void enable_tracing(SpanLog& spans) {
    spans_ = &spans;
    fast_path_ = false;
  }

  const NetworkCounters& counters() const { return counters_; }
  NetworkCounters& counters() { return counters_; }

  const NetworkFaults& faults() const { return faults_; }
  /// Whether a network partition or node isolation is active.
  bool has_partition() const { return cut_; }
  /// Changes the faults of the network. A message is subject to the faults at the time when it is
  /// sent.
  template <class Change>
  void change_faults(const Change& edit_network_faults) {
    edit_network_faults(faults_);
    fast_path_ =
        !faults_.can_lose_messages() && spans_ == nullptr && simulation_.history() == nullptr;
    cut_ = faults_.has_partition();
  }

 private:
  /// A node's location, kept apart so that sending to the node causes no cache miss on it.
  struct Address {
    Node* node{};
    RackId rack{};
    ZoneId zone{};
  };
  Address address_of(NodeId id) {
    if (id.index() < addresses_.size()) [[likely]]
      return addresses_[id.index()];
    return address_of_router_or_new_node(id);
  }
  Address address_of_router_or_new_node(NodeId id);
  /// Whether a message whose last bit leaves the sender at `sent` needs no loss draw or report.
  bool leaves_uneventfully(Time sent) const {
    return fast_path_ && sent - simulation_.now() <= Message::kShort;
  }
  Fate decide_fate_at_sender(Node& sender, const NetworkEndpoint& to, Bytes size, Time sent,
                             std::uint64_t random_bits, const JobContext* context);
  Message make_message(Node& node, bool to_client, Duration transmission_time,
                       Time transmission_start, Duration latency, std::uint64_t random_bits,
                       Fate fate, const JobContext* context) {
    return {node,
            to_client,
            transmission_time,
            transmission_start + latency + jitter_.draw(random_bits),
            fate,
            false,
            wait_ticket_of(context)};
  }
  Fate decide_loss_and_tracing(const NetworkEndpoint& from, const NetworkEndpoint& to,
                               std::uint64_t random_bits, const JobContext* context);
  /// Decides whether a message is lost, at random or to a network partition, and counts the loss.
  bool drops_message(const NetworkEndpoint& from, const NetworkEndpoint& to,
                     std::uint64_t random_bits);
  void count_message(ZoneId from, ZoneId to, Bytes size) {
    ++counters_.messages;
    counters_.bytes += size.count;
    if (from == to) return;
    ++counters_.cross_zone_messages;
    counters_.cross_zone_bytes += size.count;
    if (topology_.in_same_region(from, to)) return;
    ++counters_.cross_region_messages;
    counters_.cross_region_bytes += size.count;
  }

  Simulation& simulation_;
  const Topology& topology_;
  Durations jitter_;
  Bandwidth bandwidth_;
  NetworkFaults faults_;
  bool fast_path_;  ///< true without message loss, tracing and a RunHistory
  bool cut_{};
  Nodes& nodes_;
  std::vector<Address> addresses_;  ///< of the first nodes
  const Nodes* routers_{};
  NetworkCounters counters_{};
  SpanLog* spans_{};
  WaitLog* waits_{};
  const Nodes* caches_{};
};

}  // namespace shardsim
