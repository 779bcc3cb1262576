#include "sim/tools/runs/output_claims.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "sim/engine/error.h"
#include "sim/records/whole_file.h"

namespace shardsim {

namespace {

namespace fs = std::filesystem;

OutputClaims*& current_claims() {
  thread_local OutputClaims* claims = nullptr;
  return claims;
}

bool is_at_or_below(const fs::path& path, const fs::path& top) {
  return std::mismatch(top.begin(), top.end(), path.begin(), path.end()).first == top.end();
}

}  // namespace

OutputClaims::OutputClaims() : outer_(std::exchange(current_claims(), this)) {}

OutputClaims::~OutputClaims() { current_claims() = outer_; }

void OutputClaims::claim(const fs::path& file, Output kind) {
  if (current_claims() == nullptr || is_device_or_pipe(file)) return;
  std::error_code error;
  const fs::path path = fs::weakly_canonical(fs::absolute(file, error), error);
  if (error) return;  // check_writable() names the cause
  auto& files = current_claims()->files_;
  const auto at = files.emplace(path, kind).first;
  // The paths below a path follow it directly.
  const auto next = std::next(at);
  if (at->second != kind || (next != files.end() && is_at_or_below(next->first, path)) ||
      (at != files.begin() && is_at_or_below(path, std::prev(at)->first))) {
    throw UsageError(file.string() +
                     ": collides with another output of this command; give each its own path");
  }
}

}  // namespace shardsim
