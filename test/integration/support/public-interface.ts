/** Describes the public interface as lines of text: commands, flags, exit codes, JSON keys and HTTP routes. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import type { Command } from 'commander'
import { onTestFinished, vi } from 'vitest'
import { inRoot } from '#scripts/setup/places.mjs'
import { inertProgram } from '#test/docs/program'
import { built } from './built'
import { runHere } from './command-here'
import { EtcdTestCluster } from './etcd-cluster'
import { temporaryFolder } from './folders'
import { FULL_DISK_LOG } from './full-disk-log'
import { freePorts } from './ports'
import { until } from './until'

/** Lists the commands, with their flags and choices. */
export async function describeCommands(): Promise<string[]> {
  const describe = (command: Command, name: string): string[] => [
    `command ${name}`,
    ...command.options.flatMap(({ short, long, argChoices = [] }) =>
      [short, long, ...argChoices.map((choice) => `${long}=${choice}`)].flatMap((flag) =>
        flag === undefined ? [] : `command ${name} ${flag}`,
      ),
    ),
    ...command.commands.flatMap((sub) => describe(sub, `${name} ${sub.name()}`)),
  ]
  return describe(await inertProgram(), 'quorate')
}

/** Lists the fields and enumerated values of a JSON Schema, however its alternatives and references are arranged. */
function fieldsOf(schema: unknown, at: string, root: unknown, seen: readonly string[] = []): string[] {
  if (typeof schema !== 'object' || schema === null) return []
  return Object.entries(schema).flatMap(([key, value]: [string, never]) => {
    if (key === 'enum' || key === 'const') return [value].flat().map((each) => `${at} = ${JSON.stringify(each)}`)
    if (key === 'properties')
      return Object.entries(value).flatMap(([name, each]) => [
        `${at}.${name}`,
        ...fieldsOf(each, `${at}.${name}`, root, seen),
      ])
    if (key === 'name') return `${at} ${String(value)}`
    if (key !== '$ref') return fieldsOf(value, key === 'items' ? `${at}[]` : at, root, seen)
    const target = String(value)
      .split('/')
      .slice(1)
      .reduce((parent, name) => (parent as Record<string, unknown>)[name], root)
    return seen.includes(value) ? [] : fieldsOf(target, at, root, [...seen, value])
  })
}

/** Lists the keys of the configuration file, and the routes of the HTTP API with their parameters and bodies. */
export function describeSchemas(): string[] {
  const read = (file: string): unknown => JSON.parse(readFileSync(inRoot(file), 'utf8'))
  const config = read('resources/quorate.schema.json')
  const api = read('docs/reference/openapi.json') as { paths: Record<string, Record<string, Record<string, unknown>>> }
  const routes = Object.entries(api.paths).flatMap(([route, methods]) =>
    Object.entries(methods).flatMap(([method, { parameters, requestBody }]) => [
      `${method} ${route}`,
      ...fieldsOf([parameters, requestBody], `${method} ${route} takes`, api),
    ]),
  )
  return [...fieldsOf(config, 'yaml ', config), ...routes]
}

/** A command line. `=> TEXT` repeats it until its output contains the text. Uppercase words are placeholders. */
const steps = (text: string): string[] => text.trim().split(/\s*\n\s*/)

const WITHOUT_CONSOLE = steps(`
  --version
  nonsense
  observe demo --nonsense
  observe demo --json DATA
  observe etcd://127.0.0.1:1 --json
  observe ETCD_URL --timeout nonsense
  observe ETCD_URL --json
  observe ETCD_URL --ca MISSING
  serve --port 99999 DATA
  cluster status --json DATA
  cluster up --nodes 2 DATA
  cluster fault kill n1 DATA
  data get k DATA
  check LINEARIZABLE --model register --json
  check STALE --model register --json
  check MISSING --model register
  check LINEARIZABLE --model nonsense
  sim --protocol raft --seed 1 --json
  sim --protocol nonsense
  maelstrom nonsense
  theory list --json
  theory run nonsense
  hosts --ssh-config SSH_CONFIG --json
  completion bash
  completion nonsense
  config check MISSING
  restore MISSING DATA
  anomalies MISSING
  diagnose --logs FULL_DISK_LOG --json DATA
  diagnose --logs MISSING DATA
  diagnose ETCD_URL --for 1s --json DATA
`)

