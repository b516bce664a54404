// The Raft engine of engine.h, which is the contract: etcd's raft.RawNode, called from C++.
package main

/*
#include <stdlib.h>
#include <string.h>
#include "engine.h"
void engine_call_body(engine_body body, void* context);
*/
import "C"

import (
	cryptorand "crypto/rand"
	"fmt"
	"io"
	"log"
	"math/rand"
	"runtime/cgo"
	"unsafe"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
	"google.golang.org/protobuf/proto"
)

// Limits the bytes that a node is sent before it acknowledges any, to half of what its link queues.
const fullMessagesInFlightMax = 32

// With the default timeout, an election can then take eight seconds, which is two syncs of four.
const electionDoublingsMax = 4

type engine struct {
	node          *raft.RawNode
	id            uint64
	entryBytesMax uint64
	storage       *storage
	pending       pending
	ready         *ready           // under way: taken, and not yet advanced
	memory        readyMemory      // what the last ready or output points to
	timeoutNow    *pb.Message      // from the leader; waits until all that is committed is applied
	snapshot      *pb.Message      // from the leader; waits until the ready under way is advanced
	lastLedTerm   uint64           // the newest term whose leader this node knew
	standsBack    uint32           // leaves elections to others for so many ticks without a leader
	leaderless    uint32           // ticks since a leader was heard, or was this node
	now           raft.BasicStatus // as the last call left it; asking the library allocates
	status        *C.engine_status // the caller's, for it to look at
	led           leadership
	ownAnswer     ownAnswer
	failure       string
}

// The last term that this node led. The library doesn't tell where it puts a proposal.
type leadership struct {
	term        uint64
	lastIndex   uint64 // of the log, stored or not
	changeIndex uint64 // of the last change of members that was proposed, or else of the first entry
}

// Runs a call for an engine, and shows what is so then. A panic of the library breaks the engine for
// good.
func call(handle C.uint64_t, body func(*engine) C.int32_t) (answer C.int32_t) {
	e := cgo.Handle(handle).Value().(*engine)
	if e.failure != "" {
		return C.engine_broken
	}
	defer func() {
		if cause := recover(); cause != nil {
			e.failure = fmt.Sprint(cause)
			*e.status = C.engine_status{}
			answer = C.engine_broken
		}
	}()
	answer = body(e)
	e.settle()
	e.show()
	return answer
}

// Delivers all that is due to the library, and collects what follows from it.
func (e *engine) settle() {
	for {
		e.release()
		e.look()
		if e.timeoutNow != nil {
			e.standIfApplied()
		}
		if e.onlyVoter() == e.id {
			e.answerItself()
		}
		if !e.node.HasReady() {
			return
		}
		e.collect(e.node.Ready())
	}
}

func (e *engine) look() {
	e.now = e.node.BasicStatus()
	if e.now.Lead != raft.None {
		e.lastLedTerm = e.now.GetTerm()
	}
	if e.leads() && e.led.term != e.now.GetTerm() {
		// A new leader matches the log that it was elected with, and has appended an empty entry.
		first := e.node.Status().Progress[e.id].Match + 1
		e.led = leadership{term: e.now.GetTerm(), lastIndex: first, changeIndex: first}
	}
}

func (e *engine) leads() bool {
	return e.now.RaftState == raft.StateLeader
}

func (e *engine) show() {
	*e.status = C.engine_status{term: C.uint64_t(e.now.GetTerm()), leader: C.uint64_t(e.now.Lead),
		commit: C.uint64_t(e.now.GetCommit()), applied: C.uint64_t(e.storage.applied),
		transferring_to: C.uint64_t(e.now.LeadTransferee), role: C.uint32_t(e.now.RaftState)}
	e.status.applied_own_term = flag(e.storage.appliedTerm == e.now.GetTerm())
	e.status.has_ready = flag(e.ready == nil && e.hasReady())
	e.status.has_output = flag(len(e.pending.messages) > 0 || len(e.pending.reads) > 0)
}

func flag(is bool) C.int32_t {
	if is {
		return 1
	}
	return 0
}

// The caller's memory, which is valid only during the call.
func viewOf(from C.engine_bytes) []byte {
	return unsafe.Slice((*byte)(from.data), int(from.size))
}

