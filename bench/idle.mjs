// npm run bench -- idle [--only app|fleet|tray|shards] [--after 60] [--seconds 30]: what the app costs with nothing to do.
//   app     one Raft cluster of 3 nodes, with the window open and hidden
//   fleet   20 attached clusters and default settings, with the window closed
//   tray    in the tray, beside `serve`
//   shards  idle-shards.ts, which also takes --rounds
// --against COMMIT runs app and fleet beside that commit. Switches behind a further `--` go to Electron. It reads /proc.
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { runnerImport } from 'vite'
import { startDisplay } from '../scripts/setup/display.mjs'
import { runStep } from '../scripts/setup/failure.mjs'
import { isRoot } from '../scripts/setup/launch.mjs'
import { NEEDS, requireNeeds } from '../scripts/setup/packages.mjs'
import { inRoot } from '../scripts/setup/places.mjs'
import { desktopEnvironment, prepareBuild, prepareDesktop } from '../scripts/setup/steps.mjs'
import { BASELINE, CURRENT, ratioOf } from './compare/builds.ts'

const BUDGET = {
  open: { cpuPercent: 5, diskKilobytesPerSecond: 5 },
  hidden: { cpuPercent: 2, diskKilobytesPerSecond: 5 },
}
const TRAY_BUDGET = { extraCpuPercent: 1 }
const RATIOS_MAX = { open: 0.7, fleet: 0.3 }
const FLEET_CLUSTERS = 20
const TICKS_PER_SECOND = 100
const HIDING_MS = 3_000
const START_TIMEOUT_MS = 60_000
const STOP_TIMEOUT_MS = 10_000
const WINDOW = 'require("electron").BrowserWindow.getAllWindows()[0]'
const CLOSE_WINDOW = `require("electron").dialog.showMessageBox = async () => ({ response: 0 }); ${WINDOW}.close()`

function readProcess(pid) {
  try {
    const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1).split(' ').map(Number)
    const bytes = Number(/^write_bytes: (\d+)/m.exec(readFileSync(`/proc/${pid}/io`, 'utf8'))[1])
    return [{ pid: Number(pid), parent: fields[1], ticks: fields[11] + fields[12], bytes }]
  } catch {
    return [] // It has ended, or belongs to another user.
  }
}

function treeOf(pid) {
  const all = readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap(readProcess)
  const tree = all.filter((each) => each.pid === pid)
  for (const member of tree) tree.push(...all.filter((each) => each.parent === member.pid))
  return tree
}

async function costOf(pid, names, seconds) {
  const before = new Map(treeOf(pid).map((each) => [each.pid, each]))
  await sleep(seconds * 1000)
  const after = treeOf(pid)
  const rate = (some, key, unit) =>
    Math.round(
      (100 * some.reduce((sum, each) => sum + each[key] - (before.get(each.pid)?.[key] ?? 0), 0)) / unit / seconds,
    ) / 100
  const cost = (some) => ({
    cpuPercent: rate(some, 'ticks', TICKS_PER_SECOND / 100),
    diskKilobytesPerSecond: rate(some, 'bytes', 1000),
  })
  return {
    all: cost(after),
    byProcess: Object.fromEntries(
      [...Map.groupBy(after, (each) => names[each.pid] ?? 'others')].map(([name, some]) => [name, cost(some)]),
    ),
  }
}

/** Evaluates in the main process. No debugger touches the page: a test driver would keep it visible. */
async function inMain(address, expression) {
  const socket = new WebSocket(address)
  await once(socket, 'open')
  socket.send(
    JSON.stringify({
      id: 1,
      method: 'Runtime.evaluate',
      params: { expression, includeCommandLineAPI: true, awaitPromise: true, returnByValue: true },
    }),
  )
  const { result, exceptionDetails } = JSON.parse((await once(socket, 'message'))[0].data).result
  socket.close()
  if (exceptionDetails) throw new Error(result.description)
  return result.value
}

const namesIn = (address) =>
  inMain(
    address,
    'Object.fromEntries(require("electron").app.getAppMetrics().map(({ pid, type, name }) => [pid, name ?? { Browser: "main", Tab: "page" }[type] ?? type]))',
  )

