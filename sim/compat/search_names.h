#pragma once

#include "sim/engine/alias.h"
#include "sim/tools/advise/candidate_changes.h"

// Released names of sim/tools/search; see cmake/moved_headers.cmake.

namespace shardsim {

inline constexpr auto& may_remove SHARDSIM_ALIAS_OF(can_setting_fix_bottleneck);
inline constexpr auto& likely_remedies SHARDSIM_ALIAS_OF(likely_mitigations);
inline constexpr auto& usual_values SHARDSIM_ALIAS_OF(changes_resetting_settings_to_defaults);
inline constexpr auto& refuse_study SHARDSIM_ALIAS_OF(throw_if_lab_study);

struct Remedies : CandidateChanges {
  using CandidateChanges::CandidateChanges;
  bool exclude(std::size_t a, std::size_t b) const { return are_mutually_exclusive(a, b); }
  std::vector<std::string> prices(const ChangeSet& set) const { return drawbacks_of(set); }
  std::optional<ConfigFile> applied(const ChangeSet& set) const { return config_with_changes(set); }
  std::size_t swept() const { return sweep_change_count(); }
};

}  // namespace shardsim
