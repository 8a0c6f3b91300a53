/** This stands for an app's sessions. Its tokens are public, so it is only good for a demonstration. */
const users = new Map([
  ['token-of-ada', { id: 'ada', isModerator: false }],
  ['token-of-alan', { id: 'alan', isModerator: false }],
  ['token-of-grace', { id: 'grace', isModerator: true }],
]);

/** A program sends its token in a header, and a page in a cookie. */
export function userOf({ headers }: Request) {
  const [, bearer] = headers.get('authorization')?.match(/^Bearer (.+)/) ?? [];
  const [, cookie] = headers.get('cookie')?.match(/(?:^|; )token=([^;]+)/) ?? [];
  return users.get(bearer ?? cookie ?? '');
}
