#include "sim/products/common_costs.h"
#include "sim/products/product_list.h"

namespace shardsim::product_facts {

namespace {

constexpr std::string_view kMemcached =
    "gist.github.com/dormando/3088511: version 1.4.13 served 478,000 keys/s on four threads with "
    "single gets, and 3.6 million keys/s in batches of 50.";

}  // namespace

constinit const Database memcached_preset{
    .name = "memcached",
    .summary = "memcached: a cache in memory",
    .service = {.coordinate = {0us, kClientsKnow},
                .get = {8'400ns, kMemcached},
                .multi_get = {960ns, kMemcached},
                .put = {8'400ns, "Same as a get."},
                .multi_put = {960ns, "Same as a get."},
                .append = kAppend,
                .scan = {8'400ns, "Same as a get."},
                .multi_scan = {960ns, "As for a get."},
                .scan_row = {960ns, "Same as a get."},
                // By estimate, a cost per KiB would fail the scenario multiget_hole.
                .read_kib = {0us, "Not modeled; large values take Redis 0.36 µs per KiB."},
                .write_kib = kCopyInKib,
                .stream = {960ns, kMoved}},
    .behavior = {.is_in_memory = true},
    .space = {.record_overhead = Bytes{56},
              .overhead_source = "An item's header and CAS value, without the key or the rounding "
                                 "to a slab class (struct _stritem in memcached.h)."}};

}  // namespace shardsim::product_facts
