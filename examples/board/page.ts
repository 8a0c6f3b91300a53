/** The page of the README's board. It needs the types of the DOM, so only the test of the README compiles it. */
import { connect } from 'quorate/browser';
import type { api } from './server.ts';

const client = connect<typeof api>('/api');
const input = document.body.appendChild(document.createElement('input'));
const list = document.body.appendChild(document.createElement('pre'));
input.onchange = () => client.note.at(crypto.randomUUID()).post(input.value);
client.latest.watch({}).subscribe(({ view }) => list.replaceChildren(view?.join('\n') ?? ''));
