#pragma once

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/engine/memory.h"

namespace shardsim {

/// Assigns dense ids from 0 to name hashes, in insertion order (open addressing, linear probing).
/// Uses 15 bytes per name at 10^7 names; a KeyMap, which is tuned for speed alone, would use 50.
class NameIdTable {
 public:
  std::uint64_t hash(std::uint32_t name_id) const { return hashes_[name_id]; }
  std::uint32_t size() const { return static_cast<std::uint32_t>(hashes_.size()); }
  std::optional<std::uint32_t> find(std::uint64_t name_hash) const {
    const std::uint32_t slot = slots_[find_slot_index(name_hash)];
    return slot == kNone ? std::nullopt : std::optional{id_in_slot(slot)};
  }
  std::uint32_t add(std::uint64_t name_hash) {
    std::size_t at = find_slot_index(name_hash);
    if (slots_[at] != kNone) return id_in_slot(slots_[at]);
    if (4 * (hashes_.size() + 1) > 3 * slots_.size()) {
      rebuild_hash_table();
      at = find_slot_index(name_hash);
    }
    hashes_.push_back(name_hash);
    slots_[at] = pack_hash_tag_and_id(name_hash, size() - 1);
    return size() - 1;
  }
  /// Adds a name that is known to be new. find() sees it only after the next rebuild_hash_table().
  std::uint32_t append(std::uint64_t name_hash) {
    hashes_.push_back(name_hash);
    return size() - 1;
  }
  /// Preallocates for `names` names, which is faster than growing.
  void reserve(std::size_t names) {
    hashes_.reserve(names);
    rebuild_hash_table(names);
  }
  void rebuild_hash_table() { rebuild_hash_table(hashes_.size()); }
  /// Cache misses dominate, so insert in batches: call prefetch_slot() for every name of a batch,
  /// then prefetch_stored_hash() for each, then add() for each.
  void prefetch_slot(std::uint64_t hash) const { prefetch_line(&slots_[hash & slot_mask()]); }
  void prefetch_stored_hash(std::uint64_t hash) const {
    const std::uint32_t slot = slots_[hash & slot_mask()];
    if (slot_matches_hash_tag(slot, hash)) prefetch_line(&hashes_[id_in_slot(slot)]);
  }
  /// Changes each id n to new_numbers[n]. find() works again after the next rebuild_hash_table().
  void renumber(std::span<const std::uint32_t> new_numbers) {
    // Permute the hashes 32 bits at a time, because a second full array may not fit in memory.
    LargeVector<std::uint32_t> halves(size());
    for (const unsigned shift : {0u, 32u}) {
      for (std::uint32_t i = 0; i < size(); ++i) {
        halves[new_numbers[i]] = static_cast<std::uint32_t>(hashes_[i] >> shift);
      }
      for (std::uint32_t i = 0; i < size(); ++i) {
        hashes_[i] &= ~(std::uint64_t{UINT32_MAX} << shift);
        hashes_[i] |= std::uint64_t{halves[i]} << shift;
      }
    }
  }

 private:
  /// Rebuilds the hash table with capacity for at least `names` names.
  void rebuild_hash_table(std::size_t names) {
    std::size_t slots = slots_.size();
    while (4 * (std::max(names, hashes_.size()) + 1) > 3 * slots) slots *= 2;
    slots_.assign(slots, kNone);
    constexpr std::uint32_t kAhead = 16;
    for (std::uint32_t i = 0; i < size(); ++i) {
      if (i + kAhead < size()) prefetch_slot(hashes_[i + kAhead]);
      slots_[find_slot_index(hashes_[i])] = pack_hash_tag_and_id(hashes_[i], i);
    }
  }
  // A slot's low bits hold the name's id, which is below three quarters of the mask. The high bits
  // hold a tag from the name's hash, which rules out most other names without reading their full
  // hashes.
  static constexpr std::uint32_t kNone = UINT32_MAX;
  std::uint32_t slot_mask() const { return static_cast<std::uint32_t>(slots_.size() - 1); }
  std::uint32_t id_in_slot(std::uint32_t slot) const { return slot & slot_mask(); }
  std::uint32_t pack_hash_tag_and_id(std::uint64_t hash, std::uint32_t number) const {
    return (static_cast<std::uint32_t>(hash >> 32) & ~slot_mask()) | number;
  }
  bool slot_matches_hash_tag(std::uint32_t slot, std::uint64_t hash) const {
    return slot != kNone && ((slot ^ static_cast<std::uint32_t>(hash >> 32)) & ~slot_mask()) == 0;
  }
  std::size_t find_slot_index(std::uint64_t hash) const {
    std::size_t at = hash & slot_mask();
    while (slots_[at] != kNone &&
           !(slot_matches_hash_tag(slots_[at], hash) && hashes_[id_in_slot(slots_[at])] == hash)) {
      at = (at + 1) & slot_mask();
    }
    return at;
  }

  LargeVector<std::uint64_t> hashes_;  ///< name hashes, indexed by id
  LargeVector<std::uint32_t> slots_ = LargeVector<std::uint32_t>(64, kNone);
};

/// Compact storage for many strings, indexed by id. Uses 8 bytes per string plus its text.
class NameTexts {
 public:
  std::size_t size() const { return ends_.size(); }
  std::string_view operator[](std::size_t number) const {
    const std::uint64_t begin = number == 0 ? 0 : ends_[number - 1];
    return {text_.data() + begin, ends_[number] - begin};
  }
  /// Total length of all strings, in bytes.
  std::size_t bytes() const { return text_.size(); }
  void add(std::string_view name) {
    text_.insert(text_.end(), name.begin(), name.end());
    ends_.push_back(text_.size());
  }
  void reserve(std::size_t names, std::size_t bytes) {
    ends_.reserve(names);
    text_.reserve(bytes);
  }
  /// Permutes the strings: id order[n] becomes id n.
  void reorder(std::span<const std::uint32_t> order) {
    constexpr std::size_t kAhead = 16;
    NameTexts reordered;
    reordered.reserve(size(), text_.size());
    for (std::size_t i = 0; i < order.size(); ++i) {
      // Prefetch, because cache misses dominate.
      if (i + 2 * kAhead < order.size()) prefetch_line(&ends_[order[i + 2 * kAhead]]);
      if (i + kAhead < order.size()) prefetch_line((*this)[order[i + kAhead]].data());
      reordered.add((*this)[order[i]]);
    }
    *this = std::move(reordered);
  }

 private:
  LargeVector<char> text_;
  LargeVector<std::uint64_t> ends_;  ///< end offset of each name in text_
};

/// Splits an identifier or phrase into lowercase words and drops the plural s of words with more
/// than three letters: both CustomerKeys and customer_key give "customer", "key".
inline std::vector<std::string> split_into_words(std::string_view name) {
  std::vector<std::string> words{""};
  bool after_lowercase = false;
  for (const char c : name) {
    const auto letter = static_cast<unsigned char>(c);
    const bool capital = std::isupper(letter) != 0;
    const bool is_word_char = std::isalnum(letter) != 0 || letter >= 0x80;
    if ((!is_word_char || (capital && after_lowercase)) && !words.back().empty())
      words.emplace_back();
    if (is_word_char) words.back() += static_cast<char>(std::tolower(letter));
    after_lowercase = is_word_char && !capital;
  }
  if (words.back().empty()) words.pop_back();
  for (std::string& word : words) {
    if (word.size() > 3 && word.ends_with('s') && !word.ends_with("ss")) word.pop_back();
  }
  return words;
}

}  // namespace shardsim
