#include "http/api/leaks/leak_handlers.hpp"

#include "http/api/keys/incident_handlers.hpp"
#include "http/api/keys/masked_texts.hpp"
#include "http/api/keys/shown_tokens.hpp"
#include "http/api/leaks/leak_bodies.hpp"
#include "http/api/oauth/oauth_answers.hpp"
#include "http/door/paging.hpp"
#include "http/requests/field_reader.hpp"
#include "http/verify/derived_lookup.hpp"
#include "http/wire/media_type.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/base/log_value.hpp"
#include "ledger/decide/decide_edges.hpp"
#include "projections/export/value_json.hpp"
#include "replication/cluster/cluster.hpp"

#include <boost/asio/use_awaitable.hpp>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

constexpr std::string_view github_key_header = "Github-Public-Key-Identifier";
constexpr std::string_view github_signature_header = "Github-Public-Key-Signature";
constexpr std::size_t small_report_bytes_max = 64 * 1024;
constexpr std::chrono::seconds large_report_time_max{20};
constexpr std::chrono::seconds warned_every{10};
constexpr std::size_t leaks_shown_per_turn = 512;

std::string_view leak_result(const AdminDoor& door, const DigestResult& result,
                             const std::optional<GroupToken>& of_group, std::uint64_t seq) {
    using Kind = DigestResult::Kind;
    if (result.kind == Kind::unknown) return "unknown";
    if (result.kind == Kind::refused) return "last_administrator";
    const auto key = result.key ? door.past().key_at(*result.key, seq) : std::nullopt;
    if (key ? !key->state.revoked_at : of_group && of_group->is_replaced) return "secret_ended";
    return result.kind == Kind::revoked ? "revoked" : "already_revoked";
}

bool has_unexpired_derived_token(const AdminDoor& door, std::string_view text) {
    const ReadGuard reading = door.tables().read();
    return std::ranges::any_of(find_derived_tokens(text), [&](const std::string& token) {
        const DerivedClaims* claims = verified_claims(door.tables(), token);
        return claims != nullptr && door.now() < claims->expires_at;
    });
}

std::optional<std::string> token_in_form(const Request& request) {
    if (!has_body_type(request, "application/x-www-form-urlencoded")) return {};
    QueryReader form(request.body, {"token"}, QueryReader::Unknown::ignored);
    std::optional<std::string> token = form.text("token", revocation_form_bytes_max);
    return form.faults().empty() ? token : std::nullopt;
}

// A key for web pages is public by design: having its token proves no leak.
bool is_public_token(const Tables& tables, const Digest& digest) {
    const ReadGuard reading = tables.read();
    const KeyEntry* key = tables.find_digest(digest);
    return key && key->record().has_allowed_origins() &&
           !group_of_token(*tables.edges(), nullptr, digest);
}

// Whoever can't use a key from their address must not be able to destroy it. No other denial
// counts: a holder must be able to revoke a suspended or exhausted key.
bool denies_address(const Tables& tables, const Digest& digest,
                    const std::optional<Address>& address) {
    const ReadGuard reading = tables.read();
    const KeyEntry* entry = tables.find_digest(digest);
    if (!entry || group_of_token(*tables.edges(), nullptr, digest)) return false;
    const KeyState key = entry->state();
    const std::vector<AddressRange>& ranges = key.settings.allowed_ranges;
    return !key.revoked_at && !ranges.empty() && !(address && contains(ranges, *address));
}

// They are reported back as false positives, like text that only looks like a token.
void spare_public_tokens(const Tables& tables, std::vector<GithubMatch>& matches) {
    for (GithubMatch& match : matches) {
        if (!match.known || !is_public_token(tables, *match.known)) continue;
        match.known.reset();
        match.has_good_checksum = false;
    }
}

// For when some tokens couldn't be looked up: a place may then contain one.
void forget_places(RevokeDigests& command) {
    command.reasons.assign(command.digests.size(), "leak reported");
}

// As many as one command takes, from `next` on.
RevokeDigests known_leaks(const std::vector<GithubMatch>& matches, std::size_t& next) {
    RevokeDigests command;
    for (; next < matches.size() && command.digests.size() < items_per_command_max; ++next) {
        const GithubMatch& match = matches[next];
        if (!match.known) continue;
        command.digests.push_back(*match.known);
        command.reasons.push_back(match.reason);
    }
    return command;
}

}  // namespace

void LeakHandlers::set_github_keys(const std::string& file, spdlog::logger& logger) {
    logger_ = &logger;
    if (file.empty()) return;
    github_keys_ = std::make_unique<GithubKeyFile>(file, [&logger](const std::string& problem) {
        logger.error("github_keys_not_read what={}", log_value(problem));
    });
    github_keys_->keys();  // a problem shows at the start, not with the first leak
}

