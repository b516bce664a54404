#include "http/api/keys/imported_keys.hpp"

#include "http/door/paging.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/rules/key_scopes.hpp"

#include <algorithm>

namespace keyledger { inline namespace http {

std::vector<ImportedKey> name_keys(ImportKeys& import, Timestamp now, Random& random) {
    std::vector<KeyId> ids;
    ids.reserve(import.keys.size());
    for (const Uuid& uuid : mint_uuid7s(now, random, import.keys.size())) ids.push_back({uuid});
    std::ranges::sort(ids);
    std::vector<ImportedKey> named;
    named.reserve(ids.size());
    for (std::size_t i = 0; i < ids.size(); ++i) {
        CreateKey& item = import.keys[i];
        item.workspace = import.workspace;
        item.key = ids[i];
        named.push_back({item.key, item.digest, item.scopes.empty(), item.settings.resource});
    }
    return named;
}

std::vector<ImportedKey> keys_created(const History& history, const Receipt& receipt) {
    std::vector<ImportedKey> keys;
    for (std::uint64_t i = 0; i < receipt.events; ++i) {
        const std::optional<PastEvent> event = history.event(receipt.first_seq + i);
        const auto* created = event ? get_if<KeyCreated>(&event->event.body) : nullptr;
        if (!created || created->origin == Origin::account) continue;
        keys.push_back(
            {created->key, created->digest, created->scopes.empty(), created->settings.resource});
    }
    return keys;
}

std::string document_of(const std::vector<ImportedKey>& keys, const WorkspaceDocument& workspace) {
    constexpr std::size_t item_bytes = 128;
    ListWriter list;
    list.text().reserve(keys.size() * item_bytes);
    JsonWriter& writer = list.items();
    for (const auto& [key, digest, is_without_scopes, resource, is_capped] : keys) {
        writer.begin_object();
        writer.field("id", std::string_view(to_text(key)));
        writer.field("digest", std::string_view("sha256:" + to_hex(ledger::view_of(digest))));
        const auto* limit = scope_limit(workspace, resource);
        const bool has_full_access = is_without_scopes && !is_capped &&
                                     (!limit || covers(*limit, "*")) &&
                                     workspace.empty_scopes == EmptyScopes::all;
        if (has_full_access) writer.field("fullAccess", true);
        writer.end_object();
    }
    return list.finish();
}

std::string document_of(const ImportPreview& preview, const WorkspaceDocument& workspace) {
    std::string text;
    JsonWriter writer(text);
    writer.begin_object().key("items").begin_array().end_array();
    writer.key("newCustomers").begin_array();
    for (const std::string& owner : preview.new_customers) writer.value(std::string_view(owner));
    writer.end_array().field("keysOfCustomers", preview.keys_of_customers);
    if (!workspace.default_plan.empty()) writer.field("defaultPlan", workspace.default_plan);
    writer.end_object();
    return text;
}

}}  // namespace keyledger::http
