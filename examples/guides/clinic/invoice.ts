import { db, invoices } from './db.ts';
import { quorate } from './quorate.ts';

export async function invoice(id: string, number: number): Promise<void> {
  const app = await quorate.open();
  const later = await db.transaction(async (tx) => {
    const later = await app.afterCommit(tx);
    await later.actors.appointment.at(id).invoiced(number);
    await later.jobs.enqueue(app.tasks.mail, { number });
    await tx.insert(invoices).values({ number, appointment: id });
    return later;
  });
  await later.delivered();
}
