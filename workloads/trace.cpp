#include "workloads/trace.h"

#include <fmt/format.h>
#include <xxhash.h>

#include <algorithm>

#include "sim/cluster/key_names.h"
#include "sim/config/readable.h"
#include "sim/engine/error.h"
#include "sim/engine/portable_math.h"
#include "workloads/key_sketch.h"

namespace shardsim::workloads {

TimestampSpreader::TimestampSpreader(const TraceReader& rows, std::int64_t resolution_ns,
                                     std::uint64_t seed)
    : lookahead_(rows), resolution_ns_(resolution_ns), stream_(seed, Purpose::arrival) {}

std::int64_t TimestampSpreader::draw_sub_resolution_offset_ns(RequestId request) {
  if (rows_left_ == 0) {
    rows_left_ = count_rows_sharing_next_timestamp();
    interval_left_ = 1;
  }
  // After the earliest of n uniform arrivals, the remaining fraction of the interval is distributed
  // as the n-th root of a uniform variable.
  const double draw = portable::exponential(stream_.bits({.request = request.value}).a);
  interval_left_ *= portable::exp(-draw / static_cast<double>(rows_left_--));
  return static_cast<std::int64_t>((1 - interval_left_) * static_cast<double>(resolution_ns_));
}

void TimestampSpreader::rewind() {
  lookahead_.rewind();
  time_ns_ = -1;
  rows_left_ = 0;
}

std::uint64_t TimestampSpreader::count_rows_sharing_next_timestamp() {
  // The previous call has already read the first row with this timestamp.
  std::uint64_t rows = time_ns_ < 0 ? 0 : 1;
  TraceRow row;
  for (;;) {
    switch (lookahead_.next(row)) {
      case TraceReader::Found::row: {
        const std::int64_t time_ns = round_down_to_interval(row.time_ns);
        const bool another = rows > 0 && time_ns != time_ns_;
        time_ns_ = time_ns;
        if (another) return rows;
        ++rows;
        break;
      }
      case TraceReader::Found::bad_row:
        break;
      case TraceReader::Found::end:
        lookahead_.rewind();
        time_ns_ = -1;
        // `rows` is 0 only if the file has changed since it was summarized.
        return std::max<std::uint64_t>(rows, 1);
    }
  }
}

namespace {

/// Converts a RunError thrown by `action` to a UsageError: before the run starts, an unreadable
/// file is a user error like a config error.
template <class F>
auto rethrow_as_usage_error(F&& action) {
  try {
    return action();
  } catch (const RunError& e) {
    throw UsageError(e.what());
  }
}

}  // namespace

TraceReplay::TraceReplay(const ReplayConfig& config, const std::string& path,
                         const WorkloadInput& input)
    : config_(config),
      run_(input.duration),
      hash_of_name_(input.hash_of_name),
      key_names_(input.key_names),
      scan_(rethrow_as_usage_error([&] { return scan_trace(config.trace, path, input); })),
      reader_(rethrow_as_usage_error([&] { return TraceReader{scan_->reader}; })),
      scan_op_(find_scan_operation(input.operations)),
      keys_per_request_(keys_per_operation(input.operations, config.multi_keys)),
      zones_(std::max(input.zones, 1u)),
      operation_stream_(input.seed, Purpose::operation),
      size_stream_(input.seed, Purpose::value_size),
      scan_stream_(input.seed, Purpose::scan_length),
      zone_stream_(input.seed, Purpose::zone) {
  if (!reader_.has_operations()) mix_.emplace(config.mix, input.operations);
  rethrow_as_usage_error([&] {
    if (summary_.equal_times && config.trace.equal_times == EqualTimes::spread) {
      rounded_.emplace(reader_, summary_.resolution_ns, input.seed);
    }
  });
  resolve_speed_and_start();
}

void TraceReplay::resolve_speed_and_start() {
  TraceConfig& trace = config_.trace;
  configured_speed_ = trace.speed;
  if (trace.peak_rate.per_second > 0) {
    const RateProfile::Span peak = summary_.rate.busiest_interval();
    trace.speed *=
        trace.peak_rate.per_second * static_cast<double>(peak.length_ns) * 1e-9 / peak.rows;
  }
  if (replayed_duration_ns() > summary_.last_ns - summary_.first_ns) trace.from = TraceFrom::start;
  from_ns_ = round_down_to_timestamp_resolution(
      trace.from == TraceFrom::busiest
          ? summary_.rate.busiest_interval_start_ns(replayed_duration_ns())
          : summary_.first_ns);
}

std::int64_t TraceReplay::replayed_duration_ns() const {
  const Duration part =
      repeats_segment_of_trace() ? std::min(run_, config_.trace.repeat_after) : run_;
  const double taken = static_cast<double>(part.count()) * config_.trace.speed;
  return static_cast<std::int64_t>(std::min(taken, 4e18));
}

std::string TraceReplay::describe_replayed_segment() const {
  const std::int64_t end = std::min(from_ns_ + replayed_duration_ns(), summary_.last_ns);
  const bool all = from_ns_ <= summary_.first_ns && end >= summary_.last_ns;
  if (all || (config_.trace.loop && !repeats_segment_of_trace())) return "";
  const char* const which = config_.trace.from == TraceFrom::busiest ? "busiest time" : "start";
  return fmt::format(
      "; the run replays its {}, {}", which,
      scan_->reader.has_dates()
          ? format_utc_range(from_ns_, end)
          : fmt::format("{} to {} s", plain_number(static_cast<double>(from_ns_) * 1e-9),
                        plain_number(static_cast<double>(end) * 1e-9)));
}

std::vector<FileRead> TraceReplay::files_read() const {
  const TraceSummary& s = summary_;
  const bool dates = scan_->reader.has_dates();
  const double first_s = static_cast<double>(s.first_ns) * 1e-9;
  const double last_s = static_cast<double>(s.last_ns) * 1e-9;
  return {{"/workload/trace/file",
           file_read_summary(
               config_.trace.file, scan_->reader.log_name(), scan_->reader.describe_layout(),
               format_count_with_noun(s.rows, "row"),
               dates ? format_utc_range(s.first_ns, s.last_ns) + " UTC"
                     : fmt::format("{} to {} s", plain_number(first_s), plain_number(last_s)),
               scan_->reader.merged_line_item_count() > 0
                   ? fmt::format("{} merged by \"{}\"",
                                 format_count_with_noun(scan_->reader.merged_line_item_count(),
                                                        "more line item"),
                                 config_.trace.columns.order_id)
                   : "",
               scan_->was_sorted ? "sorted by time" : "",
               s.bad_rows > 0 ? format_count_with_noun(s.bad_rows, "row") + " left out" : "") +
               describe_replayed_segment()}};
}

std::vector<RatePeriod> TraceReplay::rate_periods(Duration run_duration) const {
  constexpr std::int64_t kMaxPeriods = 16'384;
  const std::int64_t length = std::min(replayed_duration_ns(), summary_.last_ns - from_ns_);
  // Periods shorter than the timestamp resolution would show peaks that are not replayed.
  const std::int64_t min_width =
      std::max({summary_.rate.window_ns(), summary_.resolution_ns, length / kMaxPeriods});
  const auto wide_enough = std::ranges::lower_bound(RateProfile::kWidths, min_width);
  if (wide_enough == RateProfile::kWidths.end()) return {};
  const std::int64_t width = *wide_enough;
  const double speed = config_.trace.speed;
  const auto run_time = [&](std::int64_t offset_ns) {
    const double ns = std::max(0.0, static_cast<double>(offset_ns)) / speed;
    return kStart + Duration{round_capped(ns, run_duration.count())};
  };
  std::vector<RatePeriod> periods;
  for (std::int64_t offset = -(from_ns_ % width); offset <= length; offset += width) {
    const double rows = summary_.rate.rows_in_interval(from_ns_ + offset, width);
    periods.push_back(
        {run_time(offset), run_time(offset + width), rows * speed / seconds(Duration{width})});
  }
  return periods;
}

std::int64_t TraceReplay::loop_period_ns() const {
  const std::int64_t span = round_down_to_timestamp_resolution(summary_.last_ns) -
                            round_down_to_timestamp_resolution(summary_.first_ns);
  const std::int64_t gap =
      summary_.rows > 1 ? span / static_cast<std::int64_t>(summary_.rows - 1) : 0;
  // The loop period includes the rounding interval of the last timestamp.
  if (rounded_) return span + std::max(gap, summary_.resolution_ns);
  // If all rows have the same time, the trace repeats every second.
  return span > 0 ? span + gap : 1'000'000'000;
}

bool TraceReplay::next_row(TraceRow& row) {
  for (;;) {
    switch (reader_.next(row)) {
      case TraceReader::Found::row:
        return true;
      case TraceReader::Found::bad_row:
        if (config_.trace.bad_rows == BadRows::error) throw RunError(reader_.last_bad_row_error());
        if (loops_ == 0) ++bad_rows_;
        break;
      case TraceReader::Found::end:
        if (!config_.trace.loop || repeats_segment_of_trace()) return false;
        ++loops_;
        reader_.rewind();
        break;
    }
  }
}

bool TraceReplay::next(Request& request) {
  if (repeats_segment_of_trace()) return next_in_repeated_segment(request);
  TraceRow row;
  std::int64_t jitter_ns = 0;
  do {
    if (!next_row(row)) return false;
    request.id = RequestId{next_id_};
    jitter_ns = rounded_ ? rounded_->draw_sub_resolution_offset_ns(request.id) : 0;
  } while (loops_ == 0 && round_down_to_timestamp_resolution(row.time_ns) < from_ns_);
  const double loops_ns = static_cast<double>(loops_) * static_cast<double>(loop_period_ns());
  schedule_request_from_row(
      row,
      static_cast<double>(round_down_to_timestamp_resolution(row.time_ns) - from_ns_ + jitter_ns) +
          loops_ns,
      request);
  return true;
}

bool TraceReplay::next_in_repeated_segment(Request& request) {
  const std::int64_t part_ns = replayed_duration_ns();
  request.id = RequestId{next_id_};
  // A whole pass over the trace without a request means that the repeated segment is empty.
  for (int pass = 0; pass < 2; ++pass) {
    for (TraceRow row; next_row(row);) {
      const std::int64_t offset = round_down_to_timestamp_resolution(row.time_ns) - from_ns_;
      const std::int64_t jitter_ns =
          rounded_ ? rounded_->draw_sub_resolution_offset_ns(request.id) : 0;
      if (offset < 0) continue;
      if (offset + jitter_ns >= part_ns) break;
      const double loops_ns = static_cast<double>(loops_) * static_cast<double>(part_ns);
      schedule_request_from_row(row, static_cast<double>(offset + jitter_ns) + loops_ns, request);
      return true;
    }
    ++loops_;
    reader_.rewind();
    if (rounded_) rounded_->rewind();
  }
  return false;
}

/// Turns `row` into the next request. `recorded_ns` is its offset from the run's start, in trace
/// time.
void TraceReplay::schedule_request_from_row(const TraceRow& row, double recorded_ns,
                                            Request& request) {
  ++next_id_;
  const double start = std::min(recorded_ns / config_.trace.speed, 4e18);
  request.intended_start = Time{Duration{static_cast<std::int64_t>(start)}};
  fill_request_from_row(row, request);
}

void TraceReplay::draw(Request& request) {
  TraceRow row;
  if (next_row(row)) fill_request_from_row(row, request);
}

void TraceReplay::fill_request_from_row(const TraceRow& row, Request& request) {
  const DrawKey draw_key{.request = request.id.value};
  last_hash_ = hash_of_name_(row.key);
  last_cells_ = row.cells;
  request.key = {
      .hash = last_hash_,
      .position = KeySketch::key_name_as_sortable_integer(row.key, summary_.common_prefix)};
  request.system_payload() = request.key;
  if (!row.page.empty()) {
    // The page key must differ from the row's key, even if both have the same text.
    request.system_payload() = {.hash = XXH64(row.page.data(), row.page.size(), 0),
                                .position = ~request.key.position};
  }
  request.operation =
      row.operation ? *row.operation : mix_->draw(operation_stream_.bits(draw_key).a);
  request.rows = keys_per_request_[request.operation.index()];
  if (request.operation == scan_op_) {
    request.rows = config_.scan_length.draw(scan_stream_.bits(draw_key).a);
    request.last_key = scan_end_key(request.key, request.rows);
  }
  request.value_size =
      row.value_size ? *row.value_size : config_.value_size.draw(size_stream_.bits(draw_key).a);
  const std::uint64_t where = row.client.empty() ? zone_stream_.bits(draw_key).a
                                                 : XXH64(row.client.data(), row.client.size(), 0);
  request.zone = ZoneId{static_cast<std::uint32_t>(uniform_int_below(where, zones_))};
}

Key TraceReplay::scan_end_key(const Key& first, std::uint32_t rows) const {
  const std::vector<std::uint64_t>& sample = summary_.sorted_positions;
  const double ahead =
      static_cast<double>(rows - 1) * static_cast<double>(sample.size()) / summary_.keys;
  const auto from = std::ranges::lower_bound(sample, first.position) - sample.begin();
  const auto left = static_cast<double>(sample.size() - 1) - static_cast<double>(from);
  if (left <= 0) return first;
  const auto at = static_cast<std::size_t>(static_cast<double>(from) + std::min(ahead, left));
  return {.hash = first.hash, .position = std::max(first.position, sample[at])};
}

std::optional<std::uint64_t> TraceReplay::last_rank() const {
  if (summary_.popularity.groups.empty()) return {};
  const auto word = summary_.words.find(last_hash_);
  if (word == summary_.words.end()) return {};
  return word->second.rank;
}

std::string TraceReplay::name_of(const Key& key) const {
  const auto word = summary_.words.find(key.hash);
  if (word != summary_.words.end())
    return key_label(key_names_, word->second.rank, word->second.text);
  // The summary has no rank for this key, so its placeholder takes 24 bits of its hash.
  constexpr std::uint64_t kPrime = 16'777'213;
  return key_label(key_names_, summary_.words.size() + key.hash % kPrime,
                   fmt::format("key of hash {:016x}", key.hash));
}

Bytes TraceReplay::mean_value_size() const {
  const double mean = summary_.sized_rows > 0
                          ? summary_.value_bytes / static_cast<double>(summary_.sized_rows)
                          : std::min(config_.value_size.bytes().mean(), 1e15);
  return Bytes{std::max<std::int64_t>(1, static_cast<std::int64_t>(mean + 0.5))};
}

std::optional<Duration> TraceReplay::length() const {
  if (config_.trace.loop || repeats_segment_of_trace()) return {};
  const std::int64_t left_ns =
      loop_period_ns() - (from_ns_ - round_down_to_timestamp_resolution(summary_.first_ns));
  const double left = std::min(static_cast<double>(left_ns) / config_.trace.speed, 9e18);
  const Duration length{static_cast<std::int64_t>(left)};
  // A run that starts at the busiest interval is meant to replay only part of the trace.
  return config_.trace.from == TraceFrom::busiest ? std::min(length, run_) : length;
}

Rate TraceReplay::mean_rate() const {
  if (repeats_segment_of_trace()) {
    const Duration part = std::min(run_, config_.trace.repeat_after);
    return Rate{summary_.rate.rows_in_interval(from_ns_, replayed_duration_ns()) / seconds(part)};
  }
  if (config_.trace.from == TraceFrom::busiest && !config_.trace.loop) {
    return Rate{summary_.rate.rows_in_interval(from_ns_, replayed_duration_ns()) / seconds(run_)};
  }
  const double period_s = static_cast<double>(loop_period_ns()) * 1e-9 / config_.trace.speed;
  const double run_s = seconds(run_);
  const auto rows = static_cast<double>(summary_.rows);
  return Rate{config_.trace.loop || run_s < period_s ? rows / period_s : rows / run_s};
}

std::vector<double> TraceReplay::operation_shares() const {
  if (mix_) return mix_->operation_shares();
  std::vector<double> shares;
  for (const std::uint64_t n : summary_.operations) {
    shares.push_back(static_cast<double>(n) / static_cast<double>(summary_.rows));
  }
  return shares;
}

}  // namespace shardsim::workloads
