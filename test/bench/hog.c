// SPDX-License-Identifier: MIT
/*
 * vg-hog MIB MIB_PER_SECOND: uses more and more memory, and prints each new size in MiB. At the
 * given size it waits for a signal.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#define MIB      ((size_t)1024 * 1024)
#define US_PER_S 1000000

int main(int argc, char **argv)
{
    const long size = argc == 3 ? strtol(argv[1], nullptr, 10) : 0;
    const long rate = argc == 3 ? strtol(argv[2], nullptr, 10) : 0;

    if (size <= 0 || rate <= 0) {
        (void)fputs("usage: vg-hog MIB MIB_PER_SECOND\n", stderr);
        return 2;
    }
    for (long used = 1; used <= size; used++) {
        void *block =
            mmap(nullptr, MIB, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

        if (block == MAP_FAILED) {
            perror("vg-hog");
            return 1;
        }
        memset(block, 1, MIB);
        (void)dprintf(STDOUT_FILENO, "%ld\n", used);
        (void)usleep((useconds_t)(US_PER_S / rate));
    }
    (void)pause();
    return 0;
}
