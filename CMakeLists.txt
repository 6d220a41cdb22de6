cmake_minimum_required(VERSION 3.25)
project(assay VERSION 0.1.0 LANGUAGES CXX)

option(ASSAY_STATIC "Link the programs that run on nodes statically" OFF)
option(ASSAY_QUICK "Few large units, headers parsed once: quick to build whole, blind for a missing #include" OFF)
option(ASSAY_FUZZ "Build the fuzzers only (needs clang++)" OFF)
set(ASSAY_SANITIZE "" CACHE STRING "Sanitizers, as for -fsanitize=")

if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()
set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_CXX_FLAGS_RELEASE "-O2 -DNDEBUG")
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
# The search is where the checker's time goes: a unit of its own.
set_source_files_properties(checkers/linearizable/register/search.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
if(CMAKE_BUILD_TYPE STREQUAL Release)
  set_source_files_properties(checkers/linearizable/register/search.cc PROPERTIES COMPILE_OPTIONS -O3)
endif()
add_compile_options(-Wall -Wextra -Wno-missing-field-initializers)
add_compile_options($<$<CXX_COMPILER_ID:GNU>:-Wno-restrict>)  # false alarms of g++ 12 on string + string
add_compile_definitions(ASSAY_VERSION="${PROJECT_VERSION}" BOOST_ASIO_NO_DEPRECATED
                        BOOST_PROCESS_V2_SEPARATE_COMPILATION BOOST_ASIO_SEPARATE_COMPILATION
                        BOOST_BEAST_SEPARATE_COMPILATION)
include_directories(${PROJECT_SOURCE_DIR})
if(ASSAY_SANITIZE)
  add_compile_options(-fsanitize=${ASSAY_SANITIZE} -fno-omit-frame-pointer -fno-sanitize-recover=all -O1)
  add_link_options(-fsanitize=${ASSAY_SANITIZE})
endif()
if(ASSAY_FUZZ)
  add_compile_options(-fsanitize=fuzzer-no-link)  # the libraries count coverage too
endif()
find_program(CCACHE ccache)
if(CCACHE)
  # A fresh clone in another folder finds what was compiled in an earlier one.
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_COMMAND} -E env CCACHE_SLOPPINESS=pch_defines,time_macros
      CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} CCACHE_NOHASHDIR=1 ${CCACHE})
endif()

find_package(Threads REQUIRED)
find_path(FMT_INCLUDE fmt/format.h REQUIRED)  # header-only: checkers/history/formatting.h
include_directories(SYSTEM ${FMT_INCLUDE})
find_package(nlohmann_json 3.11 REQUIRED)
find_package(Boost 1.81 REQUIRED COMPONENTS filesystem)
find_package(OpenSSL REQUIRED COMPONENTS Crypto)
# It brings no CMake config. The archive, where there is one: programs need no library at run time.
find_path(HIREDIS_INCLUDE hiredis/hiredis.h REQUIRED)
find_library(HIREDIS_LIBRARY NAMES libhiredis.a hiredis REQUIRED)
add_library(hiredis UNKNOWN IMPORTED)
set_target_properties(hiredis PROPERTIES IMPORTED_LOCATION ${HIREDIS_LIBRARY}
                      INTERFACE_INCLUDE_DIRECTORIES ${HIREDIS_INCLUDE})
# Neither this one: nodes over SSH.
find_path(SSH2_INCLUDE libssh2.h REQUIRED)
find_library(SSH2_LIBRARY ssh2 REQUIRED)
add_library(ssh2 UNKNOWN IMPORTED)
set_target_properties(ssh2 PROPERTIES IMPORTED_LOCATION ${SSH2_LIBRARY}
                      INTERFACE_INCLUDE_DIRECTORIES ${SSH2_INCLUDE})
