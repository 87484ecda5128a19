// SPDX-License-Identifier: MIT
/* Keeps the page current: polls the status each second, and at once after an event. */
const POLL_MS = 1000;
const STALE_MS = 6000; // well above the server's KEEPALIVE_MS

function noServer() {
  const remedy =
    facts && facts.container
      ? 'check the container that serves this page'
      : "run 'systemctl status vipgossip-serve'";
  return {
    problem: 'vipgossip serve is not responding',
    remedy: `check that ${here()} is up and reachable, then ${remedy} there`,
  };
}

/* A refusal by the server begins with one line of text; a proxy's error page is of no use here. */
async function refusal(response) {
  const isOurs = /^text\/plain/.test(response.headers.get('Content-Type'));
  return isOurs ? (await response.text()).split('\n')[0] : '';
}

function show() {
  const age = facts ? performance.now() - heard : 0;
  if (facts && age > STALE_MS && !lost)
    lost = { problem: 'waiting for a status update', remedy: '' };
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

async function look() {
  try {
    const response = await fetch('status', {
      cache: 'no-store',
      signal: AbortSignal.timeout(5000),
    });
    wall = Date.parse(response.headers.get('Date')) + 500 - Date.now() || 0;
    if (Math.abs(wall) < 3000) wall = 0;
    if (response.headers.get('Content-Type') === 'application/json') {
      const answer = await response.json();
      lost = answer.vips
        ? null
        : { problem: answer.problems[0], remedy: answer.problem_remedies[0] };
      if (!lost) [facts, heard] = [answer, performance.now()];
    } else {
      const problem = await refusal(response);
      lost = problem ? { problem, remedy: '' } : noServer();
    }
  } catch {
    lost = noServer();
  }
  show();
}

/* Sends one request at a time, and another at once if an event arrives meanwhile. It polls in a
 * hidden tab too, for the title and the icon. A browser runs setInterval() only once a minute
 * there, but does not slow down a timer that a response has started. */
let looking = false;
let again = false;
async function refresh() {
  again = looking;
  if (looking) return;
  clearTimeout(refresh.next);
  looking = true;
  await look();
  looking = false;
  refresh.next = setTimeout(refresh, again ? 0 : POLL_MS);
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
    const lines = (rest + chunk.value).split('\n');
    rest = lines.pop();
    for (const line of lines.filter(one => one.startsWith('data:'))) {
      const event = JSON.parse(line.slice('data:'.length));
      received.push({ ...event, at: Date.parse(event.time) });
      [events, eventsLost] = [received, ''];
      clearTimeout(readEvents.soon);
      readEvents.soon = setTimeout(refresh, 30);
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
  lost = { problem: 'the browser has paused this tab', remedy: '' };
  show();
});
at('problems').addEventListener('click', copy);
refresh();
follow();
