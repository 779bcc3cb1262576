// Shard lists that are tables: _cat/shards, SHOW RANGES and generic ones.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "models/shard_lists/shard_list_builder.h"
#include "models/shard_lists/shard_list_formats.h"
#include "sim/config/parse_double.h"
#include "sim/config/text.h"
#include "sim/engine/error.h"
#include "sim/records/column_roles.h"
#include "sim/records/names.h"
#include "sim/records/number_column.h"
#include "sim/records/table_preview.h"
#include "sim/records/table_reader.h"

namespace shardsim::shard_list_formats {

namespace {

using Names = std::initializer_list<std::string_view>;

/// A parsed table, whether delimited by tabs, commas, bars or spaces.
struct ParsedShardTable {
  Words columns{};
  struct Row {
    std::uint64_t line{};
    Words fields{};
  };
  std::vector<Row> rows{};

  /// The first column whose normalized header equals one of `names`, tried in order.
  std::optional<std::size_t> find_column_named(Names names) const {
    for (const std::string_view name : names) {
      for (std::size_t i = 0; i < columns.size(); ++i) {
        if (fmt::format("{}", fmt::join(split_into_words(columns[i]), " ")) == name) return i;
      }
    }
    return {};
  }
  /// The first column whose header contains one of `words` and none of `excluded_words`.
  std::optional<std::size_t> find_column_with_word(Names words, Names excluded_words = {}) const {
    const auto has = [](const Words& all, Names some) {
      return std::ranges::find_first_of(all, some) != all.end();
    };
    for (std::size_t i = 0; i < columns.size(); ++i) {
      const Words its = split_into_words(columns[i]);
      if (has(its, words) && !has(its, excluded_words)) return i;
    }
    return {};
  }
  std::optional<std::size_t> shard_column() const {
    return find_column_named({"range id", "shard id", "partition id", "region id", "tablet id",
                              "shard", "partition", "region", "range", "tablet", "slot", "id",
                              "shardid"});
  }
  std::optional<std::size_t> node_column() const {
    return find_column_named({"replica", "node", "node name", "node id", "server", "host",
                              "node host", "ip", "address", "instance", "broker", "member",
                              "nodename"});
  }
  bool is_from_elasticsearch() const { return find_column_named({"prirep"}).has_value(); }
  /// Parses a column of sizes or loads, such as 1.2gb, "1,5 GiB" or 1.204.000. A unit common to
  /// all rows may be any word.
  std::vector<double> parse_numeric_column(std::size_t column,
                                           const std::string& display_name) const;
};

std::vector<double> ParsedShardTable::parse_numeric_column(std::size_t column,
                                                           const std::string& display_name) const {
  const auto digits = [&](const Row& row) {
    std::string_view text = row.fields[column];
    constexpr std::string_view kMongoshInt64 = "Long('";
    if (text.starts_with(kMongoshInt64)) text.remove_prefix(kMongoshInt64.size());
    return trimmed_field(text.substr(0, text.find_last_of("0123456789") + 1));
  };
  NumberColumn numbers{false};
  for (const Row& row : rows) numbers.infer_format_from(digits(row));
  numbers.finish_format_inference();
  std::vector<double> all;
  for (const Row& row : rows) {
    const std::string& text = row.fields[column];
    double& number = all.emplace_back();
    if (text.empty() || text == "NULL") continue;
    NumberColumn::Outcome read = numbers.read(digits(row), number);
    // Values with units may each use their own decimal and thousands separators.
    if (read == NumberColumn::Outcome::wrong) read = NumberColumn{false}.read(digits(row), number);
    if (read == NumberColumn::Outcome::undecided) {
      throw UsageError(fmt::format("{}:{}: column \"{}\": \"{}\" is {}; write {}", display_name,
                                   row.line, columns[column], field_excerpt(text),
                                   numbers.describe_ambiguity(digits(row)), NumberColumn::kClear));
    }
    if (read == NumberColumn::Outcome::wrong || number < 0) {
      throw UsageError(fmt::format("{}:{}: {} \"{}\" is not a size or number, such as 1.2gb or 350",
                                   display_name, row.line, columns[column], field_excerpt(text)));
    }
    const Words unit =
        split_into_words(std::string_view{text}.substr(text.find_last_of("0123456789") + 1));
    static constexpr std::string_view kUnits{"kmgtp"};
    const std::size_t power = unit.empty() ? kUnits.npos : kUnits.find(unit[0][0]);
    for (std::size_t i = 0; power != kUnits.npos && i <= power; ++i) number *= 1024;
  }
  return all;
}

/// Assigns each word of a line to the header with which it is left- or right-aligned. An
/// initializing replica has no size yet, which would otherwise shift the later fields left.
/// Unaligned words may continue the field in `multiword_column`; any other gives nullopt.
std::optional<Words> assign_words_to_aligned_columns(std::string_view line, std::string_view titles,
                                                     std::optional<std::size_t> multiword_column) {
  std::vector<std::pair<std::size_t, std::size_t>> title_extents;
  for (const std::string& title : split_at_any_of(titles, " \t")) {
    const std::size_t at =
        titles.find(title, title_extents.empty() ? 0 : title_extents.back().second);
    title_extents.emplace_back(at, at + title.size());
  }
  Words fields(title_extents.size());
  std::size_t next_column = 0;
  std::size_t at = 0;
  for (const std::string& word : split_at_any_of(line, " \t")) {
    at = line.find(word, at);
    std::size_t column = next_column;
    while (column < fields.size() && at != title_extents[column].first &&
           at + word.size() != title_extents[column].second) {
      ++column;
    }
    if (column < fields.size()) {
      fields[column] = word;
      next_column = column + 1;
    } else if (multiword_column && next_column == *multiword_column + 1) {
      fields[*multiword_column] += " " + word;
    } else {
      return {};
    }
    at += word.size();
  }
  return fields;
}

/// Blanks out the target of a relocating replica, which is listed as "node -> address id node".
std::string without_relocation_target(std::string text) {
  if (const std::size_t arrow = text.find(" -> "); arrow != text.npos) {
    std::size_t end = arrow + 3;
    for (int word = 0; word < 3; ++word) {
      end = std::min(text.find(' ', text.find_first_not_of(' ', end)), text.size());
    }
    text.replace(arrow, end - arrow, end - arrow, ' ');
  }
  return text;
}

/// Makes one field of a size such as "1.5 GiB", whose unit would shift the later columns.
void join_sizes_with_their_units(Words& fields) {
  static constexpr auto kUnits =
      std::to_array<std::string_view>({"B", "bytes", "kB", "KB", "MB", "GB", "TB", "KiB", "MiB",
                                       "GiB", "TiB", "kb", "mb", "gb", "tb"});
  for (std::size_t i = 1; i < fields.size(); ++i) {
    if (!std::ranges::contains(kUnits, fields[i]) ||
        fields[i - 1].find_first_not_of("0123456789.,") != std::string::npos)
      continue;
    fields[i - 1] += " " + fields[i];
    fields.erase(fields.begin() + static_cast<std::ptrdiff_t>(i));
  }
}

/// Splits a row of a space-aligned table into the columns of the header line `titles`. The field in
/// `multiword_column` may contain spaces.
Words split_space_aligned_row(std::string_view line, std::string_view titles, std::size_t columns,
                              std::optional<std::size_t> multiword_column) {
  if (multiword_column) {
    if (auto fields = assign_words_to_aligned_columns(line, titles, multiword_column)) {
      return *std::move(fields);
    }
  }
  const std::string text = without_relocation_target(std::string{line});
  Words fields = split_at_any_of(text, " \t");
  if (fields.size() > columns) join_sizes_with_their_units(fields);
  if (fields.size() < columns) {
    fields = assign_words_to_aligned_columns(text, titles, {}).value_or(fields);
  } else if (multiword_column) {
    const auto first = fields.begin() + static_cast<std::ptrdiff_t>(*multiword_column);
    const auto end = first + static_cast<std::ptrdiff_t>(fields.size() - columns + 1);
    *first = fmt::format("{}", fmt::join(first, end, " "));
    fields.erase(first + 1, end);
  }
  fields.resize(columns);
  return fields;
}

/// Parses space-aligned columns, as printed by _cat/shards. The request line may precede the
/// header.
ParsedShardTable read_space_aligned_table(LineReader& lines) {
  ParsedShardTable table;
  std::string titles;
  bool has_header = false;
  std::optional<std::size_t> multiword_column;
  for (TextLine line; lines.next(line);) {
    const std::string text = as_plain_text(line.text());
    if (trimmed_field(text).empty()) continue;
    if (has_header) {
      table.rows.push_back({line.number, split_space_aligned_row(text, titles, table.columns.size(),
                                                                 multiword_column)});
      continue;
    }
    ParsedShardTable titled{.columns = split_at_any_of(text, " \t")};
    has_header = titled.shard_column() && titled.node_column();
    if (!has_header && !titles.empty()) continue;
    titles = text;
    table = std::move(titled);
    if (table.is_from_elasticsearch()) multiword_column = table.node_column();
  }
  return table;
}

ParsedShardTable read_delimited_table(const std::string& path, const std::string& display_name) {
  TableReader reader{path, display_name, "list of shards", {}};
  ParsedShardTable table{.columns = reader.column_names()};
  for (auto found = reader.next(); found != TableReader::Found::end; found = reader.next()) {
    if (found == TableReader::Found::bad_row) {
      throw UsageError(
          fmt::format("{}:{}: {}", display_name, reader.line_number(), reader.last_row_error()));
    }
    Words fields;
    for (const std::string_view field : reader.fields()) fields.emplace_back(trimmed_field(field));
    table.rows.push_back({reader.line_number(), std::move(fields)});
  }
  return table;
}

/// Whether `text` equals one of `names` after split_into_words() has normalized it.
bool matches_any_name(std::string_view text, Names names) {
  const std::string words = fmt::format("{}", fmt::join(split_into_words(text), " "));
  return std::ranges::contains(names, words);
}

/// Splits a list such as `[a, b]`, `a;b` or `{"x=1,y=2",x=3}` at `separators`, except within
/// double quotes. Quotes and empty elements are dropped.
Words split_list_field(std::string_view field, std::string_view separators) {
  Words elements;
  for (bool quoted = false; !field.empty(); quoted = !quoted) {
    const std::string_view part = field.substr(0, field.find('"'));
    field.remove_prefix(std::min(field.size(), part.size() + 1));
    for (const std::string& element : split_at_any_of(part, quoted ? "" : separators)) {
      if (!trimmed_field(element).empty()) elements.emplace_back(trimmed_field(element));
    }
  }
  return elements;
}

/// Parses a CockroachDB locality, such as "region=us-east1,az=b". Unknown tiers are ignored.
NodeLocation parse_cockroach_locality(std::string_view locality) {
  NodeLocation location;
  for (const std::string& tier : split_at_any_of(locality, ",")) {
    const std::size_t equals = tier.find('=');
    if (equals == tier.npos) continue;
    const std::string key = tier.substr(0, equals);
    const std::string value = tier.substr(equals + 1);
    if (matches_any_name(key, {"region"})) location[0] = value;
    if (matches_any_name(key, {"zone", "az", "availability zone"}) ||
        (matches_any_name(key, {"datacenter", "dc"}) && location[1].empty())) {
      location[1] = value;
    }
    if (matches_any_name(key, {"rack"})) location[2] = value;
  }
  return location;
}

/// The columns that name the failure domains of a row's nodes.
class LocationColumns {
 public:
  explicit LocationColumns(const ParsedShardTable& table)
      : levels_{table.find_column_named({"datacenter", "data center", "dc"}),
                table.find_column_named({"zone", "availability zone", "az"}),
                table.find_column_named({"rack", "broker rack"})},
        localities_(table.find_column_named({"replica localitie"})) {
    // HBase and TiKV call their shards regions.
    if (!levels_[0] &&
        !matches_any_name(table.columns[*table.shard_column()], {"region", "region id"})) {
      levels_[0] = table.find_column_named({"region"});
    }
  }

