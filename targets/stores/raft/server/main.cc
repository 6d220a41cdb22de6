#include "targets/stores/raft/server/server.h"

int main(int argc, char** argv) { return assay::raft::server_main({argv + 1, argv + argc}); }
