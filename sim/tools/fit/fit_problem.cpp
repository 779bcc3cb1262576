#include "sim/tools/fit/fit_problem.h"

#include <fmt/format.h>

#include <filesystem>
#include <utility>

#include "sim/records/whole_file.h"
#include "sim/tools/config/config_text.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/results/shell_quoting.h"

namespace shardsim {

bool has_design_problem(const std::string& system, const std::string& extending_file) {
  const std::string problem = built_in_config_to_extend(system, extending_file);
  return !problem.empty() && is_built_in_config_of_problem(problem, read_config_text(problem));
}

std::string fitted_problem_path(const std::string& config) {
  return std::filesystem::path{config}.replace_extension(".problem.json").string();
}

Document write_fitted_problem(const std::string& config, const std::string& system,
                              JsonMembers settings) {
  const std::string file = fitted_problem_path(config);
  std::error_code unknown;
  if (!has_design_problem(system, file) ||
      !std::filesystem::is_regular_file(std::filesystem::symlink_status(config, unknown)))
    return {};
  constexpr const char* kWrittenByFit =
      "// Written by `shardsim fit`, which replaces this file unless you delete this line.\n";
  if (std::filesystem::exists(file, unknown) &&
      !file_text_or_empty(file).starts_with(kWrittenByFit))
    return Document{}.summary(
        fmt::format("Not written: {}, since you have a file of that name", file));
  settings.emplace(settings.begin(), "extends", json_string(system));
  write_atomically(file, kWrittenByFit + format_config(json_object(std::move(settings))));
  return Document{}.verbatim(
      fmt::format("  shardsim run {}  # the scorecard of {}", quote_for_shell(file), system));
}

}  // namespace shardsim
