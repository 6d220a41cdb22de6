# The library assay::checkers (histories, checkers and models), for find_package and FetchContent.
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)
set(package_dir ${CMAKE_INSTALL_LIBDIR}/cmake/assay)
set(forwarders ${PROJECT_BINARY_DIR}/forwarders)

foreach(target checkers checkers_history)
  set_target_properties(${target} PROPERTIES OUTPUT_NAME assay_${target})
  target_compile_features(${target} PUBLIC cxx_std_20)
  target_include_directories(${target} INTERFACE $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}/assay>)
  add_library(assay::${target} ALIAS ${target})
  if(NOT PROJECT_IS_TOP_LEVEL)
    target_include_directories(${target} INTERFACE $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}> $<BUILD_INTERFACE:${forwarders}>)
  endif()
endforeach()
install(TARGETS checkers checkers_history EXPORT assay
        ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR} COMPONENT checkers)
install(DIRECTORY checkers DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/assay COMPONENT checkers
        FILES_MATCHING PATTERN "*.h"
        PATTERN "testing_*" EXCLUDE PATTERN "*oracle*.h" EXCLUDE PATTERN "random_histories.h" EXCLUDE
        PATTERN "formatting.h" EXCLUDE PATTERN "equal_span.h" EXCLUDE PATTERN "op_classes.h" EXCLUDE
        PATTERN "reg_sim.h" EXCLUDE PATTERN "testdata" EXCLUDE PATTERN "example" EXCLUDE)
# A released header that has moved keeps its include path through a forwarding header.
file(STRINGS cmake/released_headers.txt moves REGEX "^checkers/.* ")
foreach(move ${moves})
  separate_arguments(move)
  list(POP_FRONT move from to)
  file(CONFIGURE OUTPUT ${forwarders}/${from} CONTENT "#include \"${to}\"\n")
endforeach()
install(DIRECTORY ${forwarders}/checkers DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/assay COMPONENT checkers)
install(EXPORT assay NAMESPACE assay:: FILE assay-targets.cmake DESTINATION ${package_dir} COMPONENT checkers)
write_basic_package_version_file(${PROJECT_BINARY_DIR}/assay-config-version.cmake COMPATIBILITY SameMinorVersion)
install(FILES cmake/assay-config.cmake cmake/library_dependencies.cmake ${PROJECT_BINARY_DIR}/assay-config-version.cmake
        DESTINATION ${package_dir} COMPONENT checkers)
