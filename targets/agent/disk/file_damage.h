// FileDamage: damages one file of a stopped store, and undoes that later, as a backup would.
//
// Wrong bytes only read back wrong, so the real file stays intact. A truncation or removal is real,
// and is undone unless the store has replaced what was lost.
//
// In a log, the damage lies in a write that was synced before a later write to the same file was.
// A store cannot tell damage in its last write from a torn write, and may rightly drop it.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "checkers/base/rng.h"
#include "checkers/claims/damage.h"
#include "targets/agent/fd.h"

namespace assay::agent {

struct DamageRequest {
  Damage kind = Damage::kFlip;
  std::string files;  // glob pattern; the most recently written match is damaged
  bool log = true;
  uint64_t seed = 0;
  bool older = false;  // the match before that one, if it qualifies
};

class FileDamage {
 public:
  // A removed file is kept at `hideout`, in the same file system as the working directory.
  explicit FileDamage(std::string hideout) : hideout_(std::move(hideout)) {}
  ~FileDamage() { undo(); }
  FileDamage(const FileDamage&) = delete;
  FileDamage& operator=(const FileDamage&) = delete;

  void will_write(int fd, off_t at, size_t size);
  void will_resize(int fd, off_t size);  // also for a new file, which may reuse an inode
  void synced(int fd);
  void sync_failed(int fd);
  void removed(ino_t inode) { files_.erase(inode); }
  void lost_power() { files_.clear(); }
  // `bytes` were just read from offset `at`, and are changed where they are damaged.
  void read(int fd, off_t at, std::span<char> bytes);
  // The store listed a directory, or looked for a name in it that is absent.
  void searched(int directory);

  bool is_possible(const DamageRequest& request) const { return choose(request).has_value(); }
  // The files that have a write that qualifies in a log.
  std::vector<std::string> logs() const;
  // What was done, for people; absent if no file qualifies.
  std::optional<std::string> apply(const DamageRequest& request);
  bool was_noticed() const { return noticed_; }  // the store has read it since apply()
  void undo();

 private:
  struct Write {
    off_t begin = 0;
    off_t end = 0;
    std::string replaced;  // by its part in the first block
    int syncs = 0;         // since it was made, counting only those that had new data
  };
  struct Harm {
    Damage kind = Damage::kFlip;
    std::string path;
    Fd file;
    ino_t inode = 0;  // of a missing file: its directory's
    off_t offset = 0;
    std::string bytes;  // that read back there, or were cut off
  };

  std::vector<Write> writes_to_damage(ino_t inode, const DamageRequest& request) const;
  std::optional<Harm> choose(const DamageRequest& request) const;
  static bool choose_bytes(Harm& harm, const Write& write, bool log, Rng& rng);

  const std::string hideout_;
  std::map<ino_t, std::deque<Write>> files_;
  std::optional<Harm> harm_;
  bool noticed_ = false;
};

}  // namespace assay::agent
