#include "replication/cluster/leader_questions.hpp"

#include <utility>

namespace keyledger { inline namespace replication {

LeaderQuestions::Answered LeaderQuestions::add(NodeId asked, Answered answered) {
    // Shared: the answer may come when the question was given up.
    auto question = std::make_shared<Question>(Question{asked, std::move(answered)});
    {
        const std::scoped_lock lock(mutex_);
        questions_.push_back(question);
    }
    return [this, question = std::move(question)](PeerAnswer answer) {
        if (const Answered waiting = take(*question)) waiting(std::move(answer));
    };
}

LeaderQuestions::Answered LeaderQuestions::take(Question& question) {
    const std::scoped_lock lock(mutex_);
    std::erase_if(questions_, [&](const auto& one) { return one.get() == &question; });
    return std::exchange(question.answered, nullptr);
}

void LeaderQuestions::end_where(const std::function<bool(NodeId)>& is_gone) {
    std::vector<Answered> ended;
    {
        const std::scoped_lock lock(mutex_);
        std::erase_if(questions_, [&](const auto& question) {
            if (!is_gone(question->asked)) return false;
            ended.push_back(std::exchange(question->answered, nullptr));
            return true;
        });
    }
    for (const Answered& answered : ended) answered(PeerFailure::no_answer);
}

}}  // namespace keyledger::replication
