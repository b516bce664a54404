// A message of the edges' feed that can be read is written back in one spelling, and an edge loads
// nothing from bytes that the log's key has not signed.

#include "ledger/base/random.hpp"
#include "replication/edges/feed_reader.hpp"
#include "replication/edges/lease_messages.hpp"
#include "tests/support/randomness.hpp"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace keyledger;
    const std::string bytes(data, data + size);
    if (const auto message = decode_feed_message(bytes)) {
        const std::string written = encode_feed_message(*message);
        const auto again = decode_feed_message(written);
        if (!again || encode_feed_message(*again) != written) std::abort();
    }
    if (const auto request = decode_lease_request(bytes))
        if (encode_lease_request(*request) != bytes) std::abort();
    for (const std::string& text : {bytes, "keyledger edge lease 1\n" + to_base64(bytes) + '\n'})
        if (const auto reply = parse_lease_reply_text(text))
            if (lease_reply_text(*reply) != text) std::abort();
    static SeededRandom random(1);
    static UpstreamKeys keys(SignerKey::generate("fuzz", random).verifier());
    static Tables tables;
    FeedReader reader(tables, keys);
    reader.take(bytes, Timestamp{});
    if (reader.is_open() || tables.keys_count() > 0) std::abort();
    return 0;
}
