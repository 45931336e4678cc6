/**
 * The one place that checks a caller's role, clusters and sites, and whether a cluster is declared, read-only or in
 * need of approval. It records every request that is not `read`. All policy comes from the request's definition.
 */
import { roleOf } from '#contract/access'
import { needsApproval } from '#contract/approvals'
import type { AuditRecord } from '#contract/audit'
import type { ClusterInfo } from '#contract/clusters'
import { declaredError } from '#contract/declared'
import { hasAccess } from '#contract/define'
import type { Mode } from '#contract/operation-settings'
import { commandLine } from '#contract/receivers'
import { recordingIdOf } from '#contract/recordings'
import { bySurface, fail, ok, redactFields, t, type Result } from '#core/base'
import { isLocalUser, type Guard, type Narrowing, type Request } from '#wire/handlers'
import { idsOfInput } from '../platform/routing/ids'
import { detailsOf, isObject, textAt, withMemberNames } from './details'
import { whyOutOfReach } from './reach'
import { clustersNamedBy, runInScope, scopeRefusal, type ScopePorts } from './scope'
import { siteRefusal, withoutOtherSites, type SitePorts } from './site-access'

type Cluster = Pick<ClusterInfo, 'id' | 'name' | 'isManaged' | 'critical' | 'approval' | 'isDeclared'>

export interface GuardPorts extends ScopePorts, SitePorts {
  readonly cluster: (clusterId: string) => Cluster | null | undefined
  readonly configFile: string | undefined
  readonly modeOf: (clusterId: string) => Mode
  readonly membersOf: (clusterId: string) => readonly { readonly id: string; readonly name: string }[]
  /** The local paths and SSH hosts that a cluster uses. */
  readonly inUse: (clusterId: string) => readonly unknown[]
  /** Uses up the approval of a request, or fails. */
  readonly redeemApproval: (request: Request, cluster: Cluster, summary: string) => Result<null>
  /** `clusterName` is the name before the request, which may have removed the cluster. */
  readonly audit: (record: AuditRecord, clusterName?: string) => void
}

function callerRefusal(request: Request, ports: GuardPorts): Result<never> | null {
  const { definition, input, caller } = request
  if (caller.signal?.aborted) return fail('forbidden', t`This session has ended.`, t`Sign in again.`)
  if (caller.isReporter && !('admitsReporters' in definition))
    return fail(
      'forbidden',
      t`This token can be used only to report backups.`,
      t`Ask an administrator of this console.`,
    )
  const atSite = siteRefusal(request, ports)
  if (atSite !== null) return atSite
  if (!caller.isReporter && !hasAccess(caller.access, definition.access))
    return fail(
      'forbidden',
      t`This needs the role ${roleOf(definition.access)}, but ${caller.name} has the role ${roleOf(caller.access)}.`,
      t`Ask an administrator of this console.`,
    )
  const outOfScope = scopeRefusal(request, ports)
  if (outOfScope !== null) return outOfScope
  const outOfReach = whyOutOfReach(request, () => ports.inUse(textAt(input, 'clusterId') ?? ''))
  return outOfReach && fail('forbidden', ...outOfReach)
}

function clusterRefusal(request: Request, ports: GuardPorts): Result<never> | null {
  const { name, definition, input } = request
  const cluster = ports.cluster(textAt(input, 'clusterId') ?? '')
  if (!cluster || definition.kind !== 'call') return null
  if (definition.configuresCluster && cluster.isDeclared && ports.configFile !== undefined)
    return declaredError(t`The cluster ${cluster.name}`, ports.configFile)
  // No mode or approval would help: the handler refuses attached clusters.
  if (!cluster.isManaged && definition.errors.includes('not-a-sandbox')) return null
  if (definition.changesCluster && ports.modeOf(cluster.id) !== 'operate')
    return fail(
      'read-only',
      t`${cluster.name} is read-only, so Quorate will not change it.`,
      bySurface(
        `Allow changes with: ${commandLine(['quorate', 'cluster', 'mode', cluster.name, 'operate'])}`,
        t`Allow changes under Settings > Permissions and logins.`,
      ),
    )
  // Plans are approved in their own domain.
  const isApprovable = definition.approval?.(isObject(input) ? input : {}) ?? definition.changesCluster
  if (!needsApproval(cluster) || !isApprovable) return null
  const details = Object.entries(detailsOf(request)).map(([path, value]) => `${path}=${value}`)
  const redeemed = ports.redeemApproval(request, cluster, [name, ...details].join(' '))
  return redeemed.ok ? null : redeemed
}

type Run = (narrowing?: Narrowing) => Promise<Result<unknown>>

/** Passes the result, or each item of a stream, through `show`. An item that becomes undefined is not sent. */
const showing =
  (run: Run, show: (value: unknown) => unknown): Run =>
  async ({ item = (payload: unknown) => payload, ...narrowing } = {}) => {
    const result = await run({
      ...narrowing,
      item: (payload) => {
        const shown = show(payload)
        return shown === undefined ? undefined : item(shown)
      },
    })
    return result.ok ? ok(show(result.value)) : result
  }

function redacting({ definition: { quotes }, caller, input }: Request, run: Run): Run {
  // A recording's worker redacts its own replies, since a file may hold texts of any length.
  const redacted =
    quotes === undefined || idsOfInput(input).some((id) => recordingIdOf(id) !== null)
      ? run
      : showing(run, (value) => redactFields(value, quotes))
  return isLocalUser(caller) ? redacted : showing(redacted, (value) => withoutOtherSites(value, caller))
}

export const createGuard =
  (ports: GuardPorts): Guard =>
  async (request, run) => {
    const { name, definition, input, caller } = request
    const runChecked = async () =>
      callerRefusal(request, ports) ??
      (definition.access === 'read' ? null : clusterRefusal(request, ports)) ??
      (runInScope(request, redacting(request, run), ports) as ReturnType<typeof run>)
    if (definition.access === 'read' || !definition.isAudited) return runChecked()
    const namedId =
      textAt(input, 'clusterId') ?? clustersNamedBy(input, ports).find((id) => id && ports.nameOf(id)) ?? null
    const nameBefore = ports.cluster(namedId ?? '')?.name
    const details = withMemberNames(detailsOf(request), ports.membersOf(namedId ?? ''))
    const result = await runChecked()
    const value = result.ok ? result.value : null
    const [createdId, planId] = [textAt(value, 'id'), textAt(value, 'plan.id')]
    ports.audit(
      {
        caller: caller.name,
        action: name,
        clusterId: namedId ?? (createdId !== undefined && ports.cluster(createdId) ? createdId : null),
        details: { ...(planId !== undefined && { id: planId }), ...details },
        outcome: result.ok ? (textAt(value, 'refusal.code') ?? 'ok') : result.error.code,
      },
      nameBefore,
    )
    return result
  }
