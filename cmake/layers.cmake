# The layers of the library, and how each is compiled. A folder may include the folders before it in its
# layer, and the layers that this USES; tests/source/rules/layers_test.cpp enforces that.
include(cmake/add_layer.cmake)

# Optimization of a unit. Over half of the code is not on the simulation's hot path, and compiles in two
# thirds of the time at -O1. Sanitizer builds (Debug) leave the tools unoptimized.
set(hot ${profile_options})
set(setup $<$<NOT:$<CONFIG:Debug>>:-O1>)
set(tool $<IF:$<CONFIG:Debug>,-O0,-O1>)
set(cold $<IF:$<CONFIG:Debug>,-O0,-Og>) # spends its time in other units

add_layer(base FOLDERS sim/engine sim/config sim/records)
add_unit(config OPTIONS ${setup} SOURCES sim/config/* sim/records/whole_file.cpp)
add_unit(engine OPTIONS ${hot} SOURCES sim/*)

add_layer(products FOLDERS sim/products USES base)
add_unit(products OPTIONS ${cold} SOURCES sim/*)

add_layer(core FOLDERS sim/cluster sim/metrics sim/scenario sim/plugins USES base products)
add_unit(scenario OPTIONS ${setup} SOURCES sim/scenario/* sim/plugins/* sim/cluster/*_config.cpp)
add_unit(cluster OPTIONS ${hot} SOURCES sim/*)

add_layer(workloads FOLDERS workloads workloads/profiling USES base products core)
add_unit(workloads OPTIONS ${hot} SOURCES workloads/*)

add_layer(models
          FOLDERS models/placement models/rebalancing models/shard_lists models/mitigations models/store/config
                  models/store/records models/store/migration models/store/shards models/store/replication
                  models/store/access models/store models
          USES base products core workloads)
add_unit(settings OPTIONS ${setup}
         SOURCES models/*_config.cpp models/shard_lists/* models/store/config/borrowed_defaults.cpp
                 models/store/config/capacity_check.cpp models/store/store_model.cpp models/table/table_advice.cpp
                 models/table/table_fit.cpp models/table/schema/schema* models/table/schema/key_domains.cpp
                 models/table/schema/row_estimate.cpp)
add_unit(store OPTIONS ${hot} SOURCES models/store/* models/mitigations/* models/rebalancing/*)
add_unit(placement OPTIONS ${hot} SOURCES models/placement/* models/lab/*)
add_unit(systems OPTIONS ${hot} SOURCES models/*)

add_layer(tools
          FOLDERS sim/tools/results sim/tools/config sim/tools/runs sim/tools/search sim/tools/output sim/tools/sweep
                  sim/tools/fit sim/tools/cli
          USES base products core)
add_unit(results OPTIONS ${tool} SOURCES sim/tools/results/* sim/tools/config/*)
add_unit(runs OPTIONS ${tool} SOURCES sim/tools/runs/* sim/tools/search/* sim/tools/sweep/*)
add_unit(output OPTIONS ${cold} SOURCES sim/tools/output/*)
add_unit(cli OPTIONS ${cold} SOURCES sim/*)

add_layer(advisor
          FOLDERS advisor/plan advisor/guarantees advisor/plan_search advisor/comparison advisor/export
                  advisor/today advisor/sql advisor
          USES base products core models tools)
add_unit(sql OPTIONS ${tool} SOURCES advisor/sql/*)
add_unit(plans OPTIONS ${setup} SOURCES advisor/*)
