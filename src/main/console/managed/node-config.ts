/** Builds the start message of a managed node. Pure. */
import { optionsOf } from '#managed/core/protocols'
import { LOOPBACK_TIMING, type NodeStart, type PeerAddress } from '#contract/agent'
import { memberFolder, type ClusterFile, type ClusterFileMember, type HostOf } from './cluster-file'
import { CREDENTIALS_FILE, SIGNING_KEY_FILE } from './credentials'
import { isPostQuantumRequired } from '#trust/key-exchange'

/** Heartbeats are sent every 3 ticks, and an election starts after 10 to 20. */
const RTTS_PER_TICK = 2
const TICK_MS_MAX = 1_000

/** Scales the tick, and with it the election timeout, to the RTT between members. */
export function tickFor(roundTripMs: number): Pick<ClusterFile, 'tickMs'> {
  const tickMs = Math.min(Math.ceil(roundTripMs * RTTS_PER_TICK), TICK_MS_MAX)
  return tickMs > LOOPBACK_TIMING.tickMs ? { tickMs } : {}
}

export const timingOf = ({
  tickMs = LOOPBACK_TIMING.tickMs,
  options,
}: Pick<ClusterFile, 'tickMs' | 'options'>): NodeStart['timing'] => ({
  ...LOOPBACK_TIMING,
  tickMs: Math.max(tickMs, Math.ceil((options?.electionTimeoutMs ?? 0) / LOOPBACK_TIMING.electionTicks)),
})

export const addressOf = (member: ClusterFileMember, hostOf: HostOf): PeerAddress => ({
  nodeId: member.nodeId,
  host: hostOf(member).address,
  port: member.port,
})

export function buildNodeStart(file: ClusterFile, node: ClusterFile['nodes'][number], hostOf: HostOf): NodeStart {
  const { clusterId, protocol, options, founders, publicKeys, clientKey, proofs } = file
  const { nodeId, port, among, lived, refills } = node
  const { folder } = memberFolder(file, node, hostOf)
  return {
    kind: 'start-node',
    clusterId,
    nodeId,
    directory: folder.path(),
    credentialsFile: folder.path(CREDENTIALS_FILE),
    hasLived: lived === true,
    listen: { host: hostOf(node).address, port },
    members: (among ?? founders).map((each) => ({ ...addressOf(each, hostOf), member: each.member })),
    protocol,
    options: optionsOf(protocol, options),
    forced: null,
    timing: timingOf(file),
    keys:
      publicKeys === undefined
        ? null
        : {
            privateKeyFile: folder.path(SIGNING_KEY_FILE),
            publicKeys,
            ...(clientKey === undefined ? {} : { clientKey }),
          },
    ...(file.recoveries === undefined ? {} : { recoveries: file.recoveries }),
    ...(file.shards && { shards: file.shards }),
    ...(proofs === undefined ? {} : { proofs }),
    ...(refills === undefined ? {} : { isRefill: refills }),
    ...(isPostQuantumRequired() && { requiresPostQuantum: true }),
  }
}
