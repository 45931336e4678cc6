/** A cluster's consent to a maintenance. It sends nothing: as an operation, it is subject to the mode and to vetoes. */
import type { OperableCluster } from '../ports'
import { text, type Verb } from '../verb'

export const withMaintenanceVerb = (cluster: OperableCluster | null): OperableCluster | null =>
  cluster && { ...cluster, verbs: async () => [...(await cluster.verbs()), maintenanceVerb(cluster)] }

/** Its facts are the members on the host. The plans of earlier versions have none. */
export const maintenanceVerb = (
  cluster: OperableCluster,
  memberIds: readonly string[] = [],
): Verb<unknown, readonly string[] | undefined> => ({
  id: 'maintenance',
  isInternal: true,
  title: text('Host maintenance', '主机维护'),
  description: text('Lets a host go into maintenance.', '允许主机进入维护。'),
  risk: 'none',
  inputs: { host: 'required' },
  inspect: () => Promise.resolve(memberIds),
  plan: (snapshot, { host = '' }, ids) => ({
    summary: text(`${host} goes into maintenance.`, `${host} 将进入维护。`),
    tolerates: { during: snapshot.derivation.margin.canLose, after: snapshot.derivation.margin.canLose },
    undo: text(`End the maintenance of ${host}.`, `结束 ${host} 的维护。`),
    conditions: cluster.maintenanceConditions?.(snapshot, ids ?? []) ?? [],
    steps: [{ id: 'reserve', memberId: null, title: text(`Reserve ${host}`, `预留 ${host}`), command: '' }],
  }),
})
