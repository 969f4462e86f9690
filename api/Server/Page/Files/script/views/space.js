// One lock space: who waits for whom, who holds what, and how each member stands.

import { h } from '../core/dom.js';
import { count, ended, listed, many, sentence } from '../core/format.js';
import { redraw, remembered } from '../core/memory.js';
import { groupStanding } from '../core/words.js';
import { graph } from '../parts/graph.js';
import { bounded, nothing } from '../parts/list.js';
import { status } from '../parts/mark.js';
import { switcher } from '../parts/search.js';
import { inCircles } from '../parts/waits.js';

const base = name => `/v1/locks/${encodeURIComponent(name)}`;
const which = [['contended', 'Waited for'], ['used', 'All'], ['orphaned', 'Orphans']];
const mostResources = 500;

const resourcesPath = name => {
  const wanted = remembered(`resource:${name}`, '').value;
  return `${base(name)}/resources?only=${remembered(`switch:resources:${name}`, which[0][0]).value}&limit=${mostResources}${wanted ? `&name=${encodeURIComponent(wanted)}` : ''}`;
};

export const space = {
  title: name => name,
  wants: name => [{ path: base(name), everyMs: 5000 }, { path: `${base(name)}/waits`, everyMs: 5000 }, { path: resourcesPath(name), everyMs: 5000 }],
  draw(state, name) {
    const group = state.cluster.groups.find(each => each.name === name);
    const told = state.data.get(base(name))?.value;
    const waitsFor = told?.waitsFor ?? group?.waitsFor ?? [];
    return [
      h('header.page', { key: 'head' }, h('div', {}, h('a.back', { href: '#/locks' }, 'Lock spaces'), h('h1', {}, name),
        group && h('p', {}, status(groupStanding(group)), h('span.quiet', {}, ` generation ${count(group.generation)}`)),
        waitsFor.length > 0 && bounded(`obstacles:${name}`, waitsFor, wait => h('li', {}, `Waits for ${ended(wait)}`),
          { size: state.cluster.summary ? 5 : 100, what: 'ul.obstacles' }))),
      waitsCard(state.data.get(`${base(name)}/waits`)?.value, name, told?.members.some(member => member.report?.manager === 'kernel')),
      resourcesCard(state.data.get(resourcesPath(name)), name),
      h('section.card', { key: 'members', 'aria-labelledby': 'members' }, h('header', {}, h('h2', { id: 'members' }, 'Members')),
        told ? bounded(`members:${name}`, told.members, memberRow) : nothing('Asking them…'),
        omitted(told?.members.filter(member => member.report?.omitted).map(member => `${member.node}: ${member.report.omitted}`))),
    ];
  },
};

function waitsCard(told, name, isKernel) {
  return h('section.card', { key: 'waits', 'aria-labelledby': 'waits' }, h('header', {}, h('h2', { id: 'waits' }, 'Who waits for whom'),
    told?.waits.length > 0 && h('span.quiet', {}, many(told.waits.length, 'wait'))),
    !told ? nothing('Asking…') : told.waits.length === 0 ? nothing('No request is waiting.') : [
      circleNote(told.waits, isKernel), graph(told.waits), bounded(`waits:${name}`, told.waits, waitLine, { size: 20, what: 'ul.lines' })],
    (told?.incomplete || told?.next) && h('p.quiet', { key: 'more' }, 'There are more waits than these.'), missing(told), omitted(told?.omitted));
}

/** A circle of locks is a deadlock. One of nodes only may be one: who owns which locks is not told. */
function circleNote(waits, isKernel) {
  const locks = inCircles(waits.map(wait => ({ from: wait.waiter, to: wait.holder })));
  if (locks.size > 0) {
    const nodes = [...new Set(waits.filter(wait => locks.has(wait.waiter)).map(wait => wait.waiterNode))];
    return h('p.warning', { key: 'circle' }, h('strong', {}, 'Deadlock: '),
      `${many(locks.size, 'lock')} on ${listed(nodes)} wait for each other. ${isKernel ? 'If' : 'The lock manager ends one of the waits by itself; if'} it stays, end one of the programs.`);
  }
  const nodes = inCircles(waits.filter(wait => wait.waiterNode !== wait.holderNode && wait.waiterNode && wait.holderNode).map(wait => ({ from: wait.waiterNode, to: wait.holderNode })));
  return nodes.size > 0 && h('p.quiet', { key: 'circle' },
    `${listed([...nodes])} wait for each other on different resources. If it is the same program on each, that is a deadlock${isKernel ? '' : ', and the lock manager ends it by itself'}.`);
}

