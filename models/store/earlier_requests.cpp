#include "models/store/earlier_requests.h"

#include <cstdint>

namespace shardsim {

bool has_earlier_requests(const SystemInput& input) {
  return input.copy_workload && !input.workload.request_classes().empty();
}

bool show_earlier_requests(Workload& workload, Rate rate, Duration max_age,
                           double required_requests, const ShowRequest& show) {
  // These ids are not those of the run, whose keys the caches must not know in advance.
  constexpr std::uint64_t kFirstId = std::uint64_t{1} << 62;
  constexpr std::uint64_t kPilotRequests = 1000;
  // A cache that would need more than kMaxReads gets only kReadsForHotKeys, to save time.
  constexpr double kMaxReads = 50e6;
  constexpr double kReadsForHotKeys = 2e6;
  // The caches count as full after a round in which at most this share of lookups adds an entry.
  constexpr std::uint64_t kRequestsPerRound = 10'000;
  constexpr double kNegligibleShare = 0.0005;
  PrefillCounts counts;
  double max_reads = kMaxReads;
  for (std::uint64_t i = 0; counts.reads < max_reads; ++i) {
    const double age_s = rate.per_second == 0 ? 0 : static_cast<double>(i) / rate.per_second;
    if (age_s >= seconds(max_age)) return true;
    if (i > 0 && i % kRequestsPerRound == 0) {
      if (counts.added <= kNegligibleShare * counts.lookups) return true;
      counts.added = counts.lookups = 0;
    }
    if (i == kPilotRequests && counts.reads / kPilotRequests * required_requests > kMaxReads)
      max_reads = kReadsForHotKeys;
    Request request{.id = RequestId{kFirstId + i}};
    workload.draw(request);
    ++counts.reads;
    show(request, Duration{static_cast<std::int64_t>(1e9 * age_s)}, counts);
  }
  return false;
}

}  // namespace shardsim
