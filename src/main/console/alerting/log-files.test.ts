/** Files that somebody brings may be cut, reordered, copied from another member, or in another time zone. */
import { describe, expect, test } from 'vitest'
import { rootCauseOf } from '#contract/diagnosis'
import type { LogFilesReport } from '#contract/log-files'
import { Digester } from '#core/log-files'
import { diagnoseLogFiles } from './log-files'

type Log = readonly (readonly [second: number, text: string])[]

const at = (second: number): number => Date.UTC(2026, 4, 2, 8) + second * 1_000
const wallAt = (second: number): string => new Date(at(second)).toISOString().slice(0, 23).replace('T', ' ')
const postgres = (log: Log, zone = 'UTC', hours = 0): string[] =>
  log.map(
    ([second, text]) => `${wallAt(second + hours * 3_600)} ${zone} [40] ${text.replace(/^(?![A-Z]+:)/, 'LOG:  ')}`,
  )

/** A key is a member, or `member/file`. */
async function reportOf(files: Readonly<Record<string, readonly string[]>>): Promise<LogFilesReport> {
  const digester = new Digester()
  for (const [file, lines] of Object.entries(files)) {
    digester.beginFile(file, file.replace(/\/.*/, ''))
    digester.write(lines.join('\n'))
  }
  const report = await diagnoseLogFiles({ digests: digester.finish(), timeZone: 'UTC' }, at(86_400))
  if (!report.ok) throw new Error('The files were refused.')
  return report.value
}

const chainsOf = ({ incidents }: LogFilesReport): string[][] =>
  incidents.map(({ incident }) => incident.diagnosis?.chain.map(({ sentence }) => sentence.key) ?? [])
const titlesOf = ({ incidents }: LogFilesReport): string[] =>
  incidents.map(({ incident }) => JSON.stringify(incident.judgement.title))

const STARTING = 'starting PostgreSQL 16.4'
const READY = 'database system is ready to accept connections'
const READY_TO_READ = 'database system is ready to accept read-only connections'
const CHECKPOINT = 'checkpoint starting: time'
const RAN: Log = [
  [0.011, STARTING],
  [0.023, 'listening on IPv4 address "0.0.0.0", port 5432'],
  [0.057, READY],
  [300.4, CHECKPOINT],
]
const restartWith = (line: string): Log => [...RAN, [900, STARTING], [900.1, line], [900.2, READY]]
const STOPPED: Log = [...RAN, [899, 'received fast shutdown request'], [899.5, 'database system is shut down']]
const RESTARTED: Log = [...STOPPED, [900, STARTING], [900.2, READY], [2_000, CHECKPOINT]]
const TAKES_OVER: Log = [
  [5, READY_TO_READ],
  [899.4, 'FATAL:  could not receive data from WAL stream: server closed the connection unexpectedly'],
  [910, 'received promote request'],
  [910.1, 'selected new timeline ID: 2'],
  [910.3, READY],
]

