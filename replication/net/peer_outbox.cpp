#include "replication/net/peer_outbox.hpp"

#include "replication/net/peer_link.hpp"

#include <boost/asio/post.hpp>

#include <utility>

namespace keyledger { inline namespace replication {

namespace {

// What a frame takes in memory: so that many small ones are bounded too.
std::size_t cost_of(std::size_t payload_bytes) {
    return sizeof(PeerQuestion) + payload_bytes;
}

}  // namespace

bool PeerOutbox::has_room_for(std::size_t payload_bytes) const {
    return payload_bytes <= hub_.settings.frame_bytes_max &&
           waiting_bytes_ + cost_of(payload_bytes) <= hub_.settings.queue_bytes_max;
}

bool PeerOutbox::say(PeerFrame frame) {
    const std::lock_guard lock(mutex_);
    if (closed_) return false;
    if (!linked_ || !has_room_for(frame.payload.size())) {
        ++hub_.counters.lost;
        return false;
    }
    waiting_bytes_ += cost_of(frame.payload.size());
    said_.push_back(std::move(frame));
    wake();
    return true;
}

bool PeerOutbox::ask(PeerQuestion& question) {
    const std::lock_guard lock(mutex_);
    if (closed_ || !has_room_for(question.bytes.size())) return false;
    if (questions_ >= hub_.settings.questions_max) return false;
    if (!linked_ && !question.waits_for_link) return false;
    ++questions_;
    waiting_bytes_ += cost_of(question.bytes.size());
    to_ask_.push_back(std::move(question));
    if (linked_) wake();
    return true;
}

// With the mutex: the io_context is there as long as this is not closed.
void PeerOutbox::wake() {
    if (std::exchange(woken_, true)) return;
    boost::asio::post(hub_.io, [self = shared_from_this()] {
        if (const auto link = self->link_.lock()) link->write();
    });
}

bool PeerOutbox::is_linked() const {
    const std::lock_guard lock(mutex_);
    return linked_;
}

void PeerOutbox::link(const std::shared_ptr<PeerLink>& link) {
    link_ = link;
    {
        const std::lock_guard lock(mutex_);
        linked_ = woken_ = true;
    }
    link->write();
}

void PeerOutbox::unlink() {
    link_.reset();
    std::vector<std::function<void(PeerAnswer)>> not_sent;
    {
        const std::lock_guard lock(mutex_);
        linked_ = woken_ = false;
        for (const PeerFrame& frame : said_) {
            waiting_bytes_ -= cost_of(frame.payload.size());
            if (frame.kind != PeerFrameKind::beat) ++hub_.counters.lost;
        }
        said_.clear();
        std::erase_if(to_ask_, [&](PeerQuestion& question) {
            if (question.waits_for_link) return false;
            waiting_bytes_ -= cost_of(question.bytes.size());
            not_sent.push_back(std::move(question.answered));
            return true;
        });
    }
    for (const auto& answered : not_sent) end(answered, PeerFailure::not_sent);
    for (const auto& [number, asked] : std::exchange(asked_, {}))
        end(asked.answered, PeerFailure::no_answer);
}

void PeerOutbox::close() {
    unlink();
    std::deque<PeerQuestion> never_asked;
    {
        const std::lock_guard lock(mutex_);
        closed_ = true;
        never_asked.swap(to_ask_);
        waiting_bytes_ = 0;
    }
    for (const PeerQuestion& question : never_asked) end(question.answered, PeerFailure::not_sent);
}

std::vector<PeerFrame> PeerOutbox::take() {
    std::vector<PeerFrame> frames;
    std::size_t bytes = 0;
    const std::lock_guard lock(mutex_);
    while (!said_.empty() && bytes < peer_batch_bytes) {
        bytes += cost_of(said_.front().payload.size());
        frames.push_back(std::move(said_.front()));
        said_.pop_front();
    }
    while (!to_ask_.empty() && bytes < peer_batch_bytes) {
        PeerQuestion& question = to_ask_.front();
        bytes += cost_of(question.bytes.size());
        frames.push_back({.kind = PeerFrameKind::question,
                          .subject = question.subject,
                          .number = ++last_number_,
                          .payload = std::move(question.bytes)});
        asked_.emplace(last_number_, Asked{question.deadline, std::move(question.answered)});
        to_ask_.pop_front();
    }
    waiting_bytes_ -= bytes;
    woken_ = !frames.empty();
    return frames;
}

void PeerOutbox::answer(std::uint64_t number, std::string bytes) {
    // One that is not there any more has expired.
    const auto asked = asked_.extract(number);
    if (!asked.empty()) end(asked.mapped().answered, std::move(bytes));
}

void PeerOutbox::expire(PeerTimePoint now) {
    std::vector<std::function<void(PeerAnswer)>> not_sent, no_answer;
    {
        const std::lock_guard lock(mutex_);
        std::erase_if(to_ask_, [&](PeerQuestion& question) {
            if (now < question.deadline) return false;
            waiting_bytes_ -= cost_of(question.bytes.size());
            not_sent.push_back(std::move(question.answered));
            return true;
        });
    }
    std::erase_if(asked_, [&](auto& asked) {
        if (now < asked.second.deadline) return false;
        no_answer.push_back(std::move(asked.second.answered));
        return true;
    });
    for (const auto& answered : not_sent) end(answered, PeerFailure::not_sent);
    for (const auto& answered : no_answer) end(answered, PeerFailure::no_answer);
}

void PeerOutbox::end(const std::function<void(PeerAnswer)>& answered, PeerAnswer answer) {
    --questions_;
    answered(std::move(answer));
}

}}  // namespace keyledger::replication
