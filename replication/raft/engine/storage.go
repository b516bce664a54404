package main

// #include "engine.h"
import "C"

import (
	"fmt"
	"math"
	"unsafe"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// The tail of the log in memory, with all entries that the library has asked to store. The library
// reads only the durable ones from here.
type storage struct {
	*raft.MemoryStorage
	hardState   *pb.HardState // at the start
	members     *pb.ConfState // as of `applied`, but while `applying`
	applied     uint64        // by the caller, who may be ahead of the library
	appliedTerm uint64
	applying    bool
}

func newStorage(stored C.engine_stored) (*storage, error) {
	state := stored.hard_state
	s := &storage{
		MemoryStorage: raft.NewMemoryStorage(),
		// What is applied was committed, though only a later write would have said so.
		hardState: &pb.HardState{Term: new(uint64(state.term)), Vote: new(uint64(state.vote)),
			Commit: new(uint64(max(state.commit, stored.applied)))},
		members: pb.EnsureConfState(&pb.ConfState{Voters: idsOf(stored.base.voters),
			Learners: idsOf(stored.base.learners)}),
		applied: uint64(stored.applied),
	}
	base := stored.base
	last, term := base.index, base.term
	entries := make([]*pb.Entry, int(stored.entries_count))
	for i, entry := range unsafe.Slice(stored.entries, int(stored.entries_count)) {
		if entry.index != last+1 || entry.term < term {
			return nil, fmt.Errorf("entry %d of term %d follows entry %d of term %d",
				entry.index, entry.term, last, term)
		}
		entries[i] = &pb.Entry{Index: new(uint64(entry.index)), Term: new(uint64(entry.term)),
			Type: new(pb.EntryType(entry.kind)), Data: bytesOf(entry.data)}
		last, term = entry.index, entry.term
	}
	if stored.applied < base.index || stored.applied > last {
		return nil, fmt.Errorf("%d is applied, and the log has entries from %d to %d", s.applied,
			base.index+1, last)
	}
	if state.commit > last || state.term < term {
		return nil, fmt.Errorf("commit is %d in term %d, and the log ends with entry %d of term %d",
			state.commit, state.term, last, term)
	}
	if base.index > 0 {
		of := &pb.SnapshotMetadata{Index: new(uint64(base.index)), Term: new(uint64(base.term))}
		if err := s.ApplySnapshot(&pb.Snapshot{Metadata: of}); err != nil {
			return nil, err
		}
	}
	must(s.Append(entries))
	var err error
	s.appliedTerm, err = s.Term(s.applied)
	return s, err
}

func (s *storage) slice(from, until uint64) []*pb.Entry {
	entries, err := s.Entries(from, until, math.MaxUint64)
	must(err)
	return entries
}

func idsOf(nodes C.engine_nodes) []uint64 {
	ids := make([]uint64, int(nodes.count))
	for i, id := range unsafe.Slice(nodes.ids, int(nodes.count)) {
		ids[i] = uint64(id)
	}
	return ids
}

func (s *storage) InitialState() (*pb.HardState, *pb.ConfState, error) {
	return s.hardState, s.members, nil
}

// Made at the moment it is sent, and so with its receiver among the members: a node that does not find
// itself there drops it without a word, and would be sent it for ever.
func (s *storage) Snapshot() (*pb.Snapshot, error) {
	if s.applying {
		return nil, raft.ErrSnapshotTemporarilyUnavailable
	}
	return &pb.Snapshot{Metadata: &pb.SnapshotMetadata{Index: new(s.applied), Term: new(s.appliedTerm),
		ConfState: s.members}}, nil
}
