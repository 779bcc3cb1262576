#include "models/table/execution/table_workload.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include "models/store/records/collections.h"
#include "sim/engine/error.h"

namespace shardsim {

namespace {

std::size_t operation_of_call(std::size_t call) {
  return std::min(call, TableConfig::kMaxQueries - 1);
}

bool is_lone_update(const SchemaCall& call) {
  return !call.is_transaction && call.steps[0].accesses[0].config->update;
}

}  // namespace

std::vector<Operation> operations_of_schema(const Schema& schema) {
  const std::vector<SchemaCall>& calls = schema.calls();
  std::vector<Operation> operations;
  for (std::size_t c = 0; c < calls.size(); ++c) {
    const Access access = access_of_call(calls[c]);
    if (operation_of_call(c) == operations.size()) {
      const char* meaning = schema.config().is_single_table ? "a query of /table/queries"
                                                            : "a statement or a transaction";
      operations.push_back(
          {{calls[c].name, meaning}, access, calls[c].share, false, is_lone_update(calls[c])});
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
    while (std::ranges::contains(operations.begin(), operations.end() - 1, name, &Option::name)) {
      name = kNames.substr(0, name.size() + 1);
    }
    operations.back().name = name;
    operations.back().meaning = "the less frequent statements and transactions";
  }
  return operations;
}

TableWorkload::TableWorkload(std::unique_ptr<Workload> base, const WorkloadInput& input,
                             const Schema& schema, SchemaPlan plan, const PlanTarget& target)
    : DerivedWorkload(std::move(base), input, "row"),
      tables_(schema, std::move(plan), target, input.seed),
      stream_(input.seed, Purpose::row),
      update_share_(static_cast<float>(DerivedWorkload::update_share())) {
  const bool is_single_table = schema.config().is_single_table;
  if (!is_single_table && DerivedWorkload::length()) {
    throw UsageError("/workload/trace", "a trace can't be replayed on several tables",
                     "give each statement's `calls` (/table/statements)");
  }
  std::vector<double> growth(schema.tables().size());
  double total = 0;
  for (const SchemaCall& call : schema.calls()) {
    total += call.share;
    if (!is_single_table) cumulative_shares_.push_back(total);
    for (const SchemaStep& step : call.steps) {
      for (const SchemaAccess& a : step.accesses) {
        if (a.adds_rows()) growth[a.table] += call.share * step.mean_repeats() * a.config->rows;
      }
    }
  }
  for (const SchemaCall& call : schema.calls()) calls_.emplace_back(tables_, call, growth);
  popularity_ = row_popularity();
  for (std::size_t c = 0; is_single_table && c < schema.domains().size(); ++c) {
    const auto& listed = schema.domains()[c].distribution.hottest;
    for (std::size_t rank = listed.size(); rank-- > 0;)
      listed_ranks_.add({.hash = mix64(listed[rank].cell_hash(), c)}) = rank;
  }
}

std::vector<double> TableWorkload::call_shares() const {
  if (cumulative_shares_.empty()) return DerivedWorkload::operation_shares();
  std::vector<double> shares;
  for (const PreparedCall& own : calls_) shares.push_back(own.call.share);
  return shares;
}

std::vector<double> TableWorkload::operation_shares() const {
  std::vector<double> shares = call_shares();
  for (; shares.size() > TableConfig::kMaxQueries; shares.pop_back())
    shares[TableConfig::kMaxQueries - 1] += shares.back();
  return shares;
}

std::vector<RequestClass> TableWorkload::request_classes() const {
  if (cumulative_shares_.empty()) return DerivedWorkload::request_classes();
  std::vector<RequestClass> classes;
  for (const double share : call_shares())
    classes.push_back(
        {OperationId{static_cast<std::uint8_t>(operation_of_call(classes.size()))}, share});
  return classes;
}

void TableWorkload::draw_of_class(Request& request, std::size_t request_class) {
  forced_call_ = request_class;
  DerivedWorkload::draw_of_class(request, operation_of_call(request_class));
  forced_call_.reset();
}

/// Rows are equally popular, except to the calls that start with a skewed unique column. Of several
/// such columns, the one with the most popular row counts.
Popularity TableWorkload::row_popularity() const {
  const double rows = tables_.stores()[0].count();
  const std::vector<double> shares = call_shares();
  std::map<std::pair<std::size_t, std::size_t>, double> by_column;
  for (std::size_t c = 0; c < shares.size(); ++c) {
    const PreparedAccess& lead = calls_[c].lead();
    if (lead.popular_column != kNoIndex)
      by_column[{lead.access.table, lead.rows.table().domains[lead.popular_column]}] += shares[c];
  }
  Popularity result{.groups = {{.share_each = 1 / rows, .keys = rows}}, .key_count = rows};
  for (const auto& [column, requests] : by_column) {
    const ValueDistribution& values = tables_.distribution(column.second);
    std::vector<PopularityGroup> groups = values.popularity_groups();
    const double others = rows - static_cast<double>(values.size());
    if (others > 0) groups.push_back({.keys = others});
    for (PopularityGroup& g : groups)
      g.share_each = requests * g.share_each + (1 - requests) / rows;
    if (groups[0].share_each > result.groups[0].share_each) result.groups = std::move(groups);
  }
  return result;
}

std::size_t TableWorkload::choose_call(const Request& request) const {
  if (cumulative_shares_.empty()) return request.operation.index();
  const double quantile =
      uniform_unit_interval(stream_.bits({.request = request.id.value, .replica = 1}).a);
  return static_cast<std::size_t>(
      std::upper_bound(cumulative_shares_.begin(), cumulative_shares_.end() - 1, quantile) -
      cumulative_shares_.begin());
}

void TableWorkload::fill_request(Request& request, std::size_t call_index) {
  const PreparedCall& call = calls_[call_index];
  const PreparedAccess& lead = call.lead();
  const bool inserts = lead.access.adds_rows();
  const Key id{.hash = keep_replayed_cells(request.id)};
  const ReplayedRow* known = id.hash == 0 || inserts ? nullptr : replayed_rows_.find(id);
  std::uint64_t row = lead.rows.row_count();
  if (known != nullptr) {
    row = known->number;
  } else if (!inserts) {
    row = id.hash != 0
              ? uniform_int_below(id.hash, lead.rows.initial_rows())
              : choose_existing_row(lead, stream_.bits({.request = request.id.value}).a, row);
  }
  for (const auto& [table, count] : call.inserted_rows)
    tables_.rows(table).insert_rows(request.intended_start, count);
  request.operation = OperationId{static_cast<std::uint8_t>(operation_of_call(call_index))};
  request.value_size = call.value_size;
  request.update_share = update_share_ != 1 && is_lone_update(call.call) ? update_share_ : 1;
  request.system_payload().hash = (std::uint64_t{call_index} << kRowBits) | row;
  request.system_payload().position = expansion_.summarize(call, draws_of(request), request);
  if (known != nullptr && lead.identity == RowIdentity::number) request.key = known->key;
  if (id.hash != 0 && inserts) replayed_rows_.add(id) = {row, request.key};
}

CallDraws TableWorkload::draws_of(const Request& request) const {
  const std::uint64_t id = request.id.value;
  CallDraws draws{id, stream_.bits({.request = id}).b, lead_row_of(request)};
  draws.is_replayed = !kept_cells_.empty() && newest_request_ - id < kKeptRequests;
  if (draws.is_replayed) draws.replayed = replayed_values(draws);
  return draws;
}

std::uint64_t TableWorkload::keep_replayed_cells(RequestId request) {
  const std::span<const std::uint64_t> cells = last_row_cell_hashes();
  if (cells.empty()) return 0;
  const std::size_t at = request.value % kKeptRequests * cells.size();
  if (kept_cells_.size() <= at) kept_cells_.resize(at + cells.size());
  std::ranges::copy(cells, &kept_cells_[at]);
  newest_request_ = request.value;
  for (std::size_t c = 0; c < cells.size(); ++c) {
    if (cells[c] != 0 && tables_.rows(0).column(c).is_unique) return mix64(cells[c], c);
  }
  return 0;
}

std::span<const GivenValue> TableWorkload::replayed_values(const CallDraws& draws) const {
  const RowModel& rows = calls_[0].lead().rows;
  const std::size_t columns = rows.table().columns.size();
  replayed_values_.clear();
  for (std::size_t c = 0; c < columns; ++c) {
    const std::uint64_t cell = kept_cells_[draws.request % kKeptRequests * columns + c];
    if (cell == 0 || rows.column(c).kind != ColumnKind::values) continue;
    const std::uint64_t* rank = listed_ranks_.find({.hash = mix64(cell, c)});
    ColumnValue value = rank != nullptr
                            ? rows.column(c).distribution->value_at_popularity_rank(*rank)
                            : rows.column_value_of_row({draws.lead_row, 0, replayed_values_}, c);
    if (rank == nullptr) value.id = cell | (std::uint64_t{1} << 63);  // above every rank
    replayed_values_.push_back({c, value});
  }
  return replayed_values_;
}

/// Large values are asked for more often, so an aggregate reads more than the mean of its estimate.
double TableWorkload::mean_rows_of(OperationId scan) const {
  constexpr std::uint64_t kSampledRows = 1024;
  const PreparedCall& call = calls_[scan.index()];
  if (call.steps[0].fragments[0].aggregate == kNoIndex) return call.rows_read;
  CallExpansion expansion{tables_};
  double rows = 0;
  for (std::uint64_t i = 0; i < kSampledRows; ++i) {
    Request request;
    const std::uint64_t row =
        choose_existing_row(call.lead(), hash_integer(i), call.lead().rows.initial_rows());
    expansion.summarize(call, {.bits = hash_integer(~i), .lead_row = row}, request);
    rows += std::max(std::floor(expansion.rows_of_summarized_call(call) + 0.5), 1.0);
  }
  return rows / kSampledRows;
}

std::string TableWorkload::name_of(const Key& key) const {
  constexpr std::uint64_t kNamedValues = 100;
  std::string hash = fmt::format("key {:08x}", key.hash >> 32);
  if (key.position == tables_.reference_position()) return "the reference tables, " + hash;
  for (std::size_t t = 0; t < tables_.plan().size(); ++t) {
    const KeyLayout& layout = tables_.records(t)[0].layout;
    const std::size_t c = tables_.plan()[t].key_column;
    if (c == kNoIndex && key.position == layout.space().fixed_position)
      return "the single-shard tables, " + hash;
    if (c == kNoIndex) continue;
    const RowModel::Column& column = layout.rows().column(c);
    if (column.kind != ColumnKind::values && column.domain->members == 1) continue;
    for (std::uint64_t rank = 0; rank < std::min(column.distribution->size(), kNamedValues);
         ++rank) {
      const Interval positions = layout.key_range_with_prefix(rank);
      if (key.position < positions.first || key.position > positions.last) continue;
      const SchemaTable& table = layout.rows().table();
      const auto& listed = column.domain->distribution.hottest;
      const bool is_named = rank < listed.size() && !listed[rank].name.empty();
      return fmt::format(
          "{}{} {}, {}", tables_.schema().config().is_single_table ? "" : table.name + ".",
          table.column_name(c), is_named ? listed[rank].name : std::to_string(rank + 1), hash);
    }
  }
  return hash;
}

}  // namespace shardsim
