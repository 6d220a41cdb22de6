// Masks credentials in what the nodes wrote themselves: logs, configuration and data.
#pragma once

#include "results/stored/store.h"

namespace assay {

// Once the nodes have stopped. Data that the user asked to keep must still open, so it is spared.
void mask_node_files(const RunFolder& folder, bool spares_data);

}  // namespace assay
