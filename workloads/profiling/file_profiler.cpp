#include "workloads/profiling/file_profiler.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <optional>
#include <string_view>

#include "sim/config/text.h"
#include "sim/config/unicode.h"
#include "sim/engine/error.h"
#include "sim/records/edge_reader.h"
#include "sim/records/key_reader.h"
#include "sim/records/table_preview.h"
#include "sim/records/table_reader.h"
#include "workloads/profiling/input_checks.h"
#include "workloads/profiling/key_census.h"
#include "workloads/profiling/log_columns.h"
#include "workloads/profiling/size_profile.h"
#include "workloads/profiling/table_design.h"
#include "workloads/profiling/table_profiler.h"
#include "workloads/rate_profile.h"
#include "workloads/trace_reader.h"

namespace shardsim::workloads {

namespace {

FileDeclaration declaration_of(const ProfileRequest& request) {
  using Contents = FileDeclaration::Contents;
  return {.contents = request.system == kTableSystem ? Contents::table_rows
                      : request.system == "feed"     ? Contents::graph
                                                     : Contents::unknown,
          .key = request.key,
          .weight = request.weight,
          .time = request.time};
}

TimeUnit requested_time_unit(const ProfileRequest& request) {
  if (request.time_unit.empty()) return TimeUnit::s;
  std::vector<std::string_view> names;
  for (const Option& unit : kTimeUnitOptions) {
    if (unit.name == request.time_unit) return static_cast<TimeUnit>(names.size());
    names.push_back(unit.name);
  }
  throw UsageError(fmt::format(R"(--time-unit: there is no "{}"; one of {})", request.time_unit,
                               fmt::join(names, ", ")));
}

/// The column with a role in a catalog: the role's own name, or else a usual one. `names.size()` if
/// there is none.
std::size_t find_catalog_column(std::span<const std::string> names, std::string_view role,
                                const std::string& file) {
  constexpr auto kUsualNames =
      std::to_array<std::pair<std::string_view, std::string_view>>({{"video", "video_id"},
                                                                    {"video", "id"},
                                                                    {"creator", "creator_id"},
                                                                    {"creator", "channel_id"},
                                                                    {"creator", "channel"},
                                                                    {"creator", "channel_title"},
                                                                    {"creator", "channel_name"},
                                                                    {"creator", "uploader_id"},
                                                                    {"creator", "uploader"},
                                                                    {"tags", "video_tags"},
                                                                    {"tags", "hashtags"},
                                                                    {"tags", "keywords"},
                                                                    {"views", "view_count"},
                                                                    {"views", "play_count"},
                                                                    {"views", "plays"}});
  std::size_t column = find_column_index(names, role, file);
  for (const auto& [its_role, name] : kUsualNames) {
    if (its_role == role && column == names.size()) column = find_column_index(names, name, file);
  }
  return column;
}

/// Decides from a table's column names what its rows are, and gives the columns of a log their
/// roles.
void assign_table_columns(const ProfileRequest& request, FileLayout& layout) {
  const TablePreview& preview = layout.reading.preview;
  if (preview.rows == 0) {
    throw UsageError(fmt::format("{}: there is a header, {}, but no row below it", request.file,
                                 preview.column_names_text()));
  }
  layout.columns = preview.column_names();
  const auto has = [&](std::string_view name) {
    return find_column_index(layout.columns, name, request.file) < layout.columns.size();
  };
  const bool log = request.system == kTableSystem || !request.time.empty() || !request.key.empty();
  const auto has_role = [&](std::string_view role) {
    return find_catalog_column(layout.columns, role, request.file) < layout.columns.size();
  };
  // A log of views may have the other columns too, but no counts.
  if (!log && (std::ranges::all_of(std::array{"video", "creator", "tags"}, has) ||
               std::ranges::all_of(std::array{"video", "creator", "tags", "views"}, has_role))) {
    layout.kind = FileKind::videos;
    return;
  }
  LogColumns columns{request, preview};
  const bool narrow = !columns.has_timestamp_column() && preview.columns.size() <= 2;
  const bool edge_list = !columns.has_timestamp_column() && preview.columns.size() <= 3;
  const bool tenants =
      columns.has_tenant_column() && request.system.empty() && !request.systems.empty();
  if (!log && !columns.has_operation_column() &&
      EdgeReader::has_user_columns(preview, !edge_list)) {
    layout.kind = FileKind::followers;
  } else if (!log && !columns.has_operation_column() && narrow && !tenants) {
    layout.kind = FileKind::keys;
  } else {
    columns.choose_system_and_column_roles(layout);
  }
}

void set_web_log_layout(const ProfileRequest& request, FileLayout& layout) {
  layout.kind = FileKind::web_log;
  layout.columns = layout.reading.column_names();
  layout.trace.format = TraceFormat::common_log;
  layout.trace.has_columns = true;
  const bool default_key = request.key.empty() && request.system != kTableSystem;
  TraceColumns& columns = layout.trace.columns = {.time = "time",
                                                  .key = default_key ? "host" : request.key,
                                                  .value_size = "size",
                                                  .client = "method"};
  ColumnRoles roles{request.file, layout.columns};
  roles.assign_role_to_named_column({.label = "time"}, columns.time);
  roles.assign_role_to_named_column({.label = "size"}, columns.value_size);
  roles.assign_role_to_named_column({.label = "operation"}, columns.client);
  roles.assign_role_to_named_column({.label = "key", .option = "--key"}, columns.key);
  if (default_key)
    roles.note_rejected_candidate(find_column_index(layout.columns, "path", ""),
                                  {.option = "--key"});
  layout.uses = roles.role_of_each_column();
}

void check_columns(const ProfileRequest& request, const FileReading& reading) {
  const TablePreview& preview = reading.preview;
  if (preview.columns.empty())
    throw UsageError(fmt::format("{}: the file has no rows", request.file));
  check_column_limit(request, preview);
  if (reading.is_declared) return;
  if (preview.separator != ' ' && !reading.is_log()) check_header_width(request, preview);
  if (!preview.names) check_no_row_numbers(request, preview);
}

}  // namespace

FileLayout detect_file_layout(const ProfileRequest& request) {
  LineReader lines{request.file, request.file};
  FileLayout layout{.system = request.system};
  layout.trace.file = request.file;
  layout.trace.bad_rows = BadRows::skip;
  TextLine line;
  if (!lines.next(line)) throw UsageError(fmt::format("{}: the file is empty", request.file));
  layout.trace.time_unit = requested_time_unit(request);
  layout.reading = classify_file(lines, declaration_of(request));
  const FileReading& reading = layout.reading;
  if (reading.format != FileFormat::access_log) check_columns(request, reading);
  switch (reading.format) {
    case FileFormat::undecided:
      throw UsageError(reading.ambiguity);
    case FileFormat::access_log:
      set_web_log_layout(request, layout);
      break;
    case FileFormat::cache_trace:
      layout.kind = FileKind::cache_trace;
      layout.trace.columns.time = "timestamp";
      break;
    case FileFormat::edge_list:
      layout.kind = FileKind::followers;
      break;
    case FileFormat::key_list:
    case FileFormat::numbered_columns:
      layout.kind = FileKind::keys;
      // A single column of numbers or dates may have tenants or times.
      if (reading.list.header_line > 0 && reading.preview.header)
        assign_table_columns(request, layout);
      break;
    case FileFormat::table:
      assign_table_columns(request, layout);
      check_table_is_log(request, reading.preview, lines.text().has_synthetic_header(), layout);
      break;
  }
  // Indexed by FileKind.
  constexpr std::array kSystemOfKind{"", "analytics", "kv_store", "kv_store", "feed", "video"};
  if (layout.system.empty()) layout.system = kSystemOfKind[static_cast<std::size_t>(layout.kind)];
  if (layout.system == kTableSystem && layout.uses.empty()) {
    throw UsageError(
        fmt::format("{}: the table system needs a header with the column names", request.file));
  }
  return layout;
}

}  // namespace shardsim::workloads

