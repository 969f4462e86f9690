// How the cluster is, in one sentence, and what to do.

import { h } from '../core/dom.js';
import { ended, listed, many, sentence } from '../core/format.js';
import { grants } from '../core/words.js';
import { mark } from './mark.js';
import { nodeActions } from './actions.js';

const command = /clusterctl [^;,()]*?(?=\.? *$|\. |\s*[;,()])/g;

/** Pure: { tone, title, remedy, subject, others }. */
export function healthOf(cluster) {
  const [first, ...others] = cluster.attention;
  if (!first) return { tone: 'good', title: 'Everything is in order.', remedy: wellBeing(cluster), subject: null, others };
  return { tone: toneOf(cluster), title: problemOf(first), remedy: sentence(first.remedy), subject: first.subject, others };
}

/** Names of nodes are not to be capitalised. */
const problemOf = ({ subject, problem }) => (problem.startsWith(subject) ? ended(problem) : sentence(problem));

function wellBeing({ nodes, quorum, groups }) {
  const up = nodes.filter(node => node.state === 'up').length;
  const ready = groups.filter(grants).length;
  return `${listed([`${many(up, 'node')} up`, `${quorum.votesUp} of ${many(quorum.votes, 'vote')} present`, ...(ready > 0 ? [`${many(ready, 'lock space')} granting`] : [])])}.`;
}

/** Bad: something stands still until somebody does something, or could. */
function toneOf({ quorum, nodes, groups, openFenceOperations }) {
  const stuck = openFenceOperations.some(operation => operation.held || operation.attempts.at(-1)?.state === 'failed');
  const down = nodes.some(node => node.state === 'down');
  const stalled = quorum.stall?.commitsStopped || groups.some(group => group.stall);
  if (!quorum.quorate || stuck || stalled || (down && openFenceOperations.length === 0)) return 'bad';
  return down || openFenceOperations.length > 0 || groups.some(group => group.state === 'starting') ? 'busy' : 'warn';
}

export function health(state) {
  const { tone, title, remedy, subject, others } = healthOf(state.cluster);
  return h(`section.health.${tone}`, { 'aria-labelledby': 'health' },
    h('div.verdict', {}, mark(tone), h('div', {}, h('h1', { id: 'health' }, title), h('p.remedy', {}, tone === 'good' ? remedy : [h('strong', {}, 'What to do: '), withCommands(remedy)]))),
    actionsOf(state, subject),
    others.length > 0 && h('details.others', { open: true }, h('summary', {}, `${many(others.length, 'more thing')} to know`),
      h('ul', {}, others.slice(0, 20).map(each => h('li', { key: `${each.subject} ${each.problem}` },
        h('p', {}, problemOf(each)), h('p.quiet', {}, withCommands(sentence(each.remedy))), actionsOf(state, each.subject))))));
}

function actionsOf(state, subject) {
  const node = state.cluster.nodes.find(each => each.name === subject && each.state !== 'up');
  const actions = node ? nodeActions(state, node, { urgent: true }) : [];
  return actions.length > 0 && h('div.actions', {}, actions);
}

/** Commands stand out, so that they can be copied. */
function withCommands(text) {
  const parts = [];
  let end = 0;
  for (const found of text.matchAll(command)) {
    parts.push(text.slice(end, found.index), h('code', {}, found[0]));
    end = found.index + found[0].length;
  }
  return [...parts, text.slice(end)];
}
