#include "harness/run/open_node.h"

#include <filesystem>
#include <fstream>

#include "harness/plan/upgrade.h"
#include "harness/run/real_loop.h"
#include "harness/run_id.h"
#include "targets/backends/process/local/local_node.h"

namespace assay {
namespace {

namespace fs = std::filesystem;

constexpr const char* kData = "data";
constexpr int64_t kBytesMax = 256 << 20;         // of one node
constexpr int64_t kHurriedBytesMax = 1 << 20;    // where somebody waits for the end
constexpr int64_t kPieceBytes = 256 << 10;       // between two looks whether somebody does

void open_here(RealLoop& loop, const Plan& plan, const RunFolder& folder, const NodeInfo& node,
               Node::Done<RemoteNode> done) {
  LocalNodeOptions options;
  options.index = node.index;
  options.name = node.name;
  options.run_id = run_id_of(folder);
  options.agent_path = plan.layout.bin_dir + "/assay-agent";
  options.data_folder = node.folder + "/" + kData;
  options.agent_log = node.folder + "/agent.log";
  options.private_network = plan.in_private_net();
  start_local_node(loop.context(), loop, options,
                   [done = std::move(done), folder = node.folder](auto opened) {
                     if (!opened) return done(opened.error());
                     done(RemoteNode{.node = std::move(*opened), .folder = folder});
                   });
}

// The agent, and those programs of the target that are ours to bring.
std::vector<std::string> programs_of(const Plan& plan) {
  const std::string& ours = plan.layout.bin_dir;
  std::vector<std::string> programs{ours + "/assay-agent"};
  for (const std::string& path : uploads_of(plan)) programs.push_back(path);
  if (plan.target->is_described()) return programs;  // a description names its uploads
  for (const std::string& path : binaries_of(plan))
    if (path.starts_with(ours + "/")) programs.push_back(path);
  return programs;
}

std::vector<ImageArchive> images_of(const Plan& plan, int node) {
  std::vector<ImageArchive> images;
  std::vector<const Target*> versions{plan.target.get()};
  for (const PlannedVariant& later : plan.upgrades) versions.push_back(later.target.get());
  for (const Target* version : versions)
    if (auto image = version->installation().image_archive(node))
      images.push_back(std::move(*image));
  return images;
}

void open_there(RealLoop& loop, const Plan& plan, const RunFolder& folder, const NodeInfo& node,
                Node::Done<RemoteNode> done) {
  Host host = plan.hosts[node.index % plan.hosts.size()];
  host.name = node.name;
  const RemoteNodeOptions options{.host = host,
                                  .run_id = run_id_of(folder),
                                  .programs = programs_of(plan),
                                  .images = images_of(plan, node.index),
                                  .agent_log = folder.node_path(node.name) + "/agent.log",
                                  .is_guest = node.index >= std::ssize(plan.hosts)};
  start_remote_node(loop.context(), loop, options, [done](Result<RemoteNode> opened) {
    if (!opened) return done(std::move(opened));
    const auto remote = std::make_shared<RemoteNode>(std::move(*opened));
    remote->node->make_folder(remote->folder + "/" + kData, [remote, done](Result<void> made) {
      if (!made) return done(made.error());
      done(std::move(*remote));
    });
  });
}

// One file after the other.
class Fetching : public std::enable_shared_from_this<Fetching> {
 public:
  Fetching(const NodeInfo& info, Node& node, std::string into, Hurry hurry,
           std::function<void()> done)
      : from_(info.folder),
        node_(node),
        into_(std::move(into)),
        hurry_(std::move(hurry)),
        done_(std::move(done)) {}

  void begin() {
    node_.list(from_, [self = shared_from_this()](Result<std::vector<FileEntry>> listed) {
      if (!listed) {
        self->complain(listed.error().message);
        return self->remove();
      }
      self->entries_ = std::move(*listed);
      self->next();
    });
  }

 private:
  void next() {
    for (at_byte_ = 0; at_ < entries_.size(); ++at_) {
      const FileEntry& entry = entries_[at_];
      if (!entry.is_file || entry.path.starts_with('.')) continue;  // those are the disk program's
      if (is_wanted(entry) && fits(entry)) return fetch(entry);
      complain(entry.path + ": not collected, " +
               (is_wanted(entry) ? std::to_string(entry.bytes) + " bytes exceed the size limit"
                                 : "the run had to stop quickly"));
    }
    remove();
  }

  bool is_wanted(const FileEntry& entry) const {
    return !*hurry_ || !entry.path.starts_with(std::string(kData) + "/");
  }
  // What is still to come of it; in a hurry other bytes count than before.
  bool fits(const FileEntry& entry) {
    if (*hurry_ && !hurries_) {
      hurries_ = true;
      room_ = kHurriedBytesMax;
    }
    return entry.bytes - at_byte_ <= room_;
  }

  void fetch(const FileEntry& entry) {
    const fs::path target = fs::path(into_) / entry.path;
    std::error_code error;
    fs::create_directories(target.parent_path(), error);
    file_ = std::ofstream(target, std::ios::binary);
    fetch_piece();
  }

  void fetch_piece() {
    node_.fetch(from_ + "/" + entries_[at_].path, at_byte_, kPieceBytes,
                [self = shared_from_this()](const Result<FileContent>& got) { self->keep(got); });
  }

  void keep(const Result<FileContent>& got) {
    const FileEntry& entry = entries_[at_];
    if (!got) complain(got.error().message);
    if (got &&
        !file_.write(got->bytes.data(), static_cast<std::streamsize>(got->bytes.size())).flush())
      complain("cannot write " + (fs::path(into_) / entry.path).string());
    if (got) {
      at_byte_ += static_cast<int64_t>(got->bytes.size());
      room_ -= static_cast<int64_t>(got->bytes.size());
    }
    if (got && got->cut && !got->bytes.empty() && file_) {
      if (is_wanted(entry) && fits(entry)) return fetch_piece();
      complain(entry.path + ": truncated to " + std::to_string(at_byte_) + " bytes");
    }
    file_.close();
    ++at_;
    next();
  }

  void remove() {
    node_.remove_folder(from_, [self = shared_from_this()](const Result<void>& removed) {
      if (!removed) self->complain(removed.error().message);
      self->done_();
    });
  }

  void complain(const std::string& text) {
    std::ofstream(into_ + "/fetch.log", std::ios::app) << text << "\n";
  }

  const std::string from_;
  Node& node_;
  const std::string into_;
  const Hurry hurry_;
  std::function<void()> done_;
  std::vector<FileEntry> entries_;
  size_t at_ = 0;
  int64_t at_byte_ = 0, room_ = kBytesMax;
  bool hurries_ = false;
  std::ofstream file_;
};

}  // namespace

void open_node(RealLoop& loop, const Plan& plan, const RunFolder& folder, int index,
               Node::Done<RemoteNode> done) {
  const NodeInfo& node = plan.layout.nodes[index];
  (plan.hosts.empty() ? open_here : open_there)(loop, plan, folder, node, std::move(done));
}

void fetch_folder(const NodeInfo& info, Node& node, const std::string& into, Hurry hurry,
                  std::function<void()> done) {
  std::make_shared<Fetching>(info, node, into, std::move(hurry), std::move(done))->begin();
}

}  // namespace assay
