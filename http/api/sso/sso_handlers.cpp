#include "http/api/sso/sso_handlers.hpp"

#include "http/api/identity/verified_sign_in.hpp"
#include "http/api/oauth/oauth_answers.hpp"
#include "http/api/oauth/token_form.hpp"
#include "http/api/sso/relying_party.hpp"
#include "http/responses/messages.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/base/log_value.hpp"
#include "ledger/base/thread_pace.hpp"
#include "projections/export/value_json.hpp"
#include "replication/async/run_on.hpp"

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <limits>
#include <memory>
#include <thread>
#include <utility>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

constexpr std::string_view jwt_token_type = "urn:ietf:params:oauth:token-type:jwt";
constexpr std::string_view id_token_type = "urn:ietf:params:oauth:token-type:id_token";
constexpr std::string_view access_token_type = "urn:ietf:params:oauth:token-type:access_token";
constexpr std::chrono::seconds provider_retry_after{10};

void ask_to_retry(Exchange& exchange, std::chrono::seconds wait) {
    append_header(exchange.response.headers, "Retry-After",
                  static_cast<std::uint64_t>(wait.count()));
}

void answer_sso_json(Exchange& exchange, std::string body) {
    append_header(exchange.response.headers, "Cache-Control", "no-store");
    answer_json(exchange, 200, std::move(body));
}

// Empty if the form is a valid exchange. Ignoring a restriction would grant more than was asked
// for.
std::string_view exchange_form_problem(const TokenRequest& form) {
    if (form.client_id.empty()) return "client_id must be the ID of a workload.";
    if (form.subject_token.empty()) return "subject_token is required.";
    if (form.subject_token_type != jwt_token_type && form.subject_token_type != id_token_type)
        return "subject_token_type must be urn:ietf:params:oauth:token-type:jwt.";
    if (!form.requested_token_type.empty() && form.requested_token_type != access_token_type)
        return "requested_token_type must be urn:ietf:params:oauth:token-type:access_token.";
    if (!form.actor_token.empty()) return "actor_token is not supported.";
    if (!form.scope.empty()) return "Leave out scope: a session has the scopes of its workload.";
    return {};
}

// RFC 8693, section 2.2.2, prescribes invalid_request for every unacceptable token.
void refuse_exchange(Exchange& exchange, std::string_view name, std::string_view detail,
                     int status = 400) {
    answer_oauth_error(exchange, status == 400 ? "invalid_request" : "temporarily_unavailable",
                       std::string(name).append(": ").append(detail), status);
    exchange.trail.cause = name;
}

void answer_workload_sign_in(Exchange& exchange, const OrProblem<WorkloadSession>& session) {
    if (session) {
        answer_issued_token(exchange,
                            {.token = session->token,
                             .expires_in = std::chrono::floor<std::chrono::seconds>(session->lasts),
                             .issued_token_type = access_token_type});
        return;
    }
    const RequestProblem problem = session.error();
    const auto* rejection = std::get_if<Rejection>(&problem);
    if (!rejection) return answer_request_problem(exchange, problem);
    const Refusal refusal = rejection->refusal;
    int status = 400;
    if (refusal == Refusal::too_many_exchanges) status = 429;
    if (refusal == Refusal::stale_revision || refusal == Refusal::disk_low) status = 503;
    refuse_exchange(exchange, to_text(refusal), text_of(Locale::en, refusal, rejection->arguments),
                    status);
    if (status != 400) ask_to_retry(exchange, std::chrono::seconds(status == 429 ? 60 : 1));
}

std::vector<KeyState> active_workloads(const AdminDoor& door) {
    constexpr std::size_t all = std::numeric_limits<std::uint32_t>::max();
    std::vector<KeyState> workloads;
    for (const KeyId& id : door.tables().identities().list(Origin::workload, 0, all)) {
        std::optional<KeyState> workload = find_workload(door.tables(), to_text(id));
        if (workload && status_of(*workload, door.now()) == KeyStatus::active)
            workloads.push_back(*std::move(workload));
    }
    return workloads;
}

void add_trust_findings(std::vector<ProviderFinding>& findings,
                        const std::vector<KeyState>& workloads) {
    for (const KeyState& workload : workloads) {
        if (const auto problem = stored_trust_problem(workload))
            findings.push_back(
                {.issuer = workload.settings.trust->issuer, .check = "trust", .detail = *problem});
    }
}

