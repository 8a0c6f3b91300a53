/** Leaves a file behind when it is loaded. A test copies it to a place from which no node may load anything. */
import { writeFileSync } from 'node:fs';

writeFileSync(new URL('./loaded', import.meta.url), '');
