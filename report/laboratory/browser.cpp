// What the command has from its operating system, for a module in a page: memory, one thread, and a
// way to report errors. Also what the module does without.

#include <fmt/format-inl.h>

#include <cstddef>
#include <cstdlib>
#include <exception>
#include <filesystem>
#include <functional>
#include <new>
#include <source_location>
#include <typeinfo>

#include "sim/cluster/system_kind.h"
#include "sim/engine/check.h"
#include "sim/engine/memory.h"
#include "sim/engine/threads.h"
#include "sim/scenario/machine.h"
#include "sim/tools/config/advisor_hooks.h"

/// Throws the text as an error of JavaScript. The module is of no use after that.
[[clang::import_module("page"), clang::import_name("fail"), noreturn]] void fail(const char* text);

// The templates that the compiled fmt library would provide.
namespace fmt::detail {
template dragonbox::decimal_fp<float> dragonbox::to_decimal(float) noexcept;
template dragonbox::decimal_fp<double> dragonbox::to_decimal(double) noexcept;
template thousands_sep_result<char> thousands_sep_impl(locale_ref);
template char decimal_point_impl(locale_ref);
}  // namespace fmt::detail

namespace shardsim {

void broken_invariant(const char*, const char* meaning, std::source_location) { fail(meaning); }

constexpr std::align_val_t kCacheLine{64};
void* allocate_large(std::size_t bytes) { return ::operator new(bytes, kCacheLine); }
void free_large(void* memory, std::size_t) noexcept { ::operator delete(memory, kCacheLine); }

/// A run is refused at twice this, which is half of the address space.
std::optional<double> memory_left_bytes() { return 0x1p30; }
double memory_used_bytes() { return 0; }

// The page measures cost in events, which are the same on every machine.
double cpu_seconds() { return 0; }
double host_slowdown() { return 1; }

void run_on_threads(std::size_t, const std::function<void(std::size_t)>& work) { work(0); }

// Only the system `table` has sharding plans, and the module lacks it.
std::unique_ptr<advisor::PlanExpander> advisor::make_plan_expander(const ConfigFile&,
                                                                   std::vector<Problem>&) {
  struct NoPlans final : PlanExpander {
    std::vector<PlanChoice> resolve(JsonValue&, const Selection&) override { return {}; }
    void name_written_plan(Selection&) override {}
  };
  return std::make_unique<NoPlans>();
}

}  // namespace shardsim

// Nothing here catches an exception, so throwing one is the end. All that are thrown are a
// std::exception.
extern "C" {
void* __cxa_allocate_exception(std::size_t bytes) noexcept { return std::malloc(bytes); }
void __cxa_free_exception(void* thrown) noexcept { std::free(thrown); }
[[noreturn]] void __cxa_throw(void* thrown, std::type_info*, void (*)(void*)) {
  fail(static_cast<std::exception*>(thrown)->what());
}

// The only thread never exits.
int __cxa_thread_atexit(void (*)(void*), void*, void*) noexcept { return 0; }

// The compiler's library was built to check its stack.
void* __stack_chk_guard = nullptr;
[[noreturn]] void __stack_chk_fail() { fail("the stack is damaged"); }
}
