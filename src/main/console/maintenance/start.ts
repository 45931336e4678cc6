/** The plan that takes a host out: its conditions, gathered from the plans of all clusters, and its tasks. */
import { asTranslations, joined, listedNames, remedy, t, textOf, type Translations } from '#core/base'
import type { MaintainedMember, MaintenancePlan } from '#contract/maintenance'
import type { Refusal } from '#contract/operations'
import { commandsOf, isSatisfied, type Explanation, type PlanCondition, type PlanStep } from '#contract/plans'
import type { Route } from '#contract/routes'
import { formatDuration } from '#core/observe'
import type { Successors } from '../operations/effects'
import { hasFailed } from '../operations/gate/replication'
import { namesOf } from '../operations/members'
import type { Draft } from '../operations/planner'
import { INSPECTION_TIMED_OUT, NO_OTHER_OPERATION } from '../operations/refusals'
import { groupsLedBy, responds } from '../operations/restart/readiness'
import { SUCCESSOR_STAYS } from '../operations/stalled-members'
import { OperationError } from '../operations/verb'
import type { KnownHost } from './ports'
import { RESERVED_CONDITION } from './reservations'
import { about, explainAbout, type Setting, type Share } from './share'
import { PREPARE } from './verb'
import { labelOf, type Task, type Work } from './work'

/** Where the engine chooses the successor, it may take another member of the host. */
const EXTRA_HAND_OVERS = 2
/** When a member stops, it has handed over and is reserved. */
const OUTDATED = [SUCCESSOR_STAYS, RESERVED_CONDITION]
/** The conditions of an engine's consent that hold again once other members are back. */
const MAY_PASS = ['quorum-holds', 'member-can-be-spared']

const describeTask = ({ title, steps = [] }: Task): MaintenancePlan['steps'][number] => ({
  title,
  command: steps.flatMap(({ command }) => command || []).join('\n'),
  userCommands: steps.flatMap((step) => commandsOf(step).shown || []),
})
const stillLeads = (names: string): Explanation => ({
  message: t.context('maintenance')`Leadership is still held by ${names}.`,
  advice: t`Start the maintenance again to hand over leadership.`,
})

/** Nothing can be asked of such a cluster. */
const isSilentWithHost = ({ isWhole, ids, cluster }: Share): boolean =>
  isWhole && !ids.some((id) => responds(cluster.view().moment, id))

/** Returns why the members of a reserved host must not stop now, or null. */
export async function whyUnsafe(share: Share, { reservations }: Setting): Promise<Explanation | null> {
  if (share.isWhole) return null
  const leaders = (await share.canHandOver()) ? namesOf(share.leaders()) : ''
  const reason = leaders ? stillLeads(leaders) : reservations.whyNotSpared(share.info.id, share.ids, false)
  return reason && explainAbout(share.info.name, reason)
}

export class StartPlan {
  readonly tasks: Task[] = []
  /** The unmet conditions that may pass once other members or operations are back or done. */
  readonly passing = new Set<PlanCondition>()
  readonly #conditions: PlanCondition[] = []
  readonly #warnings: Translations[] = []
  /** The steps that prepare members for the reboot. */
  readonly #preparing: PlanStep[] = []
  readonly #host: KnownHost
  readonly #shares: readonly Share[]
  readonly #setting: Setting

  constructor(host: KnownHost, shares: readonly Share[], setting: Setting) {
    this.#host = host
    this.#shares = shares
    this.#setting = setting
  }

