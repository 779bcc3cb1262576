#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/scenario/request_trace.h"
#include "sim/tools/output/document.h"
#include "sim/tools/results/metric_values.h"
#include "sim/tools/runs/assessment.h"
#include "sim/tools/search/culprit.h"

namespace shardsim {

/// The results of the `why` command for one sweep point.
struct PointDiagnosis {
  Selection values;
  std::span<const Operation> operations;
  MetricValues metrics;
  Diagnosis diagnosis;
  std::optional<Culprit> culprit;
  NotableRequests requests;
  std::optional<TracedRequest> slowest{};      ///< the slowest request's trace, if requested
  std::shared_ptr<const Scenario> scenario{};  ///< owns `operations` if the config defines them
};

struct WhyOptions {
  std::size_t requests{};  ///< how many of the slowest requests to keep
  bool trace_slowest{};    ///< trace the slowest request, which takes a second run
  std::function<void(double share)> progress;
};

/// Runs and diagnoses each sweep point under its first seed or, with challenges, each design in its
/// limiting one. Throws UsageError for a lab study.
std::vector<PointDiagnosis> run_and_diagnose_sweep_points(const ConfigFile& config,
                                                          const WhyOptions& options);

/// Assesses the diagnosed runs. With one seed and no max throughput, they name no winner.
std::shared_ptr<const Assessment> assess_diagnosed_runs(const ConfigFile& config,
                                                        std::span<const PointDiagnosis> points);

/// For each point: its slowest requests, its bottleneck and the setting to change. `trace_line`
/// names the trace file; it may be empty.
Document diagnosis_document(const ConfigFile& config, std::span<const PointDiagnosis> points,
                            const Assessment& assessment, const std::string& trace_line);
/// What `why --json` prints.
nlohmann::ordered_json why_json(const ConfigFile& config, std::span<const PointDiagnosis> points,
                                const Assessment& assessment);
/// The data of the report that `why --out` writes; see format_search_report_file().
nlohmann::ordered_json diagnosis_report(const ConfigFile& config,
                                        std::span<const PointDiagnosis> points,
                                        const Assessment& assessment);

}  // namespace shardsim
