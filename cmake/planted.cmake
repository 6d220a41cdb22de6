# assay-raft-planted: the Raft store with its planted bugs (docs/planted-bugs.md).
if(ASSAY_FUZZ)
  return()
endif()

# Only the files that call planted() are compiled again. The linker takes these objects in place of
# the libraries' own, which therefore must not share a unity file with other sources.
set(planted_sources
    targets/kv/service/service.cc
    targets/kv/service/store.cc
    targets/kv/service/store_codec.cc
    targets/kv/service/watcher.cc
    targets/raft/core/core.cc
    targets/raft/replica/replica.cc
    targets/raft/replica/snapshot_files.cc
    targets/raft/replica/wal.cc
    targets/raft/replica/wal_format.cc
    targets/raft/server/file_disk.cc)
set_source_files_properties(${planted_sources} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
add_library(planted_objects OBJECT ${planted_sources})
target_compile_definitions(planted_objects PUBLIC ASSAY_PLANTED_BUGS)
target_link_libraries(planted_objects PUBLIC targets_raft_replica)
if(TARGET precompiled)
  target_precompile_headers(planted_objects REUSE_FROM precompiled)
endif()

assay_program(assay-raft-planted targets/raft/planted STATIC TEST_ONLY DEPS planted_objects targets_raft_server)
if(TARGET targets_raft_replica_test)
  target_link_libraries(targets_raft_replica_test PRIVATE planted_objects)
endif()
