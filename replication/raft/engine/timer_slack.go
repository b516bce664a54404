// Gives the runtime's workers punctual sleeps again.
//
// start.c starts the runtime with a large timer slack, which is meant for its monitor alone, but
// which every thread inherits from the one that creates it. A worker sleeps for a few microseconds
// while it looks for work, and the collector can't stop the world until it is awake. With that slack,
// each collection would hold up all commits twice, for up to 10 ms.
package main

import (
	"runtime"
	"sync"
	"syscall"
)

// The kernel's default, in nanoseconds.
const usualTimerSlack = 50_000

// More than the runtime ever needs at once, so that its monitor never has to create one.
const workerThreads = 4

func resetTimerSlack() {
	// If the kernel refuses this, it has also refused the large slack.
	_, _, _ = syscall.RawSyscall(syscall.SYS_PRCTL, syscall.PR_SET_TIMERSLACK, usualTimerSlack, 0)
}

// A thread can set only its own slack, so this occupies all workers at the same time.
func init() {
	resetTimerSlack()
	var occupied sync.WaitGroup
	occupied.Add(workerThreads)
	for range workerThreads {
		go func() {
			runtime.LockOSThread()
			defer runtime.UnlockOSThread()
			resetTimerSlack()
			occupied.Done()
			occupied.Wait()
		}()
	}
	occupied.Wait()
}
