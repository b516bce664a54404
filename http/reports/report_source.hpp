#pragma once
// What a report is of: one ledger, signed up to one size, as of one event. All reports of one call
// share it, so that they agree with each other.

#include "http/calls/api_calls.hpp"
#include "http/reports/report_kinds.hpp"
#include "http/reports/report_options.hpp"
#include "ledger/proof/checkpoint.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace http {

// A server that has not yet signed or sealed what a report needs is asked again after this.
inline constexpr std::chrono::milliseconds report_pause{200};

struct ReportSource {
    ReportOptions options;
    ReportCaller caller;

    std::uint64_t seq = 0;  // the last event that is looked at
    Timestamp time{};       // as of which a status is told
    std::string as_of;      // both, as the API's asOf takes it

    std::vector<VerifierKey> keys;       // of the log
    bool keys_were_given = false;        // else they are what the server said
    std::vector<VerifierKey> witnesses;  // whose cosignatures are looked at
    std::string note;                    // the checkpoint's bytes
    SignedCheckpoint checkpoint;         // covers `seq`

    Timestamp asked_at{};  // by this machine's clock

    std::optional<std::string> workspace;        // that one alone
    std::optional<Timestamp> since, until;       // of what happened; `until` exclusive
    Timestamp unused_since{}, rotated_before{};  // cut-offs
    std::vector<std::string> scopes;             // that are asked for; none: what is privileged
};

// Settles the event that `as_of` means, and waits some seconds until a checkpoint covers it.
Called<ReportSource> open_report_source(ApiCalls& api, const ReportOptions& options,
                                        const ReportCaller& caller);

// Counts the forms of reports, which can differ within one version. From 2 on, titles name unknown
// periods. From 3 on, rows have the scopes that are held beside those that are usable. From 4 on,
// heads count the keys whose past is unknown.
inline constexpr std::uint32_t reports_form = 4;
// A head's `program`, which ends with that number.
std::string report_program();

// What a report begins with.
JsonValue report_head(const ReportSource& source, const ReportKind& kind);

}}  // namespace keyledger::http
