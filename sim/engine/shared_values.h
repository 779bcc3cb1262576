#pragma once

#include <algorithm>
#include <cstddef>
#include <list>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

namespace shardsim {

/// Immutable values that are costly to compute, and that many runs of a process need. Each is
/// computed once, also if several threads ask for it at the same time. The least recently used
/// ones are dropped when their weights add up to more than the capacity.
template <class Value>
class SharedValues {
 public:
  using Pointer = std::shared_ptr<const Value>;
  using Weigher = std::size_t (*)(const Value&);

  /// Without `weight_of`, the capacity is a number of values.
  explicit SharedValues(std::size_t capacity, Weigher weight_of = nullptr)
      : capacity_(capacity), weight_of_(weight_of) {}

  /// `identity` must cover all inputs of `compute`, which returns a Pointer. Room for one more
  /// value is made before it is called. If it throws, the next caller computes the value again.
  template <class Compute>
  Pointer get(std::string identity, const Compute& compute) {
    const std::shared_ptr<Entry> entry = find_or_add(std::move(identity));
    const std::lock_guard computing{entry->mutex};
    if (entry->value == nullptr) {
      entry->value = compute();
      if (weight_of_ != nullptr) set_weight(*entry, weight_of_(*entry->value));
    }
    return entry->value;
  }

 private:
  struct Entry {
    std::string identity;
    std::size_t weight{1};  ///< guarded by `mutex_`
    std::mutex mutex;       ///< guards `value`
    Pointer value;
  };

  std::shared_ptr<Entry> find_or_add(std::string identity) {
    const std::lock_guard lock{mutex_};
    const auto found = std::ranges::find(entries_, identity, &Entry::identity);
    if (found != entries_.end()) {
      entries_.splice(entries_.begin(), entries_, found);
      return entries_.front();
    }
    const auto entry = std::make_shared<Entry>();
    entry->identity = std::move(identity);
    entries_.push_front(entry);
    drop_beyond_capacity();
    return entry;
  }

  void set_weight(Entry& entry, std::size_t weight) {
    const std::lock_guard lock{mutex_};
    entry.weight = std::max<std::size_t>(weight, 1);
    drop_beyond_capacity();
  }

  void drop_beyond_capacity() {
    std::size_t total = 0;
    for (const auto& entry : entries_) total += entry->weight;
    for (; total > capacity_; entries_.pop_back()) total -= entries_.back()->weight;
  }

  std::size_t capacity_;
  Weigher weight_of_;
  std::mutex mutex_;
  std::list<std::shared_ptr<Entry>> entries_;  ///< the most recently used first
};

}  // namespace shardsim
