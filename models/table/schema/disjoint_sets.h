#pragma once

#include <boost/pending/disjoint_sets.hpp>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace shardsim {

/// Boost's union-find over the elements 0, 1, 2 …, whose number can grow.
class DisjointSets {
 public:
  /// Adds `count` elements, each in a set of its own, and returns the first.
  std::size_t add(std::size_t count = 1) {
    const std::size_t first = parents_.size();
    for (std::size_t i = 0; i < count; ++i) parents_.push_back(first + i);
    ranks_.resize(parents_.size());
    return first;
  }
  void join(std::size_t a, std::size_t b) { view().union_set(a, b); }
  /// The element that represents the set of `element`.
  std::size_t set_of(std::size_t element) { return view().find_set(element); }

 private:
  boost::disjoint_sets<std::uint8_t*, std::size_t*> view() {
    return {ranks_.data(), parents_.data()};
  }

  std::vector<std::uint8_t> ranks_;
  std::vector<std::size_t> parents_;
};

}  // namespace shardsim
