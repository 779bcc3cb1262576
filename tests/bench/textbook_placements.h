#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "models/placement/ketama.h"
#include "models/placement/maglev.h"
#include "sim/cluster/types.h"
#include "sim/engine/random.h"

/// Simple placement implementations, as baselines for the lookup speed of models/placement. Nodes
/// have equal weights, and replicas go to distinct racks, of which there are enough. Node ids and
/// racks may be arbitrary, so an algorithm that numbers nodes from 0 looks them up in a list.
namespace shardsim::textbook {

inline constexpr std::uint32_t kRacks = 12;
using Point = std::pair<std::uint64_t, std::uint32_t>;  ///< ring position, node

struct NodeAndRack {
  NodeId node{};
  std::uint32_t rack{};
};

struct Cluster {
  std::uint32_t nodes{};  ///< number of nodes, including those that left
  std::size_t copies{1};
  std::vector<std::uint32_t> gone{};  ///< nodes that left, in this order
  std::size_t parts{};                ///< number of virtual nodes, slots or partitions
};

/// Takes the first nodes in distinct racks from an endless sequence of node indices.
class DistinctRackChooser {
 public:
  explicit DistinctRackChooser(const Cluster& c) : copies_(c.copies) {
    for (std::uint32_t i = 0; i < c.nodes; ++i) list_.push_back({NodeId{i}, i % kRacks});
  }
  template <class Next>
  ReplicaSet choose(const Next& next) const {
    ReplicaSet found;
    std::array<std::uint32_t, kMaxReplicas> racks;
    while (found.size() < copies_) {
      const NodeAndRack& at = list_[next()];
      bool taken = false;
      for (std::size_t i = 0; i < found.size(); ++i) taken |= racks[i] == at.rack;
      if (taken) continue;
      racks[found.size()] = at.rack;
      found.push_back(at.node);
    }
    return found;
  }
  std::size_t bytes() const { return list_.size() * sizeof(NodeAndRack); }

 private:
  std::size_t copies_;
  std::vector<NodeAndRack> list_;
};

inline std::uint64_t mixed(std::uint64_t z) {
  z = (z ^ (z >> 33)) * 0xff51afd7ed558ccdu;
  z = (z ^ (z >> 33)) * 0xc4ceb9fe1a85ec53u;
  return z ^ (z >> 33);
}

/// Chooses replicas by rehashing: the first attempt uses the key's hash, each later one a new hash.
template <class NodeOf>
ReplicaSet choose_by_rehashing(const DistinctRackChooser& racks, std::uint64_t hash,
                               const NodeOf& node_of) {
  std::uint64_t attempt = 0;
  return racks.choose([&] {
    const std::uint64_t h = attempt == 0 ? hash : mixed(hash + 0x9e3779b97f4a7c15u * attempt);
    ++attempt;
    return node_of(h);
  });
}

class Modulo {
 public:
  explicit Modulo(const Cluster& c) : racks_(c), nodes_(c.nodes) {}
  ReplicaSet locate(const Key& key) const {
    std::uint64_t at = key.hash % nodes_;
    return racks_.choose([&] { return static_cast<std::uint32_t>(at++ % nodes_); });
  }
  std::size_t bytes() const { return racks_.bytes(); }

 private:
  DistinctRackChooser racks_;
  std::uint64_t nodes_;
};

/// Jump consistent hashing, as in Figure 1 of the paper.
inline std::uint32_t jump(std::uint64_t key, std::uint32_t buckets) {
  std::int64_t b = -1;
  std::int64_t j = 0;
  while (j < static_cast<std::int64_t>(buckets)) {
    b = j;
    key = key * 2862933555777941757u + 1;
    j = static_cast<std::int64_t>(
        static_cast<double>(b + 1) *
        (static_cast<double>(std::int64_t{1} << 31) / static_cast<double>((key >> 33) + 1)));
  }
  return static_cast<std::uint32_t>(b);
}

class Jump {
 public:
  explicit Jump(const Cluster& c) : racks_(c), nodes_(c.nodes) {}
  ReplicaSet locate(const Key& key) const {
    return choose_by_rehashing(racks_, key.hash, [&](std::uint64_t h) { return jump(h, nodes_); });
  }
  std::size_t bytes() const { return racks_.bytes(); }

