#include "workloads/fit/look_at_file.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <string_view>

#include "sim/engine/error.h"
#include "sim/records/edge_reader.h"
#include "sim/records/key_reader.h"
#include "sim/records/names.h"
#include "sim/records/table_preview.h"
#include "sim/records/table_reader.h"
#include "workloads/fit/key_census.h"
#include "workloads/fit/size_profile.h"
#include "workloads/rate_profile.h"
#include "workloads/trace_reader.h"
#include "workloads/web_log.h"

namespace shardsim::workloads {

namespace {

constexpr std::string_view kTimeWords =
    "time timestamp datetime date at ts t when created placed moment start day second epoch";
constexpr std::string_view kSizeWords = "size byte length";
constexpr std::string_view kOperationWords =
    "operation op method action command verb event type kind";
// Columns such as "Shipping Method" are not operation columns.
constexpr std::string_view kShopWords = "shipping payment delivery";
constexpr std::string_view kIdWords = "id key code name no number nr";
constexpr std::string_view kItemWords = "item lineitem product sku article stock";

/// Whether a column name is `entity_name`, alone or with an id suffix: "order", "OrderID",
/// "order_no", "Order #", "sales_order_number", but not "order_date" or "order_status".
bool is_id_column_of(std::string_view column, const std::string& entity_name) {
  const std::vector<std::string> words = split_into_words(column);
  const std::string name = fmt::format("{}", fmt::join(words, ""));
  constexpr std::array kSuffixes{"id",   "no",  "nr",  "num",      "number",
                                 "code", "key", "ref", "reference"};
  return name == entity_name || std::ranges::any_of(kSuffixes, [&](const char* suffix) {
           return name.ends_with(entity_name + suffix);
         });
}

/// Guesses the columns that the user did not name.
class ColumnGuesser {
 public:
  ColumnGuesser(const FitFileRequest& question, const TablePreview& look)
      : question_(question), look_(look) {}

  std::string guess_time_column() const {
    if (!question_.time.empty()) return question_.time;
    const auto named = [](const ColumnPreview& c) { return c.has_any_word_in_name(kTimeWords); };
    for (const bool by_name : {true, false}) {
      const ColumnPreview* best = nullptr;  // the column that is filled in the most rows
      for (const ColumnPreview& c : look_.columns) {
        const bool more = best == nullptr || c.filled > best->filled;
        if (c.filled > 0 && c.dates && named(c) == by_name && more) best = &c;
      }
      if (best != nullptr) return best->name;
    }
    for (const ColumnPreview& c : look_.columns) {
      if (c.filled > 0 && c.numbers && named(c)) return c.name;
    }
    return "";
  }
  std::string guess_key_column(const std::string& time) const {
    if (!question_.key.empty()) return question_.key;
    for (const std::string& word : question_.key_words) {
      const ColumnPreview* best = nullptr;
      for (const ColumnPreview& c : look_.columns) {
        if (c.name == time || c.filled == 0 || !c.has_any_word_in_name(word)) continue;
        const bool better =
            best != nullptr && c.has_any_word_in_name("id") && !best->has_any_word_in_name("id");
        if (best == nullptr || better) best = &c;
      }
      if (best != nullptr) return best->name;
    }
    for (const ColumnPreview& c : look_.columns) {
      const bool name = !c.numbers || (c.whole && c.has_any_word_in_name(kIdWords));
      if (c.name != time && name && !c.dates && c.has_repeated_values()) return c.name;
    }
    // With very many keys, the first rows may contain no repeated key.
    for (const ColumnPreview& c : look_.columns) {
      if (c.name != time && !c.numbers && !c.dates) return c.name;
    }
    return "";
  }
  std::string guess_size_column() const {
    if (!question_.size.empty()) return question_.size;
    for (const ColumnPreview& c : look_.columns) {
      if (c.filled > 0 && c.whole && c.has_any_word_in_name(kSizeWords)) return c.name;
    }
    return "";
  }
  std::string guess_operation_column(const std::string& key) const {
    if (!question_.operation.empty()) return question_.operation;
    for (const ColumnPreview& c : look_.columns) {
      const bool few = c.filled > 0 && c.values.size() <= 20 && !c.numbers && !c.dates;
      const bool operation =
          c.has_any_word_in_name(kOperationWords) && !c.has_any_word_in_name(kShopWords);
      if (c.name != key && few && operation) return c.name;
    }
    return "";
  }
  /// The name of the order id column, if the table also has a column of line items.
  std::string guess_order_id_column(const std::string& key) const {
    if (!question_.order_id.empty()) return question_.order_id == "none" ? "" : question_.order_id;
    if (look_.find_column_named_any_of(kItemWords) == look_.columns.size()) return "";
    // Shopify's export calls the order id "Name".
    const bool shopify = look_.find_column_named_any_of("lineitem") < look_.columns.size();
    for (const char* document : {"order", "invoice", "receipt"}) {
      for (const ColumnPreview& c : look_.columns) {
        const bool id = is_id_column_of(c.name, document) || (shopify && c.name == "Name");
        if (id && c.name != key && c.values.size() > 1) return c.name;
      }
    }
    return "";
  }
  [[noreturn]] void throw_missing_column(const char* what, const char* option) const {
    throw UsageError(
        fmt::format("{}: no column seems to have {}; it has {}. Name the column with {}",
                    question_.file, what, look_.column_names_text(), option));
  }

