#include "sim/records/file_format.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <utility>

#include "sim/config/parse_double.h"
#include "sim/config/text.h"
#include "sim/engine/error.h"
#include "sim/records/cache_trace.h"
#include "sim/records/column_roles.h"
#include "sim/records/edge_reader.h"
#include "sim/records/input_file.h"
#include "sim/records/line_sample.h"
#include "sim/records/record_reader.h"
#include "sim/records/row_numbers.h"
#include "sim/records/table_reader.h"
#include "sim/records/tool_reports.h"
#include "sim/records/web_log.h"
#include "sim/records/ycsb_properties.h"

namespace shardsim {

namespace {

constexpr ColumnRole kKnownKeyNames{
    .names = "key id email user username customer tenant account device url path host ip name",
    .parts = "key id email url",
    .identifier = true};

/// Whether a single column has a name such as email, or one such as order_id above values that are
/// not words.
bool has_single_column_header(const TablePreview& preview) {
  const auto is_word = [](std::string_view text) {
    return std::ranges::none_of(text, [](char c) { return c != '_' && c != ' ' && c < 'A'; });
  };
  const ColumnPreview& keys = preview.columns[0];
  const ColumnNameMatch rank = rank_name_for_role(keys.name, kKnownKeyNames);
  return preview.header || (preview.names && rank && is_word(keys.name) && preview.rows > 1 &&
                            (rank.match == ColumnNameMatch::Match::whole ||
                             std::ranges::none_of(keys.values, is_word)));
}

/// Whether a cell of the first row is prose, code or a quantity rather than a name: it has more
/// than five words, an equals sign or an unmatched parenthesis, or a number before a word.
bool has_prose_for_name(const ColumnPreview& column) {
  const std::string& name = column.name;
  const auto count = [&](char character) { return std::ranges::count(name, character); };
  const auto words = split_at_any_of<std::string_view>(name, " ");
  return count(' ') > 4 || count('=') > 0 || count('(') != count(')') ||
         (!words.empty() && std::any_of(words.begin(), words.end() - 1, is_all_digits));
}

bool first_row_is_prose(const TablePreview& preview) {
  return 3 * std::ranges::count_if(preview.columns, has_prose_for_name) >=
         std::ssize(preview.columns);
}

bool name_recurs_as_value(const ColumnPreview& column) {
  return column.values.contains(column.name);
}

bool has_distinct_values(const ColumnPreview& column) {
  return column.values.size() == column.filled;
}

/// Sorted dates, or Unix times since 2001 in seconds or a finer unit.
bool has_log_times(const ColumnPreview& column) {
  const auto is_unix_time = [](const std::string& text) {
    const std::size_t digits = std::min(text.find('.'), text.size());
    return text[0] == '1' && digits >= 10 && digits % 3 == 1;
  };
  return column.is_sorted() &&
         (column.has_dates() ||
          (column.numbers && std::ranges::all_of(column.values, is_unix_time)));
}

/// Whether a [section] comes first, and a setting follows it.
bool starts_like_ini_file(std::vector<KeyListLine> sample) {
  const auto is_section = [](const KeyListLine& line) {
    return line.text.starts_with('[') && line.text.ends_with(']');
  };
  std::erase_if(sample, [](const KeyListLine& line) {
    return line.text.starts_with(';') || line.text.starts_with('#');
  });
  const auto setting = std::ranges::find_if_not(sample, is_section);
  return setting != sample.begin() && setting != sample.end() && setting->text.contains('=');
}

/// The part of an edge that must pass for a key. Between spaces, it is the two users and all
/// further words, without weights and times. Otherwise each user must pass.
std::string names_of_edge(std::string_view line, const TablePreview& preview) {
  const bool has_spaces = preview.separator == ' ';
  const auto fields = split_at_any_of<std::string_view>(
      line, has_spaces ? " \t,;" : std::string_view{&preview.separator, 1});
  if (fields.size() < 2) return std::string{line};
  if (!has_spaces) {
    const std::string_view first = trimmed_field(fields[0]);
    return std::string{is_evident_key(first) ? trimmed_field(fields[1]) : first};
  }
  std::string names = fmt::format("{} {}", fields[0], fields[1]);
  for (std::size_t i = 2; i < fields.size(); ++i) {
    if (is_letter(fields[i][0]) || static_cast<unsigned char>(fields[i][0]) >= 0x80)
      names += fmt::format(" {}", fields[i]);
  }
  return names;
}

class FileClassifier {
 public:
  FileClassifier(LineReader& lines, const FileDeclaration& declared)
      : lines_(lines), declared_(declared) {}

