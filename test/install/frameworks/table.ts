/** What the sections of the guide on frameworks say in prose, and what each framework's own template provides. */

export interface Framework {
  /** The heading of its section. */
  readonly name: string;
  readonly dependencies: readonly string[];
  readonly devDependencies: readonly string[];
  /** The files of a new project. */
  readonly template: Readonly<Record<string, string | object>>;
  /** Further fields of its manifest. */
  readonly manifest?: object;
  /** The blocks of its section. */
  readonly files: readonly string[];
  /** Its section has no scripts, but takes those of Fastify with this name in place of `server`. */
  readonly entry?: string;
  /** Whether the shared files lie under `src`. */
  readonly usesSrc?: true;
  /** Rewrites an import of the shared files. */
  readonly importOf?: (path: string) => string;
  /** What is deployed. With `package-lock.json`, the production dependencies are installed beside it. */
  readonly deployed: readonly string[];
  /** The folder of its output whose files it serves to anyone. */
  readonly served?: string;
  /** A page whose code on the server imports the actor, the task and the workflow. */
  readonly page?: Readonly<Record<string, string>>;
  /** Keeps the development server on loopback, at the port of the test. */
  readonly devFlags?: string;
  /** Whether the development server replaces its thread or process after an edit of an actor. */
  readonly restarts?: true;
}

export const sharedFiles = [
  'actors/room.ts',
  'actors/notify.ts',
  'lib/tidy.ts',
  'lib/quorate.ts',
  'lib/api.ts',
];

export const nativeTask = 'actors/thumbnail.ts';

const besideOutput = ['.quorate', 'package.json', 'package-lock.json'];
const withAlias = {
  strict: true,
  skipLibCheck: true,
  target: 'es2022',
  module: 'esnext',
  moduleResolution: 'bundler',
  paths: { '@/*': ['./*'] },
};

export const frameworks: readonly Framework[] = [
  {
    name: 'Next.js',
    dependencies: ['next@16', 'react@19', 'react-dom@19'],
    devDependencies: ['typescript@5', '@types/react@19'],
    template: {
      'tsconfig.json': { compilerOptions: withAlias, include: ['**/*.ts', '.next/types/**/*.ts'] },
      'app/layout.jsx': 'export default ({ children }) => <html><body>{children}</body></html>;',
    },
    files: ['next.config.mjs', 'instrumentation.ts', 'lib/start.ts', 'app/api/[...path]/route.ts'],
    deployed: ['.next/standalone'],
    served: '.next/static',
    page: {
      'app/page.jsx': `
        import order from '../actors/order';
        import { quorate } from '../lib/quorate';
        export const dynamic = 'force-dynamic';
        export default async () => <p>Rooms of {Object.keys({ ...(await quorate.open()), ...order }).length}</p>;`,
    },
    devFlags: '--hostname $HOST',
  },
  {
    name: 'Nuxt',
    dependencies: ['nuxt@4'],
    devDependencies: [],
    template: {
      'nuxt.config.ts': `export default defineNuxtConfig({ compatibilityDate: '2026-01-01', devtools: { enabled: false } });`,
      'app/app.vue': '<template><p>Rooms</p></template>',
      'tsconfig.json': {
        files: [],
        references: ['app', 'server', 'shared', 'node'].map((part) => ({
          path: `./.nuxt/tsconfig.${part}.json`,
        })),
      },
    },
    manifest: { scripts: { postinstall: 'nuxt prepare' } },
    files: ['server/plugins/quorate.ts', 'server/routes/api/[...].ts'],
    importOf: (path) => path.replace('@/', '~~/'),
    deployed: ['.output'],
    served: '.output/public',
    page: {
      'server/middleware/page.ts': `
        import order from '~~/actors/order';
        export default defineEventHandler((event) => { event.context.order = order; });`,
    },
    restarts: true,
    devFlags: '--host $HOST --port $PORT',
  },
  {
    name: 'SvelteKit',
    dependencies: [],
    devDependencies: [
      '@sveltejs/kit@3',
      '@sveltejs/adapter-node@6',
      '@sveltejs/vite-plugin-svelte@7',
      'svelte@5',
      'vite@8',
    ],
    template: {
      'vite.config.js': `
        import adapter from '@sveltejs/adapter-node';
        import { sveltekit } from '@sveltejs/kit/vite';
        export default { plugins: [sveltekit({ adapter: adapter() })] };`,
      'tsconfig.json': { extends: '$app/tsconfig', include: ['src'] },
      'src/app.html': '<html><head>%sveltekit.head%</head><body><div>%sveltekit.body%</div></body></html>',
    },
    manifest: { imports: { '#lib/*': './src/lib/*' } },
    files: ['src/hooks.server.ts', 'src/routes/api/[...path]/+server.ts'],
    usesSrc: true,
    importOf: (path) => path.replace('@/lib/tidy', '#lib/tidy.js'),
    deployed: ['build', ...besideOutput],
    served: 'build/client',
    page: {
      'src/routes/+page.svelte': '<script>let { data } = $props();</script><p>Rooms of {data.count}</p>',
      'src/routes/+page.server.js': `
        import { quorate } from '#lib/quorate.js';
        import order from '../actors/order';
        export const load = async () => ({ count: Object.keys({ ...(await quorate.open()), ...order }).length });`,
    },
    devFlags: '--host $HOST --port $PORT',
  },
  {
    name: 'NestJS',
    dependencies: [
      '@nestjs/common@12',
      '@nestjs/core@12',
      '@nestjs/platform-express@12',
      'reflect-metadata@0.2',
      'rxjs@7',
    ],
    devDependencies: ['@nestjs/cli@12', 'typescript@6'],
    template: {
      'nest-cli.json': { sourceRoot: 'src', compilerOptions: { deleteOutDir: true } },
      'tsconfig.json': {
        compilerOptions: {
          strict: true,
          skipLibCheck: true,
          target: 'es2023',
          module: 'nodenext',
          declaration: true,
          experimentalDecorators: true,
          emitDecoratorMetadata: true,
          rootDir: './src',
          outDir: './dist',
          types: ['node'],
        },
        include: ['src'],
      },
    },
    files: ['src/main.ts'],
    restarts: true,
    usesSrc: true,
    importOf: (path) => `${path.replace('@/', '../')}.js`,
    deployed: ['dist', ...besideOutput],
  },
  {
    name: 'Fastify',
    dependencies: ['fastify@5'],
    devDependencies: ['tsx@4'],
    template: { 'tsconfig.json': { compilerOptions: withAlias } },
    files: ['server.ts'],
    restarts: true,
    deployed: ['dist', ...besideOutput],
  },
  {
    name: 'Express',
    dependencies: ['express@5'],
    devDependencies: ['tsx@4'],
    template: { 'tsconfig.json': { compilerOptions: withAlias } },
    files: ['express.ts'],
    entry: 'express',
    restarts: true,
    deployed: ['dist', ...besideOutput],
  },
  {
    name: 'Other frameworks',
    dependencies: ['hono@4', '@hono/node-server@1'],
    devDependencies: ['tsx@4'],
    template: { 'tsconfig.json': { compilerOptions: withAlias } },
    files: ['hono.ts'],
    entry: 'hono',
    restarts: true,
    deployed: ['dist', ...besideOutput],
  },
];
