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

/// Returns why the mix is invalid for a system with these operations; nullopt if it is valid.
std::optional<std::string> validate_operation_mix(const MixConfig& mix,
                                                  std::span<const Operation> operations);

/// The default mix: the shares that the system gives its operations, or equal shares if it gives
/// none.
MixConfig default_mix(std::span<const Operation> operations);

/// The index of the system's insert operation, and of its scan operation; nullopt if there is none.
std::optional<OperationId> find_insert_operation(std::span<const Operation> operations);
std::optional<OperationId> find_scan_operation(std::span<const Operation> operations);

/// The number of keys per request, by operation: `keys_per_batch` for multi-key operations,
/// otherwise 1. Scan lengths are drawn separately.
std::vector<std::uint32_t> keys_per_operation(std::span<const Operation> operations,
                                              std::uint32_t keys_per_batch);

/// The index of the operation with this name; nullopt if there is none.
std::optional<OperationId> find_operation(std::span<const Operation> operations,
                                          std::string_view name);

/// Draws operations according to their shares. Compares integers, so that draws are identical on
/// every machine.
class Mix {
 public:
  /// Builds the operation sampler. Aborts if validate_operation_mix() rejects the mix.
  Mix(const MixConfig& mix, std::span<const Operation> operations);
  OperationId draw(std::uint64_t random_bits) const {
    std::uint8_t i = 0;
    while (i < last_ && random_bits >= end_[i]) ++i;
    return OperationId{i};
  }
  const std::vector<double>& operation_shares() const { return shares_; }
  /// The share of `operation`; 0 for nullopt.
  double share_of_operation(std::optional<OperationId> operation) const {
    return operation ? shares_[operation->index()] : 0;
  }

 private:
  std::vector<double> shares_;  ///< request share of each operation; sums to 1
  /// Cumulative thresholds: random bits below end_[i] select an operation <= i.
  std::vector<std::uint64_t> end_;
  std::uint8_t last_{};  ///< index of the last operation whose share is above 0
};

enum class ScanLengthKind : std::uint8_t { constant, uniform };

/// The `scan_length` section: the number of records per scan. The default is uniform from 1 to 100,
/// as in YCSB's workload E.
struct ScanLength {
  ScanLengthKind kind{ScanLengthKind::uniform};
  std::uint32_t rows{100};  ///< length if `kind` is constant
  std::uint32_t least{1};   ///< min length if `kind` is uniform
  std::uint32_t most{100};  ///< max length if `kind` is uniform

  std::uint32_t draw(std::uint64_t random_bits) const {
    if (kind == ScanLengthKind::constant) return rows;
    return least + static_cast<std::uint32_t>(
                       uniform_int_below(random_bits, std::uint64_t{most} - least + 1));
  }
  double mean() const {
    return kind == ScanLengthKind::constant ? rows : (static_cast<double>(least) + most) / 2;
  }
};

/// Declares the scan length settings as the config section `name`.
void describe_scan_length(ScanLength& scan_length, std::string_view name, Fields& settings);

}  // namespace shardsim::workloads
