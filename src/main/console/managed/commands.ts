/**
 * The calls that change a managed cluster without showing a plan. Each makes its own checks, and runs a verb. It
 * resolves once the cluster has taken the first request; the cluster's state shows any further progress.
 */
import type { ManagedMemberChange, MemberChanged, OptionsErrorCode, OptionsPlan } from '#contract/managed'
import type { Operation } from '#contract/managed-change'
import type { ShardChange, ShardsErrorCode, ShardsPlan } from '#contract/shards'
import { fail, ok, t, type Result } from '#core/base'
import type { ProtocolOptions } from '#managed/core/protocols'
import type { HostSpec } from '../hosts'
import type { Operations } from '../operations'
import type { DirectPlan } from '../operations/planner'
import type { MemberCode } from './add-remove-member'
import type { Cluster } from './cluster'
import type { ControlCode } from './control-requests'
import { firstResult, runDirectly } from './direct-run'
import type { ManagedClusters, NotManagedCode } from './managed-clusters'
import { checkMemberChange, checkTransfer, type TransferCode } from './membership'
import { planOptions, type OptionsCode } from './options-plan'
import { checkRecovery, type RecoverCode, type Recovered } from './recovery'
import { planTerms, type RestartTermsCode } from './restart-terms'
import { planAgainstCluster, trackRunningPlan } from './shards/change'
import type { TableCode } from './shards/table'
import { checkUpgrade } from './upgrade'
import { directMemberChange } from './verbs/members'
import { directOptions, restartedIn } from './verbs/options'
import { findLosses } from './verbs/recover'
import { directReshard, proposing } from './verbs/reshard'
import { directUpgrade } from './verbs/restart'
import { directTransfer } from './verbs/switchover'

type Outcome<Value, Code extends string> = Promise<Result<Value, Code | NotManagedCode | 'wrong-state' | 'vetoed'>>

export class ManagedCommands {
  readonly #managed: ManagedClusters
  readonly #operations: Operations
  readonly #author: string

  constructor(managed: ManagedClusters, operations: Operations, author: string) {
    this.#managed = managed
    this.#operations = operations
    this.#author = author
  }

  /** `host` is that of a new member, if one is requested. */
  readonly changeMembers = (
    clusterId: string,
    change: ManagedMemberChange,
    host?: HostSpec,
  ): Outcome<MemberChanged, MemberCode> =>
    this.#run(clusterId, async (cluster) => {
      const checked = await checkMemberChange(cluster, change)
      return checked.ok ? ok(directMemberChange(cluster, change, host)) : checked
    })

  readonly transferLeadership = (clusterId: string, to: string | null, group?: number): Outcome<null, TransferCode> =>
    this.#run(clusterId, async (cluster) => {
      const checked = checkTransfer(cluster, to, group)
      return checked.ok ? ok(directTransfer(cluster, to, group)) : checked
    })

  readonly recover = (clusterId: string): Outcome<Recovered, RecoverCode> =>
    this.#run(clusterId, async (cluster) => {
      const { busyError, operation } = cluster.operations
      if (busyError !== null && operation?.kind !== 'shards') return { ok: false, error: busyError }
      const [checked, losses] = await Promise.all([checkRecovery(cluster), findLosses(cluster)])
      const facts = { ...(losses.ok ? losses.value : { lost: cluster.lost }), isDirect: true }
      return checked.ok ? ok({ verb: 'recover', input: { acceptLoss: true }, facts }) : checked
    })

  readonly restartTerms = (clusterId: string): Outcome<null, RestartTermsCode> =>
    this.#run(clusterId, async (cluster) => {
      const planned = await planTerms(cluster)
      return planned.ok ? ok({ verb: 'restart-terms', input: {}, facts: { isDirect: true } }) : planned
    })

  readonly setOptions = (clusterId: string, requested: ProtocolOptions): Outcome<OptionsPlan, OptionsCode> =>
    this.#run(clusterId, async (cluster) => {
      const planned = await planOptions(cluster, requested)
      if (!planned.ok) return planned
      const { plan } = planned.value
      return plan.refused === null
        ? ok(directOptions(cluster, { ...planned.value, nodeIds: restartedIn(plan) }))
        : { ok: false, error: plan.refused }
    })

  readonly upgrade = (clusterId: string): Outcome<null, OptionsErrorCode> =>
    this.#run(clusterId, async (cluster) => {
      const checked = await checkUpgrade(cluster)
      return checked.ok ? ok(directUpgrade(cluster)) : checked
    })

  readonly changeShards = (
    clusterId: string,
    wanted: ShardChange,
  ): Outcome<ShardsPlan, TableCode | ShardsErrorCode | ControlCode | 'invalid-input'> =>
    this.#run(clusterId, async (cluster) => {
      const planned = await planAgainstCluster(cluster, wanted)
      if (!planned.ok) return planned
      const { refused } = planned.value.plan
      return refused === null ? ok(directReshard(proposing(wanted, planned.value))) : { ok: false, error: refused }
    })

  /** Members that were restarted retain their new options. A replacement removes its new member. */
  readonly cancel = async (
    clusterId: string,
    kind: Operation['kind'],
  ): Promise<Result<null, NotManagedCode | 'wrong-state'>> => {
    const cluster = this.#managed.cluster(clusterId)
    if (cluster === undefined) return this.#managed.notManaged(clusterId)
    await cluster.operations.resuming
    trackRunningPlan(cluster)
    const { operation, current } = cluster.operations
    if (operation?.phase !== 'running' || operation.kind !== kind)
      return fail('wrong-state', t`No such operation is in progress.`, t`Check the operation’s outcome.`)
    if (current === null) cluster.operations.show({ ...operation, phase: 'cancelling' })
    else {
      current.report({ isCancelling: true })
      this.#operations.cancel(current.run.plan.id)
    }
    return ok(null)
  }

  async #run<Value, Code extends string>(
    clusterId: string,
    plan: (cluster: Cluster) => Promise<Result<DirectPlan>>,
  ): Outcome<Value, Code> {
    const cluster = this.#managed.cluster(clusterId)
    if (cluster === undefined) return this.#managed.notManaged(clusterId)
    await cluster.operations.resuming
    const planned = await plan(cluster)
    const { busyError, operation } = cluster.operations
    if (planned.ok && busyError !== null && !(planned.value.verb === 'recover' && operation?.kind === 'shards'))
      return { ok: false, error: busyError }
    const started = planned.ok
      ? await runDirectly(cluster, this.#operations, { ...planned.value, author: this.#author })
      : planned
    // The verb's steps report the value and the codes that its call declares.
    return (started.ok ? await firstResult(cluster, started.value) : started) as Result<Value, Code>
  }
}
