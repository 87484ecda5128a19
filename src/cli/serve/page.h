// SPDX-License-Identifier: MIT
/*
 * page: the files of page/ as one, which is part of the program, and what a browser may do with it.
 */
#ifndef SERVE_PAGE_H
#define SERVE_PAGE_H

#include <stddef.h>

extern const unsigned char page_bytes[];
extern const size_t page_length;

/*
 * The Content-Security-Policy: this script and this style by their hashes, questions to this
 * server, and nothing else. `size` is at least PAGE_POLICY_MAX.
 */
#define PAGE_POLICY_MAX 512
void page_policy(char *policy, size_t size);

#endif
