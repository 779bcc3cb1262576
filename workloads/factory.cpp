#include "workloads/factory.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/cluster/declared_time_scales.h"
#include "sim/config/json_value.h"
#include "sim/config/readable.h"
#include "sim/config/reader.h"
#include "sim/engine/error.h"
#include "sim/records/input_file.h"
#include "workloads/generated.h"
#include "workloads/peak_rate.h"
#include "workloads/profiles.h"
#include "workloads/rate_profile.h"
#include "workloads/trace.h"
#include "workloads/write_batches.h"

namespace shardsim {

namespace workloads {

namespace {

class BuiltInWorkloadFactory final : public WorkloadFactory, public DeclaredTimeScales {
 public:
  void set_key_exponent(double exponent) override {
    key_exponent_ = exponent;
    config_.keys.exponent = exponent;
  }
  void describe(Fields& settings, std::span<const Operation> operations) override;
  bool may_have(std::string_view operation_name) const override {
    return has_trace_operations() || mix_includes(operation_name);
  }
  void set_base_folder(const std::string& folder) override { base_folder_ = folder; }
  std::unique_ptr<Workload> build(const WorkloadInput& input) const override;
  std::string content_hash() const override {
    if (has_trace_) return hash_of_file(trace_file_path(), trace_.file);
    const std::string& steps = config_.arrivals.steps.file;
    return steps.empty() ? steps : hash_of_file(resolve_data_file_path(base_folder_, steps), steps);
  }
  Rate configured_rate(Duration run_duration) const override {
    const bool is_in_file = has_trace_ || !config_.arrivals.steps.file.empty();
    if (is_in_file) return Rate{0};
    const Rate stated =
        mean_rate(is_at_peak_ ? held_at_peak(config_.arrivals) : config_.arrivals, run_duration);
    return Rate{stated.per_second * requests_per_arrival_};
  }
  double requests_per_arrival() const override { return requests_per_arrival_; }
  void add_time_scales(TimeScales& scales) const override;

 private:
  void describe_extra_requests(Fields& settings, std::span<const Operation> operations);
  void describe_peak(Fields& settings);
  /// Throws UsageError if a file of rates is malformed or unreadable.
  ArrivalsConfig arrivals_with_steps_of_file() const;
  void init_default_mix(std::span<const Operation> operations);
  void describe_key_settings(Fields& settings, std::span<const Operation> operations);
  void report_supplied_settings(Fields& settings) const;
  void check_workload_source_conflicts(Fields& settings) const;
  void check_operation_mix(Fields& settings, std::span<const Operation> operations) const;
  void report_unused_settings(Fields& settings, std::span<const Operation> operations) const;
  void describe_history(Fields& settings, std::span<const Operation> operations);
  bool mix_includes(std::string_view operation) const;
  bool mix_includes(std::optional<OperationId> operation,
                    std::span<const Operation> operations) const {
    return operation && mix_includes(operations[operation->index()].name);
  }
  bool has_trace_operations() const {
    return has_trace_ && (!trace_.has_columns || !trace_.columns.operation.empty());
  }
  bool has_trace_value_sizes() const {
    return has_trace_ && (!trace_.has_columns || !trace_.columns.value_size.empty());
  }
  const Profile* selected_workload_profile() const {
    return profile_ == 0 ? nullptr : &profiles()[profile_ - 1];
  }
  std::string trace_file_path() const { return resolve_data_file_path(base_folder_, trace_.file); }

