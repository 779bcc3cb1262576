#include "workloads/mix.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "sim/engine/check.h"

namespace shardsim::workloads {

namespace {

std::string operation_names_text(std::span<const Operation> operations) {
  std::string all;
  for (const Operation& o : operations) all += fmt::format("{}{}", all.empty() ? "" : ", ", o.name);
  return all;
}

template <class Predicate>
std::optional<OperationId> find_first_operation(std::span<const Operation> operations,
                                                const Predicate& matches) {
  const auto found = std::ranges::find_if(operations, matches);
  if (found == operations.end()) return {};
  return OperationId{static_cast<std::uint8_t>(found - operations.begin())};
}
}  // namespace

std::optional<OperationId> find_insert_operation(std::span<const Operation> operations) {
  return find_first_operation(operations, [](const Operation& o) { return o.new_key; });
}

std::optional<OperationId> find_scan_operation(std::span<const Operation> operations) {
  return find_first_operation(operations,
                              [](const Operation& o) { return o.access == Access::scan; });
}

std::vector<std::uint32_t> keys_per_operation(std::span<const Operation> operations,
                                              std::uint32_t keys_per_batch) {
  std::vector<std::uint32_t> all;
  for (const Operation& o : operations) all.push_back(o.several ? keys_per_batch : 1);
  return all;
}

std::optional<OperationId> find_operation(std::span<const Operation> operations,
                                          std::string_view name) {
  return find_first_operation(operations, [&](const Operation& o) { return o.name == name; });
}

std::optional<std::string> validate_operation_mix(const MixConfig& mix,
                                                  std::span<const Operation> operations) {
  double sum = 0;
  for (const auto& [name, share] : mix) {
    if (!find_operation(operations, name)) {
      return fmt::format("the system has no operation \"{}\"; it has {}", name,
                         operation_names_text(operations));
    }
    if (!(share >= 0) || !std::isfinite(share)) {
      return fmt::format("the share of {} is {}; a share is 0 or more, relative to the others",
                         name, share);
    }
    sum += share;
  }
  if (sum > 0) return {};
  return fmt::format("{}; give at least one operation a share above 0, out of {}",
                     mix.empty() ? "the mix is empty" : "all shares of the mix are 0",
                     operation_names_text(operations));
}

MixConfig default_mix(std::span<const Operation> operations) {
  MixConfig mix;
  for (const Operation& o : operations) {
    if (o.share > 0) mix.emplace(o.name, o.share);
  }
  if (!mix.empty()) return mix;
  for (const Operation& o : operations) mix.emplace(o.name, 1.0);
  return mix;
}

Mix::Mix(const MixConfig& mix, std::span<const Operation> operations) {
  SHARDSIM_CHECK(!validate_operation_mix(mix, operations), "the mix must be validated before use");
  double sum = 0;
  for (const auto& [name, share] : mix) sum += share;
  double cumulative = 0;
  for (std::size_t i = 0; i < operations.size(); ++i) {
    const auto found = mix.find(operations[i].name);
    const double share = found == mix.end() ? 0 : found->second / sum;
    shares_.push_back(share);
    if (share > 0) last_ = static_cast<std::uint8_t>(i);
    cumulative += share;
    const double edge = cumulative * 0x1p64;
    end_.push_back(edge >= 0x1p64 ? UINT64_MAX : static_cast<std::uint64_t>(edge));
  }
}

void describe_scan_length(ScanLength& scan_length, std::string_view name, Fields& settings) {
  static constexpr std::array<Option, 2> kKinds{{
      {"constant", "every scan has the same length"},
      {"uniform", "uniform between `least` and `most`"},
  }};
  constexpr Range<std::uint32_t> kRows{1, 10'000'000};
  auto index = static_cast<std::size_t>(scan_length.kind);
  settings.keyed_family(
      name, index, kKinds, "Number of consecutive records that a scan reads.",
      [&scan_length, kRows](std::size_t chosen) -> Fields::Describe {
        if (static_cast<ScanLengthKind>(chosen) == ScanLengthKind::constant) {
          return [&scan_length, kRows](Fields& inner) {
            inner.field("rows", scan_length.rows, "Records per scan.", kRows);
          };
        }
        return [&scan_length, kRows](Fields& inner) {
          inner.field("least", scan_length.least, "Min scan length.", kRows);
          inner.field("most", scan_length.most, "Max scan length.", kRows);
          if (scan_length.least > scan_length.most) {
            inner.objection("least",
                            fmt::format("the shortest scan ({}) is longer than the "
                                        "longest ({}); at most {}",
                                        scan_length.least, scan_length.most, scan_length.most));
          }
        };
      });
  scan_length.kind = static_cast<ScanLengthKind>(index);
}

}  // namespace shardsim::workloads
