/**
 * From kill -9 of the leader to the next committed write. Raft first, then Multi-Paxos, the primary and the head beside
 * it. Options: --times 50
 */
import { parseArgs } from 'node:util'
import type { ProtocolName } from '#managed/core/machine'
import { rounded } from './commit/clients'
import { failovers, withCluster } from './commit/failovers'

const BUDGET = { medianMs: 100, maxMs: 300 }
const OF_RAFT_MAX = 1.5

const { values } = parseArgs({ options: { times: { type: 'string', default: '50' } } })

const measure = (protocol: ProtocolName) =>
  withCluster(protocol, (cluster) => failovers(cluster, { times: Number(values.times), signal: 'SIGKILL' }))

const raft = await measure('raft')
const paxos = await measure('paxos')
const kinds = []
for (const kind of ['primary-backup', 'chain'] as const) {
  const measured = await measure(kind)
  kinds.push({ kind, ...measured, ofRaft: rounded(measured.medianMs / raft.medianMs), ofRaftMax: OF_RAFT_MAX })
}
console.log(JSON.stringify({ ...raft, budget: BUDGET, paxos: { ...paxos, budget: BUDGET }, kinds }))
