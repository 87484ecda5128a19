// SPDX-License-Identifier: MIT
/* The banner: each problem with its headline and remedy, and the title and icon of the tab. */
const PROBLEMS_SHOWN = 3; // below the first one
const TABS = {
  good: { mark: '✓', colour: '1a8a4e' },
  warn: { mark: '!', colour: 'c98a10' },
  bad: { mark: '✗', colour: 'd0342c' },
  idle: { mark: '…', colour: '7b8490' },
  lost: { mark: '?', colour: '7b8490' },
};

let copied = null; // the command that was just copied

function command(words, subject) {
  const label = words === copied ? 'Copied' : 'Copy';
  return make(
    'span',
    { class: 'command', 'data-key': `${subject}: ${words}` },
    make('code', null, words),
    make('button', { type: 'button', 'aria-label': `${label}: ${words}` }, label),
  );
}

const prose = (parts, subject) =>
  parts.map(({ kind, text }) => {
    if (kind === 'command') return command(text, subject);
    return kind === 'setting' ? make('code', null, text) : unbroken(text);
  });

/* Identifies a problem while its counts, its durations and even its cause change. */
const subjectOf = ({ headline }) =>
  asText(headline).replace(/(?<!\S)\d[\d.]* (?:[mu]s|[dhms%]|times)(?!\w) ?/g, '');

function explanation(problem) {
  const { cause = [], remedy = [] } = problem;
  const fix = [make('b', null, 'Fix: '), prose(remedy, subjectOf(problem))];
  return [
    cause.length > 0 && make('p', { class: 'cause' }, prose(cause)),
    remedy.length > 0 && make('p', { class: 'remedy' }, fix),
  ];
}

function showTab(tone, headline) {
  const { mark, colour } = TABS[tone];
  const icon =
    `data:image/svg+xml,<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 48 48'>` +
    `<rect width='48' height='48' rx='12' fill='%23${colour}'/><path d='${SIGNS[tone]}' ` +
    `fill='none' stroke='white' stroke-width='6' stroke-linecap='round'/></svg>`;
  document.title = `${mark} ${asText(headline)} · vipgossip`;
  if (at('icon').getAttribute('href') !== icon) at('icon').setAttribute('href', icon);
}

function showBanner(age) {
  const { tone, level, items, detail = [] } = banner(age);
  const [first, ...others] = items;
  const more = others.map(one =>
    make(
      'li',
      { class: one.level === 'warning' && 'warn', 'data-key': subjectOf(one) },
      make('h2', null, prose(one.headline)),
      explanation(one),
    ),
  );
  at('verdict').className = tone;
  fill(at('level'), [badge(tone, level)]);
  fill(at('headline'), [make('span', null, prose(first.headline))]);
  fill(at('problems'), [
    explanation(first),
    more.length > 0 && folded('ul', more, PROBLEMS_SHOWN, 'more problem'),
  ]);
  fill(at('detail'), [detail.length > 0 && make('span', null, detail)]);
  showTab(tone, first.headline);
}

/* navigator.clipboard exists only for HTTPS and localhost; execCommand() also works on a LAN. */
function copy(event) {
  const button = event.target.closest('.command button');
  if (!button) return;
  getSelection().selectAllChildren(button.previousSibling);
  if (!document.execCommand('copy')) return; // the command stays selected
  getSelection().removeAllRanges();
  copied = button.previousSibling.textContent;
  show();
  clearTimeout(copy.over);
  copy.over = setTimeout(() => (copied = null), 1500);
}
