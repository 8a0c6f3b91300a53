/** A task: how many primes a block of numbers has. */
import { defineTask } from 'quorate/services';

export default defineTask(({ from, to }: { from: number; to: number }, { progress, put }) => {
  let count = 0;
  for (let number = from; number < to; number++) {
    if (isPrime(number)) count += 1;
    if (number % 10_000 === 0) progress((number - from) / (to - from));
  }
  put(`primes/${from}-${to}`, count); // written once, even if the task is retried
  return count;
});

function isPrime(number: number): boolean {
  for (let divisor = 2; divisor * divisor <= number; divisor++) if (number % divisor === 0) return false;
  return number > 1;
}
