#include "ledger/rules/erasure.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>

namespace keyledger { inline namespace ledger {

bool takes(const ErasedKey& erased, std::uint64_t seq, StatedValue value) {
    const auto& [key, from, until, lost] = erased;
    if (value == StatedValue::now) return from <= seq && seq < until;
    return from == until ? seq == until : from < seq && seq <= until;
}

void evolve(KeySettings& settings, const ErasedKey& erased) {
    assign_settings(settings, {}, erased.lost & personal_settings);
}

std::span<const NotErased> not_erased() {
    static constexpr auto kinds = std::to_array<NotErased>({
        {"administrator_addresses", "addresses from which they used somebody else's admin key"},
        {"administrator_names", "other names under which they signed in to the console"},
        {"allowed_ips", "the allowed addresses of keys"},
        {"resources", "resource IDs"},
        {"request_ids", "request IDs"},
        {"workspaces", "workspaces, with their texts, environments and scopes"},
        {"later_uses", "whatever is recorded after the erasure"},
        {"request_hashes", "hashes of requests that had an Idempotency-Key"},
        {"log_files", "log files"},
        {"backups", "backups"},
        {"exports", "exports and reports that were already made"},
        {"allowed_origins", "the allowed origins of keys"},
        {"read_filters", "scopes, resources and origins in recorded reads of the history"},
        {"operator_labels", "labels of archives and edge groups, and names and addresses of nodes"},
        {"shared_accounts", "accounts that others share, apart from texts that name the person"},
        {"values_in_use", "other owners, their current metadata, and current webhook URLs"},
        {"other_spellings", "texts in other records that name the person in another way"},
        {"identity_rules", "the identity document, and the claims that workloads trust"},
        {"session_marks", "hashes of the erased names, keyed with the signing key"},
        {"feed_copies", "the --feed-copy files of edges that have stopped"},
    });
    return kinds;
}

void evolve(std::vector<RecentErasure>& recent, const Envelope& envelope,
            const ValuesErased& erased) {
    constexpr Duration kept_for = std::chrono::hours(2);  // a session lasts an hour at most
    constexpr std::ptrdiff_t kept_max = 1000;
    if (envelope.command_events > 0 || recent.empty())
        recent.push_back({envelope.seq, envelope.time, {}});
    if (erased.holds_marks()) recent.back().marks = envelope.reason.value;
    auto kept = recent.begin();
    while (kept + 1 != recent.end() &&
           (kept->time + kept_for < envelope.time || recent.end() - kept > kept_max))
        ++kept;
    if (kept == recent.begin()) return;
    // One entry without marks stands for all that are dropped, and ends any older session.
    recent.erase(recent.begin(), kept - 1);
    recent.front().marks.clear();
}

WasErased was_erased(std::span<const RecentErasure> recent, std::span<const std::string> marks,
                     std::uint64_t from, std::uint64_t until) {
    WasErased found = WasErased::no;
    for (const RecentErasure& erasure : recent) {
        if (erasure.seq < from || erasure.seq >= until) continue;
        if (marks.empty()) return WasErased::unknown;
        for (const std::string_view mark : marks) {
            if (erasure.marks.find(mark) != std::string::npos) return WasErased::yes;
            const std::string_view label = mark.substr(0, mark.find('.'));
            if (erasure.marks.find(label) == std::string::npos) found = WasErased::unknown;
        }
    }
    return found;
}

}}  // namespace keyledger::ledger
