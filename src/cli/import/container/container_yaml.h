// SPDX-License-Identifier: MIT
/* container_yaml: finds the variables in Compose files and other YAML. */
#pragma once

#include "container/container.h"
#include "container/document.h"

void container_read_yaml(struct containers *all, const struct document_node *root);
