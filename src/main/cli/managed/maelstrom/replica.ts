/** Quorate's unmodified core and driver, with Maelstrom as the network and memory as the disk. */
import { randomInt } from 'node:crypto'
import { assert, seededRandom } from '#core/base'
import type { Protocol } from '#managed/core/machine'
import { paxosProtocol } from '#managed/core/paxos'
import { raftProtocol } from '#managed/core/raft'
import { ReplicatedMachine } from '#managed/core/statemachine'
import { Driver } from '#managed/runtime/driver'
import { MemoryLog } from './memory-log'
import type { Body } from './message'
import type { WorkloadHost } from './workload'

/** Forwarding is enabled, so any node accepts requests and passes leader-only work to the leader. */
const MACHINES = {
  raft: (): Protocol => raftProtocol({ forwardProposals: true, followerReads: true }),
  paxos: (): Protocol => paxosProtocol({ forwarding: true }),
}
export type ConsensusProtocol = keyof typeof MACHINES
export const CONSENSUS_PROTOCOLS = Object.keys(MACHINES) as readonly ConsensusProtocol[]

const ELECTION_TICKS = 10
const HEARTBEAT_TICKS = 2
const FRAME = 'frame'

export interface ReplicaOptions {
  readonly protocol: ConsensusProtocol
  /** The minimum election timeout. The actual timeout is at most twice as long. */
  readonly electionMs: number
}

export class Replica {
  readonly driver: Driver

  constructor(host: WorkloadHost, { protocol, electionMs }: ReplicaOptions) {
    const tickMs = Math.max(1, Math.round(electionMs / ELECTION_TICKS))
    const opened = Driver.open({
      protocol: MACHINES[protocol](),
      groupId: 'maelstrom',
      nodeId: host.nodeId,
      members: host.nodeIds.map((id) => ({ id, name: id, address: id, voter: true })),
      timing: { tickMs, electionTicks: ELECTION_TICKS, heartbeatTicks: HEARTBEAT_TICKS },
      random: seededRandom(randomInt(2 ** 32)),
      storage: new MemoryLog(),
      stateMachine: new ReplicatedMachine(),
      recovered: [],
      transport: {
        send: (to, frame, kind) => {
          host.send(to, {
            type: FRAME,
            kind: kind ?? '',
            data: Buffer.from(frame.buffer, frame.byteOffset, frame.length).toString('base64'),
          })
        },
        statistics: () => [],
      },
      requestFlush: () => {
        setImmediate(() => {
          this.driver.flush()
        })
      },
      onEvent: (event) => {
        if (event.kind === 'role-changed') host.log(`${host.nodeId} is ${event.role} in ${event.term}: ${event.why}`)
      },
    })
    assert(opened.ok, 'a new node finds nothing that could be damaged')
    this.driver = opened.value
    host.every(tickMs, () => {
      this.driver.tick()
    })
  }

  receive(from: string, { type, data }: Body): void {
    if (type === FRAME && typeof data === 'string') this.driver.receive(from, Buffer.from(data, 'base64'))
  }
}
