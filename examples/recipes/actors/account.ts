/** The account of the guide to durable actors. */
export { default, Overpaid } from '../../library/actors/account.ts';