  async make(stop: boolean): Promise<MaintenancePlan> {
    const [shares, { name }] = [this.#shares, this.#host]
    const members = shares.flatMap((each) => each.members)
    this.#checkHost()
    await this.#planConsent()
    if (this.#conditions.every(isSatisfied)) {
      this.tasks.push({ title: t`Silence alerts for the members on ${name}`, run: (work) => this.#silence(work) })
      const successors = new Map<Share, Successors>()
      for (const share of shares) successors.set(share, await this.#planHandOver(share))
      this.#planDrain(members)
      const last: ((work: Work) => Promise<void>)[] = []
      for (const share of shares.toReversed()) {
        if (stop) await this.#planStops(share)
        if (!isSilentWithHost(share)) last.push(await this.#planReboot(share, successors.get(share) ?? {}, stop))
      }
      this.tasks.push({
        title: t`Verify that writes continue without ${name}`,
        steps: this.#preparing,
        run: (work) => Promise.all(last.map((each) => each(work))),
      })
    }
    const canApply = this.#conditions.every(isSatisfied)
    return {
      host: name,
      members,
      conditions: this.#conditions,
      warnings: [...new Map(this.#warnings.map((each) => [each.en, each])).values()],
      steps: canApply ? this.tasks.map(describeTask) : [],
      canApply,
      confirm: shares.flatMap(({ info }) => (info.critical ? info.name : [])),
    }
  }

  #require(
    code: string,
    title: Translations,
    why: Explanation | null,
    { canWaive = false, mayPass = false, clusterId = '' } = {},
  ) {
    const condition: PlanCondition = {
      code,
      ...(clusterId !== '' && { clusterId }),
      text: title,
      status: why === null ? 'met' : canWaive ? 'unknown' : 'not-met',
      reason: why && { message: why.message, ...(why.advice && { advice: why.advice }) },
      canWaive,
      isWaived: canWaive && why !== null && this.#setting.waive.includes(code),
    }
    this.#conditions.push(condition)
    if (mayPass) this.passing.add(condition)
  }

  /** Takes over the conditions and warnings of a cluster's plan, and returns its steps. */
  #include({ info }: Share, title: Translations, draft: Draft | Refusal, except: string[] = []): readonly PlanStep[] {
    if ('code' in draft) {
      this.#require(draft.code, about(info.name, title), draft, {
        mayPass: draft === INSPECTION_TIMED_OUT,
        clusterId: info.id,
      })
      return []
    }
    const { conditions, warnings, steps, verb } = draft.header.plan
    for (const each of conditions.filter(({ code }) => !except.includes(code))) {
      const condition = { ...each, clusterId: info.id, text: about(info.name, each.text) }
      if (this.#conditions.some((other) => other.text.en === condition.text.en && other.status === each.status))
        continue
      this.#conditions.push(condition)
      const passing = [NO_OTHER_OPERATION, ...(draft.passing ?? []), ...(verb === 'maintenance' ? MAY_PASS : [])]
      if (passing.includes(each.code)) this.passing.add(condition)
    }
    this.#warnings.push(...warnings.map((each) => about(info.name, each)))
    return steps
  }

  #checkHost(): void {
    const [{ name, carriesConsole, routes }, { ports, reservations }] = [this.#host, this.#setting]
    const unobserved = t`The console runs on ${name}, or connects through it. While that host is down, alerts may be missed.`
    this.#require(
      'console-elsewhere',
      t`The console does not depend on the host`,
      carriesConsole ? { message: unobserved } : null,
      { canWaive: true },
    )
    const reserved = reservations.open().map(({ host }) => ports.host(host))
    const onlyHere = (out: readonly Route[]): Route[] =>
      routes.filter((route) =>
        ports
          .routes()
          .filter((other) =>
            (['clusterId', 'service', 'to', 'group'] as const).every((key) => other[key] === route[key]),
          )
          .every((other) => out.some((each) => each.name === other.name)),
      )
    const names = namesOf(onlyHere([...routes, ...reserved.flatMap((each) => each?.routes ?? [])]))
    const unrouted = t`${name} runs the only proxy for ${listedNames(names)}. While the host is down, the proxy’s clients will be unable to connect.`
    this.#require('proxy-elsewhere', t`Every route has a proxy on another host`, names ? { message: unrouted } : null, {
      canWaive: true,
      mayPass: onlyHere(routes).length === 0,
    })
  }

  async #planConsent(): Promise<void> {
    const { name } = this.#host
    async function consent(share: Share): Promise<Draft | Refusal> {
      const leaders = (await share.offers('switchover')) ? share.leaders() : []
      return share.reboot(name, {
        successors: Object.fromEntries(leaders.map(({ id }) => [id, null])),
        unstoppedIds: [],
      })
    }
    const asked = this.#shares.filter((share) => !isSilentWithHost(share))
    const drafts = await Promise.all(asked.map(async (share) => [share, await consent(share)] as const))
    const steps: PlanStep[] = []
    for (const [share, draft] of drafts)
      steps.push(...this.#include(share, t`The cluster’s members are responding`, draft))
    // One that is known to be down has nothing to lose.
    for (const share of this.#shares.filter(({ isWhole }) => isWhole)) {
      if (share.ids.every((id) => hasFailed(share.cluster.view().moment, id))) continue
      const title = about(share.info.name, t`The cluster can run without ${name}`)
      const message = t`All members are on ${name}, so the cluster will go down.`
      this.#require('members-elsewhere', title, { message }, { canWaive: true })
    }
    this.tasks.push({
      title: t`Reserve ${name} for maintenance in its clusters`,
      steps,
      async run(work) {
        for (const share of asked) await work.operate(share, () => consent(share))
      },
    })
  }

  /** Adds the new silences before it ends those of an earlier start. */
  #silence(work: Work): void {
    const [{ ports }, { silenceIds: earlier, untilMs, operator }] = [this.#setting, work.entry]
    for (const { info, members, isWhole } of this.#shares) {
      const isUnique = (name: string): boolean =>
        ports.membersOf(info.id).filter((each) => each.name === name).length === 1
      const named = isWhole ? [] : members.map(({ id, name }) => (isUnique(name) ? name : id))
      if (members.length === 0 || untilMs <= ports.nowMs()) continue
      const silence = { clusterId: info.id, members: named, rule: null, fromMs: null, untilMs }
      const added = ports.silence({ ...silence, reason: labelOf(work.entry, ports.language()) }, operator)
      if (!added.ok) throw new OperationError({ message: asTranslations(textOf(added.error, 'message')) })
      work.change({ silenceIds: [...work.entry.silenceIds, added.value.id] })
    }
    earlier.forEach((id) => ports.endSilence(id))
    work.change({ silenceIds: work.entry.silenceIds.slice(earlier.length) })
  }

  async #planHandOver(share: Share): Promise<Successors> {
    const [{ info, cluster }, canHandOver] = [share, await share.canHandOver()]
    // The plan of a switchover that is needed, but not offered, says what it lacks.
    const mustHandOver = this.#setting.reservations.whyNotSpared(info.id, share.ids, false) !== null
    const leaders = canHandOver || mustHandOver ? share.leaders() : []
    const ledBy = ({ id }: MaintainedMember): number => groupsLedBy(cluster.view().moment, id).length
    const electing = namesOf(
      share.members.filter((each) => ledBy(each) > 0 && !leaders.some(({ id }) => id === each.id)),
    )
    const election = t`Writes to groups led by ${listedNames(electing)} will pause when their leader stops, until a new one is elected.`
    if (electing && !share.isWhole) this.#warnings.push(about(info.name, election))
    const successors: Record<string, string | null> = {}
    for (const leader of leaders) {
      const draft = await share.handOver(leader.id)
      const steps = this.#include(share, t`${leader.name} can hand over leadership`, draft)
      successors[leader.id] = ('code' in draft ? null : draft.header.plan.candidate?.memberId) ?? null
      const expectedMs = 'code' in draft ? undefined : draft.header.plan.pause?.expectedMs
      const pause = formatDuration(expectedMs ?? 0)
      if (expectedMs) this.#warnings.push(about(info.name, t`Writes will pause for about ${pause}.`))
      const next = async (): Promise<Draft | Refusal | null> => {
        const now = share.leaders(await cluster.observe())
        const from = now.find(({ id }) => id === leader.id || leader === leaders.at(-1))
        return from === undefined ? null : share.handOver(from.id)
      }
      this.tasks.push({
        title: about(info.name, t`Switch over from ${leader.name}`),
        steps,
        async run(work) {
          for (let left = ledBy(leader) + EXTRA_HAND_OVERS; left > 0 && share.leaders().length > 0; left--)
            await work.operate(share, next)
        },
      })
    }
    return successors
  }

