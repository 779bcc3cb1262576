#include "models/table/execution/call_expansion.h"

#include <algorithm>
#include <utility>

#include "sim/engine/random.h"

namespace shardsim {

namespace {

/// The independent draws of a call.
enum class CallDraw : std::uint64_t { repeats, variable, is_remote, instance };

std::uint64_t draw_of_call(std::uint64_t bits, CallDraw what, std::uint64_t which,
                           std::uint64_t repetition) {
  return mix64(mix64(mix64(bits, static_cast<std::uint64_t>(what)), which), repetition);
}

std::uint32_t rounded_row_count(double rows) {
  return static_cast<std::uint32_t>(std::clamp<double>(rows + 0.5, 1, UINT32_MAX));
}

/// The most keys over which rows are spread that a lookup or a scatter-gather finds.
constexpr std::uint32_t kMaxKeysOfUnroutedRows = 64;

}  // namespace

std::uint64_t CallExpansion::bits_of(const Instance& at) const {
  return mix64(draw_of_call(bits_, CallDraw::instance, at.step, at.repetition), at.fragment);
}

ColumnValue CallExpansion::value_of_variable(std::size_t variable, std::uint32_t repetition) const {
  const SchemaVariable& v = plan_.call.variables[variable];
  const std::uint64_t bits =
      draw_of_call(bits_, CallDraw::variable, variable, v.is_shared ? 0 : repetition);
  if (v.remote_of == kNoIndex) return rows_.draw_value(v.domain, bits);
  const ColumnValue usual =
      rows_.draw_value(v.domain, draw_of_call(bits_, CallDraw::variable, v.remote_of, 0));
  const double chance =
      uniform_unit_interval(draw_of_call(bits_, CallDraw::is_remote, variable, repetition));
  if (chance >= v.remote_probability) return usual;
  // Skip the usual value's interval.
  const double quantile = uniform_unit_interval(bits) * (1 - usual.share);
  return rows_.distribution_of(v.domain).value_at_quantile(
      quantile < usual.begin ? quantile : quantile + usual.share);
}

std::uint64_t CallExpansion::row_of(const Instance& at, std::size_t access) const {
  const AccessIdentity& identity = plan_.steps[at.step].identities[access];
  if (identity.is_random) return mix64(bits_of(at), HashStream::scatter, access);
  std::uint64_t row = hash_integer(access_of(at, access).table);
  for (const std::size_t variable : identity.variables) {
    row = mix64(row, value_of_variable(variable, at.repetition).id);
  }
  return row;
}

ColumnValue CallExpansion::draw_key_value(const Instance& at) const {
  const Fragment& fragment = fragment_of(at);
  const CallKey& key = plan_.route.keys[fragment.key];
  if (key.domain == kNoIndex) return {};
  if (key.variable != kNoIndex) return value_of_variable(key.variable, at.repetition);
  // A row has one key value, however often it is asked for.
  const std::size_t first = fragment.accesses[0];
  const bool is_one_row = plan_.steps[at.step].identities[first].is_unique;
  return rows_.draw_value(key.domain, is_one_row ? hash_integer(row_of(at, first)) : bits_of(at));
}

std::uint64_t CallExpansion::position_of(const Instance& at, const ColumnValue& key_value) const {
  const Fragment& fragment = fragment_of(at);
  if (fragment.route == FragmentRoute::home_shard) return rows_.home_position();
  const std::size_t domain = plan_.route.keys[fragment.key].domain;
  return domain == kNoIndex ? bits_of(at) : rows_.position_of(domain, key_value.id);
}

Key CallExpansion::lookup_entry_of(const Instance& at, std::size_t access,
                                   std::size_t column) const {
  const SchemaAccess& own = access_of(at, access);
  const ColumnBinding* binding = own.binding_of(column);
  const std::uint64_t value = binding != nullptr && !own.config->insert
                                  ? value_of_variable(binding->variable, at.repetition).id
                                  : bits_of(at);
  return SchemaRows::record_key(0, mix64(mix64(rows_.position_of(own.table, 0), column), value));
}

std::uint64_t CallExpansion::first_position() const {
  const Instance first;
  const Fragment& fragment = fragment_of(first);
  if (fragment.route == FragmentRoute::scatter) return bits_of(first);
  if (fragment.route != FragmentRoute::lookup) return position_of(first, draw_key_value(first));
  return lookup_entry_of(first, fragment.accesses[0], fragment.lookup_column).position;
}

void CallExpansion::expand(ExpandedCall& out) const {
  out.reads.clear();
  out.keys.clear();
  out.writes.clear();
  out.reference_writes.clear();
  out.locks.clear();
  out.shared_key_values.assign(plan_.route.keys.size(), std::nullopt);
  // Steps with the same range of repeats run equally often, as the statements of one loop do.
  const std::uint64_t repeats_bits = draw_of_call(bits_, CallDraw::repeats, 0, 0);
  for (Instance at; at.step < plan_.call.steps.size(); ++at.step) {
    const SchemaStep& step = plan_.call.steps[at.step];
    const std::uint64_t repeats =
        step.min_repeats + uniform_int_below(repeats_bits, step.max_repeats - step.min_repeats + 1);
    const std::size_t fragments = plan_.route.steps[at.step].fragments.size();
    for (at.repetition = 0; at.repetition < repeats; ++at.repetition) {
      for (at.fragment = 0; at.fragment < fragments; ++at.fragment) add_fragment(at, out);
    }
  }
  std::ranges::sort(out.locks, {}, &Key::hash);
  out.locks.erase(std::ranges::unique(out.locks).begin(), out.locks.end());
}

void CallExpansion::add_fragment(const Instance& at, ExpandedCall& out) const {
  const Fragment& fragment = fragment_of(at);
  const CallKey& call_key = plan_.route.keys[fragment.key];
  const std::size_t first = fragment.accesses[0];
  std::optional<ColumnValue>& shared = out.shared_key_values[fragment.key];
  const ColumnValue value = shared ? *shared : draw_key_value(at);
  if (call_key.is_shared) shared = value;

  const std::uint32_t first_rows = access_of(at, first).config->rows;
  std::uint32_t key_count = fragment.key_values;
  if (fragment.route == FragmentRoute::lookup) {
    out.reads.push_back({.first_key = static_cast<std::uint32_t>(out.keys.size()),
                         .key_count = 1,
                         .limits = {.is_point_read = true},
                         .row_size = TableConfig::kIndexEntry,
                         .reaches_shard = false});
    out.keys.push_back(lookup_entry_of(at, first, fragment.lookup_column));
  }
  if (fragment.route == FragmentRoute::lookup || fragment.route == FragmentRoute::scatter) {
    const bool is_one_row = plan_.steps[at.step].identities[first].is_unique;
    key_count = is_one_row ? 1 : std::min(first_rows, kMaxKeysOfUnroutedRows);
  }
  const auto first_key = static_cast<std::uint32_t>(out.keys.size());
  const std::uint64_t row = row_of(at, first);
  out.keys.push_back(SchemaRows::record_key(row, position_of(at, value)));
  for (std::uint32_t i = 1; i < key_count; ++i) {
    const std::uint64_t bits = mix64(bits_of(at), HashStream::further_key, i);
    out.keys.push_back(
        SchemaRows::record_key(row, position_of(at, rows_.draw_value(call_key.domain, bits))));
  }

  const auto writes = [&](std::size_t access) { return access_of(at, access).writes(); };
  for (const std::size_t access : fragment.accesses) {
    if (writes(access)) add_writes(at, access, std::span{out.keys}.subspan(first_key), out);
  }
  // A write that knows its shards and is the whole call is sent with its commit.
  if (!plan_.call.is_transaction && fragment.route != FragmentRoute::scatter &&
      std::ranges::all_of(fragment.accesses, writes)) {
    return;
  }
  ShardRead& read = out.reads.emplace_back(read_of(at, value));
  read.first_key = first_key;
  read.key_count = fragment.route == FragmentRoute::scatter ? 0 : key_count;
}

ShardRead CallExpansion::read_of(const Instance& at, const ColumnValue& key_value) const {
  const Fragment& fragment = fragment_of(at);
  const FragmentRows& rows = plan_.steps[at.step].rows[at.fragment];
  const std::size_t domain = plan_.route.keys[fragment.key].domain;
  ShardRead read{.tables = static_cast<std::uint16_t>(fragment.accesses.size()),
                 .rows = rows.limit,
                 .row_size = rows.row_size,
                 .reaches_shard = fragment.route != FragmentRoute::any_shard};
  if (rows.groups > 0) {
    const double size_of_key =
        rows.grows_with_key && fragment.key_values == 1
            ? key_value.share * static_cast<double>(rows_.distribution_of(domain).size())
            : 1;
    read.rows = rounded_row_count(rows.limit + rows.aggregated * size_of_key);
    read.limits.rows_returned = rows.groups;
  } else if (fragment.route == FragmentRoute::scatter) {
    read.rows = rounded_row_count(rows.matching);
    read.limits = {.rows_read = rows.limit, .is_point_read = rows.limit == read.tables};
  } else {
    read.limits.is_point_read = rows.limit <= read.tables * fragment.key_values;
  }
  return read;
}

/// The access's rows are divided among `keys`.
void CallExpansion::add_writes(const Instance& at, std::size_t access, std::span<const Key> keys,
                               ExpandedCall& out) const {
  const SchemaAccess& own = access_of(at, access);
  const Bytes row_size = rows_.schema().tables()[own.table].config.row_size;
  const std::uint64_t row = row_of(at, access);
  const auto write_of = [&](std::uint64_t position, std::size_t parts) {
    const auto records =
        std::clamp<std::size_t>(own.config->rows / parts, 1, QueryConfig::kMaxBatchRows);
    return Write{nullptr, SchemaRows::record_key(row, position),
                 Bytes{row_size.count * static_cast<std::int64_t>(records)},
                 static_cast<std::uint16_t>(records)};
  };
  if (fragment_of(at).route == FragmentRoute::all_shards) {
    out.reference_writes.push_back(write_of(rows_.home_position(), 1));
    if (own.config->update) out.locks.push_back(out.reference_writes.back().key);
    return;
  }
  for (const Key& key : keys) {
    out.writes.push_back(write_of(key.position, keys.size()));
    if (own.config->update) out.locks.push_back(out.writes.back().key);
  }
  if (!own.config->insert) return;
  for (const std::size_t column : rows_.plan()[own.table].lookups) {
    const std::uint64_t entry = lookup_entry_of(at, access, column).position;
    for (std::uint32_t i = 0; i < std::min(own.config->rows, kMaxKeysOfUnroutedRows); ++i) {
      out.writes.push_back(
          {nullptr, SchemaRows::record_key(0, mix64(entry, i)), TableConfig::kIndexEntry});
    }
  }
}

}  // namespace shardsim
