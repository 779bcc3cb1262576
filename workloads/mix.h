#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/cluster/types.h"
#include "sim/cluster/workload.h"
#include "sim/config/fields.h"
#include "sim/engine/random.h"

namespace shardsim::workloads {

/// The `mix` section: relative frequencies of the operations, by name.
using MixConfig = std::map<std::string, double, std::less<>>;

/// Says in one sentence why a system with these operations cannot use the mix; nullopt if it can.
std::optional<std::string> mix_error(const MixConfig& mix, std::span<const Operation> operations);

/// The default mix: the shares that the system gives its operations, or equal shares if it gives
/// none.
MixConfig default_mix(std::span<const Operation> operations);

/// The index of the system's operation that inserts, and of the one that scans; nullopt if the
/// system has none.
std::optional<OperationId> find_insert_operation(std::span<const Operation> operations);
std::optional<OperationId> find_scan_operation(std::span<const Operation> operations);

/// How many records a request of each operation asks for, but for scans: `keys` where it asks for
/// several keys, else 1.
std::vector<std::uint32_t> keys_per_operation(std::span<const Operation> operations,
                                              std::uint32_t keys);

/// The index of the operation with this name; nullopt if there is none.
std::optional<OperationId> find_operation(std::span<const Operation> operations,
                                          std::string_view name);

/// Draws operations by their shares. It compares integers, so that every machine draws the same.
class Mix {
 public:
  /// Aborts if mix_error() has something against the mix.
  Mix(const MixConfig& mix, std::span<const Operation> operations);
  OperationId draw(std::uint64_t bits) const {
    std::uint8_t i = 0;
    while (i < last_ && bits >= end_[i]) ++i;
    return OperationId{i};
  }
  const std::vector<double>& shares() const { return shares_; }
  /// The share of the operation with this name; 0 if the system has none.
  double share(std::optional<OperationId> operation) const {
    return operation ? shares_[operation->index()] : 0;
  }

 private:
  std::vector<double> shares_;  ///< by operation; they add up to 1
  std::vector<std::uint64_t>
      end_;              ///< random bits below end_[i] draw operation i or an earlier one
  std::uint8_t last_{};  ///< index of the last operation whose share is above 0
};

enum class ScanLengthKind : std::uint8_t { constant, uniform };

/// The `scan_length` section: how many records a scan asks for. The default is uniform from 1 to
/// 100, as in YCSB's workload E.
struct ScanLength {
  ScanLengthKind kind{ScanLengthKind::uniform};
  std::uint32_t rows{100};  ///< length if `kind` is constant
  std::uint32_t least{1};   ///< shortest length if `kind` is uniform
  std::uint32_t most{100};

  std::uint32_t draw(std::uint64_t bits) const {
    if (kind == ScanLengthKind::constant) return rows;
    return least + static_cast<std::uint32_t>(below(bits, std::uint64_t{most} - least + 1));
  }
  double mean() const {
    return kind == ScanLengthKind::constant ? rows : (static_cast<double>(least) + most) / 2;
  }
};

/// Describes the section under `name`.
void describe_scan_length(ScanLength& s, std::string_view name, Fields& f);

// Compatibility aliases.
inline std::optional<std::string> objection_to(const MixConfig& mix,
                                               std::span<const Operation> operations) {
  return mix_error(mix, operations);
}
inline std::vector<std::uint32_t> keys_of(std::span<const Operation> operations,
                                          std::uint32_t keys) {
  return keys_per_operation(operations, keys);
}
inline constexpr auto& find_inserting = find_insert_operation;
inline constexpr auto& find_scanning = find_scan_operation;

}  // namespace shardsim::workloads
