/**
 * Brings each situation of a table about on a real engine, tries a real write, and compares the outcome with what
 * Quorate claims.
 */
import { afterAll, describe, expect, onTestFailed, onTestFinished, test } from 'vitest'
import type { Target } from '#contract/engines'
import type { Writes } from '#core/observation'
import { observe } from '#main/cli/observe'
import { OF_THE_MACHINE, watch, type Watched } from '../../integration/engines/support/watched'
import { value } from '../../integration/support/console'
import { temporaryFolder } from '../../integration/support/folders'
import { until } from '../../integration/support/until'
import type { Attachment, Row as TapedRow, Truth } from '../../tapes/tape'
import { injectOn, IS_TAPING, Taping } from '../../tapes/taping'
import { allowedFor, expectIncident, type ExpectedIncident } from './incident'
import { report } from './report'

const PATIENCE_MS = Number(process.env['AGREEMENT_PATIENCE_MS'] ?? 60_000)
/** A console first tries a new connection at a random time within this long. */
const FIRST_PROBE_MS = 30_000

export type Outcome = Exclude<Writes, 'unknown'>

export interface Situation<Cluster> extends ExpectedIncident {
  readonly name: string
  /** Runs before Quorate watches, so that a restart or a grant is no part of the situation. */
  prepare?(cluster: Cluster): Promise<unknown>
  /** Runs on a cluster that Quorate has seen healthy. */
  arrange(cluster: Cluster, watched: Watched): Promise<unknown>
  /** Makes the cluster healthy for the next row. Without it, the next row gets a new cluster. */
  restore?(cluster: Cluster): Promise<unknown>
  /** What a real write comes to. */
  readonly writes: Outcome
  /** Why the engine does not reveal that. Quorate then has to claim `unknown`. */
  readonly unknownBecause?: string
  /** Why a single `observe` cannot tell what a running console can. It may then claim `unknown`. */
  readonly needsHistoryBecause?: string
  /** Only a counter that keeps rising shows it, so a single `observe` claims `accepted`. */
  readonly isCounted?: true
  /** Nothing shows that the rejected client came to write. Quorate then has to warn, and to claim `accepted`. */
  readonly mayBeReader?: boolean
  /** The margin that Quorate has to claim. */
  readonly canLose?: number
  /**
   * Kills `canLose` members, the leader first, and promotes by hand if the engine has no failover. Writes then have to
   * resume.
   */
  fail?(cluster: Cluster, count: number): Promise<unknown>
  /** The summary in English. */
  readonly says?: RegExp
  /** The codes of exactly the alerts that fire and stay. */
  readonly alerts: readonly string[]
  /** Alerts that may fire and resolve on the way there. */
  readonly passing?: readonly string[]
  readonly late?: TapedRow['late']
  /** How much longer the tape runs, if a console that attaches late needs that long to see the fault. */
  readonly lateNeedsMs?: number
  /** Shorter delays for rules that would wait for minutes, by code. */
  readonly pendingForMs?: Readonly<Record<string, number>>
}

export interface Table<Cluster> {
  readonly isInstalled: boolean
  start(): Promise<Cluster>
  /** Writes once to each group with the engine's own client, and gives up on a blocked write after a few seconds. */
  tryWrite(cluster: Cluster): Promise<Outcome>
  readonly situations: readonly Situation<Cluster>[]
}

/** Retries an expectation, and fails with its last error. */
const eventually = <Value>(read: () => Promise<Value>) => expect.poll(read, { timeout: PATIENCE_MS, interval: 250 })

async function lookOnce(target: Target) {
  const options = {
    json: true,
    group: null,
    watcher: null,
    timeoutMs: 3_000,
    dataDirectory: temporaryFolder(),
    acceptNew: false,
    allowCommands: false,
  }
  const { stdout, exitCode: code } = await observe({ kind: 'address', target }, options)
  // Nothing is printed if nobody answers.
  const { summary } = JSON.parse(stdout || '{"summary":{"writes":"unknown"}}') as {
    summary: { writes: Writes; sentence?: string }
  }
  return { writes: summary.writes, sentence: summary.sentence, code }
}

/** What Quorate has to claim about writes. */
const claimOf = <Cluster>({ writes, mayBeReader, unknownBecause }: Situation<Cluster>): Writes =>
  mayBeReader ? 'accepted' : unknownBecause === undefined ? writes : 'unknown'

const incidentOf = <Cluster>(row: Situation<Cluster>) => ({
  ...row,
  isRefused: ['partial', 'refused'].includes(claimOf(row)),
})

function truthOf<Cluster>(row: Situation<Cluster>): Truth {
  const { writes, mayBeReader, canLose, alerts, passing, followsRestart, late } = row
  return {
    row: { writes, mayBeReader, canLose, alerts, passing, followsRestart, late, ...allowedFor(incidentOf(row)) },
  }
}

async function knownEndpoints({ endpoints }: Target, watched: Watched): Promise<string[]> {
  const { moment } = await watched.see()
  return [...new Set([...endpoints, ...moment.expected.map(({ endpoint }) => endpoint).filter(Boolean)])]
}

/** The tape's console gets the rules of the watching one. */
async function startTaping(target: Target, watched: Watched, hastened: Attachment['rules']): Promise<Taping> {
  const all = value(await watched.client.call('health.rules', { clusterId: watched.clusterId }))
  const disabled = all.flatMap(({ code }) => (OF_THE_MACHINE.includes(code) ? { code, enabled: false } : []))
  const endpoints = await knownEndpoints(target, watched)
  return Taping.onLoopback({ target, endpoints, rules: [...disabled, ...hastened] })
}

