#include "models/lab/lab_keys.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <functional>
#include <string_view>

#include "sim/engine/error.h"
#include "sim/engine/shared_values.h"
#include "sim/records/descending.h"
#include "sim/records/file_read.h"
#include "sim/records/key_reader.h"
#include "sim/records/names.h"
#include "workloads/key_sketch.h"
#include "workloads/key_space.h"
#include "workloads/popularity.h"
#include "workloads/zipf.h"

namespace shardsim {

namespace {

class GeneratedKeys final : public LabKeys {
 public:
  GeneratedKeys(std::uint64_t count, double exponent, std::uint64_t seed)
      : space_(count, workloads::Locality::scattered, seed), zipf_(count, exponent) {
    const auto keys = static_cast<double>(count);
    const double total = workloads::generalized_harmonic_sum(0, keys, exponent);
    popularity_ = workloads::group_keys_by_rank(keys, [=](double from, double to) {
      return workloads::generalized_harmonic_sum(from, to, exponent) / total;
    });
  }
  GeneratedKeys(std::uint64_t count, std::uint64_t largest, double share, std::uint64_t seed)
      : space_(count, workloads::Locality::scattered, seed), zipf_(count, 0), largest_(largest) {
    const auto large = static_cast<double>(largest);
    const auto small = static_cast<double>(count - largest);
    popularity_ = {{{share / large, large}, {(1 - share) / small, small}}, large + small};
  }
  std::uint64_t count() const override { return space_.max_key_count(); }
  void fill(std::uint64_t first_rank, std::span<Key> keys,
            std::span<double> load_shares) const override {
    for (std::size_t i = 0; i < keys.size(); ++i) {
      keys[i] = space_.key(space_.key_number_of_popularity_rank(first_rank + i));
      load_shares[i] = largest_ == 0
                           ? zipf_.probability_of_rank(first_rank + i)
                           : popularity_.groups[first_rank + i < largest_ ? 0 : 1].share_each;
    }
  }
  std::string name(std::uint64_t rank, KeyNames* /*names*/) const override {
    return fmt::format("key {}", space_.key_number_of_popularity_rank(rank));
  }
  const Popularity& popularity() const override { return popularity_; }

 private:
  workloads::KeySpace space_;
  workloads::Zipf zipf_;
  std::uint64_t largest_{};  ///< the keys in the first of two groups; 0 under Zipf's law
  Popularity popularity_;
};

/// The keys of a file. Keys are numbered in file order until sort_by_weight(), and by popularity
/// rank afterwards.
class FileKeys final : public LabKeys {
 public:
  FileKeys(const std::string& path, const std::string& name, const std::string& column,
           const std::string& weight_column) {
    KeyReader reader{path, name, column, weight_column};
    ambiguity_ = reader.ambiguity();
    read_all_keys(reader);
    if (weights_.empty()) {
      throw UsageError(fmt::format("{}: the file has no keys; expected one key per line", name));
    }
    if (!(total_ > 0)) throw UsageError(fmt::format("{}: all weights are 0", name));
    read_ = file_read_summary(name, reader.describe_detected_format(),
                              format_count_with_noun(lines_, "line"),
                              format_count_with_noun(count(), "key"));
    sort_by_weight();
    compute_popularity();
  }
  std::uint64_t count() const override { return weights_.size(); }
  void fill(std::uint64_t first_rank, std::span<Key> keys,
            std::span<double> load_shares) const override {
    for (std::size_t i = 0; i < keys.size(); ++i) {
      const std::uint64_t rank = first_rank + i;
      keys[i] = {.hash = numbers_.hash(static_cast<std::uint32_t>(rank)),
                 .position = workloads::KeySketch::key_name_as_sortable_integer(names_[rank],
                                                                                prefix_.size())};
      load_shares[i] = load_share_of_rank(rank);
    }
  }
  void rehash(std::uint64_t first_rank, std::span<Key> keys, NameHash hash) const override {
    for (std::size_t i = 0; i < keys.size(); ++i) keys[i].hash = hash(names_[first_rank + i]);
  }
  std::string name(std::uint64_t rank, KeyNames* names) const override {
    return key_label(names, rank, names_[rank]);
  }
  const Popularity& popularity() const override { return popularity_; }
  std::string how_read() const override { return read_; }
  std::string ambiguity() const override { return ambiguity_; }
  std::vector<std::uint64_t> sorted_positions() const override {
    // A sample of every `step`th key suffices to choose range boundaries.
    const std::size_t step = (count() + kSample - 1) / kSample;
    std::vector<std::uint64_t> sample;
    for (std::size_t i = 0; i < count(); i += step) {
      sample.push_back(
          workloads::KeySketch::key_name_as_sortable_integer(names_[i], prefix_.size()));
    }
    std::ranges::sort(sample);
    return sample;
  }

 private:
  double load_share_of_rank(std::uint64_t rank) const { return weights_[rank] / total_; }

