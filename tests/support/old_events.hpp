#pragma once
// Events as older releases wrote them, and as decide() doesn't any more.

#include "ledger/decide/decide_customers.hpp"
#include "ledger/decide/decide_keys.hpp"
#include "ledger/decide/decide_plans.hpp"
#include "ledger/decide/decide_refunds.hpp"
#include "ledger/decide/decide_statements.hpp"
#include "ledger/decide/decide_uses.hpp"
#include "ledger/decide/decide_workspaces.hpp"
#include "ledger/policy/spending.hpp"
#include "replication/commit/growing_batch.hpp"
#include "tests/support/given.hpp"

#include <string>
#include <utility>
#include <vector>

namespace keyledger {

// Appends them as one command of the server, whatever the ledger's format.
inline void append_drafts(GrowingBatch& batch, std::vector<Draft> drafts, Timestamp now) {
    SeededRandom random(batch.view().next_seq());
    auto command_events = static_cast<std::uint32_t>(drafts.size());
    for (Draft& draft : drafts) {
        const bool is_new_key = holds_alternative<KeyCreated>(draft.body);
        const StreamHead head = is_new_key ? StreamHead{} : batch.view().head(draft.stream);
        Event event{.envelope = {}, .body = std::move(draft.body)};
        Envelope& envelope = event.envelope;
        envelope.id = mint_uuid7(now, random);
        envelope.seq = batch.view().next_seq();
        envelope.time = now;
        envelope.workspace = draft.workspace;
        envelope.stream = draft.stream;
        envelope.stream_revision = head.revision + 1;
        envelope.previous = head.leaf;
        envelope.command_events = std::exchange(command_events, 0);
        StoredEvent stored = encode(event, random);
        batch.append(std::move(event), std::move(stored));
    }
    batch.finish_appending();
}

// A workspace that moves the ledger to format 6 by one of its fields, without a FormatRaised.
inline Draft made_in_format_6(std::string slug) {
    WorkspaceDocument workspace = document(std::move(slug));
    workspace.token_from = {{.header = "apikey"}};
    return made(std::move(workspace));
}

// The first two events of a ledger that began in format 5.
inline void begin_in_format_5(GrowingBatch& batch, Timestamp now) {
    append_drafts(batch, {started_newest(), on_ledger_stream(FormatRaised{})}, now);
}

// Format 5 doesn't say how units were paid, and has no meters.
inline void strip_to_format_5(UseRow& row) {
    row.used_at = {};
    row.credits_spent = 0;
    row.meters = {};
    if (auto& bill = row.billed)
        *bill = {bill->environment, bill->checks, bill->units, bill->refunded, bill->refunded_late};
}

// Appends the events of the command's own rule, without what format 6 has added to them.
inline void append_in_format_5(GrowingBatch& batch, const auto& command, Timestamp now) {
    const Submission submission = asked(command);
    const Circumstances circumstances{batch.view(), submission, now};
    Result<Decision> decision = decision_on(circumstances, command);
    REQUIRE(decision);
    for (Draft& event : decision->events) {
        if (auto* used = get_if<KeysUsed>(&event.body))
            for (UseRow& row : used->rows) strip_to_format_5(row);
        // The first period of a next plan never joins the one after it.
        if (auto* changed = get_if<KeyChanged>(&event.body); changed && changed->effective_at)
            changed->window = current_window(circumstances, changed->quota_after().value(), 0);
        REQUIRE(format_of(event.body) < split_format);
    }
    append_drafts(batch, std::move(decision->events), now);
}

}  // namespace keyledger
