import { getQuorate } from '../../lib/quorate';

export async function POST(request: Request) {
  const { users } = await getQuorate();
  await users.at(await request.text()).signUp();
  return new Response('ok');
}
