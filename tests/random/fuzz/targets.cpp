#include "tests/random/fuzz/targets.h"

#include <fmt/format.h>
#include <unistd.h>

#include <array>
#include <filesystem>
#include <fstream>
#include <functional>
#include <initializer_list>
#include <stdexcept>
#include <string>

#include "advisor/sql/application.h"
#include "advisor/sql/privacy.h"
#include "advisor/sql/script_splitter.h"
#include "advisor/sql/table_elements.h"
#include "advisor/sql/table_section.h"
#include "models/placement/partition_map.h"
#include "models/shard_lists/shard_list.h"
#include "models/shard_lists/slot_map.h"
#include "models/video/video_list.h"
#include "sim/cluster/failure_domains.h"
#include "sim/config/config_writer.h"
#include "sim/config/json_value.h"
#include "sim/config/metric_bound.h"
#include "sim/config/quantities.h"
#include "sim/engine/error.h"
#include "sim/plugins/plugin_set.h"
#include "sim/records/edge_reader.h"
#include "sim/records/key_reader.h"
#include "sim/records/number_column.h"
#include "sim/records/text_reader.h"
#include "sim/records/time_column.h"
#include "sim/records/web_log.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/fit/measurements.h"
#include "sim/tools/fit/ycsb_workload.h"
#include "sim/tools/output/comparison.h"
#include "sim/tools/results/answer_template.h"
#include "sim/tools/results/shown_metric.h"
#include "sim/tools/results/sweep_points.h"
#include "sim/tools/runs/result_file.h"
#include "sim/tools/runs/stored_results.h"
#include "tests/support/built_in.h"
#include "workloads/rate_profile.h"
#include "workloads/trace_reader.h"

namespace shardsim::fuzz {

namespace {

/// The input as a temporary file, for parsers that take a path.
class TemporaryFile {
 public:
  explicit TemporaryFile(std::string_view content) {
    std::ofstream{path_, std::ios::binary} << content;
  }
  TemporaryFile(const TemporaryFile&) = delete;
  TemporaryFile& operator=(const TemporaryFile&) = delete;
  ~TemporaryFile() { ::unlink(path_.c_str()); }
  const std::string& path() const { return path_; }

