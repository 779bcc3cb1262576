#include "sim/tools/fit/measured_table.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include "sim/config/text.h"
#include "sim/engine/error.h"
#include "sim/records/names.h"
#include "sim/tools/fit/requests_log.h"

namespace shardsim {

namespace {

using Role = MeasuredRole;
using Names = std::vector<std::string>;

bool contains_any_word(const Names& names, std::string_view words) {
  return std::ranges::any_of(names, [&](const std::string& n) { return is_listed(n, words); });
}

constexpr std::string_view kSecondWords = " s sec second ";

double seconds_per_unit(const Names& words) {
  static constexpr std::array<std::pair<std::string_view, double>, 4> kUnits{
      {{" ns nsec nanosecond ", 1e-9},
       {" us usec microsecond \xc2\xb5s \xce\xbcs ", 1e-6},
       {" ms msec milli millisecond ", 1e-3},
       {kSecondWords, 1}}};
  for (const auto& [names, seconds] : kUnits) {
    if (contains_any_word(words, names)) return seconds;
  }
  return 0;
}

/// The words of a column's name, with "99%", "99th" and "99 percentile" normalized to "p99".
Names split_column_name_into_words(std::string name) {
  const std::size_t point = name.find("99.9");
  if (point != name.npos) name.erase(point + 2, 1);
  for (std::size_t at = name.find('%'); at != name.npos; at = name.find('%', at)) {
    const bool quantile = at > 0 && is_digit(name[at - 1]);
    name.replace(at, 1, quantile ? "th" : " percent ");
  }
  Names words = split_into_words(name);
  const bool quantile = contains_any_word(words, " percentile pctl quantile ");
  for (std::string& word : words) {
    const std::size_t digits = word.find_first_not_of("0123456789");
    if (digits != 0 &&
        (word.substr(std::min(digits, word.size())) == "th" || (quantile && digits == word.npos))) {
      word = "p" + word.substr(0, digits);
    }
  }
  return words;
}

/// Indexed by MeasuredRole.
constexpr std::array<std::string_view, 22> kMeasuredRoleLabels{"",
                                                               "",
                                                               "time",
                                                               "duration",
                                                               "latency",
                                                               "mean latency",
                                                               "p50",
                                                               "p90",
                                                               "p95",
                                                               "p99",
                                                               "p99.9",
                                                               "CPU time",
                                                               "CPU utilization",
                                                               "requests",
                                                               "offered rate",
                                                               "throughput",
                                                               "records",
                                                               "size",
                                                               "operation",
                                                               "filter",
                                                               "time of day",
                                                               "seeks"};

std::string_view measured_role_label(Role role) {
  return kMeasuredRoleLabels[static_cast<std::size_t>(role)];
}

bool is_text_role(Role role) { return role >= Role::operation && role <= Role::time_of_day; }

std::string_view cli_option_for_role(Role role) {
  return role == Role::time        ? "--time"
         : role == Role::latency   ? "--latency"
         : role == Role::size      ? "--size"
         : role == Role::operation ? "--operation"
                                   : "";
}

struct ProgramColumn {
  std::string_view name;
  Role role;
  double seconds{};  ///< the time unit
};
struct KnownProgram {
  MeasuredBy id;
  std::string_view name;
  std::vector<std::string_view> header;  ///< the columns that identify the program
  std::vector<ProgramColumn> columns;    ///< all others are not used
};

const std::vector<KnownProgram>& known_export_formats() {
  const auto with_percentiles = [](std::vector<ProgramColumn> columns) {
    columns.insert(columns.end(), {{"Name", Role::filter},
                                   {"90%", Role::p90, 1e-3},
                                   {"95%", Role::p95, 1e-3},
                                   {"99%", Role::p99, 1e-3},
                                   {"99.9%", Role::p999, 1e-3}});
    return columns;
  };
  const auto statements = [](std::string_view total_time) {
    return KnownProgram{MeasuredBy::pg_stat_statements,
                        "pg_stat_statements",
                        {"calls", total_time},
                        {{total_time, Role::processor, 1e-3},
                         {"calls", Role::requests},
                         {"rows", Role::records},
                         {"query", Role::operation},
                         {"toplevel", Role::filter}}};
  };
  static const std::vector<KnownProgram> kPrograms{
      {MeasuredBy::locust_stats,
       "Locust",
       {"Name", "Request Count", "Median Response Time", "Requests/s"},
       with_percentiles({{"Type", Role::operation},
                         {"Request Count", Role::requests},
                         {"Failure Count", Role::filter},
                         {"Requests/s", Role::throughput},
                         {"Average Response Time", Role::mean, 1e-3},
                         {"Median Response Time", Role::p50, 1e-3}})},
      {MeasuredBy::locust_history,
       "Locust",
       {"Timestamp", "User Count", "Total Request Count", "Total Average Response Time"},
       with_percentiles({{"Timestamp", Role::time},
                         {"User Count", Role::filter},
                         {"Total Request Count", Role::requests},
                         {"Total Average Response Time", Role::mean, 1e-3},
                         {"50%", Role::p50, 1e-3}})},
      {MeasuredBy::jmeter,
       "JMeter",
       {"timeStamp", "elapsed", "label"},
       {{"timeStamp", Role::time},
        {"elapsed", Role::latency, 1e-3},
        {"label", Role::operation},
        {"bytes", Role::size},
        {"success", Role::filter},
        {"responseMessage", Role::filter}}},
      {MeasuredBy::hey,
       "hey",
       {"response-time", "Response-delay", "offset"},
       {{"offset", Role::time},
        {"response-time", Role::latency, 1},
        {"status-code", Role::filter}}},
      {MeasuredBy::oha,
       "oha",
       {"request-start", "request-duration"},
       {{"request-start", Role::time},
        {"request-duration", Role::latency, 1},
        {"bytes", Role::size},
        {"status", Role::filter}}},
      statements("total_exec_time"),
      statements("total_time"),  // before PostgreSQL 13
  };
  return kPrograms;
}

}  // namespace

MeasuredTable::Column MeasuredTable::classify_column(const std::string& name) {
  const Names words = split_column_name_into_words(name);
  Column column{.seconds = seconds_per_unit(words)};
  const auto is = [&](Role role, std::string_view names = "") {
    column.role = role;
    column.rank = rank_name_for_role(fmt::format("{}", fmt::join(words, "_")),
                                     {.names = names, .parts = names});
    return column;
  };
  // A request count has no other word in its name, unlike requests_failed or request_id.
  constexpr std::string_view kCounted = " request req call transaction message count ";
  const bool each = std::ranges::all_of(words, [&](const std::string& word) {
    return is_listed(word, kCounted) || is_listed(word, kSecondWords) ||
           is_listed(word, " number of no total all per op ops operation query querie ");
  });
  const bool per_second = contains_any_word(words, kSecondWords) && words.size() > 1;
  const bool counted = contains_any_word(words, kCounted) ||
                       (per_second && contains_any_word(words, " op ops operation query querie "));
  if (each && counted) return is(per_second ? Role::throughput : Role::requests, kCounted);
  if (contains_any_word(words, " cpu processor ")) {
    const bool share = contains_any_word(
        words, " percent pct share busy usage load util utilisation utilization ");
    return is(share && column.seconds == 0 ? Role::processor_share : Role::processor,
              "cpu processor");
  }
  struct Words {
    Role role;
    std::string_view words;
  };
  // The first match wins, so "average response size" is not a latency.
  static constexpr std::array kRoles{
      Words{Role::other,
            " min max minimum maximum stddev stdev deviation fail failed failure error code status "
            "message percent pct share busy utilisation utilization thread user client note "
            "comment remark "},
      Words{Role::p999, " p999 "},
      Words{Role::p99, " p99 "},
      Words{Role::p95, " p95 "},
      Words{Role::p90, " p90 "},
      Words{Role::p50, " p50 median "},
      Words{Role::size, " value_size size byte kib kb "},
      Words{Role::mean, " mean average avg "},
      Words{Role::latency, " latency elapsed took "},
      Words{Role::throughput, " throughput goodput tps rps qps done "},
      Words{Role::rate, " rate load "},
      Words{Role::records, " record row "},
      Words{Role::seeks, " seek "},
      Words{Role::operation,
            " operation op method action command verb query statement test label type "},
  };
  column.of_generator = contains_any_word(words, " response request elapsed ");
  for (const Words& role : kRoles) {
    if (contains_any_word(words, role.words)) return is(role.role, role.words);
  }
  if (column.of_generator) {
    const bool lasts =
        words.size() == 1 || column.seconds > 0 || contains_any_word(words, " time duration ");
    return is(lasts                                 ? Role::latency
              : contains_any_word(words, " start ") ? Role::time
                                                    : Role::other,
              "response request");
  }
  constexpr std::string_view kLength = " second duration length interval ";
  constexpr std::string_view kTime = " start timestamp time ts now date at when offset ";
  if (contains_any_word(words, kLength)) return is(Role::length, kLength);
  return contains_any_word(words, kTime) ? is(Role::time, kTime) : is(Role::none);
}

MeasuredTable::MeasuredTable(const std::string& file, const MeasuredFiles& options)
    : reader_(file, file, "table of measurements", {}),
      file_(file),
      operations_(options.operations) {
  const Names& names = reader_.column_names();
  for (const std::string& name : names) {
    std::string letters = lower_case(name);
    std::erase_if(letters, [](char c) { return !is_letter(c); });
    if (is_listed(letters, " success status statuscode httpstatus responsestatus scstatus "))
      outcome_columns_.push_back(columns_.size());
    columns_.push_back(classify_column(name));
  }
  detect_exporting_program();
  choose_cpu_columns();
  infer_formats_from_first_rows();
  resolve_column_role_conflicts();
  const auto reassign = [&](Role role, Role wanted) {
    if (has_column(role) && !has_column(wanted)) columns_[column_index_of(role)].role = wanted;
  };
  if (!rows_are_time_intervals()) {
    if (has_column(Role::seeks)) columns_[column_index_of(Role::seeks)].role = Role::none;
    if (!has_column(Role::processor))
      reassign(Role::length, Role::latency);  // a request's own duration
  } else if (has_column(Role::latency) && columns_[column_index_of(Role::latency)].seconds > 0) {
    reassign(Role::latency, Role::mean);
  }
  // A cumulative total is redundant beside a per-second throughput.
  if (program_ == MeasuredBy::unknown && has_column(Role::time) && has_column(Role::requests) &&
      has_column(Role::throughput) &&
      contains_any_word(split_into_words(column_name(Role::requests)), " total ")) {
    columns_[column_index_of(Role::requests)].role = Role::other;
  }
  for (const auto& [column, role] : {std::pair{options.time, Role::time},
                                     {options.latency, Role::latency},
                                     {options.size, Role::size},
                                     {options.operation, Role::operation}}) {
    if (column.empty()) continue;
    for (Column& c : columns_) {
      if (c.role == role) c.role = Role::other;
    }
    const std::size_t named = find_column_index(names, column, file_);
    if (named == names.size()) {
      throw UsageError(fmt::format("{}: there is no column \"{}\"; it has {}", file_, column,
                                   column_names_text()));
    }
    columns_[named].role = role;
    ties_.erase(role);
  }
  if (has_column(Role::time))
    times_ = TimeColumn{time_unit_from_column_name(column_name(Role::time))};
}

void MeasuredTable::detect_exporting_program() {
  const Names& names = reader_.column_names();
  const auto in_header = [&](std::string_view name) { return std::ranges::contains(names, name); };
  const auto program = std::ranges::find_if(known_export_formats(), [&](const KnownProgram& p) {
    return std::ranges::all_of(p.header, in_header);
  });
  if (program == known_export_formats().end()) return;
  program_ = program->id;
  for (std::size_t i = 0; i < names.size(); ++i) {
    const auto known = std::ranges::find(program->columns, names[i], &ProgramColumn::name);
    // The user adds the time of a snapshot. The view's own times are durations: blk_read_time.
    const bool snapshot_time =
        is_pg_stat_statements() && columns_[i].role == Role::time &&
        !contains_any_word(split_into_words(names[i]), " blk plan exec jit ");
    if (known != program->columns.end()) {
      columns_[i] = {.role = known->role, .seconds = known->seconds};
    } else if (!snapshot_time) {
      columns_[i] = {.role = Role::other};
    }
  }
}

/// Leaves each role to the column with the best name. CPU times are summed instead.
void MeasuredTable::resolve_column_role_conflicts() {
  const auto is_time = [](const Column& c) { return c.role == Role::time; };
  for (Column& c : columns_) {
    if (is_time(c) && parse_time_of_day_ns(c.word) &&
        std::ranges::count_if(columns_, is_time) > 1) {
      c.role = Role::time_of_day;
    }
  }
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    const Role role = columns_[i].role;
    const std::size_t first = column_index_of(role);
    if (role <= Role::other || role == Role::processor || role == Role::filter || first == i)
      continue;
    const auto order = columns_[i].rank <=> columns_[first].rank;
    if (order == 0) ties_.emplace(role, i);
    if (order < 0) ties_.erase(role);
    Column& loser = columns_[order < 0 ? first : i];
    loser.rival_for = std::exchange(loser.role, Role::other);
  }
}

