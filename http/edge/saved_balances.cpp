#include "http/edge/saved_balances.hpp"

#include "ledger/base/fields.hpp"
#include "ledger/base/log_value.hpp"
#include "ledger/base/sha256.hpp"
#include "ledger/log/checkpoint_file.hpp"
#include "ledger/log/descriptor.hpp"

#include <fcntl.h>
#include <spdlog/logger.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <unordered_set>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

constexpr std::size_t appended_balance_bytes_min = std::size_t{1024} * 1024;
constexpr std::string_view unheard_balances = "unheard\n";

struct BalanceRecordHead {
    static constexpr std::size_t bytes = 40;
    // With its complement, a damaged size doesn't pass for a record that was cut short.
    std::uint32_t size = 0, complement = 0;
    Digest hash{};
};
void fields(auto& io, MaybeConst<BalanceRecordHead> auto& head) {
    io(head.size, head.complement, head.hash);
}

std::string balance_record(const BalancePage& page) {
    const std::string body = encode_balances(page);
    const auto size = static_cast<std::uint32_t>(body.size());
    return encode_fields(BalanceRecordHead{size, ~size, sha256(body)}, fixed_integers) + body;
}

// A crash may have cut the last record short. The reports that it would have settled are still on
// disk then. Returns no pages if the file is damaged.
std::vector<BalancePage> balance_pages_in(std::string_view bytes) {
    std::vector<BalancePage> pages;
    while (bytes.size() >= BalanceRecordHead::bytes) {
        const auto head = decode_fields<BalanceRecordHead>(
            bytes.substr(0, BalanceRecordHead::bytes), fixed_integers);
        bytes.remove_prefix(BalanceRecordHead::bytes);
        if (!head || head->size != ~head->complement) return {};
        if (bytes.size() < head->size) break;
        const std::string_view body = bytes.substr(0, head->size);
        std::optional<BalancePage> page = decode_balance_page(body);
        if (!page || sha256(body) != head->hash) return {};
        pages.push_back(std::move(*page));
        bytes.remove_prefix(head->size);
    }
    return pages;
}

std::string all_balance_records(const Tables& tables) {
    std::string records;
    BalancePage page{.seq = tables.balances().heard_seq()};
    KeyState key;
    for (std::size_t i = 0; i < tables.keys().size(); ++i) {
        const ReadGuard reading = tables.read();
        const KeyEntry& entry = tables.keys()[i];
        const KeyUse use = entry.use();
        if (use.quota_spent == 0 && use.credits == 0 && use.meters.empty()) continue;
        entry.read(key);
        page.counts.push_back(counts_of(entry, key));
        if (page.counts.size() == balance_page_keys_max)
            records += balance_record(std::exchange(page, BalancePage{.seq = page.seq}));
    }
    return records + balance_record(page);
}

bool may_start_without_voters(const Tables& tables) {
    const ReadGuard reading = tables.read();
    for (std::size_t i = 0; i < tables.workspaces().size(); ++i)
        if (tables.workspaces()[i].state.load()->document.stale_for) return true;
    return false;
}

}  // namespace

void SavedBalances::load(Tables& tables, Overdrafts& overdrafts) const {
    std::error_code error;
    const std::uintmax_t size = std::filesystem::file_size(path_, error);
    const FileBytes read = read_regular_file(path_, error ? 0 : size);
    if (read.bytes == unheard_balances) return overdrafts.set_knowledge(BalanceKnowledge::unheard);
    const std::vector<BalancePage> pages = balance_pages_in(read.bytes);
    if (!read.status || pages.empty()) {
        std::string cause = read.status ? "it is damaged or incomplete" : read.status.error().what;
        if (read.is_missing) cause = "it is missing";
        logger_.error("saved_balances_refused file={} what={}", log_value(path_), log_value(cause));
        return overdrafts.set_knowledge(BalanceKnowledge::lost);
    }
    // Counts from just before a key's last change are better than none, which would refill it.
    std::unordered_set<const KeyEntry*> outdated;
    KeyState key;
    for (const BalancePage& page : pages) {
        for (const QuotaCounts& counts : page.counts) {
            const KeyEntry* entry = tables.find_key(counts.key);
            if (!entry) continue;
            entry->read(key);
            // Other changes of a plan leave the counts true, and may never bring new ones.
            const bool was_recounted =
                counts.plan_revision < key.plan.revision && page.seq < key.plan.recounted_seq;
            if (counts.revision < key.revision || was_recounted)
                outdated.insert(entry);
            else
                outdated.erase(entry);
            restate_counts(tables, *entry, counts);
        }
    }
    const std::vector<const KeyEntry*> entries(outdated.begin(), outdated.end());
    overdrafts.set_knowledge(BalanceKnowledge::known, entries);
}

void SavedBalances::create(const Tables& tables, BalanceKnowledge knowledge) {
    const std::scoped_lock lock(writing_);
    const bool is_known = knowledge == BalanceKnowledge::known;
    const FileBytes found = read_regular_file(path_, unheard_balances.size());
    const bool is_needed = found.is_missing || (is_known && found.bytes == unheard_balances);
    if (!is_needed || knowledge == BalanceKnowledge::lost) return;
    may_exist_ = true;
    const std::string bytes =
        is_known ? all_balance_records(tables) : std::string(unheard_balances);
    if (const auto written = replace_private_file(path_, bytes); !written)
        logger_.error("balances_not_saved what={}", log_value(written.error().what));
}

void SavedBalances::save(const Tables& tables, const BalancePage& page) {
    const std::scoped_lock lock(writing_);
    if (!may_start_without_voters(tables)) {
        if (std::exchange(may_exist_, false)) ::unlink(path_.c_str());
        room_ = 0;
        return;
    }
    may_exist_ = true;
    if (room_ > 0 && page.counts.empty()) return;
    if (const std::string record = balance_record(page); record.size() < room_ && append(record)) {
        room_ -= record.size();
        return;
    }
    const std::string records = all_balance_records(tables);
    const auto written = replace_private_file(path_, records);
    room_ = written ? records.size() + appended_balance_bytes_min : 0;
    if (std::exchange(is_failing_, written.has_error()) || written) return;
    logger_.error("balances_not_saved what={}", log_value(written.error().what));
    // An outdated file would renew overdrafts. An empty one is refused, and fits on a full disk.
    const Descriptor emptied(path_, O_WRONLY | O_CREAT | O_TRUNC | O_SYNC, S_IRUSR | S_IWUSR);
}

Result<void, LogFault> SavedBalances::append(std::string_view record) const {
    const Descriptor file(path_, O_WRONLY | O_APPEND | O_DSYNC);
    const auto write = [&] { return ::write(file.number(), record.data(), record.size()); };
    if (file.is_open() && uninterrupted(write) == std::ssize(record)) return {};
    return errno_fault("write", path_);
}

}}  // namespace keyledger::http
