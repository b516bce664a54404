#pragma once
// Which Raft library is compiled in. engine/go.mod pins it.

namespace keyledger { inline namespace replication {

// Such as "etcd raft 3.7.0".
const char* raft_library();

}}  // namespace keyledger::replication
