#pragma once
// Reads the events of notice_facts.hpp from a stored event.

#include "ledger/stored/retention_reader.hpp"

#include <ledger/stored/event.capnp.h>

#include <cstdint>

namespace keyledger { inline namespace ledger {

// `out` is new. False if a field has a value that no writer gives it.
struct NoticeReader : RetentionReader {
    using RetentionReader::read;

    static bool read(stored::EventSeq::Reader in, std::uint64_t& out) {
        out = in.getNext() - 1;
        return in.getNext() != 0;
    }

    static bool read(stored::WebhookSet::Reader in, WebhookSet& out) {
        out.webhook.uuid = joined({in.getIdHigh(), in.getIdLow()});
        out.log_key = in.getLogKey();
        if (in.hasAfter() && !(is_known(in.getAfter()) && read(in.getAfter(), out.after.emplace())))
            return false;
        return number(in.getTypes(), all_notice_types, out.types) &&
               digest(in.hasUrl(), in.getUrl(), out.url.commitment) &&
               text(in.hasOfWorkspace(), in.getOfWorkspace(), out.of_workspace);
    }

    static bool read(stored::NoticeRaised::Reader in, NoticeRaised& out) {
        out.of_key.uuid = joined({in.getOfKeyHigh(), in.getOfKeyLow()});
        out.subject = {at(in.getMoment()), in.getLevel(), in.getLimit()};
        return number(in.getType(), NoticeType::used_after_end, out.type) &&
               out.type >= NoticeType::expiring;
    }

    static bool read(stored::DeliveriesStated::Reader in, DeliveriesStated& out) {
        out.webhook.uuid = joined({in.getIdHigh(), in.getIdLow()});
        out.start_seq = in.getStartSeq();
        out.cursor = in.getCursor();
        const auto read_one = [](auto element, auto& into) { return read(element, into); };
        return read_list(in.hasAside(), in.getAside(), out.aside, read_one) &&
               read_list(in.hasGivenUp(), in.getGivenUp(), out.given_up, read_one);
    }
};

}}  // namespace keyledger::ledger
