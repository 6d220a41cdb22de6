#include "targets/agent/process/image_roots.h"

#include <fcntl.h>
#include <sys/wait.h>

#include <csignal>
#include <cstdio>

#include "targets/agent/files.h"
#include "targets/agent/process/account.h"
#include "targets/agent/process/image_process.h"
#include "targets/agent/process/image_root.h"
#include "targets/agent/process/send_signal.h"

namespace assay::agent {

// A helper builds them, says how that went, and waits until they are open here.
Result<ImageRoots::Namespaces> ImageRoots::make_namespaces(const FileView& view) {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return errno_error("cannot create a pipe");
  const Fd report(ends[0]);
  const auto helper =
      spawn({.out = Fd(ends[1]).get(), .body = [&view] {
               const auto built = build_image_root(view);
               ::dprintf(STDOUT_FILENO, "%s\n", built ? "" : built.error().message.c_str());
               ::close(STDOUT_FILENO);
               return ::pause();
             }});
  if (!helper) return helper.error();
  std::string said;
  char block[512];
  for (ssize_t n; (n = ::read(report.get(), block, sizeof block)) > 0;) said.append(block, n);
  const auto open_namespace = [&](const char* kind) {
    const std::string path = "/proc/" + std::to_string(*helper) + "/ns/" + kind;
    return Fd(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  };
  Namespaces made{::geteuid() == 0 ? Fd() : open_namespace("user"), open_namespace("mnt")};
  if (said == "\n" && !made.mounts) said = errno_error("cannot open its namespace").message;
  send_signal(*helper, SIGKILL);
  ::waitpid(*helper, nullptr, 0);
  if (said == "\n") return made;
  return environment_error("cannot run an image here: " +
                           (said.empty() ? "its helper exited" : said.substr(0, said.find('\n'))));
}

Result<ChildSpec> ImageRoots::spec_for(Task task, const ChildSpec& spec) {
  auto found = images_.find(spec.view.image);
  if (found == images_.end()) {
    auto made = make_namespaces(spec.view);
    if (!made) return made.error();
    found = images_.emplace(spec.view.image, std::move(*made)).first;
  }
  const auto account = spec.user.empty() ? Account{} : find_account(spec.user);
  if (!account) return account.error();
  // spawn() closes all descriptors in the child.
  const auto ours = [](const Fd& fd) {
    return fd ? "/proc/" + std::to_string(::getpid()) + "/fd/" + std::to_string(fd.get()) : "";
  };
  const ImageProcess process{spec, *account, ours(found->second.user), ours(found->second.mounts)};
  ChildSpec child{.in = spec.in, .out = spec.out, .err = spec.err, .prepare = spec.prepare};
  if (task == Task::kRun) {
    child.execute = [process] { return execute_in_image(process).error(); };
  } else {
    child.body = [process] {
      const auto done = prepare_volumes(process);
      if (!done) ::dprintf(STDERR_FILENO, "%s\n", done.error().message.c_str());
      return done ? 0 : 127;
    };
  }
  return child;
}

Result<ChildSpec> ImageRoots::inside(const ChildSpec& spec) { return spec_for(Task::kRun, spec); }

Result<ChildSpec> ImageRoots::preparing(const ChildSpec& spec) {
  return spec_for(Task::kPrepare, spec);
}

}  // namespace assay::agent
