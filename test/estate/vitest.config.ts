/** The test bed needs Vitest, which builds the command line for it. */
import { defineConfig } from 'vitest/config'

export default defineConfig({
  test: {
    include: ['test/estate/run.ts'],
    globalSetup: './test/integration/support/bundle.ts',
    disableConsoleIntercept: true,
    // The run keeps its own deadline.
    testTimeout: 0,
  },
})
