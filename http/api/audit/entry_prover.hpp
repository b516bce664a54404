#pragma once
// Writes events with their inclusion proofs, for the proofs of keys and of access reviews.

#include "ledger/base/json_writer.hpp"
#include "ledger/log/tree_reader.hpp"
#include "ledger/stored/leaf_links.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

namespace keyledger { inline namespace http {

// Proves against the first `size` events. `log` and `tree` outlive it, and have at least so many.
class EntryProver {
public:
    EntryProver(const EventLog& log, const TreeWriter& tree, std::uint64_t size)
        : tree_(log, tree), size_(size) {}

    std::optional<TreeHead> head();
    // Opens the event's object; `out` is the text that `writer` appends to. Returns the leaf's
    // hash, or nothing if the stored tree doesn't have it.
    std::optional<Digest> begin_entry(JsonWriter& writer, std::string& out, std::uint64_t seq,
                                      std::string_view leaf);

private:
    std::optional<Digest> subtree(Subtree subtree);

    TreeReader tree_;
    std::uint64_t size_;
    // Neighboring events share most of their hashes, and each takes up to 127 others to compute.
    std::map<std::pair<unsigned, std::uint64_t>, std::optional<Digest>> subtrees_;
};

// Writes the values that the entry only commits to, except those in the rows of other keys.
void write_disclosed(JsonWriter& writer, std::string_view personal, const LeafLinks& links = {},
                     const KeyId& key = {});

// "hashes": each in base64, in the order of the proof.
void write_hashes(JsonWriter& writer, const Proof& hashes);

}}  // namespace keyledger::http