bool needs_more_claims(const Handled& handled) {
    if (handled) return false;
    const RequestProblem problem = handled.error();
    const auto* rejection = std::get_if<Rejection>(&problem);
    return rejection && rejection->refusal == Refusal::groups_overage;
}

}  // namespace

// The thread that calls identity providers and verifies their tokens, so that checks never wait.
class ProviderThread {
public:
    ProviderThread(std::unique_ptr<Connector> connector, CallRules rules,
                   ReadClientSecret read_secret, IssuerCache::OnFailure on_failed_fetch);
    ~ProviderThread();
    ProviderThread(const ProviderThread&) = delete;
    ProviderThread& operator=(const ProviderThread&) = delete;

    // Runs a method of the RelyingParty on this thread, and resumes on the caller's.
    template <class Method, class... Arguments>
    auto run(Method method, const Arguments&... arguments) {
        return run_on(context_.get_executor(), (party_.*method)(arguments...));
    }

    void note_missed_userinfo(std::uint64_t revision, ProviderProblem problem) {
        asio::post(context_, [this, revision, missed = std::move(problem)] {
            party_.note_missed_userinfo(revision, missed);
        });
    }

    // Fails all calls to providers, including later ones.
    void cancel();

private:
    boost::asio::io_context context_{1};
    boost::asio::executor_work_guard<boost::asio::io_context::executor_type> guard_;
    std::unique_ptr<Connector> connector_;
    GuardedClient client_;
    IssuerCache issuers_;
    RelyingParty party_;
    std::thread thread_;
};

ProviderThread::ProviderThread(std::unique_ptr<Connector> connector, CallRules rules,
                               ReadClientSecret read_secret, IssuerCache::OnFailure on_failed_fetch)
    : guard_(context_.get_executor()),
      connector_(std::move(connector)),
      client_(*connector_, std::move(rules)),
      issuers_(context_, client_, std::move(on_failed_fetch)),
      party_(client_, issuers_, std::move(read_secret)),
      thread_([this] {
          begin_thread("identity", Pace::busy);
          context_.run();
      }) {}

// NOLINTNEXTLINE(bugprone-exception-escape): a thread that can't be stopped must end the process
ProviderThread::~ProviderThread() {
    cancel();
    guard_.reset();
    thread_.join();
}

void ProviderThread::cancel() {
    boost::asio::post(context_, [this] { client_.cancel(); });
}

SsoHandlers::SsoHandlers(AdminDoor& door) : door_(door) {}

SsoHandlers::~SsoHandlers() = default;

std::string SsoHandlers::prepare(ProviderAccess access, spdlog::logger& logger) {
    logger_ = &logger;
    auto connector =
        make_system_connector({"identity.ca", access.authority, provider_reply_bytes_max});
    if (!connector) return connector.error();
    const auto on_failed_fetch = [this](const std::string& why) {
        ++counts_.failed_fetches;
        warn(why);
    };
    providers_ = std::make_unique<ProviderThread>(std::move(*connector), std::move(access.rules),
                                                  std::move(access.read_secret), on_failed_fetch);
    return {};
}

void SsoHandlers::cancel() {
    if (providers_) providers_->cancel();
}

void SsoHandlers::stop() {
    providers_.reset();
}

void SsoHandlers::show(Exchange& exchange) const {
    const auto identity = door_.tables().identity();
    const IdentityDocument& document = identity->document;
    std::string body;
    JsonWriter writer(body);
    writer.begin_object().field("enabled", document.sso.has_value());
    if (document.sso)
        writer.field("label", document.sso->label).field("url", document.url);
    else
        writer.field("label", nullptr).field("url", nullptr);
    writer.end_object();
    answer_sso_json(exchange, std::move(body));
}

asio::awaitable<void> SsoHandlers::start(Exchange& exchange) {
    const auto identity = door_.tables().identity();
    const OrProblem<void> admitted = admit_person(exchange, *identity);
    if (!admitted) co_return answer_request_problem(exchange, admitted.error());
    const Parsed<SignOnStart> asked = parse_sign_on_start(exchange.request.body);
    if (!asked) co_return answer_problem(exchange, asked.faults());
    const KnownIssuer provider =
        co_await providers_->run(&RelyingParty::sign_on_provider, identity);
    if (!provider.is_usable()) co_return answer_provider_problem(exchange, provider.problem);
    const std::string url = authorization_url(provider.endpoints, identity->document, *asked);
    std::string body;
    JsonWriter(body).begin_object().field("url", url).end_object();
    answer_sso_json(exchange, std::move(body));
}