  FileReading classify() && {
    reading_.format = choose_format();
    if (reading_.format == FileFormat::undecided) refuse_tool_report();
    if (!reading_.ambiguity.empty()) reading_.ambiguity.insert(0, lines_.name() + ": ");
    return std::move(reading_);
  }

 private:
  using Contents = FileDeclaration::Contents;

  const TablePreview& preview() const { return reading_.preview; }
  const std::vector<ColumnPreview>& columns() const { return reading_.preview.columns; }
  bool expects(Contents contents) const { return declared_.contents == contents; }
  bool expects_edges() const { return declared_.format == FileFormat::edge_list; }
  bool has_named_users() const { return EdgeReader::has_user_columns(preview(), false); }

  FileFormat choose_format() {
    if (declared_.format == FileFormat::table) return FileFormat::table;
    const std::optional<LineSample> log = workloads::detect_web_log(lines_);
    if (declared_.format == FileFormat::access_log ||
        (log && declared_.key != "line" && !find_fields_directive(lines_))) {
      reading_.last_banner_line = log.value_or(LineSample{}).last_banner_line;
      return FileFormat::access_log;
    }
    reading_.preview = preview_table(lines_);
    // No other trace has times and keys without named columns.
    if (expects(Contents::trace)) return choose_cache_trace();
    refuse_single_json_object();
    if (const std::optional<FileFormat> format = declared_format()) {
      reading_.is_declared = true;
      return *format;
    }
    refuse_other_kinds_of_file();
    if (detect_redis_reply()) return FileFormat::key_list;
    if (is_twitter_cache_trace(preview())) return choose_cache_trace();
    if (expects_edges()) return choose_for_declared_edges();
    if (!has_header()) return choose_headerless_format();
    warn_if_header_may_be_a_row();
    if (columns().size() > 1 || preview().printed || expects(Contents::table_rows) ||
        (preview().first_row_fields > 1 && preview().separator != ' '))
      return FileFormat::table;
    reading_.list.header_line = preview().line;
    reading_.last_banner_line = preview().line - 1;
    return FileFormat::key_list;
  }

  /// Names the tool that wrote a file which has no reading, if that tool is known.
  void refuse_tool_report() const {
    for (const KeyListLine& line : sample_key_list(lines_)) {
      const ToolReport* report = find_tool_report(line.text);
      if (report == nullptr) continue;
      throw UsageError(fmt::format("{}: {} as {}{}", lines_.name(), report->refusal(),
                                   report->read_as, advice_to_force()));
    }
  }

  /// The lines of these files would pass for keys or edges.
  void refuse_other_kinds_of_file() const {
    const auto refuse = [this](std::string_view kind, const std::string& advice) {
      throw UsageError(fmt::format("{}: is {}, not a {}{}", lines_.name(), kind,
                                   expects_edges() ? "graph" : "list of keys", advice));
    };
    if (is_ycsb_workload(lines_)) refuse("a YCSB workload file", advice_to_fit(lines_.name()));
    if (expects_edges() && has_named_users()) return;
    if (const std::optional<MeasuringTool> tool = detect_measuring_tool(lines_)) {
      // Indexed by MeasuringTool.
      constexpr std::array kOutputs{"the output of Redis INFO", "the output of node_exporter",
                                    "the output of YCSB"};
      refuse(kOutputs[static_cast<std::size_t>(*tool)],
             command_advice("; `shardsim fit` reads it as measurements") + advice_to_force());
    }
    if (starts_like_ini_file(sample_key_list(lines_))) refuse("an INI file", advice_to_force());
  }

  /// The members of one object are settings or a report, rather than a row.
  void refuse_single_json_object() const {
    if (!lines_.text().has_synthetic_header() || preview().rows != 1) return;
    const bool has_key =
        !declared_.key.empty() || preview().find_column_named_any_of("key") < columns().size();
    if (expects_edges() ? has_named_users() : has_key || !expects(Contents::keys)) return;
    throw UsageError(fmt::format(
        "{}: is a single JSON object, not a list; write one object per {}", lines_.name(),
        expects_edges() ? "edge, with the members follower and followed"
                        : "key" + command_advice(", or select a member with --key NAME")));
  }

  std::string advice_to_force() const {
    return expects_edges() ? "; the header follower,followed declares a graph"
                           : command_advice("; --key line reads each line as a key");
  }

