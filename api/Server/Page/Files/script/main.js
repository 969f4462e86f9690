// Puts the page together: what is known goes in, the view that the address names comes out.

import { h } from './core/dom.js';
import { Live } from './core/live.js';
import { onRedraw } from './core/memory.js';
import { show } from './core/show.js';
import { drawDialog } from './dialogs/dialog.js';
import { signIn } from './dialogs/signin.js';
import { banner, frame } from './parts/frame.js';
import { healthOf } from './parts/health.js';
import { events } from './views/events.js';
import { fencing } from './views/fencing.js';
import { locks } from './views/locks.js';
import { node } from './views/node.js';
import { nodes } from './views/nodes.js';
import { overview } from './views/overview.js';
import { services } from './views/services.js';
import { space } from './views/space.js';

const views = { '': overview, nodes, services, fencing, locks, events };
const details = { nodes: node, locks: space };
const [top, link, main, said] = ['top', 'link', 'main', 'said'].map(id => document.getElementById(id));
const live = new Live(draw);
let verdict = null;

/** The address after "#/": a view, and the name of what it shows. */
function route() {
  const [section, name] = location.hash.replace(/^#\/?/, '').split('/').map(part => {
    try {
      return decodeURIComponent(part);
    } catch {
      return part;
    }
  });
  const view = (name && Object.hasOwn(details, section) && details[section]) || (Object.hasOwn(views, section) ? views[section] : overview);
  return { section: Object.hasOwn(views, section) ? section : '', view, name };
}

function draw() {
  const { section, view, name } = route();
  live.need(view.wants(name));
  show(top, frame(live, section));
  show(link, banner(live));
  show(main, content(view, name));
  drawDialog(live);
  tellHealth(typeof view.title === 'string' ? view.title : view.title(name));
}

function content(view, name) {
  if (live.needsToken) {
    return h('section.card.door', { key: 'door' }, h('h1', {}, 'Who are you?'), h('p', {}, 'This cluster requires you to sign in.'), h('p.quiet', {}, live.needsToken),
      h('button.button.solid', { type: 'button', onclick: () => signIn(live) }, 'Sign in'));
  }
  if (!live.cluster) return h('p.quiet.waiting', { key: 'waiting' }, live.lost ? `${live.lost.why} Trying again…` : 'Asking the daemon…');
  // What a view has of such a question is from before, and must not pass for the present.
  const problems = new Set(view.wants(name).map(({ path }) => live.data.get(path)?.problem?.detail).filter(Boolean));
  const [head, ...rest] = [view.draw(live, name)].flat();
  return [head, problems.size > 0 && h('p.trouble', { key: 'problem' }, `Some of this may be old, or missing: ${[...problems].join(' ')}`), ...rest];
}

/** The tab's title says when something is wrong; a screen reader is told once when that changes. */
function tellHealth(title) {
  if (!live.cluster) return;
  const { tone, title: now } = healthOf(live.cluster);
  document.title = `${tone === 'good' ? '' : '⚠ '}${title} · ${live.cluster.cluster}`;
  if (verdict !== null && verdict !== now) said.textContent = now;
  verdict = now;
}

window.addEventListener('hashchange', () => {
  main.replaceChildren();
  draw();
  window.scrollTo(0, 0);
  main.focus({ preventScroll: true });
});
document.getElementById('skip').addEventListener('click', event => {
  event.preventDefault();
  main.focus();
});
document.addEventListener('visibilitychange', () => {
  // Nothing is asked meanwhile, so the tab's title must not claim anything.
  if (document.hidden && live.cluster) document.title = `${live.cluster.cluster} (paused)`;
});
window.addEventListener('unhandledrejection', ({ reason }) => {
  live.fault ??= String(reason);
  show(link, banner(live));
});
// While the daemon is silent or its state is stale, how old everything is grows by the second.
setInterval(() => (live.lost || live.cluster?.quorum.stale) && !document.hidden && draw(), 1000);
onRedraw(draw);
draw();
live.start();
