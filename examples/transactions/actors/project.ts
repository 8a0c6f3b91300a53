import { defineRejection } from 'quorate';
import { defineDurableActor } from 'quorate/services';

export const Gone = defineRejection('GONE');

export default defineDurableActor({
  state: { isOpen: false, notes: [] as string[] },
  methods: {
    openTenant({ state }) {
      state.isOpen = true;
    },
    write({ state }, note: string) {
      if (!state.isOpen) throw new Gone('There is no such project.');
      state.notes.push(note);
    },
    hear({ state, remove }, note: string) {
      if (!state.isOpen) return remove();
      state.notes.push(note);
    },
    delete: ({ remove }) => remove(),
  },
  transactions: {
    create([project, tenant]) {
      if (!tenant.state.isOpen) throw new Gone('There is no such tenant.');
      project.state.isOpen = true;
    },
  },
});
