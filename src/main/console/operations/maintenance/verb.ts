/** A cluster's consent to a maintenance. It sends nothing: as an operation, it is subject to the mode and to vetoes. */
import type { OperableCluster } from '../ports'
import { text, type Verb } from '../verb'

export const withMaintenanceVerb = (cluster: OperableCluster | null): OperableCluster | null =>
  cluster && { ...cluster, verbs: async () => [...(await cluster.verbs()), MAINTENANCE] }

const MAINTENANCE: Verb<unknown> = {
  id: 'maintenance',
  isInternal: true,
  title: text('Host maintenance', '主机维护'),
  description: text('Lets a host go into maintenance.', '允许主机进入维护。'),
  risk: 'none',
  inputs: { host: 'required' },
  plan: ({ derivation: { margin } }, { host = '' }) => ({
    summary: text(`${host} goes into maintenance.`, `${host} 将进入维护。`),
    tolerates: { during: margin.canLose, after: margin.canLose },
    undo: text(`End the maintenance of ${host}.`, `结束 ${host} 的维护。`),
    conditions: [],
    steps: [{ id: 'reserve', memberId: null, title: text(`Reserve ${host}`, `预留 ${host}`), command: '' }],
  }),
}
