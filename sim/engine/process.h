#pragma once

#include <concepts>
#include <coroutine>
#include <cstddef>
#include <exception>
#include <optional>
#include <utility>

#include "sim/engine/check.h"
#include "sim/engine/frame_pool.h"
#include "sim/engine/memory.h"
#include "sim/engine/simulation.h"

namespace shardsim {

namespace frames {

template <class T>
concept HasSimulation = requires(T& t) {
  { t.simulation() } -> std::convertible_to<Simulation&>;
};

/// The frame pool of the first argument that has `simulation()`: `*this` of a member function, or a
/// parameter.
template <class First, class... Rest>
FramePool& frame_pool_of_coroutine_arguments(First& first, Rest&... rest) {
  if constexpr (HasSimulation<First>) {
    return first.simulation().coroutine_frame_pool();
  } else {
    static_assert(sizeof...(Rest) > 0,
                  "a process is a member of, or takes, something with simulation()");
    return frame_pool_of_coroutine_arguments(rest...);
  }
}

struct Pooled {
  template <class... Args>
  static void* operator new(std::size_t bytes, Args&... args) {
    return frame_pool_of_coroutine_arguments(args...).allocate(bytes);
  }
  static void operator delete(void* memory) noexcept { FramePool::release(memory); }
};

}  // namespace frames

/// A detached coroutine, such as a request at its client. It starts when called, runs until it
/// first suspends, and frees its frame when it ends. Its parameters must be values or refer to
/// objects that outlive the run. It must be a member of an object that has `simulation()`, or take
/// such an object as its first parameter. Coroutine lambdas must not capture. An exception that
/// escapes a process propagates out of Simulation::run().
struct Process {
  struct promise_type : frames::Pooled {
    Process get_return_object() noexcept {
      FramePool::mark_as_root_coroutine(std::coroutine_handle<promise_type>::from_promise(*this));
      return {};
    }
    std::suspend_never initial_suspend() const noexcept { return {}; }
    std::suspend_never final_suspend() const noexcept { return {}; }
    void return_void() const noexcept {}
    void unhandled_exception() const { throw; }
  };
};

/// A coroutine that another one awaits: `const Bytes n = co_await copy(range);`. It starts when it
/// is awaited. The task owns the frame, which holds the result, and co_await returns a reference to
/// it: copy the result, or give the task a name.
template <class T>
class [[nodiscard("a task runs only when it is awaited")]] Task {
 public:
  struct promise_type : frames::Pooled {
    Task get_return_object() noexcept {
      return Task{std::coroutine_handle<promise_type>::from_promise(*this)};
    }
    std::suspend_always initial_suspend() const noexcept { return {}; }
    struct Final {
      bool await_ready() const noexcept { return false; }
      void await_suspend(std::coroutine_handle<promise_type> task) const noexcept {
        // Resumes the waiter directly. Symmetric transfer overflows the stack with g++ where it
        // does not optimize.
        const auto next = task.promise().continuation;
        if (!next) return;
        prefetch_coroutine_frame(next.address());
        next.resume();
      }
      void await_resume() const noexcept {}
    };
    Final final_suspend() const noexcept { return {}; }
    void return_value(T v) { value.emplace(std::move(v)); }
    void unhandled_exception() const { throw; }
    std::coroutine_handle<> continuation;
    std::optional<T> value;
  };

  Task(Task&& o) noexcept : task_(std::exchange(o.task_, {})) {}
  Task& operator=(Task&&) = delete;
  ~Task() {
    if (task_) task_.destroy();
  }

  bool await_ready() const noexcept { return false; }
  bool await_suspend(std::coroutine_handle<> awaiting) {
    task_.resume();
    if (task_.done()) return false;
    task_.promise().continuation = awaiting;
    return true;
  }
  T&& await_resume() { return std::move(*task_.promise().value); }

 private:
  explicit Task(std::coroutine_handle<promise_type> task) : task_(task) {}
  std::coroutine_handle<promise_type> task_;
};

}  // namespace shardsim
