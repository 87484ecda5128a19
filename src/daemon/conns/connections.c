// SPDX-License-Identifier: MIT
#include "conns/connections.h"

#include "legacy.h"
#include "parking.h"

#include <errno.h>

int connections_clean_up(void)
{
    struct channels kernel;
    int result = channels_open(&kernel);

    if (result == 0) {
        legacy_remove(&kernel, NULL);
        result = parking_sweep(&kernel, true);
    }
    /* What a second sweep still finds could not be removed. */
    if (result == 0)
        result = parking_sweep(&kernel, false);
    channels_close(&kernel);
    return result > 0 ? -EPERM : result;
}
