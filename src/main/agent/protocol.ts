/**
 * Builds a node's protocol machine from its start message.
 *
 * In that message, `isRefill` means that the member is being rebuilt from an empty disk. `forced` describes a forced
 * recovery, which restarts a group without its quorum. `restartedTerm` is set when an operator resets exhausted terms.
 * A forced recovery restarts a group from a survivor after quorum loss, and may lose writes.
 */
import { fail, joinHostPort, ok, t, textOf, type Result, type Text } from '#core/base'
import { entriesRetained, type Protocol, type ProtocolName, type Signer } from '#managed/core/machine'
import type { ReportedMember } from '#core/observation'
import { paxosOptionsOf, paxosProtocol } from '#managed/core/paxos'
import { byzantineProtocol, type ByzantineMachine, type PbftOptions } from '#managed/core/pbft'
import type { ProtocolOptions } from '#managed/core/protocols'
import { raftOptionsOf, raftProtocol, type RaftOptions } from '#managed/core/raft'
import { orderedProtocol } from '#managed/core/replication/ordered'
import { multiPrimaryOptionsOf, multiPrimaryProtocol } from '#managed/core/replication/multi-primary'
import { quorumOptionsOf, quorumProtocol } from '#managed/core/replication/quorum'
import type { Behaviour, MemberAddress, NodeStart, SigningKeys } from '#contract/agent'
import { DRIVER_LIMITS, type DriverLimits } from '#managed/runtime/driver'
import {
  CommandVerifier,
  openSigner,
  PUBLIC_KEY_BYTES,
  readPrivateKey,
  readPublicKey,
  SEED_BYTES,
} from '#managed/runtime/signer'
import { isAllowedUnsigned } from './signed-commands'

export interface ChosenProtocol {
  readonly protocol: Protocol
  /** Injects Byzantine behaviour. Has an effect only in PBFT. */
  behave(behaviour: Behaviour): void
  /** Set if clients sign their commands. */
  readonly commands?: CommandVerifier
}

const KEY_HINT = t`Put the key file of this node back, or delete the cluster and create it again.`

const ignoreBehaviour = (): void => {
  /* crash-tolerant protocols have no Byzantine behaviours */
}

/** Converts an address to the protocols' member record. */
export function toReportedMember({ nodeId, host, port, member = 'voter' }: MemberAddress): ReportedMember {
  const reported = { id: nodeId, name: nodeId, address: joinHostPort(host, port), voter: member !== 'learner' }
  return member === 'witness' ? { ...reported, witness: true } : reported
}

/** Sets the limits of the driver that options name. A protocol without the option has the driver's default. */
export function limitsOf(options: ProtocolOptions): Partial<DriverLimits> {
  const chosen = Object.fromEntries(Object.entries(options).filter(([name]) => name in DRIVER_LIMITS))
  const { snapshotAfterEntries: entries } = options
  return entries === undefined ? chosen : { ...chosen, trailingEntriesMax: entriesRetained(entries) }
}

/** The factory of each protocol. */
const MACHINES: Readonly<Record<ProtocolName, (start: NodeStart) => Result<ChosenProtocol, 'bad-start'>>> = {
  raft: raftOf,
  paxos: paxosOf,
  pbft: pbftOf,
  quorum: quorumOf,
  'multi-primary': ({ options, isRefill }) =>
    ok({ protocol: multiPrimaryProtocol({ ...multiPrimaryOptionsOf(options), isRefill }), behave: ignoreBehaviour }),
  'primary-backup': () => ok({ protocol: orderedProtocol('primary-backup'), behave: ignoreBehaviour }),
  chain: () => ok({ protocol: orderedProtocol('chain'), behave: ignoreBehaviour }),
}

export const protocolOf = (start: NodeStart): Result<ChosenProtocol, 'bad-start'> => MACHINES[start.protocol](start)

/**
 * The membership of a forced recovery. This node is the only voter; the others catch up as learners before they vote.
 */
export const forcedMembersOf = ({
  nodeId,
  forced,
}: Pick<NodeStart, 'nodeId' | 'forced'>): RaftOptions['forcedMembers'] =>
  forced && {
    members: forced.members.map((member) =>
      toReportedMember({ ...member, member: member.nodeId === nodeId ? 'voter' : 'learner' }),
    ),
    lastIndex: forced.lastIndex,
    acceptDataLoss: true,
  }

