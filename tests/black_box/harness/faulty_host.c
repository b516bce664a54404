// What a host does to a server when its disk or its clock is bad. Loaded before the C library.
//
// TEST_HOST_FILE names a file that faulty_host.py writes while the server runs. It has six numbers
// (int64, as the machine has them) and a path:
//   how many milliseconds each sync takes longer; the errno with which it fails, or 0;
//   how many milliseconds the wall clock is ahead;
//   before which of its next changes to files the server is killed, or 0;
//   how many milliseconds each write takes longer, if its file's path begins with that path;
//   the time since boot, in nanoseconds, at which the server's boot clock stands still, or 0.
//
// TEST_HOST_TRACE names a file that gets a line for each sync and rename.

#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

struct Host {
    volatile int64_t sync_milliseconds, sync_error, clock_milliseconds, last_change;
    volatile int64_t write_milliseconds, stopped_uptime;
    char slow_directory[PATH_MAX];
};

static struct Host none;
static struct Host* host = &none;

// AddressSanitizer's allocator reads the clock before `begin`, and dlsym can't be called from
// there, since it frees memory.
static int kernel_clock(clockid_t clock, struct timespec* time) {
    return (int)syscall(SYS_clock_gettime, clock, time);
}
static int (*real_clock)(clockid_t, struct timespec*) = kernel_clock;

__attribute__((constructor)) static void begin(void) {
    real_clock = dlsym(RTLD_NEXT, "clock_gettime");
    const char* path = getenv("TEST_HOST_FILE");
    const int file = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    if (file < 0) return;
    void* mapped = mmap(NULL, sizeof(struct Host), PROT_READ, MAP_SHARED, file, 0);
    if (mapped != MAP_FAILED) host = mapped;
    close(file);
}

static struct timespec moved(struct timespec time, int64_t milliseconds) {
    const int64_t all = time.tv_nsec + milliseconds % 1000 * 1000000;
    time.tv_sec += milliseconds / 1000 + (all < 0 ? -1 : all / 1000000000);
    time.tv_nsec = (all + 1000000000) % 1000000000;
    return time;
}

static void before_change(void) {
    static atomic_long changes;
    if (host->last_change > 0 && ++changes >= host->last_change) kill(getpid(), SIGKILL);
}

