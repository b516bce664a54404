#include "http/import/import_rehearsal.hpp"

#include "http/import/import_existing.hpp"
#include "http/text/wording.hpp"
#include "ledger/base/log_value.hpp"

#include <numeric>

namespace keyledger { inline namespace http {

namespace {

// A refusal names only one existing key, so each of them costs a request with the whole batch.
constexpr std::uint64_t unseen_keys_max = 20;

}  // namespace

std::optional<HttpAnswer> ImportRehearsal::ask(ImportBatch& batch) {
    if (has_stopped_ || batch.part.lines.empty()) return {};
    batch.left.resize(batch.part.lines.size());
    std::iota(batch.left.begin(), batch.left.end(), std::size_t{0});
    erase_at(batch.left, repeated_in(digests_left(batch)));
    HttpAnswer answer;
    for (bool is_first = true;; is_first = false) {
        if (batch.left.empty()) return {};
        const HttpCall call = import_call(options_, batch);
        answer = api_.ask(call);
        if (answer.status == 429 || answer.status == 503) answer = api_.ask_patiently(call);
        if (take(answer, batch.left.size())) return {};
        const std::vector<std::size_t> existing = existing_in(answer);
        if (existing.empty() || existing.back() >= batch.left.size()) break;
        if (is_first && leave_out_visible_keys(batch)) continue;
        if (!options_.skips_existing) break;
        skipped_unseen_ += existing.size();
        erase_at(batch.left, existing);
        if (skipped_unseen_ < unseen_keys_max) continue;
        has_stopped_ = true;
        return {};
    }
    has_stopped_ = true;
    return answer;
}

// The workspace's own keys join nobody, and may come from an earlier run of this import, which the
// server would recognize. A key of another workspace always stops it, unless it skips such keys.
bool ImportRehearsal::leave_out_visible_keys(ImportBatch& batch) {
    std::vector<std::size_t> places;
    for (const auto& [place, is_own] :
         existing_by_workspace(api_, digests_left(batch), options_.workspace)) {
        if (is_own || options_.skips_existing) places.push_back(place);
        if (!is_own && options_.skips_existing) ++skipped_elsewhere_;
    }
    erase_at(batch.left, places);
    return !places.empty();
}

bool ImportRehearsal::take(const HttpAnswer& answer, std::size_t keys) {
    const std::optional<JsonValue> body = parse_answer(answer.body);
    if (answer.status != 200 || !body || !body->find("newCustomers")) return false;
    for (const JsonValue& owner : items_at(*body, "newCustomers"))
        new_customers_.insert(std::hash<std::string>{}(owner.text));
    keys_ += keys;
    keys_of_customers_ += number_at(*body, "keysOfCustomers").value_or(0);
    default_plan_ = text_at(*body, "defaultPlan");
    return true;
}

bool ImportRehearsal::concerns_customers(const HttpAnswer& refusal) const {
    const std::string rule = text_at(parse_answer(refusal.body).value_or(JsonValue{}), "rule");
    return options_.choices.brings_customers || rule.starts_with("customer_") ||
           rule == "account_closed";
}

std::vector<std::string> ImportRehearsal::notices() const {
    if (skipped_unseen_ >= unseen_keys_max) {
        return {"warning: the server has checked only a part of the file, because at least " +
                grouped(skipped_unseen_) + " tokens belong to keys that you may not read"};
    }
    if (has_stopped_) return {};
    std::vector<std::string> all;
    if (skipped_elsewhere_ > 0) {
        all.push_back("keys that will be skipped because another workspace has their tokens: " +
                      grouped(skipped_elsewhere_));
    }
    if (skipped_unseen_ > 0) {
        all.push_back("keys that will be skipped because their tokens are in use: " +
                      grouped(skipped_unseen_));
    }
    const bool brings_customers = options_.choices.brings_customers;
    if (keys_of_customers_ == 0 && default_plan_.empty() && !brings_customers) return all;
    all.push_back("keys that will belong to a customer: " + grouped(keys_of_customers_) + " of " +
                  grouped(keys_));
    if (new_customers_.empty()) return all;
    all.push_back("new customers: " + grouped(new_customers_.size()));
    if (default_plan_.empty()) return all;
    all.back() += ", on the default plan " + log_value(default_plan_);
    if (brings_customers) all.back() += " unless the file names one";
    return all;
}

}}  // namespace keyledger::http
