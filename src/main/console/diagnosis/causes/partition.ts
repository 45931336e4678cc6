/** Finds a partition. A lost peer is no evidence by itself: both sides must have been running. Pure. */
import { runsOf } from '../runs'
import { TIMING, type Capture } from './capture'
import { between, cause, observed, type Finding, type Member, type Proof } from './finding'
import type { Line } from './lines'

const isSilentTo = (one: Member, other: Member): boolean =>
  one.sockets?.silent.some((address) => other.sockets?.own.includes(address) && !one.sockets?.own.includes(address)) ===
  true

/** A frozen or dead member logs nothing, so a line from the middle of its downtime shows that it ran. */
const loggedUnseen = ({ downtime, lines }: Member): Line | undefined =>
  downtime === null
    ? undefined
    : between(lines, downtime.downAtMs + TIMING.slackMs, downtime.untilMs - TIMING.togetherMs / 2).find(
        ({ kind }) => kind === 'peer-lost' || kind === 'quorum-lost' || kind === 'store-lost',
      )

/** A host without power drops packets too. Its members then start again, and have logged no end. */
const hasDiedSince = (member: Member, sinceMs: number): boolean =>
  runsOf(member).some(
    ({ end }, at, runs) => end && !(end.line ?? end.request) && (runs[at + 1]?.start?.line.atMs ?? 0) >= sinceMs,
  )

/** A peer pauses between its attempts to connect, so one reading without a retransmission proves nothing. */
function isStillCut(member: Member, peers: readonly Member[]): boolean | undefined {
  const quietMs = [member, ...peers].flatMap(({ sockets }) =>
    sockets?.silentAtMs ? sockets.atMs - sockets.silentAtMs : [],
  )
  if (quietMs.length > 0) return Math.min(...quietMs) < TIMING.shutdownMs
  return member.downtime ? !member.downtime.isOver : undefined
}

export function findPartition(members: readonly Member[], capture: Capture): Finding | undefined {
  const { sinceMs, earliestMs, nodeIds } = capture
  const lossesOf = ({ lines }: Member): Line[] =>
    between(lines, Math.max(earliestMs, sinceMs - TIMING.togetherMs), sinceMs + TIMING.faultMs).filter(
      ({ kind }) => kind === 'peer-lost',
    )
  const found = (key: Finding['key'], member: Member, peers: readonly Member[], proof: Proof): Finding => ({
    ...cause(key, member, sinceMs, proof, ...[member, ...peers].flatMap(lossesOf).filter((each) => each !== proof)),
    isPresent: isStillCut(member, peers),
    parameters: {
      peers: [...new Set(peers.map(({ host, name }) => (peers.length > 2 && host) || name))].sort().join(', '),
    },
  })
  const weightOf = ({ nodeId, wasLeader }: Member): number => 2 * Number(wasLeader) + Number(nodeIds.includes(nodeId))
  // A start just before the incident explains only the packets that were dropped around then.
  const droppedAtMs = Math.max(sinceMs, ...members.map(({ sockets }) => sockets?.silentAtMs ?? 0))
  const running = members
    .filter((member) => !hasDiedSince(member, Math.min(sinceMs, droppedAtMs - TIMING.togetherMs)))
    .filter(
      ({ downtime, hostStates, hostSilentAtMs }) =>
        downtime === null ||
        (hostSilentAtMs === null && hostStates.length > 0 && hostStates.every(({ process }) => process === 'running')),
    )
    .sort((one, other) => weightOf(other) - weightOf(one))
  const [cut] = running
    .map((member) => ({
      member,
      peers: running.filter((peer) => isSilentTo(member, peer) || isSilentTo(peer, member)),
    }))
    .sort((one, other) => other.peers.length - one.peers.length)
  const sender = cut?.peers.find((peer) => isSilentTo(peer, cut.member)) ?? cut?.member
  if (cut?.peers.length && sender) {
    const retransmitted = observed('retransmitted', sender, sender.sockets?.silentAtMs ?? sinceMs)
    return found('partition.packets', cut.member, cut.peers, retransmitted)
  }

  const unseen = members.find((each) => each.hostSilentAtMs !== null && loggedUnseen(each))
  const sign = unseen && loggedUnseen(unseen)
  const witnesses = running.filter(
    (each) =>
      lossesOf(each).length > 0 ||
      between(each.lines, sinceMs, sinceMs + TIMING.faultMs).some(({ kind }) => kind === 'promoted'),
  )
  if (sign && witnesses.length > 0) return found('partition', unseen, witnesses, sign)

  if (members.some(({ downtime }) => downtime !== null)) return undefined
  const timedOut = running.filter((each) => lossesOf(each).some(({ isTimeout }) => isTimeout))
  const minority = timedOut.filter(({ lines }) =>
    between(lines, earliestMs, Infinity).some(({ kind }) => kind === 'quorum-lost'),
  )
  const named = timedOut.filter(({ nodeId }) => nodeIds.includes(nodeId))
  const member = timedOut.length === 2 ? timedOut[0] : [minority, named].find(({ length }) => length === 1)?.[0]
  const timeout = member && lossesOf(member).find(({ isTimeout }) => isTimeout)
  const peers = timedOut.filter((each) => each !== member)
  return timeout && peers.length > 0 ? found('partition', member, peers, timeout) : undefined
}
