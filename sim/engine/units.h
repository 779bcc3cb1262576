#pragma once

#include <chrono>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>

namespace shardsim {

/// The clock of virtual time. It has no `now()`: ask the Simulation for the time.
struct SimClock {
  using rep = std::int64_t;
  using period = std::nano;
  using duration = std::chrono::nanoseconds;
  using time_point = std::chrono::time_point<SimClock, duration>;
  static constexpr bool is_steady = true;
};

/// A duration of virtual time in nanoseconds; chrono literals such as `5ms` convert to it.
using Duration = SimClock::duration;

/// A moment of virtual time, counted from the start of the run.
using Time = SimClock::time_point;

inline constexpr Time kStart{};
inline constexpr Time kNever = Time::max();

using namespace std::chrono_literals;

/// Seconds as a real number, for statistics and printing only.
constexpr double seconds(Duration d) { return static_cast<double>(d.count()) * 1e-9; }
constexpr double microseconds(Duration d) { return static_cast<double>(d.count()) * 1e-3; }

/// A strongly typed identifier: `Id<struct NodeTag>`.
template <class Tag, class Rep = std::uint32_t>
struct Id {
  Rep value{};
  constexpr Id() = default;
  constexpr explicit Id(Rep v) : value(v) {}
  constexpr auto operator<=>(const Id&) const = default;
  /// The index into an array that has one entry for each id.
  constexpr std::size_t index() const { return static_cast<std::size_t>(value); }
};

/// An amount of data in bytes.
struct Bytes {
  std::int64_t count{};
  constexpr Bytes() = default;
  constexpr explicit Bytes(std::int64_t n) : count(n) {}
  constexpr auto operator<=>(const Bytes&) const = default;
  constexpr Bytes operator+(Bytes o) const { return Bytes{count + o.count}; }
  constexpr Bytes operator-(Bytes o) const { return Bytes{count - o.count}; }
  constexpr Bytes& operator+=(Bytes o) {
    count += o.count;
    return *this;
  }
};

/// Events per second.
struct Rate {
  double per_second{};
  constexpr Rate() = default;
  constexpr explicit Rate(double r) : per_second(r) {}
  constexpr auto operator<=>(const Rate&) const = default;
};

/// Bandwidth of a network interface in bit/s; zero means unlimited.
struct Bandwidth {
  double bits_per_second{};
  constexpr Bandwidth() = default;
  constexpr explicit Bandwidth(double b) : bits_per_second(b) {}
  constexpr auto operator<=>(const Bandwidth&) const = default;
};

/// The time to transmit `size` at bandwidth `b`; zero if the bandwidth is unlimited.
constexpr Duration transmission_time(Bytes size, Bandwidth b) {
  if (b.bits_per_second <= 0) return Duration{0};
  return Duration{
      static_cast<std::int64_t>(static_cast<double>(size.count) * 8e9 / b.bits_per_second)};
}

}  // namespace shardsim

template <class Tag, class Rep>
struct std::hash<shardsim::Id<Tag, Rep>> {
  std::size_t operator()(shardsim::Id<Tag, Rep> id) const noexcept {
    return std::hash<Rep>{}(id.value);
  }
};
