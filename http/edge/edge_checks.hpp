#pragma once
// How a light edge's checks reach the leader, if they must be committed before their answer.

#include "http/edge/edge_limits.hpp"
#include "http/edge/lease_client.hpp"
#include "http/edge/usage_reporter.hpp"
#include "http/verify/use_committer.hpp"

#include <list>

namespace keyledger { inline namespace http {

// Lives on the upstream thread, except for `commit` and `hurry_uses`.
class EdgeChecks final : public UseCommitter, private LeaderRoute {
public:
    EdgeChecks(Upstream& upstream, const Tables& tables, EdgeLimits& limits,
               const LeaseClient& lease, UsageReporter& reporter, const Clock& clock,
               std::size_t checks_max, spdlog::logger& logger);

    void resume(const std::string& directory) { forwarder_.resume(directory); }
    const CheckBudget& check_budget() const override { return check_budget_; }
    std::shared_ptr<CheckList> commit(std::vector<UseKey> uses) override {
        return forwarder_.commit(std::move(uses));
    }
    std::function<bool()> hurry_uses() override { return reporter_.hurry_uses(); }
    boost::asio::awaitable<void> stop();

private:
    using Asked = Result<BatchAnswer, Unavailable>;

    boost::asio::awaitable<Submitted> send(const CheckBatch& batch, bool& is_sent) override;
    bool is_cut_off() const override { return lease_.is_cut_off(); }
    std::size_t batches_wanted() const override;
    void interrupt() override;

    boost::asio::awaitable<Asked> ask_leader(const CheckBatch& batch, bool& is_sent);
    boost::asio::awaitable<HttpAnswer> post(std::string body, Duration deadline, bool& is_sent);
    Unavailable note_failure(const HttpAnswer& response, bool is_sent);

    Upstream& upstream_;
    const Tables& tables_;
    EdgeLimits& limits_;
    const LeaseClient& lease_;
    UsageReporter& reporter_;
    const Clock& clock_;
    spdlog::logger& logger_;
    std::list<UpstreamCancel> calls_;
    bool is_failing_ = false, is_interrupted_ = false;
    const CheckBudget check_budget_;
    CheckForwarder forwarder_;
};

}}  // namespace keyledger::http
