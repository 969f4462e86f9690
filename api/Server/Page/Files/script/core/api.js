// Asks the daemon that served this page. Errors are its own problem documents, so that people read its words.

import { token } from './session.js';

const patienceMs = 8000;

/** What the daemon refused, or why it did not answer (status 0). */
export class Problem extends Error {
  constructor(status, type, title, detail) {
    super(detail);
    Object.assign(this, { status, type, title, detail });
  }
}

/**
 * Sends a request. Throws a Problem.
 * @param {string} path
 * @param {{ method?: string, body?: any, key?: string, tag?: string, bearer?: string }} [options]
 * @returns {Promise<{ value: any, tag: string | null }>} The value is undefined when it has not changed since the tag.
 */
export async function ask(path, { method = 'GET', body, key, tag, bearer = token() } = {}) {
  const headers = { Accept: 'application/json' };
  if (bearer) headers.Authorization = `Bearer ${bearer}`;
  if (body !== undefined) headers['Content-Type'] = 'application/json';
  if (key) headers['Idempotency-Key'] = key;
  if (tag) headers['If-None-Match'] = tag;
  const answer = await send(path, { method, headers, body: body === undefined ? undefined : JSON.stringify(body), signal: AbortSignal.timeout(patienceMs) });
  if (answer.status === 304) return { value: undefined, tag };
  const value = await read(answer);
  if (!answer.ok) throw problemOf(answer, value);
  return { value, tag: answer.headers.get('ETag') };
}

/** Opens a stream that is read as long as it lasts. Throws a Problem. */
export async function open(path, signal) {
  const headers = { Accept: 'text/event-stream' };
  if (token()) headers.Authorization = `Bearer ${token()}`;
  const answer = await send(path, { headers, signal });
  if (!answer.ok) throw problemOf(answer, await read(answer));
  return answer.body;
}

/** A key under which a request can be repeated without being done twice. */
export function newKey() {
  // Not randomUUID: over plain HTTP from another machine browsers do not have it.
  return Array.from(crypto.getRandomValues(new Uint8Array(16)), byte => byte.toString(16).padStart(2, '0')).join('');
}

async function send(path, options) {
  try {
    // Relative to the page, which a reverse proxy may serve below a prefix.
    return await fetch(`.${path}`, { ...options, cache: 'no-store', credentials: 'same-origin', redirect: 'error' });
  } catch (error) {
    throw noAnswer(error);
  }
}

async function read(answer) {
  try {
    return await answer.json();
  } catch (error) {
    if (answer.ok) throw noAnswer(error);
    return null;
  }
}

const noAnswer = error => new Problem(0, 'no-answer', 'No answer', error.name === 'TimeoutError' ? 'The daemon did not answer in time.' : 'The daemon can\'t be reached.');

const problemOf = (answer, value) => new Problem(
  answer.status, (value?.type ?? '').replace('urn:cluster:problem:', ''), value?.title ?? `Status ${answer.status}`, value?.detail ?? 'The daemon gave no reason.');
