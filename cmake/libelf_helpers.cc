// The libelf.a of elfutils 0.192, as in Debian 13, calls these two functions but lacks them
// (sourceware bug 32293). A tree begins with a tsearch() root. Only elf_getdata_rawchunk() fills it
// or takes its lock, and that function would need further helpers to link.
extern "C" {
[[gnu::weak]] void eu_search_tree_init(void** root) { *root = nullptr; }
[[gnu::weak]] void eu_search_tree_fini(void** /*root*/, void (* /*free_node*/)(void*)) {}
}
