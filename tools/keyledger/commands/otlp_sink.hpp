#pragma once
// Posts OCSF documents to an OpenTelemetry collector, as log records in OTLP's JSON encoding.

#include "ledger/base/result.hpp"
#include "tools/keyledger/commands/event_delivery.hpp"
#include "tools/keyledger/terminal/failure.hpp"

namespace keyledger { inline namespace tools {

struct OtlpEndpoint {
    ServerUrl server;
    HttpCall call;  // without a body
};

// Reads --otlp and --header-file. A failure never repeats their values, which may be secret.
Result<OtlpEndpoint, Failure> read_otlp_endpoint(const CommandLine& line);

class OtlpSink final : public EventSink {
public:
    OtlpSink(const Api& api, OtlpEndpoint endpoint);

    std::optional<std::string> encode(const JsonValue& document,
                                      const JsonValue& event) const override;
    // Retries for as long as the collector is unavailable.
    FollowEnd deliver(std::string_view records) override;

private:
    FollowEnd check_accepted(const HttpAnswer& answer) const;

    const Api& api_;
    HttpClient client_;
    HttpCall call_;
};

}}  // namespace keyledger::tools
