#include "projections/tables/origin_index.hpp"

#include "tests/support/limit_commands.hpp"
#include "tests/support/random_history.hpp"

#include <catch2/catch.hpp>

namespace keyledger {

TEST_CASE("an origin is allowed in a workspace while some unrevoked key there allows it") {
    RandomHistory history(1);
    const OriginIndex& index = history.tables.origins();
    CHECK(index.is_empty());
    CreateKey first = new_key(1, "w0"), second = new_key(2, "w0");
    first.settings.allowed_origins = {"https://a.test", "https://*.b.test"};
    second.settings.allowed_origins = {"https://a.test"};
    history.commit({asked(first), asked(second), asked(SuspendKey{first.key})});
    CHECK_FALSE(index.is_empty());
    CHECK(index.allows("w0", "https://x.y.b.test"));
    CHECK_FALSE(index.allows("w0", "https://b.test"));
    CHECK_FALSE(index.allows("w0", ""));
    CHECK_FALSE(index.allows("w1", "https://a.test"));

    history.commit({asked(RevokeKey{first.key})});
    CHECK_FALSE(index.allows("w0", "https://x.y.b.test"));
    CHECK(index.allows("w0", "https://a.test"));

    ChangeKey change = change_of(2, Setting::allowed_origins);
    change.settings.allowed_origins = {"https://c.test"};
    history.commit({asked(change)});
    CHECK_FALSE(index.allows("w0", "https://a.test"));
    CHECK(index.allows("w0", "https://c.test"));

    history.commit({asked(change_of(2, Setting::allowed_origins))});
    CHECK(index.is_empty());
}

}  // namespace keyledger
