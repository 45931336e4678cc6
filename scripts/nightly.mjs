// npm run nightly [-- --help]: what takes longer than test:full allows. Exit code 1 if any part failed.
import './setup/supported-node.mjs'
import { ensureDependencies } from './setup/dependencies.mjs'
import { runStep } from './setup/failure.mjs'
import { ensureNode } from './setup/node.mjs'

await runStep(async () => {
  await ensureDependencies()
  await ensureNode(import.meta.url)
  // The table of parts does not load on an older Node.
  const { runCommand } = await import('./nightly/command.mjs')
  await runCommand()
})
