#include "http/door/admin_change.hpp"

#include "http/requests/if_match.hpp"
#include "ledger/log/read_watch.hpp"

#include <chrono>

namespace keyledger { inline namespace http {

namespace {

constexpr std::chrono::seconds merging_max{5};

// A repeat is answered from the history. A first answer comes from memory, and may hold a token
// that is shown only once, so it is kept unless it is a refusal.
Handled answer_committed(const ChangeAnswer& answer, const Receipt& receipt) {
    const ReadWatch reads;
    Handled handled = answer.now(receipt);
    if (const auto status = reads.status(); !status && (receipt.replayed || !handled))
        throw UnreadableLedger(status.error().what);
    return handled;
}

}  // namespace

bool is_conditional(const Request& request, std::optional<std::uint64_t> revision_in_body) {
    return revision_in_body || header(request, "If-Match").value_or("*") != "*";
}

std::optional<std::uint64_t> required_revision(const Request& request, const AdminChange& change) {
    if (change.revision || !change.current_revision) return change.revision;
    const std::optional<IfMatch> condition = parse_if_match(request);
    if (!condition || condition->any || !condition->allows(*change.current_revision)) return {};
    return change.current_revision;
}

boost::asio::awaitable<Handled> submit_change(AdminDoor& door, Exchange& exchange,
                                              const Caller& caller,
                                              std::function<ChangeOrProblem()> handler) {
    const auto merged_until = std::chrono::steady_clock::now() + merging_max;
    for (;;) {
        ChangeOrProblem change = handler();
        if (!change) co_return change.error();
        if (change->prepare) co_await change->prepare();
        if (change->amend) change->amend(change->command);
        const auto revision = required_revision(exchange.request, *change);
        auto submitting = door.submit(exchange, caller, std::move(change->command),
                                      std::move(change->remarks), revision);
        const auto receipt = co_await std::move(submitting);
        if (receipt) {
            if (change->answer.later) co_return co_await change->answer.later(*receipt);
            if (change->answer.now) co_return answer_committed(change->answer, *receipt);
            exchange.response.status = 204;
            co_return Responded{};
        }
        if (change->if_stale != IfStale::refuse &&
            is_refusal(receipt.error(), Refusal::stale_revision)) {
            if (std::chrono::steady_clock::now() < merged_until) continue;
            if (change->if_stale == IfStale::merge_again) co_return ApiError::unavailable;
        }
        co_return receipt.error();
    }
}

}}  // namespace keyledger::http