func bytesOf(from C.engine_bytes) []byte {
	return append([]byte{}, viewOf(from)...)
}

func tell(text string, to *C.char, size C.size_t) {
	if size == 0 {
		return
	}
	room := unsafe.Slice((*byte)(unsafe.Pointer(to)), int(size))
	room[copy(room[:size-1], text)] = 0
}

//export engine_run
func engine_run(body C.engine_body, context unsafe.Pointer) {
	ended := make(chan struct{})
	go func() {
		C.engine_call_body(body, context)
		close(ended)
	}()
	<-ended
}

// The library draws its timeouts from crypto/rand.Reader, under a lock of its own. Only tests replace
// that reader, and no secret is made in Go.
//
//export engine_seed
func engine_seed(seed C.uint64_t) {
	cryptorand.Reader = rand.New(rand.NewSource(int64(seed)))
}

//export engine_create
func engine_create(config C.engine_config, stored C.engine_stored, status *C.engine_status,
	made *C.uint64_t, why *C.char, whySize C.size_t) (answer C.int32_t) {
	defer func() {
		if cause := recover(); cause != nil {
			tell(fmt.Sprint(cause), why, whySize)
			answer = C.engine_refused
		}
	}()
	applied := uint64(stored.applied)
	storage, err := newStorage(stored)
	if err != nil {
		tell(err.Error(), why, whySize)
		return C.engine_refused
	}
	node, err := raft.NewRawNode(&raft.Config{
		ID:                        uint64(config.node),
		ElectionTick:              int(config.election_ticks),
		HeartbeatTick:             int(config.heartbeat_ticks),
		Storage:                   storage,
		Applied:                   applied,
		MaxSizePerMsg:             uint64(config.message_entries_bytes_max),
		MaxInflightMsgs:           int(config.messages_in_flight_max),
		MaxInflightBytes:          fullMessagesInFlightMax * uint64(config.message_entries_bytes_max),
		MaxUncommittedEntriesSize: uint64(config.uncommitted_bytes_max),
		AsyncStorageWrites:        true,
		CheckQuorum:               true,
		PreVote:                   true,
		ReadOnlyOption:            raft.ReadOnlySafe,
		DisableProposalForwarding: true,
		// With 0 the library would panic, instead of applying one entry at a time.
		MaxCommittedSizePerReady: max(uint64(config.message_entries_bytes_max), 1),
		// What it would say is not heard; what it panics with is.
		Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	})
	if err != nil {
		tell(err.Error(), why, whySize)
		return C.engine_refused
	}
	e := &engine{node: node, id: uint64(config.node), entryBytesMax: uint64(config.entry_bytes_max),
		storage: storage, lastLedTerm: storage.hardState.GetTerm(), status: status}
	e.settle()
	e.show()
	*made = C.uint64_t(cgo.NewHandle(e))
	return C.engine_done
}

//export engine_destroy
func engine_destroy(handle C.uint64_t) {
	cgo.Handle(handle).Value().(*engine).memory.free()
	cgo.Handle(handle).Delete()
}

//export engine_failure
func engine_failure(handle C.uint64_t, why *C.char, size C.size_t) {
	tell(cgo.Handle(handle).Value().(*engine).failure, why, size)
}

//export engine_tick
func engine_tick(handle C.uint64_t) C.int32_t {
	return call(handle, func(e *engine) C.int32_t {
		e.leaderless++
		if e.leads() {
			e.leaderless = 0
		}
		if e.leaderless%e.electionSlowdown() != 0 {
			return C.engine_done
		}
		if e.leaderless > 0 && e.leaderless <= e.standsBack {
			e.node.TickQuiesced() // counts the time; the next tick acts on it
		} else {
			e.node.Tick()
		}
		return C.engine_done
	})
}

// By how much the election timer is slowed down. Each term without a leader is an election that has
// failed, but for the newest. So the first election, and the wait for the second, have the usual pace.
func (e *engine) electionSlowdown() uint32 {
	elections := max(e.now.GetTerm()-e.lastLedTerm, 1)
	return 1 << min(elections-1, electionDoublingsMax)
}

