// npm run bench -- start [--runs N]: the installed package from its start to a window that shows the leader of 3 nodes,
// in turns with an empty window of the same Electron; then the memory of all processes. Prints JSON. The first run
// creates the cluster; the others find it.
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { cpSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { familyOf, readOf } from '../scripts/package/processes.mjs'
import { openTrial } from '../scripts/package/trial.mjs'
import { startDisplay } from '../scripts/setup/display.mjs'
import { runStep, SetupFailure } from '../scripts/setup/failure.mjs'
import { inRoot } from '../scripts/setup/places.mjs'
import { prepareDesktop, prepareTests } from '../scripts/setup/steps.mjs'

const BUDGET = { pssMegabytes: 350, firstPaintRatio: 1.2, usableRatio: 1.8 }
const RUN_TIMEOUT_MS = 90_000
const SETTLE_MS = 10_000

const rounded = (value) => Math.round(value * 100) / 100
const median = (values) => values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)]
const kindOf = (command) =>
  /--utility-sub-type=(\w+)/.exec(command)?.[1] ??
  /--type=(\S+)/.exec(command)?.[1] ??
  (command.startsWith('/bin/sh') ? 'reaper' : 'main')

/**
 * Proportional set size: what several processes share is counted once. `fileMegabytes` of it are mapped files,
 * Electron's code above all.
 */
function memoryOf(pid) {
  const megabytes = (some, field) =>
    rounded(
      some.reduce(
        (sum, each) =>
          sum + Number(new RegExp(`^${field}:\\s*(\\d+)`, 'm').exec(readOf(each.pid, 'smaps_rollup'))?.[1]) / 1024,
        0,
      ),
    )
  const figures = (some) => ({
    processes: some.length,
    pssMegabytes: megabytes(some, 'Pss'),
    fileMegabytes: megabytes(some, 'Pss_File'),
  })
  const family = familyOf(pid)
  return {
    ...figures(family),
    byKind: Object.fromEntries(
      [...Map.groupBy(family, ({ command }) => kindOf(command))].map(([kind, some]) => [kind, figures(some)]),
    ),
  }
}

async function measureStart(start, isWeighed) {
  const startedAtMs = Date.now()
  const { child, said, ended } = start()
  const timer = setTimeout(() => child.kill('SIGKILL'), RUN_TIMEOUT_MS)
  await Promise.race([once(child.stdout, 'data'), ended])
  if (said.stdout === '') throw new Error(`The window reported nothing: ${said.stderr.slice(-500)}`)
  const memory = isWeighed ? await sleep(SETTLE_MS).then(() => memoryOf(child.pid)) : null
  child.kill()
  await ended
  clearTimeout(timer)
  return {
    ...Object.fromEntries(
      Object.entries(JSON.parse(said.stdout)).map(([name, atMs]) => [name.replace('At', ''), atMs - startedAtMs]),
    ),
    memory,
  }
}

/** Returns the command of the empty window, in a place that the ordinary user may read. */
function layOutEmpty(electron, trial) {
  const folder = path.join(trial.folder, 'empty')
  cpSync(electron.dist, folder, { recursive: true })
  cpSync(inRoot('bench', 'start', 'empty-window.mjs'), path.join(folder, 'window.mjs'))
  execFileSync('chmod', ['-R', 'go+rX', folder])
  execFileSync('cp', ['-p', path.join(trial.app, 'chrome-sandbox'), folder])
  return [path.join(folder, 'electron'), path.join(folder, 'window.mjs')]
}

async function measure(runs, electron, trial, env) {
  const switches = trial.hasSandbox ? [] : ['--no-sandbox']
  const [file, script] = layOutEmpty(electron, trial)
  // Else the first flush of a node waits for the files that were just copied.
  execFileSync('sync')
  const rounds = []
  for (let run = 0; run <= runs; run++) {
    const empty = await measureStart(() => trial.start([...switches, script], { env, file }), run === runs)
    const own = await measureStart(() => trial.start([...switches, '--report-start'], { env }), run === runs)
    console.error(
      `run ${run}: empty window ${empty.firstPaintMs} ms, first paint ${own.firstPaintMs} ms, usable ${own.usableMs} ms`,
    )
    rounds.push({ ...own, emptyMs: empty.firstPaintMs, emptyMemory: empty.memory })
  }
  const all = (name) => rounds.slice(1).map((each) => each[name])
  const [emptyMs, firstPaintMs, shellMs, usableMs] = ['emptyMs', 'firstPaintMs', 'shellMs', 'usableMs'].map((name) =>
    median(all(name)),
  )
  const { memory: idle, emptyMemory } = rounds.at(-1)
  const figures = {
    pssMegabytes: idle.pssMegabytes,
    firstPaintRatio: rounded(firstPaintMs / emptyMs),
    usableRatio: rounded(usableMs / emptyMs),
  }
  return {
    electron: electron.version,
    cpus: os.cpus().length,
    installed: trial.whyNot === null,
    sandbox: trial.hasSandbox,
    firstRunMs: rounds[0].usableMs,
    firstPaintMs,
    shellMs,
    usableMs: {
      median: usableMs,
      min: Math.min(...all('usableMs')),
      max: Math.max(...all('usableMs')),
      runs: all('usableMs'),
    },
    idle,
    emptyWindow: { firstPaintMs: emptyMs, ...emptyMemory },
    budgets: Object.fromEntries(
      Object.entries(BUDGET).map(([name, budget]) => [
        name,
        { measured: figures[name], budget, met: figures[name] <= budget },
      ]),
    ),
  }
}

// Standard output is for the JSON.
console.log = console.error
await runStep(async () => {
  if (process.platform !== 'linux') throw new SetupFailure('This benchmark measures the .deb.', 'run it on Linux.')
  const { values } = parseArgs({ options: { runs: { type: 'string', default: '5' } } })
  await prepareTests()
  const [electron, trial, screen] = [await prepareDesktop(), await openTrial(), await startDisplay()]
  if (trial.whyNot !== null) console.error(`Measuring the unpacked files: ${trial.whyNot}.`)
  try {
    process.stdout.write(
      `${JSON.stringify(await measure(Math.max(1, Number(values.runs)), electron, trial, { DISPLAY: screen.display }), null, 2)}\n`,
    )
  } finally {
    await trial.close()
    screen.stop()
  }
})
