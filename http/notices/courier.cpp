#include "http/notices/courier.hpp"

#include "http/client/client_messages.hpp"
#include "http/notices/signature.hpp"

#include <chrono>
#include <optional>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

constexpr std::chrono::seconds attempt_time_max{15};

Result<std::string, HeaderFault> signed_request(const Parcel& parcel, const WebhookUrl& url,
                                                Timestamp now) {
    HttpCall call;
    call.method = "POST";
    call.target = url.target;
    call.headers = signature_headers(parcel.credentials.secrets, parcel.id, now, parcel.body);
    call.headers.push_back({"Content-Type", "application/json"});
    for (const HttpHeader& header : parcel.credentials.headers) call.headers.push_back(header);
    call.body = parcel.body;
    return request_text(url.server, call);
}

}  // namespace

asio::awaitable<Attempt> Courier::send(Parcel parcel) {
    const Timestamp time = clock_.now();
    const auto begun = std::chrono::steady_clock::now();
    const Connector::Outcome outcome = co_await deliver(parcel);
    const auto took = std::chrono::ceil<Duration>(std::chrono::steady_clock::now() - begun);
    Attempt attempt{outcome.error, outcome.status, time, took, outcome.cause, outcome.retry_after};
    co_return attempt;
}

asio::awaitable<Connector::Outcome> Courier::deliver(const Parcel& parcel) {
    const auto deadline = std::chrono::steady_clock::now() + attempt_time_max;
    Connector::Outcome outcome{SendError::address_not_allowed, 0, false};
    if (is_trial_copy_) {
        outcome.cause = trial_copy_cause;
        co_return outcome;
    }
    const std::optional<WebhookUrl> url = parse_webhook_url(without_headers(parcel.url));
    if (!url) co_return outcome;
    const auto request = signed_request(parcel, *url, clock_.now());
    // The user's headers were checked when they were set.
    if (request) outcome = co_await client_.call(*url, *request, deadline);
    co_return outcome;
}

}}  // namespace keyledger::http
