#pragma once

#include <string_view>
#include <vector>

namespace shardsim {

/// What a design needs of a product's DataModel.
struct AccessPaths {
  /// The operations that search every partition by another attribute than its partition key.
  std::vector<std::string_view> by_local_index{};
  /// The operations that read a range of partition keys.
  std::vector<std::string_view> by_key_order{};
  /// The settings of the global indexes that are written before the reply. Each also takes "async".
  std::vector<std::string_view> synchronous_indexes{};
};

/// An optional part of a SystemModel; see system_parts.h.
class DeclaredAccessPaths {
 public:
  virtual ~DeclaredAccessPaths() = default;
  virtual AccessPaths access_paths() const { return {}; }
};

}  // namespace shardsim
