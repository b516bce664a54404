#include "projections/integrity/removals.hpp"

#include <algorithm>
#include <cstddef>
#include <memory>

namespace keyledger { inline namespace projections {
namespace {

std::size_t place_of(Details details) {
    return static_cast<std::size_t>(details);
}

// Nothing for streams that no rule is about.
std::optional<Details> details_in(StreamKind stream) {
    if (stream == StreamKind::uses) return Details::uses;
    if (stream == StreamKind::audit) return Details::reads;
    return {};
}

}  // namespace

const char* Removals::add(const LeafLinks& links) {
    if (links.removal && links.removal->until <= links.seq) {
        Removal& removal = found_[place_of(links.removal->details)];
        removal.until = std::max(removal.until, links.removal->until);
        removal.before = links.removal->before;
        removal.seq = links.seq;
    }
    if (!links.is_removed) return nullptr;
    const auto details = details_in(links.stream.kind);
    if (!details) return "was removed, but no rule removes such events";
    Removal& removal = found_[place_of(*details)];
    removal.events += 1;
    removal.end = links.seq + 1;
    return nullptr;
}

std::optional<std::uint64_t> Removals::first_unexplained(const EventLog& log) const {
    std::optional<std::uint64_t> first;
    LeafLinks links;
    for (const Details details : {Details::uses, Details::reads}) {
        const Removal& removal = found_[place_of(details)];
        if (removal.end <= removal.until) continue;
        const std::unique_ptr<EventCursor> cursor = log.scan(removal.until);
        while (const auto item = cursor->next()) {
            if (!read_links(item->leaf, links) || !links.is_removed) continue;
            if (details_in(links.stream.kind) != details) continue;
            first = first ? std::min(*first, item->seq) : item->seq;
            break;
        }
    }
    return first;
}

}}  // namespace keyledger::projections
