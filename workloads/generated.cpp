#include "workloads/generated.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <iterator>
#include <numeric>
#include <vector>

#include "workloads/peak_rate.h"

namespace shardsim::workloads {

namespace {

/// The max number of keys in the run, including inserted ones.
std::uint64_t max_key_count_with_inserts(const GeneratedConfig& config, double insert_share,
                                         Rate rate, Duration run_duration) {
  if (insert_share <= 0) return config.keys.count;
  if (config.arrivals.process == ArrivalProcess::closed_loop) return 2 * config.keys.count;
  const double expected = insert_share * rate.per_second * seconds(run_duration);
  const double max_inserts = 1.1 * expected + 6 * std::sqrt(expected) + 16;
  return config.keys.count + static_cast<std::uint64_t>(std::min(max_inserts, 1e15));
}

KeySpace make_key_space(const GeneratedConfig& config, std::uint64_t capacity, std::uint64_t seed) {
  const bool last = config.keys.new_keys == NewKeys::last;
  return {capacity, config.keys.locality, seed, last ? config.keys.count : capacity};
}

/// Skew does not last if drift replaces the popular keys within a day.
bool has_lasting_skew(const KeysConfig& keys) {
  constexpr double kMinutesPerDay = 1440;
  return effective_popularity_drift(keys) * kMinutesPerDay < 1;
}

/// Empty where a popularity rank is not the index of a key.
std::vector<double> shares_of_lasting_large_keys(const KeysConfig& keys,
                                                 const Popularity& popularity) {
  if (!has_lasting_skew(keys) || keys.distribution == KeyDistribution::ycsb_scrambled ||
      keys.distribution == KeyDistribution::latest)
    return {};
  return shares_of_large_keys(popularity);
}

WorkloadHistory history_of_config(const GeneratedConfig& config, const WorkloadInput& input,
                                  const Popularity& own_popularity) {
  const GeneratedConfig& normal =
      config.history.normal != nullptr ? *config.history.normal : config;
  WorkloadHistory history{.per_s = Mix{normal.mix, input.operations}.operation_shares(),
                          .size = config.history.size,
                          .follows_skew = true};
  const bool is_closed = normal.arrivals.process == ArrivalProcess::closed_loop;
  const double rate = is_closed ? 0 : lasting_rate_of(normal.arrivals).per_second;
  for (double& per_s : history.per_s) per_s *= rate;
  if (has_lasting_skew(normal.keys))
    history.popularity =
        &normal == &config ? own_popularity : make_key_draw(normal.keys, input.seed)->popularity();
  return history;
}

}  // namespace

GeneratedWorkload::GeneratedWorkload(const GeneratedConfig& config, const WorkloadInput& input)
    : config_(config),
      mix_(config.mix, input.operations),
      insert_op_(find_insert_operation(input.operations)),
      scan_op_(find_scan_operation(input.operations)),
      scans_key_range_(scan_op_ && !input.operations[scan_op_->index()].within_key),
      mean_rate_(workloads::mean_rate(config.arrivals, input.duration)),
      arrivals_(make_arrivals(config.arrivals, input.seed)),
      keys_(make_key_draw(config.keys, input.seed)),
      space_(make_key_space(config,
                            max_key_count_with_inserts(config, mix_.share_of_operation(insert_op_),
                                                       mean_rate_, input.duration),
                            input.seed)),
      changes_(config.keys.flash, effective_popularity_drift(config.keys), config.keys.count,
               input.seed),
      popularity_(keys_->popularity()),
      large_shares_(shares_of_lasting_large_keys(config.keys, popularity_)),
      zones_(std::max(input.zones, 1u)),
      constant_size_(config.value_size.bytes().kind() == Distribution::Kind::constant),
      keys_per_request_(keys_per_operation(input.operations, config.multi_keys)),
      operation_stream_(input.seed, Purpose::operation),
      size_stream_(input.seed, Purpose::value_size),
      scan_stream_(input.seed, Purpose::scan_length),
      zone_stream_(input.seed, Purpose::zone),
      think_stream_(input.seed, Purpose::think_time),
      newest_(config.keys.count - 1),
      run_duration_(input.duration),
      extra_(config.extra, mean_rate_, config.keys.count, large_shares_.size(), input),
      history_(history_of_config(config, input, popularity_)) {
  for (const Operation& o : input.operations) {
    written_share_.push_back(o.updates ? static_cast<float>(config.update_share) : 1.0F);
  }
  double first_rank = 0;
  for (const PopularityGroup& group : popularity_.groups) {
    lasting_shares_.push_back({static_cast<std::uint64_t>(first_rank), group.share_each});
    first_rank += group.keys;
  }
  choose_keys_of_flash_crowds(input.seed);
  if (config.keys.distribution == KeyDistribution::measured) {
    const std::vector<HotKeyConfig>& hottest = config.keys.hottest;
    for (std::size_t i = 0; i < hottest.size() && i < config.keys.count; ++i) {
      if (!hottest[i].name.empty())
        names_.emplace(space_.key_number_of_popularity_rank(i), hottest[i].name);
    }
  }
  if (const double inserts = mix_.share_of_operation(insert_op_); inserts > 0) {
    const auto new_keys = static_cast<double>(space_.max_key_count() - config.keys.count);
    for (PopularityGroup& g : popularity_.groups) g.share_each *= 1 - inserts;
    popularity_.groups.push_back({inserts / new_keys, new_keys});
    std::ranges::stable_sort(popularity_.groups, std::greater<>{}, &PopularityGroup::share_each);
    popularity_.key_count += new_keys;
  }
  // Popularity changes during the run, so the shares of keys over the whole run are unknown.
  if (changes_.has_flash_crowd_or_drift()) popularity_.groups.clear();
}

void GeneratedWorkload::choose_keys_of_flash_crowds(std::uint64_t seed) {
  const KeysConfig& keys = config_.keys;
  if (keys.flash.empty()) return;
  std::vector<std::uint64_t> chosen;
  for (std::size_t i = 0; i < keys.flash.size(); ++i) chosen.push_back(changes_.flash_key(i));
  if (!large_shares_.empty())
    chosen = raised_.emplace(keys.flash, large_shares_, chosen, seed).keys();
  for (std::size_t i = 0; i < chosen.size(); ++i)
    flash_shares_.push_back({chosen[i], flash_crowd_shares(keys.flash, keys.flash[i].at)[i]});
}

std::uint64_t GeneratedWorkload::changed_key(std::uint64_t drawn_key, RequestId request,
                                             Time when) const {
  return raised_ ? raised_->redirect(drawn_key, request, when)
                 : changes_.apply_flash_crowds_and_drift(drawn_key, request, when);
}

double GeneratedWorkload::share_of_large_keys() const {
  return std::accumulate(large_shares_.begin(), large_shares_.end(), 0.0);
}

double GeneratedWorkload::share_of_last_key() const {
  const auto flash = std::ranges::find(flash_shares_, drawn_.index, &KeyShare::index);
  const bool is_flash = flash != flash_shares_.end();
  // A redirected request keeps the rank of the key that it was drawn for.
  const std::uint64_t rank = is_flash ? drawn_.index : keys_->rank(drawn_);
  const double lasting =
      std::prev(std::ranges::upper_bound(lasting_shares_, rank, {}, &KeyShare::index))->share;
  return is_flash ? std::max(lasting, flash->share) : lasting;
}

bool GeneratedWorkload::next(Request& request) {
  request.id = RequestId{next_id_++};
  if (!config_.extra.empty()) [[unlikely]] {
    next_with_extra_requests(request);
    return true;
  }
  request.intended_start = arrivals_->next(request.id);
  draw(request);
  return true;
}

void GeneratedWorkload::next_with_extra_requests(Request& request) {
  if (!pending_arrival_) pending_arrival_ = arrivals_->next(RequestId{arrivals_drawn_++});
  request.intended_start = std::min(*pending_arrival_, extra_.next_time());
  if (request.intended_start == *pending_arrival_) {
    pending_arrival_.reset();
    draw(request);
    return;
  }
  const ExtraRequests::Arrival arrival = extra_.take_next();
  hot_key_ = arrival.hot_key;
  draw_of_class(request, arrival.operation.index());
  hot_key_.reset();
}

double GeneratedWorkload::mean_extra_per_s(std::optional<OperationId> operation) const {
  const double requests = extra_.expected_until(kStart + run_duration_, operation);
  return requests > 0 ? requests / seconds(run_duration_) : 0;
}

std::vector<double> GeneratedWorkload::operation_shares() const {
  std::vector<double> shares = mix_.operation_shares();
  if (mean_extra_per_s() == 0) return shares;
  for (std::size_t i = 0; i < shares.size(); ++i) {
    const double extra_per_s = mean_extra_per_s(OperationId{static_cast<std::uint8_t>(i)});
    shares[i] = (shares[i] * mean_rate_.per_second + extra_per_s) / mean_rate().per_second;
  }
  return shares;
}

std::string_view GeneratedWorkload::needs_every_request() const {
  if (!arrivals_) return "clients run in a closed loop (/workload/arrivals/process)";
  if (config_.arrivals.process == ArrivalProcess::on_off) {
    return "requests come in bursts (/workload/arrivals/process)";
  }
  if (hottest_key_is_newest())
    return "keys are popular only while they are new (/workload/keys/distribution)";
  if (!config_.extra.empty()) return "it has extra requests (/workload/extra)";
  if (!config_.keys.flash.empty()) return "a flash crowd makes a key hot (/workload/keys/flash)";
  return {};
}

bool GeneratedWorkload::can_skip_requests() const {
  return arrivals_ && config_.arrivals.process != ArrivalProcess::on_off &&
         !hottest_key_is_newest() && !extra_.has_batch_work();
}

double GeneratedWorkload::expected_until(Time end_time) const {
  const Duration passed = end_time - kStart;
  return workloads::mean_rate(config_.arrivals, passed).per_second * seconds(passed) +
         extra_.expected_until(end_time);
}

std::vector<RatePeriod> GeneratedWorkload::rate_periods(Duration run_duration) const {
  constexpr std::size_t kMaxPeriods = 16'384;
  const ArrivalsConfig& c = config_.arrivals;
  if (c.process != ArrivalProcess::on_off) return {};
  const Duration on = std::max(c.on.mean(), Duration{1});
  const Duration off = std::max(c.off.mean(), Duration{1});
  const double burst_factor = seconds(on + off) / (seconds(on) + c.off_ratio * seconds(off));
  std::vector<RatePeriod> periods;
  for (Time from = kStart; from < kStart + run_duration && periods.size() < kMaxPeriods;) {
    const bool burst = periods.size() % 2 == 0;
    const Time to = std::min(from + (burst ? on : off), kStart + run_duration);
    const double mean = (expected_until(to) - expected_until(from)) / seconds(to - from);
    periods.push_back({from, to, mean * burst_factor * (burst ? 1 : c.off_ratio)});
    from = to;
  }
  return periods;
}

bool GeneratedWorkload::hottest_key_is_newest() const {
  return config_.keys.distribution == KeyDistribution::latest &&
         mix_.share_of_operation(insert_op_) > 0;
}

void GeneratedWorkload::skip_to(Time target_time) {
  const double inserts = mix_.share_of_operation(insert_op_);
  if (inserts > 0) {
    const auto in_mix_until = [this](Time t) {
      return expected_until(t) - extra_.expected_until(t);
    };
    skipped_inserts_ += inserts * (in_mix_until(target_time) - in_mix_until(arrivals_->now()));
    const auto whole = static_cast<std::uint64_t>(std::max(skipped_inserts_, 0.0));
    skipped_inserts_ -= static_cast<double>(whole);
    newest_ += whole;
    // As in next_inserted_key_index(): wrap around to the first inserted key when the key space is
    // full.
    const std::uint64_t old = config_.keys.count;
    if (newest_ >= space_.max_key_count()) {
      newest_ = old + (newest_ - old) % (space_.max_key_count() - old);
      wrapped_ = true;
    }
  }
  arrivals_->skip_to(target_time);
  pending_arrival_.reset();
  extra_.skip_to(target_time);
}

std::uint32_t GeneratedWorkload::closed_loop_clients() const {
  return arrivals_ ? 0 : config_.arrivals.clients;
}

Duration GeneratedWorkload::think_time(RequestId request) const {
  return config_.arrivals.think_time.draw(think_stream_.bits({.request = request.value}).a);
}

// The schedule of YCSB's ClientThread.java: a random phase, then one request per interval.
Time GeneratedWorkload::earliest_send_time(std::uint32_t client,
                                           std::uint64_t request_number) const {
  constexpr double kMaxNs = 9e18;
  const ArrivalsConfig& arrivals = config_.arrivals;
  if (arrivals.max_rate.per_second == 0) return kStart;
  const double phase =
      uniform_unit_interval(think_stream_.bits({.request = client, .entity = 1}).a);
  const double ns = (static_cast<double>(request_number) + phase) * 1e9 * arrivals.clients /
                    arrivals.max_rate.per_second;
  return kStart + Duration{static_cast<std::int64_t>(std::min(ns, kMaxNs))};
}

std::uint64_t GeneratedWorkload::next_inserted_key_index() {
  if (++newest_ == space_.max_key_count()) {
    newest_ = config_.keys.count;
    wrapped_ = true;
  }
  return newest_;
}

std::vector<RequestClass> GeneratedWorkload::request_classes() const {
  std::vector<RequestClass> classes;
  for (const double share : operation_shares())
    classes.push_back({OperationId{static_cast<std::uint8_t>(classes.size())}, share});
  return classes;
}

void GeneratedWorkload::draw(Request& request) {
  draw_of_class(request,
                mix_.draw(operation_stream_.bits({.request = request.id.value}).a).index());
}

void GeneratedWorkload::draw_of_class(Request& request, std::size_t request_class) {
  const DrawKey draw_key{.request = request.id.value};
  request.operation = OperationId{static_cast<std::uint8_t>(request_class)};
  inserted_ = request.operation == insert_op_;
  is_aimed_ = hot_key_.has_value();
  if (inserted_) {
    drawn_ = {next_inserted_key_index(), 0};
  } else if (hot_key_) [[unlikely]] {
    drawn_ = {*hot_key_, *hot_key_};
  } else {
    drawn_ = keys_->draw(request.id, newest_);
    if (changes_.has_flash_crowd_or_drift()) [[unlikely]]
      drawn_.index = changed_key(drawn_.index, request.id, request.intended_start);
  }
  const std::uint64_t number = space_.key_number_of_popularity_rank(drawn_.index);
  request.key = space_.key(number);
  request.system_payload() = request.key;
  request.rows = keys_per_request_[request.operation.index()];
  // further_key() draws the remaining keys from those that exist now, so pass it `newest_`.
  if (request.rows > 1) request.system_payload() = {.hash = newest_, .position = newest_};
  if (request.operation == scan_op_) {
    request.rows = config_.scan_length.draw(scan_stream_.bits(draw_key).a);
    if (scans_key_range_) {
      const std::uint64_t last = std::min(number + request.rows - 1, space_.max_key_count() - 1);
      request.last_key = space_.key(last);
      request.rows = static_cast<std::uint32_t>(last - number + 1);
    }
  }
  request.value_size = constant_size_ ? config_.value_size.draw(0)
                                      : config_.value_size.draw(size_stream_.bits(draw_key).a);
  request.update_share = written_share_[request.operation.index()];
  request.zone = ZoneId{0};
  if (zones_ > 1) {
    const std::uint64_t bits = zone_stream_.bits(draw_key).a;
    request.zone = ZoneId{static_cast<std::uint32_t>(uniform_int_below(bits, zones_))};
  }
}

Key GeneratedWorkload::further_key(const Request& request,
                                   std::uint32_t key_index_in_request) const {
  // Draw with a synthetic request id that no real request reaches.
  constexpr unsigned kRequestIdBits = 44;
  const RequestId synthetic_id{request.id.value +
                               (std::uint64_t{key_index_in_request} << kRequestIdBits)};
  std::uint64_t index = keys_->draw(synthetic_id, request.system_payload().hash).index;
  if (changes_.has_flash_crowd_or_drift())
    index = changed_key(index, synthetic_id, request.intended_start);
  return space_.key(space_.key_number_of_popularity_rank(index));
}

std::optional<std::uint64_t> GeneratedWorkload::last_rank() const {
  if (changes_.has_flash_crowd_or_drift()) return {};
  return inserted_ ? config_.keys.count : keys_->rank(drawn_);
}

bool GeneratedWorkload::new_keys_last() const {
  if (config_.keys.locality == Locality::text) return false;
  const bool last =
      config_.keys.new_keys == NewKeys::last || config_.keys.locality == Locality::adjacent;
  return last && space_.max_key_count() > config_.keys.count;
}

std::vector<std::uint64_t> GeneratedWorkload::sorted_positions() const {
  // Unless inserted keys are spread evenly, range boundaries must cover only the initial keys.
  const bool inserts_as_text =
      config_.keys.locality == Locality::text && space_.max_key_count() > config_.keys.count;
  if (!new_keys_last() && !inserts_as_text) return {};
  const std::uint64_t sample = std::min<std::uint64_t>(config_.keys.count, 65'536);
  std::vector<std::uint64_t> positions;
  for (std::uint64_t i = 0; i < sample; ++i) {
    const auto index = static_cast<std::uint64_t>(static_cast<double>(i) *
                                                  static_cast<double>(config_.keys.count) /
                                                  static_cast<double>(sample));
    positions.push_back(
        space_.key(inserts_as_text ? space_.key_number_of_popularity_rank(index) : index).position);
  }
  if (inserts_as_text) std::ranges::sort(positions);
  return positions;
}

std::string GeneratedWorkload::name_of(const Key& key) const {
  const std::optional<std::uint64_t> number = space_.number_of(key);
  if (!number) return fmt::format("key of hash {:016x}", key.hash);
  const auto name = names_.find(*number);
  return name != names_.end() ? name->second : fmt::format("key {}", *number);
}

Bytes GeneratedWorkload::mean_value_size() const {
  // A heavy-tailed Pareto distribution has no finite mean, but the store needs a finite size
  // estimate.
  const double mean = std::min(config_.value_size.bytes().mean(), 1e15);
  return Bytes{std::max<std::int64_t>(1, static_cast<std::int64_t>(mean + 0.5))};
}

namespace {

void apply_ycsb_preset(GeneratedConfig& config, KeyDistribution keys, MixConfig mix) {
  config.keys.distribution = keys;
  config.keys.new_keys = NewKeys::anywhere;  // CoreWorkload's `insertorder` is "hashed"
  config.mix = std::move(mix);
  config.value_size = Sizes{Distribution::constant(1000)};
  if (config.mix.contains("put") || config.mix.contains("read_modify_write"))
    config.update_share = 0.1;
}

constexpr auto kZipfian = KeyDistribution::ycsb_scrambled;

constexpr std::array<Preset, 6> kPresets{{
    {"ycsb_a", "YCSB A, update heavy: 50% get, 50% put, zipfian",
     [](GeneratedConfig& c) { apply_ycsb_preset(c, kZipfian, {{"get", 0.5}, {"put", 0.5}}); }},
    {"ycsb_b", "YCSB B, read mostly: 95% get, 5% put, zipfian",
     [](GeneratedConfig& c) { apply_ycsb_preset(c, kZipfian, {{"get", 0.95}, {"put", 0.05}}); }},
    {"ycsb_c", "YCSB C, read only: 100% get, zipfian",
     [](GeneratedConfig& c) { apply_ycsb_preset(c, kZipfian, {{"get", 1.0}}); }},
    {"ycsb_d", "YCSB D, read latest: 95% get, 5% insert, latest",
     [](GeneratedConfig& c) {
       apply_ycsb_preset(c, KeyDistribution::latest, {{"get", 0.95}, {"insert", 0.05}});
     }},
    {"ycsb_e", "YCSB E, short ranges: 95% scan of 1 to 100 records, 5% insert, zipfian",
     [](GeneratedConfig& c) {
       apply_ycsb_preset(c, kZipfian, {{"scan", 0.95}, {"insert", 0.05}});
       c.scan_length = ScanLength{};
     }},
    {"ycsb_f", "YCSB F: 50% get, 50% read-modify-write, zipfian",
     [](GeneratedConfig& c) {
       apply_ycsb_preset(c, kZipfian, {{"get", 0.5}, {"read_modify_write", 0.5}});
     }},
}};

}  // namespace

std::span<const Preset> ycsb_presets() { return kPresets; }

std::span<const Option> preset_options() {
  static const std::vector<Option> options = [] {
    std::vector<Option> all{{"none", "no preset: only the other settings apply"}};
    for (const Preset& p : kPresets) all.push_back({p.name, p.summary});
    return all;
  }();
  return options;
}

}  // namespace shardsim::workloads