 private:
  std::string path_ =
      std::filesystem::temp_directory_path() / fmt::format("shardsim_fuzz_{}", ::getpid());
};

/// Parses a table as `fit` does: decompression, encodings, CSV, JSON lines, web logs, columns.
void parse_table(std::string_view input) {
  const TemporaryFile file{input};
  ProfileRequest request{.file = file.path(), .key_words = {"customer", "key"}};
  for (const SystemKind* system : built_in().systems) {
    request.systems.push_back({std::string{system->name}, std::string{system->tables.keys},
                               std::string{system->tables.about}});
  }
  profile_data_file(request);
}

/// Calls `parse` with each of `choices`, and fails only if all do.
template <class Choice, class Parse>
void parse_with_each(std::initializer_list<Choice> choices, const Parse& parse) {
  std::size_t failures = 0;
  for (const Choice& choice : choices) {
    try {
      parse(choice);
    } catch (const UsageError&) {
      if (++failures == choices.size()) throw;
    }
  }
}

void parse_key_list(std::string_view input) {
  const TemporaryFile file{input};
  parse_with_each({false, true}, [&](bool by_number) {
    KeyReader reader{file.path(), "keys", by_number ? "2" : "", by_number ? "1" : ""};
    std::string_view key;
    for (double weight = 0; reader.next(key, weight);) {
    }
    reader.describe_detected_format();
  });
}

void parse_trace(std::string_view input) {
  static constexpr std::array<Operation, 2> kOperations{
      {{{"get", ""}, Access::read}, {{"put", ""}, Access::write}}};
  const TemporaryFile file{input};
  parse_with_each({false, true}, [&](bool has_columns) {
    workloads::TraceConfig config{.file = "trace", .has_columns = has_columns};
    if (has_columns) {
      config.columns = {.time = "time", .key = "key"};
      config.time_unit = TimeUnit::ticks;
    }
    workloads::TraceReader reader{config, file.path(), kOperations};
    for (workloads::TraceRow row; reader.next(row) != workloads::TraceReader::Found::end;) {
    }
    reader.describe_layout();
  });
}

void parse_edge_list(std::string_view input) {
  const TemporaryFile file{input};
  EdgeReader reader{file.path(), "edges", false};
  for (std::pair<std::string_view, std::string_view> edge; reader.next(edge);)
    reader.last_line_bytes();
  reader.describe_detected_format();
}

void parse_video_list(std::string_view input) {
  const TemporaryFile file{input};
  const VideoList videos{file.path(), {.on = true, .file = "videos"}, &xxhash_of_name};
}

void parse_rate_table(std::string_view input) {
  workloads::read_rate_steps(TemporaryFile{input}.path(), "rates");
}

void parse_shard_list(std::string_view input) {
  const TemporaryFile file{input};
  const ShardList list = read_shard_list(file.path(), "shards");
  list.summary();
  PartitionMap{partitions_from_shard_list(list), false}.pieces();
  if (list.product == ListedBy::redis) read_slot_map(file.path(), "shards");
}

void parse_ycsb_workload(std::string_view input) {
  const TemporaryFile file{input};
  LineReader lines{file.path(), "workload", TextReader::Json::as_text};
  is_ycsb_workload(lines);
  std::vector<YcsbProperty> properties;
  read_ycsb_properties(lines, properties);
  format_config(json_object(translate_ycsb_workload(properties, {}).settings));
}

void parse_measurements(std::string_view input) {
  const TemporaryFile file{input};
  is_measurement(file.path());
  read_measurements({.files = {file.path()}});
}

/// Parses single values: dates, numbers, quantities with units, distributions and SLO bounds.
void parse_value(std::string_view input) {
  std::int64_t ns = 0;
  for (const TimeUnit unit : {TimeUnit::s, TimeUnit::ns, TimeUnit::days, TimeUnit::ticks}) {
    TimeColumn times{unit};
    if (times.read(input, ns) == TimeColumn::Outcome::undecided)
      TimeColumn::describe_ambiguity(input);
    times.infer_format_from(input);
    times.finish_format_inference();
    if (times.read(input, ns) == TimeColumn::Outcome::time) format_utc_time(ns);
  }
  double number = 0;
  for (const bool counts : {true, false}) {
    NumberColumn numbers{counts};
    if (numbers.read(input, number) == NumberColumn::Outcome::undecided) {
      numbers.describe_ambiguity(input);
    }
  }
  workloads::parse_web_log_time_ns(input);
  split_metric_bound(input);
  const JsonValue value = option_value(std::string{input}, "--set");
  parse_any_quantity(value);
  parse_count(value);
  parse_duration(value);
  parse_bytes(value);
  parse_rate(value);
  parse_bandwidth(value);
  parse_durations(value);
  parse_sizes(value);
  parse_rate_steps(value);
}

/// Passes the input to each parser of short expressions, such as --fail-if limits and failure
/// domains. It catches UsageError per parser, so that the remaining parsers still get the input.
void parse_expression(std::string_view input) {
  const std::string text{input};
  std::string error;
  parse_failure_domain(text, TopologyConfig{}, error);
  parse_shown_metric(text).name();
  const std::array<std::function<void()>, 4> throwing_parsers{
      [&] { resolve_metric_pointer(text); }, [&] { parse_change_limit(text); },
      [&] { split_command_words(text); }, [&] { AnswerTemplate{text}.objections(2, {}); }};
  for (const auto& parse : throwing_parsers) {
    try {
      parse();
    } catch (const UsageError&) {
      continue;
    }
  }
}

void parse_config(std::string_view input) {
  // A config could name any file of this machine, including standard input.
  if (input.find("file") != input.npos) return;
  config_from_text(convert_to_utf8(std::string{input}, "config.json"), "/nonexistent/config.json",
                   {}, built_in());
}

void parse_result(std::string_view input) {
  if (is_result_json(input)) model_version_of(input);
  member_text(input, "metrics");
  load_results(TemporaryFile{input}.path());
}

/// Splits what a client sent, and removes its literals. This needs no SQL parser.
void parse_sql_statements(std::string_view input) {
  const sql::NameTest is_known = [](const std::string& name) { return name == "t"; };
  sql::DialectEvidence evidence;
  evidence.add(input);
  const auto remove_literals = [&](std::string_view statement) {
    const sql::NormalizedStatement normalized = sql::normalize(statement);
    if (normalized.refusal.empty() &&
        sql::stored_statement(statement).numbers.size() != normalized.arguments.size())
      throw std::logic_error("the stored statement has other arguments");
    sql::with_standard_strings(statement);
    sql::why_literals_are_ambiguous(statement, false, is_known);
    sql::outline_of(statement, is_known);
  };
  sql::split_statements(input, remove_literals, evidence.dialect());
}

/// Splits a dump or a script.
void parse_sql_script(std::string_view input) {
  sql::split_script_file(TemporaryFile{input}.path(),
                         [](std::string_view statement, std::uint64_t) {
                           sql::stored_definition(statement);
                           sql::split_table_elements(statement);
                         });
}

void parse_postgres_log(std::string_view input) {
  const std::optional<sql::LogFormat> format = sql::detect_log_format(input);
  if (!format) throw UsageError("not a log");
  sql::read_postgres_log(TemporaryFile{input}.path(), *format, [](const sql::LoggedQuery& query) {
    sql::split_statements(query.text, [&](auto text) { sql::normalize(text, query.parameters); });
  });
}

/// Recognizes and translates any SQL input, as `fit` does.
void parse_sql_input(std::string_view input) {
  const TemporaryFile file{input};
  sql::Application application{{sql::recognize_input(file.path())}, true};
  const sql::Inference inference = complete_catalog(application.catalog(), application.workload());
  format_config(
      build_table_section(application.catalog(), application.workload(), inference, true).json);
}

constexpr std::array kTargets{Target{"table", &parse_table},
                              Target{"key_list", &parse_key_list},
                              Target{"trace", &parse_trace},
                              Target{"edge_list", &parse_edge_list},
                              Target{"video_list", &parse_video_list},
                              Target{"rate_table", &parse_rate_table},
                              Target{"shard_list", &parse_shard_list},
                              Target{"ycsb", &parse_ycsb_workload},
                              Target{"measurements", &parse_measurements},
                              Target{"sql_statements", &parse_sql_statements},
                              Target{"sql_script", &parse_sql_script},
                              Target{"postgres_log", &parse_postgres_log},
                              Target{"sql_input", &parse_sql_input},
                              Target{"value", &parse_value},
                              Target{"expression", &parse_expression},
                              Target{"config", &parse_config},
                              Target{"result", &parse_result}};

}  // namespace

std::span<const Target> targets() { return kTargets; }

bool accepts(const Target& target, std::string_view input) {
  try {
    target.parse(input);
  } catch (const UsageError&) {
    return false;
  } catch (const RunError&) {
    return false;
  }
  return true;
}

}  // namespace shardsim::fuzz
