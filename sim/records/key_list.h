#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/records/line_reader.h"
#include "sim/records/number_column.h"

// The syntax of a list with one key per line.

namespace shardsim {

struct KeyListLayout {
  char separator{};  ///< between key and weight; 0 without weights
  bool weight_first{};
  bool numbered{};              ///< whether lines have redis-cli's number prefix
  std::uint64_t header_line{};  ///< 0 if there is none
  NumberColumn weights{false};

  bool split(std::string_view line, std::string_view& key, std::string_view& weight) const;
  /// If no other row explains a number such as 6.000, the decimal mark is a comma beside
  /// semicolons, and otherwise a point. Either reading keeps the ratio of two such weights.
  std::optional<double> parse_weight(std::string_view text) const;
  /// Why a trimmed line holds no key; null if it does. Comments end at the first key.
  const char* reason_to_skip(std::string_view line, bool is_above_keys) const;
};

/// The rest of a line after a redis-cli prefix such as `12) `; empty without such a prefix.
std::string_view strip_redis_cli_prefix(std::string_view line);

/// Whether a text passes for a key without a header or option that says so: it is one word, is in
/// quotes, or has at most six words and no mark of prose or of a report: closing punctuation, a
/// label, an equals sign or aligned columns.
bool is_evident_key(std::string_view text);

struct KeyListLine {
  std::uint64_t number{};
  std::string text{};  ///< trimmed
  bool is_indented{};
};
/// The first lines, without comments and markup. Rewinds `lines`.
std::vector<KeyListLine> sample_key_list(LineReader& lines);

/// The first line that is no evident key, if more than 10% are none; otherwise null. A short list
/// may have one such line too.
const KeyListLine* find_text_line(const std::vector<KeyListLine>& sample);
/// The first line that is only a key, if another is a key with a count; otherwise null.
const KeyListLine* find_line_without_count(const std::vector<KeyListLine>& sample);

/// A layout under which 90% of the lines below the banner have a weight.
struct WeightedKeyList {
  KeyListLayout layout{};
  std::uint64_t last_banner_line{};
  bool has_distinct_keys{true};
  /// The first key, if no other has a space. A title that ends in a number looks the same.
  std::optional<KeyListLine> possible_title{};
};
std::optional<WeightedKeyList> find_key_weights(const std::vector<KeyListLine>& sample);

}  // namespace shardsim