# The archive: the agent needs no library on its host.
find_path(FUSE3_INCLUDE NAMES fuse_lowlevel.h PATH_SUFFIXES fuse3 REQUIRED)
find_library(FUSE3_ARCHIVE NAMES libfuse3.a fuse3 REQUIRED)
add_library(fuse3 UNKNOWN IMPORTED)
set_target_properties(fuse3 PROPERTIES IMPORTED_LOCATION ${FUSE3_ARCHIVE}
                      INTERFACE_INCLUDE_DIRECTORIES ${FUSE3_INCLUDE}
                      INTERFACE_LINK_LIBRARIES "${CMAKE_DL_LIBS}")
# The archives of these as well.
find_path(ZLIB_INCLUDE zlib.h REQUIRED)
find_library(ZLIB_ARCHIVE NAMES libz.a z REQUIRED)
find_path(ZSTD_INCLUDE zstd.h REQUIRED)
find_library(ZSTD_ARCHIVE NAMES libzstd.a zstd REQUIRED)
add_library(packing INTERFACE IMPORTED)
target_include_directories(packing SYSTEM INTERFACE ${ZLIB_INCLUDE} ${ZSTD_INCLUDE})
target_link_libraries(packing INTERFACE ${ZLIB_ARCHIVE} ${ZSTD_ARCHIVE})
find_package(GTest)
find_package(benchmark)
enable_testing()

