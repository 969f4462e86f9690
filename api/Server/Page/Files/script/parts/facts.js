// Quorum, leader, fencing and lock spaces at a glance.

import { h } from '../core/dom.js';
import { count, few, many } from '../core/format.js';
import { grants, isLockSpace } from '../core/words.js';
import { status } from './mark.js';
import { fencingOf } from './nodes.js';

const mostPips = 15;

export function facts({ cluster }) {
  return h('ul.facts', { key: 'facts' }, quorumFact(cluster), leaderFact(cluster), fencingFact(cluster), locksFact(cluster));
}

const fact = (key, href, name, value, note) => h('li', { key }, h('a', { href }, h('span.name', {}, name), h('span.value', {}, value), h('span.quiet', {}, note)));

function quorumFact({ quorum, nodes }) {
  const voters = nodes.filter(node => node.voting);
  const pips = voters.length <= mostPips && h('span.pips', { 'aria-hidden': 'true' }, voters.map(node => h('i', { key: node.name, class: node.state === 'up' && node.contact.kind !== 'none' ? 'up' : '' })));
  return fact('quorum', '#/nodes', 'Quorum', quorum.quorate ? ['Yes ', pips] : status({ word: 'Lost', tone: 'bad' }), `${quorum.votesUp} of ${many(quorum.votes, 'vote')} up, ${quorum.majority} needed`);
}

function leaderFact({ quorum, answeredBy, engine }) {
  const { held } = quorum.lease;
  return fact('leader', quorum.leader ? `#/nodes/${encodeURIComponent(quorum.leader)}` : '#/nodes', 'Leader', quorum.leader ?? status({ word: 'None', tone: 'bad' }),
    `${answeredBy} ${held ? 'holds its lease' : 'has no lease: it grants nothing'}; engine ${engine}`);
}

function fencingFact({ nodes, openFenceOperations, quorum, attention }) {
  const asked = nodes.filter(node => ['up', 'down'].includes(node.state) && !node.arbiter);
  const lacking = asked.filter(node => ['warn', 'bad'].includes(fencingOf(node).tone)).map(node => node.name);
  const ready = asked.filter(node => fencingOf(node).tone === 'good').length;
  const unproven = asked.length - lacking.length - ready;
  if (quorum.stale) return fact('fencing', '#/fencing', 'Fencing ready', 'Unknown', 'the probes may be outdated');
  const stuck = (word, cause) => {
    const names = attention.filter(item => item.cause === cause).map(item => item.subject);
    return names.length > 0 && fact('fencing', '#/fencing', 'Fencing', status({ word, tone: 'bad' }), `see ${few(names)}`);
  };
  const note = openFenceOperations.length > 0 ? `${many(openFenceOperations.length, 'operation')} open`
    : lacking.length > 0 ? `see ${few(lacking)}`
    : unproven > 0 ? `${many(unproven, 'node')} not known to be ready` : 'every node could be fenced';
  return stuck('Failing', 'fencing-failed') || stuck('Held', 'fencing-held')
    || fact('fencing', '#/fencing', 'Fencing ready', `${count(ready)} of ${count(asked.length)}`, note);
}

function locksFact({ groups, quorum }) {
  const used = groups.filter(group => group.state !== 'empty' && isLockSpace(group.name));
  const waiting = used.filter(group => !grants(group)).map(group => group.name);
  const note = used.length === 0 ? 'no lock manager has joined' : waiting.length === 0 ? 'all grant locks' : `${few(waiting)} ${waiting.length === 1 ? 'waits' : 'wait'}`;
  if (quorum.stale && used.length === 0) return fact('locks', '#/locks', 'Lock spaces', 'Unknown', 'this node grants nothing');
  return fact('locks', '#/locks', 'Lock spaces', used.length === 0 ? 'None' : `${used.length - waiting.length} of ${used.length}`, note);
}