/** Waits for the console, then returns the address of the main process's debugger. */
async function started(child, data) {
  let said = ''
  child.stderr.on('data', (chunk) => (said += chunk))
  const endMs = Date.now() + START_TIMEOUT_MS
  while (!existsSync(`${data}/console.json`)) {
    if (child.exitCode !== null || Date.now() > endMs) throw new Error(`The app does not run: ${said.slice(-500)}`)
    await sleep(100)
  }
  return /Debugger listening on (\S+)/.exec(said)[1]
}

async function measure({ child, main: address }, seconds) {
  const expectInPage = async (condition) => {
    if (!(await inMain(address, `${WINDOW}.webContents.executeJavaScript(${JSON.stringify(condition)})`)))
      throw new Error(`In the page this does not hold: ${condition}`)
  }
  await expectInPage('!document.hidden && /Healthy/.test(document.body.innerText)')
  const names = await namesIn(address)
  const open = await costOf(child.pid, names, seconds)
  await inMain(address, `${WINDOW}.hide()`)
  await sleep(HIDING_MS)
  await expectInPage('document.hidden')
  const hidden = await costOf(child.pid, names, seconds)
  return {
    open: open.all,
    hidden: hidden.all,
    budget: BUDGET,
    byProcess: { open: open.byProcess, hidden: hidden.byProcess },
  }
}

async function withApp(switches, environment, work, { root } = CURRENT) {
  const electron = await prepareDesktop()
  await prepareBuild()
  const screen = await startDisplay()
  // Not in the temporary folder: where that lies in memory, no write is counted.
  const data = mkdtempSync(inRoot('out', 'idle-'))
  const args = [...(isRoot() ? ['--no-sandbox'] : []), '--inspect=0', '--lang=en-US', ...switches, root, '--data', data]
  const child = spawn(electron.executable, args, {
    env: { ...process.env, ...desktopEnvironment(electron), ...environment, DISPLAY: screen.display },
    stdio: ['ignore', 'ignore', 'pipe'],
  })
  const exited = once(child, 'exit')
  try {
    return await work(child, data)
  } finally {
    child.kill('SIGTERM')
    setTimeout(() => child.kill('SIGKILL'), STOP_TIMEOUT_MS).unref()
    await exited
    screen.stop()
    rmSync(data, { recursive: true, force: true })
  }
}

/** Runs the app of each build at the same time. `work` gets them in a list, and returns a result for each. */
async function withBuilds(switches, work) {
  const start = ([build, ...rest], apps) =>
    build
      ? withApp(
          switches,
          {},
          async (child, data) => start(rest, [...apps, { child, data, main: await started(child, data) }]),
          build,
        )
      : work(apps)
  const [current, baseline] = await start([CURRENT, BASELINE], [])
  return { current, baseline }
}

async function measureSandbox(switches, afterSeconds, seconds) {
  const both = await withBuilds(switches, async (apps) => {
    await sleep(afterSeconds * 1000)
    return Promise.all(apps.map((app) => measure(app, seconds)))
  })
  const ratios = ['open', 'hidden'].flatMap((state) =>
    ratioOf(`CPU with the window ${state}`, both, (each) => each[state].cpuPercent, RATIOS_MAX[state]),
  )
  return { ...both.current, ...(BASELINE && { baseline: both.baseline, ratios }) }
}

async function measureFleet(switches, afterSeconds, seconds) {
  const { startFleet, attachFleet, cleanUp } = (await runnerImport(inRoot('bench', 'idle', 'fleet.ts'))).module
  const both = await withBuilds([...switches, '--no-sandbox-cluster'], async (apps) => {
    for (const { main } of apps) await inMain(main, CLOSE_WINDOW)
    const primaries = await startFleet(FLEET_CLUSTERS)
    const listUnhealthy = await Promise.all(apps.map(({ data }) => attachFleet(data, primaries)))
    await sleep(afterSeconds * 1000)
    return Promise.all(
      apps.map(async ({ child, main }, at) => {
        if (await inMain(main, `Boolean(${WINDOW})`)) throw new Error('The window did not close.')
        return { ...(await costOf(child.pid, await namesIn(main), seconds)), unhealthy: await listUnhealthy[at]() }
      }),
    )
  }).finally(cleanUp)
  return { fleet: { ...both, ratios: ratioOf('CPU in the tray', both, ({ all }) => all.cpuPercent, RATIOS_MAX.fleet) } }
}

