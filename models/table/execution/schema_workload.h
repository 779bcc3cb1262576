#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "models/table/execution/call_expansion.h"
#include "sim/cluster/workload.h"
#include "sim/engine/random.h"

namespace shardsim {

/// The operations of a schema: one for each of its most frequent calls, and one for all others. The
/// names point into `schema`.
std::vector<Operation> operations_of_schema(const Schema& schema);

/// Turns the workload's requests into calls, by their shares. In a request, `key` is at the call's
/// first position, `system_payload().hash` has the call's random bits, and
/// `system_payload().position` is its index.
class SchemaWorkload final : public DerivedWorkload {
 public:
  /// `schema` must outlive the workload. Throws UsageError if `base` replays a trace.
  SchemaWorkload(std::unique_ptr<Workload> base, const WorkloadInput& input, const Schema& schema,
                 SchemaPlan plan, std::uint32_t shards);

  const SchemaRows& rows() const { return rows_; }
  const CallPlan& call_plan_of(const Request& request) const {
    return calls_[request.system_payload().position];
  }
  CallExpansion expansion_of(const Request& request) const {
    return {rows_, call_plan_of(request), request.system_payload().hash};
  }

  std::optional<std::uint64_t> last_rank() const override { return {}; }
  const Popularity& popularity() const override { return popularity_; }
  bool hottest_key_is_newest() const override { return false; }
  double key_count() const override { return rows_.count(); }
  std::optional<Key> key(std::uint64_t key_index) const override { return rows_.key(key_index); }
  std::vector<std::uint64_t> sorted_positions() const override { return rows_.sorted_positions(); }
  std::string name_of(const Key& key) const override;
  Bytes mean_value_size() const override { return rows_.mean_record_size(); }
  std::vector<double> operation_shares() const override { return operation_shares_; }
  double mean_rows_of(OperationId scan) const override;

 protected:
  void shape(Request& request) override;

 private:
  SchemaRows rows_;
  std::vector<CallPlan> calls_;
  std::vector<double> cumulative_shares_;  ///< by call
  std::vector<double> operation_shares_;
  Popularity popularity_;
  RandomStream stream_;
};

}  // namespace shardsim
