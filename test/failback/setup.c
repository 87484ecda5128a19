// SPDX-License-Identifier: MIT
#include "setup.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/mman.h>

#include <cmocka.h>

const char *setup_node_name(uint8_t node)
{
    static const char *const names[SETUP_NODES_MAX] = {"a", "b", "c"};
    return names[node];
}

const char *setup_spelling_name(enum spelling spelling)
{
    static const char *const names[SPELLING_COUNT] = {"false", "never", "stays"};
    return names[spelling];
}

static void write_vip(const struct setup *setup, uint8_t vip, const char *setting, FILE *out)
{
    (void)fprintf(out, "vip vip%u { address = 192.168.4.%u %s %s %s }\n", vip, 100U + vip,
                  setup->is_quorum ? "mode = quorum" : "", setup->is_group ? "group = g" : "",
                  (setup->unspelt & BIT(vip)) == 0 ? setting : "");
}

static void write_file(const struct setup *setup, uint8_t self, enum spelling spelling, FILE *out)
{
    /* `preempt` must match on all nodes. */
    const bool is_spelt = self == 0 || !setup->only_preferred || spelling == SPELLING_OFF;
    static const char *const settings[SPELLING_COUNT] = {
        [SPELLING_OFF] = "preempt = false",
        [SPELLING_NEVER] = "preempt_delay = never",
        [SPELLING_STAYS] = "",
    };
    const bool has_hook = is_spelt && spelling == SPELLING_STAYS && !setup->has_role_check;

    (void)fprintf(out, "cluster = failback\n%s%s%s", has_hook ? "hook = \"/bin/true\"\n" : "",
                  setup->has_pause_tolerance ? "pause_tolerance = 2s\n" : "",
                  setup->has_startup_delay ? "startup_delay = 2s\n" : "");
    for (uint8_t node = 0; node < setup->node_count; node++) {
        (void)fprintf(out, "node %s { address = 192.168.4.%u priority = %u }\n",
                      setup_node_name(node), 1U + node, 200U - 50U * node);
    }
    for (uint8_t vip = 0; vip < (setup->is_group ? 2 : 1); vip++) {
        write_vip(setup, vip, is_spelt ? settings[spelling] : "", out);
    }
    if (setup->has_role_check || (setup->weighted & BIT(self)) != 0) {
        (void)fprintf(out, "check extra { tcp = \"127.0.0.1:81\" rise = 1 fall = 1 %s }\n",
                      setup->has_role_check ? "role = yes vip = vip0" : "weight = -120");
    }
    (void)fprintf(out, "check service { tcp = \"127.0.0.1:80\" }\n");
}

void setup_read(const struct setup *setup, uint8_t node, enum spelling spelling, struct conf *ret)
{
    FILE *file = fdopen(memfd_create("vipgossip.conf", MFD_CLOEXEC), "w");
    struct conf_error error;
    char path[32];

    assert_non_null(file);
    write_file(setup, node, spelling, file);
    assert_int_equal(fflush(file), 0);
    (void)snprintf(path, sizeof path, "/proc/self/fd/%d", fileno(file));
    if (conf_read_file(path, setup_node_name(node), ret, &error) != 0) {
        fail_msg("%s", error.text);
    }
    assert_int_equal(fclose(file), 0);
}
