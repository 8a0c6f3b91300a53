/** A report over all tickets. It needs `storage.postgres.actors: 'rows'`, which gives SQL their view. */
import type { Pool } from 'pg';

export async function backlog(pool: Pool) {
  const { rows } = await pool.query<{ owner: string; open: number; oldest: Date }>(`
    select owner, count(*)::int as open, min(created_at) as oldest
    from quorate_views.ticket where is_open
    group by owner order by open desc, owner`);
  return rows;
}
