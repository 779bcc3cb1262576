#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "sim/cluster/key_names.h"
#include "sim/cluster/types.h"
#include "sim/cluster/workload.h"

namespace shardsim {

/// The keys that a lab experiment assigns to nodes, by popularity rank: rank 0 gets the most
/// requests. Immutable, so that several threads may read it.
class LabKeys {
 public:
  virtual ~LabKeys() = default;
  virtual std::uint64_t count() const = 0;
  /// Writes the keys of the ranks from `first_rank` on to `keys`, and their shares of the load to
  /// `load_shares`. Both spans have the same length.
  virtual void fill(std::uint64_t first_rank, std::span<Key> keys,
                    std::span<double> load_shares) const = 0;
  /// Replaces the hashes of `keys`, which have the ranks from `first_rank` on, by `hash` of their
  /// names. Keys without names keep their hash.
  virtual void rehash(std::uint64_t first_rank, std::span<Key> keys, NameHash hash) const {
    static_cast<void>(first_rank);
    static_cast<void>(keys);
    static_cast<void>(hash);
  }
  /// The name of the key with this rank in the metrics. `names` is for key_label().
  virtual std::string name(std::uint64_t rank, KeyNames* names) const = 0;
  virtual const Popularity& popularity() const = 0;
  /// A display summary of how the key file was parsed; empty for generated keys.
  virtual std::string how_read() const { return {}; }
  /// A warning if the key file has other readings; otherwise empty.
  virtual std::string ambiguity() const { return {}; }
  /// A sample of the keys' positions in ascending order; empty if positions are spread evenly.
  virtual std::vector<std::uint64_t> sorted_positions() const { return {}; }
};

/// `count` keys like those of generated workloads (workloads/key_space.h). Their shares of the load
/// follow Zipf's law; with an exponent of 0 they are equal. Takes constant memory.
std::unique_ptr<LabKeys> generated_keys(std::uint64_t count, double zipf_exponent,
                                        std::uint64_t seed);

/// Like generated_keys(), but the `largest` keys divide `share` of the load equally, and all others
/// the rest. The largest must be fewer than `count`, and have at least the mean share.
std::unique_ptr<LabKeys> generated_keys_with_largest(std::uint64_t count, std::uint64_t largest,
                                                     double share, std::uint64_t seed);

/// Reads the keys of a file (KeyReader); "-" is standard input. Each line stands for one request,
/// or for as many as the number beside its key says. Keys with equal shares keep the order of the
/// file. A key's hash is xxhash_of_name() until rehash(); its position is made of the eight bytes
/// after the prefix that all keys share. Takes some 40 bytes for each key, and its name. Throws
/// RunError if the file can't be read, and UsageError if it has no keys. `column` names the key
/// column of a table; if it is empty, the column is detected from the header, as is
/// `weight_column`.
std::unique_ptr<LabKeys> read_key_file(const std::string& path, const std::string& display_name,
                                       const std::string& column = "",
                                       const std::string& weight_column = "");
/// Like read_key_file(), but caches the last result until the file's content or a column changes.
std::shared_ptr<const LabKeys> read_key_file_cached(const std::string& path,
                                                    const std::string& display_name,
                                                    const std::string& column = "",
                                                    const std::string& weight_column = "");

}  // namespace shardsim
