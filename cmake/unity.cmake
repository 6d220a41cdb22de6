# Unity builds and precompiled headers (ASSAY_QUICK).
if(ASSAY_QUICK OR ASSAY_FUZZ)
  set(CMAKE_UNITY_BUILD ON)
  set(CMAKE_UNITY_BUILD_BATCH_SIZE 6)  # for tests
  # Tests whose private names clash with a neighbour's.
  set_source_files_properties(
    checkers/history/history_test.cc checkers/history/json_text_test.cc
    checkers/cluster/exposure_test.cc checkers/cluster/node_exits_test.cc checkers/cluster/stats_test.cc
    checkers/linearizable/explain/sensitivity_test.cc targets/adapters/etcd/etcd_test.cc
    harness/e2e/secured_etcd_test.cc results/report/crashes_test.cc
    targets/adapters/etcd/etcd_endpoints_test.cc targets/adapters/redis/redis_test.cc
    targets/adapters/redis/redis_client_test.cc targets/adapters/raft_target_test.cc
    PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
  # A library is one unit, so that each template is instantiated once. These files go into further
  # units of their library, to keep equal private names apart and to bound the size of a unit.
  function(assay_unit name)
    file(GLOB_RECURSE sources ${ARGN})
    set_source_files_properties(${sources} PROPERTIES UNITY_GROUP ${name})
  endfunction()
  assay_unit(second
    checkers/history/formats/*.cc checkers/linearizable/*.cc checkers/models/*.cc harness/suite/*.cc
    results/report/*.cc targets/adapters/redis/*.cc targets/backends/process/links.cc
    targets/agent/process/commands.cc workloads/bank.cc workloads/field_ownership.cc workloads/lock.cc)
  assay_unit(third
    checkers/cluster/*.cc checkers/txn/*.cc checkers/history/json_text.cc checkers/linearizable/generic/general_story.cc
    results/report/run_strip.cc results/report/series.cc results/report/text.cc results/run_info.cc
    targets/adapters/etcd/etcd.cc)
  assay_unit(fourth
    checkers/history/json_schema.cc checkers/linearizable/unclaimed_reads.cc results/node_log.cc
    results/report/junit.cc results/report/matrix.cc results/report/plots.cc targets/adapters/raft_target.cc)
  assay_unit(fifth targets/adapters/etcd/etcd_endpoints.cc)
endif()
if(ASSAY_QUICK AND NOT ASSAY_FUZZ)
  # Tests are not optimized, but for those that search millions of states.
  set_source_files_properties(
    checkers/linearizable/register/search_test.cc checkers/linearizable/register/unique_test.cc
    checkers/linearizable/generic/general_search_test.cc checkers/linearizable/direct/direct_test.cc
    checkers/txn/oracle_test.cc
    checkers/versions/versioned_brute_force_test.cc checkers/versions/watch_brute_force_test.cc
    PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON COMPILE_OPTIONS -O2)
  # Two precompiled headers for the whole house: the standard library's, and the tests' besides.
  set(headers <algorithm> <chrono> <cstdint> <filesystem> <functional> <map> <memory> <optional> <set> <sstream>
      <string> <string_view> <unordered_map> <utility> <variant> <vector>)
  file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/precompiled.cc CONTENT "")
  # A file in a unit is taken for a header, and more is inlined than g++ 12 can follow.
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    add_compile_options(-Wno-subobject-linkage -Wno-maybe-uninitialized)
    add_compile_options(-fpch-preprocess)  # for ccache
  else()
    add_compile_options("SHELL:-Xclang -fno-pch-timestamp")  # for ccache
  endif()
  add_library(precompiled OBJECT ${PROJECT_BINARY_DIR}/precompiled.cc)
  target_precompile_headers(precompiled PRIVATE ${headers})
  if(GTest_FOUND)
    add_library(precompiled_test OBJECT ${PROJECT_BINARY_DIR}/precompiled.cc)
    target_link_libraries(precompiled_test PRIVATE GTest::gmock)
    target_compile_options(precompiled_test PRIVATE -O0)
    target_precompile_headers(precompiled_test PRIVATE ${headers} <gtest/gtest.h> <gmock/gmock.h>)
  endif()
endif()
