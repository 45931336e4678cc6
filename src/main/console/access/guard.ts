/** The one place that checks a caller's access and a cluster's mode, and records every request that is not `read`. */
import type { AuditRecord } from '../../../contract/audit'
import type { ClusterInfo } from '../../../contract/clusters'
import { hasAccess } from '../../../contract/define'
import type { Mode } from '../../../contract/operation-settings'
import { commandLine } from '../../../contract/receivers'
import { fail, type Result } from '../../../core/base'
import type { Guard, Request } from '../../../wire/handlers'
import { detailsOf, textAt } from './details'

export interface GuardPorts {
  readonly cluster: (clusterId: string) => Pick<ClusterInfo, 'name' | 'isManaged'> | null | undefined
  readonly modeOf: (clusterId: string) => Mode
  /** The cluster that a plan was made for. */
  readonly clusterOfPlan: (planId: string) => string | null
  /** `clusterName` is the name before the request, which may have removed the cluster. */
  readonly audit: (record: AuditRecord, clusterName?: string) => void
}

function refusalOf({ name, definition, input, caller }: Request, ports: GuardPorts): Result<never> | null {
  if (!hasAccess(caller.access, definition.access) || (caller.clusters && definition.scope !== 'public'))
    return fail('forbidden', `${name} needs ${definition.access} access.`, 'Ask an administrator of this console.')
  if (definition.kind !== 'call' || !definition.changesCluster) return null
  const clusterId = textAt(input, 'clusterId') ?? ''
  const cluster = ports.cluster(clusterId)
  if (!cluster || ports.modeOf(clusterId) === 'operate') return null
  // No mode would help: the handler refuses attached clusters.
  if (!cluster.isManaged && definition.errors.includes('not-a-sandbox')) return null
  return fail(
    'read-only',
    `${cluster.name} is read-only, so Quorate does not change it.`,
    `Allow changes with: ${commandLine(['quorate', 'cluster', 'mode', cluster.name, 'operate'])}`,
  )
}

export const createGuard =
  (ports: GuardPorts): Guard =>
  async (request, run) => {
    const { name, definition, input, caller } = request
    if (definition.access === 'read') return refusalOf(request, ports) ?? run()
    const id = textAt(input, 'id')
    const namedId = textAt(input, 'clusterId') ?? (id === undefined ? null : ports.clusterOfPlan(id))
    const nameBefore = ports.cluster(namedId ?? '')?.name
    const result = refusalOf(request, ports) ?? (await run())
    const value = result.ok ? result.value : null
    const [createdId, planId] = [textAt(value, 'id'), textAt(value, 'plan.id')]
    ports.audit(
      {
        caller: caller.name,
        action: name,
        clusterId: namedId ?? (createdId !== undefined && ports.cluster(createdId) ? createdId : null),
        details: { ...(planId !== undefined && { id: planId }), ...detailsOf(input) },
        outcome: result.ok ? (textAt(value, 'refusal.code') ?? 'ok') : result.error.code,
      },
      nameBefore,
    )
    return result
  }
