#include "models/table/schema/value_distribution.h"

#include <fmt/format.h>

#include <array>
#include <charconv>
#include <span>

#include "sim/engine/portable_math.h"

namespace shardsim {

namespace {

constexpr Range<double> kValueExponents{0, 10};

void check_hottest_values(const std::vector<ValueDistributionConfig::Listed>& hottest,
                          std::uint64_t values, Objections& problems) {
  double sum = 0;
  for (std::size_t i = 0; i < hottest.size(); ++i) {
    sum += hottest[i].share;
    if (i > 0 && hottest[i].share > hottest[i - 1].share) {
      problems.objection(fmt::format("hottest/{}", i),
                         "its share is larger than the previous value's; list the largest first");
      return;
    }
  }
  // Users round shares, so a sum may be a little above 1.
  if (sum > 1 + 1e-3) {
    problems.objection("hottest", fmt::format("the shares add up to {:.5g}; at most 1", sum));
  }
  if (hottest.size() > values) {
    problems.objection("hottest", fmt::format("{} values are listed, but the column has only {}",
                                              hottest.size(), values));
  }
}

}  // namespace

void ValueDistributionConfig::Listed::describe(Fields& settings) {
  settings.field("name", name, "The value, as in results and in the cells of a trace.");
  settings.field("share", share, "The value's share of the rows and requests.", {0, 1, true});
  settings.field("hash", hash,
                 "XXH64 of the value as 16 hexadecimal digits. It identifies the cells of a trace "
                 "without a `name`.");
  if (!hash.empty() && cell_hash() == 0) {
    settings.objection("hash", fmt::format("\"{}\" is not 16 hexadecimal digits", hash));
  }
}

std::uint64_t ValueDistributionConfig::Listed::cell_hash() const {
  if (hash.empty()) return name.empty() ? 0 : xxhash_of_name(name);
  std::uint64_t value = 0;
  const char* const end = hash.data() + hash.size();
  return hash.size() == 16 && std::from_chars(hash.data(), end, value, 16).ptr == end ? value : 0;
}

void ValueDistributionConfig::describe(Fields& settings, std::uint64_t values) {
  static constexpr std::array<Option, 3> kKinds{
      {{"uniform", "all values have equal shares"},
       {"zipf", "the value of rank r has a share proportional to r^-exponent"},
       {"measured", "the largest values have measured shares, and the others follow Zipf"}}};
  auto index = static_cast<std::size_t>(kind);
  settings.keyed_family(
      "distribution", index, kKinds,
      "Each value's share of all rows and requests. For a unique column: of the requests that fix "
      "it.",
      [this, values](std::size_t chosen) -> Fields::Describe {
        return [this, values, member = static_cast<Kind>(chosen)](Fields& inner) {
          if (member == Kind::zipf) {
            inner.field("exponent", exponent, "Zipf exponent (skew); 0 is uniform.",
                        kValueExponents);
          } else if (member == Kind::measured) {
            inner.field("hottest", hottest,
                        "The largest values with their shares, the largest first.");
            inner.field("exponent", exponent,
                        "Zipf exponent of the unlisted values, which divide the remaining share.",
                        kValueExponents);
            check_hottest_values(hottest, values, inner);
          }
        };
      });
  kind = static_cast<Kind>(index);
}

ValueDistribution::ValueDistribution(const ValueDistributionConfig& config, std::uint64_t values)
    : size_(std::max<std::uint64_t>(values / config.copies, 1)) {
  using Kind = ValueDistributionConfig::Kind;
  double listed = 0;
  if (config.kind == Kind::measured) {
    for (const ValueDistributionConfig::Listed& value : config.hottest) {
      groups_.push_back({.first_rank = groups_.size(), .count = 1, .share_each = value.share});
      listed += value.share;
    }
  }
  if (listed >= 1 - 1e-12 || groups_.size() == size_) {
    size_ = groups_.size();
    for (Group& g : groups_) g.share_each /= listed;
  } else {
    append_zipf_tail(groups_.size(), config.kind == Kind::uniform ? 0 : config.exponent,
                     1 - listed);
  }
  size_ *= config.copies;
  for (Group& g : groups_) {
    g.first_rank *= config.copies;
    g.count *= config.copies;
    g.share_each /= config.copies;
  }
  if (config.scale_largest != 1 && groups_[0].count > 1) {
    groups_.insert(groups_.begin() + 1, {1, groups_[0].count - 1, 0, groups_[0].share_each});
    groups_[0].count = 1;
  }
  const double total = 1 + (config.scale_largest - 1) * groups_[0].share_each;
  groups_[0].share_each *= config.scale_largest;
  double begin = 0;
  for (Group& g : groups_) {
    g.share_each /= total;
    g.begin = begin;
    begin += g.count * g.share_each;
  }
}

void ValueDistribution::append_zipf_tail(std::uint64_t first_rank, double exponent, double total) {
  const std::size_t first_group = groups_.size();
  double sum = 0;
  for (std::uint64_t rank = first_rank; rank < size_;) {
    const std::uint64_t left = size_ - rank;
    const std::uint64_t count =
        exponent == 0 ? left : std::clamp<std::uint64_t>(rank / 32, 1, left);
    const double middle = static_cast<double>(rank) + static_cast<double>(count + 1) / 2;
    const double weight = portable::exp(-exponent * portable::log(middle));
    groups_.push_back(
        {.first_rank = rank, .count = static_cast<double>(count), .share_each = weight});
    sum += weight * static_cast<double>(count);
    rank += count;
  }
  for (Group& g : std::span{groups_}.subspan(first_group)) g.share_each *= total / sum;
}

std::vector<PopularityGroup> ValueDistribution::popularity_groups() const {
  std::vector<PopularityGroup> all;
  for (const Group& g : groups_) all.push_back({.share_each = g.share_each, .keys = g.count});
  std::ranges::stable_sort(all, std::ranges::greater{}, &PopularityGroup::share_each);
  return all;
}

}  // namespace shardsim
