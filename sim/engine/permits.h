#pragma once

#include <coroutine>
#include <cstddef>
#include <deque>

#include "sim/engine/simulation.h"

namespace shardsim {

/// A counting semaphore for simulated processes: `co_await permits.take();`, then
/// `permits.give_back();`. Waiters resume in FIFO order.
class Permits {
 public:
  Permits(Simulation& simulation, std::size_t count) : simulation_(simulation), free_(count) {}
  Permits(const Permits&) = delete;
  Permits& operator=(const Permits&) = delete;

  struct [[nodiscard("a permit is taken only when it is awaited")]] Take {
    Permits& permits;
    bool await_ready() const noexcept {
      if (permits.free_ == 0) return false;
      --permits.free_;
      return true;
    }
    void await_suspend(std::coroutine_handle<> process) const {
      permits.waiting_.push_back(process);
    }
    void await_resume() const noexcept {}
  };
  Take take() { return {*this}; }
  void give_back() {
    if (waiting_.empty()) {
      ++free_;
      return;
    }
    simulation_.schedule(simulation_.now(), waiting_.front());
    waiting_.pop_front();
  }

 private:
  Simulation& simulation_;
  std::size_t free_;
  std::deque<std::coroutine_handle<>> waiting_{};
};

}  // namespace shardsim