 private:
  const FitFileRequest& question_;
  const TablePreview& look_;
};

void guess_trace_columns(const FitFileRequest& request, const TablePreview& preview,
                         TraceColumns& columns) {
  const ColumnGuesser guess{request, preview};
  columns.time = guess.guess_time_column();
  if (columns.time.empty()) guess.throw_missing_column("times", "--time");
  columns.key = guess.guess_key_column(columns.time);
  if (columns.key.empty()) guess.throw_missing_column("keys, such as customers", "--key");
  columns.value_size = guess.guess_size_column();
  columns.client = guess.guess_operation_column(columns.key);
  columns.order_id = guess.guess_order_id_column(columns.key);
}

/// Classifies a table that has a header.
FileKind classify_table_file(const FitFileRequest& request, const TablePreview& preview) {
  const auto has = [&](std::string_view name) {
    return std::ranges::count(preview.columns, name, &ColumnPreview::name) > 0;
  };
  if (!request.time.empty() || !request.key.empty()) return FileKind::table;
  if (has("video") && has("creator") && has("tags")) return FileKind::videos;
  const bool no_time_column = ColumnGuesser{request, preview}.guess_time_column().empty();
  if (EdgeReader::has_user_columns(preview, !no_time_column)) return FileKind::followers;
  const bool keys = no_time_column && preview.header && preview.columns.size() == 2;
  return keys || preview.columns.size() == 1 ? FileKind::keys : FileKind::table;
}

/// Classifies a list without a header. Throws UsageError if its kind is ambiguous.
FileKind classify_list_file(const FitFileRequest& request, const TablePreview& preview) {
  const std::vector<ColumnPreview>& columns = preview.columns;
  const auto is_name = [](const ColumnPreview& c) { return !c.numbers && !c.dates; };
  if (columns.size() == 1) {
    const bool words = std::ranges::none_of(
        columns[0].values, [](const std::string& text) { return text.find(' ') != text.npos; });
    if (words && !columns[0].dates) return FileKind::keys;
  }
  if (columns.size() == 2) {
    // `sort | uniq -c` prints each key once, after its count.
    const std::size_t key = columns[0].numbers ? 1 : 0;
    const bool counted = columns[1 - key].numbers && is_name(columns[key]);
    const bool once = columns[key].values.size() == columns[key].filled;
    if (counted && once && (key == 1 || preview.separator != ' ')) return FileKind::keys;
    const bool users = std::ranges::any_of(columns[0].values, [&](const std::string& name) {
      return columns[1].values.contains(name);
    });
    const bool numbers = columns[0].whole && columns[1].whole && columns[0].has_repeated_values();
    if ((users && is_name(columns[0]) && is_name(columns[1])) || numbers) {
      return FileKind::followers;
    }
  }
  throw UsageError(fmt::format(
      "{}: the first line is not a header, and fit does not recognize the format. Add a header "
      "with the column names, such as time{}customer, key{}requests or follower{}followed",
      request.file, preview.separator, preview.separator, preview.separator));
}

}  // namespace

FileLayout detect_file_layout(const FitFileRequest& request) {
  LineReader lines{request.file, request.file};
  FileLayout layout;
  layout.trace.file = request.file;
  layout.trace.bad_rows = BadRows::skip;
  TextLine line;
  std::array<std::string_view, kWebLogColumns.size()> fields{};
  if (!lines.next(line)) throw UsageError(fmt::format("{}: the file is empty", request.file));
  if (split_web_log_line(line.text(), fields)) {
    layout.kind = FileKind::web_log;
    layout.columns.assign(kWebLogColumns.begin(), kWebLogColumns.end());
    layout.trace.format = TraceFormat::common_log;
    layout.trace.has_columns = true;
    layout.trace.columns = {.time = "time",
                            .key = request.key.empty() ? "host" : request.key,
                            .value_size = "size",
                            .client = "method"};
    return layout;
  }
  const TablePreview look = preview_table(lines);
  const std::vector<ColumnPreview>& columns = look.columns;
  if (columns.empty()) throw UsageError(fmt::format("{}: the file has no rows", request.file));
  if (columns.size() == 7 && look.separator == ',' && columns[0].numbers && !columns[5].numbers &&
      columns[6].numbers && !look.names) {
    layout.kind = FileKind::cache_trace;
    layout.trace.columns.time = "timestamp";
    return layout;
  }
  const bool header =
      look.names &&
      (look.header || columns.size() > 2 || EdgeReader::has_user_columns(look, false) ||
       columns[0].has_any_word_in_name(kTimeWords) || !request.time.empty());
  layout.kind = header ? classify_table_file(request, look) : classify_list_file(request, look);
  if (!header) return layout;
  if (look.rows == 0) {
    throw UsageError(fmt::format("{}: there is a header, {}, but no row below it", request.file,
                                 look.column_names_text()));
  }
  for (const ColumnPreview& c : columns) layout.columns.push_back(c.name);
  if (layout.kind == FileKind::table) {
    layout.trace.has_columns = true;
    guess_trace_columns(request, look, layout.trace.columns);
  }
  return layout;
}

}  // namespace shardsim::workloads

