import { availableParallelism } from 'node:os'
import path from 'node:path'
import { defineConfig } from '@playwright/test'
import { useTemporaryKey } from './scripts/setup/test-key.mjs'
import type { Options } from './test/e2e/support'

useTemporaryKey()

const output = process.env['QUORATE_E2E_OUTPUT'] ?? path.join(import.meta.dirname, 'test-results', 'e2e')
/**
 * What only the real window has, the first hour and one night in it, hosts over SSH, a real stack, and a group of each
 * kind. The other stories are told in a browser, which shows the same pages.
 */
const IN_WINDOW =
  /\/(desktop|everyday|guide|hosts|life|navigation|night|open-recording|passwords|functions|security|sandbox|sandbox-protocols|sites|stack|theory-link)\.spec\.ts$/
const IN_BOTH = /\/restart\.spec\.ts$/

export default defineConfig<Options>({
  tsconfig: './tsconfig.base.json',
  testDir: 'test/e2e',
  outputDir: path.join(output, 'tests'),
  // Members in Electron share its part of the processor with the page. Beside a second story on two cores, the page
  // starves.
  workers: availableParallelism() > 2 ? 2 : 1,
  fullyParallel: false,
  timeout: 90_000,
  expect: { timeout: 15_000 },
  reporter: [['list'], ['json', { outputFile: path.join(output, 'report.json') }]],
  // A trace films every story, and costs as much as the story. Ask for one with `--trace on`.
  use: { actionTimeout: 15_000, navigationTimeout: 30_000, screenshot: 'only-on-failure' },
  projects: [
    { name: 'desktop', testMatch: [IN_WINDOW, IN_BOTH], workers: 1, use: { transport: 'desktop' } },
    { name: 'browser', testIgnore: IN_WINDOW, workers: 1, use: { transport: 'loopback' } },
  ],
})
