// For differential_test.cc: the rules of docs/reference/disk.md by which the model and ext4
// may differ. They follow the calls on ext4, and share no logic with the model.
#pragma once

#include <algorithm>
#include <filesystem>
#include <optional>
#include <set>
#include <span>

#include "targets/testing/test_support.h"
#include "targets/testing/testing_calls.h"

namespace assay::agent::differential {

enum class Rule : uint8_t {
  kUnsyncedData,
  kUnsyncedSize,
  kUnsyncedName,
  kDroppedPage,
  kUnreadablePage,
  kFailedExtension,
  kStaleBlock,
  kWiderSync
};
// As the manual's table names them.
inline constexpr const char* kRuleNames[] = {"unsynced data", "unsynced size",   "unsynced name",
                                             "dropped page",  "unreadable page", "failed extension",
                                             "stale block",   "wider sync"};
using Explanation = std::optional<std::set<Rule>>;  // none: the manual does not allow it

// The cells of each file, by path. The path of a directory ends with a slash.
using Tree = std::map<std::string, std::string>;

inline std::vector<std::string> paths_in(const std::string& root) {
  std::vector<std::string> paths;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(root))
    paths.push_back(entry.path().string().substr(root.size()) + (entry.is_directory() ? "/" : ""));
  return paths;
}

inline Tree tree_of(const std::string& root) {
  Tree tree;
  for (const std::string& path : paths_in(root))
    tree[path] = path.ends_with('/') ? "" : cells_of(read_whole(root + path));
  return tree;
}

inline constexpr char kUnreadable = '!';

enum class Side : uint8_t { kExt4, kModel };
enum class Moment : uint8_t { kRunning, kAfterPowerLoss };

// What one file may contain.
class FileRules {
 public:
  explicit FileRules(const std::string& durable = "")
      : size_(std::ssize(durable)),
        size_min_(size_),
        size_max_(size_),
        steps_{{0, SizeStep::kResize, size_}} {
    for (off_t at = 0; at < size_; ++at) cells_[at] = {{durable[at]}, {durable[at]}, {durable[at]}};
  }

  off_t size() const { return size_; }
  bool has_dropped_page() const { return std::ranges::any_of(cells_, &Cell::dropped); }

  // Later changes belong to this position of the journal.
  void advance(size_t position) { position_ = position; }

  void write(off_t from, off_t to, char letter, WritePath path) {
    if (to > size_) steps_.push_back({position_, SizeStep::kAppend, to});
    set_size(std::max(size_, to));
    for (Cell& cell : pages(from, to)) cell.dirty = true;
    for (off_t at = from; at < to; ++at) cells_[at].set(letter, path);
    if (path == WritePath::kDirect) {
      for (Cell& cell : pages(from, to)) cell.dirty = true;
      write_back(from, to);
    }
  }
  void write_back(off_t from, off_t to) {
    for (off_t at = from / kPageCells * kPageCells; at < std::min(to, size_); at += kPageCells) {
      const std::span<Cell> page = pages(at, at + 1);
      if (!std::ranges::all_of(page, &Cell::dirty)) continue;
      steps_.push_back({position_, SizeStep::kWriteBack, std::min(at + kPageCells, size_)});
      for (Cell& cell : page) {
        cell.dirty = false;
        cell.on_device = cell.readable;
        cell.written_back[position_] = cell.surviving.size() - 1;
      }
    }
    sync_in_model();
  }
  // Whole pages are freed. The rest is cleared in the page cache.
  void clear(off_t from, off_t to) {
    for (off_t at = from; at < to; ++at) {
      const off_t page = at - at % kPageCells;
      cells_[at].set(
          '.', page >= from && page + kPageCells <= to ? WritePath::kDirect : WritePath::kCached);
    }
  }
  void resize(off_t size) {
    if (size < size_) clear(size, kFileCells);
    if (size != size_) steps_.push_back({position_, SizeStep::kResize, size});
    set_size(size);
  }
  // Within unsynced appends, ext4 journals the end of a fallocate as the size.
  void allocate(off_t to) {
    if (to > size_) return resize(to);
    steps_.push_back({position_, SizeStep::kAppend, to});
  }
  void drop(off_t from, off_t to) {
    for (Cell& cell : pages(from, to)) {
      cell.dropped |= cell.dirty;
      cell.dirty = false;
      cell.readable = cell.on_device;
    }
  }
  void fail_to_extend(off_t to) {
    for (off_t at = size_; at < to; ++at) cells_[at].stale = true;
  }
  void sync_range(off_t from, off_t to) {
    for (Cell& cell : pages(from, to)) {
      if (std::exchange(cell.dirty, false)) cell.on_device = cell.readable;
      cell.surviving = cell.on_device;
      cell.written_back.clear();
    }
  }
  void sync_size(off_t at_least) { size_min_ = std::max(size_min_, at_least); }
  void sync() {
    sync_range(0, kFileCells);
    size_min_ = size_max_ = size_;
  }
  void sync_in_model() {
    for (Cell& cell : cells_) cell.synced_in_model += cell.readable;
  }

