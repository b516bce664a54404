package main

// #include "engine.h"
import "C"

import (
	"unsafe"

	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// What engine_advance takes as applied. It has one of the two at most.
type ready struct {
	snapshot  *pb.SnapshotMetadata
	committed *pb.Entry
}

func (e *engine) hasReady() bool {
	p := &e.pending
	return p.hardState != nil || p.snapshot != nil || p.entriesFrom != 0 || e.nextToApply() != nil
}

// A committed entry is durable at a majority, so it needn't be here: a node with a slow disk stays
// current. A change of members does wait for the library, which must never act on members that a
// power cut would take back.
func (e *engine) nextToApply() *pb.Entry {
	next := e.storage.applied + 1
	if e.pending.snapshot != nil || next > e.now.GetCommit() {
		return nil
	}
	entry := e.storage.slice(next, next+1)[0]
	if entry.GetType() != pb.EntryNormal && next > e.pending.applicable {
		return nil
	}
	return entry
}

//export engine_take_ready
func engine_take_ready(handle C.uint64_t, out *C.engine_ready) C.int32_t {
	return call(handle, func(e *engine) C.int32_t {
		if e.ready != nil {
			return C.engine_refused
		}
		p := &e.pending
		p.taken++
		e.ready = &ready{snapshot: p.snapshot.GetMetadata(), committed: e.nextToApply()}
		e.memory.reset()
		*out = C.engine_ready{number: C.uint64_t(p.taken), must_sync: flag(p.mustSync == p.taken),
			commits_itself: flag(p.commitsItself == p.taken)}
		if state := p.hardState; state != nil {
			out.has_hard_state = 1
			out.hard_state = C.engine_hard_state{term: C.uint64_t(state.GetTerm()),
				vote: C.uint64_t(state.GetVote()), commit: C.uint64_t(state.GetCommit())}
		}
		if of := e.ready.snapshot; of != nil {
			out.has_snapshot = 1
			out.snapshot = C.engine_snapshot{index: C.uint64_t(of.GetIndex()), term: C.uint64_t(of.GetTerm()),
				voters: e.nodes(of.ConfState.GetVoters()), learners: e.nodes(of.ConfState.GetLearners())}
		}
		if p.entriesFrom != 0 {
			last, err := e.storage.LastIndex()
			must(err)
			entries := e.storage.slice(p.entriesFrom, last+1)
			out.entries, out.entries_count = e.entries(entries), C.size_t(len(entries))
		}
		if entry := e.ready.committed; entry != nil {
			out.has_committed, out.committed = 1, e.entry(entry)
			if change, is := changeIn(entry); is {
				out.committed.change = kindOf(change.GetType())
				out.committed.change_node = C.uint64_t(change.GetNodeId())
			}
		}
		p.hardState, p.snapshot, p.entriesFrom = nil, nil, 0
		return C.engine_done
	})
}

//export engine_advance
func engine_advance(handle C.uint64_t) C.int32_t {
	return call(handle, func(e *engine) C.int32_t {
		if e.ready == nil {
			return C.engine_refused
		}
		done, storage := e.ready, e.storage
		e.ready = nil
		if of := done.snapshot; of != nil {
			storage.members, storage.applied, storage.appliedTerm = of.ConfState, of.GetIndex(), of.GetTerm()
		}
		if entry := done.committed; entry != nil {
			if change, is := changeIn(entry); is {
				storage.applying = true
				storage.members = e.node.ApplyConfChange(change)
				storage.applying = false
			}
			storage.applied, storage.appliedTerm = entry.GetIndex(), entry.GetTerm()
		}
		if e.snapshot != nil {
			_ = e.node.Step(e.snapshot)
			e.snapshot = nil
		}
		return C.engine_done
	})
}

//export engine_synced
func engine_synced(handle C.uint64_t, number C.uint64_t) C.int32_t {
	return call(handle, func(e *engine) C.int32_t {
		p := &e.pending
		if uint64(number) > p.taken || (uint64(number) == p.taken && e.ready != nil) {
			return C.engine_refused
		}
		p.synced = max(p.synced, uint64(number))
		return C.engine_done
	})
}

//export engine_compact
func engine_compact(handle C.uint64_t, through C.uint64_t) C.int32_t {
	return call(handle, func(e *engine) C.int32_t {
		if uint64(through) > e.storage.applied {
			return C.engine_refused
		}
		e.pending.compactThrough = max(e.pending.compactThrough, uint64(through))
		return C.engine_done
	})
}

// Changes are proposed one at a time, and so have one form.
func changeIn(entry *pb.Entry) (change *pb.ConfChange, is bool) {
	if entry.GetType() == pb.EntryNormal {
		return nil, false
	}
	change = &pb.ConfChange{}
	if entry.GetType() != pb.EntryConfChange || proto.Unmarshal(entry.Data, change) != nil {
		panic("an entry is no change that was proposed here")
	}
	return change, true
}

func (e *engine) appliesChange() bool {
	return e.ready != nil && e.ready.committed.GetType() != pb.EntryNormal
}

func kindOf(change pb.ConfChangeType) C.uint32_t {
	switch change {
	case pb.ConfChangeAddNode:
		return C.engine_add_voter
	case pb.ConfChangeAddLearnerNode:
		return C.engine_add_learner
	}
	return C.engine_remove
}

func (e *engine) bytes(from []byte) C.engine_bytes {
	block := (*C.uint8_t)(e.memory.take(len(from)))
	copy(unsafe.Slice((*byte)(block), len(from)), from)
	return C.engine_bytes{data: block, size: C.size_t(len(from))}
}

func (e *engine) nodes(ids []uint64) C.engine_nodes {
	block := (*C.uint64_t)(e.memory.take(len(ids) * C.sizeof_uint64_t))
	copy(unsafe.Slice((*uint64)(block), len(ids)), ids)
	return C.engine_nodes{ids: block, count: C.size_t(len(ids))}
}

func (e *engine) entry(from *pb.Entry) C.engine_entry {
	return C.engine_entry{index: C.uint64_t(from.GetIndex()), term: C.uint64_t(from.GetTerm()),
		kind: C.uint32_t(from.GetType()), data: e.bytes(from.Data)}
}

func (e *engine) entries(from []*pb.Entry) *C.engine_entry {
	block := (*C.engine_entry)(e.memory.takeZeroed(len(from) * C.sizeof_engine_entry))
	to := unsafe.Slice(block, len(from))
	for i := range from {
		to[i] = e.entry(from[i])
	}
	return block
}
