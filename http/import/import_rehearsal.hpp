#pragma once
// Lets the server judge the batches of a dry run, since only it knows the workspace's customers.

#include "http/calls/api_calls.hpp"
#include "http/import/import_batches.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <unordered_set>
#include <vector>

namespace keyledger { inline namespace http {

// The arguments outlive it.
class ImportRehearsal {
public:
    ImportRehearsal(ApiCalls& api, const ImportOptions& options) : api_(api), options_(options) {}

    // Returns the server's refusal, whose pointers count in `batch.left`. After one, it asks no
    // more.
    std::optional<HttpAnswer> ask(ImportBatch& batch);
    // Other refusals are only reported: a dry run has never needed the right to import, or a
    // server.
    bool concerns_customers(const HttpAnswer& refusal) const;

    std::size_t new_customers() const { return new_customers_.size(); }
    std::vector<std::string> notices() const;

private:
    // False if it has left out none.
    bool leave_out_visible_keys(ImportBatch& batch);
    bool take(const HttpAnswer& answer, std::size_t keys);

    ApiCalls& api_;
    const ImportOptions& options_;
    bool has_stopped_ = false;
    std::unordered_set<std::size_t> new_customers_;  // by the hash of the owner
    std::uint64_t keys_ = 0, keys_of_customers_ = 0;
    std::uint64_t skipped_elsewhere_ = 0;
    std::uint64_t skipped_unseen_ = 0;  // the caller may not read the keys that have their tokens
    std::string default_plan_;
};

}}  // namespace keyledger::http
