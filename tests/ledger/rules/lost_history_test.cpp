#include "ledger/rules/lost_history.hpp"

#include "ledger/rules/event.hpp"

#include <catch2/catch.hpp>

namespace keyledger {
namespace {

constexpr LostHistory sample_recovery{.cause = LossCause::recovery,
                                      .kept = 12,
                                      .from = Timestamp(Duration(1000)),
                                      .until = Timestamp(Duration(9000)),
                                      .seq = 12};

std::optional<LostHistory> loss_in_gap(const std::string& request_id, std::uint64_t node = 0) {
    Event event;
    event.envelope.seq = sample_recovery.seq;
    event.envelope.request_id = request_id;
    event.body = UsageGap{node, 0, sample_recovery.from, sample_recovery.until};
    return lost_history_in(event);
}

}  // namespace

TEST_CASE("the request ID of a loss names its cause and its backup") {
    LostHistory restored = sample_recovery;
    restored.cause = LossCause::restore;
    restored.backup_made = Timestamp(Duration(2000));
    restored.backup_size = 11;
    CHECK(lost_history_request_id(restored) == "restore:12:2000:11");
    CHECK((loss_in_gap("restore:12:2000:11") == restored));
    CHECK(lost_history_request_id(sample_recovery) == "recovery:12");
    CHECK((loss_in_gap("recovery:12") == sample_recovery));
}

TEST_CASE("a request ID alone doesn't record a loss") {
    CHECK_FALSE(loss_in_gap("restore:12:2000:11", 7).has_value());
}

TEST_CASE("a loss with an unreadable request ID counts as a recovery") {
    for (const char* id : {"", "restore", "restore:", "restore:1:2", "restore:1:2:3:4",
                           "restore:1:-2:3", "restore:1:2:3x", "restore;1:2:3", "recovery:1:",
                           "restore:1:253402300800000:3", "recovery:18446744073709551616"}) {
        CAPTURE(id);
        CHECK((loss_in_gap(id) == sample_recovery));
    }
}

}  // namespace keyledger