namespace shardsim {

namespace workloads {

namespace {

/// Counts requests by operation. Names that differ only in case are one operation.
class OperationCounts {
 public:
  static constexpr std::size_t kMaxNames = 64;

  /// Returns the operation's index, or kMaxNames if there are too many operations.
  std::size_t count_requests_of_operation(std::string_view name, double requests) {
    auto found = index_.find(name);
    if (found == index_.end()) {
      const std::string lowercase = lower_case(name);
      if (!index_.contains(lowercase) && counts_.size() == kMaxNames) return kMaxNames;
      const auto [same, added] = index_.emplace(lowercase, counts_.size());
      if (added) counts_.emplace_back(name, 0);
      found = index_.emplace(name, same->second).first;
    }
    counts_[found->second].second += requests;
    return found->second;
  }
  /// Each operation in its first spelling, by index.
  const std::vector<std::pair<std::string, double>>& requests_by_operation() const {
    return counts_;
  }

 private:
  std::map<std::string, std::size_t, std::less<>> index_;
  std::vector<std::pair<std::string, double>> counts_;
};

/// Statistics collected in one pass over a file.
struct FileCounts {
  KeyCensus keys{};
  RateProfile rate{};
  SizeProfile sizes{};
  OperationCounts operations{};
  std::optional<TableProfiler> table{};  ///< takes the place of `keys` for the table system
  bool dates{};
  std::uint64_t unusable_rows{};  ///< skipped rows, other than totals and counts of zero
};

/// Max number of hot keys that are listed with their own share.
constexpr std::size_t kMaxListedKeys = 300;

/// The factor that turns key weights into request counts. Counting takes time per request, so
/// fractional weights, or a total above 4 million, are scaled to a total of 1 million.
double requests_per_unit_row_weight(double requests, bool whole) {
  return whole && requests <= 4e6 ? 1 : 1e6 / requests;
}

void count_skipped_row(FileProfile& facts, std::string_view cause, std::uint64_t line,
                       const std::string& problem) {
  if (facts.bad_rows++ == 0) facts.first_bad = problem;
  facts.skipped.add(cause, line, problem);
}

/// The operations that TraceReader needs to parse the operation column of a cache trace.
constexpr std::array<Operation, 2> kCacheOperations{
    {{{"get", ""}, Access::read}, {{"put", ""}, Access::write}}};

double requests_per_unit_weight_in_log(TraceReader& reader) {
  double requests = 0;
  bool whole = true;
  TraceRow row;
  for (auto found = reader.next(row); found != TraceReader::Found::end; found = reader.next(row)) {
    if (found != TraceReader::Found::row) continue;
    requests += row.weight;
    whole = whole && row.weight == std::floor(row.weight);
  }
  reader.rewind();
  return requests_per_unit_row_weight(requests, whole);
}

void count_request_log_rows(const ProfileRequest& request, const FileLayout& layout,
                            FileCounts& counts, FileProfile& facts) {
  const bool cache = layout.kind == FileKind::cache_trace;
  TraceConfig trace = layout.trace;
  const TraceColumns& columns = trace.columns;
  if (layout.system == kTableSystem) {
    counts.table.emplace(layout.uses.size());
    trace.columns.key.clear();  // queries need not fill it
  }
  TraceReader reader{
      trace, trace.file,
      cache ? std::span<const Operation>{kCacheOperations} : std::span<const Operation>{}};
  const bool weighted = !columns.weight.empty();
  const double scale = weighted ? requests_per_unit_weight_in_log(reader) : 1;
  // Without an operation column, a row is a new record, unless it is a count of requests.
  const std::string_view only_operation = !counts.table || !columns.client.empty() ? ""
                                          : weighted                               ? "read"
                                                                                   : "insert";
  double scaled_requests = 0;
  TraceRow row;
  for (auto found = reader.next(row); found != TraceReader::Found::end; found = reader.next(row)) {
    if (found == TraceReader::Found::bad_row) {
      const std::string_view column = reader.column_of_last_error();
      count_skipped_row(facts, column.empty() ? "malformed" : fmt::format("bad \"{}\"", column),
                        reader.line(), reader.last_bad_row_error());
      ++counts.unusable_rows;
      continue;
    }
    const std::string_view name = cache ? kCacheOperations[row.operation->index()].name
                                  : row.client.empty() ? only_operation
                                                       : row.client;
    if (row.weight == 0 ||
        (weighted && is_total_row(reader.fields(), row.weight, facts.requests))) {
      count_skipped_row(facts, row.weight == 0 ? "no requests" : "a total", reader.line(), "");
      continue;
    }
    if (counts.table && (name.empty() || reader.fields().size() < layout.uses.size())) {
      count_skipped_row(facts, "no operation", reader.line(), "");
      ++counts.unusable_rows;
      continue;
    }
    if (++facts.rows % 16'384 == 0 && request.progress) request.progress(reader.fraction_read());
    facts.requests += row.weight;
    if (!columns.time.empty())
      counts.rate.add(row.time_ns, static_cast<std::uint64_t>(std::ceil(row.weight)));
    const std::size_t operation =
        name.empty() ? 0 : counts.operations.count_requests_of_operation(name, row.weight);
    if (counts.table && operation == OperationCounts::kMaxNames) {
      throw UsageError(
          fmt::format("{}:{}: the column \"{}\" has more than {} operations; --operation names "
                      "another column, or none",
                      trace.file, reader.line(), columns.client, OperationCounts::kMaxNames));
    }
    if (counts.table) counts.table->add(reader.fields(), row.weight, operation, row.time_ns);
    // Carrying the remainder keeps rows that are lighter than one scaled request in proportion.
    for (scaled_requests += row.weight * scale; scaled_requests >= 0.5; --scaled_requests) {
      if (!counts.table) counts.keys.add(row.key);
      if (row.value_size) counts.sizes.add(row.value_size->count);
    }
  }
  facts.merged_rows = reader.merged_line_item_count();
  if (facts.merged_rows > 0) facts.order_id = columns.order_id;
  counts.dates = reader.has_dates();
  facts.layout = reader.describe_layout();
}

void count_rows_of_list_file(const ProfileRequest& request, const FileLayout& layout,
                             FileCounts& counts, FileProfile& facts) {
  const std::string& file = request.file;
  if (layout.kind == FileKind::keys) {
    double weight = 0;
    bool whole = true;
    KeyReader first{file, file, layout.reading, request.key, request.weight};
    for (std::string_view key; first.next(key, weight); ++facts.rows) {
      facts.requests += weight;
      whole = whole && weight == std::floor(weight);
    }
    const double scale = requests_per_unit_row_weight(facts.requests, whole);
    KeyReader keys{file, file, layout.reading, request.key, request.weight};
    for (std::string_view key; facts.requests > 0 && keys.next(key, weight);) {
      for (auto n = std::llround(weight * scale); n > 0; --n) counts.keys.add(key);
    }
    facts.layout = first.describe_detected_format();
    counts.unusable_rows = first.keyless_row_count();
    return;
  }
  if (layout.kind == FileKind::followers) {
    EdgeReader edges{file, file, false};
    for (std::pair<std::string_view, std::string_view> edge; edges.next(edge);) {
      counts.keys.add(edge.second);
    }
    facts.layout = edges.describe_detected_format();
  } else {
    TableReader videos{file,
                       file,
                       "catalog",
                       {layout.columns[find_catalog_column(layout.columns, "creator", file)]}};
    for (auto found = videos.next(); found != TableReader::Found::end; found = videos.next()) {
      const std::string_view creator =
          found == TableReader::Found::row
              ? trimmed_field(videos.fields()[videos.file_column_of(0)])
              : "";
      if (!creator.empty()) {
        counts.keys.add(creator);
      } else {
        count_skipped_row(facts, "no creator", videos.line_number(), "");
        ++counts.unusable_rows;
      }
    }
    facts.layout = videos.describe_layout();
    ColumnRoles roles{file, videos.column_names()};
    for (const char* role : {"video", "creator", "tags", "views"}) {
      const std::size_t column = find_catalog_column(videos.column_names(), role, file);
      if (column < videos.column_names().size()) roles.assign(column, role);
    }
    facts.uses = roles.role_of_each_column();
  }
  facts.rows = counts.keys.counted_row_count();
  facts.requests = static_cast<double>(facts.rows);
}

void fill_key_statistics(const FileCounts& counts, FileProfile& facts) {
  const KeyCurve curve = counts.keys.frequency_histogram();
  const ZipfFit fit = fit_zipf(curve);
  facts.keys = counts.keys.distinct_key_count();
  facts.exponent = fit.exponent;
  facts.keys_of_law = fit.keys;
  facts.gap = max_cdf_error(curve, fit);
  for (KeyCensus::HotKey& key : counts.keys.hottest_keys(kMaxListedKeys)) {
    facts.hottest.push_back({escape_invalid_utf8(key.name), key.share});
  }
  const auto listed = static_cast<double>(facts.hottest.size());
  const ZipfFit tail = fit_zipf(curve_without_top_keys(curve, listed), listed);
  facts.tail_exponent = tail.exponent;
  facts.keys_in_all = listed + std::max(0.0, tail.keys);
}

/// Counts per time bucket (`weighted`) do not show when their requests arrived.
FileProfile::Times arrival_statistics(const FileCounts& counts, bool weighted) {
  const RateProfile& rate = counts.rate;
  FileProfile::Times t{.dates = counts.dates,
                       .first_ns = rate.first_ns(),
                       .last_ns = rate.last_ns(),
                       .parts = rate.time_intervals(),
                       .busiest = rate.busiest_interval(),
                       .steps = rate.rate_steps()};
  const std::vector<RateProfile::Dispersion> all = rate.dispersion_index_by_window_width();
  if (all.empty() || weighted) return t;
  // Report the most informative window: the one with the most significant burstiness or, if there
  // is none, the one with the smallest standard error.
  const auto significance = [](const RateProfile::Dispersion& d) {
    const double sigmas = std::abs(d.index - 1) / d.uncertainty;
    return sigmas > 5 ? sigmas : -d.uncertainty;
  };
  const RateProfile::Dispersion& best = *std::ranges::max_element(all, {}, significance);
  t.window = Duration{best.window_ns};
  t.dispersion = best.index;
  t.dispersion_error = best.uncertainty;
  Bursts bursts;
  if (fit_bursts(all, Rate{t.mean_rate()}, bursts)) {
    t.bursts = {bursts.on, bursts.off, bursts.off_ratio};
  }
  return t;
}

}  // namespace

}  // namespace workloads

double FileProfile::Times::mean_rate() const {
  double counted = 0;
  double seconds = 0;
  for (const Part& p : parts) {
    counted += p.rows;
    seconds += static_cast<double>(p.length_ns) * 1e-9;
  }
  return counted / seconds;
}

FileProfile profile_data_file(const ProfileRequest& request) {
  using namespace workloads;
  const FileLayout layout = detect_file_layout(request);
  const TraceColumns& columns = layout.trace.columns;
  FileProfile facts{.kind = layout.kind,
                    .columns = layout.columns,
                    .time = columns.time,
                    .key = columns.key,
                    .size = columns.value_size,
                    .operation = columns.client,
                    .system = layout.system,
                    .system_reason = layout.system_reason,
                    .uses = layout.uses,
                    .time_of_day = columns.time_of_day,
                    .weight = columns.weight,
                    .time_unit = request.time_unit,
                    .warning = layout.reading.ambiguity};
  FileCounts counts;
  if (layout.kind <= FileKind::cache_trace) {
    count_request_log_rows(request, layout, counts, facts);
  } else {
    count_rows_of_list_file(request, layout, counts, facts);
  }
  if (facts.rows == 0 || (!counts.table && counts.keys.counted_row_count() == 0)) {
    const std::vector<std::string> skipped = facts.skipped.describe_by_cause();
    throw UsageError(fmt::format("{}: no row has a request{}{}", request.file,
                                 skipped.empty() ? "" : "; skipped ", fmt::join(skipped, "; ")));
  }
  check_most_rows_are_used(request, facts, counts.unusable_rows);
  if (!columns.time.empty() && counts.rate.first_ns() == counts.rate.last_ns()) {
    throw UsageError(fmt::format(
        "{}: {}; a rate needs rows of different times (--time none ignores the column \"{}\")",
        request.file, facts.rows == 1 ? "there is one row only" : "all rows have the same time",
        columns.time));
  }
  if (!columns.time.empty()) facts.times = arrival_statistics(counts, !columns.weight.empty());
  if (counts.table) {
    counts.table->sort_sampled_rows_by_time();
    infer_table_schema(request, layout, *counts.table, counts.operations.requests_by_operation(),
                       facts);
  } else if (counts.keys.distinct_key_count() < 2) {
    throw UsageError(
        fmt::format("{}: all rows have the same key, {}, so there is nothing to spread over nodes. "
                    "--key names another column; if these are measurements of a database, --costs "
                    "calibrates service times from them",
                    request.file, counts.keys.example_key_name()));
  } else {
    fill_key_statistics(counts, facts);
  }
  if (counts.sizes.counted_row_count() > 0) {
    facts.sizes = FileProfile::ValueSizes{.measured = counts.sizes.size_distribution(),
                                          .mean = counts.sizes.mean(),
                                          .median = counts.sizes.quantile(0.5),
                                          .p99 = counts.sizes.quantile(0.99)};
  }
  for (const auto& [name, requests] : counts.operations.requests_by_operation()) {
    facts.operations.emplace_back(name, static_cast<std::uint64_t>(std::ceil(requests)));
  }
  std::ranges::sort(facts.operations);
  std::ranges::stable_sort(facts.operations, std::greater<>{},
                           &std::pair<std::string, std::uint64_t>::second);
  return facts;
}

}  // namespace shardsim
