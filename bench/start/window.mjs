// From the start of the window to a quorate cluster on screen, in turns with an empty window; then the memory of all
// processes.
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { familyOf, readOf } from '../../scripts/package/processes.mjs'
import { judged, median, rounded } from './figures.mjs'

export const RUN_TIMEOUT_MS = 90_000
/** The first run stays open for this long, so that it saves its code cache. */
export const CACHING_MS = 6_000
const SETTLE_MS = 10_000

export const kindOf = (command) =>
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

async function measureStart(start, isWeighed, staysForMs = 0) {
  const startedAtMs = Date.now()
  const { child, said, ended } = start()
  const timer = setTimeout(() => child.kill('SIGKILL'), RUN_TIMEOUT_MS)
  await Promise.race([once(child.stdout, 'data'), ended])
  if (said.stdout === '') throw new Error(`The window reported nothing: ${said.stderr.slice(-500)}`)
  const memory = isWeighed ? await sleep(SETTLE_MS).then(() => memoryOf(child.pid)) : null
  await sleep(staysForMs)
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

/** The first run fills the caches, and is reported apart. */
export async function measureWindow({ trial, runs, env, emptyApp }, args, budgets) {
  const switches = trial.hasSandbox ? [] : ['--no-sandbox']
  const file = emptyApp('empty-window.mjs')
  const rounds = []
  for (let run = 0; run <= runs; run++) {
    const empty = await measureStart(() => trial.start(switches, { env, file }), run === runs)
    const own = await measureStart(
      () => trial.start([...switches, '--report-start', ...args], { env }),
      run === runs,
      run === 0 ? CACHING_MS : 0,
    )
    console.error(
      `run ${run}: empty window ${empty.firstPaintMs} ms, first paint ${own.firstPaintMs} ms, last known ${own.lastKnownMs ?? '-'} ms, shell ${own.shellMs} ms, usable ${own.usableMs} ms`,
    )
    rounds.push({ ...own, emptyMs: empty.firstPaintMs, emptyMemory: empty.memory })
  }
  const all = (name) => rounds.slice(1).map((each) => each[name])
  const [emptyMs, firstPaintMs, shellMs, usableMs] = ['emptyMs', 'firstPaintMs', 'shellMs', 'usableMs'].map((name) =>
    median(all(name)),
  )
  const lastKnownMs = median(all('lastKnownMs').map((ms) => ms ?? Infinity))
  const { memory: idle, emptyMemory } = rounds.at(-1)
  const figures = {
    pssMegabytes: idle.pssMegabytes,
    memoryRatio: idle.pssMegabytes / emptyMemory.pssMegabytes,
    firstPaintRatio: firstPaintMs / emptyMs,
    lastKnownRatio: lastKnownMs / emptyMs,
    usableRatio: usableMs / emptyMs,
  }
  return {
    firstRunMs: rounds[0].usableMs,
    firstPaintMs,
    lastKnownMs,
    shellMs,
    usableMs: {
      median: usableMs,
      min: Math.min(...all('usableMs')),
      max: Math.max(...all('usableMs')),
      runs: all('usableMs'),
    },
    idle,
    emptyWindow: { firstPaintMs: emptyMs, ...emptyMemory },
    budgets: judged(figures, budgets),
  }
}
