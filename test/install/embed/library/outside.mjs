/** The app's I/O, which the tests replace. */
const unmocked = () => Promise.reject(new Error('This has no mock.'));

export const mail = { send: unmocked };
export const bank = { charge: unmocked };
