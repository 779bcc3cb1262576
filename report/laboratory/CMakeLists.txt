# Compiles `shardsim partition` and the six design problems to one WebAssembly module.
# `report/build --laboratory` calls this. The toolchain is in cmake/packages.txt (laboratory).
cmake_minimum_required(VERSION 4.4)
set(CMAKE_SYSTEM_NAME Generic)
set(CMAKE_SYSTEM_PROCESSOR wasm32)
set(CMAKE_CXX_COMPILER clang++-22)
set(CMAKE_CXX_COMPILER_TARGET wasm32-wasi) # Debian's libraries have this name, not wasm32-wasip1
set(CMAKE_CXX_FLAGS_INIT -Wno-deprecated)
set(CMAKE_TRY_COMPILE_TARGET_TYPE STATIC_LIBRARY)
project(laboratory LANGUAGES CXX)

get_filename_component(root ../.. ABSOLUTE)
include(${root}/cmake/ccache.cmake)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
include_directories(${root})
include_directories(SYSTEM /usr/include/wasm32-wasi/c++/v1)
add_compile_definitions(NDEBUG XXH_INLINE_ALL BOOST_NO_CXX98_FUNCTION_BASE BOOST_DISABLE_THREADS
                        JSON_NO_IO JSON_HAS_FILESYSTEM=0 JSON_HAS_EXPERIMENTAL_FILESYSTEM=0)
# Without contraction, as in the command, so that results are bit-identical. Nothing is caught here, so
# -fignore-exceptions omits the code for unwinding.
add_compile_options(-ffp-contract=off -fignore-exceptions -mnontrapping-fptoint -Wno-c++11-narrowing
                    -include ${PROJECT_SOURCE_DIR}/browser.h)

foreach(problem kv_store time_series feed video analytics orders)
  set(file ${root}/configs/${problem}/${problem}.json)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file})
  file(READ ${file} text)
  string(APPEND entries "{\"${problem}\", R\"json(${text})json\"},\n")
endforeach()
configure_file(problem_files.cpp.in problem_files.cpp @ONLY)

add_executable(laboratory ${PROJECT_BINARY_DIR}/problem_files.cpp)
set_target_properties(laboratory PROPERTIES SUFFIX .wasm)
# A function of an omitted source becomes an import, which throws when it is called.
# report/test/module.test.js lists those that may be missing.
target_link_options(laboratory PRIVATE -mexec-model=reactor -L/usr/lib/llvm-22/lib/wasm32-wasi
                    -Wl,--strip-all,--compress-relocations,--import-undefined,--stack-first,-z,stack-size=4194304)

# These need an operating system, read files, or serve neither the placements nor the problems.
set(omitted
    "sim/engine/(check|memory|threads)" sim/scenario/machine "sim/plugins/plugin_(placement|process|set)"
    "sim/records/(decompress|input_file|sorted_records|whole_file)"
    "sim/tools/config/(built_in_problem|config_text|find_configs|program_files|schema_cost)"
    models/feed/edge_list models/table/.* workloads/profiling/.*)
list(JOIN omitted "|" omitted)

# add_unit(NAME OPTIMIZATION PATTERN...) compiles the matching sources that no earlier unit has, as one file.
function(add_unit name optimization)
  list(TRANSFORM ARGN REPLACE "^(.+)$" "${root}/\\1.cpp" OUTPUT_VARIABLE patterns)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${patterns})
  list(FILTER sources EXCLUDE REGEX "/(${omitted})\\.cpp$")
  list(REMOVE_ITEM sources ${taken})
  set(taken ${taken} ${sources} PARENT_SCOPE)
  add_library(${name} OBJECT ${sources})
  set_target_properties(${name} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 0)
  target_compile_options(${name} PRIVATE ${optimization})
  target_link_libraries(laboratory PRIVATE ${name})
endfunction()

# Each is part of a unit in cmake/layers.cmake, whose file-local names are known not to collide.
add_unit(engine -O2 sim/engine/*)
add_unit(config -Oz sim/config/*)
add_unit(records -Oz sim/records/*)
add_unit(products -Oz sim/products/*)
add_unit(scenario -Oz sim/scenario/* sim/plugins/* sim/cluster/*_config)
add_unit(cluster -O2 sim/cluster/* sim/metrics/*)
add_unit(workloads -O2 workloads/*)
add_unit(settings -Oz models/*_config models/shard_lists/* models/store/config/borrowed_defaults
         models/store/config/capacity_check models/store/store_model)
add_unit(store -O2 models/store/* models/mitigations/* models/rebalancing/*)
add_unit(placement -O2 models/placement/* models/lab/key_* models/lab/lab_keys models/lab/placements*)
add_unit(systems -O2 models/kv_store/* models/time_series/* models/feed/* models/video/* models/analytics/*
         models/orders/*)
set(results answer_template challenge_strength declared_traits demand_text design_names expectations failure_cause
            measured_throughput metric_* point_runs result_members result_summary schema_settings scorecard selection
            shell_quoting shown_metric slo sweep_points top_settings verdicts)
list(TRANSFORM results PREPEND sim/tools/results/)
add_unit(tools -Oz sim/tools/config/* ${results})
set(ranking broken_limits harm* judged_runs ranking* scorecard_metrics statistics)
list(TRANSFORM ranking PREPEND sim/tools/results/)
add_unit(ranking -Oz ${ranking})
set(words data_table design_measurements document end_state event_tables ranking_summary scorecard_screen scorecard_text
          sweep_findings trade_offs verdict_limits)
list(TRANSFORM words PREPEND sim/tools/output/)
add_unit(verdict -Oz ${words} sim/tools/runs/refuted_warnings)
add_unit(module -Oz report/laboratory/*)
