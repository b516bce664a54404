#include "tools/keyledger/import/kong_file.hpp"

#include "http/text/json_build.hpp"
#include "http/text/plain_words.hpp"
#include "ledger/values/token_text.hpp"
#include "tools/keyledger/apply/documents.hpp"

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <utility>
#include <vector>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::size_t kong_file_mib_max = 64;
constexpr const char* use_admin_api = "; export the keys from /key-auths of Kong's Admin API";

// An entity can be nested in its consumer or consumer group, or name it from anywhere in the file.
struct KongEntity {
    const JsonValue* value = nullptr;
    std::size_t line = 0;
    std::string consumer{};     // its username, custom ID or ID
    std::string group{};        // the name or ID of its consumer group
    bool is_reference = false;  // a member of a consumer group, which is listed like a consumer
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

std::string kong_group_name(const JsonValue& group) {
    for (const std::string_view member : {"name", "id"})
        if (std::string name = kong_text(group, member); !name.empty()) return name;
    return group.text;
}

bool is_kong_entity_off(const KongEntity& entity) {
    const JsonValue* const enabled = entity.value->find("enabled");
    return enabled && enabled->kind == JsonKind::boolean && !enabled->truth;
}

// The documents outlive it.
class KongEntities {
public:
    void collect(const JsonValue& value, const SourceLines& lines, const KongEntity& enclosing) {
        // A plugin's settings can have members of any name.
        if (value.name == "config") return note_settings(value);
        const bool is_list = is_one_of(
            " consumers keyauth_credentials acls plugins groups consumer_groups "
            "consumer_group_consumers consumer_group_plugins ",
            value.name);
        if (is_list && value.kind != JsonKind::array && value.kind != JsonKind::null)
            misshapen_at_ = lines.line;
        for (std::size_t at = 0; at < value.items.size(); ++at) {
            const JsonValue& item = value.items[at];
            if (is_list && item.kind != JsonKind::object) misshapen_at_ = lines.items[at].line;
            collect(item, lines.items[at],
                    is_list ? add(value.name, item, lines.items[at].line, enclosing) : enclosing);
        }
    }

    // The line of something that should be a list of objects, and would be overlooked; 0 if none.
    std::size_t misshapen_at() const { return misshapen_at_; }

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
            if (!is_kong_entity_off(entity) && !entity.consumer.empty())
                found[owner(entity)].push_back(kong_text(*entity.value, member));
        }
        return found;
    }

    // A consumer has the plugins of their groups. A group itself matters if a plugin's settings
    // name it, or if it is defined in another file, which may restrict it.
    void add_groups(std::map<std::string, std::vector<std::string>>& plugins,
                    std::map<std::string, std::vector<std::string>>& groups) {
        std::map<std::string, std::vector<std::string>> of_group;
        for (const char* const name : {"plugins", "consumer_group_plugins"}) {
            for (const KongEntity& plugin : list(name))
                if (!is_kong_entity_off(plugin) && !plugin.group.empty())
                    of_group[group(plugin)].push_back(kong_text(*plugin.value, "name"));
        }
        for (const char* const name :
             {"consumers", "groups", "consumer_groups", "consumer_group_consumers"}) {
            for (const KongEntity& member : list(name)) {
                if (member.consumer.empty() || member.group.empty()) continue;
                const std::string joined = group(member);
                for (const std::string& plugin : of_group[joined])
                    plugins[owner(member)].push_back(plugin + " of the group " + joined);
                if (!groups_.contains(joined) || (reads_groups_ && settings_.contains(joined)))
                    groups[owner(member)].push_back(joined);
            }
        }
    }

