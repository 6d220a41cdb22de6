assay_module(workloads_gen FOLDERS gen DEPS checkers_history)
assay_module(workloads FOLDERS . DEPS workloads_gen checkers)