export const raftWith = (start: Pick<NodeStart, 'nodeId' | 'options' | 'forced' | 'restartedTerm'>): Protocol =>
  raftProtocol({
    ...raftOptionsOf(start.options),
    forcedMembers: forcedMembersOf(start),
    restartedTerm: start.restartedTerm ?? null,
  })

function raftOf(start: NodeStart): Result<ChosenProtocol, 'bad-start'> {
  return ok({ protocol: raftWith(start), behave: ignoreBehaviour })
}

function paxosOf({ options, forced, restartedTerm }: NodeStart): Result<ChosenProtocol, 'bad-start'> {
  const recovery =
    forced === null
      ? null
      : { survivors: forced.members.map(toReportedMember), lastIndex: forced.lastIndex, acceptDataLoss: true as const }
  return ok({
    protocol: paxosProtocol({ ...paxosOptionsOf(options), forced: recovery, restartedBallot: restartedTerm ?? null }),
    behave: ignoreBehaviour,
  })
}

function quorumOf({ options, isRefill }: NodeStart): Result<ChosenProtocol, 'bad-start'> {
  return ok({ protocol: quorumProtocol({ ...quorumOptionsOf(options), isRefill }), behave: ignoreBehaviour })
}

function pbftOf({ nodeId, keys, options, forced, isRefill = false }: NodeStart): Result<ChosenProtocol, 'bad-start'> {
  if (forced !== null)
    return fail(
      'bad-start',
      t`A PBFT group cannot go on without its quorum.`,
      t`Bring members back until enough answer.`,
    )
  if (keys === null) return fail('bad-start', t`The node was given no keys.`, KEY_HINT)
  const signer = signerOf(nodeId, keys)
  if (!signer.ok) return signer
  const { tentative = false } = options
  if (keys.clientKey === undefined) return ok(pbftReplica({ signer: signer.value, tentative, isRefill }))
  const clientKey = readPublicKey(keys.clientKey)
  if (!clientKey.ok)
    return fail(
      'bad-start',
      t`The node cannot tell what its clients signed: ${textOf(clientKey.error, 'message')}`,
      KEY_HINT,
    )
  const commands = new CommandVerifier(clientKey.value, isAllowedUnsigned)
  return ok({
    ...pbftReplica({ signer: signer.value, tentative, isRefill, authenticate: (command) => commands.isValid(command) }),
    commands,
  })
}

/** A correct replica whose outgoing messages are altered once a Byzantine behaviour is set. */
function pbftReplica(options: PbftOptions): ChosenProtocol {
  let machine: ByzantineMachine | null = null
  let behaviour: Behaviour = 'honest'
  const begin = (opened: ByzantineMachine): void => {
    machine = opened
    machine.behave(behaviour)
  }
  return {
    // If clients sign, forged commands are one more fault that the others can detect.
    protocol: byzantineProtocol(options, { begin, inventsCommands: options.authenticate !== undefined }),
    behave: (next) => {
      behaviour = next
      machine?.behave(next)
    },
  }
}

/**
 * Builds the signer from the node's key file (PKCS #8) and the public keys (SPKI). Both encodings end with the raw key.
 */
function signerOf(nodeId: string, keys: SigningKeys): Result<Signer, 'bad-start'> {
  const refused = (reason: Text): Result<never, 'bad-start'> =>
    fail('bad-start', t`The node cannot sign: ${reason}`, KEY_HINT)
  const key = readPrivateKey(keys.privateKeyFile)
  if (!key.ok) return refused(textOf(key.error, 'message'))
  const seed = Uint8Array.from(key.value.export({ format: 'der', type: 'pkcs8' }).subarray(-SEED_BYTES))
  const members = new Map(
    keys.publicKeys.map((each) => [
      each.nodeId,
      Uint8Array.from(Buffer.from(each.key, 'base64').subarray(-PUBLIC_KEY_BYTES)),
    ]),
  )
  const opened = openSigner(nodeId, seed, members)
  return opened.ok ? opened : refused(textOf(opened.error, 'message'))
}
