/** The buttons that change something, and the message that reports the outcome. */
import { byId, element, inWrittenOrder, renderEach, setText } from './dom.ts';
import type { Action, Button } from './messages.ts';

const outcomeShownMs = 6_000;
let hiding: number | undefined;

/** Dispatches the event `performed` on `window` when the server has answered. */
export async function perform(action: Action): Promise<void> {
  const { isOk, text } = await fetch('action', { method: 'POST', body: JSON.stringify(action) }).then(
    async (response) => ({ isOk: response.ok, text: await response.text() }),
    () => ({ isOk: false, text: 'the console does not answer' }),
  );
  const outcome = byId('outcome');
  outcome.dataset['tone'] = isOk ? 'good' : 'bad';
  setText(outcome, isOk ? text : `Failed: ${text}`);
  clearTimeout(hiding);
  hiding = setTimeout(() => setText(outcome, ''), isOk ? outcomeShownMs : 2 * outcomeShownMs);
  dispatchEvent(new Event('performed'));
}

/** @param subject what the buttons act on, for screen readers */
export function renderButtons(parent: HTMLElement, buttons: readonly Button[], subject = ''): void {
  renderEach(
    parent,
    buttons,
    () => element('button'),
    (button, { label, action, confirm: question, isDisabled = false, isPressed }) => {
      setText(button, label);
      button.ariaLabel = subject === '' ? null : `${label} ${subject}`;
      // Unlike `disabled`, this keeps the focus on the button.
      button.ariaDisabled = `${isDisabled}`;
      button.ariaPressed = isPressed?.toString() ?? null;
      button.onclick = async () => {
        if (isDisabled || isPressed === true || button.ariaBusy === 'true') return;
        if (question !== undefined && !confirm(inWrittenOrder(question))) return;
        button.ariaBusy = 'true';
        await perform(action);
        button.ariaBusy = null;
      };
    },
  );
}
