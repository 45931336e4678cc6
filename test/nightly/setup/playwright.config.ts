import { defineConfig } from '@playwright/test'

export default defineConfig({
  tsconfig: '../../../tsconfig.base.json',
  testMatch: '*.story.ts',
  outputDir: '../../../test-results/setup/tests',
  timeout: 480_000,
  expect: { timeout: 60_000 },
})