 private:
  DistinctRackChooser racks_;
  std::uint32_t nodes_;
};

/// For each replica, scans all nodes for the highest score in a rack that has no replica yet.
class Rendezvous {
 public:
  explicit Rendezvous(const Cluster& c) : copies_(c.copies) {
    for (std::uint32_t i = 0; i < c.nodes; ++i) list_.push_back({NodeId{i}, i % kRacks});
  }
  ReplicaSet locate(const Key& key) const {
    ReplicaSet found;
    std::array<std::uint32_t, kMaxReplicas> racks;
    while (found.size() < copies_) {
      std::uint64_t max_draw = 0;
      const NodeAndRack* best = nullptr;
      for (const NodeAndRack& own : list_) {
        const std::uint64_t draw = mixed(key.hash ^ (own.node.value + 1) * 0x9e3779b97f4a7c15u);
        if (draw <= max_draw) continue;
        bool taken = false;
        for (std::size_t i = 0; i < found.size(); ++i) taken |= racks[i] == own.rack;
        if (taken) continue;
        max_draw = draw;
        best = &own;
      }
      racks[found.size()] = best->rack;
      found.push_back(best->node);
    }
    return found;
  }
  std::size_t bytes() const { return list_.size() * sizeof(NodeAndRack); }

 private:
  std::size_t copies_;
  std::vector<NodeAndRack> list_;
};

/// AnchorHash with the paper's arrays A, K, L and W, and twice as many buckets as nodes.
class Anchor {
 public:
  explicit Anchor(const Cluster& c) : racks_(c), working_(2 * c.nodes) {
    for (auto* v : {&k_, &l_, &w_}) {
      v->resize(working_);
      for (std::uint32_t b = 0; b < v->size(); ++b) (*v)[b] = b;
    }
    a_.assign(working_, 0);
    for (std::uint32_t b = 2 * c.nodes; b-- > c.nodes;) remove(b);
    for (const std::uint32_t b : c.gone) remove(b);
  }
  ReplicaSet locate(const Key& key) const {
    return choose_by_rehashing(racks_, key.hash, [&](std::uint64_t h) { return find(h); });
  }
  std::size_t bytes() const { return racks_.bytes() + 4 * a_.size() * sizeof(std::uint32_t); }

 private:
  std::uint32_t find(std::uint64_t hash) const {
    auto b = static_cast<std::uint32_t>(hash % a_.size());
    while (a_[b] > 0) {
      auto h = static_cast<std::uint32_t>(mixed(hash ^ (b + 1) * 0x9e3779b97f4a7c15u) % a_[b]);
      while (a_[h] >= a_[b]) h = k_[h];
      b = h;
    }
    return b;
  }
  void remove(std::uint32_t b) {
    const std::uint32_t n = --working_;
    a_[b] = n;
    w_[l_[b]] = w_[n];
    l_[w_[n]] = l_[b];
    k_[b] = w_[n];
  }

  DistinctRackChooser racks_;
  std::uint32_t working_;
  std::vector<std::uint32_t> a_, k_, l_, w_;
};

/// DxHash: rehashes until it hits a live bucket in a bitmap whose size is a power of two.
class Dx {
 public:
  explicit Dx(const Cluster& c)
      : racks_(c), alive_(std::bit_ceil(std::size_t{2} * c.nodes), false) {
    for (std::uint32_t b = 0; b < c.nodes; ++b) alive_[b] = true;
    for (const std::uint32_t b : c.gone) alive_[b] = false;
  }
  ReplicaSet locate(const Key& key) const {
    return choose_by_rehashing(racks_, key.hash, [&](std::uint64_t h) {
      while (!alive_[h % alive_.size()]) h = mixed(h);
      return static_cast<std::uint32_t>(h % alive_.size());
    });
  }
  std::size_t bytes() const { return racks_.bytes() + alive_.size() / 8; }

 private:
  DistinctRackChooser racks_;
  std::vector<bool> alive_;
};

/// MementoHash: jump hash plus a hash map of the removed buckets.
class Memento {
 public:
  explicit Memento(const Cluster& c) : racks_(c), size_(c.nodes) {
    for (const std::uint32_t b : c.gone) {
      const auto working = size_ - static_cast<std::uint32_t>(left_.size());
      left_[b] = working - 1;
    }
  }
  ReplicaSet locate(const Key& key) const {
    return choose_by_rehashing(racks_, key.hash, [&](std::uint64_t h) { return find(h); });
  }
  std::size_t bytes() const {
    return racks_.bytes() + left_.bucket_count() * sizeof(void*) + left_.size() * 3 * sizeof(void*);
  }

