/**
 * A console without members, on a clock of the test: what it is told goes through the real derivations, rules and
 * history.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { onTestFinished, vi } from 'vitest'
import { formatInEnglish } from '#console/engines/messages'
import type { Incident } from '#contract/incidents'
import { MEMORY_ONLY_SECRET_STORE } from '#contract/ports'
import { SETTINGS_DEFAULTS } from '#contract/system'
import { fail } from '#core/base'
import type { ExpectedMember } from '#core/observation'
import { DEFAULT_THRESHOLDS, type HealthIssue, type HostStatus } from '#core/observe'
import { Evaluator } from '#console/alerting/evaluator'
import { inMemoryCollections } from '#console/alerting/health/collections.fixture'
import { Notifier } from '#console/alerting/notifier'
import { reportHandlers } from '#console/alerting/report/handlers'
import { ENGINES } from '#console/engines/driver-table'
import { Anomalies } from '#console/foresight/anomalies'
import type { IncidentSnapshot } from '#console/alerting/incidents'
import { Leadership } from '#console/clusters/leadership'
import { createLive, type Live } from '#console/clusters/live'
import type { ConsoleOptions, Notification } from '#console/options'
import { createNotices } from '#console/platform/system'
import { Recorder } from '#console/clusters'

const quiet = (): void => undefined
const nowMs = (): number => Date.now()

export class Watching {
  readonly notified: Notification[] = []
  readonly directory = mkdtempSync(path.join(tmpdir(), 'quorate-watching-'))
  lab: IncidentSnapshot['lab'] = null
  isImpaired = false
  graceMs = Infinity
  maintenance = { excuses: [], silenceIds: [] }
  disputes = (): readonly HealthIssue[] => []
  hosts: readonly HostStatus[] = []
  /** The build folder, from the next start on. Without one, the history has no worker. */
  programs = ''
  recorder: Recorder
  evaluator: Evaluator
  reports: ReturnType<typeof reportHandlers>
  live: Live
  leadership!: Leadership
  /** The id of the engine whose rules hold. */
  private readonly kind: string
  private readonly clusterId: string
  private readonly expected: readonly ExpectedMember[]

  constructor(clusterId: string, expected: readonly ExpectedMember[], fromMs: number, kind = 'sandbox') {
    this.kind = kind
    vi.useFakeTimers({ now: fromMs })
    this.clusterId = clusterId
    this.expected = expected
    ;[this.recorder, this.evaluator, this.reports, this.live] = this.start()
    onTestFinished(() => {
      this.stop()
      vi.useRealTimers()
      rmSync(this.directory, { recursive: true })
    })
  }

  restart(awayMs: number, meanwhile = quiet): void {
    this.stop()
    meanwhile()
    vi.advanceTimersByTime(awayMs)
    ;[this.recorder, this.evaluator, this.reports, this.live] = this.start()
  }

  /** Oldest first. */
  incidents(clusterId: string | null = null): Incident[] {
    return this.evaluator.incidents.list({ clusterId, fromMs: 0, toMs: null, limit: 100 }).reverse()
  }

  private stop(): void {
    this.live.close()
    this.recorder.close()
  }

  private start(): [Recorder, Evaluator, Watching['reports'], Live] {
    const { directory } = this
    const cluster = (id: string) => ({
      id,
      name: id === this.clusterId ? 'orders' : id,
      kind: this.kind,
      isManaged: true,
      engine: 'Raft',
      critical: false,
      group: null,
      createdAtMs: 0,
      paused: this.lab?.phase === 'stopped',
    })
    const options: ConsoleOptions = {
      dataDirectory: directory,
      version: '0',
      transport: 'loopback',
      forkAgent: () => Promise.resolve(fail('start-failed', '')),
      programs: this.programs,
      secrets: MEMORY_ONLY_SECRET_STORE,
      nativeBinding: null,
      firstCluster: false,
      log: { info: quiet, warn: quiet, error: quiet },
      nowMs,
      notify: (each) => void this.notified.push(each),
    }
    const engineMetrics = () =>
      ENGINES.find(({ id }) => id === this.kind)?.metrics?.filter((each) => typeof each !== 'string') ?? []
    const shared = { options, describe: cluster, thresholds: () => DEFAULT_THRESHOLDS }
    const anomalies = new Anomalies(engineMetrics)
    const notifier: Notifier = new Notifier({
      options,
      settings: () => SETTINGS_DEFAULTS,
      nameOf: (id) => cluster(id).name,
      find: (id) => evaluator.incidents.find(id),
    })
    const recorder = new Recorder({
      nameOf: () => undefined,
      currentMoment: () => undefined,
      ...shared,
      directory: { path: directory, historyFile: `${directory}/history.db`, isReadOnly: false },
      notices: createNotices(nowMs, quiet),
      settings: () => SETTINGS_DEFAULTS,
      formatInEnglish,
    })
    const leadership = new Leadership({ history: recorder.history, mayWrite: true, startedAtMs: nowMs() })
    this.leadership = leadership
    const evaluator = new Evaluator({
      ...shared,
      recorder,
      leadership,
      nowMs,
      cluster,
      pollIntervalMs: () => 500,
      anomalies,
      notify: (incident, messages) => notifier.onAccount(incident, messages),
      hosts: () => this.hosts,
      collections: inMemoryCollections(),
      lab: () => this.lab,
      disputes: () => this.disputes(),
      mayBeImpaired: () => this.isImpaired,
      graceMs: () => this.graceMs,
      maintenance: () => this.maintenance,
      onPlanned: (id) => this.live.markPlannedChange(id),
    })
    evaluator.incidents.watch((incident) => notifier.onIncident(incident))
    const readActivity = () => Promise.resolve(fail('unavailable', 'No activity is recorded.'))
    const reports = reportHandlers({ ...shared, recorder, incidents: evaluator.incidents, engineMetrics, readActivity })
    const live = createLive({
      nowMs,
      delayMs: () => 0,
      thresholds: (id) => evaluator.health.thresholds(id),
      onUpdate(update) {
        leadership.observe(update.moment)
        evaluator.onClusterUpdate(update)
      },
    })
    live.expected(this.clusterId, this.expected)
    return [recorder, evaluator, reports, live]
  }
}
