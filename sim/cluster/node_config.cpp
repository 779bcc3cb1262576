#include "sim/cluster/node_config.h"

#include <array>

namespace shardsim {

void QueueConfig::describe(Fields& f) {
  static constexpr std::array<Option, 2> kOrders{
      {{"fifo", "first come, first served"},
       {"priority",
        "writes before reads before scans before moves of data; a full queue refuses "
        "the least urgent"}}};
  static constexpr std::array<Option, 3> kShedding{
      {{"none", "what waits is served, however late"},
       {"deadline", "what its client has given up is dropped at its turn"},
       {"codel",
        "a queue that has not been empty for codel_interval refuses what waited longer "
        "than codel_target (Maurer, Fail at Scale, 2015)"}}};
  f.choice("queue_order", order, kOrders, "Which waiting job is served next.");
  f.choice("shedding", shedding, kShedding, "What a node refuses though its queue has room.");
  f.field("codel_target", target, "Longest wait in a queue that does not get empty.",
          {Duration{1}, Duration::max()});
  f.field("codel_interval", interval, "Longest wait otherwise, and how soon a queue stands.",
          {Duration{1}, Duration::max()});
  if (shedding != Shedding::codel) {
    for (const char* name : {"codel_target", "codel_interval"}) {
      f.without_effect(name, "shedding is not \"codel\" (./shedding)");
    }
  } else if (target > interval) {
    f.objection("codel_target", "the target must not be longer than codel_interval");
  }
}

namespace {
Durations fixed_storage_time(Duration d) {
  return Durations{Distribution::constant(static_cast<double>(d.count()))};
}
constexpr Range<Duration> kNodeIntervalRange{Duration{1'000}, Duration::max()};
}  // namespace

void PausesConfig::describe(Fields& f) {
  f.optional_object(
      "pauses", on, "All servers stand still now and then, and all that is queued waits.",
      [this](Fields& pauses) {
        pauses.field("every", every, "Mean time from the beginning of one pause to the next.",
                     kNodeIntervalRange);
        pauses.field("length", length, "Of one pause.");
        if (length.mean() >= every) {
          pauses.objection("length",
                           "the node would stand still for ever; on average shorter than ./every");
        }
      });
}

StorageConfig::StorageConfig()
    : flush(fixed_storage_time(120us)), read(fixed_storage_time(100us)) {}

void StorageConfig::describe(Fields& f) {
  f.optional_object(
      "log", has_log, "Writes are acknowledged when they are on disk, many with one flush.",
      [this](Fields& log) {
        log.field("flush", flush,
                  "One flush; it takes all that wait, and the next one begins when it is over.");
        log.field("stall", stall, "Now and then the disk takes nothing for this long.");
        log.field("stall_every", stall_every, "Mean time from one stall to the next.",
                  kNodeIntervalRange);
        if (stall == Duration{0})
          log.without_effect("stall_every", "there are no stalls (./stall)");
        if (stall >= stall_every) {
          log.objection("stall", "the log would stand still for ever; shorter than ./stall_every");
        }
      });
  f.field("memory", memory,
          "For records; those that were unused for longest are on disk alone. 0: all fit.");
  f.optional_object("disk", has_disk, "Where records are read that are not in memory.",
                    [this](Fields& disk) {
                      disk.field("read", read, "One access: a record, or 128 KiB of a scan.");
                      disk.field("places", places, "Accesses at once; others wait.", {1, 65536});
                    });
  f.optional_object(
      "compaction", compacts,
      "Tables are merged in the background, on the servers that requests need.",
      [this](Fields& merges) {
        merges.field("every", merge_every, "A merge begins when so much has been written.",
                     {Bytes{1024}, Bytes{INT64_MAX}});
        merges.field("write_kib", merge_kib,
                     "Server time for each KiB that was written, over all its merges.");
      });
  f.optional_object(
      "snapshot", takes_snapshots,
      "All data is written to a file now and then, by the servers that requests need.",
      [this](Fields& snapshot) {
        snapshot.field("every", snapshot_every,
                       "From one snapshot to the next, if data has changed meanwhile.",
                       kNodeIntervalRange);
        snapshot.field("work", snapshot_work, "Server time of one snapshot.");
      });
  if (has_disk && memory.count == 0) {
    f.objection("disk",
                "all records are in memory, so nothing would ever be read from disk: say how much "
                "memory there is (./memory, such as \"64GiB\")");
  }
}

}  // namespace shardsim
