// npm run bench -- start [--only sandbox|attached|commands|launcher] [--runs N] [--deb FILE]: the start of the
// installed package, against the same Electron with an empty app, and the checkout's launcher against the bundle.
// Prints JSON. --deb measures a package that was built before.
// --against COMMIT compares the rows sandbox and attached with that commit; --unpackaged then runs the checkouts.
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { parseArgs } from 'node:util'
import { openTrial } from '../scripts/package/trial.mjs'
import { startDisplay } from '../scripts/setup/display.mjs'
import { runStep, SetupFailure } from '../scripts/setup/failure.mjs'
import { inRoot } from '../scripts/setup/places.mjs'
import { prepareDesktop, prepareTests } from '../scripts/setup/steps.mjs'
import { BASELINE } from './compare/builds.ts'
import { measureCommands } from './start/commands.mjs'
import { compareStarts } from './start/compared.mjs'
import { startEtcd } from './start/etcd.mjs'
import { measureLauncher } from './start/launcher.mjs'
import { measureWindow } from './start/window.mjs'

const ROWS = {
  /** A local cluster of 3 nodes, which the first run creates. */
  sandbox: (stage) => measureWindow(stage, [], { pssMegabytes: 350, firstPaintRatio: 1.2, usableRatio: 1.8 }),
  /** One attached cluster and no sandbox. */
  attached: (stage) =>
    withAttachedEtcd(stage.trial, 'attached', async (args, stopConsole) => {
      await stopConsole()
      return measureWindow(stage, args, { lastKnownRatio: 1.7, usableRatio: 2.6, memoryRatio: 1.4 })
    }),
  /** `--version`, and `status` against a running console. */
  commands: (stage) =>
    withAttachedEtcd(stage.trial, 'commands', (args) =>
      measureCommands(stage, args, { versionRatio: 1.5, statusRatio: 2.5 }),
    ),
  /** `--version` in the checkout. It needs no package. */
  launcher: ({ runs }) => measureLauncher(runs, { launcherRatio: 2.5 }),
}

/** Runs `measure` while a console, with its data in the folder `name`, observes a real etcd of 3 members. */
async function withAttachedEtcd(trial, name, measure) {
  const etcd = await startEtcd()
  const args = ['--data', path.join(trial.home, name)]
  const serve = trial.start(['serve', '--no-sandbox-cluster', ...args])
  const stopConsole = () => (serve.child.kill(), serve.ended)
  try {
    await Promise.race([once(serve.child.stdout, 'data'), serve.ended])
    const { code, stderr } = await trial.start([
      'cluster',
      'attach',
      `etcd://${etcd.endpoints.join()}`,
      'orders',
      ...args,
    ]).ended
    if (code !== 0) throw new Error(`etcd was not attached: ${stderr}`)
    return await measure(args, stopConsole)
  } finally {
    await stopConsole()
    await etcd.close()
  }
}

/**
 * Copies Electron to a place that the ordinary user may read. The result makes a script of start/ the whole app of that
 * copy, and returns the executable.
 */
function copyElectron(electron, trial) {
  const folder = path.join(trial.folder, 'empty')
  const app = path.join(folder, 'resources', 'app')
  cpSync(electron.dist, folder, { recursive: true })
  execFileSync('cp', ['-p', path.join(trial.app, 'chrome-sandbox'), folder])
  return (main) => {
    rmSync(app, { recursive: true, force: true })
    mkdirSync(app)
    cpSync(inRoot('bench', 'start', main), path.join(app, main))
    writeFileSync(path.join(app, 'package.json'), JSON.stringify({ name: 'empty', main }))
    execFileSync('chmod', ['-R', 'go+rX', folder])
    // Otherwise the first flush of the app waits for the files that were just copied.
    execFileSync('sync')
    return path.join(folder, 'electron')
  }
}

// Standard output is for the JSON.
console.log = console.error
await runStep(async () => {
  if (process.platform !== 'linux') throw new SetupFailure('This benchmark measures the .deb.', 'run it on Linux.')
  const rows = BASELINE ? ['sandbox', 'attached'] : Object.keys(ROWS)
  const { values } = parseArgs({
    options: {
      only: { type: 'string', multiple: true, default: rows },
      runs: { type: 'string', default: '5' },
      unpackaged: { type: 'boolean' },
      deb: { type: 'string' },
    },
  })
  const unknown = values.only.find((name) => !rows.includes(name))
  if (unknown !== undefined)
    throw new SetupFailure(`There is no row ${unknown}.`, `give --only one of ${rows.join(', ')}.`)
  const runs = Math.max(1, Number(values.runs))
  if (values.only.every((name) => name === 'launcher')) {
    process.stdout.write(`${JSON.stringify({ launcher: ROWS.launcher({ runs }) }, null, 2)}\n`)
    return
  }
  await prepareTests()
  if (BASELINE) {
    const result = await compareStarts(values.only, runs, !values.unpackaged)
    process.stdout.write(`${JSON.stringify(result, null, 2)}\n`)
    return
  }
  const electron = await prepareDesktop()
  const [trial, screen] = [await openTrial(electron, values.deb), await startDisplay()]
  if (trial.whyNot !== null) console.error(`Measuring the unpacked files: ${trial.whyNot}.`)
  try {
    const stage = { trial, runs, env: { DISPLAY: screen.display }, emptyApp: copyElectron(electron, trial) }
    const result = {
      electron: electron.version,
      cpus: os.cpus().length,
      installed: trial.whyNot === null,
      chromiumSandbox: trial.hasSandbox,
    }
    for (const name of values.only) result[name] = await ROWS[name](stage)
    process.stdout.write(`${JSON.stringify(result, null, 2)}\n`)
  } finally {
    await trial.close()
    screen.stop()
  }
})
