#pragma once
// Writes the answer to a check, in the form of its route and its workspace's dialect.

#include "http/verify/answers.hpp"
#include "http/verify/data_route.hpp"

#include <cstddef>
#include <string_view>

namespace keyledger { inline namespace http {

// One instance serves all HTTP threads.
class CheckWriter {
public:
    CheckWriter(const Tables& tables, std::size_t threads) : tables_(tables), dialects_(threads) {}

    void write_answer(DataRoute route, Exchange& exchange, const Check& check);
    void answer_errors(std::string_view rest, Exchange& exchange);

private:
    void write_denied(DataRoute route, Exchange& exchange, const WorkspaceEntry& entry,
                      const Check& check);
    // Returns false, and writes nothing, unless the holder may learn why their key doesn't work.
    bool write_denied_holder(Exchange& exchange, const Check& check);
    // Verify with "answer": true also returns the response that middleware sends to its client.
    void write_client_answer(Exchange& exchange, const Check& check);

    const Tables& tables_;
    DialectCache dialects_;
};

}}  // namespace keyledger::http
