// SPDX-License-Identifier: MIT
/* The status page: one document, joined from these parts in this order. */
#include "server.h"

const unsigned char page_bytes[] = {
#embed "page/head.html" suffix(, )
#embed "page/style.css" suffix(, )
#embed "page/body.html" suffix(, )
#embed "page/state.js" suffix(, )
#embed "page/elements.js" suffix(, )
#embed "page/words.js" suffix(, )
#embed "page/meaning.js" suffix(, )
#embed "page/banner.js" suffix(, )
#embed "page/tables.js" suffix(, )
#embed "page/timeline.js" suffix(, )
#embed "page/events.js" suffix(, )
#embed "page/present.js" suffix(, )
#embed "page/end.html"
};
const size_t page_length = sizeof(page_bytes);
