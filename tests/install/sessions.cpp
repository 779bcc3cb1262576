// An example of a user-defined system: a website's session store, written at login and read on
// every later page view. docs/library.md explains it step by step.
#include "sessions.h"

#include <models/store/service.h>
#include <models/store/store_model.h>

#include <array>

namespace {

using namespace shardsim;

// The client operations, in the order of OperationId.
enum class Op : std::uint8_t { log_in, see_page };
constexpr std::array<Operation, 2> kOperations{{
    {{"log_in", "write a new session"}, Access::write, 0.05},
    {{"see_page", "read a session"}, Access::read, 0.95},
}};

// The example service: its tables, and how each operation accesses them.
class Sessions final : public Service {
 public:
  Sessions(const StoreConfig& store, const SystemInput& input)
      : Service(input, store, kOperations),
        keys_(input.workload),
        sessions_(add_table(keys_, input.workload.mean_value_size(),
                            KeyScheme::partition_by_whole_key())) {}

 protected:
  Route home(const Request& request) override { return {&sessions_, request.key}; }
  Task<Reply> perform(CoordinatedRequest coordinated) override {
    const Request& r = coordinated.request();
    if (static_cast<Op>(r.operation.value) == Op::log_in) {
      return sessions_.put(coordinated, r.key, r.value_size);
    }
    return sessions_.get(coordinated, r.key, r.value_size);
  }

 private:
  KeysOfWorkload keys_;
  Table& sessions_;
};

}  // namespace

const SystemKind sessions{
    .name = "sessions",
    .summary = "Sessions of a website",
    .theory = "Every page reads a session, so the busiest visitor bounds the balance.",
    .source = "this program",
    .operations = kOperations,
    .make = &make_store_model<Sessions>,
    .example = R"({ "name": "my_sessions", "system": "sessions", "duration": "10s" })"};
