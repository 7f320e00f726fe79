// Injects faults into the calls of the C library with which the JDK uses the files below $FAULTY_DISK_ROOT.
// FaultyDisk.java loads it with LD_PRELOAD, and shares the directory $FAULTY_DISK_STATE with it:
//
//   control      a struct control
//   INODE.undo   for each write to a file since its last sync: a struct undo, then the bytes that it replaced
//   INODE.file   a hard link to that file, which follows it through renames and keeps its inode from being reused
#define _GNU_SOURCE
#undef _FORTIFY_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/uio.h>
#include <unistd.h>

// In the order of FaultyDisk.Call.
enum { OPEN = 1, READ = 2, WRITE = 4, ALLOCATE = 8, SYNC = 16, MODIFY = 32, FREE_SPACE = 64 };

struct control {
  _Atomic int64_t calls;
  _Atomic int64_t hits;
  _Atomic int32_t error;
  _Atomic int32_t delay_millis;
  char path_part[PATH_MAX];
};

struct undo {
  int64_t offset, length, previous_size;
};

struct file {
  struct stat status;
  char path[PATH_MAX];
};

static const off64_t CURRENT_POSITION = -1;
static const int POLL_MILLIS = 5;

static struct control *control;
static const char *root, *state;

// Makes a write and its undo record one step for a concurrent sync.
static pthread_mutex_t undo_lock = PTHREAD_MUTEX_INITIALIZER;

// The function of the C library that this library replaces.
#define REAL(name) ({ \
  static void *_Atomic found; \
  if (!found) found = dlsym(RTLD_NEXT, #name); \
  (__typeof__(&name)) found; \
})

static void require(bool condition, const char *what) {
  if (!condition) {
    fprintf(stderr, "faulty-disk: cannot %s: %m\n", what);
    abort();
  }
}

