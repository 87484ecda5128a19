// SPDX-License-Identifier: MIT
/* Keeps the page current: polls the status each second, and at once after an event. */
const POLL_MS = 1000;
const STALE_MS = 6000; // well above the server's KEEPALIVE_MS
const REPLY_MS = 5000; // longer than the server waits for the daemon
const CLOCKS_AGREE_MS = 3000;

const lostFor = problem => ({ problem: asParts(problem), remedy: [] });

function noServer() {
  const first = asParts(`check that ${here()} is up and reachable, then `);
  const step = facts?.container
    ? asParts('check the container that serves this page')
    : [...asParts('run '), { kind: 'command', text: 'systemctl status vipgossip-serve' }];
  return {
    problem: asParts('vipgossip serve is not responding'),
    remedy: [...first, ...step, ...asParts(' there')],
  };
}

/* A refusal by the server begins with one line of text; a proxy's error page is of no use here. */
async function refusal(response) {
  const isOurs = /^text\/plain/.test(response.headers.get('Content-Type'));
  return isOurs ? (await response.text()).split('\n')[0] : '';
}

function show() {
  const age = facts ? performance.now() - heard : 0;
  if (facts && age > STALE_MS && !lost) lost = lostFor('waiting for a status update');
  if (!facts && !lost) return;
  document.body.toggleAttribute('data-lost', Boolean(lost));
  text(at('live'), lost ? 'disconnected' : eventsLost ? 'events unavailable' : 'live');
  showBanner(age);
  if (!facts) return;
  const now = Date.now() + wall - (lost ? age : 0);
  at('picture').hidden = false;
  text(at('where'), `Cluster ${facts.cluster} as seen by ${here()}`);
  showTables(lost ? 0 : age);
  showTimeline(now);
  showEvents(now);
}

/* Like setTimeout(), but also on time in a hidden tab. There a browser runs a chain of timers only
 * once a minute, and AbortSignal.timeout() too. A message ends the chain. */
function later(action, ms) {
  return setTimeout(() => {
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = () => {
      port1.close();
      action();
    };
    port2.postMessage(null);
  }, ms);
}

/* The server read its clock, in whole seconds, at some time between the request and the reply.
 * That gives a range for `wall`, which changes only if it is outside. */
function compareClocks(response, sent) {
  const date = Date.parse(response.headers.get('Date'));
  const [least, most] = [date - Date.now(), date + 1000 - sent];
  if (Number.isNaN(date)) return;
  wall = Math.min(Math.max(wall, least), most);
  if (Math.abs(wall) < CLOCKS_AGREE_MS) wall = 0;
}

async function look() {
  const request = new AbortController();
  const deadline = later(() => request.abort(), REPLY_MS);
  const sent = Date.now();
  try {
    const response = await fetch('status', { cache: 'no-store', signal: request.signal });
    compareClocks(response, sent);
    if (response.headers.get('Content-Type') === 'application/json') {
      const answer = await response.json();
      lost = answer.vips ? null : answer.problem_parts[0];
      if (!lost) [facts, heard] = [answer, performance.now()];
    } else {
      const problem = await refusal(response);
      lost = problem ? lostFor(problem) : noServer();
    }
  } catch {
    lost = noServer();
  }
  clearTimeout(deadline);
  show();
}

/* Sends one request at a time, and another at once if an event arrives meanwhile. It polls in a
 * hidden tab too, for the title and the icon. */
let looking = false;
let again = false;
async function refresh() {
  again = looking;
  if (looking) return;
  clearTimeout(refresh.next);
  looking = true;
  await look();
  looking = false;
  refresh.next = later(refresh, again ? 0 : POLL_MS);
}

/* Shows the events of a stream once it has repeated those that are shown, or has no more. Part of
 * the history would remove lines, with their focus. */
function adopt(received) {
  const take = () => ([events, eventsLost, eventsUntil] = [received, '', Date.now() + wall]);
  clearTimeout(adopt.soon);
  if (events === received || received.at(-1).at >= (events.at(-1)?.at ?? 0)) {
    take();
    adopt.soon = setTimeout(refresh, 30);
  } else {
    adopt.soon = setTimeout(take, POLL_MS);
  }
}

/* Reads one event stream until it ends, and returns the reason if the server refuses it. The server
 * first repeats the events that it remembers. EventSource would hide the keepalives, without which
 * a dead connection looks like a quiet cluster. */
async function readEvents(signal, onData) {
  const response = await fetch('events', { cache: 'no-store', signal });
  if (!response.ok) return refusal(response);
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  const received = [];
  let rest = '';
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    onData();
    if (!eventsLost) eventsUntil = Date.now() + wall;
    const lines = (rest + chunk.value).split('\n');
    rest = lines.pop();
    for (const line of lines.filter(one => one.startsWith('data:'))) {
      const event = JSON.parse(line.slice('data:'.length));
      received.push({ ...event, at: Date.parse(event.time) });
      adopt(received);
    }
  }
  return '';
}

/* Keeps one event stream open, and replaces it if it ends or falls silent. A hidden tab has none,
 * because the server and the browser allow only a few. */
let stream = null;
async function follow() {
  clearTimeout(follow.retry);
  stream?.abort();
  const own = (stream = document.hidden ? null : new AbortController());
  if (!own) return;
  let watchdog;
  const restartWatchdog = () => {
    clearTimeout(watchdog);
    watchdog = setTimeout(() => own.abort(), STALE_MS);
  };
  restartWatchdog();
  const problem = await readEvents(own.signal, restartWatchdog).catch(() => '');
  if (stream !== own) return;
  eventsLost = problem || 'reconnecting to vipgossip serve';
  follow.retry = setTimeout(follow, POLL_MS);
  show();
}

document.addEventListener('visibilitychange', () => {
  show();
  refresh();
  follow();
});
/* A frozen tab runs no script, so its title must not go on saying that all is well. */
document.addEventListener('freeze', () => {
  lost = lostFor('the browser has paused this tab');
  show();
});
document.addEventListener('click', copy);
document.addEventListener('click', toggle);
document.addEventListener('toggle', noteFold, { capture: true }); // it does not bubble
refresh();
follow();