  #planDrain(members: readonly MaintainedMember[]): void {
    const { routes, drain } = this.#setting.ports
    const names = namesOf(routes().filter((route) => members.some(({ clusterId }) => clusterId === route.clusterId)))
    if (names === '') return
    this.tasks.push({
      title: t`Drain ${this.#host.name} from ${listedNames(names)}`,
      run: ({ signal }) => Promise.all(members.map(({ clusterId, id }) => drain(clusterId, id, signal))),
    })
  }

  async #planStops(share: Share): Promise<void> {
    const { info, cluster } = share
    if (share.isWhole || !(await share.offers('stop')))
      return void this.#warnings.push(
        about(info.name, t`The cluster’s members will keep running until the host shuts down.`),
      )
    for (const { id, name } of share.members.filter((each) => responds(cluster.view().moment, each.id))) {
      const stop = (): Promise<Draft | Refusal> => share.draft('stop', { member: id })
      const steps = this.#include(share, t`${name} can be stopped`, await stop(), OUTDATED)
      this.tasks.push({
        title: about(info.name, t`Stop ${name}`),
        steps: steps.filter((step) => !step.id.includes('hand-over.')),
        run: async (work) => {
          await this.#verify(share, work)
          const plan = await work.operate(share, async () =>
            responds((await cluster.observe()).moment, id) ? stop() : null,
          )
          const checked = plan?.conditions.flatMap(({ code, canWaive }) => (canWaive ? code : [])) ?? []
          const isIt = (each: MaintainedMember): boolean => each.clusterId === info.id && each.id === id
          work.change({ members: work.entry.members.map((each) => (isIt(each) ? { ...each, checked } : each)) })
        },
      })
    }
  }

  /**
   * A reboot stops the members too. So whatever would refuse their stop refuses it, and they are prepared as for one.
   * Returns the task that does so last, once they have handed over.
   */
  async #planReboot(share: Share, successors: Successors, isStopping: boolean): Promise<(work: Work) => Promise<void>> {
    const { name } = this.#host
    const stops = isStopping && !share.isWhole && (await share.offers('stop'))
    const unstoppedIds = share.members.flatMap(({ id, checked }) =>
      (responds(share.cluster.view().moment, id) ? stops : checked !== undefined) ? [] : id,
    )
    const title = t`The members can be shut down with the host`
    const steps = this.#include(share, title, await share.reboot(name, { successors, unstoppedIds }))
    this.#preparing.push(...steps.filter(({ id }) => id.startsWith(PREPARE)))
    return async (work) => {
      await this.#verify(share, work)
      const handedOver = Object.fromEntries(Object.keys(successors).map((id) => [id, null]))
      await work.operate(share, async () => {
        const draft = await share.reboot(name, { successors: handedOver, unstoppedIds })
        if ('code' in draft) return draft
        const { canApply, steps, warnings } = draft.header.plan
        // Whoever has approved it in advance has not seen the plan.
        if (canApply) work.report(...warnings.map((each) => about(share.info.name, each)))
        return canApply && !steps.some(({ id }) => id.startsWith(PREPARE)) ? null : draft
      })
    }
  }

  #verify(share: Share, work: Work): Promise<void> {
    return work.until(() => share.cluster.observe().then(() => whyUnsafe(share, this.#setting)))
  }
}

/** Explains a plan that cannot be applied. `isSettling`: another maintenance may be the cause of any condition. */
export function refusalOf(plan: MaintenancePlan, passing: ReadonlySet<PlanCondition>, isSettling: boolean): Refusal {
  const unmet = plan.conditions.filter((each) => !isSatisfied(each))
  const isSetup = ({ code }: PlanCondition): boolean =>
    /^(operate-mode|not-offered|spare-replicas|own-commands|servers-attached|.*-elsewhere)$/.test(code)
  const lasting = unmet.find((each) => !passing.has(each) && (isSetup(each) || !isSettling))
  const { code = '', text: title, reason, canWaive } = lasting ?? unmet[0] ?? {}
  const waiver = t`To waive this condition: ${remedy.waive(code)}`
  const advice = reason?.advice ?? (canWaive ? waiver : undefined)
  return {
    code: lasting === undefined ? 'busy' : (REFUSAL_CODES[code] ?? 'conditions-not-met'),
    message: joined(title && t`Not met: "${title}".`, reason?.message),
    ...(advice && { advice }),
  }
}

const REFUSAL_CODES: Readonly<Record<string, Refusal['code']>> = {
  'operate-mode': 'read-only',
  unreachable: 'unreachable',
  'login-rejected': 'login-rejected',
}
