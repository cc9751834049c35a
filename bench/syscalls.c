/*
 * Preloaded into a broker by cost.sh. Counts the calls that /proc does not, and can simulate a slow disk.
 *
 *   COST_COUNTS          a directory; each process keeps two 8-byte counters in a file named after its id: syncs, and socket sends
 *   COST_SYNC_DELAY_MS   added to every sync
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <limits.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { SYNCS, SENDS, COUNTERS };

static _Atomic int64_t unreported[COUNTERS];
static _Atomic int64_t *counts = unreported;
static useconds_t sync_delay_us;

__attribute__((constructor)) static void start(void) {
  const char *directory = getenv("COST_COUNTS");
  const char *delay = getenv("COST_SYNC_DELAY_MS");
  sync_delay_us = delay == NULL ? 0 : (useconds_t) atoi(delay) * 1000;
  if (directory == NULL) return;
  char path[PATH_MAX];
  snprintf(path, sizeof path, "%s/%d", directory, getpid());
  int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
  if (fd < 0) return;
  if (ftruncate(fd, sizeof unreported) == 0) {
    void *shared = mmap(NULL, sizeof unreported, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    if (shared != MAP_FAILED) counts = shared;
  }
  close(fd);
}

static int counted_sync(long call, int fd) {
  counts[SYNCS]++;
  if (sync_delay_us > 0) usleep(sync_delay_us);
  return (int) syscall(call, fd);
}

int fsync(int fd) { return counted_sync(SYS_fsync, fd); }

int fdatasync(int fd) { return counted_sync(SYS_fdatasync, fd); }

ssize_t send(int fd, const void *bytes, size_t length, int flags) {
  counts[SENDS]++;
  return syscall(SYS_sendto, fd, bytes, length, flags, NULL, 0);
}

ssize_t sendmsg(int fd, const struct msghdr *message, int flags) {
  counts[SENDS]++;
  return syscall(SYS_sendmsg, fd, message, flags);
}
