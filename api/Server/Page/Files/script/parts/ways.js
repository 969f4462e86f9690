// The ways to fence a node: which device, from which member, and what the last probe found.

import { h } from '../core/dom.js';
import { ago, sentence } from '../core/format.js';
import { failures } from '../core/words.js';
import { bounded, nothing } from './list.js';
import { status } from './mark.js';

export const ways = (name, { paths, stale }) => paths.length === 0
  ? nothing('No path is known: none was probed yet, or no fence device names this node.')
  : bounded(`ways:${name}`, paths, way(stale), { size: 20 });

const way = stale => path => h('li', { key: `${path.device} ${path.from}` }, h('div.row.way', {},
  status(!path.sound ? { word: 'Broken', tone: 'bad' } : stale ? { word: 'Unknown', tone: 'none' } : { word: 'Works', tone: 'good' }),
  h('span', {}, h('strong', {}, path.device), h('span.quiet', {}, ` from ${path.from}`)),
  h('span.quiet', {}, !path.sound && sentence(`${failures[path.failure] ?? path.failure ?? ''}${path.detail ? `: ${path.detail}` : ''}`)),
  h('span.quiet.end', {}, path.at ? `probed ${ago(path.at)}` : '')));
