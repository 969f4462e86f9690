// Numbers, times and lists as people read them.

const clock = new Intl.DateTimeFormat(undefined, { hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23' });
const day = new Intl.DateTimeFormat(undefined, { day: 'numeric', month: 'short', year: 'numeric' });
const number = new Intl.NumberFormat('en');

export const count = value => number.format(value);

/** "1 node", "3 nodes". */
export const many = (value, word, words = `${word}s`) => `${count(value)} ${value === 1 ? word : words}`;

/** With a full stop at its end. */
export const ended = text => text.trim() + (/[.!?]\s*$/.test(text) ? '' : '.');

/** The same with a capital at its beginning; not for text that may begin with a name. */
export const sentence = text => ended(text.trim().charAt(0).toUpperCase() + text.trim().slice(1));

export const listed = words => (words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`);

/** The first three, and how many more there are. */
export const few = names => (names.length > 3 ? `${names.slice(0, 3).join(', ')} and ${names.length - 3} more` : listed(names));

/** A length of time: "773 ms", "2.4 s", "5 min", "3 h", "12 days". */
export function span(ms) {
  if (ms < 1000) return `${Math.round(ms)} ms`;
  if (ms < 10_000) return `${(ms / 1000).toFixed(1)} s`;
  if (ms < 90_000) return `${Math.round(ms / 1000)} s`;
  if (ms < 90 * 60_000) return `${Math.round(ms / 60_000)} min`;
  return ms < 36 * 3_600_000 ? `${Math.round(ms / 3_600_000)} h` : many(Math.round(ms / 86_400_000), 'day');
}

/** A near miss, or the event that reports one. */
export const silence = ({ silentMs, allowedMs, cause }) =>
  `silent for ${span(silentMs)} (${allowedMs ? `${span(allowedMs)} allowed` : 'no limit'}), likely cause: ${cause}`;

export const timeOf = text => clock.format(new Date(text));

export const dayOf = text => day.format(new Date(text));

export const isToday = text => dayOf(text) === dayOf(Date.now());

export const ago = text => {
  const ms = Date.now() - new Date(text);
  return ms < 5000 ? 'just now' : `${span(ms)} ago`;
};
