package main

import (
	"encoding/binary"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

// The library matches heartbeat responses to reads by context alone, and a match confirms all reads
// queued before it. If a context were queued twice, a delayed response to the first would confirm reads
// that began after that response was sent, possibly after another leader took over.
//
// So each context gets a serial number on its way into the library, and loses it on the way out. That
// also covers requests that the network duplicates. Other nodes see the number only in heartbeats, whose
// context they echo unread. It may restart with the engine: the library ignores responses of earlier
// terms, and a restarted node leads only in a later one.
const serialBytes = 8

func (e *engine) withSerial(context []byte) []byte {
	e.readSerial++
	return binary.BigEndian.AppendUint64(context, e.readSerial)
}

func withoutSerial(context []byte) []byte {
	return context[:len(context)-serialBytes]
}

// Such a message has one entry, whose data is the context.
func carriesRead(message *pb.Message) bool {
	return message.Type == pb.MsgReadIndex || message.Type == pb.MsgReadIndexResp
}

// With a single voter the library confirms reads without asking anyone, even on a leader that was
// removed and that this voter may have replaced already.
func (e *engine) leadsAnotherOnlyVoter() bool {
	voters := e.storage.members.Voters
	return len(voters) == 1 && voters[0] != e.id && e.node.BasicStatus().RaftState == raft.StateLeader
}
