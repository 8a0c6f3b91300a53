// @module-tag slow
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe } from 'vitest';
import { ways } from '../ways.ts';
import { testWorkflows } from './on-clusters.ts';

const folder = mkdtempSync(join(tmpdir(), 'quorate-workflows-'));
afterAll(() => rmSync(folder, { recursive: true }));

describe('on three members', () =>
  testWorkflows(async () => ways['on three members']?.(mkdtempSync(join(folder, 'cluster-'))) ?? [], 1));
