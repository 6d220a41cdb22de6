// For tests: an agent that exists only on the driver's side of the protocol, and its one daemon.
#pragma once

#include <signal.h>

#include <functional>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "targets/agent/wire.h"
#include "targets/backends/process/agent_node.h"

namespace assay {

// Does everything that it is asked to, and says so a millisecond later.
class ScriptedAgent : public AgentCarrier {
 public:
  using Json = nlohmann::json;
  // What its test sees and says, also once it is gone.
  struct Script {
    std::function<void(const Json&)> say;
    std::map<std::string, Json> answers;               // by request, where they are to differ
    std::vector<std::pair<Nanos, std::string>> asked;  // when, for what
    bool runs = false;                                 // its daemon
    Json last_start;                                   // the request

    std::vector<Nanos> times_of(const std::string& word) const {
      std::vector<Nanos> times;
      for (const auto& [at, what] : asked)
        if (what == word) times.push_back(at);
      return times;
    }
    void exit(int code) {
      runs = false;
      say({{"event", "exit"}, {"daemon", "d"}, {"pid", 7}, {"code", code}, {"asked", false}});
    }
    void fall(int signal, bool as_asked = false) {
      runs = false;
      say({{"event", "exit"},
           {"daemon", "d"},
           {"pid", 7},
           {"signal", signal},
           {"asked", as_asked}});
    }
  };

  ScriptedAgent(Loop& loop, std::string node, std::shared_ptr<Script> script)
      : loop_(loop), node_(std::move(node)), script_(std::move(script)) {}
  ~ScriptedAgent() override { *alive_ = false; }

  void open(Sink sink) override {
    sink_ = std::move(sink);
    script_->say = [this, alive = alive_](const Json& line) {
      if (!*alive) return;
      loop_.at(loop_.now() + milliseconds(1), [this, alive, text = line.dump() + "\n"] {
        if (*alive) sink_.received(text);
      });
    };
  }
  void write(std::string bytes) override {
    lines_.feed(
        bytes, [this](std::string_view line) { answer(Json::parse(line)); }, [] {});
  }
  void end_input() override {
    loop_.post([this, alive = alive_] {
      if (*alive) sink_.ended("exited with 0");
    });
  }
  void kill() override {}

 private:
  void answer(const Json& request) {
    if (request.contains("hello"))
      return script_->say(
          {{"hello", "assay-agent"}, {"protocol", 1}, {"run", "r"}, {"node", node_}});
    const std::string word = request.at("do");
    script_->asked.emplace_back(loop_.now(), word);
    Json reply = {{"id", request.at("id")},
                  {"ok", true},
                  {"pid", 7},
                  {"running", true},
                  {"installed", true},
                  {"bit", true},
                  {"evidence", "seen"},
                  {"env", Json::object()},
                  {"threads", 1}};
    if (word == "start") {
      script_->runs = true;
      script_->last_start = request;
    }
    if (word == "run")
      reply.update({{"timed_out", false},
                    {"stdout", ""},
                    {"stderr", ""},
                    {"stdout_cut", false},
                    {"stderr_cut", false}});
    if (word == "kill" || word == "stop") {
      reply["running"] = script_->runs;
      reply["signal"] = SIGKILL;
      if (script_->runs) script_->fall(SIGKILL, true);
    }
    const auto differs = script_->answers.find(word);
    if (differs != script_->answers.end()) reply.update(differs->second);
    script_->say(reply);
  }

  Loop& loop_;
  const std::string node_;
  const std::shared_ptr<Script> script_;
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
  agent::LineSplitter lines_{1 << 20};
  Sink sink_;
};

}  // namespace assay
