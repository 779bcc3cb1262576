#include "sim/tools/runs/own_files.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <nlohmann/json.hpp>
#include <optional>
#include <thread>

#include "sim/config/text.h"
#include "sim/engine/error.h"
#include "sim/metrics/metric_names.h"
#include "sim/records/whole_file.h"
#include "sim/tools/config/program_files.h"
#include "sim/tools/results/migrate.h"
#include "sim/tools/results/result_members.h"
#include "sim/tools/runs/kept_results.h"
#include "sim/tools/runs/output_claims.h"

namespace shardsim {

namespace {

namespace fs = std::filesystem;

bool has_substring(std::string_view text, std::string_view part) {
  return text.find(part) != text.npos;
}

/// The start of a result counts too.
bool is_run_result_text(std::string_view text) {
  return is_result_json(text) ||
         (member_text(text, "shardsim") && member_text(text, "config_hash"));
}

bool is_report_data_text(std::string_view text) {
  return member_text(text, "left_out") && member_text(text, "sections");
}

/// Whether the text is known to be that of `report --data`, and not the result of a search.
bool is_exported_data_text(std::string_view text, const fs::path& path) {
  if (!is_report_data_text(text)) return false;
  const std::string current = migrate_if_possible(std::string{text}, path);
  return member_text(current, "format") && !member_text(current, "search");
}

bool is_any_result_text(std::string_view text) {
  return is_run_result_text(text) || is_report_data_text(text) ||
         (member_text(text, "strategies") && member_text(text, "objective"));
}

bool is_advised_config_text(std::string_view text) {
  const std::string_view name = member_text(text, "name").value_or("");
  return name.ends_with("_advised\"") || name.ends_with("_advised_run\"");
}

bool is_sweep_summary_text(std::string_view text) {
  const bool is_truncated = (text.starts_with("{\n \"name\":") || member_text(text, "format")) &&
                            !nlohmann::ordered_json::accept(text, true);
  return is_truncated || !result_files_in_summary(text).empty();
}

/// Holds under any delimiter or quoting with which a spreadsheet may have saved the table.
bool has_columns_of_sweep(std::string_view csv) {
  const auto has = [header = csv.substr(0, csv.find('\n'))](const char* column) {
    return has_substring(header, column);
  };
  return has("config_hash") ||
         std::ranges::all_of(std::array{"design", "runs", "rank", "flag"}, has);
}

/// Drawing programs add an XML declaration. The fonts are those of style.js and, for a paper,
/// sweep_chart.js in report/src.
bool is_chart_text(std::string_view text) {
  return text.starts_with("<svg xmlns=") &&
         (has_substring(text, "-apple-system, &quot;Segoe UI&quot;, Roboto, Arial, sans-serif") ||
          has_substring(text, R"( font-family="Helvetica, Arial, sans-serif" font-size="12">)"));
}

bool is_own_file(const fs::path& path, std::string_view text, Output kind,
                 const OutputRules& rules) {
  switch (kind) {
    case Output::result:  // `run` and `advise` may have the same default path
      return is_any_result_text(text) || (rules.is_default && is_advised_config_text(text));
    case Output::advised_config:
      return is_advised_config_text(text) || is_any_result_text(text);
    case Output::fitted_config:
      return rules.is_default;
    case Output::summary:
      return is_sweep_summary_text(text);
    case Output::sweep_table:
      return has_columns_of_sweep(text);
    case Output::report_data:
      return is_exported_data_text(text, path);
    case Output::page:
      return has_substring(text, "<title>shardsim report</title>");
    case Output::markdown:
      return trimmed(text, "\r\n").ends_with(kMarkdownSignature);
    case Output::latex:
      return text.starts_with("% Needs \\usepackage{booktabs};");
    case Output::svg:
      return is_chart_text(text);
    case Output::pdf:
      return text.starts_with("%PDF") &&
             is_chart_text(file_text_or_empty(fs::path{path}.replace_extension(".svg")));
    case Output::trace:
      return text.starts_with(R"({"displayTimeUnit": "ns", "otherData": {"title": )");
  }
  return false;
}

/// The text of the file that a write would replace; nullopt if the write would lose nothing. A
/// file that can't be read has an empty text.
std::optional<std::string> text_in_the_way(const fs::path& path) {
  std::error_code unknown;
  if (is_device_or_pipe(path) || !fs::is_regular_file(path, unknown) || fs::is_empty(path, unknown))
    return {};
  return file_text_or_empty(path);
}

std::string foreign_file_message(const fs::path& path) {
  return path.string() +
         ": exists, and is not an earlier output of this command; --overwrite replaces it";
}

/// Why the file with this text must not be replaced; empty if it may.
std::string reason_to_refuse(const fs::path& path, std::string_view text, Output kind,
                             const OutputRules& rules) {
  if (rules.overwrite) return {};
  if (kind == Output::fitted_config && !rules.is_default)
    return path.string() + ": the file exists; --overwrite replaces it, and -o names another";
  if (!is_own_file(path, text, kind, rules)) return foreign_file_message(path);
  if (!has_later_format(text)) return {};
  return path.string() + ": is from a later version of shardsim; --overwrite replaces it";
}

/// Orders the processes that replace files in one folder.
class ReplacementLock {
 public:
  explicit ReplacementLock(const fs::path& folder) {
    while (file_.emplace(folder / ".shardsim-lock", O_WRONLY | O_CREAT).error() == EWOULDBLOCK)
      std::this_thread::sleep_for(std::chrono::milliseconds{5});
  }
  ReplacementLock(const ReplacementLock&) = delete;
  ReplacementLock& operator=(const ReplacementLock&) = delete;
  ~ReplacementLock() { ::unlink(file_->path().c_str()); }

