#pragma once

#include "models/mitigations/waiter_list.h"
#include "sim/cluster/key_map.h"
#include "sim/cluster/types.h"

namespace shardsim {

/// The reads that leaders are serving. Another read of the same key waits for that one's result,
/// and takes no CPU time.
class MergedReads {
 public:
  /// It lives in the frame of the read that does the work.
  struct Read {
    NodeId node{};
    bool is_served{};  ///< valid while the waiters resume
    WaiterList waiters{};
  };

  /// Null if the node is not reading the key.
  Read* find(const Key& key, NodeId node) {
    Read* const* read = reads_.find(key);
    return read != nullptr && (*read)->node == node ? *read : nullptr;
  }
  void begin(const Key& key, NodeId node, Read& read) {
    read.node = node;
    reads_.add(key) = &read;
  }
  void end(const Key& key, Read& read, bool is_served) {
    if (find(key, read.node) == &read) reads_.erase(key);
    read.is_served = is_served;
    read.waiters.resume_all();
  }

 private:
  KeyMap<Read*> reads_;
};

}  // namespace shardsim