/** A lock's node and process, in the words of clusterctl locks. A member of release 0.6.0 names no process. */
function owner(node, process) {
  const notes = process ? [process.command,
    process.session && `session ${process.session}${process.sessionEnded ? ' ended' : ''}`,
    process.inDoubt && 'in doubt', process.gone && 'orphan'].filter(Boolean) : [];
  return [h('strong', {}, node || '?'), process && ` process ${process.id}${notes.length > 0 ? ` (${notes.join(', ')})` : ''}`];
}

const lockName = id => id.replace(/^m(\d+)\/(\d+)$/, 'lock $2 of member $1');

const waitLine = wait => h('li', { key: `${wait.waiter} ${wait.holder}` }, owner(wait.waiterNode, wait.waiterProcess), ` wants ${wait.wants} on `, h('code', {}, wait.resource), '; ',
  owner(wait.holderNode, wait.holderProcess), wait.holds ? ` holds ${wait.holds}` : ' is before it in the queue', h('span.quiet', {}, ` (${lockName(wait.waiter)} → ${lockName(wait.holder)})`));

function resourcesCard(known, name) {
  const only = switcher(`resources:${name}`, 'Which resources', which);
  const wanted = remembered(`resource:${name}`, '');
  const found = known?.value?.resources;
  return h('section.card', { key: 'resources', 'aria-labelledby': 'resources' }, h('header', {}, h('h2', { id: 'resources' }, 'Resources'),
    h('div.filters', {}, only.field,
      h('input.search', { type: 'search', value: wanted.value, placeholder: 'Exact name, then Enter', 'aria-label': 'Exact name of a resource', onchange: event => redraw(() => (wanted.value = event.target.value.trim())) }))),
  found?.length > 0 ? bounded(`resources:${name}:${only.value}`, found, resourceRow, { what: 'ul.operations' }) : nothing(found ? 'None.' : 'Asking…'),
  known?.value?.next && h('p.quiet', { key: 'next' }, `These are the first ${mostResources}. Ask for one by its name, or see all: `, h('code', {}, `clusterctl locks ${name}`)), missing(known?.value), omitted(known?.value?.omitted));
}

function resourceRow({ master, resource }) {
  const waiting = resource.locks.filter(lock => lock.wants).length;
  const holders = resource.locks.filter(lock => lock.mode);
  return h('li.operation', { key: `${master} ${resource.name}` }, h('details', {},
    h('summary', {}, h('code', {}, resource.name), h('span.quiet', {}, `${many(holders.length, 'holder')}${waiting > 0 ? `, ${count(waiting)} waiting` : ''}`), h('span.quiet.end', {}, `mastered by ${master}`)),
    h('ul.lines', {}, resource.locks.slice(0, 50).map(lock => h('li', { key: lock.id }, h('code', {}, lockName(lock.id)), ' ', owner(lock.node, lock.process),
      ` ${lock.mode ? `holds ${lock.mode}` : ''}${lock.mode && lock.wants ? ', ' : ''}${lock.wants ? `wants ${lock.wants}` : ''}`,
      lock.range && ` on ${lock.range}`,
      lock.orphan && !lock.process?.gone && h('strong', {}, ' orphan'), lock.token !== undefined && h('span.quiet', {}, ` token ${lock.token}`)))),
    (resource.more || resource.locks.length > 50) && h('p.quiet', {}, 'There are more locks on it.')));
}

const memberRow = ({ node, report, problem }) => h('li', { key: node }, h('div.row.space', {}, h('strong.name', {}, node),
  status(!report ? { word: 'No answer', tone: 'bad' } : report.state === 'granting' ? { word: 'Granting', tone: 'good' } : { word: sentence(report.state).slice(0, -1), tone: 'busy' }),
  h('span.quiet', {}, report ? report.waitsFor ? `Waits for ${ended(report.waitsFor)}` : `${report.manager}, masters ${many(report.mastered, 'resource')}` : sentence(problem ?? '')),
  h('span.end', {}, report && `${count(report.held)} held · ${count(report.waiting)} waiting`)));

const missing = told => told?.missing && h('p.trouble', { key: 'missing' }, `Incomplete, because not all members answered: ${told.missing.join('; ')}`);

const omitted = notes => notes?.length > 0 && h('p.quiet', { key: 'omitted' }, notes.map(note => `Omitted on ${ended(note)}`).join(' '));
