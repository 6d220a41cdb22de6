cmake_minimum_required(VERSION 3.25)
project(assay VERSION 0.1.0 LANGUAGES CXX)

option(ASSAY_PROGRAMS "Build the programs and tests, not only the library" ${PROJECT_IS_TOP_LEVEL})
option(ASSAY_STATIC "Link the programs that run on nodes statically" OFF)
option(ASSAY_QUICK "Unity build with precompiled headers: faster, but hides a missing #include" OFF)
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

include(cmake/library_dependencies.cmake)
find_path(FMT_INCLUDE fmt/format.h REQUIRED)
include_directories(SYSTEM ${FMT_INCLUDE})
if(ASSAY_PROGRAMS)
  include(cmake/program_dependencies.cmake)
  enable_testing()
  include(GoogleTest)
  add_custom_target(programs)
  add_custom_target(tests)
  add_custom_target(benches)
  add_custom_target(fuzzers)
endif()
include(cmake/unity.cmake)
include(cmake/modules.cmake)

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
assay_module(checkers/history DIRS formats DEPS nlohmann_json::nlohmann_json assay::compression)
assay_module(checkers DIRS cluster invariants txn versions models
             linearizable linearizable/direct linearizable/explain linearizable/generic linearizable/register DEPS checkers_history)
include(cmake/library.cmake)
if(NOT ASSAY_PROGRAMS)
  return()
endif()

assay_module(workloads/gen DEPS checkers_history)
assay_module(workloads DEPS workloads_gen checkers fmt::fmt)

assay_module(targets/api DEPS checkers_history)
assay_module(targets/encoding)
assay_module(targets/asio DEPS Boost::headers)
assay_module(targets/asio/process DEPS targets_asio ${boost_process})
assay_module(targets/stores/kv/service)
assay_module(targets/stores/raft/core)
assay_module(targets/stores/raft/replica DIRS ../storage ../sim DEPS targets_stores_raft_core targets_stores_kv_service)
assay_module(targets/stores/kv/http DEPS targets_encoding targets_stores_kv_service targets_asio nlohmann_json::nlohmann_json checkers_history)
assay_module(targets/stores/raft/server SERIAL DEPS targets_stores_raft_replica targets_stores_kv_http
             TEST_DEPS targets_adapters_kv TEST_NEEDS assay-raft)
assay_module(targets/stores/naive DEPS targets_stores_kv_service)
assay_module(targets/stores/naive/server SERIAL DEPS targets_stores_naive targets_stores_raft_server
             TEST_DEPS targets_adapters_kv TEST_NEEDS assay-naive)
assay_module(targets/agent DIRS disk net process DEPS targets_encoding nlohmann_json::nlohmann_json fuse3 TEST_NEEDS assay-agent)
assay_module(targets/backends/process DIRS ../cluster lab local proxy ssh
             DEPS targets_api targets_agent targets_asio_process nlohmann_json::nlohmann_json checkers_history
             ssh2 OpenSSL::Crypto
             TEST_NEEDS assay-agent assay-rehearsal)
assay_module(targets/adapters/kv DEPS targets_api OpenSSL::SSL fmt::fmt targets_stores_kv_http)
assay_module(targets/adapters/exec DEPS targets_api targets_agent targets_asio nlohmann_json::nlohmann_json fmt::fmt
             TEST_NEEDS exec-rehearsal)
assay_module(targets DIRS adapters adapters/etcd adapters/redis DEPS targets_adapters_kv targets_adapters_exec hiredis fmt::fmt
             TEST_DEPS targets_stores_raft_server targets_stores_naive_server)
assay_program(assay-agent targets/agent STATIC DEPS targets_agent)
assay_program(assay-rehearsal targets/backends/process/rehearsal TEST_ONLY DEPS targets_backends_process)
assay_program(exec-rehearsal targets/adapters/exec/rehearsal TEST_ONLY)
assay_program(assay-raft targets/stores/raft/server STATIC DEPS targets_stores_raft_server)
assay_program(assay-naive targets/stores/naive/server STATIC DEPS targets_stores_naive_server)
include(cmake/planted.cmake)
# The objects come first, so that the linker takes them in place of the stores' own.
assay_module(targets/backends/sim DEPS targets_backends_process targets_stores_naive_server fmt::fmt)
target_compile_definitions(targets_backends_sim PUBLIC ASSAY_PLANTED_BUGS)
target_link_libraries(targets_backends_sim INTERFACE $<TARGET_OBJECTS:planted_objects>)
add_dependencies(targets_backends_sim planted_objects)

