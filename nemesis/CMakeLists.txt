assay_module(nemesis FOLDERS . DEPS targets_api workloads_gen TEST_DEPS targets targets_backends_process)
