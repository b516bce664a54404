#pragma once
// What the data plane's answers look like.

#include "http/responses/exchange.hpp"
#include "http/verify/check.hpp"
#include "http/verify/error_dialect.hpp"

#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace keyledger { inline namespace http {

// Each workspace's dialect, made ready once a thread and revision.
class DialectCache {
public:
    explicit DialectCache(std::size_t threads) : threads_(threads) {}
    // Lasts until the same thread asks for a newer revision of the workspace.
    const CompiledDialect& of(const WorkspaceDocument& workspace, std::uint64_t revision,
                              std::size_t thread);

private:
    struct Compiled {
        std::uint64_t revision = 0;
        std::unique_ptr<CompiledDialect> dialect;
    };
    std::vector<std::unordered_map<std::string, Compiled>> threads_;
};

// POST /v1/verify: always 200.
void answer_verify(Exchange& exchange, const Check& check);
// POST /v1/introspect (RFC 7662).
void answer_introspect(Exchange& exchange, const Check& check);
// GET /v1/me: the key itself.
void answer_me(Exchange& exchange, const Check& check, const Tables& tables);
// Authorize and ext-authz, allowed: 200 without a body, all identity headers always there.
void answer_allowed(Exchange& exchange, const Check& check);
// The same for a CORS preflight, which is nobody's: 200 without identity headers, and the
// application behind the gateway answers it.
void answer_preflight(Exchange& exchange);

// A denial in the dialect of a workspace, as authorize and /v1/errors give it. The key's limits, if
// it has any, stand in the headers. `cause` is as in CompiledDialect::append_body().
void answer_denied(Exchange& exchange, const Check& check, std::string_view workspace,
                   const CompiledDialect& dialect, const DenialCause* cause);

// Text for a header: percent-encoded where it is not visible ASCII, and `%` too.
void append_percent_encoded(std::string& out, std::string_view text);

}}  // namespace keyledger::http