asio::awaitable<Handled> LeakHandlers::report(Exchange& exchange, const Caller& caller) {
    std::optional<Parsed<LeakReport>> body;
    const auto read = [&](const TokenLookup& lookup) {
        body = parse_leak_report(exchange.request.body, lookup);
    };
    const auto searched = co_await read_tokens(door_, exchange, &caller, read);
    if (!*body) co_return body->faults();
    const std::vector<Digest> digests = (*body)->command.digests;
    (*body)->command.shown = Shown::tokens;
    Remarks remarks{.reason = {}, .force = (*body)->force};
    if (!searched) {
        forget_places((*body)->command);
        co_return co_await revoke_in_doubt(door_, exchange, caller, std::move((*body)->command),
                                           std::move(remarks), searched.error());
    }
    Command command = std::move((*body)->command);
    const auto receipt =
        co_await door_.submit(exchange, caller, std::move(command), std::move(remarks));
    if (!receipt) co_return receipt.error();
    if (!(*body)->item_faults.empty()) co_return (*body)->item_faults.all();
    std::vector<DigestResult> results;
    const auto find = [&] { results = revocation_results(door_, digests, caller, *receipt); };
    co_await door_.history_thread().once(find);
    MaskedTexts masked(std::move((*body)->remains));
    co_await masked.find_candidates(door_, caller);
    ListWriter list;
    JsonWriter& writer = list.items();
    std::size_t shown = 0;
    const auto show_more = [&] {
        for (const auto end = std::min(results.size(), shown + leaks_shown_per_turn); shown < end;
             ++shown) {
            const DigestResult& result = results[shown];
            writer.begin_object().field("digest",
                                        "sha256:" + to_hex(ledger::view_of(digests[shown])));
            write_text_or_null(writer.key("keyId"), result.key ? ledger::to_text(*result.key) : "");
            const auto of_group = find_group_token(door_, caller, digests[shown]);
            write_group_id(writer, of_group);
            writer.field("result", leak_result(door_, result, of_group, receipt->seq));
            masked.write(writer, shown, result.kind != DigestResult::Kind::unknown);
            writer.end_object();
        }
        return shown < results.size();
    };
    co_await door_.history_thread().run(show_more);
    co_return answer_json(exchange, 200, list.finish());
}

// The token is its own credential. What a client sends to identify itself is ignored.
asio::awaitable<void> LeakHandlers::revoke_own(Exchange& exchange) {
    const std::optional<std::string> token = token_in_form(exchange.request);
    if (!token) {
        answer_oauth_error(exchange, "invalid_request",
                           "Send one form field 'token', as application/x-www-form-urlencoded.");
        co_return;
    }
    // 200 says that the token is dead: so it is found behind "Bearer " or before a line break too.
    RevokeDigests revocation;
    const auto read = [&](const TokenLookup& lookup) {
        const std::optional<Digest> exact = known_digest(*token, lookup);
        revocation.digests = exact ? std::vector{*exact} : known_tokens_in(*token, lookup);
    };
    const auto searched = co_await read_tokens(door_, exchange, nullptr, read);
    if (revocation.digests.empty()) {
        // A leader that was cut off may not know a new token: it must not claim that it is gone.
        if (!searched || (exchange.cluster && !exchange.cluster->is_current()))
            answer_unavailable(exchange, searched ? ApiError::stale : searched.error());
        else if (has_unexpired_derived_token(door_, *token))
            answer_oauth_error(exchange, "unsupported_token_type",
                               "A derived token can't be revoked alone. Rotate or revoke its key.");
        else if (has_mask(*token))
            answer_oauth_error(exchange, "invalid_request", "The token is masked. Send all of it.");
        co_return;
    }
    const auto is_public = [&](const Digest& one) { return is_public_token(door_.tables(), one); };
    if (std::ranges::any_of(revocation.digests, is_public)) {
        answer_oauth_error(exchange, "unsupported_token_type",
                           "This key is meant for web pages. Only an administrator can revoke it.");
        co_return;
    }
    const std::optional<Address> address = door_.authenticator().address_of(exchange.request);
    const auto is_denied = [&](const Digest& one) {
        return denies_address(door_.tables(), one, address);
    };
    if (std::ranges::any_of(revocation.digests, is_denied)) {
        answer_oauth_error(exchange, "unsupported_token_type",
                           "This key doesn't allow your address. Revoke it from one that it "
                           "allows, or ask an administrator.");
        co_return;
    }
    revocation.reasons.assign(revocation.digests.size(), "revoked by its holder (RFC 7009)");
    Command command = std::move(revocation);
    const auto receipt = co_await door_.submit_for_stranger(exchange, std::move(command),
                                                            AdminDoor::Awaited::every_node);
    if (!receipt) co_return answer_request_problem(exchange, receipt.error());
    if (std::ranges::count(receipt->digests, DigestResult::Kind::refused, &DigestResult::kind) > 0)
        answer_oauth_error(
            exchange, "unsupported_token_type",
            "This is the last key that can administer the ledger. Rotate it instead.");
    else if (!searched)
        answer_unavailable(exchange, searched.error());
}

