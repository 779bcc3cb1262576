#include "sim/tools/config/workload_shorthands.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "sim/cluster/derived_quantities.h"
#include "sim/config/nearest.h"
#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/config/text.h"
#include "sim/tools/config/expanding_point.h"
#include "sim/tools/config/load_forms.h"

namespace shardsim {

namespace {

constexpr Range<std::uint64_t> kShorthandCounts{1, 10'000'000'000};
constexpr Range<std::uint64_t> kShorthandCountsOrZero{0, kShorthandCounts.most};

struct ChattyDevices {
  double share{0.01};
  std::optional<std::uint32_t> count{};
  double times{100};

  void describe(Fields& f) {
    f.field("share", share, "Fraction of the devices that are chatty.", {0, 1});
    f.field("count", count, "Number of chatty devices, in place of ./share.");
    f.field("times", times, "How many times as often they write.", {1, 1e12});
  }
};

struct LargestKeyGroup {
  std::uint64_t count{1};
  double share{};
  std::string column{};

  void describe(Fields& f) {
    f.field("count", count, "Number of these keys.", kShorthandCountsOrZero);
    f.field("share", share, "Their total share of the requests; 0: all keys are equal.", {0, 1});
    f.field("column", column, "With \"system\": \"table\": the column whose values they are.");
  }
};

struct WorkloadQuantities {
  std::uint64_t key_count{};
  ChattyDevices chatty{};
  std::uint64_t celebrity{};
  LargestKeyGroup largest{};
  const JsonValue* rates{};
  double rate_factor{1};
  double load{0.5};  ///< see derived_load.h

  void describe(Fields& f) {
    const auto count = [this](Fields& own, const char* name) {
      own.field(name, key_count, fmt::format("Number of {}. Sets workload.keys.count.", name),
                kShorthandCounts);
    };
    f.object("time_series", "", [&](Fields& own) {
      own.field("devices", key_count,
                "Number of devices that each write once per ./interval. Sets workload.keys.count "
                "and the write rate, and uniform keys unless the config has a distribution.",
                kShorthandCounts);
      own.field("chatty", chatty,
                "Devices that write more often than the others. Sets workload.keys.distribution; "
                "with ./devices, their extra writes add to the rate.");
    });
    f.object("feed", "", [&](Fields& own) {
      count(own, "users");
      own.object("followers", "", [&](Fields& followers) {
        followers.field("celebrity", celebrity,
                        "Followers of the most followed user. Sets ./most, and beside ./mean the "
                        "exponent that gives both.",
                        kShorthandCounts);
      });
    });
    f.object("video", "", [&](Fields& own) { count(own, "videos"); });
    f.object("analytics", "", [&](Fields& own) { count(own, "clients"); });
    f.object("orders", "", [&](Fields& own) { count(own, "customers"); });
    f.object("workload", "", [&](Fields& own) {
      own.json("rates", rates,
               {"rates by operation",
                R"({"type": "object", "additionalProperties": {"type": ["string", "number"]}})"},
               "The rate of each operation, such as {\"get\": \"90k/s\", \"put\": \"3k/s\"}; the "
               "others get no requests. Sets arrivals.rate and mix.");
      own.field("rate_factor", rate_factor,
                "Multiplies arrivals.rate, whichever setting gives it: 2 in a challenge is twice "
                "the config's load.",
                {0, 1e6, true});
      own.field(
          "load", load,
          "The mean CPU utilization, such as \"50%\". Sets arrivals.rate, one for all points: that "
          "at which the most efficient design of the smallest cluster has this utilization.",
          {0, 10, true});
      own.field("largest", largest,
                "The largest customers, clients or other keys, which divide a share of the "
                "requests equally, as all others divide the rest. Sets keys.distribution.");
    });
  }
};

JsonValue exact_json_number(double value) { return JsonValue::of_number(fmt::format("{}", value)); }

class WorkloadExpander {
 public:
  WorkloadExpander(ExpandingPoint& point, const WorkloadQuantities& quantities)
      : point_(point), quantities_(quantities) {}

  void expand() {
    expand_key_count();
    if (has(kChattySetting) && !point_.displace(kChattySetting, kLargestKeysSetting))
      point_.remove(kChattySetting);
    if (has(kChattySetting)) expand_chatty_devices();
    if (has(kLargestKeysSetting)) expand_largest_keys();
    if (has(kDevicesSetting) && !has(kDistributionTarget))
      point_.assign(kDevicesSetting, kDistributionTarget, JsonValue::of_string("uniform"));
    const bool has_equal_devices = has(kIntervalSetting) && has_default_distribution_of_devices();
    if (has_equal_devices)
      point_.assign(kIntervalSetting, kDistributionTarget, JsonValue::of_string("uniform"));
    if (has(kOperationRatesSetting)) {
      expand_operation_rates();
    } else if (has(kDevicesSetting)) {
      expand_device_rate_by_mix();
    }
    if (has_equal_devices && !has(kKeyCountTarget)) derive_device_count();
    if (has(kRateFactorSetting)) multiply_rate(kRateFactorSetting, quantities_.rate_factor);
    expand_followers();
  }

 private:
  using RateByOperation = std::map<std::string, double>;  ///< in requests/s

  bool has(std::string_view setting) const { return point_.find(setting) != nullptr; }
  double number(std::string_view setting) const {
    return parse_real(point_.resolved(setting)).value.value_or(0);
  }

  JsonValue stated_or_default(std::string_view setting) const {
    return has(setting) ? *point_.find(setting) : point_.resolved(setting);
  }

  bool has_default_distribution_of_devices() const {
    return point_.resolved("/system").text == "time_series" && !has(kDistributionTarget) &&
           !has("/workload/trace") && !has("/workload/preset") && !has("/workload/profile");
  }

  /// As many devices as send the writes at their interval, so that each stores what it states.
  void derive_device_count() {
    const JsonValue mix = stated_or_default(kMixTarget);
    RateByOperation shares;
    for (const auto& [name, share] : mix.members) shares[name] = share.number();
    const double writes =
        parse_rate(stated_or_default(kRateTarget)).value.value_or(Rate{}).per_second *
        shares["write"] / total_of(shares);
    const double devices = std::round(writes / write_rate_of(1));
    if (!(devices >= 1 && devices <= static_cast<double>(kShorthandCounts.most))) return;
    point_.assign(kIntervalSetting, kKeyCountTarget, exact_json_number(devices));
    if (!has(kArrivals)) point_.assign(kIntervalSetting, kRateTarget, point_.resolved(kRateTarget));
  }

  /// Such devices add their writes to any rate that the user has set.
  bool has_chatty_challenge() const {
    return extra_writers_ > 0 && point_.origin(kChattySetting).source == ValueSource::challenge;
  }

  /// Expands a shorthand that has no other effect.
  bool expand_or_drop(std::string_view shorthand, std::string_view target, const JsonValue& value) {
    const bool is_expanded = point_.expand(shorthand, target, value);
    if (!is_expanded) point_.remove(shorthand);
    return is_expanded;
  }

  void expand_key_count() {
    const JsonValue count = exact_json_number(static_cast<double>(quantities_.key_count));
    for (const std::string_view shorthand : kKeyCountShorthands) {
      if (!has(shorthand)) continue;
      // A key count that overrides the devices counts devices too, so the write rate follows it.
      if (!point_.expand(shorthand, kKeyCountTarget, count) && shorthand != kDevicesSetting)
        point_.remove(shorthand);
    }
    std::optional<std::uint64_t> known;
    try {
      known = has(kKeyCountTarget) ? parse_count(*point_.find(kKeyCountTarget)).value
                                   : point_.scenario().system_part<InputFiles>().listed_key_count();
    } catch (const UsageError&) {  // an unreadable file, which the run reports
    }
    const bool is_valid =
        known && *known > 0 &&
        (*known <= kShorthandCounts.most || point_.resolved("/system").text != "feed");
    keys_ = is_valid ? static_cast<double>(*known) : std::max(number(kKeyCountTarget), 1.0);
  }

  /// The key distribution in which `count` keys have `share` of the requests.
  JsonValue hotspot_of(double count, double share) const {
    if (count == 0 || share <= count / keys_) return JsonValue::of_string("uniform");
    JsonValue value = JsonValue::of_object();
    set_value(value, "/hotspot/hot_keys", exact_json_number(count / keys_));
    set_value(value, "/hotspot/hot_requests", exact_json_number(share));
    return value;
  }

  void expand_chatty_devices() {
    constexpr const char* kCount = "/time_series/chatty/count";
    constexpr const char* kShare = "/time_series/chatty/share";
    const ChattyDevices& chatty = quantities_.chatty;
    const bool is_counted = chatty.count && point_.displace(kCount, kShare);
    const double count = is_counted ? *chatty.count : std::round(chatty.share * keys_);
    if (count > keys_) {
      return point_.add_error(kCount, fmt::format("there are only {} devices", keys_),
                              "at most as many");
    }
    if (!is_counted && count == 0 && chatty.share > 0) {
      return point_.add_error(kShare,
                              fmt::format("{} of {} devices is less than one", chatty.share, keys_),
                              "give a \"count\" instead");
    }
    const double extra = count * (chatty.times - 1);
    if (expand_or_drop(kChattySetting, kDistributionTarget,
                       hotspot_of(count, (count + extra) / (keys_ + extra))))
      extra_writers_ = extra;
  }

  /// Reports an error unless the largest keys can have their share among `all`.
  bool check_largest_keys(double all) {
    const auto count = static_cast<double>(quantities_.largest.count);
    const double share = quantities_.largest.share;
    if (!has("/workload/largest/share")) {
      point_.add_error(kLargestKeysSetting, "has no \"share\"",
                       R"(such as {"count": 5, "share": 0.4})");
    } else if (count >= all) {
      point_.add_error("/workload/largest/count", fmt::format("there are only {} keys", all),
                       fmt::format("at most {}", all - 1));
    } else if (share > 0 && share < count / all) {
      point_.add_error(
          "/workload/largest/share",
          fmt::format("the {} largest of {} keys would be smaller than the others", count, all),
          fmt::format("at least {}, or 0 for equal keys", count / all));
    } else {
      return true;
    }
    return false;
  }

  void expand_largest_keys() {
    const LargestKeyGroup& largest = quantities_.largest;
    if (point_.resolved("/system").text == "table" || !largest.column.empty())
      return expand_largest_values_of_column();
    if (!check_largest_keys(keys_)) return;
    expand_or_drop(kLargestKeysSetting, kDistributionTarget,
                   hotspot_of(static_cast<double>(largest.count), largest.share));
  }

  void expand_largest_values_of_column() {
    constexpr std::uint64_t kMaxListed = 1000;
    const LargestKeyGroup& largest = quantities_.largest;
    const std::string column = "/table/columns/" + escape_pointer_segment(largest.column);
    if (!has(column + "/distinct") || number(column + "/distinct") == 0) {
      return point_.add_error("/workload/largest/column",
                              "must name one of /table/columns that sets \"distinct\"");
    }
    if (!check_largest_keys(number(column + "/distinct"))) return;
    if (largest.count > kMaxListed) {
      return point_.add_error("/workload/largest/count", "is too many values of a column",
                              fmt::format("at most {}", kMaxListed));
    }
    JsonValue value = JsonValue::of_string("uniform");
    if (largest.count > 0 && largest.share > 0) {
      JsonValue each = JsonValue::of_object();
      set_value(each, "/share",
                exact_json_number(largest.share / static_cast<double>(largest.count)));
      JsonValue list{.kind = JsonValue::Kind::array};
      list.elements.assign(largest.count, each);
      value = JsonValue::of_object();
      set_value(value, "/measured/hottest", list);
      set_value(value, "/measured/exponent", exact_json_number(0));
    }
    expand_or_drop(kLargestKeysSetting, column + "/distribution", value);
  }

  /// The write requests per second of this many devices.
  double write_rate_of(double devices) const {
    return devices / seconds(*parse_duration(point_.resolved(kIntervalSetting)).value) /
           number(kWriteDevicesSetting);
  }

  static double total_of(const RateByOperation& rates) {
    double total = 0;
    for (const auto& [name, rate] : rates) total += rate;
    return total;
  }

  static JsonValue mix_of(const RateByOperation& rates) {
    JsonValue mix = JsonValue::of_object();
    const double total = total_of(rates);
    for (const auto& [name, rate] : rates)
      mix.members.emplace_back(name, exact_json_number(rate / total));
    return mix;
  }

  static constexpr const char* kArrivals = "/workload/arrivals";
  static constexpr const char* kProcess = "/workload/arrivals/process";

  void write_long_form_of_arrivals() {
    const JsonValue process = point_.resolved(kProcess);
    if (!has(kArrivals) || point_.find(kArrivals)->text != process.text) return;
    point_.assign(kArrivals, kArrivals, JsonValue::of_object());
    point_.assign(kArrivals, kProcess, process);
  }

  /// Whether the devices' interval takes precedence over a rate that has replaced their load.
  /// A challenge's interval has scaled that rate instead; see scale_rate_with_devices().
  bool has_interval_over(std::string_view rate) const {
    return has(kDevicesSetting) && has(kIntervalSetting) && has(rate) &&
           point_.origin(kIntervalSetting) >= point_.origin(rate) &&
           (point_.origin(kIntervalSetting).source != ValueSource::challenge ||
            point_.origin(rate).source == ValueSource::challenge);
  }

  bool expand_total_rate(std::string_view shorthand, const RateByOperation& rates) {
    if (point_.resolved(kProcess).text == "closed_loop" && !point_.displace(shorthand, kArrivals))
      return false;
    write_long_form_of_arrivals();
    const double total = total_of(rates);
    if (point_.expand(shorthand, kRateTarget, exact_json_number(total))) return true;
    if (has_interval_over(kRateTarget))
      point_.record_loss(kIntervalSetting, kRateTarget, kRateTarget);
    if (!has(kDevicesSetting) || !has_chatty_challenge()) return false;
    multiply_rate(kChattySetting, total / (total - write_rate_of(extra_writers_)));
    return true;
  }

  void multiply_rate(std::string_view shorthand, double factor) {
    const JsonValue rate = stated_or_default(kRateTarget);
    const bool is_closed = has(kArrivals) && point_.resolved(kRateTarget).is_null();
    const RateSteps steps = parse_rate_steps(rate).value.value_or(RateSteps{});
    if (is_closed || has("/workload/trace") || !steps.file.empty()) {
      return point_.add_error(shorthand,
                              "a closed loop, a trace or a file of rates has no rate to multiply",
                              "change its clients, speed or rates instead");
    }
    write_long_form_of_arrivals();
    point_.assign(shorthand, kRateTarget, scaled_rate_value(rate, factor));
  }

  /// The mix gives the queries per regular write. The extra writes of chatty devices add none.
  void expand_device_rate_by_mix() {
    RateByOperation rates;
    const JsonValue mix = point_.resolved(kMixTarget);
    for (const auto& [name, share] : mix.members) rates[name] = share.number();
    const double write_share = rates["write"];
    if (write_share == 0) {
      if (!point_.displace(kDevicesSetting, kRateTarget)) return;
      return point_.add_error(kDevicesSetting, "the mix has no writes (/workload/mix)",
                              "give \"write\" a share, or the queries in /workload/rates");
    }
    for (auto& [name, rate] : rates) rate = write_rate_of(keys_) * (rate / write_share);
    rates["write"] += write_rate_of(extra_writers_);
    if (expand_total_rate(kDevicesSetting, rates) && extra_writers_ > 0)
      point_.assign(kChattySetting, kMixTarget, mix_of(rates));
  }

  std::optional<RateByOperation> read_operation_rates() {
    std::vector<std::string_view> names;
    for (const Operation& o : point_.scenario().operations()) names.push_back(o.name);
    if (!quantities_.rates->is_object()) {
      point_.add_error(kOperationRatesSetting,
                       compact_json_text(*quantities_.rates) + " is not a rate for each operation",
                       "/workload/arrivals/rate takes their total");
      return {};
    }
    RateByOperation rates;
    for (const auto& [name, value] : quantities_.rates->members) {
      const std::string at =
          fmt::format("{}/{}", kOperationRatesSetting, escape_pointer_segment(name));
      const Parsed<Rate> rate = parse_rate(value);
      if (!std::ranges::contains(names, name)) {
        point_.add_error(
            at, "the system has no such operation",
            fmt::format("one of {}{}", fmt::join(names, ", "), did_you_mean(name, names)));
      } else if (!rate.value) {
        point_.add_error(at, rate.wrong.what, rate.wrong.instead);
      } else if (!(rate.value->per_second >= 0 && rate.value->per_second <= 1e12)) {
        point_.add_error(at, compact_json_text(value) + " is out of range", "from 0 to 1e12/s");
      } else {
        rates[name] = rate.value->per_second;
      }
    }
    if (rates.size() < quantities_.rates->members.size()) return {};
    return rates;
  }

  void expand_operation_rates() {
    std::optional<RateByOperation> rates = read_operation_rates();
    if (!rates) return;
    const bool sets_mix = point_.displace(kOperationRatesSetting, kMixTarget);
    const char* shorthand = kOperationRatesSetting;
    if (has(kDevicesSetting)) {
      if (!sets_mix) return expand_device_rate_by_mix();
      constexpr const char* kWrites = "/workload/rates/write";
      if (point_.displace(kDevicesSetting, kWrites))
        (*rates)["write"] = write_rate_of(keys_ + extra_writers_);
      else if (has_chatty_challenge())
        (*rates)["write"] += write_rate_of(extra_writers_);
      if (has_interval_over(kWrites)) point_.record_loss(kIntervalSetting, kWrites, kWrites);
      if (point_.origin(kDevicesSetting) > point_.origin(shorthand)) shorthand = kDevicesSetting;
    }
    if (total_of(*rates) == 0)
      return point_.add_error(kOperationRatesSetting, "no operation has a rate above 0");
    if (sets_mix) point_.assign(kOperationRatesSetting, kMixTarget, mix_of(*rates));
    expand_total_rate(shorthand, *rates);
  }

  static constexpr double kMinExponent = 1.5;
  static constexpr double kMaxExponent = 10;

  double mean_followers(double top_share, double exponent) const {
    return *point_.scenario().system_part<DerivedQuantities>().mean_followers(
        static_cast<std::uint64_t>(keys_), top_share, exponent);
  }

  /// Sets the lowest exponent, to four decimals, that gives at least the mean.
  void solve_follower_exponent(double top_share, double mean) {
    constexpr double kSteps = 10'000;
    const double lowest = mean_followers(top_share, kMinExponent);
    const double highest = mean_followers(top_share, kMaxExponent);
    if (mean < lowest || mean > highest) {
      return point_.add_error(
          kMeanFollowersSetting,
          fmt::format("no power law has this mean if the top one of {} users has {} followers",
                      readable_count(keys_), readable_count(top_share * keys_)),
          fmt::format("between {} and {}", plain_number(lowest, 4), plain_number(highest, 4)));
    }
    double low = kMinExponent * kSteps;
    double high = kMaxExponent * kSteps;
    while (high - low > 1) {
      const double middle = std::floor((low + high) / 2);
      (mean_followers(top_share, middle / kSteps) < mean ? low : high) = middle;
    }
    point_.assign(kMeanFollowersSetting, kFollowerExponentTarget, exact_json_number(high / kSteps));
    // A mean would override the top user's followers.
    if (has(kTopFollowersTarget)) point_.consume(kMeanFollowersSetting);
  }

  /// Of the mean, the celebrity and the exponent, any two give the third. Drops the one with the
  /// lowest precedence.
  void drop_surplus_follower_setting() {
    std::array settings{kFollowerExponentTarget, kMeanFollowersSetting, kCelebritySetting};
    std::ranges::stable_sort(settings, {}, [&](const char* s) { return point_.origin(s); });
    if (point_.origin(settings.front()) == point_.origin(settings.back())) {
      point_.add_error(kFollowerExponentTarget, "follows from the mean and the celebrity",
                       "keep only two of the three");
    }
    point_.record_loss(settings.front(), settings.back());
    point_.remove(settings.front());
  }

  void expand_followers() {
    // With a graph file, the reader warns that the followers have no effect.
    if (!point_.scenario().system_part<DerivedQuantities>().mean_followers(1, 1, kMaxExponent))
      return;
    if (has("/workload/trace")) {
      if (!has(kCelebritySetting)) return;
      return point_.add_error(kCelebritySetting, "a trace has its own users (/workload/trace)",
                              "give their share in /feed/followers/most");
    }
    const double mean = number(kMeanFollowersSetting);
    if (mean > 0 && has(kCelebritySetting) && has(kFollowerExponentTarget))
      drop_surplus_follower_setting();
    double top_share = number(kTopFollowersTarget);
    if (has(kCelebritySetting) && point_.displace(kCelebritySetting, kTopFollowersTarget)) {
      top_share = static_cast<double>(quantities_.celebrity) / keys_;
      if (top_share > 1) {
        return point_.add_error(kCelebritySetting,
                                fmt::format("there are only {} users (/feed/users)", keys_),
                                "at most as many");
      }
      point_.assign(kCelebritySetting, kTopFollowersTarget, exact_json_number(top_share));
    }
    if (mean == 0 || !has(kMeanFollowersSetting) || has(kFollowerExponentTarget)) return;
    const bool fits_given_share = has(kTopFollowersTarget) &&
                                  mean >= mean_followers(top_share, kMinExponent) &&
                                  mean <= mean_followers(top_share, kMaxExponent);
    // Without a top user, the default exponent stays if the system accepts the mean with it.
    if (!has(kCelebritySetting) && !fits_given_share &&
        mean_followers(1, number(kFollowerExponentTarget)) >= 0.99 * mean)
      return;
    if (!has(kTopFollowersTarget) && mean_followers(top_share, kMaxExponent) < mean) top_share = 1;
    solve_follower_exponent(top_share, mean);
  }

  ExpandingPoint& point_;
  const WorkloadQuantities& quantities_;
  double keys_{1};
  double extra_writers_{};  ///< the regular devices that would send the chatty ones' extra writes
};

}  // namespace

void declare_workload_shorthands(Fields& settings) {
  WorkloadQuantities blank;
  settings.add(blank);
}

void expand_workload_shorthands(ExpandingPoint& point, const JsonValue& shorthands) {
  if (point.scenario().study() != nullptr) return;
  WorkloadQuantities quantities;
  const ReadReport report =
      read_fields(shorthands, point.file(), [&](Fields& f) { f.add(quantities); });
  point.add_errors(report.errors);
  if (report.errors.empty()) WorkloadExpander{point, quantities}.expand();
}

}  // namespace shardsim