//export engine_stand_back
func engine_stand_back(handle C.uint64_t, ticks C.uint32_t) C.int32_t {
	return call(handle, func(e *engine) C.int32_t {
		e.standsBack = uint32(ticks)
		return C.engine_done
	})
}

//export engine_campaign
func engine_campaign(handle C.uint64_t) C.int32_t {
	return call(handle, func(e *engine) C.int32_t {
		_ = e.node.Campaign()
		return C.engine_done
	})
}

//export engine_step
func engine_step(handle C.uint64_t, bytes C.engine_bytes) C.int32_t {
	return call(handle, func(e *engine) C.int32_t {
		var message pb.Message
		if proto.Unmarshal(viewOf(bytes), &message) != nil || !e.takes(&message) {
			return C.engine_refused
		}
		if isFromLeader(&message) && message.GetTerm() >= e.now.GetTerm() {
			e.leaderless = 0
		}
		if message.GetType() == pb.MsgTimeoutNow {
			if e.standsBack > 0 {
				return C.engine_done // the leader leads on
			}
			e.timeoutNow = &message
			return C.engine_done
		}
		// The library takes a snapshot's members at once. A change in the ready under way is older,
		// and would be applied on top of them.
		if message.GetType() == pb.MsgSnap && e.appliesChange() {
			e.snapshot = &message
			return C.engine_done
		}
		if message.GetType() == pb.MsgReadIndex && e.leadsAnotherOnlyVoter() {
			return C.engine_done
		}
		// What is left to say no to comes from a node that is no member, and changes nothing.
		_ = e.node.Step(&message)
		return C.engine_done
	})
}

func isFromLeader(message *pb.Message) bool {
	kind := message.GetType()
	return kind == pb.MsgApp || kind == pb.MsgHeartbeat || kind == pb.MsgSnap
}

// The library drops a MsgTimeoutNow while it has committed changes of members to apply. A leader sends
// the message right behind the commit of its last entries, such as its own removal, so it waits here
// until they are applied.
func (e *engine) standIfApplied() {
	if e.now.GetCommit() == e.now.Applied {
		_ = e.node.Step(e.timeoutNow)
		e.timeoutNow = nil
		e.look()
	}
}

// The library trusts its messages; one that it would take wrongly, or panic at, is kept from it. A
// proposal is never passed on: who proposes knows the next seq only while it leads.
func (e *engine) takes(message *pb.Message) bool {
	kind, from := message.GetType(), message.GetFrom()
	if message.GetTo() != e.id || from == raft.None || raft.IsLocalMsgTarget(from) ||
		kind < 0 || kind > pb.MsgPreVoteResp || raft.IsLocalMsg(kind) || kind == pb.MsgProp {
		return false
	}
	// A former leader passes a read on in the name of the node that asked, which may lead by now.
	if from == e.id && kind != pb.MsgReadIndex {
		return false
	}
	if kind == pb.MsgReadIndex || kind == pb.MsgReadIndexResp {
		return len(message.Entries) == 1 // the read's context
	}
	// The library takes the number of a read from there.
	if size := len(message.Context); kind == pb.MsgHeartbeatResp && size > 0 && size < 8 {
		return false
	}
	for i, entry := range message.Entries {
		if entry.GetIndex() != message.GetIndex()+1+uint64(i) {
			return false
		}
	}
	return true
}

//export engine_propose
func engine_propose(handle C.uint64_t, data C.engine_bytes) C.int32_t {
	return call(handle, func(e *engine) C.int32_t {
		if data.size == 0 || uint64(data.size) > e.entryBytesMax {
			return C.engine_refused
		}
		if !e.leads() {
			return C.engine_not_leader
		}
		if e.node.Propose(viewOf(data)) != nil { // the library copies it
			return C.engine_busy
		}
		e.led.lastIndex++
		return C.engine_done
	})
}

