/**
 * A build of msgpackr with a state of its own. The usual ones share their pool, their extensions and the native string
 * reader, which is meant for trusted input only, with an app that uses msgpackr too.
 *
 * It is required and not imported, because Node would search all of it for its exports in every thread.
 */
exports.Packr = require('msgpackr/index-no-eval').Packr;
