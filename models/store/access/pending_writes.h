#pragma once

#include "sim/cluster/key_map.h"
#include "sim/engine/units.h"

namespace shardsim {

/// The writes that clients have seen acknowledged, but that an outbox has yet to bring to an index.
/// Each partition key has a list of them, oldest first.
class PendingWrites {
 public:
  /// Its owner keeps it in place from add() to remove().
  struct Entry {
    Key partition_key{};
    Key record{};
    Time acknowledged{};
    Entry* older{};
    Entry* newer{};
  };

  bool empty() const { return lists_.size() == 0; }

  void add(Entry& entry) {
    List& list = lists_.add(entry.partition_key);
    entry.older = list.newest;
    (list.newest == nullptr ? list.oldest : list.newest->newer) = &entry;
    list.newest = &entry;
  }

  void remove(const Entry& entry) {
    List& list = *lists_.find(entry.partition_key);
    (entry.older == nullptr ? list.oldest : entry.older->newer) = entry.newer;
    (entry.newer == nullptr ? list.newest : entry.newer->older) = entry.older;
    if (list.oldest == nullptr) lists_.erase(entry.partition_key);
  }

  /// The oldest write under a partition key, or of its `record` if that is given; null without any.
  const Entry* oldest(const Key& partition_key, const Key* record) const {
    const List* list = lists_.find(partition_key);
    const Entry* entry = list == nullptr ? nullptr : list->oldest;
    while (entry != nullptr && record != nullptr && entry->record.hash != record->hash)
      entry = entry->newer;
    return entry;
  }

 private:
  struct List {
    Entry* oldest{};
    Entry* newest{};
  };
  KeyMap<List> lists_;
};

}  // namespace shardsim