assay_module(nemesis DEPS targets_api workloads_gen TEST_DEPS targets targets_backends_process)
assay_module(results DIRS assessment report DEPS checkers Boost::headers fmt::fmt nlohmann_json::nlohmann_json)
assay_module(harness DIRS plan run trial suite suite/certify suite/compare suite/calibrate suite/shrink suite/experiment
             DEPS nemesis workloads results targets targets_backends_sim OpenSSL::Crypto fmt::fmt)
include(cmake/embed.cmake)
assay_embed(${PROJECT_BINARY_DIR}/report_scripts.cc results/report/history_browser.h report_scripts
            ${PROJECT_SOURCE_DIR}/results/report/history_browser.js)
set_source_files_properties(${PROJECT_BINARY_DIR}/report_scripts.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
target_sources(results PRIVATE ${PROJECT_BINARY_DIR}/report_scripts.cc)
file(GLOB experiments CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/harness/suite/experiment/definitions/*.json)
assay_embed(${PROJECT_BINARY_DIR}/experiments_data.cc harness/suite/experiment/experiments_data.h experiment_files ${experiments})
file(GLOB profiles CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/harness/suite/profiles/*.json)
assay_embed(${PROJECT_BINARY_DIR}/profiles_data.cc harness/suite/profile.h profile_files ${profiles})
# A unit of its own, so that editing a profile recompiles nothing else.
set_source_files_properties(${PROJECT_BINARY_DIR}/profiles_data.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
target_sources(harness PRIVATE ${PROJECT_BINARY_DIR}/experiments_data.cc ${PROJECT_BINARY_DIR}/profiles_data.cc)
set(commit_source ${PROJECT_BINARY_DIR}/build_commit.cc)
add_custom_target(build_commit BYPRODUCTS ${commit_source} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR} VERBATIM
                  COMMAND ${CMAKE_COMMAND} -DOUTPUT=${commit_source} -P cmake/build_commit.cmake)
set_source_files_properties(${commit_source} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
target_sources(harness PRIVATE ${commit_source})
add_dependencies(harness build_commit)
assay_module(results/index DEPS results)
assay_embed(${PROJECT_BINARY_DIR}/index_scripts.cc results/index/page.h index_scripts ${PROJECT_SOURCE_DIR}/results/index/page.js)
target_sources(results_index PRIVATE ${PROJECT_BINARY_DIR}/index_scripts.cc)
assay_module(harness/cli DEPS harness results_index)
set(starter starter.json client.py store.py)
list(TRANSFORM starter PREPEND ${PROJECT_SOURCE_DIR}/targets/adapters/examples/starter/)
assay_embed(${PROJECT_BINARY_DIR}/starter_data.cc harness/cli/init.h starter_files ${starter})
target_sources(harness_cli PRIVATE ${PROJECT_BINARY_DIR}/starter_data.cc)
assay_program(assay harness/cli DEPS harness_cli)
assay_module(harness/e2e SERIAL SECOND_LANE "SlurmRun.*:RedisRun.*:SecuredEtcd.*:ExecRun.*:ZooKeeperRun.*:SqlRun.*:EtcdFindings.*:Guide.*:Try.*:*/Mistakes.*:HostsRun.*:LabCommand.*:*/NodeFaultRuns.*"
             DEPS harness_cli TEST_NEEDS programs exec-rehearsal)
assay_module(harness/e2e/sim DEPS harness_e2e TEST_NEEDS assay)

# Most of a build is the optimizer's time. Checking and the Raft store's own code keep -O2; code that
# runs once per operation gets -O1, and code that runs once per fault or run gets -Og.
assay_optimize(-O1 workloads workloads_gen results results_index targets_asio targets_agent targets_adapters_kv
               targets_stores_kv_http targets_stores_raft_server)
assay_optimize(-Og harness harness_cli nemesis targets targets_adapters_exec targets_asio_process
               targets_backends_process targets_stores_naive targets_stores_naive_server)
set_source_files_properties(harness/run/runner.cc PROPERTIES COMPILE_OPTIONS $<$<CONFIG:Release>:-O2>)
set_source_files_properties(targets/stores/raft/server/command_line.cc PROPERTIES COMPILE_OPTIONS $<$<CONFIG:Release>:-Og>)

if(NOT ASSAY_FUZZ)
  include(cmake/package.cmake)
  add_test(NAME FuzzersFindNothingInFiveSeconds COMMAND ${PROJECT_SOURCE_DIR}/harness/e2e/fuzz.sh ${PROJECT_SOURCE_DIR} 5)
  set_tests_properties(FuzzersFindNothingInFiveSeconds PROPERTIES LABELS fuzz TIMEOUT 1800)
endif()
