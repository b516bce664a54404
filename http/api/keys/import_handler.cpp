#include "http/api/keys/import_handler.hpp"

#include "http/api/keys/imported_keys.hpp"
#include "http/api/keys/key_bodies.hpp"
#include "http/hashes/hash_search.hpp"
#include "http/requests/common_fields.hpp"
#include "ledger/rules/key_scopes.hpp"
#include "ledger/values/secret.hpp"
#include "projections/indexes/index_rows.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <cassert>
#include <future>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

// Notes the pepper in each HMAC's recipe, and refuses prefixes that don't tell keys apart.
FaultList admit_old_hashes(const OldHashes& hashes, ImportKeys& import) {
    FaultList faults;
    std::map<std::string, std::size_t> added;
    const ReadGuard reading = hashes.tables.read();
    for (std::size_t i = 0; i < import.keys.size(); ++i) {
        CreateKey& key = import.keys[i];
        // A known hash is refused later, unless the request is a repeat.
        if (key.old_hash.empty() || hashes.tables.find_digest(key.digest)) continue;
        const std::string item = "/items/" + std::to_string(i);
        std::optional<HashRecipe> parsed = parse_recipe(key.old_hash);
        assert(parsed);  // The body's reader wrote it from a valid recipe.
        HashRecipe& recipe = *parsed;
        const std::size_t known =
            hashes.tables.old_hashes().keys_with_prefix(recipe.prefix, import.workspace);
        if (!recipe.prefix.empty() && known + ++added[recipe.prefix] > keys_per_prefix_max)
            faults.add(item + "/prefix", FieldProblem::prefix_too_common);
        if (recipe.scheme != HashScheme::hmac_sha256) continue;
        if (hashes.peppers.empty()) {
            faults.add(item + "/hash", FieldProblem::hash_needs_pepper);
            continue;
        }
        recipe.pepper = hashes.peppers.front().fingerprint;
        key.old_hash = ledger::to_text(recipe);
    }
    return faults;
}

struct ImportTokenBody {
    RotateKey command;
    Remarks remarks;
};

void read_imported_token(Members& members, ImportTokenBody& into) {
    RotateKey& rotate = into.command;
    rotate.digest = read_imported_digest(members.required("digest"));
    const JsonField hint = members.required("hint");
    if (!hint.text(hint_characters).empty()) rotate.hint = read_identifier(hint);
    rotate.grace = members.given("grace").duration({}, grace_max).value_or(Duration{});
    read_remarks(members, into.remarks);
}

}  // namespace

ChangeOrProblem import_token(AdminDoor& door, Exchange& exchange, KeyId key) {
    auto body = TRY(read_body<ImportTokenBody>(exchange.request.body, read_imported_token));
    body.command.key = key;
    return AdminChange{.command = std::move(body.command),
                       .remarks = std::move(body.remarks),
                       .answer = changed_key_answer(door, exchange, key)};
}

asio::awaitable<Handled> import_keys(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    std::optional<Parsed<ImportBody>> body;
    ImportKeys import{.workspace = exchange.captures.front(), .keys = {}};
    std::vector<ImportedKey> made;
    std::optional<Idempotency> idempotency;
    const auto read = [&] {
        // Hashing a long body takes about as long as parsing it, so both run at once.
        const bool is_long = exchange.request.body.size() >= AdminDoor::long_body;
        auto hashed =
            std::async(is_long ? std::launch::async | std::launch::deferred : std::launch::deferred,
                       [&] { return door.idempotency_of(exchange, caller); });
        body = parse_import(exchange.request.body, door.now());
        if (!*body) return;
        import.keys = std::move((*body)->items);
        import.customers = std::move((*body)->customers);
        import.is_dry_run = (*body)->is_dry_run;
        if (FaultList faults = admit_old_hashes(door.old_hashes(), import); !faults.empty()) {
            body = std::move(faults);
            return;
        }
        made = name_keys(import, door.now(), door.random());
        idempotency = hashed.get();
    };
    co_await door.work_on_body(exchange, read);
    exchange.idempotency = idempotency;
    if (!*body) co_return body->faults();
    Command command = std::move(import);
    const auto receipt =
        co_await door.submit(exchange, caller, std::move(command), std::move((*body)->remarks));
    if (!receipt) co_return receipt.error();
    const std::optional<WorkspaceState> workspace = door.workspace_now(exchange.captures.front());
    if ((*body)->is_dry_run)
        co_return answer_json(exchange, 200, document_of(receipt->preview, workspace->document));
    std::string answer;
    const auto recall = [&] { made = keys_created(door.history(), *receipt); };
    if (receipt->replayed) co_await door.history_thread().once(recall);
    const auto note_caps = [&] {
        for (ImportedKey& key : made) {
            auto past = key.is_without_scopes ? door.past().key_at(key.id, no_end) : std::nullopt;
            if (!past) continue;
            past->account_standing.limit_scopes_of(past->state);
            key.is_capped = !is_within_scope_limits(past->state, workspace->document, "*");
        }
    };
    const auto has_cap = [](const Plan& plan) { return plan.terms.scopes.has_value(); };
    if (std::ranges::any_of(workspace->plans.all(), has_cap))
        co_await door.history_thread().once(note_caps);
    const auto write = [&] { answer = document_of(made, workspace->document); };
    co_await door.work_on_body(exchange, write);
    co_return answer_json(exchange, 201, std::move(answer));
}

}}  // namespace keyledger::http
