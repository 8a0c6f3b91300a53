/** A member of the pool. An actor needs its own module, because it is loaded inside a node's thread. */
import { CodedError, defineActor, methods } from 'quorate/core';

export default defineActor(() => ({
  receive: methods({
    async links(url: string) {
      const response = await fetch(url);
      if (response.status === 404) throw new CodedError('ERR_NOT_FOUND', `${url} is a dead link`);
      if (!response.ok) throw new Error(`${url} has the status ${response.status}`);
      printNotice(response);
      return linksIn(await response.text(), url);
    },
  }),
}));

/** The links that stay on the page's site. */
function linksIn(html: string, page: string): string[] {
  const links = [...html.matchAll(/href="([^"]*)"/g)].map(([, href = '']) => new URL(href, page));
  return links.filter(({ origin }) => origin === new URL(page).origin).map(String);
}

/** This has a deliberate bug. Nothing catches what the callback throws, so an invalid header ends the whole node. */
function printNotice({ headers }: Response): void {
  const notice = headers.get('x-notice');
  if (notice !== null) setImmediate(() => console.log(JSON.parse(notice).text));
}