bool LeakHandlers::names_github_key(const Request& request) const {
    const auto identifier = header(request, github_key_header);
    return github_keys_ && identifier && header(request, github_signature_header) &&
           github_keys_->keys()->has(*identifier);
}

BodyAllowance LeakHandlers::allow_github_body(const Request& request) {
    if (!names_github_key(request)) return {};
    const auto length = parse_whole_number(header(request, "Content-Length").value_or(""));
    if (length && *length <= small_report_bytes_max) return {.bytes_max = small_report_bytes_max};
    if (length > github_report_bytes_max) {
        warn_of_refusal("it is larger than 48 MiB");
        return {.bytes_max = small_report_bytes_max};
    }
    auto slot = large_bodies_.reserve(std::clamp<std::size_t>(
        length.value_or(SIZE_MAX), github_report_bytes_max / 2, github_report_bytes_max));
    if (!slot) return {};
    return {github_report_bytes_max, std::move(slot), large_report_time_max};
}

asio::awaitable<bool> LeakHandlers::admit_github(Exchange& exchange) {
    const Request& request = exchange.request;
    const bool names_key = names_github_key(request);
    if (names_key && request.body_discarded) {
        answer_problem(exchange, ApiError::too_many_requests);
        append_header(exchange.response.headers, "Retry-After", "10");
        co_return false;
    }
    bool is_signed = false;
    const auto verify = [&] {
        is_signed = github_keys_->keys()->verifies(
            header(request, github_key_header).value_or(""),
            header(request, github_signature_header).value_or(""), request.body);
    };
    if (names_key) co_await door_.work_on_body(exchange, verify);
    if (is_signed) co_return true;
    if (!github_keys_)
        warn_of_refusal("leaks.github_keys is not set");
    else
        warn_of_refusal(names_key ? "the signature doesn't match the body"
                                  : "its key is not in leaks.github_keys, or it isn't signed");
    answer_problem(exchange, ApiError::bad_signature);
    append_header(exchange.response.headers, "WWW-Authenticate", github_signature_header);
    co_return false;
}

// With an outdated key file, real reports are refused. Strangers must not flood the log, though.
void LeakHandlers::warn_of_refusal(std::string_view why) {
    const auto now = std::chrono::steady_clock::now();
    auto due = next_warning_.load();
    if (logger_ && due <= now && next_warning_.compare_exchange_strong(due, now + warned_every))
        logger_->warn("github_report_refused what={}", log_value(why));
}

// GitHub waits 30 s, and reaching every node may take 60: the answer follows the commit.
asio::awaitable<Handled> LeakHandlers::report_from_github(Exchange& exchange) {
    // A leader that was cut off would take new tokens for another ledger's.
    if (exchange.cluster && !exchange.cluster->is_current()) co_return ApiError::stale;
    GithubReport report;
    const auto read = [&](const TokenLookup& lookup) {
        report = parse_github_report(exchange.request.body, lookup);
        spare_public_tokens(door_.tables(), report.matches);
    };
    const auto searched = co_await read_tokens(door_, exchange, nullptr, read);
    for (std::size_t next = 0;;) {
        RevokeDigests leaks = known_leaks(report.matches, next);
        if (leaks.digests.empty()) break;
        if (!searched) forget_places(leaks);
        Command command = std::move(leaks);
        const auto receipt = co_await door_.submit_for_stranger(exchange, std::move(command),
                                                                AdminDoor::Awaited::commit);
        if (!receipt) co_return receipt.error();
        for (const DigestResult& result : receipt->digests)
            if (result.kind == DigestResult::Kind::refused && result.key)
                logger_->error(
                    "leak_not_revoked key={} what=\"the last key that can administer is "
                    "public: rotate it now\"",
                    ledger::to_text(*result.key));
    }
    if (!searched) co_return RetryLater{searched.error()};
    if (!report.faults.empty()) {
        warn_of_refusal("it isn't a JSON array; the tokens that could be read were revoked");
        co_return report.faults.all();
    }
    std::string feedback;
    const auto write = [&] { feedback = github_feedback(report.matches); };
    co_await door_.work_on_body(exchange, write);
    co_return answer_json(exchange, 200, std::move(feedback));
}

}}  // namespace keyledger::http