  void read_all_keys(KeyReader& reader) {
    // Cache misses take most of the time, so keys are prefetched and interned in batches.
    struct Line {
      std::uint64_t hash{};
      std::size_t size{};
      double weight{};
    };
    std::array<Line, 64> batch;
    std::string text;
    for (bool more = true; more;) {
      std::size_t n = 0;
      text.clear();
      std::string_view key;
      while (n < batch.size() && (more = reader.next(key, batch[n].weight))) {
        if (lines_++ == 0) prefix_ = key;
        prefix_.resize(
            static_cast<std::size_t>(std::ranges::mismatch(prefix_, key).in1 - prefix_.begin()));
        batch[n].hash = xxhash_of_name(key);
        batch[n++].size = key.size();
        text += key;
      }
      const auto read = std::span{batch}.first(n);
      for (const Line& line : read) numbers_.prefetch_slot(line.hash);
      for (const Line& line : read) numbers_.prefetch_stored_hash(line.hash);
      std::size_t at = 0;
      for (const Line& line : read) {
        total_ += line.weight;
        const std::uint32_t number = numbers_.add(line.hash);
        if (number < weights_.size()) {
          weights_[number] += line.weight;
        } else {
          names_.add(std::string_view{text}.substr(at, line.size));
          weights_.push_back(line.weight);
        }
        at += line.size;
      }
      bytes_ += text.size() + n;
      if (lines_ == kSample) reserve_for_file(reader.uncompressed_file_bytes());
    }
  }
  /// Reserves memory for the whole file if nearly every line so far has a new key.
  void reserve_for_file(std::uint64_t bytes) {
    const std::uint64_t lines = std::min(bytes / (bytes_ / kSample), std::uint64_t{1} << 28);
    if (10 * count() < 9 * kSample || lines < kSample) return;
    numbers_.reserve(lines);
    names_.reserve(lines, bytes);
    weights_.reserve(lines);
  }

  /// Sorts the keys by descending weight; ties keep file order.
  void sort_by_weight() {
    if (std::ranges::is_sorted(weights_, std::greater{})) return;
    // Non-negative doubles sort like their bit patterns.
    const LargeVector<std::uint32_t> order = indexes_by_descending_key(
        count(), [this](std::uint32_t i) { return std::bit_cast<std::uint64_t>(weights_[i]); });
    names_.reorder(order);
    LargeVector<double> weights;
    weights.reserve(order.size());
    for (const std::uint32_t number : order) weights.push_back(weights_[number]);
    weights_.swap(weights);
    LargeVector<std::uint32_t> ranks(order.size());
    for (std::uint32_t i = 0; i < order.size(); ++i) ranks[order[i]] = i;
    numbers_.renumber(ranks);
  }
  void compute_popularity() {
    popularity_.key_count = static_cast<double>(count());
    for (std::uint64_t i = 0; i < count(); ++i) {
      if (i > 0 && weights_[i] == weights_[i - 1]) {
        popularity_.groups.back().keys += 1;
      } else {
        popularity_.groups.push_back({.share_each = load_share_of_rank(i), .keys = 1});
      }
    }
  }

  static constexpr std::uint64_t kSample = 65'536;

  NameIdTable numbers_;
  NameTexts names_;
  LargeVector<double> weights_;  ///< request count of each key
  double total_{};
  std::string prefix_;  ///< common prefix of all keys
  std::uint64_t lines_{};
  std::uint64_t bytes_{};  ///< bytes of the key file read so far
  std::string read_;
  std::string ambiguity_;
  Popularity popularity_;
};

}  // namespace

std::unique_ptr<LabKeys> generated_keys(std::uint64_t count, double zipf_exponent,
                                        std::uint64_t seed) {
  return std::make_unique<GeneratedKeys>(count, zipf_exponent, seed);
}

std::unique_ptr<LabKeys> generated_keys_with_largest(std::uint64_t count, std::uint64_t largest,
                                                     double share, std::uint64_t seed) {
  if (largest == 0 || share == 0) return generated_keys(count, 0, seed);
  return std::make_unique<GeneratedKeys>(count, largest, share, seed);
}

std::unique_ptr<LabKeys> read_key_file(const std::string& path, const std::string& display_name,
                                       const std::string& column,
                                       const std::string& weight_column) {
  return std::make_unique<FileKeys>(path, display_name, column, weight_column);
}

std::shared_ptr<const LabKeys> read_key_file_cached(const std::string& path,
                                                    const std::string& display_name,
                                                    const std::string& column,
                                                    const std::string& weight_column) {
  std::string identity;
  try {
    identity = hash_of_file(path, display_name) + column + '\n' + weight_column;
  } catch (const UsageError& e) {
    throw RunError(e.what());
  }
  static SharedValues<LabKeys> last{1};  // memory may not hold two files
  return last.get(std::move(identity),
                  [&] { return read_key_file(path, display_name, column, weight_column); });
}

}  // namespace shardsim
