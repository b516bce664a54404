#pragma once
// The state that handlers share, and how a row of the route table names its handler.

#include "http/api/audit/audit_handlers.hpp"
#include "http/api/audit/ledger_handlers.hpp"
#include "http/api/backups/backup_handler.hpp"
#include "http/api/edges/allowance_handlers.hpp"
#include "http/api/edges/feed_handler.hpp"
#include "http/api/edges/lease_handler.hpp"
#include "http/api/leaks/leak_handlers.hpp"
#include "http/api/oauth/token_handlers.hpp"
#include "http/api/portal/portal_handlers.hpp"
#include "http/api/sso/sso_handlers.hpp"
#include "http/api/webhooks/webhook_handlers.hpp"
#include "http/api/workspaces/workspace_handlers.hpp"
#include "http/jobs/job_handlers.hpp"
#include "http/node_pages.hpp"
#include "http/server/service.hpp"
#include "projections/history/edge_holdings.hpp"

#include <functional>
#include <tuple>
#include <type_traits>

namespace keyledger { inline namespace http {

// One instance serves all HTTP threads.
struct Handlers {
    AdminDoor& door;
    NodeFacts node;
    WorkspaceHandlers workspaces;
    AuditHandlers audit;
    LedgerHandlers proofs;
    FeedHandler feeds;
    LeaseHandler leases;
    BackupHandler backups;
    PortalHandlers portals;
    WebhookHandlers webhooks;
    LeakHandlers leaks;
    AllowanceHandlers allowances{door};
    SsoHandlers sso{door};
    JobHandlers jobs{door};
    TokenHandlers tokens{door, proofs.sources().keys};
    EdgeHoldings holdings{door.tables(), door.history()};  // only the history thread uses it

    template <class Part>
    Part& part() {
        return std::get<std::remove_const_t<Part>&>(
            std::tie(*this, door, allowances, node, workspaces, audit, proofs, leases, feeds,
                     backups, tokens, portals, webhooks, sso, jobs, leaks));
    }
};

// A handler is a method of a part of Handlers, or a function whose first parameter is such a part.
// It takes the Exchange and, if it needs it, the Caller. It returns void or an awaitable.
class Handler {
public:
    template <auto function>
    static constexpr Handler of() {
        return Handler(call<function>, takes<function, const Caller&>);
    }

    Service::Later operator()(Handlers& handlers, Exchange& exchange, const Caller* caller) const {
        return call_(handlers, exchange, caller);
    }
    constexpr bool needs_caller() const { return needs_caller_; }

private:
    using Call = Service::Later (*)(Handlers&, Exchange&, const Caller*);
    constexpr Handler(Call function, bool needs) : call_(function), needs_caller_(needs) {}

    template <class Part, class Signature>
    static Part& part_for(Signature Part::*, Handlers& all) {
        return all.part<Part>();
    }
    template <class Part, class Returned, class... Rest>
    static Part& part_for(Returned (*)(Part&, Rest...), Handlers& all) {
        return all.part<Part>();
    }

    template <auto function, class Last>
    static constexpr bool takes =
        std::is_invocable_v<decltype(function),
                            decltype(part_for(function, std::declval<Handlers&>())), Exchange&,
                            Last>;

    template <auto function>
    static auto invoke(Handlers& all, Exchange& exchange, [[maybe_unused]] const Caller* caller) {
        auto& part = part_for(function, all);
        if constexpr (takes<function, const Caller&>)
            return std::invoke(function, part, exchange, *caller);
        else if constexpr (takes<function, const Caller*>)
            return std::invoke(function, part, exchange, caller);
        else
            return std::invoke(function, part, exchange);
    }

    template <auto function>
    static Service::Later call(Handlers& all, Exchange& exchange, const Caller* caller) {
        if constexpr (std::is_void_v<decltype(invoke<function>(all, exchange, caller))>) {
            invoke<function>(all, exchange, caller);
            return {};
        } else {
            return invoke<function>(all, exchange, caller);
        }
    }

    Call call_;
    bool needs_caller_;
};

}}  // namespace keyledger::http