async function expectClaims<Cluster>(row: Situation<Cluster>, target: Target, watched: Watched, sinceMs: number) {
  const writes = claimOf(row)
  const claims = new Map<string, string>()
  onTestFailed(() => console.log([...claims.values()].join('\n')))
  await eventually(async () => {
    const { derivation, sentence } = await watched.see()
    const alerts = await watched.alerts()
    const claim = `${sentence} [${alerts.map(({ code, phase }) => `${code} ${phase}`).join(', ')}]`
    claims.set(claim.replaceAll(/\d+/g, ''), `until ${Date.now() - sinceMs} ms: ${claim}`)
    return {
      writes: derivation.writes,
      canLose: derivation.margin.canLose,
      sentence,
      alerts: [
        ...new Set(
          alerts
            .filter(({ phase }) => phase !== 'resolved')
            .map(({ code, phase }) => (phase === 'firing' ? code : `${code} (pending)`)),
        ),
      ].sort(),
    }
  }).toEqual({
    writes,
    canLose: row.canLose ?? (expect.toBeOneOf([expect.any(Number), null]) as unknown),
    sentence: expect.stringMatching(row.says ?? /./) as unknown,
    alerts: row.alerts.toSorted(),
  })
  const allowed = [...row.alerts, ...(row.passing ?? [])]
  expect(
    (await watched.alerts()).filter(({ code, firedAtMs }) => (firedAtMs ?? 0) >= sinceMs && !allowed.includes(code)),
  ).toEqual([])

  const look = await lookOnce({ ...target, endpoints: await knownEndpoints(target, watched) })
  expect(
    row.needsHistoryBecause === undefined ? [row.isCounted ? 'accepted' : writes] : [writes, 'unknown'],
    `a single look says: ${look.sentence ?? ''}`,
  ).toContain(look.writes)
  if (look.writes !== 'accepted') expect(look.writes === 'refused' ? [3, 4] : [1, 3, 4, 5]).toContain(look.code)
}

async function compare<Cluster extends { target(): Target }>(
  engine: string,
  cluster: Cluster,
  { tryWrite }: Table<Cluster>,
  row: Situation<Cluster>,
): Promise<void> {
  await row.prepare?.(cluster)
  const watched = await watch(cluster.target())
  await watched.untilWell()
  const hastened = Object.entries(row.pendingForMs ?? {}).map(([code, pendingForMs]) => ({ code, pendingForMs }))
  using taping = IS_TAPING ? await startTaping(cluster.target(), watched, hastened) : null
  for (const rule of hastened)
    value(await watched.client.call('health.setRule', { clusterId: watched.clusterId, ...rule }))
  const holds = async (): Promise<boolean> => (await tryWrite(cluster)) === row.writes
  const sinceMs = Date.now()
  await injectOn(taping, async () => {
    await row.arrange(cluster, watched)
    await until(`a real write to be ${row.writes}`, PATIENCE_MS, holds)
  })

  // It is thrown later, since the tape of a disagreement shows how to fix it.
  const mismatch = await expectClaims(row, cluster.target(), watched, sinceMs).catch((error: unknown) => error)
  expect(await tryWrite(cluster), 'the situation lasted').toBe(row.writes)
  await expectIncident(watched, sinceMs, incidentOf(row))
  await taping?.leave(holds, row.alerts.includes('connections-rejected') ? FIRST_PROBE_MS : row.lateNeedsMs)
  await taping?.save(`${engine}.${row.name.replaceAll(/\W+/g, '_')}.agreement`, { writer: null, truth: truthOf(row) })

  if (mismatch) throw mismatch

  if (row.fail === undefined) return
  await row.fail(cluster, row.canLose ?? 0)
  await until(
    `writes to resume after ${row.canLose ?? 0} failures`,
    2 * PATIENCE_MS,
    async () => (await tryWrite(cluster)) === 'accepted',
  )
}

/** Returns every third row from the second on if `AGREEMENT_SHARE` is `2/3`, so that shares can run side by side. */
function shareOf<Row>(rows: readonly Row[]): Row[] {
  const share = process.env['AGREEMENT_SHARE'] ?? '1/1'
  const [, own = 0, all = 0] = /^(\d+)\/(\d+)$/.exec(share)?.map(Number) ?? []
  if (own < 1 || own > all) throw new Error(`AGREEMENT_SHARE is "${share}". Give a share such as 1/3.`)
  return rows.filter((_, at) => at % all === own - 1)
}

/** Each row is a test. */
export function agreement<Cluster extends { target(): Target; close(): Promise<void> }>(
  engine: string,
  table: Table<Cluster>,
): void {
  const rows = shareOf(table.situations)
  describe.skipIf(!table.isInstalled || rows.length === 0)(engine, () => {
    let cluster: Cluster | null = null
    const discard = async (): Promise<void> => {
      await cluster?.close()
      cluster = null
    }
    afterAll(discard)
    test.for(rows.map((row) => [row.name, row] as const))('%s', async ([, row], { task }) => {
      let [agrees, isRestored] = [false, false]
      onTestFinished(async () => {
        report({ engine, name: row.name, agrees, isUnknown: row.unknownBecause !== undefined })
        if (!isRestored) await discard()
      })
      cluster ??= await table.start()
      await compare(engine, cluster, table, row)
      agrees = !task.result?.errors?.length
      await row.restore?.(cluster)
      isRestored = row.restore !== undefined
    })
  })
}
