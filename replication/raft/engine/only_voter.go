package main

import (
	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// A message and the values that it points to. The library keeps no response, so one serves for all.
type ownAnswer struct {
	message     pb.Message
	kind        pb.MessageType
	term, index uint64
}

// The id of the cluster's only voter, or raft.None.
func (e *engine) onlyVoter() uint64 {
	if voters := e.storage.members.GetVoters(); len(voters) == 1 {
		return voters[0]
	}
	return raft.None
}

// The library counts a node's own vote and entries through responses that the node sends to itself,
// which are due after their sync. An only voter gets them at once, so that one ready
// both stores and commits an entry, and the caller needs one write instead of two. That is safe
// because such a ready is synced before it is advanced, and no message leaves until then. The
// library's own responses follow as duplicates. This is the one departure from its contract.
//
// Reads depend on it too: the library answers an only voter's reads with its commit index even before
// it has committed in its term, and after a crash that index may be too low.
func (e *engine) answerItself() {
	answer := func(kind pb.MessageType, term, index uint64) {
		own := &e.ownAnswer
		own.kind, own.term, own.index = kind, term, index
		own.message = pb.Message{Type: &own.kind, From: &e.id, To: &e.id, Term: &own.term,
			Index: &own.index}
		_ = e.node.Step(&own.message)
		// Even without new entries: if the other voters have just left, older ones may be unsynced.
		p := &e.pending
		p.mustSync, p.commitsItself = p.taken+1, p.taken+1
		e.look()
	}
	if e.now.RaftState == raft.StatePreCandidate {
		answer(pb.MsgPreVoteResp, e.now.GetTerm()+1, 0)
	}
	if e.now.RaftState == raft.StateCandidate {
		answer(pb.MsgVoteResp, e.now.GetTerm(), 0)
	}
	if e.leads() && e.now.GetCommit() < e.led.lastIndex {
		answer(pb.MsgAppResp, e.now.GetTerm(), e.led.lastIndex)
	}
}

// With a single voter the library confirms reads without asking anyone, even on a leader that was
// removed and that this voter may have replaced already.
func (e *engine) leadsAnotherOnlyVoter() bool {
	voter := e.onlyVoter()
	return voter != raft.None && voter != e.id && e.leads()
}
