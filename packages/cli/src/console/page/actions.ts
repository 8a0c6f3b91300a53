/** The buttons that change something. */
import { byPosition, type Rendering, renderEach } from './children.ts';
import { element, inWrittenOrder, setText } from './dom.ts';
import type { Action, Button } from './messages.ts';
import { showOutcome } from './outcome.ts';

/** Dispatches the event `performed` on `window` when the server has answered. */
export async function perform(action: Action): Promise<void> {
  const { isOk, text } = await fetch('action', { method: 'POST', body: JSON.stringify(action) }).then(
    async (response) => ({ isOk: response.ok, text: await response.text() }),
    () => ({ isOk: false, text: 'the console does not answer' }),
  );
  showOutcome(isOk ? 'good' : 'bad', isOk ? text : `Failed: ${text}`);
  dispatchEvent(new Event('performed'));
}

/**
 * @param subject what the buttons act on, for screen readers
 * @param keyOf by default a button keeps the focus when it gets another action, as a switch does
 */
export function renderButtons(
  parent: HTMLElement,
  buttons: readonly Button[],
  subject = '',
  keyOf: Rendering<Button, HTMLElement>['keyOf'] = byPosition,
): void {
  renderEach(parent, buttons, {
    keyOf,
    create: () => element('button'),
    update(button, { label, action, confirm: question, isDisabled = false, isPressed }) {
      setText(button, label);
      button.dataset['action'] = JSON.stringify(action);
      button.ariaLabel = subject === '' ? null : `${label} ${subject}`;
      // Unlike `disabled`, this keeps the focus on the button.
      button.ariaDisabled = `${isDisabled}`;
      button.ariaPressed = isPressed?.toString() ?? null;
      button.onclick = async () => {
        if ([button.ariaDisabled, button.ariaPressed, button.ariaBusy].includes('true')) return;
        if (question !== undefined && !confirm(inWrittenOrder(question))) return;
        button.ariaBusy = 'true';
        await perform(action);
        button.ariaBusy = null;
      };
    },
  });
}
