/*
 * For LD_PRELOAD: all clocks of the program show the seconds in the file $STEPPED_CLOCK (a native int64), and stand still otherwise.
 * Ceph's timers wait in pthread_cond_clockwait, so that function must notice each step of the clock too.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

constexpr long POLL_NS = 20'000'000;
constexpr long SECOND_NS = 1'000'000'000;

static int64_t seconds() {
  static const volatile int64_t *shared;
  // System calls, because the allocator replaces mmap, and reads the clock.
  if (!shared)
    shared = (void *)syscall(SYS_mmap, nullptr, sizeof *shared, PROT_READ, MAP_SHARED, open(getenv("STEPPED_CLOCK"), O_RDONLY), 0L);
  if (shared == MAP_FAILED) abort();
  return *shared;
}

int clock_gettime(clockid_t, struct timespec *now) {
  *now = (struct timespec){seconds(), 0};
  return 0;
}

time_t time(time_t *now) { return now ? *now = seconds() : seconds(); }

int pthread_cond_clockwait(pthread_cond_t *condition, pthread_mutex_t *mutex, clockid_t, const struct timespec *end) {
  static typeof(pthread_cond_clockwait) *wait;
  if (!wait) wait = dlsym(RTLD_NEXT, "pthread_cond_clockwait");
  struct timespec soon;
  syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &soon);
  soon.tv_sec += (soon.tv_nsec + POLL_NS) / SECOND_NS;
  soon.tv_nsec = (soon.tv_nsec + POLL_NS) % SECOND_NS;
  // Before the end, this is a spurious wakeup, which callers must expect.
  return wait(condition, mutex, CLOCK_MONOTONIC, &soon) && seconds() >= end->tv_sec + (end->tv_nsec > 0) ? ETIMEDOUT : 0;
}
