#include "projections/indexes/access_rows.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/rules/overloaded.hpp"

#include <algorithm>
#include <cstring>
#include <span>

namespace keyledger { inline namespace projections {
namespace {

constexpr char separator = '\0';
constexpr std::string_view workspace_mark = "=";
using Scopes = std::vector<std::string>;

// Its scopes as the rows name them.
const Scopes& held(const Scopes& scopes) {
    static const Scopes none{std::string(without_scopes)};
    return scopes.empty() ? none : scopes;
}

void append_prefix(std::string& out, std::string_view slug, std::string_view scope,
                   std::string_view resource) {
    for (const std::string_view part : {slug, scope, resource}) out.append(part) += separator;
}

class RowMaker {
public:
    RowMaker(std::vector<Row>& rows, const Envelope& envelope, const KeyId& key,
             const std::optional<Resource>& resource)
        : rows_(rows), envelope_(envelope), key_(key), resource_(resource_text(resource)) {}

    // Those of `scopes` that are not in `others`.
    void add(const Scopes& scopes, const Scopes& others, std::string_view sign) const {
        for (const std::string& scope : scopes) {
            if (std::ranges::find(others, scope) != others.end()) continue;
            std::string row_key;
            row_key.reserve(envelope_.workspace.size() + scope.size() + resource_.size() + 3 +
                            key_.uuid.size() + u64_bytes);
            append_prefix(row_key, envelope_.workspace, scope, resource_);
            row_key.append(reinterpret_cast<const char*>(key_.uuid.data()), key_.uuid.size());
            append_u64(row_key, envelope_.seq);
            rows_.push_back({Family::access, std::move(row_key), std::string(sign)});
        }
    }

private:
    std::vector<Row>& rows_;
    const Envelope& envelope_;
    KeyId key_;
    std::string resource_;
};

void append_workspace_row(std::vector<Row>& rows, std::uint64_t seq,
                          const WorkspaceDocument& document) {
    std::string row_key = workspace_prefix(document.slug);
    append_u64(row_key, seq);
    const bool all = document.empty_scopes == EmptyScopes::all;
    rows.push_back({Family::access, std::move(row_key), all ? "a" : "n"});
    if (!document.resource_scopes.empty()) rows.back().value += 'r';
}

}  // namespace

std::string resource_text(const std::optional<Resource>& resource) {
    return resource ? resource->kind + '/' + resource->id : std::string();
}

std::string access_prefix(std::string_view slug) {
    return std::string(slug) + separator;
}

std::string access_prefix(std::string_view slug, std::string_view scope) {
    return access_prefix(slug).append(scope) + separator;
}

std::string access_prefix(std::string_view slug, std::string_view scope,
                          std::string_view resource) {
    std::string prefix;
    append_prefix(prefix, slug, scope, resource);
    return prefix;
}

std::string workspace_prefix(std::string_view slug) {
    return access_prefix(slug, workspace_mark);
}

std::string workspace_prefix_end(std::string_view slug) {
    std::string end = workspace_prefix(slug);
    end.back() = separator + 1;
    return end;
}

void append_access_rows(std::vector<Row>& rows, const Event& event, const KeyState* before) {
    const Envelope& envelope = event.envelope;
    visit(Overloaded{
              [&](const WorkspaceCreated& e) {
                  append_workspace_row(rows, envelope.seq, e.document);
              },
              [&](const WorkspaceChanged& e) { append_workspace_row(rows, envelope.seq, e.after); },
              [&](const KeyCreated& e) {
                  if (e.origin == Origin::account) return;
                  RowMaker(rows, envelope, e.key, e.settings.resource).add(held(e.scopes), {}, "+");
              },
              [&](const KeyScoped& e) {
                  if (!before || before->revoked_at) return;
                  const RowMaker maker(rows, envelope, e.key, before->settings.resource);
                  maker.add(held(e.before), held(e.after), "-");
                  maker.add(held(e.after), held(e.before), "+");
              },
              [&](const KeyChanged& e) {
                  if (!before || !e.has(Setting::resource)) return;
                  const Scopes& scopes = held(before->scopes);
                  RowMaker(rows, envelope, e.key, e.before.resource).add(scopes, {}, "-");
                  RowMaker(rows, envelope, e.key, e.after.resource).add(scopes, {}, "+");
              },
              [&](const KeyRevoked& e) {
                  if (!before) return;
                  const RowMaker maker(rows, envelope, e.key, before->settings.resource);
                  maker.add(held(before->scopes), {}, "-");
              },
              // The others change no hold on a scope.
              [](const OneOf<KeyRotated, KeySuspended, KeyResumed> auto&) {},
              [](const KeepsKeyTerms auto&) {},
          },
          event.body);
}

std::optional<AccessRowKey> parse_access_row_key(std::string_view row_key) {
    AccessRowKey parsed;
    for (std::string_view* part : {&parsed.slug, &parsed.scope, &parsed.resource}) {
        const std::size_t end = row_key.find(separator);
        if (end == std::string_view::npos) return {};
        *part = row_key.substr(0, end);
        row_key.remove_prefix(end + 1);
        if (part == &parsed.scope && parsed.scope == workspace_mark) return {};
    }
    if (row_key.size() != parsed.key.uuid.size() + u64_bytes) return {};
    std::memcpy(parsed.key.uuid.data(), row_key.data(), parsed.key.uuid.size());
    parsed.seq = load_u64(row_key.substr(parsed.key.uuid.size()));
    return parsed;
}

}}  // namespace keyledger::projections