//export engine_propose_change
func engine_propose_change(handle C.uint64_t, kind C.uint32_t, node C.uint64_t) C.int32_t {
	return call(handle, func(e *engine) C.int32_t {
		if !e.leads() {
			return C.engine_not_leader
		}
		// Where the library finds a change under way it commits an empty entry in silence.
		if e.led.changeIndex > e.now.Applied {
			return C.engine_busy
		}
		types := map[C.uint32_t]pb.ConfChangeType{C.engine_add_voter: pb.ConfChangeAddNode,
			C.engine_remove: pb.ConfChangeRemoveNode, C.engine_add_learner: pb.ConfChangeAddLearnerNode}
		change, known := types[kind]
		if !known || !e.mayChange(change, uint64(node)) {
			return C.engine_refused
		}
		// The id is unused, but part of the stored form.
		proposal := &pb.ConfChange{Id: new(uint64(0)), Type: &change, NodeId: new(uint64(node))}
		if e.node.ProposeConfChange(proposal) != nil {
			return C.engine_busy
		}
		e.led.lastIndex++
		e.led.changeIndex = e.led.lastIndex
		return C.engine_done
	})
}

// Whether the change keeps a voter, room, and voters that are voters.
func (e *engine) mayChange(change pb.ConfChangeType, node uint64) bool {
	members, voters := 0, 0
	isMember, isVoter := false, false
	e.node.WithProgress(func(id uint64, kind raft.ProgressType, _ tracker.Progress) {
		members++
		if kind == raft.ProgressTypePeer {
			voters++
			isVoter = isVoter || id == node
		}
		isMember = isMember || id == node
	})
	switch change {
	case pb.ConfChangeAddNode:
		return node != raft.None && !isVoter && (isMember || members < C.ENGINE_MEMBERS_MAX)
	case pb.ConfChangeAddLearnerNode:
		return node != raft.None && !isMember && members < C.ENGINE_MEMBERS_MAX
	default:
		return isMember && !(isVoter && voters == 1)
	}
}

//export engine_read_index
func engine_read_index(handle C.uint64_t, context C.engine_bytes) C.int32_t {
	return call(handle, func(e *engine) C.int32_t {
		if context.size == 0 || context.size > C.ENGINE_READ_CONTEXT_BYTES_MAX {
			return C.engine_refused
		}
		if e.now.Lead == raft.None || e.leadsAnotherOnlyVoter() {
			return C.engine_no_leader
		}
		e.node.ReadIndex(bytesOf(context))
		return C.engine_done
	})
}

//export engine_transfer
func engine_transfer(handle C.uint64_t, to C.uint64_t) C.int32_t {
	return call(handle, func(e *engine) C.int32_t {
		if !e.leads() {
			return C.engine_not_leader
		}
		answer := C.int32_t(C.engine_refused)
		e.node.WithProgress(func(id uint64, kind raft.ProgressType, _ tracker.Progress) {
			if id == uint64(to) && id != e.id && kind == raft.ProgressTypePeer {
				answer = C.engine_done
			}
		})
		if answer == C.engine_done {
			e.node.TransferLeader(uint64(to))
		}
		return answer
	})
}

//export engine_report_unreachable
func engine_report_unreachable(handle C.uint64_t, node C.uint64_t) C.int32_t {
	return call(handle, func(e *engine) C.int32_t {
		e.node.ReportUnreachable(uint64(node))
		return C.engine_done
	})
}

//export engine_report_snapshot
func engine_report_snapshot(handle C.uint64_t, node C.uint64_t, arrived C.int32_t) C.int32_t {
	return call(handle, func(e *engine) C.int32_t {
		outcome := raft.SnapshotFailure
		if arrived != 0 {
			outcome = raft.SnapshotFinish
		}
		e.node.ReportSnapshot(uint64(node), outcome)
		return C.engine_done
	})
}

//export engine_get_members
func engine_get_members(handle C.uint64_t, out *C.engine_member, count *C.size_t) C.int32_t {
	return call(handle, func(e *engine) C.int32_t {
		members := unsafe.Slice(out, C.ENGINE_MEMBERS_MAX)
		*count = 0
		e.node.WithProgress(func(id uint64, kind raft.ProgressType, progress tracker.Progress) {
			member := C.engine_member{node: C.uint64_t(id), match: C.uint64_t(progress.Match),
				state: C.uint32_t(progress.State)}
			if kind == raft.ProgressTypeLearner {
				member.is_learner = 1
			}
			if progress.RecentActive || id == e.id {
				member.recently_active = 1
			}
			members[*count] = member
			*count++
		})
		return C.engine_done
	})
}

func main() {}