  // Adds the rules that allow one side's contents where they differ from the other's.
  bool allows(Moment moment, const std::string& own, const std::string* other,
              std::set<Rule>& rules) const {
    const bool running = moment == Moment::kRunning;
    if (other == nullptr || own.size() != other->size()) {
      if (running || std::ssize(own) < size_min_ || std::ssize(own) > size_max_) return false;
      if (other != nullptr) rules.insert(Rule::kUnsyncedSize);
    }
    for (size_t at = 0; at < own.size(); ++at) {
      const bool in_both = other != nullptr && at < other->size();
      if (own[at] == kUnreadable || (in_both && own[at] == (*other)[at])) continue;
      const Cell& cell = cells_[at];
      if (!contains(running ? cell.readable : cell.surviving, own[at])) {
        if (!cell.stale) return false;
        rules.insert(Rule::kStaleBlock);
      }
      if (in_both && (*other)[at] != kUnreadable)
        rules.insert(cell.dropped || running ? Rule::kDroppedPage : Rule::kUnsyncedData);
    }
    return true;
  }

  // Whether a journal that ends there leaves this size, and what was written back before.
  bool fits_journal(const std::string& own, size_t end) const {
    std::set<off_t> sizes;
    for (const SizeStep& step : steps_) {
      if (step.position > end) break;
      if (step.kind == SizeStep::kResize) sizes.clear();
      if (step.kind != SizeStep::kResize && step.size < *sizes.begin()) continue;
      sizes.insert(step.size);
      if (step.kind == SizeStep::kWriteBack) sizes.erase(sizes.begin(), sizes.find(step.size));
    }
    const off_t size = std::ssize(own);
    if (size < *sizes.begin() || size > *sizes.rbegin()) return false;
    if (!sizes.contains(size) && size % kPageCells != 0) return false;
    for (off_t at = 0; at < size; ++at)
      for (const Cell& cell = cells_[at]; const auto& [position, oldest] : cell.written_back)
        if (position <= end && !cell.stale && !contains(cell.surviving.substr(oldest), own[at]))
          return false;
    return true;
  }

  // When the model loses all that it can, it needs a reason to keep data that ext4 has lost.
  bool allows_as_worst(const std::string& model, const std::string& ext4,
                       std::set<Rule>& rules) const {
    for (size_t at = 0; at < model.size(); ++at) {
      const Cell& cell = cells_[at];
      if (model[at] == '.' || model[at] == cell.surviving.front() || cell.dropped) continue;
      if (at < ext4.size() && ext4[at] != cell.surviving.front()) continue;
      if (!contains(cell.synced_in_model, model[at])) return false;
      rules.insert(Rule::kWiderSync);
    }
    return true;
  }

 private:
  // Each text lists the possible letters, oldest first.
  struct Cell {
    std::string readable = ".", on_device = ".", surviving = ".", synced_in_model;
    bool dirty = false, dropped = false, stale = false;
    std::map<size_t, size_t> written_back;  // by position, the index in `surviving`

    void set(char letter, WritePath path) {
      dirty = path == WritePath::kCached;
      readable = letter;
      on_device = dirty ? on_device + letter : readable;
      surviving += letter;
    }
  };

  struct SizeStep {
    size_t position;
    enum Kind : uint8_t { kAppend, kResize, kWriteBack } kind;
    off_t size;
  };

  void set_size(off_t size) {
    size_ = size;
    size_min_ = std::min(size_min_, size);
    size_max_ = std::max(size_max_, size);
  }
  static bool contains(const std::string& letters, char letter) {
    return letters.find(letter) != std::string::npos;
  }
  std::span<Cell> pages(off_t from, off_t to) {
    return {cells_.begin() + from / kPageCells * kPageCells,
            cells_.begin() + (to + kPageCells - 1) / kPageCells * kPageCells};
  }

  std::vector<Cell> cells_ = std::vector<Cell>(kFileCells);
  off_t size_, size_min_, size_max_;
  std::vector<SizeStep> steps_;
  size_t position_ = 0;
};

