#pragma once
// The query of a list of keys, accounts or customers.

#include "http/door/paging.hpp"
#include "http/requests/query.hpp"
#include "projections/lists/key_filter.hpp"
#include "projections/lists/sorted_page.hpp"

#include <optional>
#include <string_view>

namespace keyledger { inline namespace http {

enum class Listed : std::uint8_t { keys, accounts, customers };

struct ListRequest {
    KeyFilter filter{};
    std::optional<Timestamp> used_since{};
    ActivityFilter activity{};
    std::optional<AskedMoment> as_of{};
    KeySorting sorting{};
    Page page{};                     // its position applies to the order of creation
    std::optional<KeyRank> after{};  // the cursor, in any order
    bool wants_health = false, wants_counts = false;
    bool only_counts = false;  // the page says how many keys match, and shows none

    bool is_sorted() const { return sorting.by != KeySorting::By::creation; }
};

QueryReader list_query(std::string_view query);
// Notes faults in the query. `customer` is null for an administrator. A customer's cursor is left
// to the caller.
ListRequest read_list_request(QueryReader& query, Listed listed, const Authority* customer,
                              Timestamp now);

}}  // namespace keyledger::http
