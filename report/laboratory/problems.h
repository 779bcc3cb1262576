#pragma once

#include <functional>
#include <span>
#include <string>
#include <string_view>

// The six design problems. A cell is one design in one challenge or one timeline. Arguments and
// results are JSON texts, which report/src/laboratory_module.js describes.

namespace shardsim {

struct RunProgress;

struct ProblemFile {
  std::string_view name;
  std::string_view text;
};

/// The configs of the problems. CMake generates the definition.
std::span<const ProblemFile> problem_files();

std::string problems_json();
/// Reads and checks a cell as `shardsim run` does, and estimates its cost.
std::string plan_cell(std::string_view request);
std::string run_cell(std::string_view request,
                     const std::function<void(const RunProgress&)>& progress);
/// Judges and ranks the results of run_cell(), as `shardsim run` does.
std::string compare_cells(std::string_view request);

}  // namespace shardsim
