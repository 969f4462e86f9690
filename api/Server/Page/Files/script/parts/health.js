// How the cluster is, in one sentence, and what to do.

import { h } from '../core/dom.js';
import { ended, listed, many, sentence } from '../core/format.js';
import { grants, isLockSpace, stateOf } from '../core/words.js';
import { bounded } from './list.js';
import { mark } from './mark.js';
import { nodeActions } from './actions.js';

const command = /clusterctl [^;,()]*?(?=\.? *$|\. |\s*[;,()])/g;

/** Pure: the daemon's judgement as { tone, title, first, others }. */
export function healthOf(cluster) {
  const [first, ...others] = cluster.summary ?? cluster.attention;
  const unknown = cluster.nodes.find(node =>
    node.state === 'up' && !node.arbiter && node.readiness === 'unknown' && node.fenceLevels.length > 0);
  if (!first && unknown) return { tone: 'warn', title: `It is unknown whether ${unknown.name} could be fenced.`, first, others };
  if (!first) return { tone: 'good', title: 'Everything is in order.', first, others };
  return { tone: toneOf(cluster.attention), title: sentenceIn(cluster, first.headline), first, others };
}

/** The name of a node, or an address, is not capitalised. */
const sentenceIn = ({ nodes, answeredBy }, text) =>
  (/^\S+:\d+: /.test(text) || [answeredBy, ...nodes.map(node => node.name)].includes(text.split(/[ ,]/)[0]) ? ended(text) : sentence(text));

function wellBeing({ nodes, quorum, groups }) {
  const up = nodes.filter(node => node.state === 'up').length;
  const ready = groups.filter(group => isLockSpace(group.name) && grants(group)).length;
  return `${listed([`${many(up, 'node')} up`, `${quorum.votesUp} of ${many(quorum.votes, 'vote')} present`, ...(ready > 0 ? [`${many(ready, 'lock space')} granting`] : [])])}.`;
}

/** Bad: work has stopped, and needs an operator. Busy: the cluster is resolving it. */
function toneOf(attention) {
  if (attention.some(each => each.severity === 'serious' && !each.transient)) return 'bad';
  return attention[0].transient ? 'busy' : 'warn';
}

export function health(state) {
  const { cluster } = state;
  const { tone, title, first, others } = healthOf(cluster);
  const detail = each => each.detail && h('p.detail', {}, sentenceIn(cluster, each.detail));
  return h(`section.health.${tone}`, { 'aria-labelledby': 'health' },
    h('div.verdict', {}, mark(tone), h('div', {}, h('h1', { id: 'health' }, title), first && detail(first),
      first ? remedyOf(first) : h('p.remedy', {}, wellBeing(cluster)))),
    first && actionsOf(state, first),
    others.length > 0 && h('details.others', { open: true }, h('summary', {}, many(others.length, 'more problem')),
      bounded('problems', others, each => h('li', { key: `${each.subject} ${each.cause}` },
        h('p', {}, h('strong', {}, sentenceIn(cluster, each.headline))), detail(each),
        h('p.quiet', {}, withCommands(sentence(each.remedy))), actionsOf(state, each)), { size: 20, what: 'ul' })));
}

/** A recovery loses data, and is the last resort. Folded away, it does not fill a phone's first screen. */
function remedyOf({ cause, remedy }) {
  const [usual, ...last] = cause === 'no-quorum' ? remedy.split(/ (?=If that is impossible|Only if the other voters)/) : [remedy];
  return [
    h('p.remedy', {}, h('strong', {}, 'What to do: '), withCommands(sentence(usual))),
    last.length > 0 && h('details', {}, h('summary', {}, 'If the other voters are lost for good'),
      h('p', {}, withCommands(sentence(last.join(' '))))),
  ];
}

/** An item about many nodes has no button: it would act on only one of them. */
function actionsOf(state, { subject, subjects }) {
  if (subjects) return false;
  const node = state.cluster.nodes.find(each => each.name === subject && stateOf(each) !== 'up');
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
