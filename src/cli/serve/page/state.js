// SPDX-License-Identifier: MIT
/* State shared by all parts of the page. The parts form one script, in the order given in
 * src/cli/serve/page.c. */

'use strict';
const HOUR = 3600e3;
const at = id => document.getElementById(id);

let facts = null; // the last status from the daemon
let heard = 0; // when that status arrived, by performance.now()
let wall = 0; // how far the clock of the daemon's host is ahead of the browser's, in ms
let lost = null; // { problem, remedy }, as lists of parts, while there is no current status
let events = [];
let eventsLost = ''; // why `events` may lack the latest ones
let eventsUntil = 0; // when `events` was last known to be complete, by the daemon's clock
