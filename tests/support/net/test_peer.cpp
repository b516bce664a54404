#include "tests/support/net/test_peer.hpp"

#include <catch2/catch.hpp>
#include <spdlog/sinks/ringbuffer_sink.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <future>
#include <utility>

namespace keyledger {

namespace {

using Lines = spdlog::sinks::ringbuffer_sink_mt;
constexpr std::size_t lines_max = 10'000;

}  // namespace

PeerSettings test_peer_settings(std::uint64_t node) {
    PeerSettings settings;
    settings.listen_host = "127.0.0.1";
    settings.cluster_id = "acme";
    settings.node = NodeId{node};
    settings.redial_after = std::chrono::milliseconds(5);
    settings.redial_after_max = std::chrono::milliseconds(20);
    return settings;
}

PeerSettings test_peer_settings(std::uint64_t node, TestAuthority& authority) {
    PeerSettings settings = test_peer_settings(node);
    const TestAuthority::Files files = authority.issue("node" + std::to_string(node));
    settings.certificate = files.certificate;
    settings.key = files.key;
    settings.authority = authority.authority();
    return settings;
}

TestPeer::TestPeer(const PeerSettings& settings, Answers answers)
    : node(settings.node),
      answers_(std::move(answers)),
      lines_(std::make_shared<Lines>(lines_max)),
      log_(std::make_shared<spdlog::logger>("test", lines_)),
      network(settings, *this, *log_),
      fault(network.start()) {}

PeerAddress TestPeer::address() const {
    return {node, "127.0.0.1:" + std::to_string(network.port())};
}

void TestPeer::dial(const PeerAddress& other) {
    dialled_.push_back(other);
    network.know(dialled_);
}

void TestPeer::link_with(TestPeer& other) {
    dial(other.address());
    other.dial(address());
    REQUIRE(becomes_true([&] { return network.is_linked(other.node); }));
    REQUIRE(becomes_true([&] { return other.network.is_linked(node); }));
}

std::vector<TestPeer::Said> TestPeer::said() const {
    const std::lock_guard lock(mutex_);
    return said_;
}

PeerAnswer TestPeer::ask(NodeId to, std::string question, std::chrono::milliseconds deadline) {
    std::promise<PeerAnswer> answered;
    network.ask(to, PeerSubject::request, std::move(question), deadline,
                [&](PeerAnswer answer) { answered.set_value(std::move(answer)); });
    return answered.get_future().get();
}

std::size_t TestPeer::times_logged(const std::string& text) const {
    const std::vector<std::string> lines = static_cast<Lines&>(*lines_).last_formatted();
    return static_cast<std::size_t>(
        std::count_if(lines.begin(), lines.end(),
                      [&](const std::string& line) { return line.find(text) != line.npos; }));
}

std::vector<PeerAddress> TestPeer::guests() const {
    const std::lock_guard lock(mutex_);
    return guests_;
}

void TestPeer::entered(const PeerAddress& guest) {
    const std::lock_guard lock(mutex_);
    guests_.push_back(guest);
}

void TestPeer::left(NodeId guest) {
    const std::lock_guard lock(mutex_);
    std::erase_if(guests_, [&](const PeerAddress& one) { return one.node == guest; });
}

void TestPeer::receive(NodeId from, PeerSubject subject, std::string bytes) {
    const std::lock_guard lock(mutex_);
    said_.push_back({from, subject, std::move(bytes)});
}

void TestPeer::answer(NodeId from, PeerSubject subject, std::string question, Answer answer) {
    answers_({from, subject, std::move(question)}, answer);
}

}  // namespace keyledger
