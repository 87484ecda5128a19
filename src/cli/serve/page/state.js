// SPDX-License-Identifier: MIT
/* What the page knows, and what all parts of it share. The parts are one script, in the order of
 * src/cli/serve/CMakeLists.txt. */

'use strict';
const HOUR = 3600e3;
const WINDOWS = [600e3, 1800e3, HOUR]; // of the time line: the shortest that has all events
const HUES = [212, 268, 186, 318, 240, 292, 200, 335];
const SIGNS = {
  good: 'M9 25l10 10 20-22',
  warn: 'M24 8v20M24 39h.01',
  bad: 'M11 11l26 26M37 11l-26 26',
  lost: 'M10 24h.01M24 24h.01M38 24h.01',
};
const at = id => document.getElementById(id);

let facts = null; // the last answer of the daemon
let heard = 0; // when it came, by performance.now()
let wall = 0; // how much the clock of the daemon's host is ahead of this one, in ms
let lost = null; // a sentence: why there is no present
let events = [];