/** These run with --data. */
const WITH_CONSOLE = steps(`
  cluster up demo --nodes 3
  cluster up demo --nodes 3 --json
  observe demo --json => "quorate"
  observe nonsense --json
  cluster status --json
  cluster status nonsense
  cluster recover demo
  cluster recover demo --accept-loss
  cluster recover nonsense
  cluster options demo
  cluster options demo --set nonsense=1
  cluster options demo --cancel
  cluster lie demo n1 forge
  cluster transfer n9
  cluster member remove n9
  cluster member promote n1
  cluster fault kill n9
  cluster fault cut n1 n1
  cluster fault slow n1 n2 --loss nonsense
  cluster fault heal nonsense
  data put k v --json
  data get k --json
  data get nonsense --json
  data get k --timeout nonsense
  data append k w --json
  data cas k vw x --json
  data cas k nonsense x --json
  data scan --json
  data add k 1 --json
  data delete k --json
  data enqueue q v --json
  data dequeue q --json
  data dequeue empty --json
  data add c 2 --json
  data count c --json
  data holder l --json
  data lock l DATA -- false
  data put k v --consistency causal --session s --json
  data session list --json
  data session delete s --json
  data transactions --json
  probe demo --seconds 1 --faults none --yes --json
  alerts receivers add --webhook http://127.0.0.1:1/ --json
  alerts receivers --json
  alerts receivers remove nonsense --json
  plan demo --json
  plan demo nonsense --json
  plan demo switchover --json
  apply PLAN --yes --json
  operations show PLAN --json
  operations demo --json
  apply 00000000 --yes --json
  cluster member add --learner --json
  cluster member remove n4 --json
  cluster fault kill n1
  observe demo --json => "at-risk"
  alerts --json => "firing"
  incidents --json => "untilMs"
  events --json
  alerts silence --for 1h --reason test --json
  alerts silences --json
  alerts unsilence nonsense --json
  cluster fault kill n2
  observe demo --json => "no-quorum"
  data put k v --timeout 1
  cluster stop demo --json
  cluster attach ETCD_URL orders --json
  observe orders --json => "leader"
  status --json
  cluster list --json
  cluster mode orders --json
  cluster mode orders nonsense
  cluster operator orders --json
  cluster critical orders --json
  cluster canary orders --json
  cluster place orders n1 --host db1 --zone a --json
  impact db1 --json
  cluster service orders --json
  readiness orders --json
  readiness accept orders nonsense --reason test --json
  acceptance list --json
  parameters orders --json
  plan orders stop n1 --json
  maintenance start db1 --dry-run --json
  maintenance start nonsense --yes --json
  maintenance list --json
  maintenance end db1 --json
  apply PLAN --json --yes
  resolve orders --json
  resolve orders --role replica --json
  resolve nonsense --json
  discovery --json
  service register web 127.0.0.1:1 --ttl 30s --json
  service list --json
  service deregister web --json
  route add orders --to primary --listen ROUTE_PORT --name db --json
  route list --json => "serving"
  route remove db --json
  route mesh --json
  function add note --on leader.changed --json DATA -- true
  function list --json
  function triggers --json
  function remove note --json
  token create kim --role operator --json
  token list --json
  token revoke kim --json
  site list --json
  approve --json
  audit verify --json
  cluster setup orders --yes --skip-hosts --json
  cluster detach orders --json
  cluster remove demo
  cluster remove demo --yes --json
`)

/** Keys that depend on the moment: which metric has a value yet, and which messages went to which member. */
const TRANSIENT_KEY = /\.(vitals|storage|links\[\])\..*\.unknown$|\.messagesPerSecond\.|\.extras\..*\.n\d+$/

/** Lists the paths of all keys. Member ids that are used as keys become `*`. */
function keysOf(value: unknown, at = ''): string[] {
  if (Array.isArray(value)) return value.flatMap((each) => keysOf(each, `${at}[]`))
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap(([key, each]) => {
    const here = `${at}.${/^(n\d+|[0-9a-f]{12,})$/.test(key) ? '*' : key}`
    return TRANSIENT_KEY.test(here) ? [] : [here, ...keysOf(each, here)]
  })
}

function start(argv: readonly string[]) {
  const child = spawn(process.execPath, [built.cliEntry, ...argv], { stdio: ['ignore', 'pipe', 'pipe'] })
  const output = { stdout: '', stderr: '' }
  for (const name of ['stdout', 'stderr'] as const) child[name].on('data', (part) => (output[name] += String(part)))
  return { child, output, ended: once(child, 'close').then(([code]) => ({ code: code as number, ...output })) }
}

function writeInputs(folder: string): Record<string, string[]> {
  const history = (read: number): string =>
    ['invoke :f :write :value 1', 'ok :f :write :value 1', 'invoke :f :read :value nil', `ok :f :read :value ${read}`]
      .map((event) => `{:process 0 :type :${event}}\n`)
      .join('')
  const files = {
    FULL_DISK_LOG,
    LINEARIZABLE: history(1),
    STALE: history(2),
    SSH_CONFIG: 'Host one\n  HostName 127.0.0.1\n',
  }
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(folder, name), text, { mode: 0o600 })
  return Object.fromEntries([...Object.keys(files), 'MISSING'].map((name) => [name, [path.join(folder, name)]]))
}

