#include "sim/products/common_costs.h"
#include "sim/products/product_list.h"

namespace shardsim::product_facts {

namespace {

constexpr std::string_view kRocksGet =
    "4.1 µs for a get and 2.2 µs per key in a batch of 32, all cached "
    "(github.com/facebook/rocksdb/pull/5464), and 8.3 µs for the message.";
constexpr std::string_view kRocksPut =
    "Best case: 2.5 µs for a write in key order without a log "
    "(github.com/meta/rocksdb/wiki/RocksJava-Performance-on-Flash-Storage), and "
    "8.3 µs for the message.";

}  // namespace

constinit const Database rocksdb_preset{
    .name = "rocksdb",
    .summary = "A server around RocksDB, with its data in the cache",
    .service = {
        .coordinate = {8'300ns, kEcho},
        .get = {12'400ns, kRocksGet},
        .multi_get = {2'100ns, kRocksGet},
        .put = {10'800ns, kRocksPut},
        .multi_put = {2'500ns, kRocksPut},
        .append = kAppend,
        .scan =
            {14'700ns,
             "32 threads ran 4 to 6 million range scans/s "
             "(github.com/meta/rocksdb/wiki/RocksDB-In-Memory-Workload-Performance-Benchmarks), "
             "and 8.3 µs for the message."},
        .multi_scan = {2'100ns, "As for a get."},
        .scan_row = {1us, kIterator},
        .read_kib = {360ns, kCopyingBytes},
        .write_kib = kCopyInKib,
        .stream = {2'500ns, kMoved}}};

}  // namespace shardsim::product_facts
