#pragma once

#include <span>
#include <string>

#include "sim/tools/diagnosis/bottleneck.h"
#include "sim/tools/output/document.h"
#include "sim/tools/runs/result_file.h"

namespace shardsim {

struct RunDocumentOptions {
  Diagnosis bottleneck{};
  std::string capacity{};  ///< the command that measures max throughput
  bool utf8{};
};

/// The measurements of a single run: the table of operations, then labeled values for CPU,
/// imbalance, errors, rebalancing, background work and the bottleneck. Charts are verbose.
Document run_document(const Result& result, const RunDocumentOptions& options);

/// The last lines for a single run: its headline metrics, the SLO and the expectations.
Document run_summary(const Result& result, std::span<const Expectation> slo);

/// Everything that --quiet prints of a run, as the `answer` of its result.
std::string run_summary_text(const Result& result, std::span<const Expectation> slo = {});

// Parts that sweeps have too.

/// The warnings, the files that were read, and `files`, which says where the results are.
Document warnings_and_files_document(std::span<const ConfigWarning> warnings,
                                     const Document& files);
/// A summary line for all expectations that passed, and one for each failure. --verbose lists all.
Document verdicts_document(std::span<const Verdict> verdicts);
/// Notes on a trace whose times are rounded or that has unreadable rows.
Document trace_quality_notes(double spread_over_s, double bad_rows);

}  // namespace shardsim