 private:
  std::optional<LockedFile> file_;
};

struct TableHeader {
  std::string_view table;
  std::string_view start;
  bool is_of_study{};
};
/// The tables whose names are known before a run. A study may have further ones.
constexpr auto kTableHeaders = std::to_array<TableHeader>({
    {"operations", "operation,offered,"},
    {"nodes", "node,place,"},
    {"timeline", "start_s,operation,"},
    {"histogram", "operation,lower_us,"},
    {"rebalances", "cause,start_s,"},
    {"strategies", "strategy,settings,", true},
    {"hot_keys", "name,share,", true},
});

bool is_foreign_table(const fs::path& file, std::string_view start, const OutputRules& rules) {
  const std::optional<std::string> text = rules.overwrite ? std::nullopt : text_in_the_way(file);
  return text && *text != "\n" && !text->starts_with(start);
}

}  // namespace

void check_replaceable(const fs::path& path, Output kind, const OutputRules& rules) {
  OutputClaims::claim(path, kind);
  const std::optional<std::string> text = text_in_the_way(path);
  const std::string reason = text ? reason_to_refuse(path, *text, kind, rules) : "";
  if (!reason.empty()) throw UsageError(reason);
}

void check_output(const fs::path& path, Output kind, const OutputRules& rules) {
  OutputClaims::claim(path, kind);  // before any folder is made
  check_writable(path);
  check_replaceable(path, kind, rules);
}

void write_output(const fs::path& path, Output kind, std::string_view text,
                  const OutputRules& rules) {
  const bool keeps_earlier =
      kind == Output::advised_config || (rules.is_selection && kind == Output::result) ||
      (rules.is_default && (kind == Output::result || kind == Output::fitted_config));
  std::optional<ReplacementLock> lock;
  std::string note;
  // The new text is on disk by now, so a full disk changes nothing.
  write_atomically(path, text, [&] {
    if (keeps_earlier) lock.emplace(path.parent_path());
    const std::optional<std::string> earlier = text_in_the_way(path);
    if (!earlier) return;
    if (const std::string reason = reason_to_refuse(path, *earlier, kind, rules); !reason.empty())
      throw RunError(reason);
    if (!is_own_file(path, *earlier, kind, rules) ||
        result_identity(*earlier) == result_identity(text))
      return;
    if (keeps_earlier) {
      note = "the earlier file is now " + keep_file_as_sibling(path).string();
    } else if (kind == Output::result) {
      note = "replaced a result of other settings";
    }
  });
  if (!note.empty() && rules.note) rules.note(fmt::format("{}: {}", path.string(), note));
}

void check_tables(const fs::path& folder, bool is_study, const OutputRules& rules) {
  for (const TableHeader& header : kTableHeaders) {
    const fs::path file = folder / fmt::format("{}.csv", header.table);
    if (header.is_of_study != is_study) continue;
    OutputClaims::claim(file, Output::sweep_table);
    check_writable(file);
    if (is_foreign_table(file, header.start, rules)) throw UsageError(foreign_file_message(file));
  }
}

void write_tables(const fs::path& folder, std::span<const CsvTable> tables,
                  const OutputRules& rules) {
  for (const CsvTable& table : tables) {
    const fs::path file = folder / (table.name + ".csv");
    const std::string text = table.csv();
    const auto known = std::ranges::find(kTableHeaders, table.name, &TableHeader::table);
    const std::string_view two_columns =
        std::string_view{text}.substr(0, text.find_first_of(",\n", text.find(',') + 1));
    if (is_foreign_table(file, two_columns, rules) &&
        (known == kTableHeaders.end() || is_foreign_table(file, known->start, rules)))
      throw RunError(foreign_file_message(file));
    write_atomically(file, text);
  }
}

}  // namespace shardsim