/// Ignores the user and system CPU columns if another column has the total.
void MeasuredTable::choose_cpu_columns() {
  std::vector<Column*> parts;
  bool whole = false;
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    if (columns_[i].role != Role::processor) continue;
    if (contains_any_word(split_into_words(reader_.column_names()[i]),
                          " user usr sys system kernel ")) {
      parts.push_back(&columns_[i]);
    } else if (std::exchange(whole, true)) {
      columns_[i].role = Role::other;
    }
  }
  for (Column* part : parts) {
    if (whole) part->role = Role::other;
  }
}

void MeasuredTable::infer_formats_from_first_rows() {
  constexpr int kRows = 1000;
  for (int row = 0; row < kRows && reader_.next() != TableReader::Found::end; ++row) {
    const auto fields = reader_.fields();
    for (std::size_t i = 0; i < std::min(fields.size(), columns_.size()); ++i) {
      Column& column = columns_[i];
      if (is_text_role(column.role)) continue;
      const std::string_view text = trimmed_field(fields[i]);
      const std::size_t end = text.find_last_of("0123456789") + 1;
      const bool number = end > 0 && text.find_first_not_of("0123456789.,eE+- '") >= end;
      column.has_numbers |= number;
      column.has_decimals |= number && text.substr(0, end).find_first_of(".,") != text.npos;
      if (number) numbers_.infer_format_from(text.substr(0, end));
      if (!number && !text.empty() && column.word.empty()) column.word = text;
      if (!number || end == text.size() || column.role != Role::processor) continue;
      // The cells state the unit of a column named cpu.
      if (text.ends_with('%')) column.role = Role::processor_share;
      if (column.seconds == 0)
        column.seconds = seconds_per_unit(split_into_words(text.substr(end)));
    }
  }
  numbers_.infer_format_from(reader_.separator() == ',' ? "0.5" : "");
  numbers_.finish_format_inference();
  reader_.rewind();
  // Other load generators write whole milliseconds or fractional seconds, without a unit.
  double usual = 0;
  for (const Column& c : columns_) {
    const bool latency = c.role == Role::latency || c.role == Role::mean || c.role == Role::p50;
    if (!c.of_generator || !latency || !c.has_numbers || c.seconds > 0) continue;
    usual = c.has_decimals && usual != 1e-3 ? 1 : 1e-3;
  }
  for (Column& c : columns_) {
    const bool latency = c.role >= Role::latency && c.role <= Role::p999;
    if (latency && c.seconds == 0) c.seconds = usual;
  }
}