__attribute__((constructor)) static void attach(void) {
  char path[PATH_MAX];
  root = getenv("FAULTY_DISK_ROOT");
  state = getenv("FAULTY_DISK_STATE");
  require(root && state, "find its variables");
  snprintf(path, sizeof path, "%s/control", state);
  int fd = REAL(open)(path, O_RDWR);
  control = mmap(NULL, sizeof *control, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  require(control != MAP_FAILED, "map the control file");
  close(fd);
}

static bool is_on_disk(const char *path) {
  if (!control) return false;
  size_t length = strlen(root);
  return strncmp(path, root, length) == 0 && (path[length] == '/' || path[length] == 0);
}

// Describes an open file, and returns whether it is on the disk.
static bool find(int fd, struct file *file) {
  char name[32];
  if (fstat(fd, &file->status) != 0) return false;
  if (!S_ISREG(file->status.st_mode) && !S_ISDIR(file->status.st_mode)) return false;
  snprintf(name, sizeof name, "/proc/self/fd/%d", fd);
  ssize_t length = readlink(name, file->path, sizeof file->path - 1);
  if (length < 0) return false;
  file->path[length] = 0;
  return is_on_disk(file->path);
}

// Counts and delays a call that the fault affects. Sets errno if the call must fail.
static bool fails(int call, const char *path) {
  if (!is_on_disk(path) || !(control->calls & call) || !strstr(path, control->path_part)) return false;
  int error = control->error;
  control->hits++;
  for (int64_t waited = 0; (control->calls & call) && waited < control->delay_millis; waited += POLL_MILLIS) {
    usleep(POLL_MILLIS * 1000);
  }
  if (error) errno = error;
  return error != 0;
}

static char *state_path(char *path, const struct file *file, const char *suffix) {
  snprintf(path, PATH_MAX, "%s/%ju.%s", state, (uintmax_t) file->status.st_ino, suffix);
  return path;
}

static void save_undo(int fd, const struct file *file, off64_t offset, size_t length) {
  char name[32], path[PATH_MAX];
  snprintf(name, sizeof name, "/proc/self/fd/%d", fd);
  if (linkat(AT_FDCWD, name, AT_FDCWD, state_path(path, file, "file"), AT_SYMLINK_FOLLOW) != 0) {
    if (errno == ENOENT) return;  // the file was deleted
    require(errno == EEXIST, "link a file");
  }
  ssize_t size = sizeof(struct undo) + length;
  struct undo *undo = calloc(1, size);
  require(undo, "allocate an undo record");
  *undo = (struct undo) {offset, length, file->status.st_size};
  int in = REAL(open)(path, O_RDONLY | O_CLOEXEC);
  require(REAL(pread64)(in, undo + 1, length, offset) >= 0, "read the previous content");
  int out = REAL(open)(state_path(path, file, "undo"), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  require(REAL(write)(out, undo, size) == size, "write an undo record");
  close(in);
  close(out);
  free(undo);
}

static void discard_undo(const struct file *file) {
  char path[PATH_MAX];
  pthread_mutex_lock(&undo_lock);
  REAL(unlink)(state_path(path, file, "undo"));
  REAL(unlink)(state_path(path, file, "file"));
  pthread_mutex_unlock(&undo_lock);
}

// Reads

static bool read_fails(int fd) {
  struct file file;
  return control && (control->calls & READ) && find(fd, &file) && fails(READ, file.path);
}

ssize_t read(int fd, void *bytes, size_t length) {
  return read_fails(fd) ? -1 : REAL(read)(fd, bytes, length);
}

ssize_t pread64(int fd, void *bytes, size_t length, off64_t offset) {
  return read_fails(fd) ? -1 : REAL(pread64)(fd, bytes, length, offset);
}

ssize_t readv(int fd, const struct iovec *parts, int count) {
  return read_fails(fd) ? -1 : REAL(readv)(fd, parts, count);
}

// Writes

static ssize_t write_file(int fd, const struct file *file, const struct iovec *parts, int count, off64_t at) {
  int flags = fcntl(fd, F_GETFL);
  off64_t length = 0, offset = at == CURRENT_POSITION ? lseek64(fd, 0, SEEK_CUR) : at;
  if (flags & O_APPEND) offset = file->status.st_size;
  for (int i = 0; i < count; i++) length += parts[i].iov_len;
  bool grows = offset + length > file->status.st_size, syncs = flags & O_DSYNC;
  if (fails(WRITE | (grows ? ALLOCATE : 0) | (syncs ? SYNC : 0), file->path)) return -1;
  pthread_mutex_lock(&undo_lock);
  if (!syncs) save_undo(fd, file, offset, length);
  ssize_t written = at == CURRENT_POSITION ? REAL(writev)(fd, parts, count) : pwritev64(fd, parts, count, at);
  pthread_mutex_unlock(&undo_lock);
  return written;
}

ssize_t write(int fd, const void *bytes, size_t length) {
  struct file file;
  struct iovec part = {(void *) bytes, length};
  return find(fd, &file) ? write_file(fd, &file, &part, 1, CURRENT_POSITION) : REAL(write)(fd, bytes, length);
}

ssize_t pwrite64(int fd, const void *bytes, size_t length, off64_t offset) {
  struct file file;
  struct iovec part = {(void *) bytes, length};
  return find(fd, &file) ? write_file(fd, &file, &part, 1, offset) : REAL(pwrite64)(fd, bytes, length, offset);
}

ssize_t writev(int fd, const struct iovec *parts, int count) {
  struct file file;
  return find(fd, &file) ? write_file(fd, &file, parts, count, CURRENT_POSITION) : REAL(writev)(fd, parts, count);
}

// Syncs. A truncation counts as one, because undoing an earlier write would make the file longer again.

static bool sync_fails(int call, int fd) {
  struct file file;
  if (!find(fd, &file)) return false;
  if (fails(call, file.path)) return true;
  discard_undo(&file);
  return false;
}

int fsync(int fd) {
  return sync_fails(SYNC, fd) ? -1 : REAL(fsync)(fd);
}

int fdatasync(int fd) {
  return sync_fails(SYNC, fd) ? -1 : REAL(fdatasync)(fd);
}

int ftruncate64(int fd, off64_t length) {
  return sync_fails(MODIFY, fd) ? -1 : REAL(ftruncate64)(fd, length);
}

// Directories

int open64(const char *path, int flags, ...) {
  va_list arguments;
  va_start(arguments, flags);
  mode_t mode = (flags & O_CREAT) || (flags & O_TMPFILE) == O_TMPFILE ? va_arg(arguments, mode_t) : 0;
  va_end(arguments);
  if (fails(OPEN | ((flags & O_ACCMODE) == O_RDONLY ? 0 : MODIFY), path)) return -1;
  struct file file;
  int fd = REAL(open64)(path, flags, mode);
  if (fd >= 0 && (flags & O_TRUNC) && find(fd, &file)) discard_undo(&file);
  return fd;
}

int open(const char *path, int flags, ...) __attribute__((alias("open64")));

int mkdir(const char *path, mode_t mode) {
  bool is_new = access(path, F_OK) != 0;
  return is_new && fails(MODIFY | ALLOCATE, path) ? -1 : REAL(mkdir)(path, mode);
}

int rename(const char *from, const char *to) {
  return fails(MODIFY, to) ? -1 : REAL(rename)(from, to);
}

int unlink(const char *path) {
  return fails(MODIFY, path) ? -1 : REAL(unlink)(path);
}

int rmdir(const char *path) {
  return fails(MODIFY, path) ? -1 : REAL(rmdir)(path);
}

int remove(const char *path) {
  return fails(MODIFY, path) ? -1 : REAL(remove)(path);
}

int statvfs64(const char *path, struct statvfs64 *status) {
  int result = REAL(statvfs64)(path, status);
  if (result == 0 && fails(FREE_SPACE, path)) status->f_bfree = status->f_bavail = 0;
  return result;
}
