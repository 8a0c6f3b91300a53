/** Stands in for the work of a cluster: gives all answers together at the end of the turn, as to a batch. */
export function instantAnswers(): <Answer>(answer: Answer) => Promise<Answer> {
  let waiting: (() => void)[] = [];
  const answerAll = (): void => {
    const answered = waiting;
    waiting = [];
    for (const answer of answered) answer();
  };
  return (answer) =>
    new Promise((resolve) => {
      if (waiting.length === 0) setImmediate(answerAll);
      waiting.push(() => resolve(answer));
    });
}
