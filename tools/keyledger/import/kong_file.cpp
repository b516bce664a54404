#include "tools/keyledger/import/kong_file.hpp"

#include "http/text/json_build.hpp"
#include "tools/keyledger/apply/documents.hpp"

#include <algorithm>
#include <cstddef>
#include <map>
#include <utility>
#include <vector>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::size_t kong_file_mib_max = 64;
constexpr const char* use_admin_api = "; export the keys from /key-auths of Kong's Admin API";

// An entity can be nested in its consumer, or name it from anywhere else in the file.
struct KongEntity {
    const JsonValue* value;
    std::size_t line;
    std::string consumer;  // its username, custom ID or ID
    bool is_reference;     // a member of a consumer group, which is listed like a consumer
};

// YAML makes a number of an unquoted name or token that has only digits.
std::string kong_text(const JsonValue& entity, std::string_view member) {
    const JsonValue* const value = entity.find(member);
    return value ? value->text : std::string();
}

std::string kong_consumer_name(const JsonValue& consumer) {
    for (const std::string_view member : {"username", "custom_id", "id"})
        if (std::string name = kong_text(consumer, member); !name.empty()) return name;
    return consumer.text;
}

// The documents outlive it.
class KongEntities {
public:
    void collect(const JsonValue& value, const SourceLines& lines, const std::string& consumer,
                 bool in_group = false) {
        // A plugin's settings can have members of any name.
        if (value.name == "config") return;
        for (std::size_t at = 0; at < value.items.size(); ++at) {
            const JsonValue& item = value.items[at];
            std::string owner = consumer;
            if (value.kind == JsonKind::array && item.kind == JsonKind::object) {
                const bool is_consumer = value.name == "consumers" && !in_group;
                owner = is_consumer ? add_consumer(item) : owner_of(item, consumer);
                lists_[value.name].push_back({&item, lines.items[at].line, owner, in_group});
            }
            collect(item, lines.items[at], owner, in_group || value.name == "consumer_groups");
        }
    }

    const std::vector<KongEntity>& list(const std::string& name) { return lists_[name]; }

    std::string owner(const KongEntity& entity) const {
        const auto found = owners_.find(entity.consumer);
        return found == owners_.end() ? entity.consumer : found->second;
    }

    // For each owner, this member of their entities in the list.
    std::map<std::string, std::vector<std::string>> by_owner(const std::string& name,
                                                             std::string_view member) {
        std::map<std::string, std::vector<std::string>> found;
        for (const KongEntity& entity : list(name)) {
            const JsonValue* const enabled = entity.value->find("enabled");
            const bool is_off = enabled && enabled->kind == JsonKind::boolean && !enabled->truth;
            if (!is_off && !entity.consumer.empty())
                found[owner(entity)].push_back(kong_text(*entity.value, member));
        }
        return found;
    }

private:
    static std::string owner_of(const JsonValue& entity, const std::string& enclosing) {
        const JsonValue* const named = entity.find("consumer");
        return named && named->kind != JsonKind::null ? kong_consumer_name(*named) : enclosing;
    }

    std::string add_consumer(const JsonValue& consumer) {
        std::string name = kong_consumer_name(consumer);
        owners_[name] = name;
        for (const std::string_view member : {"id", "custom_id"})
            if (const std::string other = kong_text(consumer, member); !other.empty())
                owners_.try_emplace(other, name);
        return name;
    }

    std::map<std::string, std::vector<KongEntity>> lists_;
    std::map<std::string, std::string> owners_;  // by each name that a reference may use
};

// Two consumers with one owner would get each other's groups.
Called<> check_kong_consumers(KongEntities& entities, const std::string& name) {
    std::map<std::string, std::size_t> lines;
    for (const KongEntity& consumer : entities.list("consumers")) {
        if (consumer.is_reference) continue;
        const auto [first, is_new] = lines.try_emplace(consumer.consumer, consumer.line);
        if (is_new) continue;
        return call_failure(name + ":" + std::to_string(consumer.line) +
                            ": this consumer would become the same owner as the one in line " +
                            std::to_string(first->second) + "; give one of them another username");
    }
    return {};
}

