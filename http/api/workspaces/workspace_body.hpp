#pragma once
// The JSON bodies of requests that make or change a workspace, as typed values.

#include "http/requests/bodies.hpp"
#include "ledger/rules/workspace.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace keyledger { inline namespace http {

inline constexpr std::size_t workspace_name_characters_max = 200;
inline constexpr std::size_t scope_description_characters_max = 500;
inline constexpr std::size_t dialect_body_bytes_max = 8 * 1024;
inline constexpr std::size_t dialect_texts_max = 100;       // in `messages`, and in `names`
inline constexpr std::size_t dialect_text_characters_max = 500;  // of each
inline constexpr std::size_t content_type_bytes_max = 100;

struct WorkspaceBody {
    WorkspaceDocument document;
    std::optional<std::uint64_t> revision;  // that a patch is for, if it says it
    Remarks remarks;
};

// A whole document (api: "A workspace document").
Parsed<WorkspaceBody> parse_workspace(std::string_view body);

// `current` as the RFC 7396 merge patch leaves it, which must be a document again. The slug stays,
// and so does what answers alone say (http/requests/read_only.hpp).
Parsed<WorkspaceBody> parse_workspace_patch(std::string_view body, const WorkspaceState& current);

// The same for a whole document, in which an omitted member means its default.
Parsed<WorkspaceBody> parse_workspace_replacement(std::string_view body,
                                                  const WorkspaceState& current);

// A plain media type whose subtype is json or ends in +json, with no parameter but charset=utf-8.
bool is_json_type(std::string_view text);

}}  // namespace keyledger::http