describe('diagnoseLogFiles', { timeout: 60_000 }, () => {
  test('only the start tells how a process without a logged stop has ended', async () => {
    const reportWith = (line: string) => reportOf({ a: postgres(restartWith(line)) })
    const clean = await reportWith(`database system was shut down at ${wallAt(897)} UTC`)
    expect(clean).toMatchObject({ incidents: [], unexplainedStarts: [] })
    const long = await reportWith(`database system was shut down at ${wallAt(600)} UTC`)
    expect(long.incidents[0]?.incident.judgement.writes.downtime?.atLeastMs).toBe(298_200)
    expect(chainsOf(await reportWith('database system was not properly shut down'))).toEqual([
      ['diagnosis.exited.abruptly', 'diagnosis.recovery'],
    ])
    expect(await reportWith(CHECKPOINT)).toMatchObject({ incidents: [], unexplainedStarts: [{ atMs: at(900) }] })
  })

  test.each<[string, (lines: string[]) => Record<string, string[]>]>([
    ['reversed', (lines) => ({ a: lines.toReversed() })],
    ['brought twice', (lines) => ({ 'a/1': lines, 'a/2': lines })],
    ['appended to itself', (lines) => ({ a: [...lines, ...lines] })],
    ['without its ready lines', (lines) => ({ a: lines.filter((line) => !line.includes(READY)) })],
    ['cut after the start', (lines) => ({ a: lines.slice(0, -2) })],
  ])('a clean restart is no incident if its file is %s', async (_how, filesOf) => {
    expect(await reportOf(filesOf(postgres(RESTARTED)))).toMatchObject({ incidents: [], unexplainedStarts: [] })
  })

  test('a start without a ready line hides no later crash', async () => {
    const crash: Log = [[5_000, 'server process (PID 41) was terminated by signal 11: Segmentation fault']]
    const report = await reportOf({ a: postgres([...STOPPED, [900, STARTING], [2_000, CHECKPOINT], ...crash]) })
    expect(report.incidents).toMatchObject([{ incident: { sinceMs: at(5_000) } }])
  })

  test('a log that ends proves no outage until the end of the others', async () => {
    const standby: Log = [...TAKES_OVER.slice(0, 1), [5_000, 'restartpoint starting: time']]
    const { incidents } = await reportOf({ a: postgres(STOPPED), b: postgres(standby) })
    expect(incidents).toMatchObject([{ incident: { judgement: { writes: { downtime: { atLeastMs: 0 } } } } }])
  })

  test('an ambiguous zone leaves one failover', async () => {
    const report = await reportOf({ a: postgres(STOPPED), b: postgres(TAKES_OVER, 'CST', 8) })
    expect(titlesOf(report)).toEqual([expect.stringContaining('Failover from a to b')])
    expect(report.shiftedMembers).toEqual(['b'])
  })

  test('a manager’s log takes the zone of its server’s', async () => {
    const manager = [
      `${wallAt(3_600 + 909.9).replace('.', ',')} INFO: promoted self to leader by acquiring session lock`,
    ]
    const files = { a: postgres(STOPPED, 'CET', 1), 'b/1': postgres(TAKES_OVER, 'CET', 1), 'b/2': manager }
    expect(await reportOf(files)).toMatchObject({ incidents: [{}], assumedTimeZone: null })
  })

  test('a clone has not written its source’s lines, whether or not their log is brought', async () => {
    const clone = postgres([
      ...TAKES_OVER,
      [3_000, STARTING],
      [3_000.1, `database system was interrupted; last known up at ${wallAt(2_990)} UTC`],
      [3_000.2, 'starting backup recovery with redo LSN 0/5000028'],
      [3_000.3, READY_TO_READ],
      [3_000.4, 'started streaming WAL from primary at 0/6000000 on timeline 2'],
    ])
    const withSource = await reportOf({ a: postgres(STOPPED), b: postgres(TAKES_OVER), c: clone })
    expect(titlesOf(withSource)).toEqual([expect.stringContaining('Failover from a to b')])
    expect(await reportOf({ c: clone })).toMatchObject({ incidents: [], unexplainedStarts: [] })
  })

  test('a cold copy has not written the lines with which its source goes on', async () => {
    const copy = postgres(restartWith('database system was interrupted'))
    expect(await reportOf({ a: postgres([...RAN, [600, CHECKPOINT]]), b: copy })).toMatchObject({ incidents: [] })
  })

  test('a second start beside a running server is no outage', async () => {
    const redis = (pid: number, time: string, text: string): string => `${pid}:M 02 May 2026 08:${time}.000 # ${text}`
    const starting = 'oO0OoO0OoO0Oo Redis is starting oO0OoO0OoO0Oo'
    const both = [
      redis(7, '00:00', starting),
      redis(7, '00:01', 'Ready to accept connections'),
      redis(8, '09:00', starting),
    ]
    const taken = await reportOf({ a: [...both, redis(8, '09:00', 'bind: Address already in use')] })
    expect(chainsOf(taken)).toEqual([['diagnosis.port-in-use']])
    const denied = redis(8, '09:00', "Can't open the append-only file: Permission denied")
    const outlived = await reportOf({ a: [...both, denied, redis(7, '09:05', 'DB saved on disk')] })
    for (const { incidents, unexplainedStarts } of [taken, outlived]) {
      expect(incidents.map(({ incident }) => incident.judgement.title.key)).toEqual(['title.logged-errors'])
      expect(unexplainedStarts).toEqual([])
    }
  })

  test('a restored copy that never followed the primary has not replaced it', async () => {
    const copy = postgres([[800, STARTING], [801, READY_TO_READ], ...TAKES_OVER.slice(2)])
    expect(await reportOf({ a: postgres([...RAN, [1_200, CHECKPOINT]]), b: copy })).toMatchObject({ incidents: [] })
  })

  test.each([
    ['Permission denied', undefined],
    ['No space left on device', 'disk-full'],
  ])('a statement that fails with "%s" gives the cause %s', async (error, kind) => {
    const log: Log = [...RAN, [400, `ERROR:  could not open file "x": ${error}`], [400, 'STATEMENT:  select f()']]
    const { incidents } = await reportOf({ a: postgres(log) })
    expect(rootCauseOf(incidents[0]?.incident.diagnosis)?.kind).toBe(kind)
  })

  test('a first start has failed with its fatal line, and no proof speaks of polls', async () => {
    const log: Log = [
      [0, STARTING],
      [0.1, 'WARNING:  could not read a hint'],
      [0.2, 'FATAL:  wrong magic'],
    ]
    const [found] = (await reportOf({ a: postgres(log) })).incidents
    const lineId = found?.evidence.members[0]?.lines.find(({ severity }) => severity === 'fatal')?.id
    expect(found?.incident.diagnosis?.chain).toMatchObject([{ kind: 'start-failed', lineIds: [lineId] }])
    expect(found?.evidence.quotations).toContainEqual(expect.objectContaining({ lineId, link: 'start' }))
    expect(found?.incident.judgement.proofs).toMatchObject({
      title: [{ lineIds: expect.arrayContaining([lineId]) }],
      writes: [],
    })
  })

  test('a shutdown is orderly although its request, or the start before it, is missing', async () => {
    const stop: Log = [
      [2_000.1, 'FATAL:  terminating connection due to administrator command'],
      [2_000.2, 'shutting down'],
      [2_000.3, 'database system is shut down'],
      [2_002, STARTING],
      [2_002.1, READY],
    ]
    const ranAgain: Log = [...STOPPED, [1_500, CHECKPOINT], [1_997, 'received fast shutdown request']]
    for (const log of [ranAgain, RAN]) expect(titlesOf(await reportOf({ a: postgres([...log, ...stop]) }))).toEqual([])
  })

  test('a start that fails before it is announced shows that the server was down', async () => {
    const start = postgres([
      [903, 'FATAL:  wrong magic'],
      [903, 'database system is shut down'],
    ])
    const a = [...postgres(RAN), ...start.map((line) => line.replace('[40]', '[77]'))]
    const [found] = (await reportOf({ a, b: postgres(TAKES_OVER.slice(0, 2)) })).incidents
    expect(found?.incident).toMatchObject({
      sinceMs: at(899.4),
      diagnosis: { chain: expect.arrayContaining([expect.objectContaining({ kind: 'start-failed' })]) },
    })
  })

  test('an assertion does not outrank the error with which a start failed', async () => {
    const line = (level: string, msg: string, attr: object): string =>
      JSON.stringify({
        t: { $date: new Date(at(0)).toISOString() },
        s: level,
        c: 'NETWORK',
        id: 1,
        ctx: 'main',
        msg,
        attr,
      })
    const error = line('E', 'Failed to remove the pid file', { error: 'Operation not permitted' })
    const { incidents } = await reportOf({ a: [error, line('F', 'Fatal assertion', {})] })
    expect(rootCauseOf(incidents[0]?.incident.diagnosis)?.kind).toBe('no-permission')
  })
})
