/** A recording of format 1, of a real Patroni failover. Never replace the file: every later release must open it. */
import { readFileSync } from 'node:fs'
import path from 'node:path'
import { gunzipSync, gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import type { Role } from '#contract/access'
import { consoleContract } from '#contract/console'
import { quotedLines } from '#contract/diagnosis'
import { present, toJson, type Result } from '#core/base'
import { channelPair } from '#wire/channel'
import { clientOver, type ConsoleClient } from '#wire/client'
import { formatInEnglish } from '#console/engines/messages'
import type { Entry } from '#console/recordings/format/entries'
import { readRecording, writeRecording } from '#console/recordings/format/file'
import { Library } from '#console/recordings/library'
import { startReplay, WORKER_LIMITS } from '#console/recordings/replay-worker'
import { built } from './support/built'
import { eventsOf, startConsole, value } from './support/console'
import { temporaryFolder } from './support/folders'
import { sampleInput } from './support/sample-input'

const FILE = readFileSync(path.join(import.meta.dirname, 'data/version-1.qrec'))
const OPTIONS = { nativeBinding: null, log: console, nowMs: Date.now, programs: path.dirname(built.agentEntry) }
const open = (client: ConsoleClient, file: Buffer) =>
  client.call('recordings.open', { name: 'a.qrec', content: file.toString('base64') })
const codeOf = (result: Result<unknown>): string => (result.ok ? 'ok' : result.error.code)

test('format 1 opens, counts nowhere, refuses every change, and outlasts a restart until it is closed', async () => {
  const { client, service, notified } = await startConsole()
  const { id: recordingId, clusterId, incidentId, toMs } = value(await open(client, FILE))
  const { judgement, diagnosis, what, parts } = value(await client.call('incidents.get', { incidentId }))
  expect(judgement.lostWrites?.verdict).toBe('lost')
  for (const each of [judgement.title, ...what, ...parts.map(({ sentence }) => sentence)])
    expect(formatInEnglish(each)).not.toContain(each.key)
  const evidence = value(await client.call('incidents.evidence', { incidentId }))
  expect(quotedLines(evidence, diagnosis?.chain.flatMap(({ lineIds }) => lineIds) ?? [])).not.toEqual([])
  expect(value(await client.call('groups.view', { clusterId, atMs: toMs, groupId: null })).derivation.writes).toBe(
    'accepted',
  )

  const live = await Promise.all([
    client.call('clusters.status', {}),
    client.call('incidents.list', { clusterId: null, fromMs: 0, toMs: null, limit: 10 }),
    client.call('health.list', { clusterId: null, resolvedSinceMs: 0, limit: 10 }),
    client.call('operations.list', {}),
    client.call('history.extent', { clusterId: null }),
  ])
  expect(live.map((each) => value<unknown>(each))).toMatchObject([{ clusters: [] }, [], [], [], { fromMs: null }])
  expect([notified, (await eventsOf(client)).filter((each) => each.clusterId !== null)]).toEqual([[], []])

  const ids = { clusterId, incidentId, alertId: `${clusterId}/a/1`, id: `${recordingId}.0123abcd`, protocol: 'raft' }
  const answered = []
  for (const [name, { kind, access, input: schema }] of Object.entries(consoleContract)) {
    const input = sampleInput(schema, ids)
    if (kind !== 'call' || access === 'read' || !toJson(input ?? {}).includes(recordingId)) continue
    const code = codeOf(await client.call(name as never, input as never))
    if (code !== 'read-only' && code !== 'forbidden') answered.push(name)
  }
  expect(answered.sort()).toEqual([
    'activity.readNamed',
    'incidents.evidence',
    'incidents.lostCommits',
    'logs.read',
    'sessions.read',
  ])

  await service.stop()
  const { client: next } = await startConsole(service.dataDirectory)
  expect(value(await next.call('incidents.get', { incidentId })).judgement).toEqual(judgement)
  value(await next.call('recordings.close', { recordingId }))
  expect(codeOf(await next.call('incidents.get', { incidentId }))).toBe('not-found')
})

test('on a server, each caller sees of a recording what their role allows', async () => {
  const { client, service } = await startConsole()
  const { id: recordingId, clusterId, incidentId, fromMs, toMs } = value(await open(client, FILE))
  const period = { clusterId, fromMs, toMs }
  async function outcomesFor(role: Role, clusters: string[] | null): Promise<string[]> {
    const [near, far] = channelPair()
    service.connect(far, { name: role, access: role === 'viewer' ? 'read' : 'operate', clusters, channel: 'remote' })
    const caller = clientOver(near)
    return [
      await caller.call('incidents.get', { incidentId }),
      await caller.call('activity.read', period),
      await caller.call('activity.readNamed', period),
      await caller.call('incidents.evidence', { incidentId }),
      await caller.call('logs.read', { clusterId, sinceMs: 0 }),
      await caller.call('recordings.close', { recordingId }),
    ].map(codeOf)
  }
  const names = value(await client.call('recordings.list', {})).flatMap(({ clusters }) =>
    clusters.map(({ name }) => name),
  )
  expect(await outcomesFor('viewer', null)).toEqual(['ok', 'ok', 'forbidden', 'forbidden', 'forbidden', 'forbidden'])
  expect(await outcomesFor('operator', names)).not.toContain('ok')
  expect(await outcomesFor('operator', null)).toEqual(Array(6).fill('ok'))
})

test('anonymized, its operation and lost writes keep no name or path', async () => {
  const entries: Entry[] = []
  value(await readRecording(FILE, (entry) => entries.push(entry)))
  const file = present(await writeRecording(entries, { release: '0', isAnonymized: true }), 'it fits')
  const names = entries.flatMap(([kind, each]) => {
    if (kind === 'contents') return [...each.hosts, ...each.clusters.map(({ id }) => id)]
    return kind === 'members' ? each.expected.flatMap(({ name, endpoint }) => [name, endpoint]) : []
  })
  const text = gunzipSync(file).toString()
  expect(text).toContain('["operation"')
  expect(names.filter((name) => name !== '' && text.includes(name))).toEqual([])
  expect(/.{0,40}(\/[a-z]|\d+(\.\d+){3})/.exec(text)?.[0]).toBeUndefined()
  expect(codeOf(await open((await startConsole()).client, file))).toBe('ok')
})

test('a file that is damaged, newer or too large is refused with the reason', async () => {
  const { client } = await startConsole()
  const [header = '', contents = ''] = gunzipSync(FILE).toString().split('\n')
  const packed = (...lines: string[]): Buffer => gzipSync(lines.join('\n'), { level: 1 })
  const large = `["members",[{"clusterId":"c","atMs":1,"expected":[],"x":"${'x'.repeat(4_000_000)}"}]]`
  const cases: readonly (readonly [Buffer, RegExp])[] = [
    [Buffer.alloc(0), /not a Quorate recording/],
    [packed('{"other":1}'), /not a Quorate recording/],
    [packed(header.replace('"version":1', '"version":999')), /newer Quorate.*999/],
    [FILE.subarray(0, -100), /truncated/],
    [Buffer.from(FILE).fill(7, 1_000, 1_004), /cannot be unpacked/],
    [packed(header, contents), /incident is missing/],
    [packed(header, contents, '["observation",'), /Line 3 is malformed/],
    [packed(header, contents.replace('"id":"', '"id":"../')), /contents.clusters.0.id is invalid/],
    [packed(header, `["event",${'['.repeat(100)}${']'.repeat(100)}]`), /Line 2 is malformed/],
    [Buffer.alloc(3_000_001), /exceeds the maximum size of a recording/],
    [gzipSync(Buffer.alloc(65 * 1024 * 1024), { level: 1 }), /too large when unpacked/],
    [packed(header, large, ...Array<string>(100).fill('["members",{}]')), /too large when unpacked/],
    [packed(header, '["groups",[[]]]', '["groups",{"4000000000":[0]}]'), /too large when unpacked/],
  ]
  for (const [file, reason] of cases)
    expect(await open(client, file)).toMatchObject({ error: { message: expect.stringMatching(reason) } })
  expect(value(await client.call('recordings.list', {}))).toEqual([])
})

test('open recordings share one budget of memory', async () => {
  const bytes = value(await readRecording(FILE, () => undefined))
  const library = new Library(temporaryFolder(), OPTIONS, bytes)
  const openAnother = () => library.open(FILE, { name: 'b', shipped: 'failover' })
  const { id } = value(await library.open(FILE, { name: 'a' }))
  expect(codeOf(await openAnother())).toBe('too-large')
  value(library.close(id))
  expect(codeOf(await openAnother())).toBe('ok')
  library.unloadAll()
})

const withLines = (lines: readonly string[]): Buffer =>
  gzipSync(gunzipSync(FILE).toString() + lines.join('\n'), { level: 1 })

/** A small file that is costly to load. */
function withLongSeries(count: number): Buffer {
  const ones = Array<number>(250_000).fill(1)
  const series = { clusterId: 'c', nodeId: 'n', metric: 'lag-ms', stepsMs: ones, values: ones }
  return withLines([toJson(['series', [series]]), ...Array<string>(count - 1).fill('["series",{}]')])
}

test('the thread that polls stays idle while a file is loaded', async () => {
  const library = new Library(temporaryFolder(), OPTIONS)
  const file = withLongSeries(2)
  const before = performance.eventLoopUtilization()
  value(await library.open(file, { name: 'a' }))
  expect(performance.eventLoopUtilization(before).utilization).toBeLessThan(0.5)
  library.unloadAll()
})

test('loading ends at its deadline, at its limit of memory, and when the console stops', async () => {
  const stop = new AbortController()
  const load = (file: Buffer, limits: Partial<typeof WORKER_LIMITS>) =>
    startReplay({ id: 'rec.0123456789ab', file }, OPTIONS, stop.signal, { ...WORKER_LIMITS, ...limits })
  const slow = withLongSeries(30)
  expect(codeOf(await load(slow, { timeoutMs: 1_000 }))).toBe('unavailable')
  expect(await load(FILE, { heapBytesMax: 1_000_000 })).toMatchObject({
    error: { message: expect.stringContaining('too much memory') },
  })
  const loading = load(slow, {})
  stop.abort()
  expect(codeOf(await loading)).toBe('unavailable')
})

test('the text that an operation quotes is redacted', async () => {
  const { client } = await startConsole()
  const { clusterId } = value(await open(client, withLines(['["operation",{"message":["password=sesame"]}]'])))
  expect(toJson(value(await client.call('operations.list', { clusterId })))).toContain('"message":"password=?"')
})
