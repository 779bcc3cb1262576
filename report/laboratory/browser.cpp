// What the command has from its operating system, for a module in a page: memory, one thread, and a
// way to report errors. Also what the module does without.

#include <cstddef>
#include <cstdlib>
#include <exception>
#include <functional>
#include <new>
#include <source_location>
#include <typeinfo>

#include "sim/config/quantities.h"
#include "sim/engine/check.h"
#include "sim/engine/memory.h"
#include "sim/engine/threads.h"
#include "sim/metrics/imbalance_baselines.h"
#include "sim/metrics/metric_sink.h"

/// Throws the text as an error of JavaScript. The module is of no use after that.
[[clang::import_module("page"), clang::import_name("fail"), noreturn]] void fail(const char* text);

namespace shardsim {

void broken_invariant(const char*, const char* meaning, std::source_location) { fail(meaning); }

void* allocate_large(std::size_t bytes) { return ::operator new(bytes); }
void free_large(void* memory, std::size_t) noexcept { ::operator delete(memory); }

/// The ideal hash is simulated for longer than all else takes, and the page doesn't show it.
RandomHashImbalance random_hash_imbalance(const Popularity&, std::span<const double>,
                                          const ReplicaConstraints&, std::uint64_t,
                                          std::span<const double>) {
  return {.mean = kUnknown};
}

// No setting of the study is a distribution.
Parsed<Durations> parse_durations(const JsonValue&) { return {}; }
Parsed<Sizes> parse_sizes(const JsonValue&) { return {}; }
JsonValue json_of(const Durations&) { return {}; }
JsonValue json_of(const Sizes&) { return {}; }

void run_on_threads(std::size_t, const std::function<void(std::size_t)>& work) { work(0); }

}  // namespace shardsim

// Nothing here catches an exception, so throwing one is the end. All that are thrown are a
// std::exception.
extern "C" {
void* __cxa_allocate_exception(std::size_t bytes) noexcept { return std::malloc(bytes); }
void __cxa_free_exception(void* thrown) noexcept { std::free(thrown); }
[[noreturn]] void __cxa_throw(void* thrown, std::type_info*, void (*)(void*)) {
  fail(static_cast<std::exception*>(thrown)->what());
}

// The compiler's library was built to check its stack.
void* __stack_chk_guard = nullptr;
[[noreturn]] void __stack_chk_fail() { fail("the stack is damaged"); }
}
