#include "tools/keyledger/server/witnesses.hpp"

#include "ledger/base/log_value.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

// For the answer of a witness, and for the nodes to hear of it.
constexpr std::chrono::seconds answered_within{2};
// Between two attempts, however long a witness has been away.
constexpr Duration asked_again_after_max = std::chrono::seconds(15);
constexpr unsigned doublings_max = 8;

bool has_signed(const VerifierKey& witness, const PublishedCheckpoint& checkpoint) {
    const auto note = parse_note(checkpoint.note);
    return note && std::ranges::any_of(note->signatures, [&](const NoteSignature& by) {
               return by.name == witness.name && by.key_id == witness.key_id();
           });
}

}  // namespace

OutsideWitnesses outside_witnesses(const WitnessSettings& settings) {
    OutsideWitnesses outside{.witnesses = {}, .quorum = settings.quorum};
    for (const std::string& text : settings.witnesses) {
        const auto witness = parse_witness(text);
        const std::string number = std::to_string(outside.witnesses.size() + 1);
        outside.witnesses.push_back(
            {.name = "outside-" + number, .key = witness->key, .url = witness->url});
    }
    return outside;
}

std::chrono::milliseconds witnessed_behind_max(const WitnessSettings& settings) {
    return std::chrono::duration_cast<std::chrono::milliseconds>(settings.interval) +
           answered_within;
}

Witnesses::One::One(WitnessSetting witness, const EventLog& log) : client(std::move(witness), log) {
    state.name = client.witness().key.name;
}

Witnesses::Witnesses(const WitnessSettings& settings, const EventLog& log, CheckpointSigner& signer,
                     std::function<bool()> leads, spdlog::logger& logger)
    : interval_(settings.interval), signer_(signer), leads_(std::move(leads)), logger_(logger) {
    for (const std::string& text : settings.witnesses)
        all_.push_back(std::make_unique<One>(*parse_witness(text), log));
}

Witnesses::~Witnesses() {
    stop();
}

void Witnesses::start() {
    for (const auto& one : all_) one->thread.start([this, &one = *one] { return step(one); });
}

void Witnesses::stop() {
    for (const auto& one : all_) {
        one->thread.request_stop();
        one->client.interrupt();
    }
    for (const auto& one : all_) one->thread.stop();
}

std::vector<WitnessState> Witnesses::states() const {
    std::vector<WitnessState> states;
    if (!leads_()) return states;
    const std::scoped_lock lock(mutex_);
    for (const auto& one : all_) states.push_back(one->state);
    return states;
}

PeriodicThread::Next Witnesses::step(One& one) {
    const auto checkpoint = checkpoint_of_round(Steady::now());
    if (!leads_()) {
        // Whoever leads now finds out for itself.
        const std::scoped_lock lock(mutex_);
        one.state.is_up_to_date = true;
        one.failed_calls = 0;
    } else if (!checkpoint->note.empty() && !has_signed(one.client.witness().key, *checkpoint)) {
        submit(one, *checkpoint);
    }
    const std::scoped_lock lock(mutex_);
    const Duration pause = std::min(interval_ * (1 << std::min(one.failed_calls, doublings_max)),
                                    std::max(interval_, asked_again_after_max));
    if (one.failed_calls > 0) return pause;
    return round_ends_ - Steady::now();
}

// That which the log's own nodes have agreed on, so that a witness sees nothing that may be lost.
CheckpointSigner::Published Witnesses::checkpoint_of_round(Steady::time_point now) {
    auto newest = signer_.agreed();
    const std::scoped_lock lock(mutex_);
    if (now >= round_ends_) {
        checkpoint_ = std::move(newest);
        round_ends_ = now + interval_;
    }
    return checkpoint_;
}

void Witnesses::submit(One& one, const PublishedCheckpoint& checkpoint) {
    const WitnessAnswer answer = one.client.submit(checkpoint);
    if (one.thread.is_stopping()) return;
    if (!answer) return tell_failed(one, answer.error());
    const std::optional<SignedNote>& cosigned = *answer;
    if (!cosigned) return;
    signer_.attach(to_text(*cosigned), one.client.witness().key);
    tell_signed(one);
}

void Witnesses::tell_signed(One& one) {
    one.failed_calls = 0;
    const std::scoped_lock lock(mutex_);
    one.state.signed_at = system_clock().now();
    if (std::exchange(one.state.is_up_to_date, true)) return;
    logger_.info("witness_back witness={}", log_value(one.state.name));
}

void Witnesses::tell_failed(One& one, const std::string& problem) {
    ++one.failed_calls;
    const std::scoped_lock lock(mutex_);
    ++one.state.failures;
    if (!std::exchange(one.state.is_up_to_date, false)) return;
    logger_.warn("witness_away witness={} url={} what={}", log_value(one.state.name),
                 log_value(one.client.witness().url), log_value(problem));
}

}}  // namespace keyledger::tools