if(ASSAY_QUICK OR ASSAY_FUZZ)
  set(CMAKE_UNITY_BUILD ON)
  set(CMAKE_UNITY_BUILD_BATCH_SIZE 6)
  # Files whose own names are those of a neighbour.
  set_source_files_properties(
    checkers/history/history_test.cc checkers/history/json_text.cc checkers/history/json_text_test.cc
    checkers/history/json_schema.cc checkers/cluster/exposure_test.cc checkers/cluster/node_exits_test.cc checkers/cluster/stats_test.cc
    checkers/linearizable/explain/sensitivity_test.cc results/node_log.cc results/report/markdown.cc
    results/report/run_strip.cc targets/adapters/raft_target.cc targets/adapters/etcd/etcd.cc
    targets/adapters/etcd/etcd_endpoints.cc targets/adapters/etcd/etcd_test.cc
    targets/adapters/etcd/etcd_endpoints_test.cc
    targets/adapters/redis/redis.cc targets/adapters/redis/redis_client.cc targets/adapters/redis/redis_connection.cc
    targets/adapters/redis/redis_members.cc targets/adapters/redis/redis_group.cc targets/adapters/redis/redis_test.cc
    targets/adapters/redis/redis_client_test.cc
    PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
endif()
if(ASSAY_QUICK AND NOT ASSAY_FUZZ)
  # Tests are not optimized, but for those that search millions of states.
  set_source_files_properties(
    targets/stores/raft/sim/sim_cluster_test.cc targets/stores/raft/sim/sim_oracle_test.cc
    checkers/linearizable/register/search_test.cc checkers/linearizable/register/unique_test.cc
    checkers/linearizable/generic/general_search_test.cc
    checkers/versions/versioned_brute_force_test.cc checkers/versions/watch_brute_force_test.cc
    PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON COMPILE_OPTIONS -O2)
  # Two precompiled headers for the whole house: the standard library's, and the tests' besides.
  set(headers <algorithm> <chrono> <cstdint> <functional> <map> <memory> <optional> <set> <sstream>
      <string> <string_view> <unordered_map> <utility> <variant> <vector>)
  file(TOUCH ${PROJECT_BINARY_DIR}/precompiled.cc)
  # A file in a unit is taken for a header, and more is inlined than g++ 12 can follow.
  add_compile_options(-Wno-subobject-linkage -Wno-maybe-uninitialized)
  add_compile_options(-fpch-preprocess)        # ccache asks for it
  add_library(precompiled OBJECT ${PROJECT_BINARY_DIR}/precompiled.cc)
  target_precompile_headers(precompiled PRIVATE ${headers})
  if(GTest_FOUND)
    add_library(precompiled_test OBJECT ${PROJECT_BINARY_DIR}/precompiled.cc)
    target_link_libraries(precompiled_test PRIVATE GTest::gmock)
    target_compile_options(precompiled_test PRIVATE -O0)
    target_precompile_headers(precompiled_test PRIVATE ${headers} <gtest/gtest.h> <gmock/gmock.h>)
  endif()
endif()

# A module is one folder (and the folders named by DIRS, relative to it): every .cc in it, except that
#   main.cc belongs to assay_program, *_test.cc becomes <name>_test (a ctest test per case),
#   *_bench.cc becomes <name>_bench, and each x_fuzz.cc becomes the fuzzer x_fuzz.
# DEPS are modules or imported targets; they are the arrows of CONTRIBUTING.md's picture.
# TEST_DEPS are for the tests alone. SERIAL tests (real clusters) run one at a time, except that
# those which match the GoogleTest filter SECOND_LANE queue separately: they mostly wait.
function(assay_module dir)
  cmake_parse_arguments(PARSE_ARGV 1 M "SERIAL" "SECOND_LANE" "DIRS;DEPS;TEST_DEPS;TEST_NEEDS")
  string(REPLACE "/" "_" name ${dir})
  set(patterns ${dir}/*.cc)
  foreach(folder ${M_DIRS})
    cmake_path(SET folder NORMALIZE ${dir}/${folder})
    list(APPEND patterns ${folder}/*.cc)
  endforeach()
  file(GLOB sources CONFIGURE_DEPENDS ${patterns})
  set(tests ${sources})
  set(benches ${sources})
  set(fuzzers ${sources})
  list(FILTER sources EXCLUDE REGEX "(_test|_bench|_fuzz|/main)\\.cc$")
  list(FILTER tests INCLUDE REGEX "_test\\.cc$")
  list(FILTER benches INCLUDE REGEX "_bench\\.cc$")
  list(FILTER fuzzers INCLUDE REGEX "_fuzz\\.cc$")
  if(sources)
    add_library(${name} STATIC ${sources})
    target_link_libraries(${name} PUBLIC ${M_DEPS} Threads::Threads)
    if(TARGET precompiled)
      target_precompile_headers(${name} REUSE_FROM precompiled)
    endif()
  else()
    add_library(${name} INTERFACE)
    target_link_libraries(${name} INTERFACE ${M_DEPS} Threads::Threads)
  endif()
  if(ASSAY_FUZZ)
    foreach(source ${fuzzers})
      get_filename_component(fuzzer ${source} NAME_WE)
      add_executable(${fuzzer} ${source})
      target_compile_options(${fuzzer} PRIVATE -fsanitize=fuzzer)
      target_link_options(${fuzzer} PRIVATE -fsanitize=fuzzer)
      target_link_libraries(${fuzzer} PRIVATE ${name})
      add_dependencies(fuzzers ${fuzzer})
    endforeach()
    return()
  endif()
  if(tests AND GTest_FOUND)
    add_executable(${name}_test ${tests})
    target_link_libraries(${name}_test PRIVATE ${name} ${M_TEST_DEPS} GTest::gmock GTest::gtest_main)
    target_compile_definitions(${name}_test PRIVATE ASSAY_SOURCE_DIR="${PROJECT_SOURCE_DIR}"
                               ASSAY_BIN_DIR="${CMAKE_RUNTIME_OUTPUT_DIRECTORY}")
    if(TARGET precompiled_test)
      target_precompile_headers(${name}_test REUSE_FROM precompiled_test)
      target_compile_options(${name}_test PRIVATE -O0)
    endif()
    if(M_TEST_NEEDS)
      add_dependencies(${name}_test ${M_TEST_NEEDS})
    endif()
    set(properties TIMEOUT 600 LABELS "${dir}")
    set(filter "*")
    if(M_SECOND_LANE)
      set(filter "-${M_SECOND_LANE}")
      gtest_discover_tests(${name}_test NO_PRETTY_VALUES DISCOVERY_MODE PRE_TEST DISCOVERY_TIMEOUT 60
                           TEST_FILTER ${M_SECOND_LANE} PROPERTIES ${properties} RESOURCE_LOCK second_cluster COST 100)
    endif()
    if(M_SERIAL)
      list(APPEND properties RESOURCE_LOCK cluster COST 100)  # first, and all else beside them
    endif()
    gtest_discover_tests(${name}_test NO_PRETTY_VALUES DISCOVERY_MODE PRE_TEST DISCOVERY_TIMEOUT 60
                         TEST_FILTER ${filter} PROPERTIES ${properties})
    add_dependencies(tests ${name}_test)
  endif()
  if(benches AND benchmark_FOUND)
    add_executable(${name}_bench ${benches})
    target_link_libraries(${name}_bench PRIVATE ${name} ${M_TEST_DEPS} benchmark::benchmark_main)
    target_compile_definitions(${name}_bench PRIVATE ASSAY_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
    if(M_TEST_NEEDS)
      add_dependencies(${name}_bench ${M_TEST_NEEDS})
    endif()
    add_dependencies(benches ${name}_bench)
  endif()
endfunction()

# A program is the main.cc of a module's folder. STATIC ones run on nodes that have nothing;
# TEST_ONLY ones are built when a test needs them.
function(assay_program name dir)
  cmake_parse_arguments(PARSE_ARGV 2 P "STATIC;TEST_ONLY" "" "DEPS")
  if(ASSAY_FUZZ OR NOT EXISTS ${PROJECT_SOURCE_DIR}/${dir}/main.cc)
    return()
  endif()
  add_executable(${name} ${dir}/main.cc)
  target_link_libraries(${name} PRIVATE ${P_DEPS})
  if(P_STATIC AND ASSAY_STATIC)
    target_link_options(${name} PRIVATE -static -s)  # they are sent to nodes
  endif()
  if(NOT P_TEST_ONLY)
    add_dependencies(programs ${name})
  endif()
endfunction()

include(GoogleTest)
add_custom_target(programs)
add_custom_target(tests)
add_custom_target(benches)
add_custom_target(fuzzers)

# UBSan makes the templates of Asio and Beast, and tests full of JSON, compile for minutes; ASan stays.
if(ASSAY_SANITIZE MATCHES undefined)
  set_source_files_properties(
    targets/asio/asio_impl.cc targets/asio/process/process_impl.cc
    targets/stores/kv/http/http_server.cc targets/stores/kv/http/http_client.cc
    targets/stores/kv/http/http_test.cc targets/adapters/kv/kv_client_test.cc
    targets/stores/raft/server/peer_net.cc targets/stores/raft/server/server.cc targets/stores/raft/server/server_test.cc
    targets/stores/naive/server/server.cc targets/stores/naive/server/server_test.cc
    targets/backends/process/local/local_node.cc targets/backends/process/local/local_node_test.cc targets/backends/process/rehearsal/main.cc
    targets/backends/process/child_carrier.cc targets/backends/process/ssh/ssh_shell.cc targets/backends/process/ssh/via_shell.cc targets/backends/process/ssh/remote_node_test.cc
    targets/agent/agent_test.cc targets/agent/faults_test.cc targets/agent/lifeline_test.cc
    targets/backends/process/agent_node_test.cc
    PROPERTIES COMPILE_OPTIONS -fno-sanitize=undefined)
endif()

# The house, from the ground up.
assay_module(checkers/history DIRS formats DEPS nlohmann_json::nlohmann_json packing)
assay_module(checkers DIRS cluster invariants versions models
             linearizable linearizable/explain linearizable/generic linearizable/register DEPS checkers_history)
assay_module(workloads/gen DEPS checkers_history)
assay_module(workloads DEPS workloads_gen checkers)

assay_module(targets/api DEPS checkers_history)
assay_module(targets/asio DEPS Boost::headers)
assay_module(targets/asio/process DEPS targets_asio Boost::filesystem)
assay_module(targets/stores/kv/service)
assay_module(targets/stores/raft/core)
assay_module(targets/stores/raft/replica DIRS ../storage ../sim DEPS targets_stores_raft_core targets_stores_kv_service)
assay_module(targets/stores/kv/http DEPS targets_stores_kv_service targets_asio nlohmann_json::nlohmann_json checkers_history)
assay_module(targets/stores/raft/server SERIAL DEPS targets_stores_raft_replica targets_stores_kv_http
             TEST_DEPS targets_adapters_kv TEST_NEEDS assay-raft)
assay_module(targets/stores/naive DEPS targets_stores_kv_service)
assay_module(targets/stores/naive/server SERIAL DEPS targets_stores_naive targets_stores_raft_server
             TEST_DEPS targets_adapters_kv TEST_NEEDS assay-naive)
assay_module(targets/agent DIRS disk net process DEPS nlohmann_json::nlohmann_json fuse3 TEST_NEEDS assay-agent)
assay_module(targets/backends/process DIRS lab local proxy ssh
             DEPS targets_api targets_agent targets_asio_process nlohmann_json::nlohmann_json checkers_history
             ssh2 OpenSSL::Crypto
             TEST_NEEDS assay-agent assay-rehearsal)
assay_module(targets/adapters/kv DEPS targets_api targets_stores_kv_http)
assay_module(targets/adapters/exec DEPS targets_api targets_agent targets_asio nlohmann_json::nlohmann_json
             TEST_NEEDS exec-rehearsal)
assay_module(targets DIRS adapters adapters/etcd adapters/redis DEPS targets_adapters_kv targets_adapters_exec hiredis
             TEST_DEPS targets_stores_raft_server targets_stores_naive_server)
assay_program(assay-agent targets/agent STATIC DEPS targets_agent)
assay_program(assay-rehearsal targets/backends/process/rehearsal TEST_ONLY DEPS targets_backends_process)
assay_program(exec-rehearsal targets/adapters/exec/rehearsal TEST_ONLY)
assay_program(assay-raft targets/stores/raft/server STATIC DEPS targets_stores_raft_server)
assay_program(assay-naive targets/stores/naive/server STATIC DEPS targets_stores_naive_server)
include(cmake/planted.cmake)

assay_module(nemesis DEPS targets_api workloads_gen TEST_DEPS targets targets_backends_process)
assay_module(results DIRS report DEPS checkers nlohmann_json::nlohmann_json)
assay_module(harness DIRS plan run trial suite suite/certify suite/calibrate suite/experiment
             DEPS nemesis workloads results targets targets_backends_process OpenSSL::Crypto)
include(cmake/embed.cmake)
file(GLOB experiments CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/harness/suite/experiment/definitions/*.json)
assay_embed(${PROJECT_BINARY_DIR}/experiments_data.cc harness/suite/experiment/experiments_data.h experiment_files ${experiments})
file(GLOB profiles CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/harness/suite/profiles/*.json)
assay_embed(${PROJECT_BINARY_DIR}/profiles_data.cc harness/suite/profile.h profile_files ${profiles})
# A unit of its own, so that editing a profile recompiles nothing else.
set_source_files_properties(${PROJECT_BINARY_DIR}/profiles_data.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
target_sources(harness PRIVATE ${PROJECT_BINARY_DIR}/experiments_data.cc ${PROJECT_BINARY_DIR}/profiles_data.cc)
assay_module(harness/cli DEPS harness)
assay_program(assay harness/cli DEPS harness_cli)
# The lanes use different targets or faults, so that two runs never get the same id.
assay_module(harness/e2e SERIAL SECOND_LANE "RedisRun.*:ExecRun.*:Guide.*:Try.*:*/Mistakes.*:*/NaiveConvicted.*:*/SecretlyNotInstalled.*"
             DEPS harness_cli TEST_NEEDS programs exec-rehearsal)

if(NOT ASSAY_FUZZ)
  include(cmake/package.cmake)
  add_test(NAME FuzzersFindNothingInFiveSeconds COMMAND ${PROJECT_SOURCE_DIR}/harness/e2e/fuzz.sh ${PROJECT_SOURCE_DIR} 5)
  set_tests_properties(FuzzersFindNothingInFiveSeconds PROPERTIES LABELS fuzz TIMEOUT 1800)
endif()