// A scope has `_` for several characters. The members of two such groups would share their access.
// The import checks this too, but sees only the keys: their lines, and the groups that have one.
Called<> check_kong_groups(KongEntities& entities, const std::string& name) {
    constexpr std::string_view replaced = "*/: @";
    std::map<std::string, const KongEntity*> by_scope;
    for (const KongEntity& member : entities.list("acls")) {
        const std::string group = kong_text(*member.value, "group");
        std::string scope = group;
        std::ranges::replace_if(
            scope, [&](char c) { return replaced.find(c) != std::string_view::npos; }, '_');
        const KongEntity& first = *by_scope.try_emplace(scope, &member).first->second;
        if (kong_text(*first.value, "group") == group) continue;
        return call_failure(name + ":" + std::to_string(member.line) +
                            ": this group would become the same scope as the one in line " +
                            std::to_string(first.line) + "; rename one of them");
    }
    return {};
}

Called<std::string> kong_lines_of(KongEntities& entities, const std::string& name) {
    TRY(check_kong_consumers(entities, name));
    TRY(check_kong_groups(entities, name));
    std::map<std::string, std::vector<std::string>> groups = entities.by_owner("acls", "group");
    // In Kong, `*` is an ordinary character of a name. In a scope it would be a wildcard.
    for (auto& [owner, names] : groups)
        for (std::string& group : names) std::ranges::replace(group, '*', '_');
    std::map<std::string, std::vector<std::string>> plugins = entities.by_owner("plugins", "name");
    std::string out;
    std::size_t line = 1;
    for (const KongEntity& credential : entities.list("keyauth_credentials")) {
        const std::string place = name + ":" + std::to_string(credential.line) + ": ";
        const std::string token = kong_text(*credential.value, "key");
        if (token.empty()) return call_failure(place + "has no `key`" + use_admin_api);
        // Otherwise the placeholder itself would become a working token.
        if (token.find("${{") != token.npos || token.starts_with("{vault://"))
            return call_failure(place + "its `key` is a placeholder, not a token" + use_admin_api);
        const std::string owner = entities.owner(credential);
        JsonValue row = json_object();
        add_member(row, "key", json_text(token));
        add_member(row, "consumer", json_text(owner));
        if (!groups[owner].empty()) add_member(row, "acls", json_array(groups[owner]));
        if (!plugins[owner].empty()) add_member(row, "plugins", json_array(plugins[owner]));
        for (const JsonValue& member : credential.value->items)
            if (!row.find(member.name)) row.items.push_back(member);
        for (; line < credential.line; ++line) out += '\n';
        out += to_json(row) + "\n";
        ++line;
    }
    if (!out.empty()) return out;
    return call_failure(name +
                        ": is Kong's declarative configuration, but has no keyauth_credentials; "
                        "export it with its consumers");
}

}  // namespace

Called<std::string> kong_key_lines(InputFile& file, const std::string& encoding) {
    const std::string& name = file.name();
    constexpr std::size_t bytes_max = kong_file_mib_max << 20U;
    TextFile reader(file, encoding);
    std::string text;
    while (text.size() <= bytes_max && reader.read(text, bytes_max)) {
    }
    if (!file.problem().empty()) {
        return call_failure(name + ": can't be read: " + file.problem() +
                            (file.encoding_fault() ? or_name_encoding : ""));
    }
    if (text.size() > bytes_max) {
        return call_failure(name + ": Kong's declarative configuration can have at most " +
                            std::to_string(kong_file_mib_max) + " MiB" + use_admin_api);
    }
    const auto documents = read_documents(text);
    if (!documents) return call_failure(name + ":" + documents.error());
    KongEntities entities;
    for (const SourceValue& document : *documents)
        entities.collect(document.value, document.lines, {});
    return kong_lines_of(entities, name);
}

}}  // namespace keyledger::tools