// What a folder may contain, from a moment at which all of it is durable.
class FolderRules {
 public:
  explicit FolderRules(std::string root) : root_(std::move(root)) {
    for (const auto& [path, cells] : tree_of(root_)) add(stat_of_path(root_ + path), cells);
    add(stat_of_path(root_));
    note_names();
  }

  // Call it after each call on ext4, whose answer this is.
  void note(const Call& call, const Program& ext4, const Answer& answer) {
    if (answer.error != 0 && answer.error != EIO) return;
    const struct stat info = stat_of_fd(ext4.fd(call));
    if (call.verb == Verb::kMkdir) add(stat_of_path(root_ + "/" + call.name));
    if (call.verb == Verb::kOpen && call.flags != O_DIRECTORY &&
        !journal_.back().contains("/" + call.name))
      add(info);
    if (call.verb == Verb::kOpen || call.verb >= Verb::kRename) note_names();
    if (ext4.fd(call) < 0) return;
    Inode& inode = *by_number_.at(info.st_ino);
    const off_t size = inode.real.size();
    journal_.push_back(journal_.back());
    inode.real.advance(now());
    inode.model.advance(now());
    note_change(Side::kExt4, call, ext4, inode.real);
    note_change(Side::kModel, call, ext4, inode.model);
    if (size != inode.real.size()) inode.resized = inode.changed = now();
    for (const auto side : {&Inode::real, &Inode::model})
      note_sync(call, ext4, answer, inode, side, size < inode.real.size());
  }

  Explanation explain_answers(const Call& call, const Program& ext4, const Answer& real,
                              const Answer& model) const {
    std::set<Rule> rules;
    if (real == model) return rules;
    if (call.verb != Verb::kRead || model.error != 0) return std::nullopt;
    const Inode& file = *by_number_.at(stat_of_fd(ext4.fd(call)).st_ino);
    std::string cells = real.data;
    if (std::ssize(cells) < file.real.size() && file.real.has_dropped_page()) {
      // Differs from whatever the model has read, so that this is still checked.
      cells.resize(file.real.size(), kUnreadable);
      rules.insert(Rule::kUnreadablePage);
    } else if (real.error != 0) {
      return std::nullopt;
    }
    const bool allowed = file.real.allows(Moment::kRunning, cells, &model.data, rules) &&
                         file.model.allows(Moment::kRunning, model.data, &cells, rules);
    return allowed ? Explanation(rules) : std::nullopt;
  }

  // `worst`: the model was told to lose all that it can.
  Explanation explain_remains(const Tree& real, const Tree& model, bool worst) const {
    for (size_t real_end = committed_; real_end <= now(); ++real_end)
      for (size_t model_end = committed_; model_end <= now(); ++model_end)
        if (auto rules = explain_files(files_of(real, real_end, &Inode::real),
                                       files_of(model, model_end, &Inode::model), worst)) {
          if (journal_[real_end] != journal_[model_end]) rules->insert(Rule::kUnsyncedName);
          return rules;
        }
    return std::nullopt;
  }

 private:
  struct Inode {
    FileRules real, model;
    size_t created, resized, changed;  // positions in the journal
  };
  using Names = std::map<std::string, Inode*>;
  using Entry = std::tuple<Inode*, std::string, Inode*>;  // directory, name, file
  using Contents = std::optional<std::map<const Inode*, const std::string*>>;

  size_t now() const { return journal_.size() - 1; }
  void commit(size_t through) { committed_ = std::max(committed_, through); }

  // Its name, if it has one, is the journal's next change.
  void add(const struct stat& info, const std::string& cells = "") {
    const size_t position = info.st_nlink > 0 ? journal_.size() : 0;
    by_number_[info.st_ino] = &inodes_.emplace_back(
        Inode{FileRules(cells), FileRules(cells), position, position, position});
  }

  void note_names() {
    const auto inode_at = [&](const std::string& path) {
      return by_number_.at(stat_of_path(root_ + path).st_ino);
    };
    Names names;
    std::set<Entry> entries;
    for (const std::string& path : paths_in(root_)) {
      const size_t slash = path.rfind('/', path.size() - 2);
      names[path] = inode_at(path);
      entries.emplace(inode_at(path.substr(0, slash)), path.substr(slash), names[path]);
    }
    if (journal_.empty() || names != journal_.back()) journal_.push_back(names);
    std::vector<Entry> changes;
    std::ranges::set_symmetric_difference(entries, entries_, std::back_inserter(changes));
    for (const auto& [directory, name, file] : changes) directory->changed = file->changed = now();
    entries_ = entries;
  }

