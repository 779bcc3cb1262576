#pragma once

#include <span>
#include <string_view>

#include "sim/config/fields.h"

namespace shardsim {

/// Declares settings that few of a schema's thousands of objects have, and whose default is empty
/// or zero. Omitting them where they are unset keeps results small.
class SparseFields {
 public:
  /// `omits_unset` must be false for the blank object from which all settings are listed.
  SparseFields(Fields& settings, bool omits_unset)
      : settings_(settings), omits_unset_(omits_unset) {}

  template <class Value, class... Limits>
  void field(std::string_view name, Value& value, std::string_view help, Limits... range) const {
    if (is_declared(name, value)) settings_.field(name, value, help, range...);
  }
  template <class Enum>
  void choice(std::string_view name, Enum& value, std::span<const Option> options,
              std::string_view help) const {
    if (is_declared(name, value)) settings_.choice(name, value, options, help);
  }

 private:
  template <class Value>
  bool is_declared(std::string_view name, const Value& value) const {
    if (!omits_unset_ || settings_.sets(name)) return true;
    if constexpr (requires { value.empty(); }) {
      return !value.empty();
    } else {
      return value != Value{};
    }
  }

  Fields& settings_;
  bool omits_unset_;
};

}  // namespace shardsim
