#pragma once
// The cluster over HTTP: who is in it, who leads, and changes of both.

#include "http/admin/admin_door.hpp"

#include <optional>
#include <string_view>

namespace keyledger { inline namespace http {

// A key that is bound to a workspace has no say here. Without a cluster all is 503.
class ClusterHandlers {
public:
    explicit ClusterHandlers(AdminDoor& door) : door_(door) {}

    // All answer the cluster as this node sees it.
    boost::asio::awaitable<void> show(Exchange& exchange);
    boost::asio::awaitable<void> add(Exchange& exchange);
    boost::asio::awaitable<void> remove(Exchange& exchange);
    // On the node that had the leader remove a node, and has no answer: it may have been the leader
    // itself, which is gone then.
    boost::asio::awaitable<void> remove_unanswered(Exchange& exchange);
    boost::asio::awaitable<void> transfer(Exchange& exchange);

private:
    boost::asio::awaitable<std::optional<Caller>> require(std::string_view scope,
                                                          Exchange& exchange) const;

    AdminDoor& door_;
};

}}  // namespace keyledger::http
