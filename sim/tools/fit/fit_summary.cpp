#include "sim/tools/fit/fit_summary.h"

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

namespace shardsim {

namespace {

constexpr std::int64_t kHour = 3'600'000'000'000;
constexpr std::int64_t kDay = 24 * kHour;

/// A span of time: "3 days", "1h 00m".
std::string span_text(std::int64_t ns) {
  const double days = static_cast<double>(ns) / static_cast<double>(kDay);
  if (days >= 2) return fmt::format("{:.3g} days", days);
  return readable_seconds(static_cast<double>(ns) * 1e-9);
}

/// A span as it is called after "the busiest": "hour", "10 minutes".
std::string part_text(std::int64_t ns) {
  for (const auto& [length, name] : {std::pair{kHour, "hour"},
                                     {60'000'000'000, "minute"},
                                     {600'000'000'000, "10 minutes"},
                                     {1'000'000'000, "second"},
                                     {10'000'000'000, "10 seconds"}}) {
    if (ns == length) return name;
  }
  return span_text(ns);
}

std::string moment(const FileFacts::Times& t, std::int64_t ns) {
  if (t.dates) return format_utc_time(ns);
  return span_text(ns - t.first_ns) + " after the first row";
}

/// A rate in the unit that reads well: "3.1/s", "12/h".
std::string rate_text(double per_second) {
  if (per_second >= 1) return readable_count(per_second) + "/s";
  if (per_second * 60 >= 1) return readable_ratio(per_second * 60) + "/min";
  if (per_second * 3600 >= 1) return readable_ratio(per_second * 3600) + "/h";
  return readable_ratio(per_second * 86400) + "/day";
}

/// A line of blocks, each as high as its number.
std::string blocks(const std::vector<double>& heights, bool utf8) {
  static constexpr std::array<const char*, 8> kHigh{"▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"};
  static constexpr std::array<const char*, 8> kPlain{"_", ".", ":", "-", "=", "+", "*", "#"};
  const double most = std::ranges::max(heights);
  std::string text;
  for (const double h : heights) {
    const auto level = static_cast<std::size_t>(most > 0 ? std::min(7.0, 8 * h / most) : 0);
    text += (utf8 ? kHigh : kPlain)[level];
  }
  return text;
}

/// The rate over the day if the file has several, or over its time, with words for the scale.
std::string rate_line(const FileFacts::Times& t, bool utf8) {
  const bool by_hour =
      t.last_ns - t.first_ns >= 2 * kDay && t.parts.size() > 24 && t.parts[1].length_ns <= kHour;
  std::vector<double> rows(by_hour ? 24 : std::min<std::size_t>(t.parts.size(), 48));
  if (by_hour) {
    std::array<double, 24> length{};
    for (const FileFacts::Part& p : t.parts) {
      const auto hour = static_cast<std::size_t>(p.at_ns / kHour % 24);
      rows[hour] += p.rows;
      length[hour] += static_cast<double>(p.length_ns);
    }
    for (std::size_t i = 0; i < rows.size(); ++i) rows[i] /= std::max(length[i], 1.0);
    return blocks(rows, utf8) + " by hour of the day, from 0 to 23";
  }
  std::vector<double> spans(rows.size());
  for (std::size_t i = 0; i < t.parts.size(); ++i) {
    const std::size_t at = i * rows.size() / t.parts.size();
    rows[at] += t.parts[i].rows;
    spans[at] += static_cast<double>(t.parts[i].length_ns);
  }
  for (std::size_t i = 0; i < rows.size(); ++i) rows[i] /= spans[i];
  return blocks(rows, utf8) + " from the first row to the last";
}

class Screen {
 public:
  explicit Screen(const Terminal& terminal) : terminal_(terminal) {}
  void line(std::string_view label, const std::string& text) {
    constexpr std::size_t kLabels = 13;
    std::string lines = wrapped(text, terminal_.width, kLabels);
    const std::string name = "  " + std::string{label};
    if (name.size() < kLabels && lines.size() >= name.size()) lines.replace(0, name.size(), name);
    text_ += lines + "\n";
  }
  std::string take() { return std::move(text_); }

 private:
  const Terminal& terminal_;
  std::string text_;
};

std::string used_columns(const FileFacts& f) {
  std::vector<std::string> used;
  const auto add = [&](const char* what, const std::string& column) {
    if (!column.empty()) used.push_back(fmt::format("{} \"{}\"", what, column));
  };
  add("time", f.time);
  add("key", f.key);
  add("size", f.size);
  add("operation", f.operation);
  return fmt::format("{} (--time, --key, --size and --operation name others)",
                     fmt::join(used, ", "));
}

std::string kind_text(FileKind kind) {
  switch (kind) {
    case FileKind::table:
      return "rows";
    case FileKind::web_log:
      return "lines of a web server's log";
    case FileKind::cache_trace:
      return "rows of a cache trace";
    case FileKind::keys:
      return "requests for keys";
    case FileKind::followers:
      return "lines of who follows whom";
    case FileKind::videos:
      return "videos";
  }
  return "";
}

void describe_times(const FileFacts& f, const Terminal& terminal, Screen& screen) {
  const FileFacts::Times& t = *f.times;
  const double mean = t.mean_rate();
  screen.line("rate", rate_line(t, terminal.utf8));
  screen.line(
      "", fmt::format("{} on average; {} in the busiest {}, from {}: {} times as much",
                      rate_text(mean), rate_text(t.busiest.rate()), part_text(t.busiest.length_ns),
                      moment(t, t.busiest.at_ns), readable_ratio(t.busiest.rate() / mean)));
  if (t.window == Duration{0}) {
    screen.line("bursts", "there are too few rows to tell");
    return;
  }
  const bool independent = std::abs(t.dispersion - 1) < std::max(0.2, 3 * t.dispersion_error);
  screen.line("bursts",
              fmt::format("the number of rows in {} varies {} times as much as that of independent "
                          "ones (index of dispersion){}",
                          text_of(t.window), readable_ratio(t.dispersion),
                          independent        ? ": they come like a Poisson process"
                          : t.dispersion > 1 ? ": they come in bursts"
                                             : ": they come more evenly"));
}

void describe_keys(const FileFacts& f, Screen& screen) {
  const char* what = f.kind == FileKind::followers ? "followers"
                     : f.kind == FileKind::videos  ? "videos"
                                                   : "rows";
  const bool more = f.keys_in_all > 1.2 * f.keys && f.keys_in_all < 10 * f.keys;
  std::vector<std::string> hot;
  double top = 0;
  for (std::size_t i = 0; i < f.hottest.size(); ++i) {
    if (i < 5)
      hot.push_back(fmt::format("{} {}", f.hottest[i].name, readable_percent(f.hottest[i].share)));
    if (i < 100) top += f.hottest[i].share;
  }
  screen.line("keys", fmt::format("{}{}", readable_count(f.keys),
                                  more ? fmt::format("; about {} with those that did not come up",
                                                     readable_count(f.keys_in_all))
                                       : ""));
  if (!hot.empty()) {
    screen.line("hottest",
                fmt::format("{} of the {}{}", fmt::join(hot, ", "), what,
                            f.hottest.size() > 100
                                ? fmt::format("; the first 100 have {}", readable_percent(top))
                                : ""));
  }
  const auto listed = f.hottest.size();
  const std::string rest = listed == 0 || f.gap < 0.01 || static_cast<double>(listed) > f.keys / 2
                               ? ""
                               : fmt::format(". Those after the first {} follow it with {:.3f}",
                                             listed, f.tail_exponent);
  const char* quality = f.gap < 0.01   ? "they follow it closely"
                        : f.gap < 0.05 ? "they follow it roughly"
                                       : "they do not follow it";
  screen.line("skew", fmt::format("Zipf's law fits best with exponent {:.3f}: {}. The share of the "
                                  "hottest keys, however many, is off by at most {}{}",
                                  f.exponent, quality, readable_percent(f.gap), rest));
}

}  // namespace

std::string merged_rows_text(const FileFacts& f) {
  return fmt::format(
      "{} line items into {}: consecutive rows with the same \"{}\" and key (--order-id none keeps "
      "every row)",
      with_commas(f.rows + f.merged_rows), counted(f.rows, "order"), f.order_id);
}

std::string fit_summary(const FileFacts& f, const std::string& file, const Terminal& terminal) {
  Screen screen{terminal};
  std::string head = fmt::format("{} {}", with_commas(f.rows), kind_text(f.kind));
  if (f.times) {
    const FileFacts::Times& t = *f.times;
    head += t.dates ? fmt::format(", {} UTC", format_utc_range(t.first_ns, t.last_ns)) : "";
    head += fmt::format(", {}", span_text(t.last_ns - t.first_ns));
  }
  if (!f.layout.empty() && f.layout != "commas") head += "; read as " + f.layout;
  screen.line("has", head);
  if (!f.time.empty() && f.kind != FileKind::cache_trace) screen.line("columns", used_columns(f));
  if (f.merged_rows > 0) screen.line("merged", merged_rows_text(f));
  if (f.bad_rows > 0) {
    screen.line("left out",
                fmt::format("{} rows that can't be read. The first: {}", f.bad_rows, f.first_bad));
  }
  if (f.times) describe_times(f, terminal, screen);
  describe_keys(f, screen);
  if (f.sizes) {
    screen.line("sizes", fmt::format("{} on average; half are up to {}, 99 of 100 up to {}",
                                     readable_bytes(f.sizes->mean), readable_bytes(f.sizes->median),
                                     readable_bytes(f.sizes->p99)));
  }
  if (!f.operations.empty()) {
    double all = 0;
    for (const auto& [name, rows] : f.operations) all += static_cast<double>(rows);
    std::vector<std::string> shares;
    for (const auto& [name, rows] : f.operations) {
      if (shares.size() == 6) break;
      shares.push_back(
          fmt::format("{} {}", name, readable_percent(static_cast<double>(rows) / all)));
    }
    screen.line("operations",
                fmt::format("{}{}", fmt::join(shares, ", "), f.operations.size() > 6 ? ", …" : ""));
  }
  return inked(terminal, Ink::bold, file) + "\n" + screen.take();
}

}  // namespace shardsim
