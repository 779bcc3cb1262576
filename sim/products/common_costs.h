#pragma once

#include <string_view>

#include "sim/products/databases.h"

// Source notes that several database presets share. A core is a vCPU: one hardware thread.
// "Measured" means: on one busy vCPU of a cloud machine.

namespace shardsim::product_facts {

inline constexpr std::string_view kClientsKnow = "Clients route each key to its node themselves.";
inline constexpr std::string_view kEcho = "Measured: one message to an echo server.";
inline constexpr std::string_view kKafka =
    "Upper bound: three brokers with six physical cores each stored 2,024,032 records/s of 100 "
    "bytes at "
    "RF 3 (www.besthub.dev/articles/"
    "kafka-benchmark-producer-and-consumer-throughput-replication-message-size-and-latency-"
    "analysis-c432e2c91271).";
inline constexpr std::string_view kMoved = "Assumed: a KiB costs one record of a batch.";
inline constexpr std::string_view kPartitionsApart =
    "Same as the first record: Cassandra sends one command per partition (StorageProxy.java).";
inline constexpr std::string_view kIterator =
    "Rule of thumb: an LSM iterator reads a million rows/s.";
inline constexpr std::string_view kCockroachModel =
    "github.com/cockroachdb/cockroach, pkg/multitenant/tenantcostmodel/ecpu_model.go, "
    "DefaultEstimatedCPUModel.";
inline constexpr std::string_view kCassandraRecord =
    "15 bytes per column, 23 per row and 32 in the index, for one column and without the key or "
    "compression (DataStax's manual of Cassandra 2.2, Calculating user data size).";
inline constexpr std::string_view kCopyingBytes = "Lower bound: as for redis, with large values.";

inline constexpr Cost kAppend{3us, kKafka};
inline constexpr Cost kCopyInKib{760ns, kCopyingBytes};

}  // namespace shardsim::product_facts
