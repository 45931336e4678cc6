// The start of two builds, in turn: elapsed and processor time until the first summary.
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { globSync, mkdtempSync, rmSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { familyOf, readOf } from '../../scripts/package/processes.mjs'
import { trialEnvironment } from '../../scripts/package/trial.mjs'
import { startDisplay } from '../../scripts/setup/display.mjs'
import { isRoot } from '../../scripts/setup/launch.mjs'
import { desktopEnvironment, prepareBuild, prepareDesktop } from '../../scripts/setup/steps.mjs'
import { BASELINE, CURRENT, inTurn, ratioOf } from '../compare/builds.ts'
import { startEtcd } from './etcd.mjs'
import { median } from './figures.mjs'
import { CACHING_MS, kindOf, RUN_TIMEOUT_MS } from './window.mjs'

const RATIO_MAX = 0.75
const TICK_MS = 10

/** By kind of process. `node` is the console and the local members. */
function cpuMsOf(pid) {
  const used = { all: 0 }
  for (const each of familyOf(pid)) {
    const fields = readOf(each.pid, 'stat').split(') ').at(-1).split(' ').map(Number)
    for (const kind of ['all', kindOf(each.command)])
      used[kind] = (used[kind] ?? 0) + TICK_MS * (fields[11] + fields[12] || 0)
  }
  return used
}

async function measureStart([file, ...args], env, staysForMs) {
  const startedAtMs = Date.now()
  const child = spawn(file, args, { env, timeout: RUN_TIMEOUT_MS })
  let said = ''
  child.stderr.on('data', (text) => (said += text))
  const ended = once(child, 'exit')
  const [report] = await Promise.race([once(child.stdout, 'data'), ended.then(() => [])])
  if (report === undefined) throw new Error(`The window reported nothing: ${said.slice(-2000)}`)
  const cpuMs = cpuMsOf(child.pid)
  await sleep(staysForMs)
  child.kill()
  await ended
  return { usableMs: JSON.parse(report).usableAtMs - startedAtMs, cpuMs }
}

function summaryOf([firstRun, ...runs]) {
  const medianOf = (kind) => [kind, median(runs.map(({ cpuMs }) => cpuMs[kind] ?? 0))]
  const allMs = runs.map(({ usableMs }) => usableMs)
  return {
    usableMs: median(allMs),
    allMs,
    cpuMs: Object.fromEntries(Object.keys(runs[0].cpuMs).map(medianOf)),
    firstRun,
  }
}

/** Attaches a cluster through a console that runs only for that. */
async function attach({ root }, address, data) {
  const quorate = (...args) =>
    spawn(process.execPath, ['out/main/cli.js', ...args, ...data], { cwd: root, stdio: ['ignore', 'pipe', 2] })
  const server = quorate('serve', '--no-sandbox-cluster')
  const ended = once(server, 'exit')
  await Promise.race([once(server.stdout, 'data'), ended])
  const [code] = await once(quorate('cluster', 'attach', address, 'orders'), 'exit')
  server.kill()
  await ended
  if (code !== 0) throw new Error(`${address} was not attached.`)
}

async function compareRow(row, { folder, commands, env, runs }) {
  const etcd = row === 'attached' ? await startEtcd() : null
  const dataOf = ({ name }) => ['--data', path.join(folder, `${name}-${row}`)]
  const switches = ['--report-start', ...(isRoot() ? ['--no-sandbox'] : []), ...(etcd ? ['--no-sandbox-cluster'] : [])]
  try {
    if (etcd) await inTurn((build) => attach(build, `etcd://${etcd.endpoints.join()}`, dataOf(build)))
    const rounds = []
    for (let run = 0; run <= runs; run++) {
      const start = (build) =>
        measureStart([...commands.get(build), ...switches, ...dataOf(build)], env, run === 0 ? CACHING_MS : 0)
      rounds.push(await inTurn(start))
      console.error(`${row} ${run}: ${JSON.stringify(rounds.at(-1))}`)
    }
    const [current, baseline] = ['current', 'baseline'].map((side) => summaryOf(rounds.map((each) => each[side])))
    const ratios = [
      ...ratioOf('time until the first summary', { current, baseline }, ({ usableMs }) => usableMs, RATIO_MAX),
      ...ratioOf('CPU until the first summary', { current, baseline }, ({ cpuMs }) => cpuMs.all, RATIO_MAX),
    ]
    return { ratios, current, baseline }
  } finally {
    await etcd?.close()
  }
}

/** Returns the executable. */
function pack({ root, name }, folder, electron) {
  const output = path.join(folder, name)
  execFileSync(process.execPath, ['scripts/package.mjs', 'dir', '--output', output], {
    cwd: root,
    env: trialEnvironment(electron),
    stdio: ['ignore', 2, 2],
  })
  // Otherwise the first flush of the app waits for the files that were just written.
  execFileSync('sync')
  return globSync(path.join(output, '*-unpacked', 'quorate'))[0]
}

/** Neither package is installed, since only one could be. */
export async function compareStarts(rows, runs, isPackaged) {
  const electron = await prepareDesktop()
  await prepareBuild()
  const [screen, folder] = [await startDisplay(), mkdtempSync(path.join(os.tmpdir(), 'quorate-start-'))]
  try {
    const commandOf = (build) => (isPackaged ? [pack(build, folder, electron)] : [electron.executable, build.root])
    const commands = new Map([BASELINE, CURRENT].map((build) => [build, commandOf(build)]))
    const env = { ...process.env, ...desktopEnvironment(electron), DISPLAY: screen.display }
    const result = { electron: electron.version, isPackaged }
    for (const row of rows) result[row] = await compareRow(row, { folder, commands, env, runs })
    return result
  } finally {
    screen.stop()
    rmSync(folder, { recursive: true, force: true, maxRetries: 10 })
  }
}
