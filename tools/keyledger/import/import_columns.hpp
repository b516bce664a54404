#pragma once
// What the columns of an exported table are, and what their cells say about a key's state.

#include "tools/keyledger/api/key_members.hpp"

#include <cstdint>
#include <string_view>

namespace keyledger { inline namespace tools {

enum class ColumnKind : std::uint8_t {
    ignored,
    member,    // of a key, as the API's import has it
    ended,     // true, a time or a word, if the key was revoked or suspended: "revoked_at"
    expired,   // the same, but a time there may be one that is to come
    trace,     // has a text if the key ended, or once had: "revoked_by", "revocation_reason"
    working,   // the opposite: "enabled"
    standing,  // a word for the key's state: "status"
};

struct ColumnUse {
    ColumnKind kind = ColumnKind::ignored;
    std::string_view member;
    MemberForm form = MemberForm::text;
};

// Letter case, accents, blanks and punctuation of the name make no difference.
ColumnUse use_of_column(std::string_view name);

enum class Standing : std::uint8_t { works, ended, unclear };

// Whether the column is of a kind that `standing_of` reads.
constexpr bool says_standing(ColumnKind kind) {
    return kind != ColumnKind::ignored && kind != ColumnKind::member;
}

// What a cell of such a column says.
Standing standing_of(ColumnKind kind, std::string_view cell);

// "-", "n/a", "never", the zero date of MySQL: there is no such time.
bool is_no_time(std::string_view cell);

}}  // namespace keyledger::tools