asio::awaitable<void> SsoHandlers::finish(Exchange& exchange) {
    exchange.trail.credential = "identity_token";
    const auto identity = door_.tables().identity();
    const OrProblem<void> admitted = admit_person(exchange, *identity);
    if (!admitted) co_return answer_request_problem(exchange, admitted.error());
    const Parsed<SignOnCode> code = parse_sign_on_code(exchange.request.body);
    if (!code) co_return answer_problem(exchange, code.faults());
    const VerifiedPerson person =
        co_await providers_->run(&RelyingParty::verify_person, identity, *code);
    const VerifiedClaims& verified = person.claims;
    if (const auto* problem = std::get_if<ProviderProblem>(&verified)) {
        answer_provider_problem(exchange, problem->detail);
    } else if (const auto* check = std::get_if<TokenCheck>(&verified)) {
        ++counts_.people.token_rejected;
        limit_.count_rejection(sender_of(exchange));
        const TokenCheckText text = describe_check(*check);
        answer_problem(exchange, ExplainedError{ApiError::token_rejected,
                                                text.in(exchange.locale()), text.name});
    } else {
        const auto& claims = std::get<JsonValue>(verified);
        const Userinfo userinfo = person.userinfo_problem ? Userinfo::failed : Userinfo::settled;
        const Handled handled =
            co_await sign_in_person(door_, exchange, *identity, claims, userinfo);
        if (person.userinfo_problem && needs_more_claims(handled)) {
            providers_->note_missed_userinfo(identity->revision, *person.userinfo_problem);
            const std::string detail =
                person.userinfo_problem->detail +
                " The ID token lacks claims that the rules or an invitation need.";
            co_return answer_provider_problem(exchange, detail);
        }
        if (!handled) answer_request_problem(exchange, handled.error());
        if (exchange.response.status == 403)
            logger_->info("sign_in_refused claims={}",
                          log_value(describe_claims(identity->document.sso.value(), claims)));
        ++(exchange.response.status == 201 ? counts_.people.accepted : counts_.people.refused);
    }
}

asio::awaitable<void> SsoHandlers::test(Exchange& exchange) {
    if (!is_prepared(exchange)) co_return;
    const auto identity = door_.tables().identity();
    auto findings = co_await providers_->run(&RelyingParty::test, identity);
    if (findings.empty()) co_return answer_problem(exchange, ApiError::no_provider);
    const std::vector<KeyState> workloads = active_workloads(door_);
    add_trust_findings(findings, workloads);
    std::string body;
    JsonWriter writer(body);
    writer.begin_object().field("ok", std::ranges::all_of(findings, &ProviderFinding::is_ok));
    writer.key("redirectUri");
    identity->document.sso ? writer.value(redirect_uri(identity->document)) : writer.value(nullptr);
    writer.key("checks").begin_array();
    for (const ProviderFinding& finding : findings) {
        writer.begin_object().field("issuer", finding.issuer).field("check", finding.check);
        writer.field("ok", finding.is_ok).field("detail", finding.detail).end_object();
    }
    writer.end_array();
    if (const auto warnings = stored_trust_warnings(workloads); !warnings.empty())
        write_texts(writer.key("warnings"), warnings);
    writer.end_object();
    answer_sso_json(exchange, std::move(body));
}

