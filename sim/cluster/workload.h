#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/cluster/types.h"
#include "sim/config/fields.h"
#include "sim/engine/random.h"
#include "sim/records/file_read.h"

namespace shardsim {

class KeyNames;

/// An operation's access type, independent of its name in a system. It determines priority,
/// hedging, caching, capacity use and load estimates.
enum class Access : std::uint8_t { read, write, read_and_write, scan };

/// An operation that clients may ask a system for.
struct Operation : Option {
  Access access{};
  double share{};     ///< default share of the requests, relative to the other operations
  bool new_key{};     ///< whether the operation writes a record under a new key
  bool updates{};     ///< whether the operation may write only part of a record
  bool several{};     ///< whether it is a multi-key operation
  bool within_key{};  ///< whether a scan reads the records under one key instead of a key range
  bool is_batch{};    ///< whether it is batch work; see ClientConfig::batch_timeout
  /// Above 1, the config's rates and shares count this operation's records, and this many form one
  /// request. A Workload always counts requests.
  std::uint32_t records_per_request{1};
};

/// Requests that take similar work: those of an operation, or of one statement of a schema.
struct RequestClass {
  OperationId operation{};
  double share{};  ///< of all requests
};

/// A group of equally popular keys: each of the `keys` keys gets `share_each` of the requests.
struct PopularityGroup {
  double share_each{};
  double keys{};
};

/// The popularity of all keys, the most popular first. The first groups have a single key each;
/// later ones have more and more keys of nearly the same share. All shares add up to 1.
struct Popularity {
  std::vector<PopularityGroup> groups;
  double key_count{};
  /// The share of the requests that go to the `top_key_count` most popular keys.
  double request_share_of_top_keys(double top_key_count) const;
};

/// The lasting load that has accumulated the stored records: without a challenge's changes, flash
/// crowds and drift.
struct WorkloadHistory {
  std::vector<double> per_s{};  ///< by operation; 0 in a closed loop
  Bytes size{};                 ///< of the base records without their replicas; 0 unless stated
  bool follows_skew{};  ///< whether the keys' shares of the records are known; false for a trace
  Popularity popularity{};  ///< without groups unless `follows_skew`
};

/// A period of a run with a constant request rate.
struct RatePeriod {
  Time from{};
  Time to{};
  double per_s{};
};

/// The run parameters from which a workload is built.
struct WorkloadInput {
  std::uint64_t seed{};
  Duration duration{};  ///< how long the run lasts
  /// The operations of the system, in the order of OperationId.
  std::span<const Operation> operations;
  std::uint32_t zones{1};  ///< number of client zones; clients are spread evenly over them
  /// How the placement strategy hashes the names of a trace's keys.
  NameHash hash_of_name{&xxhash_of_name};
  /// The names of the system's columns, whose cells a trace supplies; empty for a system without
  /// named columns.
  std::span<const std::string> columns{};
  /// Under a challenge: when it begins, and when its window does. The window ends with the run.
  Duration challenge_start{};
  std::optional<Duration> window_start{};
  KeyNames* key_names{};  ///< for key_label(); may be null
  bool at_peak{};         ///< a varying rate is held at its highest
};

/// The source of a run's requests. Every random draw depends only on the seed and the request, so
/// all strategies see the same requests under one seed.
class Workload {
 public:
  virtual ~Workload() = default;

  /// For open loops: fills in the next request, in the order of intended_start; false when there
  /// are no more. Ids count up from 0. Allocates nothing. Throws RunError if a row of a trace
  /// can't be read.
  virtual bool next(Request& request) = 0;

  /// Why a short sample may not stand for the whole run; empty if it does.
  virtual std::string_view needs_every_request() const {
    return "this workload can't leave out requests";
  }
  /// Whether a run may skip_to() a later time between the changes that the workload declares.
  virtual bool can_skip_requests() const { return needs_every_request().empty(); }
  /// The expected number of requests before `end_time`, for sampled runs.
  virtual double expected_until(Time end_time) const {
    return mean_rate().per_second * seconds(end_time - kStart);
  }
  /// The request rate of a run of length `run_duration`, as consecutive periods, if it has peaks
  /// that expected_until() averages out (bursts, traces); empty otherwise. May cover only the start
  /// of the run.
  virtual std::vector<RatePeriod> rate_periods(Duration run_duration) const {
    static_cast<void>(run_duration);
    return {};
  }
  /// Skips the requests before `resume_time` and discards any request drawn ahead; next() continues
  /// from `resume_time`.
  virtual void skip_to(Time resume_time) { static_cast<void>(resume_time); }

