// See `build/former-paths.js`.
module.exports = require('../cluster/side-entry.cjs');
