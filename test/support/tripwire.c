// A library for LD_PRELOAD. It stops its process just before a chosen sync, rename or removal, and can leave out the
// syncs of some paths. TRIPWIRE names the control file that tripwire.ts writes.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

enum { TEXT = 256, PAGE = 4096 };

static struct {
  int steps_left, counts_page_crossings, skipped_count;
  char counted[TEXT], skipped[TEXT], tripped[TEXT];
} *control;

__attribute__((constructor)) static void open_control(void) {
  int fd = open(getenv("TRIPWIRE"), O_RDWR);
  control = mmap(0, sizeof *control, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  if (control == MAP_FAILED) perror("tripwire: the control file"), _exit(2);
  close(fd);
}

static int matches(const char *pattern, const char *path) { return fnmatch(pattern, path, FNM_EXTMATCH) == 0; }

// Whether the file has grown from the middle of one page into another since the last call.
static int has_crossed_page(const char *path) {
  static struct stat before;
  struct stat now;
  if (stat(path, &now)) return 0;
  int has = now.st_ino == before.st_ino && before.st_size % PAGE && before.st_size / PAGE < (now.st_size - 1) / PAGE;
  before = now;
  return has;
}

static void step(const char *call, const char *path) {
  if (control->steps_left <= 0 || !matches(control->counted, path)) return;
  if (control->counts_page_crossings && !has_crossed_page(path)) return;
  if (__atomic_sub_fetch(&control->steps_left, 1, __ATOMIC_SEQ_CST) != 0) return;
  snprintf(control->tripped, TEXT, "%s %s", call, path);
  kill(getpid(), SIGSTOP);
  for (;;) pause();
}

static int sync_or_skip(const char *call, int fd) {
  char link[32], path[4096] = "";
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  if (readlink(link, path, sizeof path - 1) > 0) step(call, path);
  if (matches(control->skipped, path)) return control->skipped_count++, 0;
  return ((int (*)(int))dlsym(RTLD_NEXT, call))(fd);
}

static int change(const char *call, const char *path, const char *second) {
  step(call, second ? second : path);
  return ((int (*)(const char *, const char *))dlsym(RTLD_NEXT, call))(path, second);
}

int fsync(int fd) { return sync_or_skip("fsync", fd); }
int fdatasync(int fd) { return sync_or_skip("fdatasync", fd); }
int rename(const char *from, const char *to) { return change("rename", from, to); }
int unlink(const char *path) { return change("unlink", path, NULL); }
int rmdir(const char *path) { return change("rmdir", path, NULL); }
