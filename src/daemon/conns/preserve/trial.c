// SPDX-License-Identifier: MIT
#include "conns/trial.h"

#include "preserve/forward_rules.h"

int trial_check_rules(const struct conf *conf, unsigned vip)
{
    struct channels kernel;
    int result = channels_open(&kernel);

    if (result == 0)
        result = forward_rules_try(&kernel, (struct vip_ref){conf, vip});
    channels_close(&kernel);
    return result;
}
