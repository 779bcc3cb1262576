#include "sim/products/common_costs.h"
#include "sim/products/product_list.h"

namespace shardsim::product_facts {

namespace {

constexpr std::string_view kXor =
    "8 to 20 ns, by machine and values (github.com/prometheus/prometheus/pull/17474: 120 points).";

constexpr SpaceNeeds kHeadSeries{
    .series_memory = Bytes{3'100},
    .series_source = "Measured on Prometheus 2.42: the resident memory of 400,000 series."};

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
                .stream = {30us, "As for cassandra."}},
    .space = kHeadSeries};

constinit const Database prometheus_server_preset{
    .name = "prometheus_server",
    .summary = "a Prometheus 2.42 server with remote write and its query API, as measured",
    .service = {.coordinate = {0us, kClientsKnow},
                .get = {186us, "Measured: a query of one series' last point."},
                .multi_get = {61us, "As for a scan."},
                .put = {49us, "Measured: a write of ten points takes 108 µs, with write_kib."},
                .multi_put = {1us, "Assumed; write_kib has nearly all of a further report's cost."},
                .append = kAppend,
                .scan = {183us, "Measured: a query of 30 points takes 186 µs."},
                .multi_scan = {61us, "Measured: a query of 17 series of 30 points takes 1.2 ms."},
                .scan_row = {96ns, "Measured: an aggregate of 168,000 points takes 16 ms."},
                .read_kib = {0us, "Included in the per-point cost."},
                .write_kib = {375us, "Measured: 5.9 µs per 16-byte point in a batch of 2,000."},
                .stream = {30us, "As for cassandra."}},
    .space = kHeadSeries};

}  // namespace shardsim::product_facts