bool MeasuredTable::rows_are_time_intervals() const {
  return has_column(Role::requests) || has_column(Role::rate) || has_column(Role::throughput) ||
         has_column(Role::p50) || has_column(Role::p99);
}

bool MeasuredTable::has_latency_or_cpu_columns() const {
  // A key trace never has a p99, or a mean latency beside a load column.
  const auto has_time = [&](Role role) {
    return has_column(role) && columns_[column_index_of(role)].seconds > 0;
  };
  const bool load =
      has_column(Role::requests) || has_column(Role::rate) || has_column(Role::throughput);
  if (program_ != MeasuredBy::unknown || has_column(Role::p99) ||
      (load && (has_time(Role::mean) || has_time(Role::p50)))) {
    return true;
  }
  const bool processor = has_column(Role::processor) || has_column(Role::processor_share);
  if (rows_are_time_intervals() && processor && !has_column(Role::time)) return true;
  // A log of requests with the users who sent them is a workload.
  const bool users = !rows_are_time_intervals() &&
                     std::ranges::any_of(reader_.column_names(), [](const auto& name) {
                       return bool{rank_name_for_role(name, {.names = "user", .identifier = true})};
                     });
  const bool measured = has_column(Role::latency) || has_column(Role::p50) ||
                        (rows_are_time_intervals() && processor);
  return measured && !users && std::ranges::all_of(columns_, [](const Column& c) {
           return c.role != Role::none || (c.has_decimals && c.word.empty());
         });
}

