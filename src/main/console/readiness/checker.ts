/** Checks clusters, and keeps the last result of each. */
import type { ClusterInfo } from '#contract/clusters'
import {
  SEVERITY_ORDER,
  type ReadinessFinding,
  type ParameterName,
  type Parameters,
  type Readiness,
  type ReviewedFinding,
  type Unchecked,
} from '#contract/readiness'
import { localize, t } from '#core/base'
import { untestedIn } from '#core/observation'
import { prospectsOf, type ClusterDerivation, type ImpactSubject } from '#core/observe'
import type { Changes } from '../diagnosis/changes'
import type { Surveyed } from '../diagnosis/changes/cluster-changes'
import type { EngineReadiness } from '../engines/engine'
import { ALL_SETTINGS, type Gap } from '../engines/readiness'
import type { Assessor } from '../operations/afterwards/outcome'
import type { SettingsReader } from '../operations/result/settings'
import type { Collection } from '../platform/resources'
import { acceptanceId, fingerprintOf, type Acceptance } from './acceptance-resource'
import { compare, compareJoined } from './assessment'
import { judge } from './judge'
import { judgeLayout, sharedDomains } from './layout'
import { settingsReader } from './parameters/reader'
import { parameterNames, parameterTable } from './parameters/table'
import { predict, type Evidence } from './prediction'
import { readMembers, uncheckedOf, type SurveyPorts } from '../engines/readiness/survey'

/** Further findings of a cluster. */
export interface FindingSource {
  /** Called for a check that a user asked for. Never throws. */
  refresh?(clusterId: string): Promise<unknown>
  /** Called at every read, so it answers from memory. */
  current(clusterId: string): {
    readonly findings: readonly ReadinessFinding[]
    readonly unchecked?: readonly Unchecked[]
  }
}

export interface CheckerPorts extends SurveyPorts {
  readonly sources: readonly FindingSource[]
  readonly changes: Changes
  readonly acceptances: Collection<Acceptance>
  /** False in the console of a command that only reads. */
  readonly mayStore: boolean
  nowMs(): number
  cluster(clusterId: string): ClusterInfo | null
  storeOf(clusterId: string): ClusterInfo | null
  subjectOf(clusterId: string): ImpactSubject
  derivationOf(clusterId: string): ClusterDerivation
  rulesOf(clusterId: string): Promise<EngineReadiness | undefined>
  onChecked?(clusterId: string): void
}

interface Checked
  extends Pick<Evidence, 'durations' | 'loss' | 'synchronous'>, Pick<Readiness, 'unchecked' | 'passed'> {
  readonly findings: readonly ReviewedFinding[]
  readonly names: readonly ParameterName[]
  readonly gaps: ReadonlyMap<string, readonly Gap[]>
  /** When denied reads were last tried, by the monotonic clock. */
  readonly triedAtMs: number
  /** When its oldest result was read. A denial is carried over from check to check. */
  readonly readAtMs: number
}

interface CheckResult {
  readonly table: () => Parameters
  readonly surveyed: Surveyed
}

const RETRY_DENIED_MS = 3_600_000
const NO_SETTINGS: Unchecked = {
  code: 'settings',
  members: [],
  title: ALL_SETTINGS.title,
  ...localize({ reason: t`Quorate does not read the settings of this engine.` }),
  grant: null,
}

const unjudgedSettings = (product: string): Unchecked => ({
  ...NO_SETTINGS,
  ...localize({
    reason: t`Quorate has not been tested with ${product}, so the checks and fixes for this engine may not apply.`,
  }),
})

const withFingerprint = (finding: ReadinessFinding): ReviewedFinding => ({
  ...finding,
  fingerprint: fingerprintOf(finding),
})
const rankOf = ({ accepted, severity }: ReadinessFinding): number =>
  accepted ? SEVERITY_ORDER.length : SEVERITY_ORDER.indexOf(severity)

export class Checker {
  /** By cluster. */
  readonly running = new Map<string, Promise<CheckResult>>()
  readonly #waiting = new Map<string, Promise<CheckResult>>()
  readonly #checked = new Map<string, Checked>()
  /** The clusters whose last check was made with other credentials. */
  readonly outdated = new Set<string>()
  readonly #closed = new AbortController()
  readonly #ports: CheckerPorts