  /// For closed loops: the number of clients, and their think time. An open loop has 0 clients.
  virtual std::uint32_t closed_loop_clients() const { return 0; }
  virtual Duration think_time([[maybe_unused]] RequestId request) const { return Duration{0}; }
  /// For closed loops with a rate limit: when a client may send its request of this 0-based number.
  virtual Time earliest_send_time(std::uint32_t /*client*/,
                                  std::uint64_t /*request_number*/) const {
    return kStart;
  }
  /// For closed loops: fills in the request that a client sends; its id and intended_start are set
  /// already.
  virtual void draw(Request& request) = 0;
  /// The classes that draw_of_class() can draw; empty if the workload cannot choose, as in a trace.
  virtual std::vector<RequestClass> request_classes() const { return {}; }
  /// The index of a request's class in request_classes().
  virtual std::size_t class_of(const Request& request) const { return request.operation.index(); }
  /// Like draw(), but for a request of this class.
  virtual void draw_of_class(Request& request, std::size_t /*request_class*/) { draw(request); }
  /// The popularity rank of the last request's key: 0 for the most popular one; nullopt if it is
  /// unknown. A new key has the rank key_count().
  virtual std::optional<std::uint64_t> last_rank() const { return {}; }
  /// Whether the last request is an extra one that a challenge aims at its key. A system then
  /// derives the same partition from that key each time.
  virtual bool is_last_request_aimed() const { return false; }

  /// For traces: XXH64 (xxhash_of_name) of each cell of the last request's row, in the order of
  /// WorkloadInput::columns; 0 for an empty cell or a column that the file lacks. Valid until the
  /// next request. Empty for generated workloads.
  virtual std::span<const std::uint64_t> last_row_cell_hashes() const { return {}; }

  /// The expected popularity of the keys; without groups where it is not known before the run.
  virtual const Popularity& popularity() const = 0;
  /// Whether the most popular key changes with every insert, so that no key stays hot.
  virtual bool hottest_key_is_newest() const { return false; }
  /// The number of keys: as configured, or the distinct keys of a trace.
  virtual double key_count() const = 0;
  /// The current number of records: the initial ones plus inserts.
  virtual double records() const { return key_count(); }
  /// The key of the i-th record, for workloads that generate their keys; nullopt for traces.
  virtual std::optional<Key> key(std::uint64_t record_index) const = 0;
  /// A sample of key positions in ascending order, for range placements (PlacementInput). Empty
  /// where positions are spread evenly.
  virtual std::vector<std::uint64_t> sorted_positions() const { return {}; }
  /// Whether requests insert keys that lie after all others in key order.
  virtual bool new_keys_last() const { return false; }
  /// The key's display name: "key 17", or key_label() for a key from a user's file.
  virtual std::string name_of(const Key& key) const = 0;
  /// The mean size of a stored record.
  virtual Bytes mean_value_size() const = 0;
  /// The fraction of a value's bytes that an update writes.
  virtual double update_share() const { return 1; }
  /// The mean rate in requests/s; 0 for closed loops.
  virtual Rate mean_rate() const = 0;
  /// The expected share of each operation, in the order of the system's operations; they add up to
  /// 1.
  virtual std::vector<double> operation_shares() const = 0;
  virtual WorkloadHistory history() const;
  /// The mean number of records that a scan asks for.
  virtual double mean_rows() const { return 1; }
  /// The i-th key of a multi-key request, for i >= 1; key 0 is `request.key`. Depends only on the
  /// request. By default these keys are uniformly distributed.
  virtual Key further_key(const Request& request, std::uint32_t key_index_in_request) const {
    const std::uint64_t id = mix64(request.key.hash, HashStream::further_key, key_index_in_request);
    return {.hash = id, .position = id};
  }
  /// The mean number of keys in a multi-key request.
  virtual double mean_keys() const { return 1; }
  /// The duration of a replayed trace; nullopt if requests never end.
  virtual std::optional<Duration> length() const { return {}; }
  /// The setting that controls the offered load, and its value: an arrival rate or a trace's replay
  /// speed.
  virtual std::pair<std::string, double> pace() const {
    return {"/workload/arrivals/rate", mean_rate().per_second};
  }
  /// The number of bad rows of a trace that were skipped so far.
  virtual std::uint64_t bad_rows() const { return 0; }
  /// A one-line summary for the user of how each input file was read.
  virtual std::vector<FileRead> files_read() const { return {}; }
  /// For traces with rounded timestamps: the interval over which rows with equal timestamps are
  /// spread. 0 for exact timestamps.
  virtual Duration spread_over() const { return Duration{0}; }
};

/// Adapts a generic workload to a system's own records. The base workload draws requests for
/// entities such as customers, devices or users, and shape() turns each into a request for records.
class DerivedWorkload : public Workload {
 public:
  /// `entity` names what a key represents: "customer".
  DerivedWorkload(std::unique_ptr<Workload> base, const WorkloadInput& input,
                  std::string_view entity)
      : base_(std::move(base)), operations_(input.operations), entity_(entity) {}

