#include "sim/tools/config/config_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <string_view>
#include <utility>

#include "sim/config/text.h"
#include "sim/engine/error.h"
#include "sim/records/record_reader.h"
#include "sim/records/text_reader.h"
#include "sim/records/whole_file.h"
#include "sim/tools/results/migrate.h"
#include "sim/tools/results/result_members.h"
#include "sim/tools/results/shell_quoting.h"

namespace shardsim {

namespace {

/// Throws UsageError if the text is YAML, TOML, YCSB properties or a data file, judged by its first
/// line that is not a comment. Other text is left to the JSON parser's messages.
void reject_non_json_formats(std::string_view text, const std::string& path) {
  std::string_view line;
  for (std::string_view rest = text; !rest.empty() && (line.empty() || line[0] == '#');) {
    const std::size_t end = std::min(rest.find_first_of("\r\n"), rest.size());
    line = trimmed_field(rest.substr(0, end));
    rest.remove_prefix(std::min(end + 1, rest.size()));
  }
  const std::string extension = std::filesystem::path{path}.extension().string();
  const auto is_one_of = [&](std::string_view all) {
    return !extension.empty() && all.find(extension + " ") != all.npos;
  };
  const auto is_name = [](char c) { return is_letter(c) || c == '_'; };
  const auto name_end =
      static_cast<std::size_t>(std::ranges::find_if_not(line, is_name) - line.begin());
  const std::string_view after_name = name_end > 0 ? trimmed_field(line.substr(name_end)) : "";
  const bool json = line.empty() || line.starts_with('{') || line.starts_with('/');
  const bool section = line.size() > 2 && line[0] == '[' && is_name(line[1]) &&
                       line.find_first_of(", ") == line.npos && line.ends_with(']');
  const bool yaml = is_one_of(".yaml .yml ") || line == "---" || after_name.starts_with(':');
  const bool toml = is_one_of(".toml ") || section || after_name.starts_with('=');
  if (!json && toml && text.find("recordcount") != text.npos) {
    throw UsageError(fmt::format(
        "{0}: this is a YCSB workload file, not a config; `shardsim fit {0}` writes one", path));
  }
  if (!json && (yaml || toml)) {
    throw UsageError(fmt::format(
        R"({}: this is {}, but a config is JSON, such as {{ "cluster": {{ "nodes": 5 }} }})", path,
        yaml ? "YAML" : "TOML"));
  }
  const bool table = !json && !line.starts_with('[') && line.find_first_of(",;\t|") != line.npos &&
                     line.find("\":") == line.npos;
  const bool json_lines = line.ends_with('}') && text.find("}\n{") != text.npos;
  if (table || json_lines || (!json && is_one_of(".csv .tsv .log .gz .zst "))) {
    throw UsageError(fmt::format(
        "{}: this is a data file, not a config; `shardsim fit {}` writes a config for it", path,
        quote_for_shell(path)));
  }
}

}  // namespace

std::string read_config_text(const std::string& path) {
  std::string text = convert_to_utf8(read_entire_file(path), path);
  protect_input_file(std::filesystem::path{path});
  reject_non_json_formats(text, path);
  constexpr std::size_t kMaxBytes = std::size_t{8} << 20;
  if (text.size() > kMaxBytes && !is_result_json(text)) {
    throw UsageError(
        fmt::format("{}: more than {} MiB, too large for a config", path, kMaxBytes >> 20));
  }
  return migrate(std::move(text), path);
}

}  // namespace shardsim