  constructor(ports: CheckerPorts) {
    this.#ports = ports
  }

  has(clusterId: string): boolean {
    return this.#checked.has(clusterId)
  }

  /** Reads the members after this call. Calls that arrive during a check share the next one. */
  check(clusterId: string, retriesDenied: boolean): Promise<CheckResult> {
    const current = this.running.get(clusterId)
    if (current === undefined) {
      const started = this.#check(clusterId, retriesDenied).finally(() => this.running.delete(clusterId))
      this.running.set(clusterId, started)
      return started
    }
    const again = (): Promise<CheckResult> => {
      this.#waiting.delete(clusterId)
      return this.check(clusterId, retriesDenied)
    }
    const next = this.#waiting.get(clusterId) ?? current.then(again, again)
    this.#waiting.set(clusterId, next)
    return next
  }

  /** The open ones first, by severity. */
  findings(clusterId: string): ReviewedFinding[] {
    const { sources, acceptances } = this.#ports
    const further = sources.flatMap((each) => each.current(clusterId).findings.map(withFingerprint))
    const isAnyAccepted = acceptances.all().length > 0
    return [...(this.#checked.get(clusterId)?.findings ?? []), ...further]
      .map((finding) => {
        const found = isAnyAccepted && acceptances.get(acceptanceId(clusterId, finding.code, finding.fingerprint))
        if (!found) return finding
        const { id, reason, by = null, atMs = null } = found
        return { ...finding, accepted: { id, reason, by, atMs } }
      })
      .sort((one, other) => rankOf(one) - rankOf(other))
  }

  /** The names of the members whose settings could not be read. */
  unread(clusterId: string): string[] {
    return this.#checked.get(clusterId)?.unchecked.flatMap(({ isUnread, members }) => (isUnread ? members : [])) ?? []
  }

  parameterNames(clusterId: string): readonly ParameterName[] {
    return this.#checked.get(clusterId)?.names ?? []
  }

  readiness(clusterId: string): Readiness {
    const {
      readAtMs = null,
      unchecked = [],
      passed = 0,
      durations,
      loss,
      synchronous,
    } = this.#checked.get(clusterId) ?? {}
    const [subject, findings] = [this.#ports.subjectOf(clusterId), this.findings(clusterId)]
    const { lag, groups } = this.#ports.derivationOf(clusterId)
    const states = subject.moment.observations.map(({ reachability }) => reachability)
    const isReached = subject.isPaused || states.includes('ok')
    return {
      clusterId,
      checkedAtMs: readAtMs,
      failure: isReached ? null : states.includes('auth-failed') ? 'auth-failed' : 'unreachable',
      failovers: predict(prospectsOf(subject).groups, {
        findings,
        loss,
        synchronous,
        durations: durations ?? new Map(),
        unread: this.unread(clusterId),
        lag: [...lag, ...groups.flatMap((each) => each.lag)],
      }),
      findings,
      unchecked: [...unchecked, ...this.#ports.sources.flatMap((each) => each.current(clusterId).unchecked ?? [])],
      passed,
    }
  }

  /** Undefined if the cluster's driver reads no settings. */
  async settingsReader(clusterId: string): Promise<SettingsReader | undefined> {
    const rules = await this.#ports.rulesOf(clusterId)
    if (rules === undefined) return undefined
    return settingsReader(this.#ports, {
      rules,
      moment: () => this.#ports.subjectOf(clusterId).moment,
      gaps: () => this.#gapsOf(clusterId),
      lastKnown: (memberId) => this.#ports.changes.lastKnown(clusterId, memberId),
    })
  }

  /** Undefined if the cluster's driver reads no settings. What it reads is not kept, since a run may be changing it. */
  async assessor(clusterId: string): Promise<Assessor | undefined> {
    const rules = await this.#ports.rulesOf(clusterId)
    if (rules === undefined) return undefined
    return async (outcome, context) => {
      const subject = this.#ports.subjectOf(clusterId)
      const [{ moment }, { groups }, { signal }] = [subject, prospectsOf(subject), context]
      const members = await readMembers(this.#ports, {
        rules,
        moment,
        groups,
        earlier: this.#gapsOf(clusterId),
        signal,
      })
      const [described, { joiner }] = [{ subject, members }, outcome]
      return joiner ? compareJoined(rules, described, joiner, context) : compare(rules, described, outcome)
    }
  }

  forget(clusterId: string): void {
    this.#checked.delete(clusterId)
    this.outdated.delete(clusterId)
  }

  close(): void {
    this.#closed.abort()
  }

  #gapsOf(clusterId: string): Checked['gaps'] | undefined {
    return this.outdated.has(clusterId) ? undefined : this.#checked.get(clusterId)?.gaps
  }

  async #check(clusterId: string, retriesDenied: boolean): Promise<CheckResult> {
    const [ports, last, { signal }] = [this.#ports, this.#checked.get(clusterId), this.#closed]
    const rules = await ports.rulesOf(clusterId)
    const [subject, store] = [ports.subjectOf(clusterId), ports.storeOf(clusterId)]
    const [{ moment }, prospects] = [subject, prospectsOf(subject)]
    const retries = this.outdated.delete(clusterId) || retriesDenied
    const recent = !retries && last && performance.now() - last.triedAtMs < RETRY_DENIED_MS ? last : undefined
    const survey = { rules, moment, groups: prospects.groups, earlier: recent?.gaps, signal }
    const sinceMs = ports.nowMs()
    const members = subject.isPaused ? [] : await readMembers(ports, survey)
    const product = untestedIn(moment)?.name
    const results = product ? [] : [...(rules ? [judge(rules, members)] : []), judgeLayout(moment, prospects)]
    const found = [
      ...results.flatMap(({ findings }) => findings),
      ...(store ? sharedDomains(prospectsOf(ports.subjectOf(store.id)), store.name) : []),
    ].map(withFingerprint)
    const table = (): Parameters => parameterTable(rules, members, found)
    const result = { table, surveyed: { ...survey, members, sinceMs } }
    const info = ports.cluster(clusterId)
    if (info === null || signal.aborted) return result
    const silent = members.filter(({ sheet }) => sheet.settings.size === 0 && sheet.gaps.length > 0)
    const leaders = members.filter((each) => each.isLeader && !silent.includes(each))
    // While the leader is down, the comparison with it matters most, and cannot be repeated.
    const kept = (last?.findings ?? []).filter(
      ({ onPromotion }) => onPromotion && leaders.length === 0 && silent.length > 0,
    )
    const carriesOver = members.some(({ id, sheet }) => sheet.gaps.some((gap) => recent?.gaps.get(id)?.includes(gap)))
    const checked: Checked = {
      readAtMs: recent && carriesOver ? recent.readAtMs : ports.nowMs(),
      findings: [...new Map([...found, ...kept].map((each) => [each.code, each])).values()],
      unchecked: [
        ...uncheckedOf(members),
        ...(product ? [unjudgedSettings(product)] : rules || info.isManaged ? [] : [NO_SETTINGS]),
      ],
      passed: results.reduce((sum, { passed }) => sum + passed, 0),
      durations: new Map(leaders.map((each) => [each.id, rules?.duration?.(each) ?? null])),
      loss: rules?.loss,
      synchronous: leaders.flatMap((each) => (rules?.commitsWaitOn?.(each) ? each.id : [])),
      names: parameterNames(rules, members),
      gaps: new Map(members.map(({ id, sheet }) => [id, sheet.gaps])),
      triedAtMs: recent?.triedAtMs ?? performance.now(),
    }
    this.#checked.set(clusterId, checked)
    ports.changes.enterSettings(result.surveyed)
    if (last && ports.mayStore && silent.length === 0) this.#endAcceptances(clusterId, last, checked)
    ports.onChecked?.(clusterId)
    return result
  }

  /** An acceptance must not come back with its values. Those that are merely unread have not changed. */
  #endAcceptances(clusterId: string, before: Checked, now: Checked): void {
    const outline = ({ gaps, durations }: Checked): string =>
      JSON.stringify([[...durations.keys()], [...gaps.values()].map((each) => each.map(({ code }) => code))])
    if (outline(before) !== outline(now)) return
    const ended = before.findings
      .filter((old) => !now.findings.some((each) => each.code === old.code && each.fingerprint === old.fingerprint))
      .map(({ code, fingerprint }) => acceptanceId(clusterId, code, fingerprint))
    if (ended.length > 0) this.#ports.acceptances.update((all) => all.filter(({ id }) => !ended.includes(id)))
  }
}
