#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "sim/cluster/system_kind.h"
#include "sim/config/fields.h"
#include "sim/engine/distribution.h"
#include "sim/engine/units.h"

namespace shardsim {

/// The property of a point that decides where it is kept.
enum class PointsBy : std::uint8_t { device, window, device_and_window };

/// Where the places of a new window are created.
enum class NewWindows : std::uint8_t { hashed, fewest_partitions, least_data };

/// The `time_series` section of a config.
struct TimeSeriesConfig {
  std::size_t preset{0};  ///< 0: no preset; n: the n-th of points_presets()
  PointsBy partition_by{PointsBy::device};
  Duration window{std::chrono::hours{2}};
  bool staggered{};
  std::uint32_t salts{1};
  bool fixed_salts{};
  NewWindows new_windows{NewWindows::hashed};
  std::uint32_t first_write{1};
  Duration interval{std::chrono::seconds{15}};
  std::vector<std::string> roll_ups{};
  std::vector<Duration> rolled_up_to{};  ///< the durations that `roll_ups` names
  Duration resolution{std::chrono::hours{1}};
  Duration recent{std::chrono::minutes{5}};
  std::uint32_t dashboard_devices{100};
  Duration history{std::chrono::hours{24 * 30}};
  Duration across{std::chrono::hours{24 * 7}};
  Duration retention{std::chrono::hours{24 * 30}};
  double compression{10};
  bool blocks{true};
  Duration purge_every{std::chrono::hours{24}};
  double late_share{0};
  Durations late_by{Distribution::exponential(600e9)};
  Duration wait_for_late{0};
  bool refuse_late{};
  Duration merge_after{0};

  /// The size of a point in a message: a time and a value.
  static constexpr Bytes kPoint{16};
  /// The most places that one request may ask.
  static constexpr std::int64_t kMaxPartitionsPerQuery = 100'000;

  /// The part of the time `asked` for which points are still kept.
  Duration within_retention(Duration asked) const { return std::min(asked, retention); }
  bool by_window() const { return partition_by != PointsBy::device; }
  /// Whether a salt has the same place in every window.
  bool salt_precedes_time() const {
    return fixed_salts && salts > 1 && partition_by == PointsBy::window;
  }
  /// How many windows have points that are kept.
  std::int64_t windows_kept() const { return std::max<std::int64_t>(retention / window, 1); }
  /// Whether the points of a window are a block, which is sealed when the window is over, and
  /// dropped as a whole when it is too old.
  bool sealed() const { return by_window() || blocks; }
  /// The size on disk of what a device writes in `time`, at least one write of the size `write`.
  Bytes stored(Bytes write, Duration time) const;
  /// The size on disk of a device's block at one of its places.
  Bytes block(Bytes write) const;
  /// The resolution of the points that `history` and `across` read.
  Duration query_resolution() const;
  /// How many points a node reads and writes for each point that it rolls up. Each coarser roll-up
  /// is made of the next finer one.
  struct RollUp {
    double read{};
    double written{};
  };
  RollUp roll_up() const;
  /// How many points a device has in `time` with one point in each `every`; at least one.
  static std::uint32_t points(Duration time, Duration every) {
    return static_cast<std::uint32_t>(std::clamp<std::int64_t>(time / every, 1, 1'000'000'000));
  }
  void describe(Fields& f);
  /// Says which settings contradict each other or have no effect.
  void check(Objections& problems) const;
  /// Says which settings make the cost of stored points wrong in a run; see
  /// SystemFactory::warnings().
  std::vector<Problem> warnings(const Workload& workload, Duration duration, bool data_moves) const;
  /// Settings that may help against busy devices and the newest window.
  static std::vector<Remedy> remedies();

  // Compatibility aliases.
  static constexpr auto kMostPlaces = kMaxPartitionsPerQuery;
  bool places_stay() const { return salt_precedes_time(); }
  Duration read_every() const { return query_resolution(); }

 private:
  void describe_partitioning(Fields& f);
  void describe_queries(Fields& f);
  void describe_maintenance(Fields& f);
  void parse_roll_ups(Fields& f);
  void report_unused_settings(Objections& problems) const;
};

/// How a known time-series database arranges its points by default.
struct PointsPreset {
  Option system;
  void (*apply)(TimeSeriesConfig&);  ///< sets the defaults of the database
};
std::span<const PointsPreset> points_presets();

/// The words of the setting `preset`: "none", then the names of points_presets().
std::span<const Option> points_preset_options();

}  // namespace shardsim
