/** The one client of a page. It imports only the type of the API, so no code of the server reaches the browser. */
import { connect } from 'quorate/browser';
import type { api } from './api.ts';

export const client = connect<typeof api>('/api');