  bool uses(std::size_t column) const {
    return localities_ == column || std::ranges::contains(levels_, std::optional{column});
  }

  /// Passes the locations of `nodes` to `builder`. A field has one name per node, or one for all.
  void record_locations(const ParsedShardTable::Row& row, const Words& nodes,
                        ShardListBuilder& builder, const std::string& display_name) const {
    if (nodes.empty()) return;
    const auto values_per_node = [&](std::optional<std::size_t> column) {
      Words values = column ? split_list_field(row.fields[*column], "{}[];,") : Words{};
      if (values == Words{"NULL"} || values == Words{"null"}) values.clear();
      if (values.size() == 1 && nodes.size() > 1) {
        Words words = split_at_any_of(values[0], " ");
        if (words.size() == nodes.size()) return words;
      }
      if (values.size() <= 1) return Words(nodes.size(), values.empty() ? "" : values[0]);
      if (values.size() == nodes.size()) return values;
      throw UsageError(fmt::format(
          "{}:{}: \"{}\" names {} failure domains; expected one per node "
          "of the row, which has {}",
          display_name, row.line, field_excerpt(row.fields[*column]), values.size(), nodes.size()));
    };
    const Words localities = values_per_node(localities_);
    const std::array names{values_per_node(levels_[0]), values_per_node(levels_[1]),
                           values_per_node(levels_[2])};
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      builder.set_node_location(nodes[i], parse_cockroach_locality(localities[i]), row.line);
      builder.set_node_location(nodes[i], {names[0][i], names[1][i], names[2][i]}, row.line);
    }
  }

