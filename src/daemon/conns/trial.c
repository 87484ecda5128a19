// SPDX-License-Identifier: MIT
#include "conns/trial.h"

#include "table.h"

int trial_run(const struct conf *conf, unsigned vip)
{
    struct channels kernel;
    int result = channels_open(&kernel);

    if (result == 0)
        result = table_try(&kernel, (struct vip_ref){conf, vip});
    channels_close(&kernel);
    return result;
}
