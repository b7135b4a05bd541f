// Runs TypeScript sources on Node.js 20, which cannot strip types itself: `node --import <this
// file> script.ts`.

import { register } from 'node:module';

register('./ts-hooks.mjs', import.meta.url);
