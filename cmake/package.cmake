# Installs the programs with their manual and examples. package.sh packs the result.
set(generated ${PROJECT_BINARY_DIR}/generated)
file(MAKE_DIRECTORY ${generated})
add_custom_command(OUTPUT ${generated}/assay.1 ${generated}/assay.bash DEPENDS assay VERBATIM
                   COMMAND assay man > ${generated}/assay.1
                   COMMAND assay completion bash > ${generated}/assay.bash)
add_custom_target(manual ALL DEPENDS ${generated}/assay.1 ${generated}/assay.bash)
add_dependencies(programs manual)

set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME programs)
set_target_properties(assay PROPERTIES INSTALL_RPATH_USE_LINK_PATH ON)
install(TARGETS assay assay-agent assay-raft assay-naive)
install(TARGETS assay-raft-planted OPTIONAL)
install(FILES ${generated}/assay.1 DESTINATION ${CMAKE_INSTALL_MANDIR}/man1)
install(FILES ${generated}/assay.bash DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions RENAME assay)
install(FILES README.md CHANGELOG.md CONTRIBUTING.md Containerfile LICENSE TYPE DOC)
install(DIRECTORY results/published DESTINATION ${CMAKE_INSTALL_DOCDIR}/results)
install(DIRECTORY docs TYPE DOC)
set(shared ${CMAKE_INSTALL_DATADIR}/assay)
install(DIRECTORY targets/adapters/examples harness/suite/profiles DESTINATION ${shared}
        USE_SOURCE_PERMISSIONS PATTERN __pycache__ EXCLUDE)
install(DIRECTORY checkers/models/example/ DESTINATION ${shared}/examples/counter PATTERN test.sh EXCLUDE)
# assay looks for shipped descriptions relative to itself, in the build tree too.
install(DIRECTORY targets/adapters/shipped/ DESTINATION share/assay/targets
        USE_SOURCE_PERMISSIONS PATTERN __pycache__ EXCLUDE)
install(DIRECTORY targets/adapters/libraries DESTINATION share/assay PATTERN __pycache__ EXCLUDE PATTERN *_test.py EXCLUDE
        PATTERN *Test.java EXCLUDE PATTERN conformance EXCLUDE)
# The manual and the examples link to each other by their paths in the repository.
install(DIRECTORY targets/adapters/examples targets/adapters/shipped DESTINATION ${CMAKE_INSTALL_DOCDIR}/targets/adapters
        PATTERN __pycache__ EXCLUDE)
install(CODE "set(source \"${PROJECT_SOURCE_DIR}\")
              get_filename_component(manual \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_DOCDIR}\" ABSOLUTE)"
        SCRIPT ${CMAKE_CURRENT_LIST_DIR}/install_linked_files.cmake)
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/share/assay)
file(CREATE_LINK ${PROJECT_SOURCE_DIR}/targets/adapters/libraries ${PROJECT_BINARY_DIR}/share/assay/libraries SYMBOLIC)
file(CREATE_LINK ${PROJECT_SOURCE_DIR}/targets/adapters/shipped ${PROJECT_BINARY_DIR}/share/assay/targets SYMBOLIC)
install(PROGRAMS checkers/verify_proof.py DESTINATION ${shared})
# Parts of these are linked into the programs.
file(GLOB notices /usr/share/doc/lib*/copyright /usr/share/doc/nlohmann*/copyright /usr/share/doc/zlib*/copyright)
foreach(notice ${notices})
  if(notice MATCHES "/(lib(absl|boost[0-9.]+|c-ares|c6|capstone|cli11|elf|fmt|fuse3|grpc|hiredis|iberty|protobuf|re2|ssh2-1|ssl|stdc\\+\\+-[0-9]+|zstd)|nlohmann-json3|zlib1g)-dev/")
    install(FILES ${notice} DESTINATION ${CMAKE_INSTALL_DOCDIR}/licenses RENAME ${CMAKE_MATCH_1})
  endif()
endforeach()

set(flags)
if(ASSAY_SANITIZE)
  set(flags -fsanitize=${ASSAY_SANITIZE})
endif()
assay_script_test(AModelOfOnesOwnIsBuiltAgainstTheInstalledPackage 300 ${PROJECT_SOURCE_DIR}/checkers/models/example/test.sh
                  ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR} ${CMAKE_CXX_COMPILER} ${flags})
assay_script_test(InstallingPackagesLeavesNoServiceEnabled 120 ${CMAKE_CURRENT_LIST_DIR}/install_packages_test.py)
assay_script_test(ABuildReportsItsProgress 120 ${CMAKE_CURRENT_LIST_DIR}/progress_test.py)
assay_script_test(TheActionInstallsTheRightPackage 60 ${PROJECT_SOURCE_DIR}/.ci/action_test.py)
if(NOT ASSAY_SANITIZE)
  add_dependencies(tier2 assay-static)
  assay_script_test(ThePackagesWorkOutsideTheSourceTree 900 ${CMAKE_CURRENT_LIST_DIR}/package_test.sh ${PROJECT_BINARY_DIR})
  assay_script_test(TheLibraryIsUsableThroughFetchContent 900 ${CMAKE_CURRENT_LIST_DIR}/fetch_content_test.sh)
endif()
