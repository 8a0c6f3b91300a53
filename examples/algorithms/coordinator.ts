/** A node loads an actor as the default export of a module. */
export { threePhaseCoordinator as default } from 'quorate/services';
