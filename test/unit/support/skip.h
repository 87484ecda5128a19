// SPDX-License-Identifier: MIT
#ifndef TEST_SKIP_H
#define TEST_SKIP_H

/* Skips the running cmocka test. test/tally.py finds the reason in the output. */
#define SKIP_BECAUSE(reason)                      \
    do {                                          \
        print_message("skipped: %s\n", (reason)); \
        skip();                                   \
    } while (0)

#endif