 private:
  std::array<std::optional<std::size_t>, 3> levels_;  ///< region, zone and rack
  std::optional<std::size_t> localities_;
};

/// Appends the port to each node's name if a host has several. Returns the column of the ports if
/// it did.
std::optional<std::size_t> name_nodes_by_port(ParsedShardTable& table, std::size_t node) {
  const auto port = table.find_column_named({"nodeport", "node port", "port"});
  if (!port) return {};
  std::map<std::string, std::string> ports;
  const bool is_ambiguous = std::ranges::any_of(table.rows, [&](const ParsedShardTable::Row& row) {
    const std::string& own = row.fields[*port];
    return !row.fields[node].empty() &&
           ports.try_emplace(row.fields[node], own).first->second != own;
  });
  if (!is_ambiguous) return {};
  for (ParsedShardTable::Row& row : table.rows) {
    if (!row.fields[node].empty()) row.fields[node] += ":" + row.fields[*port];
  }
  return port;
}

/// Citus keeps the shards of co-located tables with the same hash range on the same nodes. The list
/// has no ranges, and after a split their order is not that of the ids. So a group is the n-th
/// shard of each table among those on the same nodes. Renames each shard after the first of its
/// group.
void name_shards_by_colocation(ParsedShardTable& table, std::size_t shard, std::size_t node,
                               std::size_t colocation, std::size_t table_name) {
  using Id = std::pair<std::size_t, std::string>;  // with its length, for numeric order
  const auto id_of = [&](const Words& fields) { return Id{fields[shard].size(), fields[shard]}; };
  using Nodes = std::set<std::string>;
  std::map<Id, Nodes> nodes;
  for (const ParsedShardTable::Row& row : table.rows)
    nodes[id_of(row.fields)].insert(row.fields[node]);
  // By colocation and nodes, then by table.
  std::map<std::pair<std::string, Nodes>, std::map<std::string, std::set<Id>>> ids;
  for (const ParsedShardTable::Row& row : table.rows) {
    if (row.fields[shard].empty() || row.fields[colocation].empty()) continue;
    const Id id = id_of(row.fields);
    ids[{row.fields[colocation], nodes[id]}][row.fields[table_name]].insert(id);
  }
  std::map<Id, std::string> groups;
  for (const auto& [group, tables] : ids) {
    const std::set<Id>& first = tables.begin()->second;
    for (const auto& [name, own] : tables) {
      if (own.size() != first.size()) continue;  // a partial list does not tell the positions
      auto leader = first.begin();
      for (const Id& id : own) groups[id] = (leader++)->second;
    }
  }
  for (ParsedShardTable::Row& row : table.rows) {
    if (const auto group = groups.find(id_of(row.fields)); group != groups.end())
      row.fields[shard] = group->second;
  }
}

/// The column within whose values the shards are numbered.
std::optional<std::size_t> find_shard_qualifier(const ParsedShardTable& table, std::size_t shard) {
  if (const auto index = table.find_column_named({"index", "topic"})) return index;
  const auto column = table.find_column_named({"table", "table name", "collection"});
  // A range of CockroachDB and a co-location group of Citus hold several tables.
  if (!column || table.find_column_named({"range id", "colocation id"})) return {};
  std::map<std::string, std::string> tables;
  const bool ids_repeat = std::ranges::any_of(table.rows, [&](const ParsedShardTable::Row& row) {
    const std::string& own = row.fields[*column];
    return !own.empty() && tables.try_emplace(row.fields[shard], own).first->second != own;
  });
  return ids_repeat ? column : std::nullopt;
}

/// Whether the leader column flags the leader's row instead of naming its node, which may be
/// called 1.
bool has_leader_flags(const ParsedShardTable& table, std::size_t shard, std::size_t node,
                      std::size_t leader) {
  if (matches_any_name(table.columns[leader], {"is leader", "is primary"})) return true;
  std::set<std::pair<std::string, std::string>> replicas;
  for (const ParsedShardTable::Row& row : table.rows) {
    if (!matches_any_name(row.fields[leader], {"", "0", "1", "y", "n"})) return false;
    for (const std::string& one : split_at_any_of(row.fields[node], "{}[]();, "))
      replicas.emplace(row.fields[shard], one);
  }
  return std::ranges::any_of(table.rows, [&](const ParsedShardTable::Row& row) {
    return !row.fields[leader].empty() &&
           !replicas.contains({row.fields[shard], row.fields[leader]});
  });
}

bool is_shard_load_name(const std::string& name) {
  const ColumnPreview column{.name = name};
  return column.has_any_word_in_name("qps load rate request query querie") &&
         !column.has_any_word_in_name("time current size byte");
}

/// The columns that add up to a row's load: the first with such a name and, if that has only the
/// reads or the writes, its counterpart.
std::vector<std::size_t> find_load_columns(const ParsedShardTable& table) {
  if (const auto searches = table.find_column_named({"search query total"})) return {*searches};
  const auto first = std::ranges::find_if(table.columns, is_shard_load_name);
  if (first == table.columns.end()) return {};
  std::vector columns{static_cast<std::size_t>(first - table.columns.begin())};
  Words words = split_into_words(*first);
  for (std::string& word : words) {
    if (word == "read" || word == "write") word = word == "read" ? "write" : "read";
  }
  const auto other = table.find_column_named({fmt::format("{}", fmt::join(words, " "))});
  if (other && *other != columns[0]) columns.push_back(*other);
  return columns;
}

/// The factor that turns the parsed `sizes` of a column into bytes; 0 if a size has no unit.
double bytes_per_listed_size(const ParsedShardTable& table, std::size_t column,
                             const std::vector<double>& sizes) {
  const bool is_from_citus = table.find_column_named({"shardid"}).has_value();
  const std::string& name = table.columns[column];
  const bool has_bytes = matches_any_name(name, {"range size"}) ||
                         (is_from_citus && matches_any_name(name, {"shard size"}));
  const double header_unit = has_bytes ? 1 : bytes_per_unit_in_name(name);
  // Elasticsearch and pg_size_pretty() write kB for 1,024 bytes.
  const bool is_binary = is_from_citus || table.is_from_elasticsearch();
  double parsed = 0;
  double bytes = 0;
  for (std::size_t i = 0; i < sizes.size(); ++i) {
    if (sizes[i] == 0) continue;
    const std::string& text = table.rows[i].fields[column];
    const std::string unit = fmt::format(
        "{}", fmt::join(split_into_words(text.substr(text.find_last_of("0123456789") + 1)), ""));
    double factor =
        unit.empty() ? header_unit
        : is_listed(unit, "b byte k m g t p kb mb gb tb pb ki mi gi ti pi kib mib gib tib pib") ? 1
                                                                                                : 0;
    if (factor == 0) return 0;
    if (!is_binary && unit.size() == 2 && unit[1] == 'b') {
      for (std::size_t power = std::string_view{" kmgtp"}.find(unit[0]); power > 0; --power)
        factor *= 1000.0 / 1024;
    }
    parsed += sizes[i];
    bytes += sizes[i] * factor;
  }
  return parsed > 0 ? bytes / parsed : 0;
}

/// Lists the `unused` columns, and warns of those that may hold the load.
void report_unused_columns(const ParsedShardTable& table, const std::vector<std::size_t>& unused,
                           ShardList& list) {
  const bool is_assumed_equal = !list.has_loads && list.has_equal_shards();
  Words candidates;
  for (const std::size_t i : unused) {
    list.unused_columns.push_back(field_excerpt(table.columns[i]));
    ColumnPreview column{.name = table.columns[i]};
    if (!is_assumed_equal && !is_shard_load_name(column.name)) continue;
    for (const ParsedShardTable::Row& row : table.rows) column.add(row.fields[i]);
    if (column.has_numbers() && column.values.size() > 1 && !has_id_suffix(column.name) &&
        !column.has_any_word_in_name("port nodeport"))
      candidates.push_back(list.unused_columns.back());
  }
  if (candidates.empty()) return;
  list.warn(fmt::format(R"({} the numbers in "{}")",
                        is_assumed_equal ? "all shards are taken as equal, despite"
                                         : "the load of the shards leaves out",
                        fmt::join(candidates, R"(", ")")),
            is_assumed_equal
                ? "to use a column, rename it to requests or size"
                : "keep one column of requests, or name two read_requests and write_requests");
}

ShardList parse_shard_table(ParsedShardTable table, const std::string& display_name) {
  if (table.columns.empty())
    throw UsageError(fmt::format("{}: the file lists no shards", display_name));
  const auto shard = table.shard_column();
  const auto node = table.node_column();
  if (!shard || !node) {
    throw UsageError(fmt::format(
        "{}: no column names {}; expected a header with shard and node, as "
        "_cat/shards?v prints it, but found {}",
        display_name, shard ? "the nodes" : "the shards", fmt::join(table.columns, ", ")));
  }
  const auto port = name_nodes_by_port(table, *node);
  const auto table_name = table.find_column_named({"table name"});
  const auto colocation = table_name ? table.find_column_named({"colocation id"}) : std::nullopt;
  if (colocation) name_shards_by_colocation(table, *shard, *node, *colocation, *table_name);
  std::map<std::pair<std::string, std::string>, double> group_sizes;  // by shard and node
  const auto index = find_shard_qualifier(table, *shard);
  const auto non_voters = table.find_column_named({"non voting replica"});
  const auto leader =
      table.find_column_named({"lease holder", "leader", "primary", "is leader", "is primary"});
  const bool has_flags = leader && has_leader_flags(table, *shard, *node, *leader);
  const auto role = table.find_column_named({"prirep", "role", "type"});
  const auto either = [](auto first, auto second) { return first ? first : second; };
  const auto size = either(
      table.find_column_named({"store", "dataset"}),
      table.find_column_with_word({"size", "byte", "kb", "mb", "gb", "mib", "gib"}, {"request"}));
  const std::vector<std::size_t> load_columns = find_load_columns(table);
  const std::vector<double> none(table.rows.size());
  const std::vector<double> sizes = size ? table.parse_numeric_column(*size, display_name) : none;
  std::vector<double> loads = none;
  for (const std::size_t column : load_columns)
    std::ranges::transform(loads, table.parse_numeric_column(column, display_name), loads.begin(),
                           std::plus{});
  const LocationColumns locations{table};
  const bool is_from_elasticsearch = table.is_from_elasticsearch();
  ShardListBuilder all{display_name};
  for (std::size_t i = 0; i < table.rows.size(); ++i) {
    const Words& fields = table.rows[i].fields;
    if (fields[*shard].empty()) continue;
    ShardListBuilder::Shard& entry =
        all.find_or_add_shard((index ? fields[*index] + "/" : std::string{}) + fields[*shard]);
    // A shard's size is that of its largest replica; its load is the sum over its replicas.
    entry.size = std::max(
        entry.size, colocation ? group_sizes[{entry.name, fields[*node]}] += sizes[i] : sizes[i]);
    entry.load += loads[i];
    // Elasticsearch lists one node per row, whose name may contain spaces.
    const Words nodes = split_at_any_of(fields[*node].substr(0, fields[*node].find(" ->")),
                                        is_from_elasticsearch ? "" : "{}[]();, ");
    const bool is_primary_row =
        (role && matches_any_name(fields[*role], {"p", "primary", "master", "leader"})) ||
        (leader && matches_any_name(fields[*leader], {"true", "yes", "t"})) ||
        (has_flags && (text_as_number<double>(fields[*leader]) == 1.0 ||
                       matches_any_name(fields[*leader], {"y"})));
    if (non_voters) entry.non_voters = split_at_any_of(fields[*non_voters], "{}[], ");
    for (const std::string& one : nodes) {
      if (std::ranges::contains(entry.non_voters, one)) continue;
      entry.add_replica(one, (is_primary_row && one == nodes.front()) ||
                                 (leader && !has_flags && one == fields[*leader]));
    }
    // Several nodes in one row are in preference order; the order of rows means nothing.
    if (nodes.size() > 1) entry.has_leader = true;
    locations.record_locations(table.rows[i], nodes, all, display_name);
  }
  ShardList list = all.build(is_from_elasticsearch                       ? ListedBy::elasticsearch
                             : table.find_column_named({"lease holder"}) ? ListedBy::cockroachdb
                                                                         : ListedBy::others);
  const std::array used{
      non_voters, shard, node, index,      leader,
      role,       size,  port, colocation, colocation ? table_name : std::nullopt};
  std::vector<std::size_t> unused;
  for (std::size_t i = 0; i < table.columns.size(); ++i) {
    if (!std::ranges::contains(used, std::optional{i}) && !std::ranges::contains(load_columns, i) &&
        !locations.uses(i))
      unused.push_back(i);
  }
  report_unused_columns(table, unused, list);
  if (sizes != none) {
    list.data_bytes = list.total_size() * bytes_per_listed_size(table, *size, sizes);
    list.has_unitless_sizes = list.data_bytes == 0;
  }
  if (leader && list.has_assumed_leaders) {
    list.warn(
        fmt::format(
            R"(the column "{}" gives some shards no leader, so their leaders are spread evenly)",
            field_excerpt(table.columns[*leader])),
        "write the leader's node, or true or 1 in its row");
  }
  return list;
}

}  // namespace

ShardList parse_tabular_shard_list(LineReader& lines, const std::string& path,
                                   const std::string& display_name) {
  const TablePreview preview = preview_table(lines);
  const bool aligned = preview.separator == ' ' || preview.columns.size() < 2;
  return parse_shard_table(
      aligned ? read_space_aligned_table(lines) : read_delimited_table(path, display_name),
      display_name);
}

}  // namespace shardsim::shard_list_formats
