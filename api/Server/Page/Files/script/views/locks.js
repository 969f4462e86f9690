// Lock spaces, and whether they grant.

import { h } from '../core/dom.js';
import { count, ended, few, many } from '../core/format.js';
import { groupStanding } from '../core/words.js';
import { bounded, nothing } from '../parts/list.js';
import { status } from '../parts/mark.js';
import { search } from '../parts/search.js';

const path = '/v1/locks';

export const locks = {
  title: 'Locks',
  wants: () => [{ path, everyMs: 10_000 }],
  draw(state) {
    const value = state.data.get(path)?.value;
    const isLarge = Boolean(state.cluster.summary);
    const { field, fits } = search('spaces', 'Lock space or node');
    const spaces = (value?.spaces ?? [])
      .filter(space => !isLarge || fits(space.name) || space.members.some(member => fits(member.node)))
      .sort((one, other) => (one.waitsFor.length === 0) - (other.waitsFor.length === 0));
    return [
      h('header.page', { key: 'head' }, h('div', {}, h('h1', {}, 'Lock spaces'),
        h('p.quiet', {}, 'Each is a group of lock managers that share locks. Choose one to see who holds what and who waits for whom.')),
        isLarge && field),
      h('section.card', { key: 'list' },
        spaces.length > 0 ? bounded('spaces', spaces, space => spaceRow(space, isLarge))
        : nothing(value?.spaces.length > 0 ? 'No lock space matches.' : value ? 'No lock manager has joined a lock space.' : 'Asking the lock managers…')),
    ];
  },
};

const sum = (space, what) => space.members.reduce((total, member) => total + (member.report?.[what] ?? 0), 0);

function spaceRow(space, isLarge) {
  return h('li', { key: space.name }, h('a.row.space', { href: `#/locks/${encodeURIComponent(space.name)}` },
    h('strong.name', {}, space.name), status(groupStanding(space)),
    h('span.quiet', {}, space.waitsFor.length > 0 ? `Waits for ${ended(isLarge ? few(space.waitsFor) : space.waitsFor.join('; '))}`
      : `${many(space.members.length, 'member')} on ${space.members.map(member => member.node).slice(0, 5).join(', ')}`),
    h('span.end', {}, `${count(sum(space, 'held'))} held`, sum(space, 'waiting') > 0 && h('strong', {}, ` · ${count(sum(space, 'waiting'))} waiting`))));
}