  FileFormat choose_for_declared_edges() {
    // EdgeReader reports a line with fewer than two users.
    if (columns().size() < 2 || has_named_users() || preview().printed ||
        (columns()[0].has_numbers() && columns()[1].has_numbers()))
      return FileFormat::edge_list;
    std::vector<KeyListLine> sample = sample_key_list(lines_);
    const std::uint64_t first_line = preview().line + (preview().header ? 1 : 0);
    std::erase_if(sample, [&](const KeyListLine& line) {
      return line.number < first_line || line.text.starts_with('#') || line.text.starts_with('%');
    });
    std::vector<KeyListLine> names = sample;
    for (KeyListLine& line : names) line.text = names_of_edge(line.text, preview());
    const KeyListLine* text = find_text_line(names);
    if (text == nullptr) return FileFormat::edge_list;
    return refuse_at(sample[static_cast<std::size_t>(text - names.data())],
                     R"(does not look like an edge, such as "ann bob")");
  }

  std::optional<FileFormat> declared_format() const {
    if (preview().has_fields_directive || lines_.text().has_synthetic_header())
      return FileFormat::table;
    const std::size_t number = text_as_number<std::size_t>(declared_.key).value_or(0);
    if (number >= 1 && number <= columns().size() && !has_header())
      return FileFormat::numbered_columns;
    const std::vector<std::string> names = preview().column_names();
    for (const std::string& name : {declared_.key, declared_.weight, declared_.time}) {
      if (name.empty() || name == "none") continue;
      const bool is_found = find_column_index(names, name, lines_.name()) < names.size();
      if (!is_found && declared_.key == "line") return FileFormat::key_list;
      // The reader of the table reports a missing column.
      if (preview().names || (is_found && name == declared_.key)) return FileFormat::table;
    }
    if (!matrix_market_banner(lines_).empty()) return FileFormat::edge_list;
    return {};
  }

  bool detect_redis_reply() {
    const LineSample numbered = sample_lines(
        lines_, [](std::string_view line) { return !strip_redis_cli_prefix(line).empty(); });
    if (!numbered.most_lines_match()) return false;
    const auto is_nested = [](std::string_view line) {
      return !strip_redis_cli_prefix(strip_redis_cli_prefix(line)).empty();
    };
    if (sample_lines(lines_, is_nested).matches > 0) {
      throw UsageError(fmt::format(
          "{}: is a nested reply, as of SCAN; `redis-cli --scan` lists all keys", lines_.name()));
    }
    reading_.list.numbered = true;
    reading_.last_banner_line = numbered.last_banner_line;
    return true;
  }

  FileFormat choose_cache_trace() {
    // Keys may contain commas, so a row's surplus fields count as its key. If they start with a
    // time in all rows, another column precedes the timestamp.
    if (columns().size() > kTwitterColumns.size() && preview().separator == ',' &&
        (columns()[1].rises || (columns()[1].numbers && starts_with_row_numbers(preview())))) {
      throw UsageError(fmt::format(
          "{}: the rows have {} columns and Twitter's cache traces 7; the first is an extra "
          "column, such as a row number. Remove it, or add a header and name the columns "
          "(/workload/trace/columns)",
          lines_.name(), columns().size()));
    }
    if (is_twitter_cache_trace(preview())) {
      reading_.trace_separator = preview().separator;
      const auto ends_with_separator = [this](std::string_view line) {
        return line.ends_with(preview().separator);
      };
      reading_.has_trailing_separator =
          preview().first_row_fields > columns().size() &&
          sample_lines(lines_, ends_with_separator).most_lines_match();
    }
    reading_.last_banner_line = last_banner_line_of_twitter_trace(lines_, reading_.trace_separator);
    return FileFormat::cache_trace;
  }

  /// Keys may contain spaces, so spaces separate columns only if nearly all lines agree.
  bool has_columns() const {
    return columns().size() > 1 && (preview().separator != ' ' || preview().regular_share >= 0.9);
  }