async function describeRoutes(url: string, data: string): Promise<string[]> {
  const status = async (route: string, init?: RequestInit): Promise<number> =>
    (await fetch(new URL(route, url), init)).status
  const lines = await Promise.all(
    ['/', '/console', '/metrics'].map(async (route) => `route GET ${route} = ${await status(route)}`),
  )
  if (!lines.includes('route GET /metrics = 401')) return lines
  const headers = { authorization: `Bearer ${readFileSync(path.join(data, 'metrics-token'), 'utf8').trim()}` }
  const metrics = await (await fetch(new URL('/metrics', url), { headers })).text()
  return [...lines, ...Array.from(metrics.matchAll(/^# TYPE (.*)$/gm), ([, family]) => `route GET /metrics ${family}`)]
}

/** These start threads or processes of the build. Other commands run in this process. */
const NEEDS_PROCESS = /^(sim|probe|diagnose|cluster up|data lock) /
/**
 * Repeated like the steps with `=>`. The outcome of a write is unknown while the last member still leads, and the
 * console has a fault only once a delivery has failed.
 */
const SETTLING = ['data put k v --timeout 1', 'status --json']
/** How long a step with `=>` is repeated for keys that appear later than its text. */
const SETTLE_MS = 20_000

/** Runs every step. */
export async function describeBehaviour(promised: ReadonlySet<string>): Promise<string[]> {
  const data = temporaryFolder()
  // Which positions are unknown depends on etcd's version, so this is Debian's, as in the recordings.
  vi.stubEnv('PATH', `/usr/bin${path.delimiter}${process.env['PATH']}`)
  const etcd = await EtcdTestCluster.start({ members: 1 }).finally(() => vi.unstubAllEnvs())
  onTestFinished(() => etcd.close())
  const placeholders: Record<string, string[]> = {
    ...writeInputs(temporaryFolder()),
    DATA: ['--data', data],
    ROUTE_PORT: (await freePorts(1)).map(String),
    ETCD_URL: [`etcd://${etcd.endpoints[0]}`],
  }
  const lines: string[] = []
  const perform = async (step: string, label = step): Promise<void> => {
    const [command = '', awaited = ''] = step.split(' => ')
    const argv = command.split(' ').flatMap((word) => placeholders[word] ?? word)
    const expected = [...promised].filter((line) => /^(exit|key) (.*?)( = \d+| \.\S+)$/.exec(line)?.[2] === label)
    const endMs = performance.now() + SETTLE_MS
    const found = await until(step, 60_000, async () => {
      const { code, stdout } = await (NEEDS_PROCESS.test(command) ? start(argv).ended : runHere(...argv))
      const keys = stdout.startsWith('{') ? keysOf(JSON.parse(stdout)) : []
      if (keys.includes('.plan.id')) placeholders['PLAN'] = [(JSON.parse(stdout) as { plan: { id: string } }).plan.id]
      const own = [`exit ${label} = ${code}`, ...keys.map((key) => `key ${label} ${key}`)]
      const mayRepeat = awaited !== '' || SETTLING.includes(label)
      const isSettled = !mayRepeat || performance.now() > endMs || expected.every((line) => own.includes(line))
      return stdout.includes(awaited) && isSettled && own
    })
    lines.push(...found)
  }
  for (const step of WITHOUT_CONSOLE) await perform(step)
  const serve = start(['serve', '--no-sandbox-cluster', '--data', data])
  onTestFinished(async () => {
    serve.child.kill()
    await serve.ended
  })
  const url = await until('the address', 30_000, () => /Quorate is at (http:\S+)/.exec(serve.output.stdout)?.[1])
  /** Commit and flush times are exported only once a member has measured writes for a while. */
  const scrapeWhileWriting = async (): Promise<void> => {
    const [endMs, expected] = [
      performance.now() + 2 * SETTLE_MS,
      [...promised].filter((line) => line.startsWith('route ')),
    ]
    await until('the metrics', 120_000, async () => {
      await start(['data', 'put', 'measured', 'v', '--data', data]).ended
      lines.push(...(await describeRoutes(url, data)))
      return performance.now() > endMs || expected.every((line) => lines.includes(line))
    })
  }
  /** The lag of a killed leader has no trend, whereas that of a killed follower has one. */
  const makeVictimLead = () =>
    until('n1 to lead', 60_000, async () => {
      await start(['cluster', 'transfer', 'n1', '--data', data]).ended
      const { stdout } = await start(['observe', 'demo', '--json', '--data', data]).ended
      return JSON.parse(stdout).summary.leaderId === 'n1'
    })
  for (const step of WITH_CONSOLE) {
    if (step === 'cluster fault kill n1') await makeVictimLead()
    await perform(step.includes('DATA') ? step : step.replace(/( =>|$)/, ' DATA$1'), step)
    if (step.startsWith('data count')) await scrapeWhileWriting()
  }
  return lines
}
