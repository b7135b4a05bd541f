// `faulty-disk DIRECTORY CONTROL COMMAND...` runs a command whose system calls on the files below
// DIRECTORY can be delayed, held or failed. CONTROL is a file of integers that faulty-disk.ts writes.
// A seccomp filter hands the calls to a child process, so this also works for Go, which bypasses libc.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

enum { SYNC_DELAY_MS, HANG, READ_ERRORS, WRITE_ERRORS, SYNC_ERRORS, INJECTED, ERROR_NUMBER, SETTINGS };
enum { HANG_SYNC = 1, HANG_POOL, HANG_WRITE, HANG_ALL };
enum { HELD_MAX = 256, LOOK_MS = 5 };
enum { WAIT_KILLABLE = 1 << 5 }; // Since Linux 5.19: a signal does not restart a call that is held.

static volatile int *settings;
static int listener, member;
static struct { struct seccomp_notif call; long since_ms; } held[HELD_MAX];

static long now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static int is_sync(int nr) { return nr == SYS_fsync || nr == SYS_fdatasync; }
static int is_write(int nr) { return nr == SYS_write || nr == SYS_pwrite64; }

static int is_below(const struct seccomp_notif *call, const char *directory) {
  char link[64], path[4096] = "";
  size_t length = strlen(directory);
  snprintf(link, sizeof link, "/proc/%d/fd/%d", call->pid, (int)call->data.args[0]);
  if (readlink(link, path, sizeof path - 1) < 0 || strncmp(path, directory, length) != 0) return 0;
  return path[length] == '/' || path[length] == 0;
}

static int must_wait(const struct seccomp_notif *call, long since_ms) {
  int hang = settings[HANG], nr = call->data.nr;
  if (hang == HANG_ALL || (hang == HANG_WRITE && nr == SYS_write)) return 1;
  if (!is_sync(nr)) return 0;
  if (hang == HANG_SYNC || (hang == HANG_POOL && (int)call->pid != member)) return 1;
  return now_ms() < since_ms + settings[SYNC_DELAY_MS];
}

static void answer(const struct seccomp_notif *call, int error) {
  struct seccomp_notif_resp response = {.id = call->id, .error = -error};
  if (!error) response.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE;
  ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &response);
}

static void finish(const struct seccomp_notif *call) {
  int nr = call->data.nr;
  int errors = is_sync(nr) ? SYNC_ERRORS : is_write(nr) ? WRITE_ERRORS : READ_ERRORS;
  if (settings[errors] <= 0) return answer(call, 0);
  settings[errors]--;
  settings[INJECTED]++;
  answer(call, settings[ERROR_NUMBER]);
}

// The filter applies to this process too, so it must make none of the filtered calls.
static void supervise(const char *directory, int member_fd) {
  struct pollfd events[] = {{listener, POLLIN}, {member_fd, POLLIN}};
  for (int count = 0; poll(events, 2, count ? LOOK_MS : -1) < 0 || !events[1].revents;) {
    struct seccomp_notif call = {0};
    if (events[0].revents && ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call) == 0) {
      if (count == HELD_MAX || !is_below(&call, directory)) answer(&call, 0);
      else held[count].call = call, held[count++].since_ms = now_ms();
    }
    for (int i = count - 1; i >= 0; i--) {
      if (must_wait(&held[i].call, held[i].since_ms)) continue;
      finish(&held[i].call);
      held[i] = held[--count];
    }
  }
}

#define HAND_OVER(nr) \
  BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, nr, 0, 1), BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF)

int main(int argc, char **argv) {
  struct sock_filter rules[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
      HAND_OVER(SYS_fsync), HAND_OVER(SYS_fdatasync), HAND_OVER(SYS_write),
      HAND_OVER(SYS_pwrite64), HAND_OVER(SYS_pread64),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)};
  struct sock_fprog filter = {sizeof rules / sizeof *rules, rules};
  int control = argc > 3 ? open(argv[2], O_RDWR | O_CLOEXEC) : -1;
  settings = mmap(0, SETTINGS * sizeof(int), PROT_READ | PROT_WRITE, MAP_SHARED, control, 0);
  if (settings == MAP_FAILED) return perror("faulty-disk: the control file"), 2;
  member = getpid();
  int member_fd = syscall(SYS_pidfd_open, member, 0), flags = SECCOMP_FILTER_FLAG_NEW_LISTENER;
  if (member_fd < 0) return perror("faulty-disk: pidfd_open"), 2;
  prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  listener = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags | WAIT_KILLABLE, &filter);
  if (listener < 0) listener = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &filter);
  if (listener < 0) return perror("faulty-disk: seccomp"), 2;
  if (fork() == 0) {
    close(1), close(2);
    supervise(argv[1], member_fd);
    _exit(0);
  }
  execvp(argv[3], argv + 3);
  return perror(argv[3]), 127;
}
