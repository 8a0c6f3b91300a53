/* For LD_PRELOAD in the benchmark's own server: reading a page that the system has not cached takes a millisecond longer. */
#define _GNU_SOURCE
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

ssize_t pread(int file, void *into, size_t size, off_t at) {
  struct iovec part = {into, size};
  if (preadv2(file, &part, 1, at, RWF_NOWAIT) == (ssize_t)size) return size;
  usleep(1000);
  return syscall(SYS_pread64, file, into, size, at);
}

ssize_t pread64(int file, void *into, size_t size, off64_t at) { return pread(file, into, size, at); }
