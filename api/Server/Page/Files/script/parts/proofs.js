// When a drill last proved each fencing level of a node, and a drill that runs or has failed.

import { h } from '../core/dom.js';
import { dayOf, listed, sentence, timeOf } from '../core/format.js';
import { status } from './mark.js';

export const proofs = ({ levels, lastDrill }) => [
  levels?.length > 0 && h('ul.rows', { key: 'proofs', 'aria-label': 'Fencing drills' }, levels.map(proof)),
  lastDrill && lastDrill.state !== 'passed' && h('p', { key: 'drill' }, drill(lastDrill)),
];

const proof = ({ level, devices, provenAt }) => h('li', { key: level }, h('div.row.way', {},
  status(provenAt ? { word: 'Proven', tone: 'good' } : { word: 'Not proven', tone: 'none' }),
  h('span', {}, h('strong', {}, `Level ${level}`), h('span.quiet', {}, ` ${listed(devices)}`)),
  h('span'),
  h('span.quiet.end', {}, `last proven: ${provenAt ? `${dayOf(provenAt)} ${timeOf(provenAt)}` : 'never'}`)));

const drill = ({ level, state, phase, cause, remedy }) => (state === 'running'
  ? `A drill of level ${level} is running: ${phase}.`
  : `The last drill, of level ${level}, failed while ${phase}. ${sentence(cause)} ${sentence(remedy)}`);
