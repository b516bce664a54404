#pragma once
// What stands in a request's target: path segments and query parameters, decoded once.

#include "http/json/field_fault.hpp"
#include "ledger/base/moment.hpp"
#include "ledger/rules/key_state.hpp"

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace keyledger { inline namespace http {

// "/a/b/c" in parts, as they came.
std::vector<std::string_view> segments_of(std::string_view path);

// A path segment without its percent-encoding; `+` stays. Nothing if an escape is malformed, or if
// what comes out is not UTF-8 or holds a NUL.
std::optional<std::string> decoded_segment(std::string_view segment);

// What an event left, judged at a later time: "1042@2027-01-01T00:00:00Z". So all pages and answers
// tell of one state, even at a time to come.
struct JudgedEvent {
    std::uint64_t seq = 0;
    Timestamp at{};
    friend bool operator==(const JudgedEvent&, const JudgedEvent&) = default;
};
using AskedMoment = std::variant<std::uint64_t, Timestamp, JudgedEvent>;

// For what is a name, a word or an address.
inline constexpr std::size_t query_word_bytes_max = 128;

// The parameters of a query, read by name and type. A name that is not `known`, one that is there
// twice and a value that is not of its type are a fault each; a reader then has nothing, as for a
// name that is not there. Ask `faults` when all is read.
class QueryReader {
public:
    enum class Unknown : std::uint8_t { refused, ignored };

    // `query` is what stands behind '?'; `known` are literals.
    QueryReader(std::string_view query, std::initializer_list<std::string_view> known,
                Unknown unknown = Unknown::refused);

    bool has(std::string_view name) const { return find(name) != nullptr; }
    std::optional<std::string> text(std::string_view name, std::size_t characters_max);
    std::optional<std::uint64_t> whole_number(std::string_view name, std::uint64_t least,
                                              std::uint64_t greatest);
    // "true" or "false"; the name alone is true, but an empty value is a fault.
    std::optional<bool> boolean(std::string_view name);
    // As parse_time reads it (ledger/base/moment.hpp).
    std::optional<Timestamp> time(std::string_view name, Timestamp now, TimeRole role);
    // A seq, a time, or both.
    std::optional<AskedMoment> moment(std::string_view name, Timestamp now);
    // The place in `words` of the one that it is.
    std::optional<std::size_t> word(std::string_view name,
                                    std::initializer_list<std::string_view> words);

    // The same for several, separated by commas.
    std::vector<std::size_t> words(std::string_view name,
                                   std::initializer_list<std::string_view> words);

    // "kind/id".
    std::optional<Resource> resource(std::string_view name);
    // What commas separate; empty if the name is not there.
    std::vector<std::string> list(std::string_view name) const;
    // The same, of scopes.
    std::vector<std::string> scopes(std::string_view name);

    // All that could be decoded, in the order of the request.
    const std::vector<std::pair<std::string, std::string>>& parameters() const {
        return parameters_;
    }

    // For what a handler itself finds wrong.
    void add_fault(std::string_view name, FieldProblem problem,
                   std::vector<std::string> arguments = {});
    bool has_faults() const { return !faults_.empty(); }
    const std::vector<FieldFault>& faults() const { return faults_.all(); }

private:
    void refuse_word(std::string_view name, std::initializer_list<std::string_view> words);
    const std::string* find(std::string_view name) const;

    std::vector<std::pair<std::string, std::string>> parameters_;
    std::vector<std::string> bare_;  // names that came without '='
    FaultList faults_;
};

}}  // namespace keyledger::http