namespace shardsim {

namespace workloads {

namespace {

/// Statistics collected in one pass over a file.
struct FileCounts {
  KeyCensus keys{};
  RateProfile rate{};
  SizeProfile sizes{};
  std::map<std::string, std::uint64_t, std::less<>> operations{};
  std::uint64_t bad_rows{};
  std::uint64_t merged_rows{};
  std::string first_bad{};
  bool dates{};
  std::string layout{};
};

constexpr std::size_t kMaxOperationNames = 100;
/// Max number of hot keys that are listed with their own share.
constexpr std::size_t kMaxListedKeys = 300;

void count_operation(FileCounts& c, std::string_view word) {
  const auto found = c.operations.find(word);
  if (found != c.operations.end()) {
    ++found->second;
  } else if (c.operations.size() < kMaxOperationNames) {
    c.operations.emplace(word, 1);
  }
}

void count_bad_row(FileCounts& c, const std::string& problem) {
  if (c.bad_rows++ == 0) c.first_bad = problem;
}

/// The operations that TraceReader needs to parse the operation column of a cache trace.
constexpr std::array<Operation, 2> kCacheOperations{
    {{{"get", ""}, Access::read}, {{"put", ""}, Access::write}}};

void count_trace_rows(const FileLayout& layout, FileCounts& c) {
  const bool cache = layout.kind == FileKind::cache_trace;
  TraceReader reader{
      layout.trace, layout.trace.file,
      cache ? std::span<const Operation>{kCacheOperations} : std::span<const Operation>{}};
  TraceRow row;
  for (auto found = reader.next(row); found != TraceReader::Found::end; found = reader.next(row)) {
    if (found == TraceReader::Found::bad_row) {
      count_bad_row(c, reader.problem());
      continue;
    }
    c.rate.add(row.time_ns);
    c.keys.add(row.key);
    if (row.value_size) c.sizes.add(row.value_size->count);
    if (cache) {
      count_operation(c, kCacheOperations[row.operation->index()].name);
    } else if (!row.client.empty()) {
      count_operation(c, row.client);
    }
  }
  c.merged_rows = reader.merged_rows();
  c.dates = reader.has_dates();
  c.layout = reader.describe_layout();
}

void count_list_rows(const FileLayout& layout, FileCounts& c) {
  const std::string& file = layout.trace.file;
  if (layout.kind == FileKind::keys) {
    double weight = 0;
    double requests = 0;
    bool whole = true;
    KeyReader first{file, file};
    for (std::string_view key; first.next(key, weight); requests += weight) {
      whole = whole && weight == std::floor(weight);
    }
    // The census counts requests one by one, so large totals are scaled down to a million.
    const double scale = whole && requests <= 4e6 ? 1 : 1e6 / requests;
    KeyReader keys{file, file};
    for (std::string_view key; keys.next(key, weight);) {
      for (auto n = std::llround(weight * scale); n > 0; --n) c.keys.add(key);
    }
    c.layout = keys.describe_detected_format();
  } else if (layout.kind == FileKind::followers) {
    EdgeReader edges{file, file, false};
    for (std::pair<std::string_view, std::string_view> edge; edges.next(edge);) {
      c.keys.add(edge.second);
    }
    c.layout = edges.describe_detected_format();
  } else {
    TableReader videos{file, file, "catalogue", {"creator"}};
    for (auto found = videos.next(); found != TableReader::Found::end; found = videos.next()) {
      const std::string_view creator =
          found == TableReader::Found::row
              ? trimmed_field(videos.fields()[videos.file_column_of(0)])
              : "";
      if (!creator.empty()) {
        c.keys.add(creator);
      } else {
        count_bad_row(c, fmt::format("{}:{}: the row has no creator", file, videos.line()));
      }
    }
    c.layout = videos.describe_layout();
  }
}

void fill_key_statistics(const FileCounts& c, FileFacts& facts) {
  const KeyCurve curve = c.keys.frequency_histogram();
  const ZipfFit fit = fit_zipf(curve);
  facts.keys = c.keys.distinct_key_count();
  facts.exponent = fit.exponent;
  facts.keys_of_law = fit.keys;
  facts.gap = max_cdf_error(curve, fit);
  for (KeyCensus::HotKey& key : c.keys.hottest_keys(kMaxListedKeys)) {
    facts.hottest.push_back({std::move(key.name), key.share});
  }
  const auto listed = static_cast<double>(facts.hottest.size());
  const ZipfFit tail = fit_zipf(curve_without_top_keys(curve, listed), listed);
  facts.tail_exponent = tail.exponent;
  facts.keys_in_all = listed + std::max(0.0, tail.keys);
}

FileFacts::Times arrival_statistics(const FileCounts& c) {
  const RateProfile& rate = c.rate;
  FileFacts::Times t{.dates = c.dates,
                     .first_ns = rate.first_ns(),
                     .last_ns = rate.last_ns(),
                     .parts = rate.time_intervals(),
                     .busiest = rate.busiest(),
                     .steps = rate.rate_steps()};
  const std::vector<RateProfile::Dispersion> all = rate.dispersions();
  if (all.empty()) return t;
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

double FileFacts::Times::mean_rate() const {
  double counted = 0;
  double seconds = 0;
  for (const Part& p : parts) {
    counted += p.rows;
    seconds += static_cast<double>(p.length_ns) * 1e-9;
  }
  return counted / seconds;
}

FileFacts analyze_data_file(const FitFileRequest& request) {
  using namespace workloads;
  const FileLayout layout = detect_file_layout(request);
  FileCounts c;
  const bool times = !layout.trace.columns.time.empty();
  if (times) {
    count_trace_rows(layout, c);
  } else {
    count_list_rows(layout, c);
  }
  if (c.keys.rows() == 0) {
    throw UsageError(fmt::format("{}: none of its {} rows can be read; the first: {}", request.file,
                                 c.bad_rows, c.first_bad));
  }
  if (times && c.rate.first_ns() == c.rate.last_ns()) {
    throw UsageError(
        fmt::format("{}: {}; a rate needs rows of different times", request.file,
                    c.keys.rows() == 1 ? "there is one row only" : "all rows have the same time"));
  }
  if (c.keys.distinct_key_count() < 2) {
    throw UsageError(
        fmt::format("{}: all rows have the same key, {}, so there is nothing to spread over nodes. "
                    "--key names another column; if these are measurements of a database, --costs "
                    "calibrates service times from them",
                    request.file, c.keys.example_key_name()));
  }
  FileFacts facts{.kind = layout.kind,
                  .columns = layout.columns,
                  .time = layout.trace.columns.time,
                  .key = layout.trace.columns.key,
                  .size = layout.trace.columns.value_size,
                  .operation = layout.trace.columns.client,
                  .layout = c.layout,
                  .rows = c.keys.rows(),
                  .bad_rows = c.bad_rows,
                  .first_bad = c.first_bad};
  if (c.merged_rows > 0) facts.order_id = layout.trace.columns.order_id;
  facts.merged_rows = c.merged_rows;
  fill_key_statistics(c, facts);
  if (times) facts.times = arrival_statistics(c);
  if (c.sizes.rows() > 0) {
    facts.sizes = FileFacts::ValueSizes{.measured = c.sizes.size_distribution(),
                                        .mean = c.sizes.mean(),
                                        .median = c.sizes.quantile(0.5),
                                        .p99 = c.sizes.quantile(0.99)};
  }
  facts.operations.assign(c.operations.begin(), c.operations.end());
  std::ranges::stable_sort(facts.operations, std::greater<>{},
                           &std::pair<std::string, std::uint64_t>::second);
  return facts;
}

}  // namespace shardsim
