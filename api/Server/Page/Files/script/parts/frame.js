// What stands around every view: where one is, who answers, who one is, and whether all of this is still true.

import { h, safeUrl } from '../core/dom.js';
import { span } from '../core/format.js';
import { redraw } from '../core/memory.js';
import { isDark, turnTheme } from '../core/theme.js';
import { signIn } from '../dialogs/signin.js';

const views = [['', 'Overview'], ['nodes', 'Nodes'], ['services', 'Services'], ['fencing', 'Fencing'], ['locks', 'Locks'], ['events', 'Events']];

export function frame(state, section) {
  return [
    h('a.brand', { href: '#/' }, logo(), h('span', {}, state.cluster?.cluster ?? 'cluster')),
    h('nav', { 'aria-label': 'Views' }, views.map(([name, text]) => h('a', { key: name, href: `#/${name}`, 'aria-current': name === section && 'page' }, text))),
    h('div.tools', {}, answering(state), themeButton(), account(state)),
  ];
}

const logo = () => h('svg.logo', { viewBox: '0 0 32 32', 'aria-hidden': 'true' },
  h('path', { d: 'M16 9.5 9.5 21h13z' }), h('circle', { cx: 16, cy: 9.5, r: 4 }), h('circle', { cx: 9, cy: 21.5, r: 4 }), h('circle', { cx: 23, cy: 21.5, r: 4 }));

const answering = ({ cluster, lost, isOld }) => cluster && h('span.answering', { class: lost || isOld ? 'lost' : '', title: `Version ${cluster.version}. All of this is what ${cluster.answeredBy} knows.` },
  h('i', { 'aria-hidden': 'true' }), lost ? `${cluster.answeredBy} is silent` : isOld ? `Asking ${cluster.answeredBy}…` : `Live from ${cluster.answeredBy}`);

function themeButton() {
  const text = isDark() ? 'Use light colours' : 'Use dark colours';
  const sign = isDark()
    ? [h('circle', { cx: 8, cy: 8, r: 3 }), h('path', { d: 'M8 1v1.6M8 13.4V15M1 8h1.6M13.4 8H15M3 3l1.2 1.2M11.8 11.8 13 13M13 3l-1.2 1.2M4.2 11.8 3 13' })]
    : h('path', { d: 'M13.5 9.6A6 6 0 0 1 6.4 2.5a6 6 0 1 0 7.1 7.1z' });
  return h('button.icon', { type: 'button', 'aria-label': text, title: text, onclick: () => redraw(turnTheme) }, h('svg', { viewBox: '0 0 16 16', 'aria-hidden': 'true' }, sign));
}

function account(state) {
  if (!state.me) return null;
  const { name, role } = state.me;
  return name
    ? h('span.account', {}, h('span', {}, name, h('span.quiet', {}, ` ${role}`)), h('button.link', { type: 'button', onclick: () => state.signOut() }, 'Sign out'))
    : h('span.account', {}, h('span.quiet', {}, role), h('button.link', { type: 'button', onclick: () => signIn(state) }, 'Sign in'));
}

/** Says that what is shown gets old, or that a token was dropped. */
export function banner(state) {
  if (state.fault) {
    return h('div.banner.bad', { key: 'fault', role: 'alert' }, h('p', {}, h('strong', {}, 'This page has a fault, and shows nothing new. '), `Reload it, or run clusterctl status. (${state.fault})`));
  }
  if (state.lost && state.cluster) return lostBanner(state);
  if (!state.lostToken) return state.cluster?.quorum.stale && staleBanner(state.cluster);
  return h('div.banner', { key: 'token', role: 'alert' }, h('p', {}, h('strong', {}, 'You were signed out. '), state.lostToken),
    h('button.button', { type: 'button', onclick: () => signIn(state) }, 'Sign in'));
}

function staleBanner({ answeredBy, quorum }) {
  const age = quorum.staleSince ? `from ${span(Math.max(0, Date.now() - new Date(quorum.staleSince)))} ago`
    : `not confirmed since ${answeredBy} started`;
  return h('div.banner', { key: 'stale' },
    h('p', {}, h('strong', {}, `Last known state, ${age}. `), 'Nodes, fencing and lock spaces may have changed since.'));
}

function lostBanner(state) {
  const { cluster, lost, seenAt } = state;
  const others = cluster.nodes.filter(node => node.name !== cluster.answeredBy && node.state === 'up' && safeUrl(node.apiUrl)).slice(0, 5);
  return h('div.banner.bad', { key: 'lost' },
    h('div', {},
      h('p', { role: 'alert' }, h('strong', {}, `${cluster.answeredBy} does not answer. `), 'What you see is old, and may be wrong by now.'),
      // Counts every second: for eyes only.
      h('p.quiet', { 'aria-hidden': 'true' }, `It is ${span(Date.now() - seenAt)} old. Next try in ${span(Math.max(0, Math.ceil((lost.nextAt - Date.now()) / 1000) * 1000))}.`),
      others.length > 0 && h('p', {}, 'Ask another node: ', others.map(node => [h('a', { key: node.name, href: safeUrl(node.apiUrl), rel: 'noreferrer' }, node.name), ' ']))),
    h('button.button', { type: 'button', onclick: () => state.refresh() }, 'Try now'));
}
