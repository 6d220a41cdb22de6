// The protocols that a description can name instead of a client program:
// "client": {"protocol": NAME, OPTION: VALUE, ...}. The list is in adapters/protocols.
#pragma once

#include <algorithm>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "targets/adapters/exec/connector.h"

namespace assay::exec {

struct ProtocolContext {
  std::string owner;  // of the options, for errors: "mystore.json: client"
  TargetSettings options;
  std::vector<std::string> hosts;  // of a running cluster, as the user named them
  // The Connector of a concurrent client program that consists of these files.
  std::function<Result<std::unique_ptr<Connector>>(const std::vector<std::string>& argv,
                                                   const std::vector<std::string>& files)>
      run_program;
};

struct ClientProtocol {
  std::string name;
  std::vector<Symbol> ops;  // with kHashOp if it can hash a node's data
  std::vector<SettingInfo> options;
  // The context holds every option, with its default where the description has none.
  std::function<Result<std::unique_ptr<Connector>>(const ProtocolContext&)> make;
  std::vector<Symbol> optional_ops;  // served only if a description lists them
  std::string view;                  // the one that it can read, if any

  bool serves(Symbol op) const {
    return std::ranges::count(ops, op) + std::ranges::count(optional_ops, op) > 0;
  }
};

const std::vector<ClientProtocol>& client_protocols();

}  // namespace assay::exec