asio::awaitable<void> SsoHandlers::exchange_token(Exchange& exchange, const TokenRequest& form) {
    exchange.trail.credential = "identity_token";
    if (!is_prepared(exchange)) co_return;
    if (const std::string_view problem = exchange_form_problem(form); !problem.empty())
        co_return answer_oauth_error(exchange, "invalid_request", problem);
    const std::optional<KeyState> workload = find_workload(door_.tables(), form.client_id);
    if (!workload)
        co_return answer_oauth_error(exchange, "invalid_client", "No workload has this ID.", 401);
    exchange.trail.of_key = workload->id;
    const std::string sender = sender_of(exchange, to_text(workload->id));
    if (!admit_workload(exchange, sender)) co_return;

    const auto identity = door_.tables().identity();
    const WorkloadTrust& trust = *workload->settings.trust;
    const ExpectedClaims expected{trust.audience};
    // A token from a file often ends with a line break.
    const std::string token =
        form.subject_token.substr(0, form.subject_token.find_last_not_of(" \r\n") + 1);
    VerifiedClaims verified = TokenCheck::issuer;
    if (const TrustedIssuer* issuer = identity->document.find_issuer(trust.issuer))
        verified = co_await providers_->run(&RelyingParty::verify_token, *issuer, token, expected);

    SignOnCounts::Results& counts = counts_.workloads;
    if (const auto* problem = std::get_if<ProviderProblem>(&verified)) {
        ++counts.provider_unavailable;
        refuse_exchange(exchange, to_text(ApiError::provider_unavailable), problem->detail, 503);
        ask_to_retry(exchange, provider_retry_after);
    } else if (const auto* check = std::get_if<TokenCheck>(&verified)) {
        ++counts.token_rejected;
        limit_.count_rejection(sender);
        const TokenCheckText text = describe_check(*check);
        refuse_exchange(exchange, text.name, text.english);
    } else if (const auto too_wide = stored_trust_problem(*workload)) {
        ++counts.refused;
        refuse_exchange(exchange, to_text(Refusal::workload_blocked), *too_wide);
    } else {
        using Turn = ExchangedTokens::Turn;
        const auto ticket =
            exchanged_.take(workload->id, token, exchange_rate_of(*workload), door_.now());
        OrProblem<WorkloadSession> result = Rejection{Refusal::too_many_exchanges};
        if (ticket.turn != Turn::refused)
            result = co_await sign_in_workload(door_, exchange, *identity, *workload,
                                               std::get<JsonValue>(verified),
                                               ticket.turn == Turn::repeat);
        if (!result) exchanged_.give_back(ticket);
        ++(result ? counts.accepted : counts.refused);
        answer_workload_sign_in(exchange, result);
    }
}

bool SsoHandlers::is_prepared(Exchange& exchange) const {
    if (!providers_) answer_unavailable(exchange, ApiError::quarantined);
    return providers_ != nullptr;
}

OrProblem<void> SsoHandlers::admit_person(Exchange& exchange, const IdentityState& identity) {
    if (!providers_) return ApiError::quarantined;
    TRY(require_no_query(exchange.request));
    if (!identity.document.sso) return ApiError::no_provider;
    // Another site could otherwise sign a visitor in with a code of its own.
    if (header(exchange.request, "Sec-Fetch-Site").value_or("same-origin") != "same-origin") {
        const FieldFault fault{
            "Sec-Fetch-Site", FieldProblem::not_one_of, {"same-origin"}, FaultPlace::header};
        return std::vector{fault};
    }
    const auto wait = limit_.count_request(sender_of(exchange), system_clock().now());
    if (wait) {
        ++counts_.people.rate_limited;
        return RetryLater{ApiError::too_many_requests, *wait};
    }
    if (!has_type(exchange.request, BodyType::json)) return ApiError::unsupported_media_type;
    return {};
}

bool SsoHandlers::admit_workload(Exchange& exchange, const std::string& sender) {
    const auto wait = limit_.count_request(sender, system_clock().now());
    if (!wait) return true;
    ++counts_.workloads.rate_limited;
    const ApiError error = ApiError::too_many_requests;
    refuse_exchange(exchange, to_text(error), text_of(Locale::en, error), 429);
    ask_to_retry(exchange, *wait);
    return false;
}

std::string SsoHandlers::sender_of(const Exchange& exchange, std::string_view workload) const {
    return SignOnLimit::sender(door_.authenticator().address_of(exchange.request), workload);
}

void SsoHandlers::answer_provider_problem(Exchange& exchange, const std::string& problem) {
    ++counts_.people.provider_unavailable;
    warn(problem);
    answer_problem(exchange, ExplainedError{ApiError::provider_unavailable, problem});
    ask_to_retry(exchange, provider_retry_after);
}

// Strangers can cause these warnings, so they must not be able to fill the log.
void SsoHandlers::warn(const std::string& problem) {
    const auto now = std::chrono::steady_clock::now();
    auto next = next_warning_.load();
    if (now >= next && next_warning_.compare_exchange_strong(next, now + provider_retry_after))
        logger_->warn("provider_unavailable what=\"{}\"", problem);
}

}}  // namespace keyledger::http
