#include "targets/agent/trace/lock_sites.h"

#include <capstone/capstone.h>

#include <algorithm>
#include <set>
#include <utility>

namespace assay::agent {
namespace {

class Decoder {
 public:
  Decoder() {
    ASSAY_CHECK(cs_open(CS_ARCH_X86, CS_MODE_64, &handle_) == CS_ERR_OK, "Capstone lacks %s",
                "x86");
    cs_option(handle_, CS_OPT_DETAIL, CS_OPT_ON);
    instruction_ = cs_malloc(handle_);
  }
  ~Decoder() {
    cs_free(instruction_, 1);
    cs_close(&handle_);
  }
  Decoder(const Decoder&) = delete;
  Decoder& operator=(const Decoder&) = delete;

  // Valid until the next call; null if there is no instruction.
  const cs_insn* at(const ProgramCode& code, uint64_t address) {
    const std::string_view bytes = code.bytes_at(address);
    const auto* data = reinterpret_cast<const uint8_t*>(bytes.data());
    size_t size = bytes.size();
    return cs_disasm_iter(handle_, &data, &size, &address, instruction_) ? instruction_ : nullptr;
  }

 private:
  csh handle_ = 0;
  cs_insn* instruction_;
};

bool is_atomic(const cs_insn& instruction) {
  const cs_x86& x86 = instruction.detail->x86;
  return x86.prefix[0] == X86_PREFIX_LOCK ||
         (instruction.id == X86_INS_XCHG &&
          (x86.operands[0].type == X86_OP_MEM || x86.operands[1].type == X86_OP_MEM));
}

// Where a call or jump leads, or the slot that says so; else 0.
uint64_t branch_target(const cs_insn& instruction) {
  const cs_detail& detail = *instruction.detail;
  if (instruction.id != X86_INS_CALL &&
      std::count(detail.groups, detail.groups + detail.groups_count, X86_GRP_JUMP) == 0)
    return 0;
  const cs_x86_op& operand = detail.x86.operands[0];
  if (operand.type == X86_OP_IMM) return operand.imm;
  const bool is_slot = operand.type == X86_OP_MEM && operand.mem.base == X86_REG_RIP;
  return is_slot ? instruction.address + instruction.size + operand.mem.disp : 0;
}

// A call of another file goes through a stub that has no symbol.
std::string_view callee_at(const ProgramCode& code, uint64_t target, Decoder& decoder) {
  if (target != 0 && !code.callees.contains(target)) {
    const cs_insn* stub = decoder.at(code, target);
    if (stub != nullptr && stub->id == X86_INS_ENDBR64)
      stub = decoder.at(code, target + stub->size);
    if (stub != nullptr) target = branch_target(*stub);
  }
  const auto found = code.callees.find(target);
  return found == code.callees.end() ? "" : found->second;
}

}  // namespace

std::vector<uint64_t> lock_sites(const ProgramCode& code, const CodeFunction& function) {
  static Decoder decoder;
  const uint64_t end = function.address + function.size;
  std::set<uint64_t> sites, targets;
  std::vector<uint64_t> instructions;
  for (uint64_t address = function.address; address != end;) {
    const cs_insn* instruction = decoder.at(code, address);
    if (instruction == nullptr || address + instruction->size > end) return {};
    const uint64_t next = address + instruction->size, target = branch_target(*instruction);
    if (target >= function.address && target < end) targets.insert(target);
    if (instruction->id == X86_INS_CALL ? synchronizes(callee_at(code, target, decoder))
                                        : is_atomic(*instruction))
      sites.insert({address, next});
    instructions.push_back(std::exchange(address, next));
  }
  // A jump into an instruction shows that data was taken for code.
  if (!std::ranges::includes(instructions, targets)) return {};
  return {sites.begin(), sites.lower_bound(end)};
}

}  // namespace assay::agent
