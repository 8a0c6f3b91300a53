/** This stands for the client of a payment provider, which executes each idempotency key once. */
const keys = new Set<string>();

function once(key: string, line: string): void {
  if (!keys.has(key)) console.log(line);
  keys.add(key);
}

export const bank = {
  charge: async (cents: number, { key }: { key: string }) => once(key, `charged ${cents} for ${key}`),
  async void(payment: string, { key }: { key: string }) {
    keys.add(payment);
    once(key, `voided ${payment}`);
  },
};
