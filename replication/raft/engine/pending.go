package main

import (
	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// With AsyncStorageWrites the library never waits. It asks for storage in messages to two threads that
// it imagines, and attaches the responses that may be delivered when each request is done. This is what
// it has asked for and what waits for that. Many requests share one ready, and many readies one sync.
//
// Readies are numbered, so "after the next sync" is a number: a held message leaves when `synced` has
// reached the newest ready that needed a sync when the message was made.
type pending struct {
	// For the next ready. The entries themselves are in the storage.
	hardState   *pb.HardState
	snapshot    *pb.Snapshot
	entriesFrom uint64 // 0 if there are none

	taken         uint64 // the newest ready
	mustSync      uint64 // the newest one that needs a sync, which may be the next
	commitsItself uint64 // the same for those that answerItself has counted on
	synced        uint64
	held          []heldMessage // in order

	applies []*pb.Message // MsgStorageApply, in order
	// The library has asked to apply the entries up to here, which are committed and durable.
	applicable uint64
	// The caller wants the log compacted up to here.
	compactThrough uint64

	// For the next output.
	messages []*pb.Message
	reads    []raft.ReadState
}

type heldMessage struct {
	until   uint64
	message *pb.Message
}

func (e *engine) collect(from raft.Ready) {
	p := &e.pending
	e.keep(&from)
	p.reads = append(p.reads, from.ReadStates...)
	for _, message := range from.Messages {
		switch {
		case message.GetTo() == raft.LocalAppendThread:
			for _, response := range message.Responses {
				p.held = append(p.held, heldMessage{p.mustSync, response})
			}
		case message.GetTo() == raft.LocalApplyThread:
			p.applies, p.applicable = append(p.applies, message), lastIndexIn(message)
		// The library would send a MsgVote at once. The candidate could then win by the others' votes,
		// lose its term in a power cut, and win that term again with other entries.
		case message.GetType() == pb.MsgVote, p.commitsItself > p.synced:
			p.held = append(p.held, heldMessage{p.mustSync, message})
		default:
			p.messages = append(p.messages, message)
		}
	}
}

// Notes what is to be stored. The library goes on reading its own copy until it hears of the sync.
func (e *engine) keep(from *raft.Ready) {
	p := &e.pending
	if from.MustSync {
		p.mustSync = p.taken + 1
	}
	if !raft.IsEmptySnap(from.Snapshot) {
		must(e.storage.ApplySnapshot(from.Snapshot))
		p.snapshot, p.entriesFrom, p.mustSync = from.Snapshot, 0, p.taken+1
	}
	if len(from.Entries) > 0 {
		must(e.storage.Append(from.Entries))
		if first := from.Entries[0].GetIndex(); p.entriesFrom == 0 || first < p.entriesFrom {
			p.entriesFrom = first
		}
	}
	if !raft.IsEmptyHardState(from.HardState) {
		p.hardState = from.HardState
	}
}

// Delivers the responses whose requests are done.
func (e *engine) release() {
	p := &e.pending
	for ; len(p.held) > 0 && p.held[0].until <= p.synced; p.held = p.held[1:] {
		if message := p.held[0].message; message.GetTo() == e.id {
			_ = e.node.Step(message) // refused only if this node is no member any more
		} else {
			p.messages = append(p.messages, message)
		}
	}
	for ; len(p.applies) > 0 && lastIndexIn(p.applies[0]) <= e.storage.applied; p.applies = p.applies[1:] {
		for _, response := range p.applies[0].Responses {
			must(e.node.Step(response))
		}
		p.applies[0] = nil
	}
	e.compact()
}

// The caller applies entries before they are durable here, and the library only afterwards. It reads
// them once more then, so they must stay until it has caught up.
func (e *engine) compact() {
	if e.pending.compactThrough == 0 || e.pending.compactThrough > e.node.BasicStatus().Applied {
		return
	}
	if err := e.storage.Compact(e.pending.compactThrough); err != raft.ErrCompacted {
		must(err)
	}
	e.pending.compactThrough = 0
}

func lastIndexIn(message *pb.Message) uint64 {
	return message.Entries[len(message.Entries)-1].GetIndex()
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