static int64_t monotonic_microseconds(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

// Reads the setting again every 10 ms, so that healing the disk ends a delay that has begun.
static void delay(const volatile int64_t* milliseconds) {
    if (*milliseconds == 0) return;
    const int64_t began = monotonic_microseconds();
    for (int64_t left; (left = began + *milliseconds * 1000 - monotonic_microseconds()) > 0;)
        usleep(left < 10000 ? left : 10000);
}

static int is_data_file(int file) {
    struct stat found;
    return file > 2 && fstat(file, &found) == 0 && S_ISREG(found.st_mode);
}

static void delay_write(int file) {
    if (host->write_milliseconds == 0 || !is_data_file(file)) return;
    char link[32], path[PATH_MAX] = {0};
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    if (readlink(link, path, sizeof path - 1) < 0) return;
    if (strncmp(path, host->slow_directory, strlen(host->slow_directory)) == 0)
        delay(&host->write_milliseconds);
}

ssize_t write(int file, const void* bytes, size_t size) {
    static ssize_t (*real)(int, const void*, size_t);
    if (!real) real = dlsym(RTLD_NEXT, "write");
    if (host->last_change > 0 && is_data_file(file)) before_change();
    delay_write(file);
    return real(file, bytes, size);
}

ssize_t pwrite(int file, const void* bytes, size_t size, off_t offset) {
    static ssize_t (*real)(int, const void*, size_t, off_t);
    if (!real) real = dlsym(RTLD_NEXT, "pwrite");
    delay_write(file);
    return real(file, bytes, size, offset);
}

static void trace(const char* call, const char* path) {
    const char* name = getenv("TEST_HOST_TRACE");
    const int file = name ? open(name, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600) : -1;
    if (file < 0) return;
    char real[PATH_MAX];
    dprintf(file, "%s %s\n", call, realpath(path, real) ? real : path);
    close(file);
}

int rename(const char* from, const char* to) {
    int (*real)(const char*, const char*) = dlsym(RTLD_NEXT, "rename");
    before_change();
    const int failed = real(from, to);
    if (!failed) trace("rename", to);
    return failed;
}

int unlink(const char* path) {
    int (*real)(const char*) = dlsym(RTLD_NEXT, "unlink");
    before_change();
    return real(path);
}

// What is written is in the kernel by then; whether it is on the disk, nobody knows.
static int sync_with(int (*sync)(int), int file) {
    char link[32];
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    trace("sync", link);
    delay(&host->sync_milliseconds);
    if (host->sync_error == 0) return sync(file);
    errno = (int)host->sync_error;
    return -1;
}

int fsync(int file) {
    return sync_with(dlsym(RTLD_NEXT, "fsync"), file);
}

int fdatasync(int file) {
    return sync_with(dlsym(RTLD_NEXT, "fdatasync"), file);
}

// Without these flags it only starts the writing.
int sync_file_range(int file, off64_t offset, off64_t size, unsigned flags) {
    int (*real)(int, off64_t, off64_t, unsigned) = dlsym(RTLD_NEXT, "sync_file_range");
    if (flags & (SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WAIT_AFTER))
        delay(&host->sync_milliseconds);
    return real(file, offset, size, flags);
}

// The server's boot clock is CLOCK_MONOTONIC_RAW + CLOCK_BOOTTIME - CLOCK_MONOTONIC. Timers use
// the last one, which must go on.
static void stop_uptime(clockid_t clock, struct timespec* time) {
    static _Thread_local struct timespec monotonic;
    const int64_t stopped = host->stopped_uptime;
    if (clock == CLOCK_MONOTONIC) monotonic = *time;
    if (stopped == 0) return;
    if (clock == CLOCK_BOOTTIME) *time = monotonic;
    if (clock == CLOCK_MONOTONIC_RAW)
        *time = (struct timespec){.tv_sec = stopped / 1000000000, .tv_nsec = stopped % 1000000000};
}

int clock_gettime(clockid_t clock, struct timespec* time) {
    const int failed = real_clock(clock, time);
    if (!failed) stop_uptime(clock, time);
    if (!failed && clock == CLOCK_REALTIME) *time = moved(*time, host->clock_milliseconds);
    return failed;
}

int gettimeofday(struct timeval* time, void* zone) {
    (void)zone;
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    *time = (struct timeval){.tv_sec = now.tv_sec, .tv_usec = now.tv_nsec / 1000};
    return 0;
}

time_t time(time_t* into) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    if (into) *into = now.tv_sec;
    return now.tv_sec;
}

// A deadline by the wall clock is meant by the one that the server sees. Monotonic ones, which
// count from the machine's start, are far below a billion seconds.
//
// With TEST_HOST_PROLONGS_WAITS, setting that clock back prolongs the wait, as in the kernel. It
// isn't the default, because a signal that comes between two rounds of the loop is lost.
int pthread_cond_timedwait(pthread_cond_t* condition, pthread_mutex_t* mutex,
                           const struct timespec* deadline) {
    static int (*real)(pthread_cond_t*, pthread_mutex_t*, const struct timespec*);
    if (!real) real = dlvsym(RTLD_NEXT, "pthread_cond_timedwait", "GLIBC_2.3.2");
    if (!real) real = dlsym(RTLD_NEXT, "pthread_cond_timedwait");
    if (deadline->tv_sec <= 1000000000) return real(condition, mutex, deadline);
    for (;;) {
        const int64_t ahead = host->clock_milliseconds;
        const struct timespec by = moved(*deadline, -ahead);
        const int result = real(condition, mutex, &by);
        if (result != ETIMEDOUT || host->clock_milliseconds >= ahead) return result;
        if (!getenv("TEST_HOST_PROLONGS_WAITS")) return result;
    }
}

// The thread sanitizer looks up this version or the default one, depending on its release. It
// would pass over a function that isn't both.
#ifdef __x86_64__
__asm__(".symver pthread_cond_timedwait, pthread_cond_timedwait@@@GLIBC_2.3.2");
#endif
