assay_module(nemesis COLD .+faults+schedule DEPS targets_api workloads_gen TEST_DEPS targets targets_backends_process)
