// SPDX-License-Identifier: MIT
#include "findings/denial.h"

#include "findings/remedy.h"
#include "ipc/checker.h"

#include <sys/stat.h>

struct advice_text doctor_describe_barrier(const struct doctor_barrier *barrier)
{
    switch (barrier->kind) {
    case BARRIER_SETTING:
        return advice_format("%s= of vipgossipd.service hides it", barrier->name);
    case BARRIER_DIRECTORY:
        return advice_format("%s is not accessible to user %s", barrier->name, barrier->user);
    case BARRIER_MODE:
        return advice_format("permission denied for user %s", barrier->user);
    case BARRIER_NOEXEC:
        break;
    }
    return advice_format("its file system is mounted with noexec");
}

void doctor_say_denied(const struct doctor *doctor, const char *subject, const char *path,
                       struct doctor_line *line)
{
    struct stat status;

    doctor_say(line, DOCTOR_FAIL, "%s: " IPC_DETAIL_DENIED "%s", subject, path);
    if (doctor->status->container)
        doctor_remedy(
            line,
            "Recreate the container with '--group-add GID', where GID is the group of the socket");
    else if (stat(path, &status) == 0 && doctor_group_grants_access(&status))
        doctor_remedy(line, "To add the daemon's user to the socket's group, %s",
                      doctor_advise_restart(doctor).text);
    else
        doctor_remedy(line,
                      "Run 'chgrp " DOCTOR_UNIT_USER
                      " %s && chmod 660 %s', and configure the socket's server to keep it so",
                      path, path);
}
