#include "sim/cluster/node_config.h"

#include <array>

#include "sim/cluster/declared_time_scales.h"

namespace shardsim {

void QueueConfig::describe(Fields& f) {
  f.role(SettingRole::design, {"queue_order", "shedding", "codel_target", "codel_interval"});
  static constexpr std::array<Option, 2> kOrders{
      {{"fifo", "first come, first served"},
       {"priority",
        "writes, then reads, then scans, then data migration; a full queue rejects the lowest "
        "priority"}}};
  static constexpr std::array<Option, 3> kShedding{
      {{"none", "every queued job is served, however late"},
       {"deadline", "jobs whose client has timed out are dropped at dequeue"},
       {"codel",
        "a queue that has not been empty for codel_interval rejects jobs that waited longer than "
        "codel_target (Maurer, Fail at Scale, 2015)"}}};
  f.choice("queue_order", order, kOrders, "Which waiting job is served next.");
  f.choice("shedding", shedding, kShedding,
           "Load shedding policy, applied before the queue is full.");
  f.field("codel_target", target, "Maximum queue wait while there is a standing queue.",
          {Duration{1}, Duration::max()});
  f.field("codel_interval", interval,
          "Maximum queue wait otherwise; a queue that stays non-empty for this long is a standing "
          "queue.",
          {Duration{1}, Duration::max()});
  if (shedding != Shedding::codel) {
    for (const char* name : {"codel_target", "codel_interval"}) {
      f.without_effect(name, "shedding is not \"codel\" (./shedding)");
    }
  } else if (target > interval) {
    f.objection("codel_target", "the target must not be longer than codel_interval");
  }
}

void ContentionConfig::describe(Fields& f) {
  f.role(SettingRole::hardware, {"contention", "lock_hold"});
  static constexpr std::array<Option, 3> kKinds{
      {{"none", "one key can use all cores of its node"},
       {"row_locks", "writes to one record take turns; the lock is held until the commit"},
       {"shard_per_core", "one core serves each partition key, from a queue of its own"}}};
  f.choice("contention", kind, kKinds,
           "What limits concurrent work on one hot key. If the config names a ./database, the "
           "default is that product's behavior.");
  f.field("lock_hold", lock_hold,
          "How long a write holds its row lock in addition to its CPU time, log flush and "
          "replication, such as for client round trips within the transaction.");
  if (kind != Contention::row_locks) {
    f.without_effect("lock_hold", "there are no row locks (./contention)");
  }
}

namespace {
Durations constant_time_distribution(Duration d) {
  return Durations{Distribution::constant(static_cast<double>(d.count()))};
}
constexpr Range<Duration> kNodeIntervalRange{Duration{1'000}, Duration::max()};
}  // namespace

void PausesConfig::describe(Fields& f) {
  f.role(SettingRole::hardware, {"pauses"});
  f.optional_object(
      "pauses", on, "Random stop-the-world pauses of all cores, as from garbage collection.",
      [this](Fields& pauses) {
        pauses.field("every", every, "Mean time from the beginning of one pause to the next.",
                     kNodeIntervalRange);
        pauses.field("length", length, "Length of one pause.");
        if (length.mean() >= every) {
          pauses.objection(
              "length",
              "the node would be paused forever; the mean length must be shorter than ./every");
        }
      });
}

StorageConfig::StorageConfig()
    : flush(constant_time_distribution(120us)), read(constant_time_distribution(100us)) {}

void StorageConfig::describe(Fields& f) {
  f.role(SettingRole::hardware, {"log", "memory", "in_memory", "disk", "compaction", "snapshot",
                                 "record_overhead", "record_layout"});
  f.optional_object(
      "log", has_log,
      "Write-ahead log with group commit: writes are acknowledged once they are flushed.",
      [this](Fields& log) {
        log.field(
            "flush", flush,
            "Duration of one flush; it covers all waiting writes, and flushes run one at a time.");
        log.field("stall", stall, "Length of an occasional stall of the log's disk.");
        log.field("stall_every", stall_every, "Mean time from one stall to the next.",
                  kNodeIntervalRange);
        if (stall == Duration{0})
          log.without_effect("stall_every", "there are no stalls (./stall)");
        if (stall >= stall_every) {
          log.objection("stall", "the log would be stalled forever; shorter than ./stall_every");
        }
      });
  f.field("memory", memory,
          "Size of the LRU record cache; evicted records are read from disk. With ./in_memory, the "
          "limit on a node's data. 0: all records fit.");
  f.plausible_from(Bytes{10'000'000});
  f.field("in_memory", is_in_memory,
          "The database keeps all data in ./memory. True if the config names Redis or memcached.");
  f.field("record_overhead", record_overhead,
          "Space that each stored record takes beside its value: its key, headers and index entry. "
          "If the config names a ./database, the default is that product's. /workload/data_size "
          "and listed shard sizes include it.",
          {Bytes{0}, Bytes{1'000'000}});
  static constexpr std::array<Option, 3> kLayouts{
      {{"exact", "no rounding"},
       {"size_classes", "up to the allocator's next size class, as in Redis"},
       {"pages", "whole rows and TOAST chunks must fit pages of 8 KiB, as in PostgreSQL"}}};
  f.choice("record_layout", record_layout, kLayouts,
           "How the space of a table's mean value is rounded up. If the config names a ./database, "
           "the default is that product's.");
  bool has_limit = false;
  f.optional_object(
      "disk", has_disk,
      "The disk, which serves cache misses. A single size, such as \"4TB\", sets its size.",
      [&](Fields& disk) {
        disk.field("size", disk_size,
                   "Space for the node's data; a design that needs more fails. 0: unlimited.");
        disk.plausible_from(Bytes{100'000'000});
        disk.field("reserve", disk_reserve,
                   "The share of ./size that stays free for compaction; it replaces a smaller "
                   "/headroom. If the config names a database, the default is that of its manual.",
                   {0, 0.9});
        disk.size_per_second(
            "write_bandwidth", write_bandwidth,
            "Bytes of replica writes and moved data that the disk stores per second; further "
            "writes wait. Deduct the log and compaction. 0: unlimited.",
            {Bytes{0}, Bytes{INT64_MAX}});
        disk.plausible_from(Bytes{100'000});
        has_limit = disk_size.count > 0 || write_bandwidth.count > 0 || disk.sets("size") ||
                    disk.sets("write_bandwidth");
        disk.field("read", read, "Latency of one disk read: a record, or 128 KiB of a scan.");
        disk.field("places", places, "Queue depth: concurrent disk reads; further reads wait.",
                   {1, 65536});
        if (memory.count > 0) return;
        for (const char* name : {"read", "places"})
          disk.without_effect(name, "all records are in memory (/cluster/node/memory)");
      });
  f.optional_object(
      "compaction", compacts, "Background compaction, which competes with requests for cores.",
      [this](Fields& merges) {
        merges.field("every", merge_every, "Bytes written that trigger a compaction.",
                     {Bytes{1024}, Bytes{INT64_MAX}});
        merges.field("write_kib", merge_kib, "Total compaction CPU time per KiB written.");
      });
  f.optional_object("snapshot", takes_snapshots,
                    "Periodic snapshots of all data, which compete with requests for cores.",
                    [this](Fields& snapshot) {
                      snapshot.field("every", snapshot_every,
                                     "Interval between snapshots, if data has changed.",
                                     kNodeIntervalRange);
                      snapshot.field("work", snapshot_work, "CPU time of one snapshot.");
                    });
  if (has_disk && memory.count == 0 && !has_limit) {
    f.objection("disk",
                "all records are in memory, so the disk would never be read; set the cache size "
                "(./memory, such as \"64GiB\")");
  }
}

void add_time_scales_of_node(const NodeConfig& node, TimeScales& scales) {
  const StorageConfig& storage = node.storage;
  scales.has_stalls = node.pauses.on || (storage.has_log && storage.stall > Duration{0}) ||
                      storage.compacts || storage.takes_snapshots;
}

}  // namespace shardsim
