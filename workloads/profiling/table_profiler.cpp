#include "workloads/profiling/table_profiler.h"

#include <algorithm>
#include <array>
#include <bit>
#include <map>
#include <set>
#include <utility>

#include "sim/cluster/types.h"
#include "sim/config/parse_double.h"
#include "sim/config/text.h"
#include "sim/config/unicode.h"
#include "sim/records/names.h"
#include "sim/records/record_reader.h"
#include "workloads/profiling/key_census.h"

namespace shardsim::workloads {

namespace {

constexpr std::size_t kMaxSampledRows = 131'072;
constexpr std::size_t kMaxSampledCells = 20 * kMaxSampledRows;
/// Fewer rows say nothing about uniqueness, growth or containment.
constexpr std::size_t kMinEvidenceRows = 10;
constexpr std::size_t kMaxListedValues = 12;
/// A value is listed with its own share if it has this many requests.
constexpr double kMinListedRequests = 10;

/// Orders ids as numbers if they differ only in their digits: r9 before r10.
bool is_smaller_id(std::string_view a, std::string_view b) {
  return std::pair{a.size(), a} < std::pair{b.size(), b};
}

}  // namespace

TableProfiler::TableProfiler(std::size_t columns)
    : columns_(columns),
      max_sampled_rows_(std::clamp<std::size_t>(kMaxSampledCells / columns, 100, kMaxSampledRows)),
      registers_(columns << kRegisterBits),
      unseen_(columns) {}

void TableProfiler::add(std::span<const std::string_view> fields, double weight,
                        std::size_t operation, std::int64_t time_ns) {
  if (filled_.size() <= operation * columns_) filled_.resize((operation + 1) * columns_);
  for (std::size_t i = 0; i < columns_; ++i) {
    const std::string_view cell = trimmed_field(fields[i]);
    if (is_missing_value(cell)) continue;
    filled_[operation * columns_ + i] += weight;
    const std::uint64_t hash = xxhash_of_name(cell);
    unseen_[i].add(hash);
    std::uint8_t& max_zeros = registers_[i << kRegisterBits | hash >> (64 - kRegisterBits)];
    max_zeros =
        std::max(max_zeros, static_cast<std::uint8_t>(std::countl_zero(hash << kRegisterBits) + 1));
  }
  ++rows_;
  requests_ += weight;
  const std::uint64_t draw = xxhash_of_name({reinterpret_cast<const char*>(&rows_), sizeof rows_});
  const double priority = static_cast<double>(draw) * 0x1p-64 / weight;
  if (priority < threshold_) sample_row(fields, {priority, weight, time_ns, operation});
}

void TableProfiler::sample_row(std::span<const std::string_view> fields, Row row) {
  row.hashes.reserve(columns_);
  for (const std::string_view field : fields.first(columns_)) {
    const std::string_view cell = trimmed_field(field);
    row.hashes.push_back(is_missing_value(cell) ? 0 : xxhash_of_name(cell));
    const std::size_t size = utf8_prefix(cell, kMaxCellBytes).size();
    row.cells += static_cast<char>(size);
    row.cells += cell.substr(0, size);
  }
  row.cells.shrink_to_fit();
  sample_.push_back(std::move(row));
  if (sample_.size() <= max_sampled_rows_) return;
  std::vector<double> priorities;
  for (const Row& r : sample_) priorities.push_back(r.priority);
  const auto cut = priorities.begin() + std::ssize(priorities) * 3 / 4;
  std::ranges::nth_element(priorities, cut);
  threshold_ = *cut;
  std::erase_if(sample_, [this](const Row& r) { return r.priority >= threshold_; });
}

std::string_view TableProfiler::Row::cell(std::size_t column) const {
  std::size_t at = 0;
  for (; column > 0; --column) at += 1 + static_cast<std::size_t>(cells[at]);
  return std::string_view{cells}.substr(at + 1, static_cast<std::size_t>(cells[at]));
}

void TableProfiler::sort_sampled_rows_by_time() {
  std::ranges::stable_sort(sample_, {}, &Row::time_ns);
  // A light row also stands for the rows like it that were not sampled.
  for (Row& row : sample_) row.weight = std::max(row.weight, 1 / threshold_);
  for (std::size_t column = 0; column < columns_; ++column) {
    NameIdTable numbers;
    std::vector<std::uint32_t>& ids = value_ids_.emplace_back();
    for (const Row& row : sample_) {
      ids.push_back(row.hashes[column] == 0 ? kEmpty : numbers.add(row.hashes[column]));
    }
  }
}

double TableProfiler::estimate_distinct_values(std::size_t column) const {
  constexpr std::size_t kRegisters = std::size_t{1} << kRegisterBits;
  constexpr auto kCount = static_cast<double>(kRegisters);
  double sum = 0;
  double unused = 0;
  for (const std::uint8_t zeros : std::span{registers_}.subspan(column * kRegisters, kRegisters)) {
    sum += std::ldexp(1.0, -zeros);
    unused += zeros == 0 ? 1 : 0;
  }
  // Linear counting is less biased up to three values per register.
  if (unused > kCount / 20) return kCount * std::log(kCount / unused);
  return 0.7213 / (1 + 1.079 / kCount) * kCount * kCount / sum;
}

std::vector<std::size_t> TableProfiler::rows_with_nonempty_cell(std::size_t column,
                                                                std::size_t operation) const {
  std::vector<std::size_t> rows;
  for (std::size_t r = 0; r < sample_.size(); ++r) {
    const bool selected = operation == kAllOperations || sample_[r].operation == operation;
    if (selected && value_ids_[column][r] != kEmpty) rows.push_back(r);
  }
  return rows;
}

double TableProfiler::requests_with_nonempty_cell(std::size_t operation, std::size_t column) const {
  const std::size_t at = operation * columns_ + column;
  return at < filled_.size() ? filled_[at] : 0;
}

FileProfile::Column TableProfiler::column_value_statistics(std::size_t column) const {
  struct Value {
    double requests{};
    std::size_t rows{};
    std::size_t first_row{};
  };
  std::vector<Value> values;
  double total = 0;
  for (const std::size_t r : rows_with_nonempty_cell(column, kAllOperations)) {
    const std::uint32_t id = value_ids_[column][r];
    if (id == values.size()) values.push_back({.first_row = r});
    values[id].requests += sample_[r].weight;
    ++values[id].rows;
    total += sample_[r].weight;
  }
  std::ranges::stable_sort(values, std::greater<>{}, &Value::requests);
  FileProfile::Column facts{.distinct = static_cast<double>(values.size())};
  // A sample in which no value is rare has missed none.
  if (sample_.size() < rows_) {
    const double estimate =
        std::min(std::round(estimate_distinct_values(column)), static_cast<double>(rows_));
    const bool rare = std::ranges::contains(values, std::size_t{1}, &Value::rows);
    if (rare || estimate > 1.03 * facts.distinct)
      facts.distinct = std::max(facts.distinct, estimate);
  }
  double filled = 0;
  for (std::size_t at = column; at < filled_.size(); at += columns_) filled += filled_[at];
  facts.empty_share = std::max(0.0, 1 - filled / requests_);
  if (values.empty()) return facts;
  facts.top = {escape_invalid_utf8(sample_[values[0].first_row].cell(column)),
               values[0].requests / total};

  // The Zipf fit needs counts. Weights have an arbitrary unit, so they are scaled to a million.
  const bool weighted = requests_ != static_cast<double>(rows_);
  std::map<double, double, std::greater<>> values_by_count;
  for (const Value& v : values) {
    const double count =
        weighted ? std::ceil(1e6 * v.requests / total) : static_cast<double>(v.rows);
    const bool measured = count >= kMinListedRequests && (weighted || v.rows >= kMinEvidenceRows);
    if (measured && facts.hottest.size() < kMaxListedValues) {
      const Row& row = sample_[v.first_row];
      facts.hottest.push_back(
          {escape_invalid_utf8(row.cell(column)), v.requests / total, row.hashes[column]});
    } else {
      values_by_count[count] += 1;
    }
  }
  KeyCurve tail;
  for (const auto& [count, keys] : values_by_count) tail.push_back({count, keys});
  // Values that all occur once show no skew.
  if (tail.size() > 1)
    facts.exponent = fit_zipf(tail, static_cast<double>(facts.hottest.size())).exponent;
  return facts;
}

bool TableProfiler::has_value_pairs(std::size_t first_column, std::size_t second_column,
                                    double count) const {
  std::set<std::pair<std::uint32_t, std::uint32_t>> pairs;
  for (std::size_t r = 0; r < sample_.size(); ++r) {
    const std::pair ids{value_ids_[first_column][r], value_ids_[second_column][r]};
    if (ids.first == kEmpty || ids.second == kEmpty) continue;
    pairs.insert(ids);
    if (static_cast<double>(pairs.size()) >= count) return true;
  }
  return false;
}

ColumnPreview TableProfiler::sample_column_cells(std::size_t column) const {
  constexpr std::size_t kCells = 500;
  const std::vector<std::size_t> rows = rows_with_nonempty_cell(column, kAllOperations);
  ColumnPreview cells;
  for (std::size_t i = 0; i < rows.size(); i += rows.size() / kCells + 1) {
    cells.add(sample_[rows[i]].cell(column));
  }
  return cells;
}

double TableProfiler::column_mean_for_operation(std::size_t operation, std::size_t column) const {
  double sum = 0;
  double requests = 0;
  for (const std::size_t r : rows_with_nonempty_cell(column, operation)) {
    const std::string_view cell = sample_[r].cell(column);
    const std::optional<double> number = leading_double(cell);
    if (!number) continue;
    sum += *number * sample_[r].weight;
    requests += sample_[r].weight;
  }
  return requests > 0 ? sum / requests : NAN;
}

bool TableProfiler::has_unique_values(std::size_t column, std::size_t operation) const {
  const std::vector<std::size_t> rows = rows_with_nonempty_cell(column, operation);
  std::vector<bool> seen(sample_.size());
  double repeats = 0;
  for (const std::size_t r : rows) {
    repeats += seen[value_ids_[column][r]] ? 1 : 0;
    seen[value_ids_[column][r]] = true;
  }
  // The sample shows a repeat only if it has the earlier row too.
  const double sampled_share = static_cast<double>(sample_.size()) / static_cast<double>(rows_);
  return rows.size() >= kMinEvidenceRows &&
         repeats <= 0.02 * sampled_share * static_cast<double>(rows.size());
}

bool TableProfiler::increases_over_time(std::size_t column, std::size_t operation) const {
  std::vector<std::string_view> cells;
  for (const std::size_t r : rows_with_nonempty_cell(column, operation))
    cells.push_back(sample_[r].cell(column));
  if (cells.size() < kMinEvidenceRows) return false;
  // Rows far apart are compared, since concurrent writers disorder neighbors. Two distances rule
  // out cycles.
  return std::ranges::all_of(std::array{cells.size() / 10, cells.size() / 3},
                             [&](std::size_t distance) {
                               std::size_t larger = 0;
                               for (std::size_t i = distance; i < cells.size(); ++i) {
                                 larger += is_smaller_id(cells[i - distance], cells[i]) ? 1 : 0;
                               }
                               return 100 * larger >= 99 * (cells.size() - distance);
                             });
}

bool TableProfiler::has_functional_dependency(std::size_t determining_column,
                                              std::size_t dependent_column) const {
  const std::vector<std::uint32_t>& children = value_ids_[determining_column];
  const std::vector<std::uint32_t>& parents = value_ids_[dependent_column];
  // A majority vote (Boyer and Moore) finds each child's usual parent.
  struct Vote {
    std::uint32_t parent{kEmpty};
    std::uint32_t lead{};
  };
  std::vector<Vote> votes(sample_.size());
  std::vector<std::uint32_t> rows_of_parent(sample_.size());
  double rows = 0;
  double repeats = 0;
  for (std::size_t r = 0; r < sample_.size(); ++r) {
    if (children[r] == kEmpty || parents[r] == kEmpty) continue;
    Vote& vote = votes[children[r]];
    repeats += vote.parent == kEmpty ? 0 : 1;
    if (vote.lead == 0) vote.parent = parents[r];
    vote.lead = vote.parent == parents[r] ? vote.lead + 1 : vote.lead - 1;
    ++rows_of_parent[parents[r]];
    ++rows;
  }
  if (repeats < kMinEvidenceRows) return false;
  double strays = 0;
  for (std::size_t r = 0; r < sample_.size(); ++r) {
    if (children[r] == kEmpty || parents[r] == kEmpty) continue;
    strays += votes[children[r]].parent == parents[r] ? 0 : 1;
  }
  const double strays_by_chance = repeats * (1 - std::ranges::max(rows_of_parent) / rows);
  return strays_by_chance >= 5 && strays <= 0.02 * repeats && strays <= 0.1 * strays_by_chance;
}

}  // namespace shardsim::workloads
