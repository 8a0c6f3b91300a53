/** An actor that keeps notes in the memory of its node. */
import { defineServiceActor } from 'quorate';

export default defineServiceActor<string, string>(({ node }) => {
  const notes: string[] = [];
  return { receive: (note) => `${node} has ${notes.push(note)}` };
});
