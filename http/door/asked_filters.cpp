#include "http/door/asked_filters.hpp"

#include "http/door/private_query.hpp"
#include "ledger/values/identifiers.hpp"
#include "ledger/values/scope.hpp"
#include "replication/cluster/cluster.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

constexpr std::chrono::milliseconds filter_catch_up_wait{1000};

// A long name may be a token that was pasted in the wrong place, so it isn't repeated.
Rejection unknown_name(Refusal refusal, const std::string& name) {
    constexpr std::size_t shown_max = 31;
    return Rejection{refusal, "", {name.size() <= shown_max ? name : "..."}};
}

class AskedFilters {
public:
    AskedFilters(const AdminDoor& door, const Request& request, const Caller& caller,
                 std::string_view workspace_in_path)
        : door_(door),
          caller_(caller),
          query_(query_in_effect(request),
                 {"asOf", "at", "from", "workspace", "environment", "plan", "scope", "key", "keys",
                  "actor", "account"},
                 QueryReader::Unknown::ignored),
          in_path_(workspace_in_path),
          describes_check_(request.path.ends_with("/explanation")) {}

    // The tables answer for all that exists now, so most requests need no turn on the history
    // thread. Only `Look::at_history` may read from disk.
    enum class Look : std::uint8_t { at_tables, at_history };

    OrProblem<void> check(Look look) {
        look_ = look;
        for (const char* name : {"asOf", "at", "from"}) TRY(check_moment(name));
        for (const char* name : {"key", "actor", "account"}) TRY(check_keys(name));
        if (!in_path_.empty()) TRY(check_keys("keys"));
        const auto is_asked = [this](const char* name) { return query_.has(name); };
        const std::string slug = word("workspace").value_or(std::string(in_path_));
        if (slug.empty() || describes_check_ ||
            std::ranges::none_of(std::array{"workspace", "environment", "plan", "scope"}, is_asked))
            return {};
        const std::optional<WorkspaceState> workspace = door_.workspace_now(slug);
        if (!workspace) return no_such_workspace(slug);
        // The handler refuses such a caller, who must not learn the names in there.
        if (is_bound_elsewhere(caller_, slug)) return {};
        return check_names_in(*workspace);
    }

private:
    std::optional<std::string> word(std::string_view name) {
        return query_.text(name, 2 * query_word_bytes_max);
    }

    OrProblem<void> check_moment(const std::string& name) {
        const std::optional<AskedMoment> asked = query_.moment(name, door_.now());
        if (!asked || std::holds_alternative<Timestamp>(*asked)) return {};
        const auto* judged = std::get_if<JudgedEvent>(&*asked);
        const std::uint64_t seq = judged ? judged->seq : std::get<std::uint64_t>(*asked);
        const std::uint64_t newest = door_.tables().applied();
        if (seq <= newest) return {};
        const auto time = judged ? std::nullopt : past_unix_time(seq, door_.now());
        const bool is_time =
            time && look_ == Look::at_history && door_.history().seq_at(*time, newest).has_value();
        FieldFault fault{
            name, FieldProblem::beyond_newest_event, {std::to_string(newest)}, FaultPlace::query};
        if (name != "from") {
            if (is_time) return {};
        } else {
            // `from` takes no time, but may name an event to come, for which the reader waits.
            if (!time || (look_ == Look::at_history && !is_time)) return {};
            fault.problem = FieldProblem::out_of_range;
            fault.arguments = {"0", std::to_string(newest + 1)};
        }
        return std::vector{std::move(fault)};
    }

    OrProblem<void> check_keys(std::string_view name) const {
        const ReadGuard reading = door_.tables().read();
        for (const std::string& text : query_.list(name)) {
            const std::optional<KeyId> id = parse_key_id(text);
            if (!id || door_.tables().find_key(*id)) continue;
            if (name == "account") return Rejection{Refusal::unknown_account};
            return Rejection{Refusal::key_not_found, "", {text}};
        }
        return {};
    }

    OrProblem<void> check_names_in(const WorkspaceState& workspace) {
        const auto ever = [&](const auto& has) {
            bool had = has(workspace.document);
            if (had || look_ == Look::at_tables) return had;
            const auto look = [&](const WorkspaceState& past) { had = had || has(past.document); };
            door_.history().workspace_at(workspace.document.slug, workspace.seq, look);
            return had;
        };
        if (const auto plan = word("plan"); plan && is_slug(*plan) && !workspace.plans.find(*plan))
            return unknown_name(Refusal::unknown_plan, *plan);
        const std::optional<std::string> environment = word("environment");
        const auto has_environment = [&](const WorkspaceDocument& document) {
            return find_environment(document, *environment) != nullptr;
        };
        if (environment && !ever(has_environment))
            return unknown_name(Refusal::unknown_environment, *environment);
        // Older ledgers lack some of the administrators' scopes in this catalogue.
        if (workspace.document.slug == system_slug) return {};
        for (const std::string& scope : query_.list("scope")) {
            const auto has_scope = [&](const WorkspaceDocument& document) {
                return in_catalogue(document, scope);
            };
            if (is_scope(scope) && !ever(has_scope))
                return unknown_name(Refusal::scope_not_in_catalogue, scope);
        }
        return {};
    }

    const AdminDoor& door_;
    const Caller& caller_;
    QueryReader query_;
    std::string_view in_path_;
    // There a wrong name is part of the question, and the answer is the denial that it causes.
    bool describes_check_;
    Look look_ = Look::at_tables;
};

}  // namespace

boost::asio::awaitable<OrProblem<void>> check_asked_filters(const AdminDoor& door,
                                                            Exchange& exchange,
                                                            const Caller& caller,
                                                            std::string_view workspace_in_path) {
    AskedFilters filters(door, exchange.request, caller, workspace_in_path);
    OrProblem<void> checked = filters.check(AskedFilters::Look::at_tables);
    if (checked) co_return checked;
    bool is_current = true;
    if (exchange.cluster) is_current = co_await exchange.cluster->catch_up(filter_catch_up_wait);
    exchange.seq = door.tables().applied();
    const auto look_again = [&] { checked = filters.check(AskedFilters::Look::at_history); };
    co_await door.history_thread().once(look_again);
    if (!checked && !is_current) co_return ApiError::stale;
    co_return checked;
}

}}  // namespace keyledger::http
