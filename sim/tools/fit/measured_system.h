#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/cluster/system_parts.h"
#include "sim/scenario/registries.h"
#include "sim/tools/fit/costs.h"
#include "sim/tools/fit/measurements.h"

// Calibration works in the terms of a key-value store. These functions translate from the
// operations and units of another system, and back.

namespace shardsim {

struct MeasuredSystem {
  std::string name{};
  bool is_chosen{};  ///< by --system
  /// The system's own operations, then the others of kv_store.
  std::vector<Operation> operations{};
  RecordUnit unit{};
  /// By operation, for the scans that seek more than once; see CalibrationUnits.
  std::map<std::string, double> records_per_seek{};
};

/// The system of this name, or kv_store if it is empty. Its units are those of its design problem,
/// which the file `problem` will extend.
MeasuredSystem measured_system(const std::string& name, const std::string& problem,
                               const Registries& registries);

/// Gives each span the accesses that the system charges for its operation. Adds to `notes` how
/// operations were counted, and a warning that names those whose kind was guessed.
void count_as_operations_of(const MeasuredSystem& system, bool unknown_is_write,
                            std::vector<MeasuredSpan>& spans, MeasurementNotes& notes);

/// Restates the cost per written record as a cost per KiB, if that is how the system charges it.
CalibratedCosts costs_in_unit(const RecordUnit& unit, CalibratedCosts costs);

}  // namespace shardsim
