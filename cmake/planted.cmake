# The Raft store with its planted bugs, for assay-raft-planted and the simulator
# (docs/internals/planted-bugs.md).

# Only the files that call planted() are compiled again. The linker takes these objects in place of
# the libraries' own, which therefore must not share a unity file with other sources.
set(planted_sources
    targets/stores/kv/service/service.cc
    targets/stores/kv/service/store.cc
    targets/stores/kv/service/store_codec.cc
    targets/stores/kv/service/watcher.cc
    targets/stores/raft/core/core.cc
    targets/stores/raft/replica/replica.cc
    targets/stores/raft/storage/snapshot_files.cc
    targets/stores/raft/storage/wal.cc
    targets/stores/raft/storage/wal_format.cc
    targets/stores/raft/server/file_disk.cc)
set_source_files_properties(${planted_sources} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
add_library(planted_objects OBJECT ${planted_sources})
target_compile_definitions(planted_objects PUBLIC ASSAY_PLANTED_BUGS)
target_link_libraries(planted_objects PUBLIC targets_stores_raft_replica)
if(TARGET precompiled)
  target_precompile_headers(planted_objects REUSE_FROM precompiled)
endif()

assay_program(assay-raft-planted targets/stores/raft/planted STATIC TEST_ONLY DEPS planted_objects targets_stores_raft_server)
if(TARGET targets_stores_raft_replica_test)
  target_link_libraries(targets_stores_raft_replica_test PRIVATE planted_objects)
endif()
