/**
 * npm run bench -- healthy-hour: runs three members under the default load for an hour, and prints the alerts and
 * incidents that came of it. It writes what the members said to the file that `healthy-hour.test.ts` plays through the
 * rules.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { brotliCompressSync } from 'node:zlib'
import { LOAD_DEFAULTS } from '#contract/load'
import { MEMORY_ONLY_SECRET_STORE } from '#contract/ports'
import { diff, fromJson, toJson, type Result } from '#core/base'
import type { NodeObservation } from '#core/observation'
import { childProcesses } from '#console/hosts'
import { createConsole } from '#console/service'
import { channelPair } from '#wire/channel'
import { clientOver } from '#wire/client'

const [START_MS, HOUR_MS, LOOK_EVERY_MS] = [20_000, 3_600_000, 200]
const FILE = 'test/scenarios/incidents/healthy-hour.ndjson.br'

/** No rule reads these, and they would be most of the file. */
const LEFT_OUT =
  /^(extras|bytes|inUseBytes|bytesPerSecond|messagesPerSecond|memory-bytes|proposals-pending|\w+-p\d+-ms)$/
/** Rounded up to a power of two, so that each is at least as bad as it was. */
const ROUNDED = /^(rttMs|silentForMs|flush-sustained-ms)$/

function thinned(key: string, value: unknown): unknown {
  if (LEFT_OUT.test(key)) return key === 'extras' || key === 'messagesPerSecond' ? {} : { unknown: 'not-measured' }
  if (typeof value !== 'number') return value
  return ROUNDED.test(key)
    ? 2 ** Math.ceil(Math.log2(Math.max(value, key === 'silentForMs' ? 256 : 16)))
    : Math.round(value)
}

function value<Value>(result: Result<Value>): Value {
  if (!result.ok) throw new Error(result.error.message)
  return result.value
}

const log = { info: console.error, warn: console.error, error: console.error }
const dataDirectory = mkdtempSync(path.join(tmpdir(), 'quorate-hour-'))
const service = value(
  await createConsole({
    dataDirectory,
    version: 'bench',
    transport: 'loopback',
    forkAgent: childProcesses({ agentEntry: path.join(import.meta.dirname, 'agent.mjs'), log }),
    programs: import.meta.dirname,
    secrets: MEMORY_ONLY_SECRET_STORE,
    nativeBinding: null,
    firstCluster: false,
    log,
    nowMs: Date.now,
    notify: () => undefined,
  }),
)
const [near, far] = channelPair()
service.connect(far)
const client = clientOver(near)
const { id: clusterId } = value(await client.call('sandbox.create', { name: 'healthy', nodes: 3 }))
await pause(START_MS)
value(await client.call('load.start', { clusterId, settings: LOAD_DEFAULTS }))

const fromMs = Date.now()
const latest = new Map<string, NodeObservation>()
/** A member, and what it says differently from last time. */
const lines: string[] = []
while (Date.now() - fromMs < HOUR_MS + 1_000) {
  for (const whole of value(await client.call('clusters.view', { clusterId })).moment.observations) {
    const said = fromJson(JSON.stringify(JSON.parse(toJson(whole), thinned))) as NodeObservation
    const patch = diff(latest.get(said.nodeId) ?? null, said)
    if (patch !== undefined) lines.push(toJson([said.nodeId, patch]))
    latest.set(said.nodeId, said)
  }
  await pause(LOOK_EVERY_MS)
}
const alerts = value(await client.call('health.list', { clusterId, resolvedSinceMs: fromMs, limit: 100 }))
const incidents = value(await client.call('incidents.list', { clusterId, fromMs, toMs: null, limit: 100 }))
client.close()
await service.stop()
rmSync(dataDirectory, { recursive: true })
writeFileSync(FILE, brotliCompressSync(lines.join('\n')))
console.log(JSON.stringify({ observations: lines.length, alerts, incidents }, null, 2))
