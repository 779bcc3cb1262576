#include "models/table/execution/schema_workload.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "sim/engine/error.h"

namespace shardsim {

namespace {

std::size_t operation_of_call(std::size_t call) {
  return std::min(call, TableConfig::kMaxQueries - 1);
}

/// The result rows of a call's last read.
std::uint32_t result_rows_of_call(const CallPlan& plan) {
  const FragmentRows& rows = plan.steps.back().rows.back();
  return rows.groups > 0 ? rows.groups : rows.limit;
}

}  // namespace

std::vector<Operation> operations_of_schema(const Schema& schema) {
  const std::vector<SchemaCall>& calls = schema.calls();
  std::vector<Operation> operations;
  for (std::size_t c = 0; c < calls.size(); ++c) {
    const Access access = access_of_call(calls[c]);
    if (operation_of_call(c) == operations.size()) {
      operations.push_back(
          {{calls[c].name, "a statement or a transaction"}, access, calls[c].share});
      continue;
    }
    Operation& rest = operations.back();
    const auto only_reads = [](Access a) { return a == Access::read || a == Access::scan; };
    if (rest.access != access) {
      rest.access =
          only_reads(rest.access) && only_reads(access) ? Access::scan : Access::read_and_write;
    }
    rest.share += calls[c].share;
  }
  if (calls.size() > operations.size()) {
    // The name must differ from those of the other operations.
    static constexpr std::string_view kNames =
        "other_______________________________________________________________";
    std::string_view name = kNames.substr(0, 5);
    while (std::ranges::count(operations.begin(), operations.end() - 1, name, &Option::name) > 0) {
      name = kNames.substr(0, name.size() + 1);
    }
    operations.back().name = name;
    operations.back().meaning = "the less frequent statements and transactions";
  }
  return operations;
}

SchemaWorkload::SchemaWorkload(std::unique_ptr<Workload> base, const WorkloadInput& input,
                               const Schema& schema, SchemaPlan plan, std::uint32_t shards)
    : DerivedWorkload(std::move(base), input, "row"),
      rows_(schema, std::move(plan), shards, input.seed),
      operation_shares_(input.operations.size()),
      popularity_{.groups = {{.share_each = 1 / rows_.count(), .keys = rows_.count()}},
                  .key_count = rows_.count()},
      stream_(input.seed, Purpose::row) {
  if (DerivedWorkload::length()) {
    throw UsageError("/workload/trace", "a trace can't be replayed on several tables",
                     "give each statement's `calls` (/table/statements)");
  }
  double total = 0;
  for (const SchemaCall& call : schema.calls()) {
    operation_shares_[operation_of_call(calls_.size())] += call.share;
    calls_.emplace_back(schema, rows_.plan(), call);
    total += call.share;
    cumulative_shares_.push_back(total);
  }
}

void SchemaWorkload::shape(Request& request) {
  const RandomBits bits = stream_.bits({.request = request.id.value});
  const auto call = static_cast<std::size_t>(
      std::ranges::upper_bound(cumulative_shares_.begin(), cumulative_shares_.end() - 1,
                               uniform_unit_interval(bits.a)) -
      cumulative_shares_.begin());
  request.operation = OperationId{static_cast<std::uint8_t>(operation_of_call(call))};
  request.system_payload() = {.hash = bits.b, .position = call};
  request.key = SchemaRows::record_key(0, expansion_of(request).first_position());
  request.value_size = calls_[call].steps.back().rows.back().row_size;
  request.rows = result_rows_of_call(calls_[call]);
  request.update_share = 1;
}

double SchemaWorkload::mean_rows_of(OperationId scan) const {
  return result_rows_of_call(calls_[scan.index()]);
}

std::string SchemaWorkload::name_of(const Key& key) const {
  constexpr std::uint64_t kNamedValues = 100;
  if (key.position == rows_.home_position()) return "the single-shard tables";
  const Schema& schema = rows_.schema();
  for (std::size_t t = 0; t < rows_.plan().size(); ++t) {
    const std::size_t column = rows_.plan()[t].key_column;
    if (column == kNoIndex) continue;
    const std::size_t domain = schema.tables()[t].domains[column];
    const auto& listed = schema.domains()[domain].distribution.hottest;
    for (std::uint64_t rank = 0; rank < kNamedValues; ++rank) {
      if (rows_.position_of(domain, rank) != key.position) continue;
      const bool is_named = rank < listed.size() && !listed[rank].name.empty();
      return fmt::format("{}.{} {}", schema.tables()[t].name,
                         schema.tables()[t].column_name(column),
                         is_named ? listed[rank].name : std::to_string(rank + 1));
    }
  }
  return fmt::format("key {:08x}", key.hash >> 32);
}

}  // namespace shardsim
