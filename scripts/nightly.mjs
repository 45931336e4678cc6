// npm run nightly [-- --help]: what takes longer than test:full allows. Exit code 1 if any part failed.
import './setup/supported-node.mjs'
import { runCommand } from './nightly/command.mjs'
import { ensureDependencies } from './setup/dependencies.mjs'
import { runStep } from './setup/failure.mjs'

await runStep(async () => {
  await ensureDependencies()
  await runCommand()
})
