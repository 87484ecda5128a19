// SPDX-License-Identifier: MIT
/*
 * confine: sandboxes the engine after it has opened everything, and before it reads from the
 * network.
 */
#ifndef ENGINE_CONFINE_H
#define ENGINE_CONFINE_H

/* Also closes the file system. Missing kernel support is logged and tolerated, since the engine has
 * no capabilities anyway. Returns 0 or -errno. */
int confine_engine(void);

#endif