  std::size_t preset_{};
  std::size_t profile_{};
  bool initialized_{};
  GeneratedConfig config_{};
  double requests_per_arrival_{1};
  bool is_at_peak_{};
  bool has_trace_{};
  TraceConfig trace_{};
  std::string base_folder_{};
  std::optional<double> key_exponent_;
  JsonValue normal_section_;
};

void BuiltInWorkloadFactory::init_default_mix(std::span<const Operation> operations) {
  if (initialized_) return;
  initialized_ = true;
  config_.mix = default_mix(operations);
}

// The preset and the profile are read first, because they set the defaults of the later fields. On
// a second visit, as by the writer of resolved configs, both are unchanged and are not applied
// again.
void BuiltInWorkloadFactory::describe(Fields& settings, std::span<const Operation> operations) {
  init_default_mix(operations);
  const std::size_t preset_before = preset_;
  const std::size_t profile_before = profile_;
  settings.choice(
      "preset", preset_, preset_options(),
      "One of YCSB's core workloads; other settings of this section override its values.");
  settings.choice(
      "profile", profile_, profile_options(),
      "Published statistics of a production system. Other settings of this section override "
      "them and supply unpublished values; the key count is always required.");
  if (preset_ != preset_before && preset_ != 0) ycsb_presets()[preset_ - 1].apply(config_);
  if (profile_ != profile_before && profile_ != 0)
    apply_profile(*selected_workload_profile(), config_);

  settings.optional_object("trace", has_trace_, "Requests replayed from a file.",
                           [this](Fields& inner) {
                             inner.add(trace_);
                             if (has_trace_ && trace_.file.empty()) {
                               inner.objection("file", "give the path of the trace file");
                             }
                           });
  describe_arrivals(config_.arrivals, "arrivals", settings);
  settings.only_where(is_at_peak_ || settings.sets("at_peak"), "challenge",
                      [this](Fields& here) { describe_peak(here); });
  const std::vector<Option> names{operations.begin(), operations.end()};
  settings.shares(
      "mix", config_.mix, names,
      "Relative frequency of each operation. Each system has a default mix, which `explain` "
      "shows.");
  settings.object("keys", "Number of keys and their popularity distribution.",
                  [this, operations](Fields& inner) { describe_key_settings(inner, operations); });
  settings.field("value_size", config_.value_size, "Size of the values written and read.");
  settings.field(
      "update_share", config_.update_share,
      "Fraction of a value that an update of an existing record writes; 0.1 models one field "
      "of ten.",
      {1e-6, 1});
  describe_scan_length(config_.scan_length, "scan_length", settings);
  settings.field(
      "multi_keys", config_.multi_keys,
      "Number of keys per multi_get or multi_put, drawn independently. With a trace, the first "
      "key comes from the trace and the others are uniform.",
      {1, 1000});
  settings.only_where(!config_.extra.empty() || settings.sets("extra"), "challenge",
                      [&](Fields& here) { describe_extra_requests(here, operations); });
  settings.object(
      "history",
      "The records that have accumulated before the run: points, tweets, events or orders.",
      [&](Fields& inner) { describe_history(inner, operations); });
  if (has_trace_) {
    settings.supplies("trace", "/workload/history");
    settings.without_effect("history", "a trace has no requests before its first (./trace)");
  }

  requests_per_arrival_ = workloads::requests_per_arrival(config_.mix, operations);
  if (has_trace_ &&
      std::ranges::any_of(operations, [](const auto& o) { return o.records_per_request > 1; })) {
    settings.objection("trace",
                       "each row of a trace is one request, so it can't be batched; remove the "
                       "system's \"write_batch\"");
  }

  report_supplied_settings(settings);
  check_workload_source_conflicts(settings);
  check_operation_mix(settings, operations);
  report_unused_settings(settings, operations);
}

void BuiltInWorkloadFactory::describe_peak(Fields& settings) {
  settings.field(
      "at_peak", is_at_peak_,
      "Holds a daily cycle, bursts or steps at their highest rate; the stored data stays the "
      "same. Unless it is set, challenges and searches turn it on.");
  const ArrivalsConfig& arrivals = config_.arrivals;
  if (!settings.challenge_start() && arrivals.process != ArrivalProcess::diurnal &&
      arrivals.process != ArrivalProcess::on_off && !arrivals.steps.has_schedule())
    settings.without_effect("at_peak", "the rate has no cycle, bursts or steps (./arrivals)");
}

ArrivalsConfig BuiltInWorkloadFactory::arrivals_with_steps_of_file() const {
  ArrivalsConfig arrivals = config_.arrivals;
  const std::string& file = arrivals.steps.file;
  try {
    if (!file.empty())
      arrivals.steps.steps = read_rate_steps(resolve_data_file_path(base_folder_, file), file);
  } catch (const std::runtime_error& e) {
    throw UsageError("/workload/arrivals/rate", e.what());
  }
  return arrivals;
}

void BuiltInWorkloadFactory::add_time_scales(TimeScales& scales) const {
  if (has_trace_) return;
  for (std::size_t i = 0; i < config_.keys.flash.size(); ++i) {
    const FlashConfig& flash = config_.keys.flash[i];
    if (flash.share > 0)
      scales.changes.push_back({.setting = fmt::format("/workload/keys/flash/{}/at", i),
                                .at = flash.at,
                                .lasts = flash.lasting,
                                .name = fmt::format("hot key with {:.3g}%", 100 * flash.share)});
  }
  for (std::size_t i = 0; i < config_.extra.size(); ++i) {
    const ExtraConfig& extra = config_.extra[i];
    if (!extra.at && !extra.lasting) continue;
    scales.changes.push_back({.setting = fmt::format("/workload/extra/{}/at", i),
                              .at = extra.from,
                              .lasts = extra.lasting,
                              .name = fmt::format("extra {} requests", extra.operation)});
  }
  scales.drifts = effective_popularity_drift(config_.keys) > 0;
  try {
    scales.rate = varying_rate_of(arrivals_with_steps_of_file());
  } catch (const UsageError&) {  // build() reports it
    return;
  }
  if (scales.rate) scales.rate->is_held_at_peak = is_at_peak_;
}

void BuiltInWorkloadFactory::describe_history(Fields& settings,
                                              std::span<const Operation> operations) {
  GeneratedConfig::History& history = config_.history;
  settings.field("size", history.size,
                 "Their size without replicas and indexes; /workload/data_size sets it. 0: it "
                 "follows from the system's retention.");
  const JsonValue* normal = normal_section_.is_null() ? nullptr : &normal_section_;
  settings.only_where(normal != nullptr || settings.sets("normal"), "challenge", [&](Fields& here) {
    here.json("normal", normal, {"a workload", R"({"type": "object"})"},
              "The workload that has accumulated them. A challenge that changes the load sets it "
              "to the config's.");
  });
  if (normal == nullptr || normal == &normal_section_) return;
  normal_section_ = *normal;
  BuiltInWorkloadFactory own;
  own.set_base_folder(base_folder_);
  if (key_exponent_) own.set_key_exponent(*key_exponent_);
  for (const Problem& error :
       read_fields(normal_section_, "", [&](Fields& f) { own.describe(f, operations); }).errors)
    settings.objection("normal", error.what);
  // Only build() reads a file of rates.
  if (own.config_.arrivals.steps.file.empty())
    history.normal = std::make_shared<GeneratedConfig>(own.config_);
}

void BuiltInWorkloadFactory::describe_extra_requests(Fields& settings,
                                                     std::span<const Operation> operations) {
  std::vector<ExtraConfig>& extra = config_.extra;
  settings.list(
      "extra", extra.size(),
      "Requests on top of the rate and the mix, in a challenge or from a stated time.",
      [&](std::size_t n) { extra.resize(n); },
      [&](std::size_t i, Fields& inner) {
        ExtraConfig blank;
        (i < extra.size() ? extra[i] : blank).describe(inner, operations);
      });
  if (extra.empty()) return;
  if (!settings.challenge_start() &&
      !std::ranges::all_of(extra, [](const ExtraConfig& e) { return e.at.has_value(); })) {
    settings.objection(
        "extra",
        R"(extra requests begin with a challenge; move them into /challenges, or give each its "at")");
  } else if (has_trace_ || config_.arrivals.process == ArrivalProcess::closed_loop) {
    settings.objection("extra", "a trace or a closed loop takes no extra requests; remove them");
  }
}

void BuiltInWorkloadFactory::describe_key_settings(Fields& settings,
                                                   std::span<const Operation> operations) {
  settings.add(config_.keys);
  if (has_trace_) return;
  // Locality also determines the position of inserted keys, whatever the key distribution.
  const bool inserts = mix_includes(find_insert_operation(operations), operations);
  if (config_.keys.distribution == KeyDistribution::uniform && !inserts) {
    settings.without_effect("locality", "all keys are equally popular");
  } else if (config_.keys.distribution == KeyDistribution::ycsb_scrambled && !inserts) {
    settings.without_effect("locality", "ycsb_scrambled already scatters its keys");
  }
}

bool BuiltInWorkloadFactory::mix_includes(std::string_view operation) const {
  const auto found = config_.mix.find(operation);
  return (found != config_.mix.end() && found->second > 0) ||
         std::ranges::contains(config_.extra, operation, &ExtraConfig::operation);
}

void BuiltInWorkloadFactory::report_supplied_settings(Fields& settings) const {
  const Profile profile = profile_ != 0 ? *selected_workload_profile() : Profile{};
  const auto report = [&](const char* setting, bool by_preset, bool by_profile, bool by_trace) {
    if (by_preset && preset_ != 0) settings.supplies("preset", setting);
    if (by_profile) settings.supplies("profile", setting);
    if (by_trace) settings.supplies("trace", setting);
  };
  report("/workload/arrivals/rate", false, profile.rate_per_s.has_value(), has_trace_);
  report("/workload/mix", true, profile.get_percent.has_value(), has_trace_operations());
  report("/workload/keys/count", false, false, has_trace_);
  report("/workload/keys/distribution", true, profile.zipf_exponent.has_value(), has_trace_);
  report("/workload/value_size", true, profile.value_bytes.has_value(), has_trace_value_sizes());
}

void BuiltInWorkloadFactory::check_workload_source_conflicts(Fields& settings) const {
  const auto report_conflict = [&settings](std::string_view field, std::string_view other) {
    settings.objection(
        field, fmt::format("conflicts with the {} (./{}); use only one of them", other, other));
  };
  if (preset_ != 0 && profile_ != 0) report_conflict("preset", "profile");
  if (preset_ != 0 && has_trace_) report_conflict("preset", "trace");
  if (profile_ != 0 && has_trace_) report_conflict("profile", "trace");
  if (has_trace_ || profile_ == 0) return;
  for (const MissingValue& m : missing_profile_values(*selected_workload_profile(), config_)) {
    settings.objection(m.key, m.text);
  }
}

void BuiltInWorkloadFactory::check_operation_mix(Fields& settings,
                                                 std::span<const Operation> operations) const {
  if (has_trace_operations()) return;
  // An empty mix means that the profile has no published mix, which
  // check_workload_source_conflicts() reports.
  if (profile_ != 0 && config_.mix.empty()) return;
  if (const std::optional<std::string> error = validate_operation_mix(config_.mix, operations)) {
    settings.objection(preset_ != 0 ? "preset" : profile_ != 0 ? "profile" : "mix", *error);
  }
}

void BuiltInWorkloadFactory::report_unused_settings(Fields& settings,
                                                    std::span<const Operation> operations) const {
  if (has_trace_) {
    settings.without_effect("arrivals", "the trace has its own arrival times (./trace)");
    settings.without_effect("keys", "the trace has its own keys (./trace)");
    if (has_trace_operations()) {
      settings.without_effect("mix", "the trace has its own operations (./trace)");
    }
    if (has_trace_value_sizes()) {
      settings.without_effect("value_size", "the trace has its own sizes (./trace)");
    }
  }
  if (has_trace_) {
    settings.without_effect("update_share", "trace writes always write the whole value (./trace)");
  } else if (std::ranges::none_of(operations, [this](const Operation& o) {
               return o.updates && mix_includes(o.name);
             })) {
    settings.without_effect("update_share",
                            "no operation of the mix updates a part of a record (./mix)");
  }
  if (!has_trace_operations() && !mix_includes(find_scan_operation(operations), operations)) {
    settings.without_effect("scan_length", "no operation of the mix is a scan (./mix)");
  }
  if (!has_trace_operations() && std::ranges::none_of(operations, [this](const Operation& o) {
        return o.several && mix_includes(o.name);
      })) {
    settings.without_effect("multi_keys",
                            "no operation of the mix is a multi-key operation (./mix)");
  }
}

std::unique_ptr<Workload> BuiltInWorkloadFactory::build(const WorkloadInput& input) const {
  if (has_trace_) {
    const ReplayConfig replay{.trace = trace_,
                              .mix = config_.mix,
                              .value_size = config_.value_size,
                              .scan_length = config_.scan_length,
                              .multi_keys = config_.multi_keys};
    return std::make_unique<TraceReplay>(replay, trace_file_path(), input);
  }
  if (profile_ != 0) {
    std::vector<Problem> problems;
    for (MissingValue& m : missing_profile_values(*selected_workload_profile(), config_)) {
      problems.push_back(
          {.setting = fmt::format("/workload/{}", m.key), .what = std::move(m.text)});
    }
    if (!problems.empty()) throw UsageError(problems);
  }
  GeneratedConfig config = config_;
  if (!initialized_) config.mix = default_mix(input.operations);  // no config was read
  // A share of 0 is the control of a sweep. Each flash crowd's key depends on its index.
  while (!config.keys.flash.empty() && config.keys.flash.back().share == 0)
    config.keys.flash.pop_back();
  config.arrivals = arrivals_with_steps_of_file();
  if (is_at_peak_ || (input.at_peak && varying_rate_of(config.arrivals))) {
    if (!config.history.normal) config.history.normal = std::make_shared<GeneratedConfig>(config);
    config.arrivals = held_at_peak(config.arrivals);
  }
  if (config.arrivals.process == ArrivalProcess::on_off) {
    // Every burst costs simulation time, even one too short to contain a request.
    constexpr double kMaxBursts = 1e8;
    const double cycle_ns =
        config.arrivals.on.nanoseconds().mean() + config.arrivals.off.nanoseconds().mean();
    if (static_cast<double>(input.duration.count()) > kMaxBursts * cycle_ns) {
      throw UsageError(
          "/workload/arrivals/on",
          fmt::format("the run would have {} bursts",
                      plain_number(static_cast<double>(input.duration.count()) / cycle_ns, 2)),
          fmt::format(
              "use longer bursts, at least {} together with /off",
              readable_us(static_cast<double>(input.duration.count()) / kMaxBursts * 1e-3)));
    }
  }
  return std::make_unique<GeneratedWorkload>(in_requests(config, input.operations), input);
}

}  // namespace

}  // namespace workloads

std::unique_ptr<WorkloadFactory> make_built_in_workload_factory() {
  return std::make_unique<workloads::BuiltInWorkloadFactory>();
}

}  // namespace shardsim
