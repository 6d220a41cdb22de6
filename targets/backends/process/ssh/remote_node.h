// A node on another machine: an assay-agent that is uploaded once and spoken to over SSH, or over
// the standard streams of a command ("via").
//
// On the Loop's thread. When the driver dies or the connection breaks, the agent heals and stops
// everything by itself: at once at the end of its input, else after five seconds without a beat.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "targets/api/connection.h"
#include "targets/api/loop.h"
#include "targets/backends/process/ssh/hosts.h"
#include "targets/api/node.h"

namespace boost::asio {
class io_context;
}

namespace assay {

struct RemoteNodeOptions {
  Host host;
  std::string run_id;                 // marks every process: ASSAY_RUN
  std::vector<std::string> programs;  // files here that are to be there; assay-agent is one of them
  std::vector<ImageArchive> images;   // to be unpacked there, see images_beside()
  std::string agent_log;              // what the agent says on standard error; a file here
  bool beat = true;                   // false: the agent waits for ever (debuggers)
  bool is_guest = false;              // another node of this run already holds the host
  int slot = 0;                       // agent::HostSlot
  std::vector<std::string> own_files;  // as Installation::own_files names them
  std::function<void(ConnectionChange)> on_connection = [](ConnectionChange) {};
};

// A node, and where on its machine things are.
struct RemoteNode {
  std::unique_ptr<Node> node;
  std::string bin_dir;  // the programs, under their names
  std::string folder;   // of this run and node; data and logs go below it
  std::string driver;   // this machine's address as the host sees it; empty: it does not say
  std::string own_root;  // as in NodeInfo
};

// Done when the agent has greeted. An error is one line that says what to do about it, within 15
// seconds, whatever the host does.
void start_remote_node(boost::asio::io_context& io, Loop& loop, const RemoteNodeOptions& options,
                       Node::Done<RemoteNode> done);

// Removes what is ours in the cache folder of a host, all that Assay ever left there, and the folder
// where nothing else is in it. An error while a run uses the host.
void clean_host(boost::asio::io_context& io, Loop& loop, const Host& host,
                Node::Done<std::string> done);  // what was removed, in words

}  // namespace assay
