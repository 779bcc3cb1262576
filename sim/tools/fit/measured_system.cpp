#include "sim/tools/fit/measured_system.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

#include "sim/records/operation_names.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/fit/calibration_steps.h"
#include "sim/tools/fit/fit_problem.h"
#include "sim/tools/fit/fit_workload.h"
#include "sim/tools/fit/requests_log.h"

namespace shardsim {

namespace {

void count_accesses_of_span(const MeasuredSystem& system, MeasuredSpan& span,
                            MeasurementNotes& notes) {
  if (system.unit.size_in_value.count > 0 && span.reads.kib + span.writes.kib > 0) {
    span.reads.kib = span.writes.kib = 0;
    notes.add("Not used", fmt::format("the sizes, since {} counts {} bytes per {}", system.name,
                                      system.unit.size_in_value.count, system.unit.name));
  }
  const Operation* operation = operation_with_name(span.operation, system.operations);
  if (operation == nullptr) return;
  span.access = operation->access;
  // The latency of both accesses is that of neither, and only CPU time can be split between them.
  if (span.access == Access::read_and_write && !std::isnan(span.processor_s)) {
    span.reads = {.requests = span.writes.requests, .records = span.writes.requests};
    span.latency = {};
  }
  const auto per_seek = system.records_per_seek.find(std::string{operation->name});
  if (per_seek == system.records_per_seek.end() || !std::isnan(span.seeks)) return;
  span.seeks = span.reads.records / per_seek->second;
  notes.add(
      "Assumed",
      fmt::format("{} seeks once per {} {}s, as in the system; a column \"seeks\" overrides this",
                  operation->name, per_seek->second, system.unit.name));
}

/// How an operation enters the calibration. Only those that have spans of their own, with CPU time,
/// can be more than a plain read or write.
std::string_view counted_kind(const MeasuredOperation& operation, const Spans& spans) {
  const auto own = std::ranges::find_if(spans, [&](const MeasuredSpan& s) {
    return s.operation == operation.name && !std::isnan(s.processor_s);
  });
  if (own != spans.end() && is_scan_span(*own)) return "scan";
  if (own != spans.end() && own->access == Access::read_and_write) return "read and write";
  return operation.is_write ? "write" : "read";
}

std::string join_first_operations(std::vector<std::string> names) {
  constexpr std::size_t kMaxListed = 20;
  if (const std::size_t all = names.size(); all > kMaxListed) {
    names.resize(kMaxListed);
    names.push_back(fmt::format("and {} more", all - kMaxListed));
  }
  return fmt::format("{}", fmt::join(names, ", "));
}

void note_operation_kinds(const MeasuredSystem& system, bool unknown_is_write, const Spans& spans,
                          MeasurementNotes& notes) {
  std::vector<std::string> all;
  std::vector<std::string> guessed;
  std::vector<std::string> simplified;
  bool has_unknown = false;
  for (const MeasuredOperation& operation : notes.operations) {
    const std::string_view kind = counted_kind(operation, spans);
    const std::string text = fmt::format("\"{}\" ({})", operation.name, kind);
    all.push_back(text);
    if (const Operation* known = operation_with_name(operation.name, system.operations)) {
      const bool is_plain = known->access == Access::read || known->access == Access::write;
      if (!is_plain && (kind == "read" || kind == "write")) simplified.push_back(text);
    } else if (!is_standard_operation_name(operation.name)) {
      const bool is_unknown =
          classify_operation_by_name(operation.name) == OperationEffect::unknown && kind != "scan";
      if (is_unknown && unknown_is_write && operation.is_write) continue;
      has_unknown |= is_unknown;
      guessed.push_back(text);
    }
  }
  if (!guessed.empty()) {
    std::vector<std::string_view> names;
    for (const Operation& known : system.operations) names.push_back(known.name);
    notes.warn(
        fmt::format("Operations whose kind was guessed: {}. With {}, these names are known: {}.{}",
                    join_first_operations(guessed), system.name, fmt::join(names, ", "),
                    has_unknown ? " --writes counts names without a verb as writes." : ""));
  }
  if (!system.is_chosen) return;
  if (!all.empty()) notes.add("Operations", join_first_operations(all));
  if (simplified.empty()) return;
  notes.warn(
      fmt::format("Operations that count as plain reads or writes, unlike in {}: {}. Measure "
                  "the CPU time of each alone.",
                  system.name, join_first_operations(simplified)));
}

}  // namespace

MeasuredSystem measured_system(const std::string& name, const std::string& problem,
                               const Registries& registries) {
  MeasuredSystem system{.name = name.empty() ? "kv_store" : name, .is_chosen = !name.empty()};
  for (const std::string& source : {system.name, std::string{"kv_store"}}) {
    for (const Operation& operation : system_by_name(source, registries)->operations) {
      if (operation_with_name(operation.name, system.operations) == nullptr)
        system.operations.push_back(operation);
    }
  }
  if (!system.is_chosen || !has_design_problem(name, problem)) return system;
  const ConfigFile config = config_from_text(
      format_config(json_object({{"extends", json_string(name)}})), problem, {}, registries);
  const CalibrationUnits& units = config.first->system_part<CalibrationUnits>();
  system.unit = units.record_unit();
  for (const Operation& operation : system.operations) {
    if (const double records = units.records_per_seek(operation.name); records > 0)
      system.records_per_seek.emplace(operation.name, records);
  }
  return system;
}

void count_as_operations_of(const MeasuredSystem& system, bool unknown_is_write, Spans& spans,
                            MeasurementNotes& notes) {
  if (system.unit.name != RecordUnit{}.name)
    notes.add("Records", fmt::format("{}s of {}", system.unit.name, system.name));
  for (MeasuredSpan& span : spans) count_accesses_of_span(system, span, notes);
  note_operation_kinds(system, unknown_is_write, spans, notes);
}

CalibratedCosts costs_in_unit(const RecordUnit& unit, CalibratedCosts costs) {
  if (unit.size_in_value.count == 0) return costs;
  // Reads may have been pooled with writes, whose records are not looked up one by one.
  if (!(costs.mix.multi_get > 0)) costs.reads.record = {};
  CalibratedWork& writes = costs.writes;
  const double per_kib = 1024 / static_cast<double>(unit.size_in_value.count);
  writes.request.us = std::max(writes.request.us - writes.record.us, 0.0);
  writes.kib = {writes.record.us * per_kib, writes.record.within_us * per_kib, writes.record.known};
  writes.record = {};
  return costs;
}

}  // namespace shardsim
