# First, because Ninja keeps this order, and would end with this large unit on one core.
assay_module(harness_cli PLANTED COLD cli DEPS harness results_index)
# Whatever links the harness links the simulator, and with it the planted bugs.
assay_module(harness PLANTED
             FOLDERS run+run/fill
             COLD .+plan+trial suite+suite/planning+suite/choosing
                  suite/executing+suite/recording+suite/certify calibrate+compare+experiment+shrink
             DEPS nemesis workloads results targets targets_backends_sim)
assay_embed(harness harness/experiment/experiments_data.h experiment_files experiment/definitions/*.json)
assay_embed(harness harness/calibrate/likely_runs.h likely_case_files calibrate/likely_cases.json)
assay_embed(harness harness/suite/planning/profile.h profile_files suite/profiles/*.json)

set(commit_source ${CMAKE_CURRENT_BINARY_DIR}/build_commit.cc)
add_custom_target(build_commit BYPRODUCTS ${commit_source} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR} VERBATIM
                  COMMAND ${CMAKE_COMMAND} -DOUTPUT=${commit_source} -P cmake/build_commit.cmake)
target_sources(harness PRIVATE ${commit_source})
add_dependencies(harness build_commit)

set(starter ${PROJECT_SOURCE_DIR}/targets/adapters/examples/starter)
set(libraries ${PROJECT_SOURCE_DIR}/targets/adapters/libraries)
assay_embed(harness_cli harness/cli/init.h starter_files ${starter}/starter.json ${starter}/*.py ${starter}/go/*.go
            ${starter}/go/workload/*.go ${starter}/java/*.java
            ${libraries}/python/*.py ${libraries}/go/*.go ${libraries}/java/*.java)
assay_program(assay cli/main.cc QUICK_START PLANTED DEPS harness_cli)
# The packages' `assay`, which runs on any Linux.
assay_program(assay-static "cli/main.cc;cli/static/runtime.cc" PORTABLE EXTRA PLANTED DEPS harness_cli)

set(mostly_waiting SlurmRun RedisRun SecuredEtcd ExecRun ZooKeeperRun SqlRun EtcdFindings Guide Try TracedRun
                   GroupedStores OwnWorkloads ProtocolClients ImageRun */FlawedStores */AgedStores AgedSuites */Mistakes */Endings */ShippedStores HostsRun LabCommand */NodeFaultRuns)
list(JOIN mostly_waiting ".*:" mostly_waiting)
assay_module(harness_e2e PLANTED SERIAL SECOND_LANE "${mostly_waiting}.*" FOLDERS e2e
             DEPS harness_cli testing_support TEST_NEEDS programs exec-rehearsal)
assay_module(harness_e2e_system PLANTED SECOND_TIER SERIAL SECOND_LANE "${mostly_waiting}.*" FOLDERS e2e/system
             DEPS harness_e2e TEST_NEEDS programs exec-rehearsal)
assay_module(harness_e2e_sim PLANTED ALONE FOLDERS e2e/sim DEPS harness_e2e TEST_NEEDS assay)
# It defines the functions of targets/registry.cc, so its only target is the model store.
assay_module(harness_oracle PLANTED FOLDERS testing/oracle DEPS harness testing_support OPTIMIZED testing/oracle/oracle_test.cc)

assay_script_test(EveryLinkInTheManualResolves 120 ${CMAKE_CURRENT_SOURCE_DIR}/e2e/docs_test.py)
assay_script_test(OutputsEqualTheGoldenFiles 300 ${CMAKE_CURRENT_SOURCE_DIR}/e2e/golden_test.py $<TARGET_FILE:assay>)
assay_script_test(TheLibrariesInstallWithTheirTools 600 ${libraries}/packages_test.py $<TARGET_FILE:assay>)
assay_script_test(RankingCasesRefusesAnUnknownBug 60 ${CMAKE_CURRENT_SOURCE_DIR}/calibrate/rank_cases_test.py $<TARGET_FILE:assay>)
assay_script_test(ThePublishedBugsAreScored 120 ${CMAKE_CURRENT_SOURCE_DIR}/e2e/published/benchmark_test.py $<TARGET_FILE:assay>)
foreach(preset dev asan fuzz)
  assay_script_test(PresetConfigures.${preset} 300 ${CMAKE_COMMAND} --fresh -S ${PROJECT_SOURCE_DIR} --preset ${preset}
                    -B ${CMAKE_CURRENT_BINARY_DIR}/presets/${preset})
endforeach()
assay_script_test(FuzzersFindNothingInFiveSeconds 1800 ${CMAKE_CURRENT_SOURCE_DIR}/e2e/fuzz.sh ${PROJECT_SOURCE_DIR} 5)
