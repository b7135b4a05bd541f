// A library for LD_PRELOAD. While the file $HANG_DIR.hang-KIND exists, calls of that kind on files
// below $HANG_DIR do not return. Kinds: sync and write; "pool" is a sync off the main thread.
#define _GNU_SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static void hang(int fd, const char *kind) {
  const char *dir = getenv("HANG_DIR");
  char flag[4096], link[64], path[4096] = "";
  snprintf(flag, sizeof flag, "%s.hang-%s", dir, kind);
  if (access(flag, F_OK) != 0) return;
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  if (readlink(link, path, sizeof path - 1) < 0 || strncmp(path, dir, strlen(dir)) != 0) return;
  while (access(flag, F_OK) == 0) usleep(20000);
}

static int sync_by(long call, int fd) {
  hang(fd, "sync");
  if (syscall(SYS_gettid) != getpid()) hang(fd, "pool");
  return syscall(call, fd);
}

int fsync(int fd) { return sync_by(SYS_fsync, fd); }
int fdatasync(int fd) { return sync_by(SYS_fdatasync, fd); }

ssize_t write(int fd, const void *bytes, size_t count) {
  hang(fd, "write");
  return syscall(SYS_write, fd, bytes, count);
}
