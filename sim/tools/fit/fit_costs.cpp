#include "sim/tools/fit/fit_costs.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <ostream>

#include "sim/config/readable.h"
#include "sim/config/whole_file.h"
#include "sim/metrics/run_metrics.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/fit/cost_config.h"
#include "sim/tools/output/table.h"

namespace shardsim {

namespace {

std::string costs_table(const LearntCosts& costs, const Terminal& terminal) {
  TextTable table{{{"work"},
                   {"costs", TextTable::Side::right},
                   {"±", TextTable::Side::right},
                   {"in the config"}}};
  const auto add = [&](const char* what, const LearntCost& cost, const char* setting) {
    if (cost.known) table.row({what, cost_text(cost.us), within_text(cost.within_us), setting});
  };
  add("a request that reads", costs.reads.request, "get");
  add("each further record", costs.reads.record, "multi_get");
  add("each KiB that is read", costs.reads.kib, "read_kib");
  add("a request that writes", costs.writes.request, "put");
  add("each further record", costs.writes.record, "multi_put");
  add("each KiB that is written", costs.writes.kib, "write_kib");
  add("waking an idle core", costs.wake, "wake");
  add("a flush of the log", costs.log.flush, "log");
  if (costs.pauses.share > 0) {
    table.row({"a pause, about every " + cost_text(costs.pauses.every_us()),
               cost_text(costs.pauses.length_us), "", "pauses"});
  }
  const LearntWork& usual = costs.reads.has_cv ? costs.reads : costs.writes;
  if (usual.has_cv) {
    table.row({"the way there and back", cost_text(usual.way_us), within_text(usual.way_within_us),
               "network"});
  }
  if (costs.background >= 0.01) {
    table.row({"at any load, of a core", readable_percent(costs.background), "", "left out"});
  }
  return table.text(terminal, 2);
}

std::string pair_text(double measured, double predicted) {
  if (std::isnan(measured)) return "";
  if (std::isnan(predicted)) return readable_us(measured);
  if (std::isinf(predicted)) return readable_us(measured) + " (overload)";
  return fmt::format("{} ({:+.0f}%)", readable_us(measured), 100 * (predicted / measured - 1));
}

std::string held_out_table(const LearntCosts& costs, const Terminal& terminal) {
  TextTable table{{{"operation"},
                   {"requests/s", TextTable::Side::right},
                   {"busy", TextTable::Side::right},
                   {"p50", TextTable::Side::right},
                   {"p99", TextTable::Side::right}}};
  for (const HeldOut& h : costs.held_out) {
    const std::string busy = std::isnan(h.busy)
                                 ? readable_percent(h.busy_predicted)
                                 : fmt::format("{} ({:+.0f}%)", readable_percent(h.busy),
                                               100 * (h.busy_predicted / h.busy - 1));
    table.row({h.operation.empty() ? "all" : h.operation, readable_count(h.rate), busy,
               pair_text(h.p50_us, h.p50_predicted_us), pair_text(h.p99_us, h.p99_predicted_us)});
  }
  return table.text(terminal, 2);
}

std::string load_text(const LearntCosts& costs, std::uint32_t cores) {
  const std::string of = cores == 1 ? "a core" : fmt::format("{} cores", cores);
  if (costs.by_latency) {
    return fmt::format(
        "These costs explain how latencies rise with the load, in {} measurements without "
        "processor time. The server's processor time would tell more.",
        costs.spans);
  }
  return fmt::format(
      "These costs explain {} of {} measurements, which kept {} busy for {} to {} of the time. At "
      "rest requests cost more, and close to the limit their latencies are a matter of chance.",
      costs.spans, costs.all, of, readable_percent(costs.least_busy),
      readable_percent(costs.most_busy));
}

/// Runs the config at the highest load that was measured, and says whether it is as busy.
std::string busy_text(const LearntCosts& costs, const Scenario& scenario) {
  const Numbers found =
      RunMetrics{run_scenario(scenario, {.chance = false, .stored = false}).metrics}.numbers();
  return fmt::format(
      " At the highest of these loads, {} requests a second, it is {} busy; the "
      "server was {} busy.",
      readable_count(costs.rate), readable_percent(found.at("/metrics/hotspot/node/mean")),
      readable_percent(costs.most_busy));
}

}  // namespace

void fit_costs(const Session& session, const CostChoices& choices) {
  const std::string files = fmt::format("{}", fmt::join(choices.measured.files, ", "));
  std::string how_read;
  const std::vector<MeasuredSpan> spans = read_measurements(choices.measured, &how_read);
  const LearntCosts costs = learn_costs(spans, choices.cores, files, session.registries);
  const double digits = costs.rate < 1000 ? 1000 : 1;
  const std::string text = cost_config(
      costs, choices.cores,
      choices.rate ? choices.rate->per_second : std::round(costs.rate * digits) / digits,
      std::filesystem::path{choices.config}.stem().string(), files);
  const ConfigFile config = config_from_text(text, choices.config, {}, session.registries);
  write_atomically(choices.config, text);
  const Terminal& t = session.terminal;
  if (!choices.quiet) {
    if (!how_read.empty()) how_read = "The column " + how_read + ". ";
    t.out << wrapped(fmt::format("{}: {}{}", files, how_read, load_text(costs, choices.cores)),
                     t.width)
          << "\n\n"
          << costs_table(costs, t) << "\n";
    if (std::ranges::any_of(spans, &MeasuredSpan::of_statements)) {
      t.out << wrapped(
                   "pg_stat_statements has the time from a statement's begin to its end. It lacks "
                   "parsing, planning and the network's work, and has waits for disks and locks. "
                   "The processor time of the server's processes tells more.",
                   t.width)
            << "\n\n";
    }
    if (costs.held_out.empty()) {
      t.out << wrapped(
                   "With one more load, fit would leave it out and say how far off its prediction "
                   "is.",
                   t.width)
            << "\n\n";
    } else {
      t.out << wrapped(
                   "As a check, costs were also learnt without the highest load. This is what was "
                   "measured there, and in brackets how far off their prediction is:",
                   t.width)
            << "\n"
            << held_out_table(costs, t) << "\n";
    }
  }
  t.out << wrapped(fmt::format("Wrote {}, a node with these costs.{}", choices.config,
                               choices.quiet || choices.rate || costs.by_latency
                                   ? ""
                                   : busy_text(costs, *config.first)),
                   t.width)
        << "\n";
  if (!choices.quiet) {
    t.out << "  shardsim run " << choices.config << "\n  shardsim capacity " << choices.config
          << "\n";
  }
}

}  // namespace shardsim
