#pragma once

namespace shardsim {

/// What the settings promise about reads, whatever a run has seen. An optional part of a
/// SystemModel; see system_parts.h. The defaults promise nothing.
class ReadGuarantees {
 public:
  virtual ~ReadGuarantees() = default;
  /// Whether a cache or coalescer may answer reads, on machines of its own or on the nodes.
  virtual bool may_cache_reads() const { return true; }
  virtual bool has_node_caches() const { return false; }
  /// Whether every read returns all writes that clients had seen acknowledged before it began.
  virtual bool guarantees_fresh_reads() const { return false; }
};

}  // namespace shardsim
