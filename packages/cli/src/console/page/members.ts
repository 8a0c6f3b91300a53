/** A card for each node. */
import { renderButtons } from './actions.ts';
import { renderEach } from './children.ts';
import { byId, duration, element, setText, whole } from './dom.ts';
import type { Member, Overview } from './messages.ts';
import { reignName } from './vocabulary.ts';

/** Each role has its own word and its own symbol; the colour only repeats them. */
const roles: Readonly<Record<string, readonly [label: string, symbol: string, tone: string]>> = {
  leader: ['Leader', '★', 'lead'],
  follower: ['Follower', '●', 'plain'],
  candidate: ['Candidate', '▲', 'warn'],
  learner: ['Learner', '○', 'warn'],
  starting: ['Starting', '◐', 'warn'],
  silent: ['No answer', '?', 'warn'],
  unreachable: ['Unreachable', '✕', 'bad'],
  down: ['Down', '✕', 'bad'],
  failed: ['Failed', '!', 'bad'],
};

export function renderMembers(overview: Overview): void {
  const template = byId<HTMLTemplateElement>('member').content.firstElementChild as HTMLElement;
  renderEach(byId('members'), overview.members, {
    keyOf: ({ name }) => name,
    create: () => template.cloneNode(true) as HTMLElement,
    update: (card, member) => renderMember(card, member, overview),
  });
}

function renderMember(card: HTMLElement, member: Member, { algorithm, epoch, groupCount }: Overview): void {
  const { name, address = '', role, notes, log, leads, syncMs, buttons } = member;
  const [label, symbol, tone] = roles[role] ?? [role, '?', 'warn'];
  const part = (field: string) => card.querySelector(`.${field}`) as HTMLElement;
  card.dataset['tone'] = tone;
  card.ariaLabel = `Node ${name}`;
  const texts = {
    name,
    address,
    symbol,
    role: label,
    applied: whole(log?.applied),
    lag: whole(log?.lag),
    'term-name':
      reignName(log?.algorithm ?? algorithm) + (log && log.epoch !== epoch ? `, epoch ${log.epoch}` : ''),
    term: whole(log?.term),
    leads: leads === undefined ? '–' : `${whole(leads)} of ${whole(groupCount)}`,
    sync: duration(syncMs),
  };
  for (const [field, text] of Object.entries(texts)) setText(part(field), text);
  const share = log === undefined ? 0 : log.applied / Math.max(1, log.applied + log.lag);
  part('filled').style.width = `${100 * share}%`;
  renderEach(part('notes'), notes, { keyOf: String, create: () => element('span', 'note'), update: setText });
  renderButtons(part('buttons'), buttons, `node ${name}`);
}
