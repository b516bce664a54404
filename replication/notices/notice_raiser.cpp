#include "replication/notices/notice_raiser.hpp"

#include "ledger/base/thread_pace.hpp"

#include <algorithm>
#include <chrono>
#include <future>
#include <memory>
#include <optional>
#include <utility>

namespace keyledger { inline namespace replication {

namespace {

constexpr Duration between_searches{200};

}  // namespace

NoticeRaiser::NoticeRaiser(const Tables& tables, const History& history, Sequencer& sequencer,
                           const Clock& clock, std::function<bool()> leads,
                           std::function<void(const LogFault&)> on_fault)
    : tables_(tables),
      history_(history),
      sequencer_(sequencer),
      clock_(clock),
      leads_(std::move(leads)),
      on_fault_(std::move(on_fault)),
      thread_([this] { run(); }) {}

NoticeRaiser::~NoticeRaiser() {
    {
        const std::scoped_lock lock(mutex_);
        stopping_ = true;
    }
    wake_.notify_one();
    thread_.join();
}

void NoticeRaiser::run() {
    begin_thread("notices", Pace::patient);
    std::optional<NoticeFinder> finder;
    for (;;) {
        bool has_more = false;
        if (leads_()) {
            if (!finder)
                finder.emplace(tables_, history_, [this](std::vector<NoticeRaised> notices) {
                    return raise(std::move(notices));
                });
            has_more = finder->step(std::max(clock_.now(), tables_.ledger_time()));
            if (const auto& fault = finder->fault()) on_fault_(*fault);
        } else {
            finder.reset();
        }
        std::unique_lock lock(mutex_);
        const Duration pause = has_more ? Duration{} : between_searches;
        if (wake_.wait_for(lock, pause, [this] { return stopping_; })) return;
    }
}

// Refused if this node no longer leads. The next leader then finds the same notices.
bool NoticeRaiser::raise(std::vector<NoticeRaised> notices) {
    const auto committed = std::make_shared<std::promise<bool>>();
    std::future<bool> answer = committed->get_future();
    Submission submission;
    submission.command = RaiseNotices{std::move(notices)};
    sequencer_.submit_for_other(std::move(submission), [committed](const Submitted& submitted) {
        committed->set_value(std::holds_alternative<Receipt>(submitted));
    });
    return answer.get();
}

}}  // namespace keyledger::replication