  static void note_change(Side side, const Call& call, const Program& ext4, FileRules& file) {
    const bool direct = call.verb == Verb::kWrite && ext4.has(call, O_DIRECT);
    if (direct && call.device_fails) {
      if (side == Side::kExt4) file.fail_to_extend(call.to);
      return;
    }
    if (call.verb == Verb::kWrite || call.verb == Verb::kMappedWrite)
      file.write(call.from, call.to, call.letter, direct ? WritePath::kDirect : WritePath::kCached);
    if (call.verb == Verb::kOpen && (call.flags & O_TRUNC) != 0) file.resize(0);
    if (call.verb == Verb::kRead && ext4.has(call, O_DIRECT)) file.write_back(call.from, call.to);
    if (call.verb == Verb::kWriteBack && call.flags != 0) file.write_back(call.from, call.to);
    if (call.verb == Verb::kTruncate) file.resize(call.from);
    if (call.verb == Verb::kAllocate) file.allocate(call.to);
    if (call.verb == Verb::kPunch) file.clear(call.from, std::min(file.size(), call.to));
    if (call.verb == Verb::kPunch) file.allocate(std::min(file.size(), call.to));
    if (call.verb == Verb::kPunch) file.sync_in_model();
    if (!call.device_fails) return;
    // ext4 writes whole folios, and FUSE does not pass on the range of msync.
    const bool is_wider = side == Side::kExt4 || call.verb == Verb::kMsync;
    is_wider ? file.drop(0, kFileCells) : file.drop(call.from, call.to);
  }

  void note_sync(const Call& call, const Program& ext4, const Answer& answer, Inode& inode,
                 FileRules Inode::*side, bool grew) {
    FileRules& file = inode.*side;
    const bool synchronous = call.verb == Verb::kWrite && ext4.has(call, O_DSYNC);
    if (call.verb == Verb::kSyncfs) {  // an error is that of an earlier call
      for (Inode& any : inodes_) (any.*side).sync();
      return commit(now());
    }
    if (answer.error != 0 || call.verb == Verb::kMsync || (synchronous && ext4.has(call, O_DIRECT)))
      file.sync_in_model();
    if (answer.error != 0) return;
    if (call.verb == Verb::kFsync || call.verb == Verb::kFdatasync) {
      const bool is_directory = S_ISDIR(stat_of_fd(ext4.fd(call)).st_mode);
      file.sync();
      commit(call.verb == Verb::kFsync || is_directory ? inode.changed : inode.resized);
    } else if (synchronous || call.verb == Verb::kMsync) {
      file.sync_range(call.from, call.to);
      if (synchronous) file.sync_size(call.to);
      commit(grew ? now() : inode.created);
    }
  }

  // None if the tree does not have the names and sizes of a journal that ends there.
  Contents files_of(const Tree& tree, size_t end, FileRules Inode::*side) const {
    if (tree.size() != journal_[end].size()) return std::nullopt;
    Contents::value_type files;
    for (const auto& [path, inode] : journal_[end])
      if (!tree.contains(path) ||
          *files.emplace(inode, &tree.at(path)).first->second != tree.at(path))
        return std::nullopt;
    for (const auto& [inode, cells] : files)
      if (!(inode->*side).fits_journal(*cells, end)) return std::nullopt;
    return files;
  }

  static Explanation explain_files(const Contents& real, const Contents& model, bool worst) {
    if (!real || !model) return std::nullopt;
    std::set<Rule> rules;
    for (const auto& [inode, cells] : *real) {
      const std::string* other = model->contains(inode) ? model->at(inode) : nullptr;
      if (!inode->real.allows(Moment::kAfterPowerLoss, *cells, other, rules)) return std::nullopt;
    }
    for (const auto& [inode, cells] : *model) {
      const std::string* other = real->contains(inode) ? real->at(inode) : nullptr;
      if (!inode->model.allows(Moment::kAfterPowerLoss, *cells, other, rules) ||
          (worst && other != nullptr && !inode->model.allows_as_worst(*cells, *other, rules)))
        return std::nullopt;
    }
    return rules;
  }

  const std::string root_;
  std::deque<Inode> inodes_;
  std::map<ino_t, Inode*> by_number_;  // ext4 uses numbers again
  std::vector<Names> journal_;
  std::set<Entry> entries_;
  size_t committed_ = 0;
};

}  // namespace assay::agent::differential
