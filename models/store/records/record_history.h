#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "models/mitigations/mitigations.h"
#include "models/store/config/key_scheme.h"
#include "sim/cluster/workload.h"

namespace shardsim {

/// The records that a system's inserts have accumulated before the run, and their *owners*: the
/// workload's keys, such as customers or devices. Records are ordered by owner, the largest first,
/// so an evenly spaced sample gives each large owner its exact share.
class RecordHistory {
 public:
  /// The system's first operation is its insert. `mitigations` must outlive this object.
  RecordHistory(const Workload& workload, const MitigationsConfig& mitigations);

  /// The number of records by the stated size, or else by the inserts within `retention`; nullopt
  /// if neither is known.
  std::optional<double> record_count(std::optional<Duration> retention) const;
  bool has_stated_size() const { return history_.size > Bytes{0}; }
  bool follows_skew() const { return history_.follows_skew; }
  /// Whether owners differ in size.
  bool is_skewed() const { return groups_.size() > 1; }

  struct Owner {
    std::uint64_t rank{};  ///< for Workload::key()
    double share{};        ///< of all records
  };
  /// The owner of record `index` of `count`.
  Owner owner_of(std::uint64_t index, double count) const;
  double share_of_rank(std::uint64_t rank) const;
  /// See Keys::skewed_share().
  double share_of_large_owners() const { return share_of_large_owners_; }

  /// The salts that a partition key with this share of a table's inserts has had.
  double salt_count(std::size_t table, double share) const;
  /// The salt of such a key's record `index`.
  std::uint32_t salt_of(std::size_t table, double share, std::uint64_t index) const;
  Key salted_record(const Key& record, const KeyScheme& scheme, std::size_t table, double share,
                    std::uint64_t index) const;
  /// The share of the largest partition key in a table by owner, whose first `split_owners` are
  /// each divided into `parts`.
  double largest_share(std::size_t table, std::uint64_t split_owners = 0, double parts = 1) const;

 private:
  struct Group {
    double share_before{};
    double first_rank{};
    double share_each{};
  };
  std::uint32_t modeled_salt_count(std::size_t table, double share) const;

  WorkloadHistory history_;
  const MitigationsConfig& mitigations_;
  double owners_;
  double record_size_;
  std::vector<Group> groups_;
  double share_of_large_owners_{};
};

}  // namespace shardsim
