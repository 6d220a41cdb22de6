assay_module(checkers_history FOLDERS base+history+claims+timeline formats
             DEPS nlohmann_json::nlohmann_json assay::compression)
set_source_files_properties(base/formatting.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON)
assay_module(checkers
             FOLDERS judging+witness+events cluster+foreign+planted invariants+versions+api+messaging txn+program+models
                     linearizable+linearizable/direct+linearizable/explain+linearizable/generic+linearizable/register
             DEPS checkers_history
             # These search millions of states.
             OPTIMIZED linearizable/register/search_test.cc linearizable/register/unique_test.cc
                       linearizable/generic/general_search_test.cc linearizable/direct/direct_test.cc
                       txn/oracle_test.cc versions/versioned_brute_force_test.cc versions/watch_brute_force_test.cc)

# The only file that knows where this build is, so that ccache can share all others between clones.
set_property(SOURCE testing/testing_paths.cc PROPERTY COMPILE_DEFINITIONS ASSAY_SOURCE_DIR="${PROJECT_SOURCE_DIR}"
             ASSAY_BIN_DIR="${CMAKE_RUNTIME_OUTPUT_DIRECTORY}")
add_library(testing_support STATIC EXCLUDE_FROM_ALL testing/testing_paths.cc testing/test_history.cc)
set_target_properties(testing_support PROPERTIES UNITY_BUILD OFF)
target_link_libraries(testing_support PUBLIC checkers_history)
add_library(replay_main STATIC EXCLUDE_FROM_ALL testing/replay_main.cc)