const support = async (file) => (await runnerImport(inRoot('test', file))).module

/** Closes the window, and measures the app and `serve` at the same time. Without `address`, each runs a sandbox. */
async function besideServe(address, switches, afterSeconds, seconds) {
  const session = await (await support('e2e/support/desktop-session.ts')).startDesktopSession()
  const panel = await session.startTray()
  const flags = address ? ['--no-sandbox-cluster'] : []
  const quorate = (...args) => session.start(process.execPath, inRoot('out', 'main', 'cli.js'), ...args)
  return withApp([...switches, ...flags], session.environment, async (child, data) => {
    const server = quorate('serve', ...flags, '--data', `${data}/serve`)
    const main = await started(child, data)
    await sleep((afterSeconds * 1000) / 3)
    for (const folder of address ? [data, `${data}/serve`] : []) {
      const [code] = await once(quorate('cluster', 'attach', address, 'orders', '--data', folder), 'exit')
      if (code !== 0) throw new Error(`${address} was not attached.`)
    }
    await inMain(main, CLOSE_WINDOW)
    const names = await namesIn(main)
    await sleep((afterSeconds * 2000) / 3)
    const [app, serve] = await Promise.all([
      costOf(child.pid, names, seconds),
      costOf(server.pid, { [server.pid]: 'console' }, seconds),
    ])
    const shown = await panel.toolTip()
    if ((await inMain(main, `Boolean(${WINDOW})`)) || !/Local cluster|orders/.test(shown) || server.exitCode !== null)
      throw new Error(`The app is not in the tray, or serve has ended: ${shown}`)
    server.kill()
    await once(server, 'exit')
    return { extraCpuPercent: Number((app.all.cpuPercent - serve.all.cpuPercent).toFixed(2)), app, serve }
  }).finally(session.close)
}

async function measureTray(...options) {
  await requireNeeds(
    [...NEEDS.desktopSession, ...NEEDS.tests.filter(({ name }) => name.startsWith('etcd'))],
    'The tray',
  )
  const etcd = await (await support('integration/support/etcd-cluster.ts')).EtcdTestCluster.start({ isCalm: true })
  const rows = [`etcd://${etcd.endpoints.join()}`, null].map((address) => besideServe(address, ...options))
  await Promise.allSettled(rows)
  await etcd.close()
  const [attached, sandbox] = await Promise.all(rows)
  return { tray: { attached, sandbox, budget: TRAY_BUDGET } }
}

function measureShards(options) {
  const args = Object.entries(options).map(([name, value]) => `--${name}=${value}`)
  const { stdout, status } = spawnSync(process.execPath, [inRoot('scripts', 'bench.mjs'), 'idle-shards', ...args], {
    stdio: ['ignore', 'pipe', 'inherit'],
    encoding: 'utf8',
  })
  process.exitCode = status ?? 1
  return { shards: stdout === '' ? 'not measured' : JSON.parse(stdout) }
}

// Standard output is for the JSON.
console.log = console.error
await runStep(async () => {
  const text = { type: 'string' }
  const {
    values: { only, ...options },
    positionals,
  } = parseArgs({ allowPositionals: true, options: { only: text, after: text, seconds: text, rounds: text } })
  const parts = ['app', 'fleet', ...(BASELINE ? [] : ['tray', 'shards'])]
  if (only !== undefined && !parts.includes(only)) {
    console.error(`Parts: ${parts.join(', ')}`)
    process.exit(2)
  }
  const runs = (part) => parts.includes(part) && (only ?? part) === part
  const times = [Number(options.after ?? 60), Number(options.seconds ?? 30)]
  const results = {
    ...(runs('app') && (await measureSandbox(positionals, ...times))),
    ...(runs('fleet') && (await measureFleet(positionals, ...times))),
    ...(runs('tray') && (await measureTray(positionals, ...times))),
    ...(runs('shards') && measureShards(options)),
  }
  process.stdout.write(`${JSON.stringify(results, null, 2)}\n`)
})
