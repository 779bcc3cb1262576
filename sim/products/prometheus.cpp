#include "sim/products/common_costs.h"
#include "sim/products/product_list.h"

namespace shardsim::product_facts {

namespace {

constexpr std::string_view kXor =
    "8 to 20 ns, by machine and values (github.com/prometheus/prometheus/pull/17474: 120 points).";

}  // namespace

constinit const Database prometheus_preset{
    .name = "prometheus",
    .summary = "Prometheus, Mimir and others that keep points in compressed blocks",
    .service = {.coordinate = {20us, "As for cassandra."},
                .get = {190us, "As for cassandra: a message and a look-up."},
                .multi_get = {1'100ns, "As for a scan."},
                .put = {250us, "As for cassandra: an unbatched point costs one message."},
                .multi_put = {1'100ns, "Assumed: finding one more series, as in a scan."},
                .append = kAppend,
                .scan = {150us, "As for cassandra: a message, and finding the first block."},
                .multi_scan = {1'100ns,
                               "A query of one series takes 4.5 µs, and of a hundred 112 µs "
                               "(github.com/prometheus/prometheus/pull/18049)."},
                .scan_row = {12ns, kXor},
                .read_kib = {0us, "Included in the per-point cost."},
                .write_kib = {50us, "As for cassandra: 0.8 µs per 16-byte point."},
                .stream = {30us, "As for cassandra."}}};

}  // namespace shardsim::product_facts
