/** Polls an instance without a database login: its status each time, and its metrics in the background. */
import { knownOr, type EngineRuleCode, type GroupObservation } from '#core/observation'
import type { MemberResponse } from '#console/engines/engine'
import type { KnownMember } from '#console/engines/polling/membership'
import { NOT_REPORTED, timed } from '#console/engines/polling/observation-builders'
import { createRates } from '#console/engines/polling/rates'
import { updatePollHistory } from '../liveness'
import { connectionUsage, createMetricsCollector } from '../metric-values'
import { buildMemberResponse, type ServerResponse } from '../observation'
import type { Status } from '../queries'
import type { Instance } from './cluster'
import { statusOf, type InstanceStatus } from './instance-status'
import { createStatusReader, readSample } from './proxy'
import type { WriteSigns } from './write-signs'

const METRICS_INTERVAL_MS = { usual: 15_000, inDoubt: 3_000 } as const
/** They rest on values that only SQL has. */
const SQL_RULES: readonly EngineRuleCode[] = ['postgres.unread', 'postgres.cannot-follow']

/** Takes back what the status had to fill in. */
const withUnknowns = (group: GroupObservation): GroupObservation => ({
  ...group,
  ...(knownOr(group.fence, null)?.value === 0n && { fence: NOT_REPORTED }),
  ...(group.role === 'primary' && { log: { ...group.log, persisted: NOT_REPORTED } }),
})

/** Create one per session. */
export class InstanceReader {
  readonly #signs: WriteSigns
  readonly #measure = createMetricsCollector()
  readonly #ratesOf = createRates<'postgres.transactions' | 'postgres.block-reads'>()
  readonly #readStatus = createStatusReader()
  #previous: InstanceStatus | undefined
  #firstScrape: Promise<void> | undefined
  /** Infinity while one is in flight. */
  #scrapedAtMs = -Infinity

  /** `signs` outlives the session, so that a failed poll does not make a standstill look idle. */
  constructor(signs: WriteSigns) {
    this.#signs = signs
  }

  async read(
    instance: Instance,
    poll: { readonly endpoint: string; readonly memberId: string; readonly known: readonly KnownMember[] },
  ): Promise<ServerResponse> {
    const { value: own, rttMs } = await timed(() => this.#readStatus(instance))
    const [signs, nowMs, { view }] = [this.#signs, Date.now(), instance.cluster]
    if (own.currentLsn !== null) signs.onPosition(own.currentLsn, nowMs)
    const [{ sample, isQuiet }, isInDoubt] = [signs, own.isPrimary && signs.isInDoubt(nowMs)]
    this.#scrapeIfDue(instance, isInDoubt)
    const status = statusOf(own, { ...poll, instance, view, previous: this.#previous, sample, isQuiet, nowMs })
    this.#previous = own
    const { versionNumber, usedBytes } = sample ?? {}
    const { report, progress, ...response } = buildMemberResponse(
      { ...poll, status },
      updatePollHistory(null, status),
      {
        rttMs,
        version: versionNumber ? `${Math.floor(versionNumber / 10_000)}.${versionNumber % 10_000}` : NOT_REPORTED,
        usedBytes: usedBytes === undefined ? NOT_REPORTED : BigInt(Math.round(usedBytes)),
        metrics: this.#metricsOf(status),
      },
    )
    return {
      ...response,
      replayAgeMs: sample?.replayAgeMs,
      ...(this.#firstScrape && { pendingUpdate: this.#firstScrape }),
      progress: { ...progress, activity: { lacks: ['pg_monitor'] }, ...(own.isPrimary && { waiting: signs.waiting }) },
      report: {
        ...report,
        groups: report.groups.map((group) => ({
          ...withUnknowns(group),
          ...(isInDoubt && signs.waiting.length === 0 && { writesInDoubt: 'postgres.cnpg-wal-still' as const }),
        })),
        readings: [
          ...(report.readings ?? []).filter(({ rule }) => !SQL_RULES.includes(rule)),
          { rule: 'postgres.cnpg-no-login', about: null },
        ],
        extras: { system_identifier: status.systemId },
      },
    }
  }

  #metricsOf(status: Status): NonNullable<MemberResponse['report']['metrics']> {
    const current = this.#measure(status)
    if (this.#signs.sample === undefined) return current
    const { commits = NaN, rollbacks = NaN, blockReads = NaN, atMs, ...sample } = this.#signs.sample
    const { connections: open, connectionsMax: allowed } = sample
    return {
      ...current,
      ...this.#ratesOf({ 'postgres.transactions': commits + rollbacks, 'postgres.block-reads': blockReads }, atMs),
      ...(open !== undefined &&
        allowed !== undefined && { 'postgres.connections': connectionUsage({ open, allowed }) }),
    }
  }

  #scrapeIfDue(instance: Instance, isInDoubt: boolean): void {
    if (performance.now() - this.#scrapedAtMs < METRICS_INTERVAL_MS[isInDoubt ? 'inDoubt' : 'usual']) return
    this.#scrapedAtMs = Infinity
    const scrape = readSample(instance)
      .catch(() => undefined)
      .then((sample) => {
        this.#signs.onSample(sample)
        this.#scrapedAtMs = performance.now()
      })
    this.#firstScrape ??= scrape
  }
}