bool MeasuredTable::read_next_row() {
  while (true) {
    const TableReader::Found found = reader_.next();
    if (found == TableReader::Found::end) return false;
    if (found == TableReader::Found::row) break;
    skipped_.add("malformed", reader_.line_number(), reader_.last_row_error());
  }
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    const Role role = columns_[i].role;
    const std::string_view text = trimmed_field(reader_.fields()[i]);
    if (role <= Role::time || is_text_role(role) || !text.starts_with('-')) continue;
    if (text.find_first_of("0123456789") != 1) continue;
    throw UsageError(fmt::format("{}, line {}: \"{}\" is {}, but measurements can't be negative",
                                 file_, reader_.line_number(), reader_.column_names()[i], text));
  }
  return true;
}

void MeasuredTable::add_parsing_notes(MeasurementNotes& notes) const {
  ColumnRoles roles{file_, reader_.column_names()};
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    const Column& c = columns_[i];
    roles.assign(i, measured_role_label(c.role));
    if (c.rival_for == Role::none) continue;
    roles.note_rejected_candidate(
        i, {.label = measured_role_label(c.rival_for), .option = cli_option_for_role(c.rival_for)});
  }
  const auto program = std::ranges::find(known_export_formats(), program_, &KnownProgram::id);
  if (program != known_export_formats().end()) notes.add("Format", std::string{program->name});
  notes.add("Columns", describe_column_uses(roles.role_of_each_column()));
  for (const std::string& rows : skipped_.describe_by_cause())
    notes.add("Skipped", file_ + ": " + rows);
  if (const std::string unit = assumed_latency_unit_note(); !unit.empty())
    notes.add("Assumed", unit);
}

