#include "workloads/profiling/log_columns.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string_view>
#include <vector>

#include "sim/engine/error.h"
#include "sim/records/names.h"
#include "sim/records/operation_names.h"
#include "workloads/profiling/measure_units.h"

namespace shardsim::workloads {

namespace {

constexpr ColumnRole kTimeRole{
    .label = "time",
    .option = "--time",
    .names = "timestamp event_time request_time created_at datetime time ts date t when epoch",
    .parts =
        "created placed purchase order invoice event request requested sent start started "
        "pickup timestamp datetime time ts epoch date at"};
/// The names that suffice for a column of numbers; `day` may be just a part of a date.
constexpr ColumnRole kNumericTimeRole{
    .label = "time",
    .option = "--time",
    .names =
        "timestamp event_time created_at created datetime time ts date t at when epoch start "
        "moment second minute hour day",
    .parts = "timestamp datetime time ts epoch created placed date at second minute hour day"};
constexpr ColumnRole kTimeOfDayRole{
    .label = "time of day", .option = "--time-of-day", .names = "time", .parts = "time"};
constexpr ColumnRole kOperationRole{
    .label = "operation",
    .option = "--operation",
    .names =
        "operation op command cmd query query_name query_type statement request_type action "
        "event event_type event_name endpoint verb http_method method type kind",
    .parts = "operation op command action verb"};
constexpr ColumnRole kSizeRole{
    .label = "size",
    .option = "--size",
    .names = "value_size row_size size bytes length",
    .parts =
        "value_size value_bytes value_length row_size record_size object_size payload_size "
        "response_size response_bytes body_size body_bytes bytes_sent content_length "
        "message_size file_size item_size data_size bytes kb kib mb mib"};
constexpr ColumnRole kLogWeightRole{
    .label = "weight",
    .option = "--weight",
    .names = "requests request_count hits calls queries ops count cnt n reads views qps rps"};
/// Before this entry of kLogWeightRole are the names that can only mean requests.
constexpr std::size_t kFirstGenericWeightName = 6;
/// Views at a time are that period's requests. Without a time they may be a lifetime total.
constexpr std::size_t kViewsWeightName = 10;
constexpr std::size_t kFirstRateWeightName = 11;
constexpr ColumnRole kReturnedRowsRole{
    .label = "rows read",
    .names = "rows rows_returned rows_read row_count results result_count limit"};
constexpr ColumnRole kOrderIdRole{.label = "order id",
                                  .option = "--order-id",
                                  .names = "order invoice receipt",
                                  .parts = "order invoice receipt",
                                  .identifier = true};
constexpr std::string_view kItemWords = "item lineitem product sku article stock";
constexpr std::string_view kMeasureWords =
    "amount price total cost fee fare tip cent balance quantity qty n row limit count score point "
    "duration latency elapsed distance age size byte length weight temperature value delay time "
    "timestamp ts at date ms us sec second minute km mile percent milli millisecond micro "
    "microsecond nano took taken examined";

constexpr std::size_t kMaxOperationValues = 64;

bool has_unix_times(const ColumnPreview& column) {
  return column.has_numbers() && column.last >= 1e9;
}

/// The column whose name best matches one of `words` as a whole or as its end.
const ColumnPreview* find_id_column(const TablePreview& preview, std::string_view words) {
  const ColumnRole role{.names = words, .parts = words, .identifier = true};
  const ColumnPreview* best = nullptr;
  ColumnNameMatch best_rank{.match = ColumnNameMatch::Match::part};
  for (const ColumnPreview& c : preview.columns) {
    const ColumnNameMatch rank = rank_name_for_role(c.name, role);
    if (c.filled == 0 || !(rank < best_rank)) continue;
    best = &c;
    best_rank = rank;
  }
  return best;
}

/// Why a column holds no names or ids, judging by its type and name alone; empty if it may. Only
/// this decides the system, so that ruling out further keys never takes a log away from `table`.
std::string why_type_rules_out_ids(const ColumnPreview& column) {
  if (column.filled == 0) return "always empty";
  if (column.has_dates() || column.has_clock_times()) return "a time";
  if (has_id_suffix(column.name)) return "";
  if (column.has_numbers()) {
    const bool fractions = 10 * column.fraction_cells > column.number_cells;
    return fractions || column.has_any_word_in_name(kMeasureWords) ? "a measure" : "";
  }
  const auto is_prose = [](const std::string& text) {
    return text.starts_with('[') || std::ranges::count(text, ' ') > 2;
  };
  const auto prose = static_cast<std::size_t>(std::ranges::count_if(column.values, is_prose));
  const bool named =
      bool{rank_name_for_role(column.name, {.names = "text body comment note description"})};
  return named || 2 * prose > column.values.size() ? "free text or a list" : "";
}

}  // namespace

bool is_tenant_column_name(const std::string& name) {
  constexpr std::string_view kWords = "tenant workspace organization org company";
  return rank_name_for_role(name, {.names = kWords, .parts = kWords, .identifier = true}).match <
         ColumnNameMatch::Match::part;
}

std::string why_unsuitable_as_shard_key(const ColumnPreview& column) {
  std::string reason = why_type_rules_out_ids(column);
  if (!reason.empty()) return reason;
  if (has_numbers_with_unit(column)) return "a measure";
  // A list of ids is no id, whatever its name.
  const auto is_list = [](const std::string& text) { return text.starts_with('['); };
  return 2 * std::ranges::count_if(column.values, is_list) > std::ssize(column.values) ? "a list"
                                                                                       : "";
}

LogColumns::LogColumns(const ProfileRequest& request, const TablePreview& preview)
    : request_(request), preview_(preview), roles_(request.file, preview.column_names()) {
  // The user's choices come first, so that no other role takes their columns.
  columns_.key = column_name(
      roles_.assign_role_to_named_column({.label = "key", .option = "--key"}, request.key));
  roles_.assign_role_to_named_column(kSizeRole, request.size);
  roles_.assign_role_to_named_column(kLogWeightRole, request.weight);
  roles_.assign_role_to_named_column(kOperationRole, request.operation);
  choose_timestamp_column();
  choose_operation_column();
}

std::string LogColumns::column_name(std::optional<std::size_t> column) const {
  return column ? preview_.columns[*column].name : "";
}

std::optional<std::size_t> LogColumns::assign_column_to_role(
    const ColumnRole& role, const std::string& given, const ColumnRoles::Objection& objection) {
  return given.empty() ? roles_.assign_role_by_header(role, objection)
                       : roles_.assign_role_to_named_column(role, given);
}

void LogColumns::choose_timestamp_column() {
  const std::vector<ColumnPreview>& columns = preview_.columns;
  const auto fullest_dates = [&](std::size_t i) {
    return std::ranges::none_of(columns, [&](const ColumnPreview& c) {
      return &c != &columns[i] && c.has_dates() && c.filled >= columns[i].filled;
    });
  };
  // A log is written in time order, and every row has a time.
  const auto orders_the_file = [&](std::size_t i) {
    return (columns[i].is_sorted() && 10 * columns[i].filled >= 9 * preview_.rows) ||
           (columns[i].has_dates() && fullest_dates(i));
  };
  const auto is_numeric_time = [&](std::size_t i, bool whole_name_suffices) {
    const ColumnPreview& c = columns[i];
    const ColumnNameMatch rank = rank_name_for_role(c.name, kNumericTimeRole);
    return c.has_numbers() && rank && !has_id_suffix(c.name) &&
           (has_unix_times(c) ||
            (rank.match == ColumnNameMatch::Match::whole &&
             (whole_name_suffices || c.is_sorted())) ||
            (whole_name_suffices && c.is_sorted()));
  };
  std::optional<std::size_t> time = roles_.assign_role_to_named_column(kTimeRole, request_.time);
  if (request_.time.empty()) {
    time = roles_.assign_role_by_header(
        kTimeRole,
        [&](std::size_t i) {
          return columns[i].has_dates() || is_numeric_time(i, false) ? ""
                 : columns[i].has_clock_times()                      ? "no date"
                                                                     : "no dates";
        },
        orders_the_file);
    for (std::size_t i = 0; i < columns.size() && !time; ++i) {
      if (roles_.is_unassigned(i) && columns[i].has_dates()) roles_.assign(time.emplace(i), "time");
    }
    if (!time) {
      time = roles_.assign_role_by_header(
          kNumericTimeRole,
          [&](std::size_t i) { return is_numeric_time(i, true) ? "" : "no times"; },
          orders_the_file);
    }
  }
  if (!time) return;
  columns_.time = column_name(time);
  choose_time_of_day_column(*time);
  for (std::size_t i = 0; i < columns.size(); ++i) {
    if (columns[i].has_dates()) roles_.note_rejected_candidate(i, kTimeRole);
  }
}

void LogColumns::choose_time_of_day_column(std::size_t date_column) {
  const std::vector<ColumnPreview>& columns = preview_.columns;
  const auto has_hours = [](std::string_view text) {
    const std::size_t colon = text.find(':');
    return colon != text.npos && (colon < 2 || !text.substr(colon - 2).starts_with("00:00"));
  };
  std::optional<std::size_t> clock =
      roles_.assign_role_to_named_column(kTimeOfDayRole, request_.time_of_day);
  if (request_.time_of_day.empty() &&
      std::ranges::none_of(columns[date_column].values, has_hours) &&
      !has_unix_times(columns[date_column])) {
    if (date_column + 1 < columns.size() && columns[date_column + 1].has_clock_times()) {
      roles_.assign(clock.emplace(date_column + 1), kTimeOfDayRole.label);
    } else {
      clock = roles_.assign_role_by_header(kTimeOfDayRole, [&](std::size_t i) {
        return columns[i].has_clock_times() ? "" : "no times";
      });
    }
    for (std::size_t i = 0; i < columns.size(); ++i) {
      if (columns[i].has_clock_times()) roles_.note_rejected_candidate(i, kTimeOfDayRole);
    }
  }
  columns_.time_of_day = column_name(clock);
}

void LogColumns::choose_operation_column() {
  const std::vector<ColumnPreview>& columns = preview_.columns;
  std::optional<std::size_t> operation =
      assign_column_to_role(kOperationRole, request_.operation, [&](std::size_t i) {
        const ColumnPreview& c = columns[i];
        const bool few =
            c.values.size() <= kMaxCategoryValues ||
            (c.values.size() <= kMaxOperationValues && 2 * c.values.size() <= c.filled);
        return !c.has_text() ? "no names" : !few ? "too many values" : "";
      });
  // Under any other name, a column is recognized by its verbs.
  const auto is_verb = [](const std::string& text) {
    // Alone, these letters more often mean credit and debit.
    return text != "c" && text != "d" &&
           classify_operation_by_name(text) != OperationEffect::unknown;
  };
  for (std::size_t i = 0; i < columns.size() && request_.operation.empty(); ++i) {
    const ColumnPreview& c = columns[i];
    if (!roles_.is_unassigned(i) || c.values.size() < 2 || c.values.size() > kMaxCategoryValues ||
        c.has_any_word_in_name("key status state path page url") ||
        !std::ranges::all_of(c.values, is_verb)) {
      continue;
    }
    if (!operation) roles_.assign(operation.emplace(i), kOperationRole.label);
    roles_.note_rejected_candidate(i, kOperationRole);
  }
  columns_.client = column_name(operation);
}

bool LogColumns::has_tenant_column() const {
  return std::ranges::any_of(preview_.columns, [](const ColumnPreview& c) {
    return c.filled > 0 && is_tenant_column_name(c.name);
  });
}

void LogColumns::choose_system_model_for_log(FileLayout& layout) const {
  // The columns that could be shard keys of a table, other than products, which orders have anyway.
  std::vector<const ColumnPreview*> entities;
  std::vector<std::string> words;
  for (std::size_t i = 0; i < preview_.columns.size(); ++i) {
    const ColumnPreview& c = preview_.columns[i];
    std::ranges::copy(split_into_words(c.name), std::back_inserter(words));
    const bool candidate = (roles_.is_unassigned(i) || c.name == columns_.key) &&
                           c.has_repeated_values() && why_type_rules_out_ids(c).empty() &&
                           !c.has_any_word_in_name(kItemWords);
    // Whole numbers without an id's name may be readings.
    const bool entity = has_operation_column() || (c.values.size() > kMaxCategoryValues &&
                                                   (c.has_text() || has_id_suffix(c.name)));
    if (candidate && entity) entities.push_back(&c);
  }
  const auto operations =
      has_operation_column()
          ? std::ranges::find(preview_.columns, columns_.client, &ColumnPreview::name)
          : preview_.columns.end();
  std::size_t best_score = 0;
  layout.system = kTableSystem;
  layout.system_reason = "no other system has these columns and operations";
  for (const SystemNames& system : request_.systems) {
    const std::vector<std::string> keys = split_into_words(system.keys);
    if (keys.empty()) continue;
    const ColumnPreview* const key = find_id_column(preview_, system.keys);
    const bool main_key = find_id_column(preview_, keys[0]) != nullptr;
    std::vector<std::string> subjects = split_into_words(system.subjects);
    std::erase_if(subjects, [&](const std::string& s) { return !std::ranges::contains(words, s); });
    // Any log has events, and any measure is a value.
    const auto is_specific = [](const std::string& s) { return s != "event" && s != "value"; };
    const bool specific = std::ranges::any_of(subjects, is_specific);
    const bool namesake = keys.size() == 1 && key != nullptr &&
                          rank_name_for_role(key->name, {.names = system.keys, .identifier = true});
    // Only a table has queries by different columns, or under the file's own names. Events and HTTP
    // methods are not queries.
    const auto is_own = [&](const std::string& name) {
      return bool{rank_name_for_role(name, {.names = system.operations})};
    };
    const bool query_log =
        operations != preview_.columns.end() &&
        ((key != nullptr && 10 * key->filled < 9 * preview_.rows) ||
         (!namesake &&
          operations->has_any_word_in_name("operation op command cmd query statement") &&
          !std::ranges::all_of(operations->values, is_own)));
    const bool alone = key == nullptr ? entities.size() <= 1
                                      : std::ranges::count(entities, key) == std::ssize(entities);
    const bool matches = alone ? main_key || specific || (key != nullptr && !subjects.empty())
                               : namesake || (key != nullptr && specific);
    if (!matches || query_log) continue;
    const std::size_t score = 2 * subjects.size() + (main_key ? 2 : key != nullptr ? 1 : 0);
    if (score < best_score) continue;
    if (score == best_score) {
      layout.system = kTableSystem;
      layout.system_reason = "the column names match several other systems";
      continue;
    }
    best_score = score;
    if (key != nullptr && !std::ranges::contains(subjects, key->name))
      subjects.insert(subjects.begin(), key->name);
    layout.system = system.name;
    layout.system_reason =
        fmt::format("by the name{} {}", subjects.size() == 1 ? "" : "s", fmt::join(subjects, ", "));
  }
}

void LogColumns::choose_request_key_column(const std::string& system_name) {
  if (!columns_.key.empty()) return;
  const std::vector<ColumnPreview>& columns = preview_.columns;
  const auto own = std::ranges::find(request_.systems, system_name, &SystemNames::name);
  std::vector<std::string> own_words = request_.key_words;
  std::erase_if(own_words, [&](const std::string& word) {
    return own != request_.systems.end() &&
           !std::ranges::contains(split_into_words(own->keys), word);
  });
  std::optional<std::size_t> key;
  for (const std::vector<std::string>& words : {own_words, request_.key_words}) {
    const std::string names = fmt::format("{}", fmt::join(words, " "));
    const ColumnRole role{
        .label = "key", .option = "--key", .names = names, .parts = names, .identifier = true};
    if (key) break;
    key = roles_.assign_role_by_header(role, [&](std::size_t i) {
      // key_size is a measure, but a column named key has keys, whatever they look like.
      const bool part =
          rank_name_for_role(columns[i].name, role).match == ColumnNameMatch::Match::part;
      const bool unsuitable = part || columns[i].filled == 0 || columns[i].has_dates() ||
                              has_numbers_with_unit(columns[i]);
      return unsuitable ? why_unsuitable_as_shard_key(columns[i]) : "";
    });
  }
  // Without such a name, the first column of identifiers is the key. With very many keys, none may
  // repeat in the first rows.
  for (const bool repeated : {true, false}) {
    for (std::size_t i = 0; i < columns.size() && (repeated || !key); ++i) {
      const ColumnPreview& c = columns[i];
      const bool identifiers = (c.has_text() && !has_numbers_with_unit(c)) ||
                               (repeated && c.has_numbers() && has_id_suffix(c.name));
      if (!roles_.is_unassigned(i) || !identifiers || (repeated && !c.has_repeated_values()))
        continue;
      if (!key) roles_.assign(key.emplace(i), "key");
      roles_.note_rejected_candidate(i, {.label = "key", .option = "--key"});
    }
  }
  if (!key) {
    throw UsageError(
        fmt::format("{}: no column seems to have keys, such as customers; it has {}. Name the "
                    "column with --key",
                    request_.file, preview_.column_names_text()));
  }
  columns_.key = column_name(key);
}

/// Rows are line items only if the table has a column of items.
void LogColumns::choose_order_id_column() {
  const std::vector<ColumnPreview>& columns = preview_.columns;
  if (preview_.find_column_named_any_of(kItemWords) == columns.size()) return;
  ColumnRole role = kOrderIdRole;
  // Shopify's export calls the order id "Name".
  if (preview_.find_column_named_any_of("lineitem") < columns.size()) role.names = "order name";
  columns_.order_id = column_name(roles_.assign_role_by_header(
      role,
      [&](std::size_t i) {
        const ColumnNameMatch::Match match = rank_name_for_role(columns[i].name, role).match;
        const bool id = match == ColumnNameMatch::Match::whole ||
                        (match == ColumnNameMatch::Match::head && has_id_suffix(columns[i].name));
        return id && columns[i].values.size() > 1 ? "" : "no ids";
      },
      [](std::size_t) { return true; }));
}

void LogColumns::choose_system_and_column_roles(FileLayout& layout) {
  const std::vector<ColumnPreview>& columns = preview_.columns;
  if (layout.system.empty() && !request_.systems.empty()) choose_system_model_for_log(layout);
  const bool table = layout.system == kTableSystem;
  if (!table) choose_request_key_column(layout.system);
  columns_.order_id =
      column_name(roles_.assign_role_to_named_column(kOrderIdRole, request_.order_id));
  if (!table && request_.order_id.empty()) choose_order_id_column();
  const auto needs_numbers = [&](std::size_t i) {
    return columns[i].has_numbers() ? "" : "no numbers";
  };
  columns_.value_size = column_name(assign_column_to_role(kSizeRole, request_.size, needs_numbers));
  columns_.weight = column_name(
      assign_column_to_role(kLogWeightRole, request_.weight, [&](std::size_t i) -> std::string {
        const std::size_t entry = rank_name_for_role(columns[i].name, kLogWeightRole).entry;
        // Elsewhere a count is a quantity or a reading. Rates at given times don't add up to
        // requests.
        const bool requests = entry < kFirstGenericWeightName ||
                              (entry == kViewsWeightName && has_timestamp_column()) ||
                              ((table || layout.system == "kv_store") &&
                               (entry < kFirstRateWeightName || !has_timestamp_column()));
        return requests ? needs_numbers(i) : "--weight selects it";
      }));
  if (table && has_operation_column())
    layout.returned_rows =
        column_name(roles_.assign_role_by_header(kReturnedRowsRole, needs_numbers));
  for (std::size_t i = 0; i < columns.size(); ++i) {
    if (columns[i].has_numbers() && columns[i].has_any_word_in_name("size"))
      roles_.note_rejected_candidate(i, kSizeRole);
  }
  layout.trace.has_columns = true;
  layout.trace.columns = columns_;
  layout.uses = roles_.role_of_each_column();
}

}  // namespace shardsim::workloads