private:
    KongEntity add(const std::string& list_name, const JsonValue& item, std::size_t line,
                   KongEntity entity) {
        entity.value = &item;
        entity.line = line;
        const auto named = [&](std::string_view member) {
            const JsonValue* const found = item.find(member);
            return found && found->kind != JsonKind::null ? found : nullptr;
        };
        if (const JsonValue* other = named("consumer"))
            entity.consumer = kong_consumer_name(*other);
        if (const JsonValue* other = named("consumer_group"))
            entity.group = kong_group_name(*other);
        if (list_name == "consumers") {
            entity.consumer = entity.is_reference ? kong_consumer_name(item) : add_consumer(item);
        } else if (list_name == "consumer_groups" || list_name == "groups") {
            entity.group = kong_group_name(item);
            entity.is_reference = true;
            for (const std::string_view member : {"name", "id"})
                if (entity.consumer.empty()) groups_[kong_text(item, member)] = entity.group;
        }
        return lists_[list_name].emplace_back(std::move(entity));
    }

    // acl has `include_consumer_groups`, and rate-limiting-advanced `consumer_groups`.
    void note_settings(const JsonValue& value) {
        if (value.name.ends_with("consumer_groups") && (value.truth || !value.items.empty()))
            reads_groups_ = true;
        settings_.insert(value.text);
        for (const JsonValue& item : value.items) note_settings(item);
    }

    std::string group(const KongEntity& entity) const {
        const auto found = groups_.find(entity.group);
        return found == groups_.end() ? entity.group : found->second;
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
    std::map<std::string, std::string> groups_;  // the same for consumer groups
    std::set<std::string_view> settings_;        // all values in the settings of plugins
    bool reads_groups_ = false;
    std::size_t misshapen_at_ = 0;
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
    if (entities.misshapen_at() > 0) {
        return call_failure(name + ":" + std::to_string(entities.misshapen_at()) +
                            ": Kong expects a list of objects here");
    }
    TRY(check_kong_consumers(entities, name));
    TRY(check_kong_groups(entities, name));
    std::map<std::string, std::vector<std::string>> groups = entities.by_owner("acls", "group");
    // In Kong, `*` is an ordinary character of a name. In a scope it would be a wildcard.
    for (auto& [owner, names] : groups)
        for (std::string& group : names) std::ranges::replace(group, '*', '_');
    std::map<std::string, std::vector<std::string>> plugins = entities.by_owner("plugins", "name");
    std::map<std::string, std::vector<std::string>> consumer_groups;
    entities.add_groups(plugins, consumer_groups);
    std::string out;
    std::size_t line = 1;
    for (const KongEntity& credential : entities.list("keyauth_credentials")) {
        const std::string place = name + ":" + std::to_string(credential.line) + ": ";
        const std::string token = kong_text(*credential.value, "key");
        if (token.empty()) return call_failure(place + "has no `key`" + use_admin_api);
        if (!can_be_token(token)) {
            return call_failure(place + "its `key` is a placeholder or other text, not a token" +
                                use_admin_api);
        }
        const std::string owner = entities.owner(credential);
        if (has_placeholder(owner) || std::ranges::any_of(groups[owner], has_placeholder))
            return call_failure(place + "its consumer or group is a placeholder" + use_admin_api);
        JsonValue row = json_object();
        add_member(row, "key", json_text(token));
        add_member(row, "consumer", json_text(owner));
        if (!groups[owner].empty()) add_member(row, "acls", json_array(groups[owner]));
        if (!plugins[owner].empty()) add_member(row, "plugins", json_array(plugins[owner]));
        if (!consumer_groups[owner].empty())
            add_member(row, "consumer_groups", json_array(consumer_groups[owner]));
        for (const JsonValue& member : credential.value->items) {
            const bool is_unlimited = member.name == "ttl" && member.text == "0";
            if (!row.find(member.name) && !is_unlimited) row.items.push_back(member);
        }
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
    std::set<std::string> workspaces;
    for (const SourceValue& document : *documents) {
        entities.collect(document.value, document.lines, {});
        if (document.value.find("_workspace"))
            workspaces.insert(kong_text(document.value, "_workspace"));
    }
    if (workspaces.size() > 1) {
        return call_failure(name +
                            ": has several of Kong's workspaces, so one API would accept the keys "
                            "of another; import each into its own workspace");
    }
    return kong_lines_of(entities, name);
}

}}  // namespace keyledger::tools
