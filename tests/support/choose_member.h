#pragma once

#include <functional>
#include <string_view>

#include "tests/support/silent_fields.h"

namespace shardsim {

/// Selects a variant by name, such as a placement strategy, as a config would.
class ChooseMember final : public SilentFields {
 public:
  explicit ChooseMember(std::string_view name) : name_(name) {}
  void family(std::string_view, std::string_view, std::size_t& index, std::span<const Option> all,
              std::string_view, const std::function<Describe(std::size_t)>& select) override {
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (all[i].name == name_) index = i;
    }
    select(index);
  }

 private:
  std::string_view name_;
};

}  // namespace shardsim
