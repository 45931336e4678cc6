/**
 * npm run bench -- functions [--only latency,unwanted]: the time from an event to a function's first line, beside a
 * bare spawn of the same program, and the cost of events that no function wants. Exit code 1 if a budget is missed.
 */
import { execFileSync, spawn } from 'node:child_process'
import { subscribe } from 'node:diagnostics_channel'
import { once } from 'node:events'
import { constants, mkdtempSync, openSync, rmSync } from 'node:fs'
import { Socket } from 'node:net'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { Functions } from '#console/functions'
import { storagePorts } from '#console/functions/ports.fixture'
import { atEnd, judgeParts, millisecondsOf, percentile, type Figure } from './fleet/stage'

const [ROUNDS, UNWANTED, OVERHEAD_MS_MAX] = [200, 10_000, 50]
const CLUSTER = { id: 'c', name: 'orders', kind: 'etcd', isManaged: false }
const { values } = parseArgs({ options: { only: { type: 'string' } } })

/** The domain on a real database, with one function whose first line writes to a named pipe. */
function setUp() {
  const folder = mkdtempSync(path.join(tmpdir(), 'quorate-functions-'))
  const pipe = path.join(folder, 'pipe')
  execFileSync('mkfifo', [pipe])
  const signals = new Socket({ fd: openSync(pipe, constants.O_RDWR | constants.O_NONBLOCK) })
  const command = ['/bin/sh', '-c', `echo >${pipe}`]
  const functions = new Functions({
    file: path.join(folder, 'functions.db'),
    nativeBinding: null,
    programs: '',
    runsForCommand: false,
    nowMs: Date.now,
    log: console,
    ...storagePorts([{ name: 'first-line', clusterId: null, on: ['member.down'], command }]),
    notices: { raise: () => undefined, withdraw: () => undefined },
    pollIntervalMs: () => 1_000,
    clusters: () => [CLUSTER],
    cluster: () => CLUSTER,
    viewOf: () => null,
    network: () => {
      throw new Error('This benchmark uses no SSH host.')
    },
    ha: {
      role: () => null,
      term: () => null,
      status: () => null,
      identity: () => null,
      nameOf: () => null,
      onChange: () => undefined,
    },
    onSetAside: () => undefined,
  })
  functions.start()
  atEnd(() => (signals.destroy(), functions.close().then(() => rmSync(folder, { recursive: true }))))
  const emit = (kind: string, name: string): void => {
    const sentence = { key: 'event.node-up', parameters: { name } }
    functions.onHappening({
      event: { kind, atMs: Date.now(), clusterId: CLUSTER.id, nodeId: name, severity: 'info', sentence },
    })
  }
  const untilFirstLine = (start: () => unknown): Promise<number> =>
    millisecondsOf(() => (start(), once(signals, 'data')))
  return { functions, command, emit, untilFirstLine }
}

async function latency(): Promise<readonly Figure[]> {
  const {
    functions,
    command: [program = '', ...args],
    emit,
    untilFirstLine,
  } = setUp()
  const [bare, delivered]: [number[], number[]] = [[], []]
  for (let round = 0; round < ROUNDS; round += 1) {
    bare.push(await untilFirstLine(() => spawn(program, args)))
    await sleep(5)
    delivered.push(await untilFirstLine(() => emit('node-down', `n${round}`)))
    while (functions.open().dispatcher.active().length > 0) await sleep(5)
  }
  const [bareP95, functionP95] = [percentile(bare, 0.95), percentile(delivered, 0.95)]
  const from = { bareP95, functionP95, bareP50: percentile(bare, 0.5), functionP50: percentile(delivered, 0.5) }
  return [
    {
      what: 'event to first line, p95 above a bare spawn, ms',
      value: functionP95 - bareP95,
      atMost: OVERHEAD_MS_MAX,
      from,
    },
  ]
}

async function unwanted(): Promise<readonly Figure[]> {
  const { emit, untilFirstLine } = setUp()
  let processes = 0
  subscribe('child_process', () => (processes += 1))
  const tookMs = await millisecondsOf(async () => {
    for (let i = 0; i < UNWANTED; i += 1) emit('node-up', `n${i}`)
  })
  await sleep(500)
  const started = processes
  await untilFirstLine(() => emit('node-down', 'n1'))
  return [
    { what: `processes for ${UNWANTED} events that no function wants`, value: started, atMost: 0, from: { tookMs } },
    { what: 'processes for one event that is wanted', value: processes - started, atLeast: 1 },
  ]
}

await judgeParts(
  new Map([
    ['latency', latency],
    ['unwanted', unwanted],
  ]),
  values.only,
)