  bool has_header() const {
    if (columns().empty()) return false;
    if (preview().printed) return true;
    if (!preview().names) return false;
    if (columns().size() == 1 && !expects(Contents::table_rows))
      return has_single_column_header(preview());
    const bool has_spaces = preview().separator == ' ';
    // A title, or a key whose weight is missing or has grouped digits.
    if (columns().size() == 2 &&
        ((has_spaces && preview().first_row_fields > 2) || is_missing_value(columns()[1].name) ||
         KeyListLayout{}.parse_weight(columns()[1].name)))
      return false;
    if (preview().header) return true;
    // All cells are text, so only the words of the first row can tell.
    const auto is_known = [&](const ColumnPreview& c) {
      return !name_recurs_as_value(c) && !has_prose_for_name(c) &&
             (rank_name_for_role(c.name, {.names = kKnownKeyNames.names, .identifier = true}) ||
              rank_name_for_role(c.name,
                                 {.names = "time timestamp date op operation command follower",
                                  .parts = has_spaces ? "" : "key"}));
    };
    if (expects(Contents::keys) && !has_columns()) return false;
    if (std::ranges::any_of(columns(), is_known)) return true;
    if (expects(Contents::keys) || first_row_is_prose(preview())) return false;
    return has_named_users() || ((columns().size() > 2 || expects(Contents::table_rows)) &&
                                 std::ranges::none_of(columns(), name_recurs_as_value));
  }

  /// A key with a garbled weight, such as #DIV/0!, has the form of a header.
  void warn_if_header_may_be_a_row() {
    if (columns().size() != 2 || preview().printed || !columns()[0].has_text() ||
        !columns()[1].has_numbers() || rank_name_for_role(columns()[0].name, kKnownKeyNames) ||
        columns()[1].name.find_first_of("#?0123456789") == std::string::npos)
      return;
    reading_.ambiguity = fmt::format(
        "line {} is read as the header, but may be a key without a valid weight. Fix the weight{}",
        preview().line, command_advice(", or confirm the header with --key NAME"));
  }

  bool columns_share_a_value() const {
    return std::ranges::any_of(columns()[0].values, [this](const std::string& value) {
      return columns()[1].values.contains(value);
    });
  }
  bool has_number_pairs() const {
    return columns().size() == 2 && columns()[0].whole && columns()[1].whole;
  }
  bool may_be_graph() const {
    if (has_number_pairs()) return expects(Contents::graph) || columns()[0].has_repeated_values();
    const auto has_names = [](const ColumnPreview& c) { return !c.numbers && !c.dates; };
    return columns().size() == 2 && std::ranges::all_of(columns(), has_names) &&
           (expects(Contents::graph) || columns_share_a_value());
  }

  FileFormat choose_headerless_format() {
    const std::vector<KeyListLine> sample = sample_key_list(lines_);
    if (const std::optional<WeightedKeyList> weighted = find_key_weights(sample)) {
      reading_.list = weighted->layout;
      reading_.last_banner_line = weighted->last_banner_line;
      // `uniq -c` aligns its counts to the right.
      const bool is_aligned =
          weighted->layout.weight_first &&
          2 * std::ranges::count_if(sample, &KeyListLine::is_indented) > std::ssize(sample);
      return has_number_pairs() ? choose_for_number_pairs(*weighted, is_aligned, sample.size())
                                : choose_for_weighted_keys(*weighted, is_aligned);
    }
    if (may_be_graph() && !expects(Contents::keys)) return FileFormat::edge_list;
    return choose_for_unweighted_lines(sample);
  }

  FileFormat choose_for_unweighted_lines(const std::vector<KeyListLine>& sample) {
    if (const KeyListLine* line = find_line_without_count(sample)) {
      return refuse_at(*line, "has no count, unlike other lines. Give every key a count, or none");
    }
    const KeyListLine* text = find_text_line(sample);
    if (has_columns()) {
      return ask_for_columns("each whole line is read as a key", text == nullptr &&
                                                                     preview().separator != '\t' &&
                                                                     !has_log_times(columns()[0]));
    }
    // Dates alone are the times of a log without keys, unless they are declared as keys.
    if (!expects(Contents::keys) && !sample.empty() && !columns().empty() &&
        columns()[0].has_dates())
      text = sample.data();
    if (text == nullptr) return FileFormat::key_list;
    return refuse_at(*text,
                     "does not look like a key, and the first line is not a header, so the format "
                     "is not recognized. Add a header with the column names, such as key, "
                     "time,customer or key,requests");
  }

  FileFormat refuse_at(const KeyListLine& line, std::string_view cause) {
    reading_.ambiguity = fmt::format(R"(line {} ("{}") {}{})", line.number,
                                     field_excerpt(line.text), cause, advice_to_force());
    return FileFormat::undecided;
  }

