#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "sim/cluster/identified_keys.h"
#include "sim/cluster/key_shares.h"
#include "sim/cluster/workload.h"
#include "workloads/arrivals.h"
#include "workloads/extra_requests.h"
#include "workloads/flash_crowds.h"
#include "workloads/key_draw.h"
#include "workloads/key_space.h"
#include "workloads/mix.h"

namespace shardsim::workloads {

/// The settings of a generated workload.
struct GeneratedConfig {
  ArrivalsConfig arrivals{};
  KeysConfig keys{};
  MixConfig mix{};
  Sizes value_size{};
  double update_share{1};
  ScanLength scan_length{};
  std::uint32_t multi_keys{24};
  std::vector<ExtraConfig> extra{};
  struct History {
    Bytes size{};
    std::shared_ptr<const GeneratedConfig>
        normal{};  ///< null unless a challenge has changed the load
  } history{};
  double requests_per_arrival{1};  ///< no setting: the factor that batching has applied to the rate
};

/// Generates requests from distributions. The content of request i depends only on the seed and i,
/// with one exception: inserts take the next new key, and the `latest` distribution prefers
/// recently inserted keys. Costs about 160 ns per request, with no allocation and constant memory.
///
/// Inserts take new keys in request order; in a closed loop, in the order in which clients send
/// them. A scan reads scan_length records starting at its key. The key space reserves 1.1 times the
/// expected number of inserts plus six standard deviations; in a closed loop, as many inserts as
/// there are initial keys. When the reserve is exhausted, inserts wrap around to the first inserted
/// key.
class GeneratedWorkload final : public Workload, public IdentifiedKeys, public KeyShares {
 public:
  GeneratedWorkload(const GeneratedConfig& config, const WorkloadInput& input);

  bool next(Request& request) override;
  std::string_view needs_every_request() const override;
  bool can_skip_requests() const override;
  double expected_until(Time end_time) const override;
  /// The request rate over time; for on_off arrivals, bursts and pauses have their mean length.
  std::vector<RatePeriod> rate_periods(Duration run_duration) const override;
  void skip_to(Time target_time) override;
  std::uint32_t closed_loop_clients() const override;
  Duration think_time(RequestId request) const override;
  Time earliest_send_time(std::uint32_t client, std::uint64_t request_number) const override;
  void draw(Request& request) override;
  std::vector<RequestClass> request_classes() const override;
  void draw_of_class(Request& request, std::size_t request_class) override;
  std::optional<std::uint64_t> last_rank() const override;
  bool is_last_request_aimed() const override { return is_aimed_; }
  double share_of_last_key() const override;
  bool has_flash_crowd() const override { return !config_.keys.flash.empty(); }
  double share_of_large_keys() const override;
  bool is_last_key_large() const override { return drawn_.index < large_shares_.size(); }
  const Popularity& popularity() const override { return popularity_; }
  bool hottest_key_is_newest() const override;
  double key_count() const override { return static_cast<double>(config_.keys.count); }
  double records() const override {
    return static_cast<double>(wrapped_ ? space_.max_key_count() : newest_ + 1);
  }
  std::optional<Key> key(std::uint64_t key_index) const override {
    return space_.key(space_.key_number_of_popularity_rank(key_index));
  }
  std::string keys_identity() const override { return space_.identity(); }
  std::vector<std::uint64_t> sorted_positions() const override;
  bool new_keys_last() const override;
  std::string name_of(const Key& key) const override;
  Bytes mean_value_size() const override;
  Rate mean_rate() const override { return Rate{mean_rate_.per_second + mean_extra_per_s()}; }
  std::pair<std::string, double> pace() const override {
    return {Workload::pace().first, mean_rate_.per_second / config_.requests_per_arrival};
  }
  std::vector<double> operation_shares() const override;
  WorkloadHistory history() const override { return history_; }
  double mean_rows() const override { return config_.scan_length.mean(); }
  Key further_key(const Request& request, std::uint32_t key_index_in_request) const override;
  double mean_keys() const override { return config_.multi_keys; }
  double update_share() const override { return config_.update_share; }
  std::vector<FileRead> files_read() const override {
    const RateSteps& rate = config_.arrivals.steps;
    if (rate.file.empty()) return {};
    return {{"/workload/arrivals/rate",
             file_read_summary(rate.file, format_count_with_noun(rate.steps.size(), "step"))}};
  }

 private:
  std::uint64_t next_inserted_key_index();
  void choose_keys_of_flash_crowds(std::uint64_t seed);
  std::uint64_t changed_key(std::uint64_t drawn_key, RequestId request, Time when) const;
  void next_with_extra_requests(Request& request);
  double mean_extra_per_s(std::optional<OperationId> operation = {}) const;
  GeneratedConfig config_;
  Mix mix_;
  std::optional<OperationId> insert_op_;
  std::optional<OperationId> scan_op_;
  bool scans_key_range_;
  Rate mean_rate_;
  std::unique_ptr<Arrivals> arrivals_;
  std::unique_ptr<KeyDraw> keys_;
  KeySpace space_;
  KeyChanges changes_;
  Popularity popularity_;
  std::vector<double> large_shares_;  ///< of the keys 0, 1, … that a challenge raises
  std::uint32_t zones_;
  bool constant_size_;
  std::vector<std::uint32_t> keys_per_request_;  ///< key count, indexed by operation
  std::vector<float> written_share_;  ///< fraction of a value that is written, by operation
  RandomStream operation_stream_;
  RandomStream size_stream_;
  RandomStream scan_stream_;
  RandomStream zone_stream_;
  RandomStream think_stream_;
  std::uint64_t next_id_{};
  double skipped_inserts_{};  ///< fractional insert carried over by skip_to()
  std::uint64_t newest_;      ///< index of the newest key, in insertion order
  bool wrapped_{};            ///< whether inserts have wrapped around to the first inserted key
  std::unordered_map<std::uint64_t, std::string> names_;  ///< configured key names, by key number
  DrawnKey drawn_{};                                      ///< the key of the last request
  bool inserted_{};  ///< whether the last request was an insert
  Duration run_duration_;
  ExtraRequests extra_;
  /// With extra requests: the next arrival of the mix, and how many have been drawn.
  std::optional<Time> pending_arrival_{};
  std::uint64_t arrivals_drawn_{};
  std::optional<std::uint64_t> hot_key_{};  ///< of the extra request being drawn
  bool is_aimed_{};
  WorkloadHistory history_;
  std::optional<RaisedKeys> raised_;  ///< replaces `changes_`, whose drift is negligible then
  struct KeyShare {
    std::uint64_t index{};
    double share{};
  };
  std::vector<KeyShare> flash_shares_;    ///< of the key of each flash crowd
  std::vector<KeyShare> lasting_shares_;  ///< of each key of a popularity group, by its first rank
};

/// One of YCSB's core workloads, under the name "ycsb_a" … "ycsb_f". All have records of 10 fields
/// of 100 bytes, of which an update writes one (`writeallfields` is false), and YCSB's own
/// scrambled generator where its files say `zipfian`. Source: Cooper et al., Benchmarking cloud
/// serving systems with YCSB, SoCC 2010; and github.com/brianfrankcooper/YCSB at d9faaac8,
/// workloads/workloada … workloadf and core/src/main/java/site/ycsb/workloads/CoreWorkload.java.
struct Preset {
  std::string_view name;
  std::string_view summary;
  void (*apply)(GeneratedConfig& config);
};

std::span<const Preset> ycsb_presets();

/// The presets as the options of a config field, after a first option "none".
std::span<const Option> preset_options();

}  // namespace shardsim::workloads
