// Runs processes in unpacked container images, without a container runtime.
//
// Each image gets a mount namespace whose root is an overlay: the image itself is never written,
// and changes stay in memory for as long as this object lives. Processes share the caller's network
// and process ids, so that faults reach them like any others.
#pragma once

#include <map>
#include <string>

#include "checkers/base/error.h"
#include "targets/agent/fd.h"
#include "targets/agent/process/child.h"
#include "targets/api/file_view.h"

namespace assay::agent {

class ImageRoots {
 public:
  // A spec that runs `spec` in its view's image. It inherits no variables but the run's marks. The
  // image is entered after spawn() has returned, because the data folder may block: a failure from
  // then on is a line on standard error and exit code 127.
  Result<ChildSpec> inside(const ChildSpec& spec);
  // A spec that fills the view's missing volumes from the image, and gives the folder to the user.
  Result<ChildSpec> preparing(const ChildSpec& spec);

 private:
  struct Namespaces {
    Fd user, mounts;  // the first only without root
  };
  enum class Task : uint8_t { kRun, kPrepare };

  Result<ChildSpec> spec_for(Task task, const ChildSpec& spec);
  static Result<Namespaces> make_namespaces(const FileView& view);

  std::map<std::string, Namespaces> images_;
};

}  // namespace assay::agent
