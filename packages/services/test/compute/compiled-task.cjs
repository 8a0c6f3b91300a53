/** A task as a compiler emits it for CommonJS. */
Object.defineProperty(exports, '__esModule', { value: true });
exports.default = require('@quorate/services').defineTask((number) => 2 * number);