  /// For columns without a header. A declared list of keys keeps `list_reading` if that
  /// `is_plausible`, because compound keys contain separators.
  FileFormat ask_for_columns(std::string_view list_reading, bool is_plausible) {
    const bool is_list = is_plausible && expects(Contents::keys);
    reading_.ambiguity = fmt::format(
        "the lines have {0} columns, but the first line is not a header{1}{2}. Add a header, such "
        "as time,customer or key,requests{3}",
        columns().size(), is_list ? ", so " : "", is_list ? list_reading : "",
        command_advice(", or choose: --key N (/lab/key_column) for the keys in column N, with "
                       "--weight N for their counts; --key line for whole lines"));
    return is_list ? FileFormat::key_list : FileFormat::undecided;
  }

  FileFormat choose_for_weighted_keys(const WeightedKeyList& list, bool is_aligned) {
    // Other separators may be part of a key or a number.
    const bool is_tabular =
        preview().separator == list.layout.separator || preview().separator == '\t';
    if (has_columns() && is_tabular && !is_aligned) {
      const bool is_first = list.layout.weight_first;
      const bool is_log = has_log_times(columns()[0]);
      if (columns().size() > 2 || (is_first && (is_log || starts_with_row_numbers(preview())))) {
        return ask_for_columns(fmt::format("the {} column is read as the weight of the rest",
                                           is_first ? "first" : "last"),
                               !is_log || !is_first);
      }
    }
    if (!list.possible_title) return FileFormat::key_list;
    reading_.ambiguity = fmt::format(
        R"(line {} is read as a key, but may be a title, since no other key has a space. )"
        R"(Start a title with "# ", or put a key in quotes)",
        list.possible_title->number);
    return FileFormat::key_list;
  }

  FileFormat choose_for_number_pairs(const WeightedKeyList& list, bool is_aligned,
                                     std::size_t sampled_lines) {
    const bool prefers_graph = may_be_graph() && !expects(Contents::keys) && !is_aligned;
    if (expects(Contents::graph) || (prefers_graph && !list.has_distinct_keys))
      return FileFormat::edge_list;
    const bool is_first = list.layout.weight_first;
    if (!may_be_graph() && !has_distinct_values(columns()[is_first ? 0 : 1]))
      return FileFormat::key_list;
    // No user of this graph would have two followers, or both follow and be followed.
    const bool is_undecided =
        prefers_graph && sampled_lines < LineSample::kMaxLines && !columns_share_a_value();
    reading_.ambiguity = fmt::format(
        "the two numbers of a line {}{}",
        is_undecided    ? "have several readings"
        : prefers_graph ? "are read as an edge of a follower graph, but have other readings"
        : is_first      ? "are read as a count and a key, but have other readings"
                        : "are read as a key and a count, but have other readings",
        command_advice(
            ". Choose --key 2 --weight 1 for a count and a key, as from `uniq -c`; "
            "--key 1 --weight 2 for a key and a count; or `fit --system feed` for a graph"));
    if (is_undecided) return FileFormat::undecided;
    return prefers_graph ? FileFormat::edge_list : FileFormat::key_list;
  }

  LineReader& lines_;
  const FileDeclaration& declared_;
  FileReading reading_;
};

}  // namespace

const char* FileReading::log_name() const {
  if (!is_log()) return "";
  return format == FileFormat::access_log ? "access log" : "Twitter cache trace";
}

bool FileReading::split_log_line(std::string_view line, LogFields& fields) const {
  if (format == FileFormat::access_log) return workloads::split_web_log_line(line, fields);
  if (has_trailing_separator && line.ends_with(trace_separator)) line.remove_suffix(1);
  return split_twitter_trace_line(line, fields, trace_separator);
}

std::vector<std::string> FileReading::column_names() const {
  if (is_log()) {
    const LogFields& fixed =
        format == FileFormat::access_log ? workloads::kWebLogColumns : kTwitterColumns;
    return {fixed.begin(), fixed.end()};
  }
  std::vector<std::string> names = preview.column_names();
  if (format == FileFormat::numbered_columns) {
    for (std::size_t i = 0; i < names.size(); ++i) names[i] = std::to_string(i + 1);
  }
  return names;
}

std::string advice_to_fit(const std::string& file) {
  return command_advice(fmt::format("; `shardsim fit {}` writes its config", file));
}

FileReading classify_file(LineReader& lines, const FileDeclaration& declared) {
  return FileClassifier{lines, declared}.classify();
}

}  // namespace shardsim
