# The functions that each folder's CMakeLists.txt uses. No source file is listed anywhere.
include(GoogleTest)
include(cmake/test_labels.cmake)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${test_labels_file})

# assay_sources(OUT KIND folder...): the files of these folders that are of one kind: LIBRARY,
# TEST (x_test.cc), BENCH (x_bench.cc) or FUZZ (x_fuzz.cc). A main.cc belongs to assay_program.
function(assay_sources out kind)
  list(TRANSFORM ARGN APPEND /*.cc)
  file(GLOB files CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} ${ARGN})
  if(kind STREQUAL LIBRARY)
    list(FILTER files EXCLUDE REGEX "(_test|_bench|_fuzz|(^|/)main)\\.cc$")
  else()
    string(TOLOWER ${kind} suffix)
    list(FILTER files INCLUDE REGEX "_${suffix}\\.cc$")
  endif()
  set(${out} ${files} PARENT_SCOPE)
endfunction()

# assay_add_unit(TARGET UNIT file...): files that a unity build compiles together.
function(assay_add_unit target unit)
  target_sources(${target} PRIVATE ${ARGN})
  set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
  string(MAKE_C_IDENTIFIER "in/${unit}" group)
  set_source_files_properties(${ARGN} PROPERTIES UNITY_GROUP ${group})
endfunction()

# assay_add_folders(TARGET entry...): a unit for each entry, which is a folder or several as `a+b`.
# Every unit instantiates and optimizes the same templates again, so related folders share one.
function(assay_add_folders target)
  foreach(entry ${ARGN})
    string(REPLACE + ";" folders ${entry})
    assay_sources(files LIBRARY ${folders})
    list(GET folders 0 first)
    assay_add_unit(${target} ${first} ${files})
  endforeach()
  assay_precompiled(${target} library_headers)
endfunction()

# assay_module(NAME FOLDERS entry... [DEPS library...] ...): the library NAME, the programs
# NAME_test and NAME_bench, and a fuzzer per x_fuzz.cc.
#   COLD         further entries, of code that runs per command or fault and not per operation.
#                It gets -O1, which compiles a quarter faster
#   DEPS         the arrows of docs/internals/architecture.md
#   TEST_DEPS    further libraries, and TEST_NEEDS programs, for tests and benchmarks
#   OPTIMIZED    the test files that run for longer than it takes to optimize them
#   PLANTED      its tests and benchmarks get the store with planted bugs (targets/CMakeLists.txt)
#   SERIAL       its tests start clusters and run one at a time, except that those which match the
#   SECOND_LANE  GoogleTest filter queue separately, and the suite Alone has the machine to itself
#   ALONE        only the latter
#   SECOND_TIER  none of its tests is in the first tier, which therefore does not build them
function(assay_module name)
  cmake_parse_arguments(PARSE_ARGV 1 M "SERIAL;ALONE;PLANTED;SECOND_TIER" "SECOND_LANE" "FOLDERS;COLD;DEPS;TEST_DEPS;TEST_NEEDS;OPTIMIZED")
  string(REPLACE + ";" folders "${M_FOLDERS};${M_COLD}")
  assay_sources(sources LIBRARY ${folders})
  if(sources)
    add_library(${name} STATIC)
    assay_add_folders(${name} ${M_FOLDERS})
    target_link_libraries(${name} PUBLIC ${M_DEPS} Threads::Threads)
    if(M_COLD)
      add_library(${name}_cold OBJECT)
      assay_add_folders(${name}_cold ${M_COLD})
      target_compile_options(${name}_cold PRIVATE $<$<CONFIG:Release>:-O1>)
      target_link_libraries(${name}_cold PRIVATE ${M_DEPS})
      target_sources(${name} PRIVATE $<TARGET_OBJECTS:${name}_cold>)
    endif()
  else()
    add_library(${name} INTERFACE)
    target_link_libraries(${name} INTERFACE ${M_DEPS})
  endif()
  assay_sources(fuzzers FUZZ ${folders})
  if(ASSAY_FUZZ)
    foreach(source ${fuzzers})
      cmake_path(GET source STEM fuzzer)
      add_executable(${fuzzer} ${source})
      target_link_options(${fuzzer} PRIVATE -fsanitize=fuzzer)
      target_link_libraries(${fuzzer} PRIVATE ${name})
      add_dependencies(fuzzers ${fuzzer})
    endforeach()
  elseif(ASSAY_PROGRAMS)
    assay_sources(tests TEST ${folders})
    if(tests AND GTest_FOUND)
      list(REMOVE_ITEM tests ${M_OPTIMIZED})
      set(tier tier1)
      if(M_SECOND_TIER)
        set(tier tier2)
      endif()
      assay_module_executable(${name}_test ${tier} "GTest::gmock;GTest::gtest_main" ${tests})
      assay_module_tests()
    endif()
    foreach(source ${fuzzers})
      assay_module_replay(${source})
    endforeach()
    assay_sources(benches BENCH ${folders})
    if(benches AND benchmark_FOUND)
      assay_module_executable(${name}_bench benches benchmark::benchmark_main ${benches})
      set_target_properties(${name}_bench PROPERTIES EXCLUDE_FROM_ALL ON)
    endif()
  endif()
endfunction()

# These three read the arguments of assay_module.
function(assay_module_executable target group framework)
  add_executable(${target})
  foreach(file ${ARGN})
    cmake_path(GET file PARENT_PATH folder)
    assay_add_unit(${target} "${folder}" ${file})
  endforeach()
  target_link_libraries(${target} PRIVATE ${name} ${M_TEST_DEPS} testing_support ${framework})
  set_target_properties(${target} PROPERTIES ASSAY_PLANTED ${M_PLANTED})
  if(M_TEST_NEEDS)
    add_dependencies(${target} ${M_TEST_NEEDS})
  endif()
  add_dependencies(${group} ${target})
endfunction()

# A test that passes the files in testdata/x_fuzz to x_fuzz.cc, without libFuzzer.
function(assay_module_replay source)
  cmake_path(GET source STEM fuzzer)
  cmake_path(GET source PARENT_PATH folder)
  add_executable(${fuzzer} ${source})
  target_compile_options(${fuzzer} PRIVATE -O0)
  target_link_libraries(${fuzzer} PRIVATE ${name} replay_main)
  add_dependencies(tier1 ${fuzzer})
  assay_script_test(FuzzSeeds.${fuzzer} 120 ${fuzzer} ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/testdata/${fuzzer})
endfunction()

function(assay_module_tests)
  # Optimizing a test takes longer than running it (docs/internals/measurements.md).
  target_compile_options(${name}_test PRIVATE -O0)
  assay_precompiled(${name}_test test_headers)
  # The linker keeps the first copy of an inline function, and takes these objects before the tests'
  # own. Otherwise the library too would run the unoptimized copies.
  if(sources)
    target_sources(${name}_test PRIVATE $<TARGET_OBJECTS:${name}>)
  endif()
  if(M_COLD)
    target_sources(${name}_test PRIVATE $<TARGET_OBJECTS:${name}_cold>)
  endif()
  if(M_OPTIMIZED)
    add_library(${name}_optimized_tests OBJECT ${M_OPTIMIZED})
    set_target_properties(${name}_optimized_tests PROPERTIES UNITY_BUILD OFF ASSAY_PLANTED ${M_PLANTED})
    target_link_libraries(${name}_optimized_tests PRIVATE ${name} ${M_TEST_DEPS} GTest::gmock)
    target_sources(${name}_test PRIVATE $<TARGET_OBJECTS:${name}_optimized_tests>)
  endif()
  set(discover ${name}_test NO_PRETTY_VALUES DISCOVERY_MODE PRE_TEST DISCOVERY_TIMEOUT 60)
  set(properties TIMEOUT 600)
  set(filter "*")
  if(M_SECOND_LANE OR M_ALONE)
    set(filter "-Alone.*:${M_SECOND_LANE}")
    gtest_discover_tests(${discover} TEST_FILTER Alone.* TEST_LIST ${name}_alone PROPERTIES ${properties} RUN_SERIAL ON)
  endif()
  if(M_SECOND_LANE)
    gtest_discover_tests(${discover} TEST_FILTER ${M_SECOND_LANE} TEST_LIST ${name}_second
                         PROPERTIES ${properties} RESOURCE_LOCK second_cluster COST 100)
  endif()
  if(M_SERIAL)
    list(APPEND properties RESOURCE_LOCK cluster COST 100)  # first, and all else beside them
  endif()
  gtest_discover_tests(${discover} TEST_FILTER ${filter} TEST_LIST ${name}_others PROPERTIES ${properties})
  file(CONFIGURE OUTPUT ${name}_labels.cmake @ONLY CONTENT [[
include("@PROJECT_SOURCE_DIR@/cmake/test_labels.cmake")
assay_label_tests(@name@ @tier@ ${@name@_alone} ${@name@_second} ${@name@_others})
]])
  set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${CMAKE_CURRENT_BINARY_DIR}/${name}_labels.cmake)
endfunction()

# assay_program(NAME MAIN [DEPS library...] ...). STATIC ones run on nodes that have no libraries.
# They are stripped unless they keep their SYMBOLS, for thread stalls and code coverage.
# PORTABLE ones are static whatever the options, with the archives of assay_dependency.
# QUICK_START ones use those archives too, if the system has them all.
# EXTRA ones are not among `programs`, which `./assay` builds before every command.
function(assay_program name main)
  cmake_parse_arguments(PARSE_ARGV 2 P "STATIC;SYMBOLS;PORTABLE;QUICK_START;EXTRA;PLANTED" "" "DEPS")
  if(ASSAY_FUZZ)
    return()
  endif()
  add_executable(${name} ${main})
  assay_precompiled(${name} library_headers)
  target_link_libraries(${name} PRIVATE ${P_DEPS})
  set_target_properties(${name} PROPERTIES ASSAY_PLANTED ${P_PLANTED} ASSAY_ARCHIVES ${P_PORTABLE}
                                           EXCLUDE_FROM_ALL ${P_PORTABLE})
  if(P_PORTABLE OR (P_STATIC AND ASSAY_STATIC AND NOT ASSAY_SANITIZE))
    target_link_options(${name} PRIVATE -static $<IF:$<BOOL:${P_SYMBOLS}>,-Wl$<COMMA>--strip-debug,-s> -Wl,--gc-sections)
  endif()
  if(P_QUICK_START AND ASSAY_ARCHIVES_LINK AND ASSAY_STATIC AND NOT ASSAY_SANITIZE)
    set_target_properties(${name} PROPERTIES ASSAY_ARCHIVES ON)
    target_link_options(${name} PRIVATE -no-pie -static-libstdc++ -static-libgcc -Wl,--gc-sections)
  endif()
  if(NOT P_EXTRA)
    add_dependencies(programs ${name})
  endif()
endfunction()

# assay_embed(TARGET HEADER FUNCTION pattern...): defines FUNCTION, which HEADER declares, to return
# the names and texts of the matching files.
function(assay_embed target header function)
  file(GLOB files CONFIGURE_DEPENDS ${ARGN})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${files})
  set(entries "")
  foreach(file ${files})
    cmake_path(GET file FILENAME name)
    file(READ ${file} content)
    string(APPEND entries "      {\"${name}\", R\"embedded(${content})embedded\"},\n")
  endforeach()
  file(CONFIGURE OUTPUT ${function}.cc @ONLY CONTENT [[
// Generated from the files named below.
#include "@header@"

const std::vector<std::pair<std::string_view, std::string_view>>& assay::@function@() {
  static const std::vector<std::pair<std::string_view, std::string_view>> files = {
@entries@  };
  return files;
}
]])
  target_sources(${target} PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/${function}.cc)
endfunction()

# assay_script_test(NAME TIMEOUT command...)
function(assay_script_test name timeout)
  if(ASSAY_FUZZ)  # it has none of the programs that a command may name
    return()
  endif()
  add_test(NAME ${name} COMMAND ${ARGN})
  set_tests_properties(${name} PROPERTIES TIMEOUT ${timeout})
  assay_label_tests(scripts tier1 ${name})
endfunction()