void MeasuredTable::throw_if_columns_unusable() const {
  for (const auto& [role, rival] : ties_) {
    if (!has_column(role)) continue;
    throw_ambiguous_column_role(
        file_, column_name(role), reader_.column_names()[rival],
        {.label = measured_role_label(role), .option = cli_option_for_role(role)});
  }
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    const Column& c = columns_[i];
    const std::string& name = reader_.column_names()[i];
    if (c.role == Role::processor && c.seconds == 0 && split_into_words(name).size() == 1) {
      throw UsageError(
          fmt::format("{}: the column \"{}\" may be in seconds or in percent; rename it to cpu_s "
                      "or cpu_percent",
                      file_, name));
    }
    const bool needs_numbers =
        (c.role >= Role::latency && c.role <= Role::processor_share) || c.role == Role::seeks;
    if (!needs_numbers || c.has_numbers || c.word.empty()) continue;
    throw UsageError(fmt::format("{}: the column \"{}\" has no numbers, but \"{}\"", file_,
                                 reader_.column_names()[i], field_excerpt(c.word)));
  }
}

bool MeasuredTable::is_failed_request() const {
  return std::ranges::any_of(outcome_columns_, [this](std::size_t column) {
    const std::string_view outcome = trimmed_field(reader_.fields()[column]);
    return is_failure_status(outcome) ||
           is_listed(lower_case(outcome), " f false fail failed failure error timeout ");
  });
}

