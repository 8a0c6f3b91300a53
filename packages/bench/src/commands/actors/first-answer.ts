/** A process that imports one library, starts its pool, and prints the milliseconds until the first answer. */
const [url, bytes, beganMs] = [new URL('./works.js', import.meta.url), new Uint8Array(16), performance.now()];
if (process.argv[2] === 'piscina') {
  const { Piscina } = await import('piscina');
  await new Piscina({ filename: url.href }).run(bytes, { name: 'sha256' });
} else {
  const { startPool } = await import('@quorate/core');
  await (await startPool(url)).ask(['sha256', bytes]);
}
process.stdout.write(`${performance.now() - beganMs}`);
