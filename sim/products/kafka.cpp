#include "sim/products/common_costs.h"
#include "sim/products/product_list.h"

namespace shardsim::product_facts {

constinit const Database kafka_preset{
    .name = "kafka",
    .summary = "Kafka and other logs",
    .service =
        {.coordinate = {0us, kClientsKnow},
         .get = {9'400ns, "A fetch request for one record."},
         .multi_get = {1'100ns, "One thread reads 940,521 records/s (same source as append)."},
         .put = {11'300ns, "A produce request with one record."},
         .multi_put = kAppend,
         .append = kAppend,
         .scan = {8'300ns, kEcho},
         .multi_scan = {1'100ns, "As for a get."},
         .scan_row = {1'100ns, "One thread reads 940,521 records/s (same source as append)."},
         .read_kib = {0us, "Without TLS, sendfile copies no bytes (Kafka manual, Efficiency)."},
         .write_kib = kCopyInKib,
         .stream = {3us, kMoved}},
    .behavior = {.failure_detection = 9s,
                 .source =
                     "The controller elects new leaders after broker.session.timeout.ms, 9 "
                     "s by default (KRaftConfigs.java). A new broker gets no existing "
                     "partitions (Kafka manual, Expanding your cluster). A reassignment's throttle "
                     "includes new writes (same manual, Safe usage of throttled replication). "
                     "There is none by default (QuotaConfig.java), and --throttle limits senders "
                     "and receivers (ReassignPartitionsCommand.java). Preferred leaders return "
                     "within 300 s (ReplicationConfigs.java).",
                 .has_leaders = true,
                 .joins_move_nothing = true,
                 .throttles_new_writes = true,
                 .is_unthrottled = true,
                 .throttles_receivers = true,
                 .return_leaders_every = 300s}};

}  // namespace shardsim::product_facts