bool MeasuredTable::is_summary_row() const {
  if (is_listed(lower_case(text(Role::operation)), " total all ")) return true;
  return std::ranges::any_of(reader_.fields(), [](std::string_view field) {
    const std::string_view text = trimmed_field(field);
    return text == "Aggregated" || text == "Total" || text == "TOTAL";
  });
}

MeasuredTable::Field MeasuredTable::parse_field(std::size_t column) const {
  const std::string_view text = trimmed_field(reader_.fields()[column]);
  const std::size_t end = text.find_last_of("0123456789") + 1;
  const std::string_view unit = trimmed_field(text.substr(end));
  const double seconds = unit.empty() ? 0 : seconds_per_unit(split_into_words(unit));
  if (end == 0 || (!unit.empty() && seconds == 0 && unit != "%")) return {};
  double number = 0;
  using Outcome = NumberColumn::Outcome;
  Outcome read = numbers_.read(text.substr(0, end), number);
  if (read == Outcome::undecided && columns_[column].role >= Role::requests) {
    read = NumberColumn{}.read(text.substr(0, end), number);  // counts have no decimals
  }
  if (read == Outcome::undecided) {
    throw UsageError(
        fmt::format("{}:{}: column \"{}\": \"{}\" is {}; write {}", file_, reader_.line_number(),
                    reader_.column_names()[column], field_excerpt(text),
                    numbers_.describe_ambiguity(text.substr(0, end)), NumberColumn::kClear));
  }
  return {read == Outcome::number ? std::optional{number} : std::nullopt, seconds};
}

double MeasuredTable::number(Role role, double value_if_missing) const {
  const std::size_t at = column_index_of(role);
  return at < columns_.size() ? parse_field(at).number.value_or(kNotMeasured) : value_if_missing;
}

std::string_view MeasuredTable::text(Role role) const {
  const std::size_t at = column_index_of(role);
  return at < columns_.size() ? trimmed_field(reader_.fields()[at]) : std::string_view{};
}

std::string_view MeasuredTable::cell(std::string_view column_name) const {
  const Names& names = reader_.column_names();
  const auto at = static_cast<std::size_t>(std::ranges::find(names, column_name) - names.begin());
  return at < names.size() ? trimmed_field(reader_.fields()[at]) : std::string_view{};
}

