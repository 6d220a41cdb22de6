// The member "view" of the agent's requests.
#pragma once

#include <nlohmann/json.hpp>

#include "targets/api/file_view.h"

namespace assay {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(FileView, folder, files, image, volumes, host_name,
                                                addresses)

}  // namespace assay
