// SPDX-License-Identifier: MIT
/* The present: asks the server each second, and at once when something has happened. */
function show() {
  const age = facts ? performance.now() - heard : 0;
  if (facts && age > 6000 && !lost)
    lost =
      'This page has heard nothing for some seconds: see whether the host and the network are up';
  if (!facts && !lost) return;
  document.body.toggleAttribute('data-lost', Boolean(lost));
  text(at('live'), lost ? 'no connection' : 'live');
  showVerdict(age);
  if (!facts) return;
  const now = Date.now() + wall - (lost ? age : 0);
  const since = lost ? 0 : age;
  at('picture').hidden = false;
  text(at('where'), `cluster ${facts.cluster}, as ${facts.node || 'this host'} sees it`);
  at('vips').className = facts.vips.length > 8 ? 'many' : '';
  at('cluster').className = facts.nodes.length > 8 ? 'many' : '';
  fill(
    at('vips'),
    sorted(facts.vips).map(vip => vipCard(vip, since)),
  );
  fill(
    at('nodes'),
    facts.nodes.map(node => nodeLine(node, since)),
  );
  at('checks-part').hidden = !facts.checks.length;
  text(at('checks-title'), `Checks on ${facts.node || 'this host'}`);
  fill(
    at('checks'),
    facts.checks.map(check => checkLine(check, since)),
  );
  draw();
  showLanes(now);
  showEvents(now);
}

async function look() {
  let answer;
  try {
    const response = await fetch('status', {
      cache: 'no-store',
      signal: AbortSignal.timeout(5000),
    });
    const words = await response.text();
    answer =
      response.headers.get('Content-Type') === 'application/json'
        ? JSON.parse(words)
        : { problems: [words.trim()] };
    wall = Date.parse(response.headers.get('Date')) + 500 - Date.now() || 0;
    if (Math.abs(wall) < 3000) wall = 0;
  } catch {
    answer = {
      problems: [
        "vipgossip serve does not answer: look on its host with 'systemctl status vipgossip-serve'",
      ],
    };
  }
  lost = answer.vips ? null : answer.problems[0];
  if (answer.vips) [facts, heard] = [answer, performance.now()];
  show();
}

/* One look at a time; another one at once if something happens meanwhile. */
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

/* The daemon tells its events anew on each connection. */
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
addEventListener('resize', () => facts && show());
setInterval(refresh, 1000);
refresh();
follow();