 private:
  std::uint32_t find(std::uint64_t hash) const {
    std::uint32_t b = jump(hash, size_);
    for (auto at = left_.find(b); at != left_.end(); at = left_.find(b)) {
      const std::uint32_t left = at->second;
      auto next = static_cast<std::uint32_t>(mixed(hash ^ (b + 1) * 0x9e3779b97f4a7c15u) % left);
      for (auto other = left_.find(next); other != left_.end() && other->second >= left;
           other = left_.find(next)) {
        next = other->second;
      }
      b = next;
    }
    return b;
  }

  DistinctRackChooser racks_;
  std::uint32_t size_;
  std::unordered_map<std::uint32_t, std::uint32_t> left_;
};

inline std::vector<Point> random_points(std::uint32_t nodes, std::uint64_t per_node) {
  const RandomStream stream{1, Purpose::placement};
  std::vector<Point> points;
  for (std::uint32_t node = 0; node < nodes; ++node) {
    for (std::uint64_t i = 0; i < per_node; ++i) {
      points.emplace_back(stream.bits({.request = i, .entity = node}).a, node);
    }
  }
  std::ranges::sort(points);
  return points;
}

/// A consistent-hash ring: binary search, then a clockwise walk over the sorted points.
class Ring {
 public:
  explicit Ring(const Cluster& c) : Ring(random_points(c.nodes, c.parts), c) {}
  ReplicaSet locate(const Key& key) const {
    auto at = std::lower_bound(points_.begin(), points_.end(), Point{key.hash, 0});
    return racks_.choose([&] {
      if (at == points_.end()) at = points_.begin();
      return (at++)->second;
    });
  }
  std::size_t bytes() const { return racks_.bytes() + points_.size() * sizeof(Point); }

 protected:
  Ring(std::vector<Point> points, const Cluster& c) : points_(std::move(points)), racks_(c) {}

 private:
  std::vector<Point> points_;
  DistinctRackChooser racks_;
};

class Ketama : public Ring {
 public:
  explicit Ketama(const Cluster& c) : Ring(points(c.nodes), c) {}

 private:
  static std::vector<Point> points(std::uint32_t nodes) {
    std::vector<KetamaServer> servers;
    for (std::uint32_t i = 1; i <= nodes; ++i) servers.push_back({"server" + std::to_string(i), 1});
    std::vector<Point> points;
    for (const KetamaPoint& p : ketama_ring(servers)) {
      points.emplace_back(std::uint64_t{p.place} << 32 | UINT32_MAX, p.server);
    }
    return points;
  }
};

/// One binary search per probe; replicas are the successors nearest to any probe, in order.
class MultiProbe {
 public:
  explicit MultiProbe(const Cluster& c) : racks_(c), points_(random_points(c.nodes, 1)) {}
  ReplicaSet locate(const Key& key) const {
    const std::uint64_t hash = key.hash;
    struct Probe {
      std::uint64_t place;
      std::vector<Point>::const_iterator at;
    };
    const std::uint64_t step = (hash ^ (hash >> 31)) * 0xbf58476d1ce4e5b9u;
    std::array<Probe, 21> probes;
    for (std::uint64_t i = 0; i < probes.size(); ++i) {
      const std::uint64_t place = hash + i * step;
      probes[i] = {place, std::lower_bound(points_.begin(), points_.end(), Point{place, 0})};
    }
    return racks_.choose([&] {
      Probe* best = nullptr;
      for (Probe& p : probes) {
        if (p.at == points_.end()) p.at = points_.begin();
        if (best == nullptr || p.at->first - p.place < best->at->first - best->place) best = &p;
      }
      return (best->at++)->second;
    });
  }
  std::size_t bytes() const { return racks_.bytes() + points_.size() * sizeof(Point); }

 private:
  DistinctRackChooser racks_;
  std::vector<Point> points_;
};

/// Maglev's lookup table; further replicas come from the following slots.
class Maglev {
 public:
  explicit Maglev(const Cluster& c) : racks_(c) {
    const RandomStream stream{1, Purpose::placement};
    std::vector<MaglevBackend> backends;
    for (std::uint32_t i = 0; i < c.nodes; ++i) {
      const RandomBits bits = stream.bits({.entity = i});
      backends.push_back({.offset = static_cast<std::uint32_t>(bits.a % c.parts),
                          .skip = static_cast<std::uint32_t>(bits.b % (c.parts - 1) + 1)});
    }
    table_ = maglev_table(static_cast<std::uint32_t>(c.parts), backends);
  }
  ReplicaSet locate(const Key& key) const {
    std::size_t at = key.hash % table_.size();
    return racks_.choose([&] { return table_[at++ % table_.size()]; });
  }
  std::size_t bytes() const { return racks_.bytes() + table_.size() * sizeof(std::uint32_t); }

