/** Serves the clients of a node: their commands and queries go to the driver, its outcomes go back as replies. */
import type { Standing } from '../../core/machine'
import { encodeReply, decodeRequest, type ClientReply, type ClientRequest } from '../../core/wire'
import type { PeerAddress } from '#contract/agent'
import type { ProposalOutcome, ReadOutcome } from '../driver'
import type { ClientConnection, ClientHandlers } from '../tcp'
import type { NodeGroups } from './groups'
import { AGENT_PROCESS_LIMITS } from './limits'
import type { VitalsMeter } from './vitals'

export interface RequestHost {
  readonly groups: () => Pick<NodeGroups, 'served' | 'elsewhere'>
  readonly meter: VitalsMeter
  readonly addressOf: (nodeId: string) => PeerAddress | undefined
  readonly onClients: (change: 1 | -1) => void
  /** What a client may propose. */
  readonly accepts: (command: Uint8Array) => boolean
  /** What becomes of an answer on its way out: as it is, another one from a node that lies, or null for none. */
  readonly told: (reply: Uint8Array) => Uint8Array | null
}

export function serveClient(connection: ClientConnection, host: RequestHost): ClientHandlers {
  let waiting = 0
  const reply = (each: ClientReply): void => {
    connection.send(encodeReply(each))
  }
  const answer = (id: number, payload: Uint8Array, standing?: Standing): void => {
    const told = host.told(payload)
    if (told !== null)
      reply(standing ? { code: 'ok-at', id, standing, payload: told } : { code: 'ok', id, payload: told })
  }
  const notLeader = (id: number, leaderId: string | null): void => {
    const leader = leaderId === null ? undefined : host.addressOf(leaderId)
    reply({ code: 'not-leader', id, leaderId: leader?.nodeId ?? '', host: leader?.host ?? '', port: leader?.port ?? 0 })
  }
  const end = (id: number, outcome: ProposalOutcome | ReadOutcome): void => {
    waiting -= 1
    switch (outcome.kind) {
      case 'applied':
      case 'answered':
        return answer(id, outcome.reply, outcome.standing)
      case 'not-leader':
        return notLeader(id, outcome.leaderId)
      case 'unmet':
        return reply({ code: outcome.why, id })
      case 'dropped':
        return reply({ code: 'unknown', id })
      default:
        return reply({ code: outcome.kind, id })
    }
  }
  const handle = (request: ClientRequest): void => {
    const { kind, id, payload, group = 0 } = request
    const groups = host.groups()
    const driver = groups.served(group)
    if (driver === undefined)
      return kind === 'look' ? reply({ code: 'no-data', id }) : notLeader(id, groups.elsewhere(group))
    if (kind === 'who-leads') {
      const { isLeader, term, leaderId } = driver.machine.status()
      if (isLeader) reply({ code: 'leading', id, term })
      else notLeader(id, leaderId)
      return
    }
    host.meter.requested()
    if (waiting >= AGENT_PROCESS_LIMITS.requestsPerClientMax) {
      reply({ code: 'busy', id })
      return
    }
    const isRead = kind === 'read' || kind === 'read-at' || kind === 'look'
    if (!isRead && !host.accepts(payload)) {
      reply({ code: 'malformed', id })
      return
    }
    waiting += 1
    if (kind === 'look')
      return driver.look(
        payload,
        (outcome) => {
          end(id, outcome)
        },
        connection.room,
      )
    const demand = 'demand' in request ? request.demand : undefined
    if (isRead)
      return driver.read(
        payload,
        (outcome) => {
          end(id, outcome)
        },
        connection.room,
        demand,
      )
    const proposedAtMs = host.meter.proposed()
    driver.propose(
      payload,
      (outcome) => {
        host.meter.decided(proposedAtMs, outcome.kind)
        end(id, outcome)
      },
      (tentative, view) => {
        const told = host.told(tentative)
        if (told !== null) reply({ code: 'tentative', id, view, payload: told })
      },
      demand,
    )
  }
  host.onClients(1)
  return {
    onFrame: (frame) => {
      const request = decodeRequest(frame)
      if (request === undefined) connection.close()
      else handle(request)
    },
    onClose: () => {
      host.onClients(-1)
    },
  }
}

/** A member that only votes on who belongs sends every client away: clients never reach the configuration group. */
export const turnAway = (connection: ClientConnection): ClientHandlers => ({
  onFrame: (frame) => {
    const request = decodeRequest(frame)
    if (request === undefined) return connection.close()
    const { id, kind } = request
    connection.send(
      encodeReply(
        kind === 'read-at' || kind === 'look'
          ? { code: 'no-data', id }
          : { code: 'not-leader', id, leaderId: '', host: '', port: 0 },
      ),
    )
  },
  onClose: () => {
    /* nothing was kept */
  },
})
