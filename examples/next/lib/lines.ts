/** What the actor, its task, the API and the page share. */
export interface Line {
  number: number;
  author: string;
  text: string;
}

export const authorLengthMax = 30;
export const textLengthMax = 300;
