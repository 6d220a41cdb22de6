# What the programs and tests need beyond library_dependencies.cmake.
find_package(Boost 1.81 CONFIG REQUIRED COMPONENTS filesystem)
set(boost_process Boost::filesystem)
if(Boost_VERSION VERSION_GREATER_EQUAL 1.86)  # from here on Boost.Process is a compiled library
  find_package(Boost ${Boost_VERSION} EXACT CONFIG REQUIRED COMPONENTS process)
  list(PREPEND boost_process Boost::process)
endif()
find_package(OpenSSL REQUIRED COMPONENTS Crypto SSL)
# It brings no CMake config. The archive, where there is one: programs need no library at run time.
find_path(HIREDIS_INCLUDE hiredis/hiredis.h REQUIRED)
find_library(HIREDIS_LIBRARY NAMES libhiredis.a hiredis REQUIRED)
add_library(hiredis UNKNOWN IMPORTED)
set_target_properties(hiredis PROPERTIES IMPORTED_LOCATION ${HIREDIS_LIBRARY}
                      INTERFACE_INCLUDE_DIRECTORIES ${HIREDIS_INCLUDE})
# Neither this one: nodes over SSH.
find_path(SSH2_INCLUDE libssh2.h REQUIRED)
find_library(SSH2_LIBRARY ssh2 REQUIRED)
add_library(libssh2 UNKNOWN IMPORTED)
set_target_properties(libssh2 PROPERTIES IMPORTED_LOCATION ${SSH2_LIBRARY}
                      INTERFACE_INCLUDE_DIRECTORIES ${SSH2_INCLUDE})
# The archive: the agent needs no library on its host.
find_path(FUSE3_INCLUDE NAMES fuse_lowlevel.h PATH_SUFFIXES fuse3 REQUIRED)
find_library(FUSE3_ARCHIVE NAMES libfuse3.a fuse3 REQUIRED)
add_library(fuse3 UNKNOWN IMPORTED)
set_target_properties(fuse3 PROPERTIES IMPORTED_LOCATION ${FUSE3_ARCHIVE}
                      INTERFACE_INCLUDE_DIRECTORIES ${FUSE3_INCLUDE}
                      INTERFACE_LINK_LIBRARIES "${CMAKE_DL_LIBS}")
# Archives too, for its tracer. libelf reads compressed sections.
find_path(CAPSTONE_INCLUDE capstone/capstone.h REQUIRED)
find_path(ELF_INCLUDE gelf.h REQUIRED)
add_library(code_readers INTERFACE)
target_include_directories(code_readers SYSTEM INTERFACE ${CAPSTONE_INCLUDE} ${ELF_INCLUDE})
foreach(name capstone iberty elf z zstd)
  find_library(${name}_ARCHIVE NAMES lib${name}.a ${name} REQUIRED)
  target_link_libraries(code_readers INTERFACE ${${name}_ARCHIVE})
  list(APPEND reader_archives ${${name}_ARCHIVE})
endforeach()
# Last, so that a complete libelf keeps its own.
add_library(libelf_helpers STATIC cmake/libelf_helpers.cc)
target_link_libraries(code_readers INTERFACE libelf_helpers)
# etcd's gRPC API. Only the C library of gRPC is used, whose CMake config is in the C++ package.
find_package(Protobuf REQUIRED)
find_path(GRPC_INCLUDE grpc/grpc.h REQUIRED)
find_library(GRPC_LIBRARY grpc REQUIRED)
find_library(GPR_LIBRARY gpr REQUIRED)
add_library(grpc UNKNOWN IMPORTED)
set_target_properties(grpc PROPERTIES IMPORTED_LOCATION ${GRPC_LIBRARY}
                      INTERFACE_INCLUDE_DIRECTORIES ${GRPC_INCLUDE} INTERFACE_LINK_LIBRARIES ${GPR_LIBRARY})

# The archives of those libraries and of what they use, whose names differ between releases.
cmake_path(GET GRPC_LIBRARY PARENT_PATH archive_folder)
set(archives absl_* address_sorting boost_filesystem boost_process cares crypto gpr grpc jitterentropy protobuf
             re2 ssh2 ssl upb* utf8_* z zstd)
list(TRANSFORM archives REPLACE ".+" "${archive_folder}/lib\\0.a")
file(GLOB archives ${archives})
add_library(archives INTERFACE)
target_link_libraries(archives INTERFACE -Wl,--start-group ${archives} -Wl,--end-group)
# `./assay package` links this first, so that a missing archive does not show only after the build.
file(CONFIGURE OUTPUT archives_trial.cc CONTENT "int main() {}\n")
add_executable(archives-trial EXCLUDE_FROM_ALL ${CMAKE_CURRENT_BINARY_DIR}/archives_trial.cc)
target_link_libraries(archives-trial archives -static -Wl,-u,SSL_new,-u,RAND_bytes,-u,libssh2_init,-u,grpc_init)

# Loading their fifty shared objects takes longer than checking a small history. The C library stays
# shared in such a QUICK_START program, because it finds hosts and users through the machine's modules.
if(ASSAY_STATIC AND NOT ASSAY_SANITIZE)
  try_compile(ASSAY_ARCHIVES_LINK SOURCE_FROM_CONTENT trial.cc "int main() {}"
              LINK_OPTIONS -Wl,-u,SSL_new,-u,RAND_bytes,-u,libssh2_init,-u,grpc_init
              LINK_LIBRARIES -Wl,--start-group ${archives} -Wl,--end-group)
endif()

# assay_dependency(NAME library...): these libraries, or the archives in a program that asks for them.
function(assay_dependency name)
  add_library(${name}_shared INTERFACE)
  target_link_libraries(${name}_shared INTERFACE ${ARGN})
  add_library(${name} INTERFACE)
  target_link_libraries(${name} INTERFACE $<IF:$<BOOL:$<TARGET_PROPERTY:ASSAY_ARCHIVES>>,archives,${name}_shared>)
endfunction()
assay_dependency(boost_process ${boost_process})
assay_dependency(crypto OpenSSL::Crypto)
assay_dependency(grpc_client grpc protobuf::libprotobuf)
assay_dependency(ssh2 libssh2)
assay_dependency(tls OpenSSL::SSL)

# Some systems lack archives that the agent needs, or have incomplete ones. The linker looks only at
# the members that are used, so the trial asks for a function of each.
set(trial_options fuse_session_mount cs_open cplus_demangle elf_begin elf_strptr elf_end inflate ZSTD_decompress)
list(TRANSFORM trial_options PREPEND -Wl,-u,)
set(remedy "")
if(ASSAY_STATIC AND NOT ASSAY_SANITIZE)
  list(APPEND trial_options -static)
  string(CONCAT remedy "\nInstall the static libraries, or run `cmake --preset release -DASSAY_STATIC=OFF`. "
                       "SSH hosts then need the same shared libraries.")
endif()
try_compile(agent_links SOURCES ${PROJECT_SOURCE_DIR}/cmake/libelf_helpers.cc
            SOURCE_FROM_CONTENT trial.cc "int main() { throw 0; }" NO_CACHE
            LINK_OPTIONS ${trial_options} LINK_LIBRARIES fuse3 ${reader_archives} Threads::Threads OUTPUT_VARIABLE output)
if(NOT agent_links)
  string(REGEX MATCH "[^\n]*(undefined|cannot find|attempted static|error:)[^\n]*" reason "${output}")
  message(FATAL_ERROR "Cannot link the agent's libraries: ${reason}${remedy}")
endif()

find_package(GTest)
find_package(benchmark)
