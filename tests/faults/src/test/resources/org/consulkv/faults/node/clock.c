// Preloaded into an agent: shifts its wall clock, and changes the rate of its clocks and timeouts.
// FaultyClock writes the file that FAULTY_CLOCK names.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

#define SECOND 1000000000LL
#define NEXT(name) ({ static typeof(name) *next; next ? next : (next = dlsym(RTLD_NEXT, #name)); })

// Times are nanoseconds. Changes of the rate are only appended, so readers need no lock.
static const volatile struct {
  int64_t wall_offset, count;
  struct { int64_t since, added_percent; } changes[255];
} unchanged, *control = &unchanged;

__attribute__((constructor)) static void map_control(void) {
  const char *path = getenv("FAULTY_CLOCK");
  if (!path) return;
  int file = open(path, O_RDONLY);
  control = mmap(NULL, sizeof *control, PROT_READ, MAP_SHARED, file, 0);
  if (control == MAP_FAILED) abort();
  close(file);
}

static int64_t nanos(const struct timespec *time) { return time->tv_sec * SECOND + time->tv_nsec; }

static struct timespec timespec_of(int64_t time) { return (struct timespec){time / SECOND, time % SECOND}; }

static int64_t true_time(clockid_t clock) {
  struct timespec time;
  NEXT(clock_gettime)(clock, &time);
  return nanos(&time);
}

static int64_t faulty_time(clockid_t clock) {
  int64_t now = true_time(CLOCK_MONOTONIC), drift = 0;
  for (int i = 0; i < control->count && now > control->changes[i].since; i++) {
    drift += (now - control->changes[i].since) * control->changes[i].added_percent;
  }
  return drift / 100 + (clock == CLOCK_MONOTONIC ? now : true_time(clock) + control->wall_offset);
}

// Keeps zero and negative durations, which have special meanings.
static int64_t true_duration(int64_t duration) {
  int64_t percent = 100;
  for (int i = 0; i < control->count; i++) percent += control->changes[i].added_percent;
  return duration <= 0 || duration > INT64_MAX / 200 ? duration : (duration * 100 + percent - 1) / percent;
}

static int is_correct(void) { return !control->wall_offset && !control->count; }

int clock_gettime(clockid_t clock, struct timespec *time) {
  if (is_correct() || (clock != CLOCK_REALTIME && clock != CLOCK_MONOTONIC)) return NEXT(clock_gettime)(clock, time);
  *time = timespec_of(faulty_time(clock));
  return 0;
}

int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline) {
  // A condition does not reveal its clock, but only the wall clock is beyond 30 years.
  clockid_t clock = deadline->tv_sec > 1000000000 ? CLOCK_REALTIME : CLOCK_MONOTONIC;
  struct timespec end =
      is_correct() ? *deadline : timespec_of(true_time(clock) + true_duration(nanos(deadline) - faulty_time(clock)));
  return pthread_cond_clockwait(condition, mutex, clock, &end);
}

int epoll_wait(int poller, struct epoll_event *events, int limit, int millis) {
  int64_t scaled = true_duration(millis);
  return NEXT(epoll_wait)(poller, events, limit, scaled > INT_MAX ? INT_MAX : scaled);
}

#if __GLIBC_PREREQ(2, 35)
int epoll_pwait2(int poller, struct epoll_event *events, int limit, const struct timespec *wait, const sigset_t *mask) {
  struct timespec scaled = timespec_of(wait ? true_duration(nanos(wait)) : 0);
  return NEXT(epoll_pwait2)(poller, events, limit, wait ? &scaled : NULL, mask);
}
#endif

// Netty sets only relative times.
int timerfd_settime(int timer, int flags, const struct itimerspec *value, struct itimerspec *old) {
  struct itimerspec scaled = {value->it_interval, timespec_of(true_duration(nanos(&value->it_value)))};
  return NEXT(timerfd_settime)(timer, flags, flags ? value : &scaled, old);
}
