/**
 * A console without members, on a clock of the test: what it is told goes through the real derivations, rules and
 * history.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { onTestFinished, vi } from 'vitest'
import type { Incident } from '../../../src/contract/incidents'
import { MEMORY_ONLY_SECRET_STORE } from '../../../src/contract/ports'
import { SETTINGS_DEFAULTS } from '../../../src/contract/system'
import { fail, ok } from '../../../src/core/base'
import type { ExpectedMember } from '../../../src/core/observation'
import { DEFAULT_THRESHOLDS } from '../../../src/core/observe'
import type { IncidentSnapshot } from '../../../src/main/console/alerting/incidents'
import { createLive, type Live } from '../../../src/main/console/clusters/live'
import type { Notification } from '../../../src/main/console/options'
import { createNotices } from '../../../src/main/console/platform/system'
import { Recorder } from '../../../src/main/console/clusters'

const quiet = (): void => undefined
const nowMs = (): number => Date.now()

export class Watching {
  readonly notified: Notification[] = []
  readonly directory = mkdtempSync(path.join(tmpdir(), 'quorate-watching-'))
  lab: IncidentSnapshot['lab'] = null
  recorder: Recorder
  live: Live
  /** The id of the engine whose rules hold. */
  private readonly kind: string
  private readonly clusterId: string
  private readonly expected: readonly ExpectedMember[]

  constructor(clusterId: string, expected: readonly ExpectedMember[], fromMs: number, kind = 'sandbox') {
    this.kind = kind
    vi.useFakeTimers({ now: fromMs })
    this.clusterId = clusterId
    this.expected = expected
    ;[this.recorder, this.live] = this.start()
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
    ;[this.recorder, this.live] = this.start()
  }

  /** Oldest first. */
  incidents(clusterId: string | null = null): Incident[] {
    return this.recorder.incidents.list({ clusterId, fromMs: 0, toMs: null, limit: 100 }).reverse()
  }

  private stop(): void {
    this.live.close()
    this.recorder.close()
  }

  private start(): [Recorder, Live] {
    const { directory } = this
    const recorder = new Recorder({
      pollIntervalMs: () => 500,
      directory: { path: directory, historyFile: `${directory}/history.db`, isReadOnly: false },
      notices: createNotices(nowMs, quiet),
      settings: () => SETTINGS_DEFAULTS,
      thresholds: () => DEFAULT_THRESHOLDS,
      members: () => [],
      hosts: () => [],
      openStoredList: () => ({ isNew: true, get: () => [], set: () => ok(null) }),
      lab: () => this.lab,
      onPlanned: (id) => this.live.markPlannedChange(id),
      cluster: (id) => ({
        id,
        name: id === this.clusterId ? 'orders' : id,
        kind: this.kind,
        isManaged: true,
        engine: 'Raft',
        critical: false,
        group: null,
        createdAtMs: 0,
        paused: this.lab?.phase === 'stopped',
      }),
      options: {
        dataDirectory: directory,
        version: '0',
        transport: 'loopback',
        forkAgent: () => Promise.resolve(fail('start-failed', '')),
        programs: '',
        secrets: MEMORY_ONLY_SECRET_STORE,
        nativeBinding: null,
        firstCluster: false,
        log: { info: quiet, warn: quiet, error: quiet },
        nowMs,
        notify: (each) => void this.notified.push(each),
      },
    })
    const live = createLive({
      nowMs,
      delayMs: () => 0,
      thresholds: (id) => recorder.health.thresholds(id),
      onUpdate: (settled) => recorder.onClusterUpdate(settled),
    })
    live.expected(this.clusterId, this.expected)
    return [recorder, live]
  }
}
