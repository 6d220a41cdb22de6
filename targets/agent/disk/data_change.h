// When a store last changed its data.
#pragma once

#include <cstdint>
#include <string>

namespace assay::agent {

// The latest change time, in ns, of the files below `files`, which is a path to `data_folder`; 0 if
// there are none. It leaves out process ids, and what those patterns of `scratch` (as in
// StrayFiles) match that begin with the data folder. It blocks.
int64_t last_data_change(const std::string& files, const std::string& data_folder,
                         const std::string& scratch);

}  // namespace assay::agent
