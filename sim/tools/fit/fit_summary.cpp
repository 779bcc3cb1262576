#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <vector>

#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/records/file_read.h"
#include "sim/records/time_column.h"
#include "sim/tools/fit/fit_workload.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/selection.h"

namespace shardsim {

namespace {

constexpr std::int64_t kHour = 3'600'000'000'000;
constexpr std::int64_t kDay = 24 * kHour;

/// Formats a duration: "3 days", "1h 00m".
std::string time_span_text(std::int64_t ns) {
  const double days = static_cast<double>(ns) / static_cast<double>(kDay);
  if (days >= 1000) return format_with_thousands_separators(days, 1) + " days";
  if (days >= 2) return plain_number(days, 3) + " days";
  return format_duration(static_cast<double>(ns) * 1e-9);
}

/// The length of a time bucket, to follow "the busiest": "hour", "10 minutes".
std::string time_bucket_length_text(std::int64_t ns) {
  for (const auto& [length, name] : {std::pair{kHour, "hour"},
                                     {60'000'000'000, "minute"},
                                     {600'000'000'000, "10 minutes"},
                                     {1'000'000'000, "second"},
                                     {10'000'000'000, "10 seconds"}}) {
    if (ns == length) return name;
  }
  return time_span_text(ns);
}

/// A rate of rows, in a unit that keeps the number above 1: "3.10/s", "12.0/h".
std::string row_rate_text(double per_second) {
  if (per_second >= 1) return readable_count(per_second) + "/s";
  if (per_second * 60 >= 1) return readable_ratio(per_second * 60) + "/min";
  if (per_second * 3600 >= 1) return readable_ratio(per_second * 3600) + "/h";
  return readable_ratio(per_second * 86400) + "/day";
}

/// A sparkline of the rate: by hour of the day if the file spans several days, else over its time.
std::string rate_sparkline(const FileProfile::Times& t, bool utf8) {
  const bool by_hour =
      t.last_ns - t.first_ns >= 2 * kDay && t.parts.size() > 24 && t.parts[1].length_ns <= kHour;
  std::vector<double> rates(by_hour ? 24 : std::min<std::size_t>(t.parts.size(), 48));
  std::vector<double> lengths_ns(rates.size());
  for (std::size_t i = 0; i < t.parts.size(); ++i) {
    const std::size_t at = by_hour ? static_cast<std::size_t>(t.parts[i].at_ns / kHour % 24)
                                   : i * rates.size() / t.parts.size();
    rates[at] += t.parts[i].rows;
    lengths_ns[at] += static_cast<double>(t.parts[i].length_ns);
  }
  for (std::size_t i = 0; i < rates.size(); ++i) rates[i] /= std::max(lengths_ns[i], 1.0);
  static constexpr std::array<const char*, 8> kBlocks{"▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"};
  static constexpr std::array<const char*, 8> kAscii{"_", ".", ":", "-", "=", "+", "*", "#"};
  const double peak = std::ranges::max(rates);
  std::string text;
  for (const double rate : rates) {
    const auto level = static_cast<std::size_t>(peak > 0 ? std::min(7.0, 8 * rate / peak) : 0);
    text += (utf8 ? kBlocks : kAscii)[level];
  }
  return text + (by_hour ? " by hour of the day, from 0 to 23" : " from the first row to the last");
}

std::string describe_column_values(const FileProfile::Column& column) {
  if (!column.within.empty()) return "within " + column.within;
  return column.grows ? "only grows" : column.unique ? "unique" : "";
}

DataTable column_profile_table(const FileProfile& facts) {
  DataTable table{{{"column"},
                   {"role"},
                   {"distinct", Align::right},
                   {"top value", Align::right},
                   {"empty", Align::right},
                   {"values"}}};
  for (std::size_t i = 0; i < facts.profiles.size(); ++i) {
    const FileProfile::Column& c = facts.profiles[i];
    const ColumnUse& use = facts.uses[i];
    const bool candidate = std::ranges::any_of(
        facts.shard_keys, [&](const auto& key) { return std::ranges::contains(key, c.name); });
    table.rows.push_back(
        {c.name,
         use.role.empty()          ? "not used"
         : candidate && c.in_table ? "candidate"
                                   : use.role,
         c.distinct < 1e5 ? format_with_commas(static_cast<std::uint64_t>(c.distinct))
                          : readable_count(c.distinct),
         format_percent(c.top.share), format_percent(c.empty_share), describe_column_values(c)});
  }
  return table;
}

DataTable query_statistics_table(const FileProfile& facts) {
  DataTable table{{{"operation"}, {"share", Align::right}, {"type"}, {"fixes"}}};
  for (const FileProfile::Query& q : facts.queries) {
    const bool insert = q.effect == OperationEffect::insert;
    const char* type = insert ? "insert" : q.effect == OperationEffect::update ? "update" : "read";
    const std::string columns = q.where.empty() ? "no column" : join_with_commas(q.where);
    table.rows.push_back({q.name, format_percent(q.share), type, insert ? "" : columns});
  }
  return table;
}

/// What the rows of a file are, in the order of FileKind.
constexpr std::array kRowNouns{"rows",
                               "lines of an access log",
                               "rows of a cache trace",
                               "rows of a key list",
                               "edges of a follower graph",
                               "videos"};

void add_arrival_statistics(Document& doc, const FileProfile::Times& t, bool utf8) {
  const std::string peak_start =
      t.dates ? format_utc_time(t.busiest.at_ns)
              : time_span_text(t.busiest.at_ns - t.first_ns) + " after the first row";
  doc.value("Rate", rate_sparkline(t, utf8))
      .value("Mean rate", row_rate_text(t.mean_rate()))
      .value("Peak rate", fmt::format("{} ({}x the mean) in the busiest {}, from {}",
                                      row_rate_text(t.busiest.rate()),
                                      readable_ratio(t.busiest.rate() / t.mean_rate()),
                                      time_bucket_length_text(t.busiest.length_ns), peak_start));
  if (t.window == Duration{0}) {
    doc.value("Arrivals", "too few distinct times to measure burstiness");
    return;
  }
  const bool poisson = std::abs(t.dispersion - 1) < std::max(0.2, 3 * t.dispersion_error);
  const char* pattern = poisson            ? "Poisson"
                        : t.dispersion > 1 ? "bursty"
                                           : "more regular than Poisson";
  doc.value("Arrivals", fmt::format("{} (index of dispersion {} in windows of {})", pattern,
                                    readable_ratio(t.dispersion), text_of(t.window)));
}

void add_key_statistics(Document& doc, const FileProfile& facts) {
  std::string keys = readable_count(facts.keys);
  if (facts.keys_in_all > 1.2 * facts.keys && facts.keys_in_all < 10 * facts.keys) {
    keys += fmt::format("; about {} including unobserved ones", readable_count(facts.keys_in_all));
  }
  doc.value("Keys", keys);
  const std::size_t listed = facts.hottest.size();
  std::vector<std::string> hot;
  double top_100 = 0;
  for (std::size_t i = 0; i < std::min<std::size_t>(listed, 100); ++i) {
    if (i < 5) hot.push_back(facts.hottest[i].name + " " + format_percent(facts.hottest[i].share));
    top_100 += facts.hottest[i].share;
  }
  if (listed > 0) {
    const char* what = facts.kind == FileKind::followers                   ? "followers"
                       : facts.kind == FileKind::videos                    ? "videos"
                       : facts.requests != static_cast<double>(facts.rows) ? "requests"
                                                                           : "rows";
    doc.value("Hottest", fmt::format("{} of the {}{}", fmt::join(hot, ", "), what,
                                     listed > 100 ? "; top 100: " + format_percent(top_100) : ""));
  }
  const char* quality = facts.gap < 0.01 ? "close" : facts.gap < 0.05 ? "rough" : "poor";
  std::string skew = fmt::format("Zipf {:.3f}, a {} fit (max CDF error {} points)", facts.exponent,
                                 quality, readable_ratio(100 * facts.gap));
  if (listed > 0 && facts.gap >= 0.01 && static_cast<double>(listed) <= facts.keys / 2) {
    skew += fmt::format("; Zipf {:.3f} after the top {}", facts.tail_exponent, listed);
  }
  doc.value("Skew", skew);
}

/// The shares of the six most frequent operations.
std::string format_operation_shares(const FileProfile& facts) {
  double all = 0;
  for (const auto& [name, rows] : facts.operations) all += static_cast<double>(rows);
  std::vector<std::string> shares;
  for (const auto& [name, rows] : facts.operations) {
    if (shares.size() == 6) break;
    shares.push_back(name + " " + format_percent(static_cast<double>(rows) / all));
  }
  return fmt::format("{}{}", fmt::join(shares, ", "), facts.operations.size() > 6 ? ", …" : "");
}

}  // namespace

std::string describe_merged_order_line_items(const FileProfile& facts) {
  return fmt::format(
      "{} line items into {}: consecutive rows with the same \"{}\" and key (--order-id none keeps "
      "every row)",
      format_with_commas(facts.rows + facts.merged_rows),
      format_count_with_noun(facts.rows, "order"), facts.order_id);
}

Document file_facts_document(const FileProfile& facts, const std::string& file, bool utf8) {
  std::string head = fmt::format("{} {}", format_with_commas(facts.rows),
                                 kRowNouns[static_cast<std::size_t>(facts.kind)]);
  if (facts.requests != static_cast<double>(facts.rows)) {
    head += fmt::format(" with {} requests", format_with_thousands_separators(facts.requests, 1));
  }
  if (facts.times) {
    const FileProfile::Times& t = *facts.times;
    head += t.dates ? fmt::format(", {} UTC", format_utc_range(t.first_ns, t.last_ns)) : "";
    head += fmt::format(", {}", time_span_text(t.last_ns - t.first_ns));
  }
  if (!facts.layout.empty() && facts.layout != "commas") head += "; " + facts.layout;
  Document doc;
  doc.title(file).value("Contents", head);
  if (facts.profiles.empty()) doc.value("Columns", describe_column_uses(facts.uses));
  if (facts.merged_rows > 0) doc.value("Merged", describe_merged_order_line_items(facts));
  for (const std::string& rows : facts.skipped.describe_by_cause()) doc.value("Skipped", rows);
  if (facts.times) add_arrival_statistics(doc, *facts.times, utf8);
  if (facts.profiles.empty()) add_key_statistics(doc, facts);
  if (facts.sizes) {
    doc.value("Sizes",
              fmt::format("mean {}, p50 {}, p99 {}", readable_bytes(facts.sizes->mean),
                          readable_bytes(facts.sizes->median), readable_bytes(facts.sizes->p99)));
  }
  if (facts.profiles.empty()) return doc.value("Operations", format_operation_shares(facts));
  std::vector<std::string> keys;
  for (const auto& key : facts.shard_keys) keys.push_back(fmt::format("{}", fmt::join(key, " + ")));
  doc.blank_line()
      .table(column_profile_table(facts))
      .blank_line()
      .table(query_statistics_table(facts))
      .blank_line();
  std::vector<std::string> notes;
  for (const ColumnUse& use : facts.uses) {
    if (!use.note.empty()) notes.push_back(fmt::format("{} ({})", use.name, use.note));
  }
  doc.value("Remarks", join_with_commas(notes));
  return doc.value("Shard keys", join_with_commas(keys));
}

}  // namespace shardsim
