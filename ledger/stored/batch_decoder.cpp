#include "ledger/stored/batch_decoder.hpp"

#include "ledger/proof/merkle_batch.hpp"
#include "ledger/stored/event_codec.hpp"
#include "ledger/stored/event_reader.hpp"
#include "ledger/stored/removed_event.hpp"

#include <cassert>

namespace keyledger { inline namespace ledger {

void BatchDecoder::add(std::uint64_t seq, std::string_view leaf, std::string_view personal) {
    added_.push_back({.seq = seq, .leaf_bytes = leaf.size(), .personal_bytes = personal.size()});
    bytes_ += leaf;
    bytes_ += personal;
}

void BatchDecoder::decode_into(std::span<ReadEvent> events) {
    assert(events.size() == added_.size());
    messages_.clear();
    openings_.clear();
    std::string_view rest = bytes_;
    for (std::size_t i = 0; i < events.size(); ++i) {
        if (i + 2 < events.size()) prefetch(events[i + 2]);
        Added& added = added_[i];
        ReadEvent& read = events[i];
        const std::string_view leaf = rest.substr(0, added.leaf_bytes);
        const std::string_view personal = rest.substr(leaf.size(), added.personal_bytes);
        rest.remove_prefix(leaf.size() + personal.size());
        read.seq = added.seq;
        added.needs_hash = has_leaf_frame(leaf);
        if (added.needs_hash) {
            messages_.push_back(leaf_message(leaf));
            read_message(leaf.substr(leaf_frame_bytes), read.event);
            if (read.event && !restore_unverified(*read.event, personal, openings_))
                read.event.reset();
        } else {  // removed or damaged
            read.event = decode(leaf, personal);
            read.leaf = stored_leaf_hash(leaf);
        }
        added.openings_end = openings_.size();
    }
    verify_hashes(events);
    added_.clear();
    bytes_.clear();
}

void BatchDecoder::verify_hashes(std::span<ReadEvent> events) {
    const std::size_t leaves = messages_.size();
    for (const CommitmentOpening& opening : openings_)
        messages_.push_back({opening.salt, opening.value});
    digests_.resize(messages_.size());
    sha256_many(messages_, digests_);
    std::size_t leaf = 0, opening = 0;
    for (std::size_t i = 0; i < events.size(); ++i) {
        if (added_[i].needs_hash) events[i].leaf = digests_[leaf++];
        for (; opening < added_[i].openings_end; ++opening) {
            if (digests_[leaves + opening] != openings_[opening].commitment)
                events[i].event.reset();
        }
    }
}

}}  // namespace keyledger::ledger