  bool next(Request& request) override {
    if (!base_->next(request)) return false;
    shape(request);
    return true;
  }
  void draw(Request& request) override {
    base_->draw(request);
    shape(request);
  }
  std::vector<RequestClass> request_classes() const override { return base_->request_classes(); }
  std::size_t class_of(const Request& request) const override { return base_->class_of(request); }
  void draw_of_class(Request& request, std::size_t request_class) override {
    base_->draw_of_class(request, request_class);
    shape(request);
  }
  std::string_view needs_every_request() const override { return base_->needs_every_request(); }
  bool can_skip_requests() const override { return base_->can_skip_requests(); }
  double expected_until(Time end_time) const override { return base_->expected_until(end_time); }
  void skip_to(Time resume_time) override { base_->skip_to(resume_time); }
  std::vector<RatePeriod> rate_periods(Duration run_duration) const override {
    return base_->rate_periods(run_duration);
  }
  std::uint32_t closed_loop_clients() const override { return base_->closed_loop_clients(); }
  Duration think_time(RequestId request_id) const override { return base_->think_time(request_id); }
  Time earliest_send_time(std::uint32_t client, std::uint64_t request_number) const override {
    return base_->earliest_send_time(client, request_number);
  }
  std::optional<std::uint64_t> last_rank() const override { return base_->last_rank(); }
  bool is_last_request_aimed() const override { return base_->is_last_request_aimed(); }
  std::span<const std::uint64_t> last_row_cell_hashes() const override {
    return base_->last_row_cell_hashes();
  }
  const Popularity& popularity() const override { return base_->popularity(); }
  bool hottest_key_is_newest() const override { return base_->hottest_key_is_newest(); }
  double key_count() const override { return base_->key_count(); }
  std::optional<Key> key(std::uint64_t key_index) const override { return base_->key(key_index); }
  std::vector<std::uint64_t> sorted_positions() const override { return base_->sorted_positions(); }
  std::string name_of(const Key& key) const override;
  Bytes mean_value_size() const override { return base_->mean_value_size(); }
  double update_share() const override { return base_->update_share(); }
  Rate mean_rate() const override { return base_->mean_rate(); }
  std::vector<double> operation_shares() const override { return base_->operation_shares(); }
  WorkloadHistory history() const override { return base_->history(); }
  double mean_rows() const override;
  std::optional<Duration> length() const override { return base_->length(); }
  std::pair<std::string, double> pace() const override { return base_->pace(); }
  std::uint64_t bad_rows() const override { return base_->bad_rows(); }
  std::vector<FileRead> files_read() const override { return base_->files_read(); }
  Duration spread_over() const override { return base_->spread_over(); }

  /// The mean number of records that a scan of this operation asks for.
  virtual double mean_rows_of([[maybe_unused]] OperationId scan_operation) const {
    return base_->mean_rows();
  }

 protected:
  /// Turns a request for an entity into a request for the system's records.
  virtual void shape(Request& entity_request) = 0;
  const Workload& base_workload() const { return *base_; }

 private:
  std::unique_ptr<Workload> base_;
  std::span<const Operation> operations_;
  std::string_view entity_;
};

/// The `workload` section of a config.
class WorkloadFactory {
 public:
  virtual ~WorkloadFactory() = default;
  /// Declares the workload's settings for a system with these operations.
  virtual void describe(Fields& fields, std::span<const Operation> operations) = 0;
  /// Whether there may be requests of this operation, as far as that is known without reading a
  /// trace.
  virtual bool may_have(std::string_view operation_name) const {
    static_cast<void>(operation_name);
    return true;
  }
  /// Sets the folder that relative paths of traces start from: that of the config file. Without it,
  /// they start from the working directory. Call it before build().
  virtual void set_base_folder(const std::string& folder) { static_cast<void>(folder); }
  /// Builds the workload. Throws UsageError if a file is missing or a profile lacks a value.
  virtual std::unique_ptr<Workload> build(const WorkloadInput& input) const = 0;
  /// Names and contents (XXH64) of the files that results depend on, for the config's hash. Empty
  /// for generated workloads.
  virtual std::string content_hash() const { return {}; }
  /// Sets the default of the keys' popularity; see SystemKind::key_exponent. Call it before
  /// describe().
  virtual void set_key_exponent(double exponent) { static_cast<void>(exponent); }
  /// The mean request rate of a run, if the settings alone give it; otherwise 0.
  virtual Rate configured_rate(Duration /*run_duration*/) const { return Rate{0}; }
  /// Requests per arrival of /workload/arrivals/rate; below 1 if writes batch their records.
  virtual double requests_per_arrival() const { return 1; }
};

}  // namespace shardsim
