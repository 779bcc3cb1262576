#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <limits>
#include <string>
#include <vector>

#include "sim/config/json_value.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/built_in.h"

namespace shardsim::mitigation_tests {

/// The metrics of one run, looked up by JSON pointer.
class Metrics {
 public:
  explicit Metrics(const std::string& json) : root_(parse_json(json, "metrics")) {}
  /// Returns NaN for a null metric; a missing metric also fails the test.
  double operator[](const std::string& pointer) const {
    const JsonValue* at = &root_;
    for (std::size_t from = 1; from <= pointer.size();) {
      const std::size_t to = std::min(pointer.find('/', from), pointer.size());
      at = at->find(pointer.substr(from, to - from));
      if (at == nullptr) {
        ADD_FAILURE() << "there is no metric " << pointer;
        return std::numeric_limits<double>::quiet_NaN();
      }
      from = to + 1;
    }
    return at->is_number() ? at->number() : std::numeric_limits<double>::quiet_NaN();
  }

 private:
  JsonValue root_;
};

inline Metrics run(const std::string& config, const std::vector<std::string>& set = {}) {
  const ConfigFile file =
      config_from_text(config, "mitigated", ConfigOverrides{.set = set, .seed = {}}, built_in());
  return Metrics{run_scenario(file.scenario(0)).metrics};
}

}  // namespace shardsim::mitigation_tests