 private:
  DistinctRackChooser racks_;
  std::vector<std::uint32_t> table_;
};

/// CRUSH straw2: the node with the longest straw wins. With several replicas, chooseleaf: pick a
/// rack (retrying if it is already used), then a node in that rack.
class Straw2 {
 public:
  explicit Straw2(const Cluster& c) : racks_(c), by_rack_(c.copies > 1 ? kRacks : 1) {
    for (std::uint32_t i = 0; i < c.nodes; ++i) by_rack_[i % by_rack_.size()].push_back(i);
  }
  ReplicaSet locate(const Key& key) const {
    std::uint64_t attempt = 0;
    return racks_.choose([&] {
      const std::uint64_t x = key.hash + 0x9e3779b97f4a7c15u * attempt++;
      const std::size_t rack = longest(by_rack_.size(), [&](std::size_t i) {
        return by_rack_[i].empty() ? -INFINITY
                                   : straw(x, i, static_cast<double>(by_rack_[i].size()));
      });
      const auto& own = by_rack_[rack];
      return own[longest(own.size(), [&](std::size_t i) { return straw(x, kRacks + own[i], 1); })];
    });
  }
  std::size_t bytes() const {
    std::size_t all = racks_.bytes();
    for (const auto& rack : by_rack_) all += rack.size() * sizeof(std::uint32_t);
    return all;
  }

 private:
  template <class Length>
  static std::size_t longest(std::size_t count, const Length& length) {
    std::size_t best = 0;
    double max_length = length(0);
    for (std::size_t i = 1; i < count; ++i) {
      const double own = length(i);
      if (own <= max_length) continue;
      max_length = own;
      best = i;
    }
    return best;
  }
  static double straw(std::uint64_t x, std::uint64_t item, double weight) {
    return std::log(uniform_unit_interval(mixed(x ^ (item + 1) * 0x9e3779b97f4a7c15u))) / weight;
  }
  DistinctRackChooser racks_;
  std::vector<std::vector<std::uint32_t>> by_rack_;
};

/// A table of replicas per slot or partition; the baseline for slots, directory and bounded_load.
class Slots {
 public:
  explicit Slots(const Cluster& c) : slots_(c.parts) {
    const RandomStream stream{1, Purpose::placement};
    const DistinctRackChooser racks{c};
    for (std::size_t slot = 0; slot < slots_.size(); ++slot) {
      std::uint64_t draw = 0;
      const ReplicaSet chosen = racks.choose([&] {
        return static_cast<std::uint32_t>(uniform_int_below(
            stream.bits({.request = draw++, .entity = static_cast<std::uint32_t>(slot)}).a,
            c.nodes));
      });
      for (const NodeId n : chosen) slots_[slot].push_back(n.value);
    }
  }
  ReplicaSet locate(const Key& key) const { return of_slot(key.hash % slots_.size()); }
  std::size_t bytes() const {
    return slots_.size() * (sizeof slots_[0] + slots_[0].size() * sizeof(std::uint32_t));
  }

 protected:
  ReplicaSet of_slot(std::size_t slot) const {
    ReplicaSet replicas;
    for (const std::uint32_t node : slots_[slot]) replicas.push_back(NodeId{node});
    return replicas;
  }

 private:
  std::vector<std::vector<std::uint32_t>> slots_;
};

/// Binary search over the range boundaries.
class Range : public Slots {
 public:
  explicit Range(const Cluster& c) : Slots(c) {
    for (std::size_t i = 1; i < c.parts; ++i) {
      ends_.push_back(static_cast<std::uint64_t>(static_cast<double>(i) * 0x1p64 /
                                                 static_cast<double>(c.parts)));
    }
  }
  ReplicaSet locate(const Key& key) const {
    const auto at = std::upper_bound(ends_.begin(), ends_.end(), key.position);
    return of_slot(static_cast<std::size_t>(at - ends_.begin()));
  }
  std::size_t bytes() const { return Slots::bytes() + ends_.size() * sizeof(std::uint64_t); }

 private:
  std::vector<std::uint64_t> ends_;
};

}  // namespace shardsim::textbook
