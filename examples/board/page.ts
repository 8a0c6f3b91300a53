/** The page of the README's board. It needs the types of the DOM, so only the test of the README compiles it. */
import { connect } from 'quorate/browser';
import type { api } from './server.ts';

const client = connect<typeof api>('/api');
const input = document.body.appendChild(document.createElement('input'));
const list = document.body.appendChild(document.createElement('pre'));
const post = () => client.note.at(crypto.randomUUID()).post(input.value);
input.onchange = () => post().catch((error) => alert(error.details?.issues?.[0].message ?? error));
client.latest.watch({}).subscribe(({ view }) => list.replaceChildren(view?.join('\n') ?? ''));
