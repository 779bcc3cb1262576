# Builds one GoogleTest program per folder from the *_test.cpp files in it and in its subfolders, and one
# Google Benchmark program per bench/*_bench.cpp. Files and folders are discovered automatically. Shared
# helpers are in tests/support/.
find_package(GTest REQUIRED)
find_package(rapidcheck REQUIRED)
find_package(benchmark REQUIRED)
include(GoogleTest)

# A folder's tests have the label unit, unless the folder is listed here. Suites whose name ends in
# Slow, and the tests in slow.txt, have the label slow, and those in medium.txt the label medium. The thread
# sanitizer runs the tests labeled threads.
foreach(label medium slow)
  file(STRINGS ${label}.txt ${label} REGEX "^[^#]")
  list(JOIN ${label} ":" ${label})
endforeach()
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS medium.txt slow.txt not_sanitized.txt)
set(label_oracles oracle)
set(label_source tidy)
foreach(kind cli determinism threads)
  set(label_${kind} ${kind})
endforeach()

# A sanitized process takes a sixth of a second to start, so many tests share one process.
option(SHARDSIM_TESTS_TOGETHER
       "Run the tests of a program in four processes, without those in not_sanitized.txt" OFF)
file(STRINGS not_sanitized.txt not_sanitized REGEX "^[^#]")
list(JOIN not_sanitized ":" not_sanitized)

add_library(shardsim_test_paths STATIC support/paths.cpp)
target_include_directories(shardsim_test_paths PRIVATE ${PROJECT_SOURCE_DIR})
target_compile_features(shardsim_test_paths PRIVATE cxx_std_23)
target_compile_definitions(shardsim_test_paths PRIVATE SHARDSIM_SOURCE_DIR="${PROJECT_SOURCE_DIR}"
                                                       SHARDSIM_BINARY="${PROJECT_BINARY_DIR}/shardsim")

add_library(shardsim_test_support INTERFACE)
target_link_libraries(
  shardsim_test_support INTERFACE shardsim shardsim_flags nlohmann_json::nlohmann_json PkgConfig::zstd
                                  PkgConfig::xxhash GTest::gtest_main rapidcheck rapidcheck_gtest shardsim_test_paths)

# The speed of test code does not matter, and the sanitizers target the library. With less optimization
# and fewer checks the tests compile in half the time.
target_compile_options(
  shardsim_test_support INTERFACE $<$<CONFIG:Release,RelWithDebInfo>:-Og;-g0>
                                  $<$<CONFIG:Debug>:-O0;-fno-sanitize=undefined>)
# RapidCheck uses std::aligned_storage, which C++23 deprecates. Clang reports that in the templates' users.
target_compile_options(shardsim_test_support INTERFACE $<$<CXX_COMPILER_ID:Clang>:-Wno-deprecated-declarations>)
# Optional: gold links in half the time. The linker takes the first copy of an inline function, so the
# tests run faster if the optimized library comes before them.
include(CheckLinkerFlag)
check_linker_flag(CXX -fuse-ld=gold SHARDSIM_HAS_GOLD)
if(SHARDSIM_HAS_GOLD)
  target_link_options(shardsim_test_support INTERFACE $<$<CXX_COMPILER_ID:GNU>:-fuse-ld=gold>)
endif()
check_linker_flag(CXX LINKER:--no-whole-archive SHARDSIM_HAS_WHOLE_ARCHIVE)
if(SHARDSIM_HAS_WHOLE_ARCHIVE)
  target_link_options(shardsim_test_support INTERFACE
                      LINKER:--whole-archive,$<TARGET_FILE:shardsim>,--no-whole-archive)
endif()

# Replacements for operator new and delete, linked into the programs that count allocations.
add_library(shardsim_test_allocations OBJECT support/allocations.cpp)
set_target_properties(shardsim_test_allocations PROPERTIES CXX_EXTENSIONS OFF)
target_link_libraries(shardsim_test_allocations PRIVATE shardsim_test_support)

