#include "tools/keyledger/offline/local_node.hpp"

#include "http/application.hpp"
#include "http/forward/check_forwarder.hpp"
#include "http/hashes/hash_search.hpp"
#include "http/jobs/job_stream.hpp"
#include "http/notices/webhook_sender.hpp"
#include "replication/commit/closed_commit_log.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <spdlog/logger.h>

#include <algorithm>
#include <exception>
#include <utility>

namespace keyledger { inline namespace tools {

// What handlers are given. The parts that would write or send by themselves are never started.
struct LocalNode::Parts {
    Parts(EventLog& events, Tables& state, const History& past, const Clock& time,
          std::vector<VerifierKey> verifiers, PublishedCheckpoint published)
        : log(events),
          tables(state),
          history(past),
          clock(time),
          keys(std::make_shared<const HeldKeys>(HeldKeys{nullptr, std::move(verifiers)})),
          signer(log, tables, keys, clock, {}, std::move(published), {}) {
        sequencer.refuse_all();
    }

    EventLog& log;
    Tables& tables;
    const History& history;
    const Clock& clock;
    LogKeys keys;
    CheckpointSigner signer;
    spdlog::logger logger{"local"};
    boost::asio::io_context idle{1}, requests{1};
    AppliedSignal signal{tables};
    UseBatcher uses{1, UsageDetail::folded};
    ClosedCommitLog closed;
    Sequencer sequencer{idle, log, closed, tables, uses, clock, system_random(), logger, {}, {}};
    HeadSealer sealer{log, tables, sequencer, {}, {}};
    const Checker checker{tables, &history, uses, sequencer.purses(), clock, 1};
    const CallerTrust trust{{{}, {}}};
    const PortalSessions portals{checker, keys};
    NodeCommitter committer{sequencer};
    NodeRehasher rehasher{sequencer};
    const Authenticator authenticator{checker, trust, committer, portals};
    OldHashes hashes{tables, rehasher};
    DataPlane data{checker, trust, authenticator, committer, hashes, 1};
    HistoryThread reader{"history", Pace::busy};
    AdminDoor door{tables,  history,         sequencer, authenticator,
                   checker, system_random(), reader,    hashes};
    const ProofSources proofs{log, signer, sealer, keys};
    const BackupSources no_backups{nullptr, {}, signer, keys, reader, {}, false};
    WebhookSender webhooks{tables, history, sequencer, keys, clock, logger, {}};
    Application application{tables, signal, data, door, proofs, no_backups, portals, {}};
};

LocalNode::LocalNode(EventLog& log, Tables& tables, const History& history, const Clock& clock,
                     std::vector<VerifierKey> keys, PublishedCheckpoint published)
    : parts_(std::make_unique<Parts>(log, tables, history, clock, std::move(keys),
                                     std::move(published))) {}

LocalNode::~LocalNode() = default;

void LocalNode::adopt(const SealedHeads& seal) {
    parts_->sealer.adopt(seal);
}

void LocalNode::commit_by(Sequencer::CommitDirectly commit) {
    parts_->sequencer.commit_directly(std::move(commit));
    parts_->application.set_webhook_sender(parts_->webhooks);
}

HttpAnswer LocalNode::answer(const HttpCall& call, std::optional<std::string> bound_workspace) {
    std::vector<Header> headers;
    headers.reserve(call.headers.size());
    for (const HttpHeader& header : call.headers) headers.push_back({header.name, header.value});
    const std::string body = call.body + std::string(body_slack, '\0');
    Request request;
    request.method = method_named(call.method);
    request.method_text = call.method;
    request.target = call.target;
    request.path = request.target.substr(0, request.target.find('?'));
    request.query = request.target.substr(std::min(request.path.size() + 1, call.target.size()));
    request.headers = headers;
    request.body = std::string_view(body).substr(0, call.body.size());
    const Caller caller{.outcome = Outcome::valid,
                        .is_admin = true,
                        .authority = {{}, {"*"}, std::move(bound_workspace)}};
    Response response;
    boost::asio::co_spawn(parts_->requests,
                          parts_->application.answer_as(caller, request, response),
                          [](const std::exception_ptr& failure) {
                              if (failure) std::rethrow_exception(failure);
                          });
    parts_->requests.restart();
    parts_->requests.run();
    return answer_for_job(response);
}

}}  // namespace keyledger::tools
