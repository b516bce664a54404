package main

// #include <stdlib.h>
import "C"

import "unsafe"

const keptBytes, blockAlignment = 64 << 10, 8

// C memory for what a ready or an output points to. Calls from Go to malloc and free are slow, so most readies
// use only one block, which is kept for the next.
type readyMemory struct {
	kept  unsafe.Pointer
	used  int
	extra []unsafe.Pointer
}

func (m *readyMemory) take(size int) unsafe.Pointer {
	if size == 0 {
		return nil
	}
	if size > keptBytes-m.used {
		block := C.malloc(C.size_t(size))
		m.extra = append(m.extra, block)
		return block
	}
	if m.kept == nil {
		m.kept = C.malloc(keptBytes)
	}
	block := unsafe.Add(m.kept, m.used)
	m.used += (size + blockAlignment - 1) / blockAlignment * blockAlignment
	return block
}

// For structs with pointers. Go's collector follows the old value of a pointer that is overwritten,
// and ends the process if leftover bytes look like a bad address in its heap.
func (m *readyMemory) takeZeroed(size int) unsafe.Pointer {
	block := m.take(size)
	clear(unsafe.Slice((*byte)(block), size))
	return block
}

func (m *readyMemory) reset() {
	for _, block := range m.extra {
		C.free(block)
	}
	m.extra, m.used = m.extra[:0], 0
}

func (m *readyMemory) free() {
	m.reset()
	C.free(m.kept)
	m.kept = nil
}