MeasuredSpan MeasuredTable::row_as_time_interval(bool unknown_is_write) {
  MeasuredSpan span{.operation = std::string{text(Role::operation)},
                    .start_s = timestamp_s(),
                    .seconds = duration_s(Role::length, 1)};
  const double throughput = number(Role::throughput);
  const double rate = number(Role::rate, throughput);
  if (std::isnan(span.seconds)) {
    const double seconds = number(Role::requests) / rate;
    span.seconds = std::isfinite(seconds) ? seconds : 1;
  }
  const double requests = number(Role::requests, rate * span.seconds);
  if (has_column(Role::rate)) span.done_per_s = throughput;
  span.processor_s =
      has_column(Role::processor) ? cpu_time_s() : number(Role::processor_share) * span.seconds;
  MeasuredWork work{
      .requests = requests, .records = number(Role::records, requests), .kib = size_kib()};
  if (std::isnan(work.records)) work.records = requests;
  span.seeks = number(Role::seeks);
  // A count below the request count is per request.
  if (work.records < requests) work.records *= requests;
  if (span.seeks < requests) span.seeks *= requests;
  // A value_size is that of one record and a mean that of one request; bytes are the row's total.
  if (work.kib > 0) {
    const Names words = split_into_words(column_name(Role::size));
    if (contains_any_word(words, " value record row ") && !contains_any_word(words, " total ")) {
      work.kib *= work.records;
    } else if (contains_any_word(words, " size mean average avg per ") &&
               !contains_any_word(words, " total second sec s ")) {
      work.kib *= requests;
    }
  }
  (is_write_among(span.operation, operations_, unknown_is_write) ? span.writes : span.reads) = work;
  span.latency = {.mean = duration_s(Role::mean) * 1e6,
                  .p50 = duration_s(Role::p50) * 1e6,
                  .p90 = duration_s(Role::p90) * 1e6,
                  .p99 = duration_s(Role::p99) * 1e6,
                  .p999 = duration_s(Role::p999) * 1e6,
                  .p95 = duration_s(Role::p95) * 1e6};
  return span;
}

double MeasuredTable::duration_in_column_s(std::size_t column, double default_unit_s) const {
  const Field found = parse_field(column);
  if (!found.number) return kNotMeasured;
  const double named = found.seconds > 0 ? found.seconds : columns_[column].seconds;
  const double unit = named > 0 ? named : default_unit_s;
  const std::string& name = reader_.column_names()[column];
  if (unit > 0) return *found.number * unit;
  throw UsageError(
      fmt::format("{}: the column \"{}\" has no unit; rename it to {}_ms, {}_us or {}_s", file_,
                  name, name, name, name));
}

double MeasuredTable::duration_s(Role role, double default_unit_s) const {
  const std::size_t at = column_index_of(role);
  return at < columns_.size() ? duration_in_column_s(at, default_unit_s) : kNotMeasured;
}

double MeasuredTable::cpu_time_s() const {
  double all = has_column(Role::processor) ? 0 : kNotMeasured;
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    if (columns_[i].role == Role::processor) all += duration_in_column_s(i, 1);
  }
  return all;
}

double MeasuredTable::timestamp_s() {
  const std::size_t at = column_index_of(Role::time);
  std::int64_t ns = 0;
  if (at >= columns_.size() || reader_.read_field(times_, at, ns) != TimeColumn::Outcome::time) {
    return kNotMeasured;
  }
  const std::optional<std::int64_t> clock =
      has_column(Role::time_of_day) ? parse_time_of_day_ns(text(Role::time_of_day)) : 0;
  return clock ? static_cast<double>(ns + *clock) * 1e-9 : kNotMeasured;
}

double MeasuredTable::size_kib() const {
  const double size = number(Role::size, 0);
  if (std::isnan(size) || size == 0) return 0;
  return size * std::max(1.0, bytes_per_unit_in_name(column_name(Role::size))) / 1024;
}

std::string MeasuredTable::assumed_latency_unit_note() const {
  if (program_ != MeasuredBy::unknown) return "";
  for (const Role role : {Role::latency, Role::mean, Role::p50}) {
    if (!has_column(role)) continue;
    const Column& c = columns_[column_index_of(role)];
    if (c.seconds == 0 || seconds_per_unit(split_column_name_into_words(column_name(role))) > 0)
      continue;
    return fmt::format("\"{}\" is in {}", column_name(role),
                       c.seconds == 1 ? "seconds" : "milliseconds");
  }
  return "";
}

std::string MeasuredTable::column_names_text() const {
  return fmt::format("{}", fmt::join(reader_.column_names(), ", "));
}

std::size_t MeasuredTable::column_index_of(Role role) const {
  return static_cast<std::size_t>(std::ranges::find(columns_, role, &Column::role) -
                                  columns_.begin());
}

}  // namespace shardsim
