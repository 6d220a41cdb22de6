// The account that a store runs under. The functions that return a bool set errno, and are for a
// process with one thread.
#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

#include "checkers/base/error.h"

namespace assay::agent {

struct Account {
  uid_t uid = 0;
  std::vector<gid_t> groups{0};  // the primary one first
};

// By its name on this machine, or from "UID:GID[:GID...]".
Result<Account> find_account(const std::string& user);

// Enters a new user namespace, in which the caller has these ids and no other id exists.
bool enter_user_namespace(uid_t uid, gid_t gid);
bool is_only_user();  // the caller is in such a namespace

// Where no other id exists, the caller's own ids and files merely appear as the account's. That
// satisfies servers that refuse to run as root. Clears PDEATHSIG.
bool switch_to(const Account& account);

// Gives a folder and its content to the account. Links are not followed.
bool hand_over(const std::string& folder, const Account& account);

// Makes a folder and further paths reachable for an account that may not enter a directory above
// them, such as root's home. In a new mount namespace, that directory is replaced by one that holds
// nothing else. Does nothing if they are reachable, or if the caller may not mount.
bool reveal_to(const Account& account, const std::string& folder,
               const std::vector<std::string>& files);

}  // namespace assay::agent
