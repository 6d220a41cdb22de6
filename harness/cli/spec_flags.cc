#include "harness/cli/spec_flags.h"

#include "harness/cli/repeated_options.h"

namespace assay {
namespace {

constexpr SpecFlag kSpecFlags[] = {
    {"target", "NAME", "store to test (default raft; see `assay list targets`)"},
    {"workload", "NAME", "client workload (default register; see `assay list workloads`)"},
    {"nemesis", "FAULTS",
     "faults to inject, such as kill:leader,partition:halves,pause, or none (repeatable; default: "
     "partition,pause,kill where supported)"},
    {"nodes", "N", "size of the cluster (default 5)"},
    {"time-limit,time", "TIME", "duration of the load (default 30s); pending faults may extend it"},
    {"rate", "N", "total operations per second, or max (default 1000)"},
    {"concurrency", "N",
     "number of clients, in groups of 10; 4n means 4 per node (default 20, and at least one per "
     "node)"},
    {"keys", "N", "total number of keys (default: a new key whenever one reaches --ops-per-key)"},
    {"ops-per-key", "N", "operations per key (default: random, 100 to 300)"},
    {"nemesis-interval", "TIME",
     "fixed time between faults of one kind (default: the next begins when the store has "
     "recovered)"},
    {"fault-duration", "TIME", "fixed length of a fault (default: until its effect is observed)"},
    {"op-timeout", "TIME",
     "operation timeout, after which the outcome is indeterminate (default 1s)"},
    {"recovery-time", "TIME",
     "longest outage allowed while a majority is healthy (default: the target's claim, or ten "
     "election timeouts and at least 4s)"},
    {"out", "DIR", "directory for run folders (default results/runs)"},
    {"deadline", "TIME",
     "timeout for the whole run: heal faults, save the history and report unknown (default 10m)"},
    {"set", "TARGET.OPTION=VALUE", "set a target, workload or nemesis option (repeatable)"},
    {"expect", "VERDICT[:CHECKER]",
     "expected verdict (valid, invalid or blocked): exit 0 on a match, 5 on a mismatch"},
    {"require", "LIMIT",
     "a limit such as 'p99<50ms' or 'write-gap<2s@kill'; exit 5 on a miss (repeatable)"},
    {"measure", "",
     "measure as `assay compare` does: open-loop load, write probes and a longer lead-in"},
    {"backend", "process|sim",
     "process: real processes (default); sim: a deterministic simulation of a bundled store"},
    {"net", "private|host|loopback",
     "private: namespace sandbox (default); host: ports on 127.0.0.1, no partitions; loopback: "
     "127.0.0.1 "
     "with a proxy on each link, no privileges needed"},
    {"hosts", "FILE",
     "run the nodes on the SSH hosts in this JSON file (see `assay explain hosts`)"},
    {"base-port", "PORT",
     "first port to use; each node needs two (default: free ports with --net host or "
     "loopback, 2379 with --hosts)"},
    {"leave-running", "", "keep the cluster running after the verdict, until Ctrl-C"},
    {"compress", "", "store the history as history.jsonl.zst"},
    {"keep-data", "", "keep the nodes' data directories regardless of the verdict"},
    {"contract", "strong|weak",
     "guarantees to check: strong (default), or weak for convergence and monotonic reads"},
    {"swarm", "",
     "choose faults, their timing and store settings at random for each seed (see --seeds)"},
    {"roles", "NAMES", "configure the store for these roles (repeatable; see `assay list roles`)"},
    {"stress", "", "use store settings that force rare paths: short for --roles stress"},
    {"value-bytes", "N", "pad every value to about N bytes, and verify it on read"},
    {"vary-values", "",
     "vary value sizes from empty to the target's limit, and verify them on read"},
    {"code-coverage", "", "record which of the store's functions run, in code-coverage.html"},
    {"sequences", "NAMES",
     "fault sequences to run, all (default) or none (repeatable; see `assay list sequences`)"},
    {"episodes", "FAULTS",
     "generate episodes in which faults meet: all, KIND or KIND+KIND (repeatable)"},
    {"all-partitions", "", "first inject each shape of partition with the leader on each side"},
    {"min-faults", "N", "run past --time-limit until N faults or fault sequences have completed"},
    {"max-faults", "N", "inject at most N faults or fault sequences"},
    {"overtime", "TIME", "the most by which --min-faults and --all-partitions extend the load"},
    {"idle-rate", "N",
     "operations per second while no fault begins or ends and no node returns (default: --rate)"},
    {"fail-fast", "", "stop the workload at the first proven violation"},
    {"bin-dir", "DIR", "directory of assay-agent and assay-raft (default: that of this program)"},
};

std::string long_name(const SpecFlag& flag) {
  const std::string name = flag.name;
  return name.substr(0, name.find(','));
}

}  // namespace

void add_spec_flags(CLI::App& app, GivenFlags& given) {
  for (const SpecFlag& flag : kSpecFlags) {
    std::string names = "--" + std::string(flag.name);
    if (const size_t comma = names.find(','); comma != std::string::npos)
      names.insert(comma + 1, "--");
    if (*flag.value) {
      app.add_option(names, given[flag.name].values, flag.help)
          ->type_name(flag.value)
          ->expected(1)
          // Otherwise it would take a spec file that follows it for a second value.
          ->allow_extra_args(names == "--set" || names == "--expect" || names == "--require")
          ->take_all();
    } else {
      app.add_flag(names, given[flag.name].is_on, flag.help);
    }
  }
}

Result<void> take_spec_flags(const GivenFlags& given, TestSpec& spec,
                             std::vector<std::string>& forwarded) {
  for (const SpecFlag& flag : kSpecFlags) {
    const std::string name = long_name(flag);
    auto [values, is_on] = given.at(flag.name);
    if (is_on) values = {"true"};
    TestSpec unused;  // a value that is replaced must be right too
    for (const std::string& value : values)
      if (auto set = set_option(unused, name, value); !set) return set;
    for (const std::string& value : merge_and_warn(name, values)) {
      if (auto set = set_option(spec, name, value); !set) return set;
      forwarded.push_back("--" + name + (is_on ? "" : "=" + value));
    }
  }
  return {};
}

}  // namespace assay
