package main

// #include "engine.h"
import "C"

import (
	"unsafe"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

//export engine_take_output
func engine_take_output(handle C.uint64_t, out *C.engine_output) C.int32_t {
	return call(handle, func(e *engine) C.int32_t {
		p := &e.pending
		e.memory.reset()
		*out = C.engine_output{messages: e.messages(p.messages), messages_count: C.size_t(len(p.messages)),
			reads: e.reads(p.reads), reads_count: C.size_t(len(p.reads))}
		p.messages, p.reads = nil, nil
		return C.engine_done
	})
}

func (e *engine) encoded(message *pb.Message) C.engine_bytes {
	size := proto.Size(message)
	block := (*C.uint8_t)(e.memory.take(size))
	room := unsafe.Slice((*byte)(block), size)
	bytes, err := proto.MarshalOptions{UseCachedSize: true}.MarshalAppend(room[:0], message)
	must(err)
	copy(room, bytes) // costs nothing if they were written in place
	return C.engine_bytes{data: block, size: C.size_t(size)}
}

func (e *engine) messages(from []*pb.Message) *C.engine_message {
	block := (*C.engine_message)(e.memory.takeZeroed(len(from) * C.sizeof_engine_message))
	to := unsafe.Slice(block, len(from))
	for i := range from {
		to[i] = C.engine_message{to: C.uint64_t(from[i].GetTo()),
			snapshot_index: C.uint64_t(from[i].Snapshot.GetMetadata().GetIndex()),
			bytes:          e.encoded(from[i])}
	}
	return block
}

func (e *engine) reads(from []raft.ReadState) *C.engine_read {
	block := (*C.engine_read)(e.memory.takeZeroed(len(from) * C.sizeof_engine_read))
	to := unsafe.Slice(block, len(from))
	for i := range from {
		to[i] = C.engine_read{context: e.bytes(from[i].RequestCtx),
			index: C.uint64_t(from[i].Index)}
	}
	return block
}
