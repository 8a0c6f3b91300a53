/** `embed` looks for the module of each key in this folder. */
export { default } from '../sales.ts';
