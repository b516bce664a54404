#include "http/hashes/rehasher.hpp"

#include <utility>

namespace keyledger { inline namespace http {

void NodeRehasher::request(const KeyRehashed& rehashed, std::string_view /*token*/) {
    {
        const std::scoped_lock lock(mutex_);
        waiting_.try_emplace(rehashed.key, rehashed);
        if (std::exchange(is_sending_, true)) return;
    }
    send_next();
}

void NodeRehasher::send_next() {
    constexpr std::size_t keys_per_command = 1000;
    RehashKeys command;
    {
        const std::scoped_lock lock(mutex_);
        while (!waiting_.empty() && command.keys.size() < keys_per_command)
            command.keys.push_back(waiting_.extract(waiting_.begin()).mapped());
        is_sending_ = !command.keys.empty();
        if (!is_sending_) return;
    }
    sequencer_.submit_own(std::move(command), [this](const Submitted&) { send_next(); });
}

}}  // namespace keyledger::http
