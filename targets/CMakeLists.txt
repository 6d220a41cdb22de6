set(json nlohmann_json::nlohmann_json)

assay_module(targets_api FOLDERS api DEPS checkers_history)
assay_module(targets_encoding FOLDERS encoding DEPS Boost::headers)
assay_module(targets_digest FOLDERS digest DEPS crypto)
assay_module(targets_asio FOLDERS asio DEPS Boost::headers)
assay_module(targets_asio_process FOLDERS asio/process DEPS targets_asio boost_process)

# The store without its network front exists twice: as written, and as a copy with the planted bugs.
# Libraries depend on `store`, which gives each program exactly one of them: the copy if the
# program is declared PLANTED.
set(store_folders kv/service raft/core raft/storage raft/replica raft/disk)
list(TRANSFORM store_folders PREPEND stores/)
list(JOIN store_folders + store_unit)
assay_module(targets_stores FOLDERS ${store_unit})
include(stores/raft/planted/planted.cmake)
add_library(store INTERFACE)
target_link_libraries(store INTERFACE $<IF:$<BOOL:$<TARGET_PROPERTY:ASSAY_PLANTED>>,planted_store,targets_stores>)

assay_module(targets_stores_kv_http FOLDERS stores/kv/http DEPS store targets_encoding targets_asio checkers_history ${json})
assay_module(targets_stores_raft_server SERIAL FOLDERS stores/raft/server DEPS store targets_stores_kv_http
             TEST_DEPS targets_adapters_kv TEST_NEEDS assay-raft)
assay_module(targets_stores_raft_planted PLANTED FOLDERS stores/raft/planted DEPS store)
assay_module(targets_stores_naive FOLDERS stores/naive DEPS store)
assay_module(targets_stores_naive_server SERIAL FOLDERS stores/naive/server DEPS targets_stores_naive targets_stores_raft_server
             TEST_DEPS targets_adapters_kv TEST_NEEDS assay-naive)
assay_program(assay-raft stores/raft/server/main.cc STATIC SYMBOLS DEPS targets_stores_raft_server)
assay_program(assay-raft-planted stores/raft/planted/main.cc STATIC SYMBOLS EXTRA PLANTED DEPS targets_stores_raft_server)
assay_program(assay-naive stores/naive/server/main.cc STATIC DEPS targets_stores_naive_server)

assay_module(targets_agent FOLDERS agent/disk COLD agent+agent/code+agent/net+agent/process+agent/trace
             DEPS targets_encoding fuse3 code_readers ${json} TEST_NEEDS assay-agent trace-rehearsal)
assay_program(trace-rehearsal agent/trace/rehearsal/main.cc EXTRA DEPS Threads::Threads)
if(ASSAY_SANITIZE AND TARGET trace-rehearsal)  # the tracer lets go of a program that checks for leaks
  target_compile_options(trace-rehearsal PRIVATE -fno-sanitize=all)
  target_link_options(trace-rehearsal PRIVATE -fno-sanitize=all)
endif()
assay_program(assay-agent agent/main.cc STATIC DEPS targets_agent)

assay_module(targets_backends_process
             COLD backends/cluster+backends/process/proxy
                  backends/process+backends/process/lab+backends/process/local+backends/process/ssh
             DEPS targets_api targets_agent targets_asio_process targets_digest ssh2 crypto ${json}
             TEST_NEEDS assay-agent assay-rehearsal)
assay_program(assay-rehearsal backends/process/rehearsal/main.cc EXTRA DEPS targets_backends_process)
assay_module(targets_backends_sim PLANTED FOLDERS backends/sim DEPS targets_backends_process targets_stores_naive_server)

assay_module(targets_adapters_kv FOLDERS adapters/kv DEPS targets_api targets_stores_kv_http tls grpc_client)
assay_embed(targets_adapters_kv targets/adapters/kv/etcd_messages.h etcd_api_files adapters/kv/etcd_api.proto)
assay_module(targets FOLDERS . adapters/exec+adapters/protocols+adapters/redis COLD adapters+adapters/image adapters/etcd
             DEPS targets_adapters_kv targets_agent targets_digest hiredis ${json}
             TEST_DEPS targets_stores_naive_server TEST_NEEDS exec-rehearsal)
assay_program(exec-rehearsal adapters/exec/rehearsal/main.cc EXTRA)
assay_script_test(TheClientLibrariesFollowTheProtocol 300 ${CMAKE_CURRENT_SOURCE_DIR}/adapters/libraries/libraries_test.py)
assay_script_test(TheSqlClientCommitsEveryComparison 60 ${CMAKE_CURRENT_SOURCE_DIR}/adapters/sql_client_test.py)
assay_script_test(TheDqliteClientReportsRolesAndCommitsComparisons 60 ${CMAKE_CURRENT_SOURCE_DIR}/adapters/dqlite_client_test.py)

# UBSan makes the templates of Asio and Beast, and tests full of JSON, compile for minutes; ASan stays.
if(ASSAY_SANITIZE MATCHES undefined)
  set_source_files_properties(
    asio/asio_impl.cc asio/process/process_impl.cc adapters/kv/kv_client_test.cc
    stores/kv/http/http_server.cc stores/kv/http/http_client.cc stores/kv/http/http_test.cc
    stores/raft/server/peer_net.cc stores/raft/server/server.cc stores/raft/server/server_test.cc
    stores/naive/server/server.cc stores/naive/server/server_test.cc
    backends/process/local/local_node.cc backends/process/local/local_node_test.cc
    backends/process/rehearsal/main.cc backends/process/child_carrier.cc backends/process/agent_node_test.cc
    backends/process/ssh/ssh_shell.cc backends/process/ssh/via_shell.cc backends/process/ssh/remote_node_test.cc
    agent/agent_test.cc agent/faults_test.cc agent/lifeline_test.cc
    PROPERTIES COMPILE_OPTIONS -fno-sanitize=undefined)
endif()
