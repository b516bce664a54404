#include "http/reports/proved_events.hpp"

#include "http/text/json_build.hpp"
#include "ledger/stored/event_codec.hpp"
#include "projections/export/event_json.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {

void ProvedEvents::add(const KeyProof& page, std::uint64_t last_seq) {
    if (page.page_number() == 1) *this = {};
    std::vector<const ProvedEntry*> entries;
    for (const auto* list : {&page.entries, &page.leases}) {
        for (const ProvedEntry& entry : *list)
            if (entry.seq <= last_seq) entries.push_back(&entry);
    }
    std::ranges::sort(entries, {}, &ProvedEntry::seq);
    for (const ProvedEntry* entry : entries) {
        const auto append = [&](char separator, std::string_view personal) {
            lines_ += separator;
            append_event(lines_, decode(entry->leaf, personal).value(), leaf_hash(entry->leaf),
                         [&page](const UseRow& row) { return row.key == page.key; });
        };
        append('[', entry->personal);
        if (!entry->personal.empty()) append(',', {});
        lines_ += "]\n";
    }
    if (page.page_number() > 1) spill();
}

void ProvedEvents::spill() {
    if (!file_) file_.reset(std::tmpfile());
    if (!file_ || std::fwrite(lines_.data(), 1, lines_.size(), file_.get()) != lines_.size())
        fail();
    lines_.clear();
}

void ProvedEvents::rewind() {
    if (file_ && std::fseek(file_.get(), 0, SEEK_SET) != 0) fail();
    pop();
}

bool ProvedEvents::refill() {
    if (!file_ || !problem_.empty()) return false;
    constexpr std::size_t step = std::size_t{64} * 1024;
    lines_.erase(0, std::exchange(read_, 0));
    const std::size_t kept = lines_.size();
    lines_.resize(kept + step);
    lines_.resize(kept + std::fread(&lines_[kept], 1, step, file_.get()));
    if (std::ferror(file_.get()) != 0) fail();
    return lines_.size() > kept;
}

void ProvedEvents::pop() {
    front_.reset();
    std::size_t end = lines_.find('\n', read_);
    while (end == std::string::npos && refill()) end = lines_.find('\n');
    if (end == std::string::npos) return;
    auto forms = parse_answer(std::string_view(lines_).substr(read_, end - read_));
    if (!forms) {
        problem_ = "an event in the proof can't be shown as JSON";
        return;
    }
    forms->items.resize(2);
    front_ = std::move(forms->items[0]);
    undisclosed_ = std::move(forms->items[1]);
    read_ = end + 1;
}

std::uint64_t ProvedEvents::front_seq() const {
    return front_ ? number_at(*front_, "seq").value_or(0) : 0;
}

void ProvedEvents::fail() {
    problem_ = std::string("the temporary file for the proved events can't be used: ") +
               std::strerror(errno);
}

}}  // namespace keyledger::http
