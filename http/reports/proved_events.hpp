#pragma once
// The events of a key's proof, as the API shows them. A report's head states the verdict, so its
// items must wait for the last page. They wait in a temporary file that has no name.

#include "http/json/json_document.hpp"
#include "projections/integrity/key_proof.hpp"

#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <memory>
#include <optional>
#include <string>

namespace keyledger { inline namespace http {

class ProvedEvents {
public:
    // Adds a verified page's events up to `last_seq`, with only the key's own checks. Page 1
    // discards all that were added before.
    void add(const KeyProof& page, std::uint64_t last_seq);
    // Ends the adding, and moves to the oldest event.
    void rewind();

    // Nothing at the end, and after a problem.
    const std::optional<JsonValue>& front() const { return front_; }
    // The same event with all its values erased; null if the proof disclosed none.
    const JsonValue& front_undisclosed() const { return undisclosed_; }
    std::uint64_t front_seq() const;
    void pop();

    // Empty unless the temporary file has failed.
    const std::string& problem() const { return problem_; }

private:
    struct Close {
        void operator()(std::FILE* file) const { std::fclose(file); }
    };
    void spill();
    bool refill();
    void fail();

    // A line is a JSON array with both forms of an event.
    // A short history stays here, and needs no writable directory.
    std::string lines_;
    std::size_t read_ = 0;
    std::unique_ptr<std::FILE, Close> file_;
    std::optional<JsonValue> front_;
    JsonValue undisclosed_;
    std::string problem_;
};

}}  // namespace keyledger::http
