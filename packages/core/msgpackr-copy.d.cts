export { Packr } from 'msgpackr/pack';
