// `power-cut MOUNT DEVICE WRITEBACK SEED` shuts down the file system on a loop device without a flush. Before that it
// writes back a part of what is dirty, as the kernel may at any time. loop-disk.ts explains WRITEBACK.
#define _GNU_SOURCE
#include <fcntl.h>
#include <ftw.h>
#include <linux/major.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

// XFS_IOC_GOINGDOWN and EXT4_IOC_SHUTDOWN are the same request, with the same flags.
#define SHUT_DOWN _IOR('X', 125, uint32_t)
enum { NO_LOG_FLUSH = 2, CACHESTAT = 451 };
enum { PAGE = 4096, STRETCH = 64 * PAGE, STRETCHES_MAX = 6 };
enum { AND_WAIT = SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER };

static const char *writeback;

static int is(const char *name) { return strcmp(writeback, name) == 0; }

// Kernels before 6.5 cannot tell, and then every stretch counts as dirty.
static int is_dirty(int fd, off_t start) {
  uint64_t range[2] = {start, STRETCH}, counts[5];
  return syscall(CACHESTAT, fd, range, counts, 0) != 0 || counts[1] > 0;
}

static void write_some_pages(int fd, off_t size) {
  for (off_t start = 0, left = STRETCHES_MAX; start < size && left > 0; start += STRETCH) {
    if (!is_dirty(fd, start) || rand() % 4 == 0) continue;
    left--;
    for (off_t at = start; at < start + STRETCH; at += PAGE) {
      if (rand() % 2) sync_file_range(fd, at, PAGE, SYNC_FILE_RANGE_WRITE);
    }
  }
  sync_file_range(fd, 0, 0, SYNC_FILE_RANGE_WAIT_BEFORE);
}

static int write_back(const char *path, const struct stat *file, int type, struct FTW *place) {
  int fd = S_ISREG(file->st_mode) && file->st_size > 0 ? open(path, O_RDONLY) : -1;
  if (fd < 0) return 0;
  if (is("pages")) write_some_pages(fd, file->st_size);
  if (is("files") && rand() % 2) sync_file_range(fd, 0, 0, AND_WAIT);
  if (is("last-pages")) sync_file_range(fd, (file->st_size - 1) / PAGE * PAGE, PAGE, AND_WAIT);
  return close(fd);
}

// The sync of any changed file commits the journal, and with it the names and sizes of the others.
static void commit_journal(int directory) {
  int fd = openat(directory, "journal-mark", O_WRONLY | O_CREAT | O_APPEND, 0600);
  if (write(fd, ".", 1) == 1) fsync(fd);
  close(fd);
}

int main(int argc, char **argv) {
  struct stat mounted, device;
  int directory = argc == 5 ? open(argv[1], O_RDONLY | O_DIRECTORY) : -1;
  if (directory < 0 || fstat(directory, &mounted) || stat(argv[2], &device)) return perror("power-cut"), 2;
  if (!S_ISBLK(device.st_mode) || major(device.st_rdev) != LOOP_MAJOR || mounted.st_dev != device.st_rdev) {
    return fprintf(stderr, "power-cut: %s is not on the loop device %s\n", argv[1], argv[2]), 2;
  }
  writeback = argv[3];
  srand(atoi(argv[4]));
  if (!is("nothing")) {
    nftw(argv[1], write_back, 16, FTW_MOUNT | FTW_PHYS);
    commit_journal(directory);
  }
  uint32_t flags = NO_LOG_FLUSH;
  return ioctl(directory, SHUT_DOWN, &flags) ? (perror("power-cut: shutdown"), 1) : 0;
}
