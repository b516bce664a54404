// CMake compiles this file, so Go must not:
//go:build ignore

/*
 * Starts the Go runtime, which is behind the engine.
 *
 * An archive of Go code starts its runtime by itself, before main: in every run of the program, in
 * all that only wants to print its version too, with threads that take a SIGTERM which main has not
 * yet blocked, and die of it. So the build renames the section that holds what is called before
 * main, and the calls are made here instead, by whoever wants an engine, with signals blocked.
 */
#include "engine.h"

#include <pthread.h>
#include <signal.h>
#include <sys/prctl.h>

typedef void start_call(int, char**, char**);

/* The renamed section, whose ends the linker names. */
extern start_call* const __start_engine_runtime[];
extern start_call* const __stop_engine_runtime[];

enum { signals_end = 65 };

/* By how much a sleep of the runtime's monitor may be longer, in ns. That thread sleeps for 20 us at
 * a time while anything happens, which woke it up nine times a write. What it looks for, goroutines
 * that run for too long, there is not. */
enum { monitor_slack = 10 * 1000 * 1000 };

/* The runtime looks for the environment behind the arguments, and for the kernel's values behind
 * that; where there are none it asks the kernel. There is one calling thread, but with a single
 * processor the runtime's monitor would take it away each time that thread is outside of Go for
 * 20 us, and be woken up for it: some fifteen times a write. While another one is idle it waits for
 * 10 ms. Without the preemption of long loops the runtime needs no SIGURG; there are none. A panic
 * that nobody catches ends in SIGABRT. */
static char* arguments[] = {"keyledger",         NULL, "GOMAXPROCS=2", "GODEBUG=asyncpreemptoff=1",
                            "GOTRACEBACK=crash", NULL, NULL,           NULL};

static void start(void) {
    /* What the runtime does about signals at its start is undone: C++ code that fails dies, or runs
     * the handler that it has, as without it. */
    struct sigaction before[signals_end], after;
    int known[signals_end];
    for (int signal = 1; signal < signals_end; ++signal)
        known[signal] = sigaction(signal, NULL, &before[signal]) == 0;

    /* Inherited by all threads of the runtime. timer_slack.go takes the slack from the others. */
    sigset_t all, mask;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &mask);
    const int slack = prctl(PR_GET_TIMERSLACK);
    prctl(PR_SET_TIMERSLACK, (unsigned long)monitor_slack);
    for (start_call* const* call = __start_engine_runtime; call != __stop_engine_runtime; ++call)
        (*call)(1, arguments, arguments + 2);
    prctl(PR_SET_TIMERSLACK, (unsigned long)slack);
    pthread_sigmask(SIG_SETMASK, &mask, NULL);

    for (int signal = 1; signal < signals_end; ++signal)
        if (known[signal] && sigaction(signal, NULL, &after) == 0 &&
            after.sa_handler != before[signal].sa_handler)
            (void)sigaction(signal, &before[signal], NULL);
}

/* For engine.go, which can't call what a pointer points to. */
void engine_call_body(engine_body body, void* context) {
    body(context);
}

void engine_start(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, start);
}