# tests_LABEL builds the programs that have tests of this label: tests_unit, tests_threads, ...
foreach(label unit oracle property cli determinism tidy slow threads bench)
  add_custom_target(tests_${label})
endforeach()

file(GLOB_RECURSE test_files CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *_test.cpp)
foreach(file IN LISTS test_files)
  string(REGEX MATCH "^[^/]+" folder ${file})
  list(APPEND folders ${folder})
  list(APPEND files_${folder} ${file})
  file(STRINGS ${file} counts REGEX "^#include \"tests/support/allocations[a-z_]*.h\"" LIMIT_COUNT 1)
  if(counts)
    list(APPEND folders_that_count_allocations ${folder})
  endif()
endforeach()
list(REMOVE_DUPLICATES folders)

foreach(folder IN LISTS folders)
  set(test ${folder}_test)
  add_executable(${test} ${files_${folder}})
  set_target_properties(${test} PROPERTIES CXX_EXTENSIONS OFF)
  target_link_libraries(${test} PRIVATE shardsim_test_support)
  compile_together(${test} ${folder} ${files_${folder}})
  if(NOT folder STREQUAL "threads") # the only program of its build
    use_precompiled_header(${test} ${folder}_0 tests tests/support/precompiled.h)
  endif()
  if(folder IN_LIST folders_that_count_allocations)
    target_sources(${test} PRIVATE $<TARGET_OBJECTS:shardsim_test_allocations>)
  endif()
  if(TARGET shardsim_cli)
    add_dependencies(${test} shardsim_cli)
  endif()

  set(label unit)
  if(DEFINED label_${folder})
    set(label ${label_${folder}})
  endif()
  add_dependencies(tests_${label} ${test})

  # RapidCheck uses the last value of a parameter, so the caller's RC_PARAMS override these defaults.
  set(rapidcheck "RC_PARAMS=string_prepend:seed=1 max_success=1000 ")
  if(SHARDSIM_TESTS_TOGETHER)
    function(add_parts name filter)
      foreach(part RANGE 3)
        add_test(
          NAME ${name}.${part}
          COMMAND ${test} --gtest_brief=1 --gtest_filter=${filter}
          WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
        set_tests_properties(
          ${name}.${part}
          PROPERTIES LABELS ${label} TIMEOUT 600 ENVIRONMENT
                     "GTEST_TOTAL_SHARDS=4;GTEST_SHARD_INDEX=${part}" ENVIRONMENT_MODIFICATION
                     ${rapidcheck})
      endforeach()
    endfunction()
    add_parts(${folder} "-*Slow.*:${not_sanitized}:${medium}:${slow}")
    add_parts(${folder}.longer "${medium}:${slow}-*Slow.*:${not_sanitized}")
    continue()
  endif()
  function(discover filter label timeout_s)
    string(MAKE_C_IDENTIFIER "${test} ${label}" list)
    gtest_discover_tests(
      ${test}
      WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
      DISCOVERY_MODE PRE_TEST
      DISCOVERY_TIMEOUT 60
      NO_PRETTY_VALUES
      TEST_PREFIX ${folder}.
      TEST_FILTER ${filter}
      TEST_LIST ${list}
      PROPERTIES LABELS ${label} TIMEOUT ${timeout_s}
                 ENVIRONMENT_MODIFICATION ${rapidcheck})
  endfunction()
  discover("-*Slow.*:${slow}:${medium}" ${label} 300)
  discover("${medium}-*Slow.*:${slow}" medium 300)
  discover("*Slow.*:${slow}" slow 900)
endforeach()

list(TRANSFORM folders REPLACE "^.+$" "$<TARGET_FILE:\\0_test>" OUTPUT_VARIABLE test_programs)
add_test(NAME lists.NameExistingTests COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/check_lists ${test_programs})
add_test(NAME stages.AreSelectedAndResumed COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/source/check_stages)
set_tests_properties(lists.NameExistingTests stages.AreSelectedAndResumed PROPERTIES LABELS tidy)

# Tests compare ketama with libmemcached's, and are skipped where that library is missing.
pkg_check_modules(libmemcached IMPORTED_TARGET libmemcached)
if(libmemcached_FOUND)
  target_link_libraries(models_test PRIVATE PkgConfig::libmemcached)
  target_compile_definitions(models_test PRIVATE SHARDSIM_HAS_LIBMEMCACHED)
endif()

# The fuzz targets: the test replays their corpus, and the preset `fuzz` links them with libFuzzer.
target_sources(random_test PRIVATE random/fuzz/targets.cpp)
set_source_files_properties(random/fuzz/targets.cpp PROPERTIES UNITY_GROUP random_0)
if(CMAKE_CXX_FLAGS MATCHES "fuzzer-no-link")
  add_executable(fuzzer random/fuzz/fuzz_main.cpp random/fuzz/targets.cpp)
  target_link_libraries(fuzzer PRIVATE shardsim shardsim_flags)
  target_link_options(fuzzer PRIVATE -fsanitize=fuzzer)
endif()

# The swarm test runs random simulations. Its library is shared by the program and its unit tests.
file(GLOB swarm_files CONFIGURE_DEPENDS random/swarm/*.cpp)
list(FILTER swarm_files EXCLUDE REGEX "_(test|main)\\.cpp$")
add_library(swarm_runs STATIC ${swarm_files})
set_target_properties(swarm_runs PROPERTIES CXX_EXTENSIONS OFF)
target_link_libraries(swarm_runs PUBLIC shardsim PRIVATE shardsim_flags)
target_compile_options(swarm_runs PRIVATE $<IF:$<CONFIG:Debug>,-O0,-O1>)
compile_together(swarm_runs swarm ${swarm_files})
add_executable(swarm random/swarm/swarm_main.cpp)
set_target_properties(swarm PROPERTIES CXX_EXTENSIONS OFF)
target_link_libraries(swarm PRIVATE swarm_runs shardsim_flags CLI11::CLI11)
target_compile_options(swarm PRIVATE $<IF:$<CONFIG:Debug>,-O0,-O1>)
target_link_libraries(random_test PRIVATE swarm_runs)
add_dependencies(tests_unit swarm)
add_dependencies(tests_slow swarm)
add_test(NAME swarm.Runs20 COMMAND swarm --seeds 20 --jobs 1)
set_tests_properties(swarm.Runs20 PROPERTIES LABELS "unit;medium" TIMEOUT 300)
add_test(NAME swarm.Runs1000 COMMAND swarm --seeds 1000)
set_tests_properties(swarm.Runs1000 PROPERTIES LABELS slow TIMEOUT 1800 RUN_SERIAL ON)
add_test(NAME swarm.Metrics20 COMMAND swarm --metrics --seeds 20 --jobs 1)
set_tests_properties(swarm.Metrics20 PROPERTIES LABELS "unit;medium" TIMEOUT 300)
add_test(NAME swarm.Metrics1000 COMMAND swarm --metrics --seeds 1000)
set_tests_properties(swarm.Metrics1000 PROPERTIES LABELS slow TIMEOUT 1800 RUN_SERIAL ON)
add_test(NAME swarm.Commands COMMAND swarm --commands --seeds 12 --jobs 1)
set_tests_properties(swarm.Commands PROPERTIES LABELS slow TIMEOUT 900)
add_test(NAME planted.PatchesApply COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/random/planted/run --check)
set_tests_properties(planted.PatchesApply PROPERTIES LABELS unit)

# Checks the command's JSON output with Python's parser and schema validator.
if(TARGET shardsim_cli)
  add_test(NAME cli.CheckJson COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/cli/check_json
                                      $<TARGET_FILE:shardsim_cli>)
  set_tests_properties(cli.CheckJson PROPERTIES LABELS slow TIMEOUT 900)
  add_test(NAME cli.EveryCommandMakesEveryStatement COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/cli/statements.py
                                                          $<TARGET_FILE:shardsim_cli>)
  set(relations ${CMAKE_CURRENT_SOURCE_DIR}/random/relations.py $<TARGET_FILE:shardsim_cli>)
  add_test(NAME random.RelationsHoldOnAllSystems COMMAND ${relations} --searches 0)
  add_test(NAME random.RelationsHoldForMaxThroughput COMMAND ${relations} --searches 1 --adaptive 0 --seeds 0 12)
  add_test(NAME random.CellsAgreeWithLongRuns COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/random/verdicts.py
                                                      $<TARGET_FILE:shardsim_cli> --seeds 1 2 3 4 5 6 7 8)
  # The last four seeds draw a join that moves nothing, orders beyond memory, a lasting large client, and lists of a
  # split customer beyond memory.
  add_test(NAME random.AnswersObeyTheLaws COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/random/laws.py $<TARGET_FILE:shardsim_cli>
                                                  --seeds 0 7 9 14 22 23 28 93 1768 2037)
  add_test(NAME random.SizesObeyTheLaws COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/random/size_laws.py $<TARGET_FILE:shardsim_cli>
                                                --seeds 0 4 8 15 16 17)
  # Each law has a seed.
  add_test(NAME random.CommandsAgreeWithLongRuns COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/random/agreement.py $<TARGET_FILE:shardsim_cli>
                                                         --seeds 0 1 2 3 4 5 7 8 18 22 23 27 49 50)
  set_tests_properties(random.AnswersObeyTheLaws random.SizesObeyTheLaws random.CommandsAgreeWithLongRuns
                       PROPERTIES LABELS "property;medium" TIMEOUT 600)
  foreach(system kv_store time_series feed video analytics orders)
    add_test(NAME released.FilesOnEachProduct.${system} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/released/problem_files.py
                                                                $<TARGET_FILE:shardsim_cli> ${system})
    set_tests_properties(released.FilesOnEachProduct.${system} PROPERTIES LABELS "property;medium" TIMEOUT 900)
  endforeach()
  foreach(topic checks stored_data real_costs strengths sizing shortcuts first_attempts result_files kept_files typed_values
                time_scales demand harm steady_state ingestion fitted_costs machines moves presets limits
                short_runs screens defaults summary product_rules)
    add_test(NAME problems.${topic} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/problems/${topic}.py $<TARGET_FILE:shardsim_cli>)
    set_tests_properties(problems.${topic} PROPERTIES LABELS "property;medium" TIMEOUT 900)
  endforeach()
  set_tests_properties(cli.EveryCommandMakesEveryStatement random.RelationsHoldOnAllSystems random.CellsAgreeWithLongRuns
                       random.RelationsHoldForMaxThroughput PROPERTIES LABELS "property;medium" TIMEOUT 600)
  # These take over 15 s each, and CI has no time for them.
  set(longest problems.summary problems.sizing problems.defaults problems.screens problems.limits problems.shortcuts
              random.SizesObeyTheLaws random.CommandsAgreeWithLongRuns random.CellsAgreeWithLongRuns)
  foreach(system kv_store time_series feed video)
    list(APPEND longest released.FilesOnEachProduct.${system})
  endforeach()
  set_tests_properties(${longest} PROPERTIES LABELS slow)
  add_test(NAME random.QuickAndAlternativesAgreeWithFullScorecards
           COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/random/recommendations.py $<TARGET_FILE:shardsim_cli> --seeds 1 2 3 4 5 6)
  set_tests_properties(random.QuickAndAlternativesAgreeWithFullScorecards PROPERTIES LABELS slow TIMEOUT 1200)
  add_test(NAME random.SkippedTimelinesAgreeWithFullRuns
           COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/random/skipped_timelines.py $<TARGET_FILE:shardsim_cli> --seeds 1 3 4 5 6 9 11 12)
  set_tests_properties(random.SkippedTimelinesAgreeWithFullRuns PROPERTIES LABELS slow TIMEOUT 600)
  # In this seed, only the posts of the largest account make requests fail.
  add_test(NAME random.SearchesAgreeOnRarePosts COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/random/agreement.py
                                                        $<TARGET_FILE:shardsim_cli> --seeds 17)
  set_tests_properties(random.SearchesAgreeOnRarePosts PROPERTIES LABELS slow TIMEOUT 600)
  add_test(NAME oracles.MaxThroughputHoldsInLongRuns COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/reality/max_throughput.py
                                                             $<TARGET_FILE:shardsim_cli> --seeds 0 1 2 3 7 11 29 84 1006 1021 1059 2019 10000 10002)
  set_tests_properties(oracles.MaxThroughputHoldsInLongRuns PROPERTIES LABELS slow TIMEOUT 1800)
  # One config of each cause; the seeds cover all systems.
  add_test(NAME oracles.WhyNamesPlantedCauses COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/reality/planted_causes.py
                                                      $<TARGET_FILE:shardsim_cli> --seeds 0 11 22 33 44 55 66 7 18 29)
  set_tests_properties(oracles.WhyNamesPlantedCauses PROPERTIES LABELS slow TIMEOUT 300)
  # These run the Citus DDL on a PostgreSQL server that they start, and are skipped without one.
  add_test(NAME advisor.DdlOfRandomSchemasLosesNothing COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/reality/ddl_random.py
                                                             $<TARGET_FILE:shardsim_cli>)
  add_test(NAME advisor.DdlTreatsFeaturesAsOnCitus COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/reality/ddl_features.py
                                                         $<TARGET_FILE:shardsim_cli>)
  set_tests_properties(advisor.DdlOfRandomSchemasLosesNothing advisor.DdlTreatsFeaturesAsOnCitus
                       PROPERTIES LABELS slow TIMEOUT 600 SKIP_RETURN_CODE 77 ENVIRONMENT PYTHONDONTWRITEBYTECODE=1)
endif()

# Benchmarks measure only when run manually. As a smoke test, ctest runs each one once.
file(GLOB bench_files CONFIGURE_DEPENDS bench/*_bench.cpp)
foreach(file IN LISTS bench_files)
  cmake_path(GET file STEM bench)
  add_executable(${bench} ${file})
  set_target_properties(${bench} PROPERTIES CXX_EXTENSIONS OFF)
  target_link_libraries(${bench} PRIVATE shardsim shardsim_flags shardsim_test_paths benchmark::benchmark)
  add_dependencies(tests_bench ${bench})
  # The filter excludes variants that differ from another benchmark only in their parameters.
  add_test(NAME bench.${bench} COMMAND ${bench} --benchmark_min_time=0.001
                                       "--benchmark_filter=-jobs/[de]|whole_run|percent:[29]0")
  set_tests_properties(bench.${bench} PROPERTIES LABELS bench TIMEOUT 300 ENVIRONMENT SHARDSIM_BENCH_SMOKE=1)
endforeach()

add_executable(quorum_floor bench/quorum_floor.cpp)
target_include_directories(quorum_floor PRIVATE ${PROJECT_SOURCE_DIR})
target_compile_features(quorum_floor PRIVATE cxx_std_23)
target_link_libraries(quorum_floor PRIVATE shardsim_flags)
add_dependencies(tests_bench quorum_floor)
if(TARGET shardsim_cli)
  add_test(NAME bench.InstructionsPerRequestStayWithin5PercentOfRecord
           COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/bench/speed --check $<TARGET_FILE:shardsim_cli>)
  set_tests_properties(bench.InstructionsPerRequestStayWithin5PercentOfRecord
                       PROPERTIES LABELS bench TIMEOUT 600 SKIP_RETURN_CODE 77)
endif()

# libm selects its implementations by CPU features. This test checks every eighth fingerprint with fused
# multiply-add and AVX2 disabled.
add_test(NAME determinism.Fingerprint.WithoutFma
         COMMAND determinism_test --gtest_filter=Fingerprint.Of*)
set_tests_properties(
  determinism.Fingerprint.WithoutFma
  PROPERTIES LABELS slow TIMEOUT 900 ENVIRONMENT
             "GLIBC_TUNABLES=glibc.cpu.hwcaps=-FMA,-AVX2;SHARDSIM_EVERY_NTH_CONFIG=8")
