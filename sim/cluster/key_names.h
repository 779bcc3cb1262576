#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

namespace shardsim {

/// The names of keys from a user's files. Keys often identify people, and results get shared. So
/// whatever reads such a file names its keys with key_label(), and a run's metrics, tables and
/// traces have only placeholders. The terminal gets the names from reveal(). Thread-safe.
class KeyNames {
 public:
  /// With `are_kept`, as for --names, key_label() returns the names themselves.
  explicit KeyNames(bool are_kept) : are_kept_(are_kept) {}

  /// Replaces the placeholders in `text` by their names. One that stood for several names, as in a
  /// sweep over files, stays.
  std::string reveal(std::string_view text) const;

  friend bool keeps_key_names(const KeyNames* names);
  friend std::string key_label(KeyNames* names, std::uint64_t index, std::string_view name);

 private:
  bool are_kept_;
  mutable std::mutex mutex_;
  std::map<std::string, std::optional<std::string>, std::less<>> by_placeholder_;
};

/// Whether results get the names of keys. `names` may be null.
bool keeps_key_names(const KeyNames* names);

/// What a run calls the key `name`: the placeholder "<key 1>" for the index 0, unless `names` keeps
/// them. `index` identifies the key within its file, by popularity if that is known. `names` may be
/// null.
std::string key_label(KeyNames* names, std::uint64_t index, std::string_view name);

/// Whether a text has a placeholder of key_label().
bool has_key_placeholder(std::string_view text);

}  // namespace shardsim
