// SPDX-License-Identifier: MIT
/* Keeps the page current: polls the status each second, and at once after an event. */
const STALE_MS = 6000;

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

function show() {
  const age = facts ? performance.now() - heard : 0;
  if (facts && age > STALE_MS && !lost)
    lost = { problem: 'waiting for a status update', remedy: '' };
  if (!facts && !lost) return;
  document.body.toggleAttribute('data-lost', Boolean(lost));
  text(at('live'), lost ? 'disconnected' : 'live');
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
      /* A refusal by the server is one line of text; a proxy's error page is of no use here. */
      const isOurs = /^text\/plain/.test(response.headers.get('Content-Type'));
      lost = isOurs ? { problem: (await response.text()).trim(), remedy: '' } : noServer();
    }
  } catch {
    lost = noServer();
  }
  show();
}

/* Sends one request at a time, and another at once if an event arrives meanwhile. */
let looking = false;
let again = false;
async function refresh() {
  again = looking;
  if (looking || document.hidden) return;
  looking = true;
  await look();
  looking = false;
  if (again) refresh();
}

/* The server repeats the remembered events on each connection. */
let source = null;
function follow() {
  if (source) source.close();
  source = null;
  if (document.hidden) return;
  const heardNow = [];
  source = new EventSource('events');
  source.onmessage = message => {
    const event = JSON.parse(message.data);
    event.at = Date.parse(event.time);
    heardNow.push(event);
    events = heardNow;
    clearTimeout(follow.soon);
    follow.soon = setTimeout(refresh, 30);
  };
  source.onerror = () => {
    source.close();
    clearTimeout(follow.retry);
    follow.retry = setTimeout(follow, 2000);
  };
}

document.addEventListener('visibilitychange', () => {
  show();
  refresh();
  follow();
});
at('problems').addEventListener('click', copy);
setInterval(refresh, 1000);
refresh();
follow();
