#!/usr/bin/env node
// npx quorate …: the command line, run from the checkout. Builds what changed first; what set-up says goes to standard
// error.
import './setup/supported-node.mjs'
import { ensureDependencies } from './setup/dependencies.mjs'
import { runStep } from './setup/failure.mjs'
import { runInForeground } from './setup/launch.mjs'
import { inRoot } from './setup/places.mjs'

// Standard output belongs to the command: its JSON is read by programs.
console.log = console.error
// As in src/main/cli/exit-codes.ts: 0, 1 and 2 are answers of commands.
const FAILED = 6

await runStep(async () => {
  await ensureDependencies()
  // As in src/main/cli/main.ts, the command ends with the process that launched it.
  process.env.QUORATE_LAUNCHER_PID = String(process.pid)
  const { prepareBuild } = await import('./setup/steps.mjs')
  await prepareBuild()
  const args = process.argv.slice(2)
  // A command that runs under a lock may take its time to end, and the lock must not go before it. A probe undoes its
  // faults first, and a scenario removes its scratch folder.
  const isPatient = ['data', 'probe', 'theory'].includes(args[0])
  const options = { isCommand: true, isPatient, reloads: args[0] === 'serve' }
  process.exit(await runInForeground(process.execPath, [inRoot('out', 'main', 'cli.js'), ...args], options))
}, FAILED)
