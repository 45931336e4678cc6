/** Which machine a node runs, made of what it was started with. */
import { fail, ok, type Result } from '#core/base'
import { entriesKept, type Protocol, type ProtocolName, type Signer } from '../../core/machine'
import type { ReportedMember } from '#core/observation'
import { paxosOptionsOf, paxosProtocol } from '../../core/paxos'
import { liarProtocol, type LiarMachine, type PbftOptions } from '../../core/pbft'
import type { ProtocolOptions } from '../../core/protocols'
import { raftOptionsOf, raftProtocol, type RaftOptions } from '../../core/raft'
import { orderedProtocol } from '../../core/replication/ordered'
import { multiPrimaryOptionsOf, multiPrimaryProtocol } from '../../core/replication/multi-primary'
import { quorumOptionsOf, quorumProtocol } from '../../core/replication/quorum'
import type { Behaviour, MemberAddress, NodeStart, SigningKeys } from '#contract/agent'
import { DRIVER_LIMITS, type DriverLimits } from '../driver'
import { CommandCheck, openSigner, PUBLIC_KEY_BYTES, readPrivateKey, readPublicKey, SEED_BYTES } from '../signer'
import { mayComeUnsigned } from './signed-commands'

export interface ChosenProtocol {
  readonly protocol: Protocol
  /** From now on: only where members may lie. */
  behave(behaviour: Behaviour): void
  /** Where clients sign their commands. */
  readonly commands?: CommandCheck
}

const KEY_HINT = 'Put the key file of this node back, or delete the cluster and create it again.'

const honest = (): void => {
  /* nothing else is known here */
}

/** As the protocols know a member. */
export function claimOf({ nodeId, host, port, member = 'voter' }: MemberAddress): ReportedMember {
  const claim = {
    id: nodeId,
    name: nodeId,
    address: `${host.includes(':') ? `[${host}]` : host}:${port}`,
    voter: member !== 'learner',
  }
  return member === 'witness' ? { ...claim, witness: true } : claim
}

/** Sets the limits of the driver that options name. A protocol without the option has the driver's default. */
export function limitsOf(options: ProtocolOptions): Partial<DriverLimits> {
  const chosen = Object.fromEntries(Object.entries(options).filter(([name]) => name in DRIVER_LIMITS))
  const { snapshotAfterEntries: entries } = options
  return entries === undefined ? chosen : { ...chosen, trailingEntriesMax: entriesKept(entries) }
}

/** The machine of each protocol, as a node starts it. */
const MACHINES: Readonly<Record<ProtocolName, (start: NodeStart) => Result<ChosenProtocol, 'bad-start'>>> = {
  raft: raftOf,
  paxos: paxosOf,
  pbft: pbftOf,
  quorum: quorumOf,
  'multi-primary': ({ options, isRefill }) =>
    ok({ protocol: multiPrimaryProtocol({ ...multiPrimaryOptionsOf(options), isRefill }), behave: honest }),
  'primary-backup': () => ok({ protocol: orderedProtocol('primary-backup'), behave: honest }),
  chain: () => ok({ protocol: orderedProtocol('chain'), behave: honest }),
}

export const protocolOf = (start: NodeStart): Result<ChosenProtocol, 'bad-start'> => MACHINES[start.protocol](start)

/** This node is the only voter at first; the others learn from it, and vote again. */
export const forcedMembersOf = ({
  nodeId,
  forced,
}: Pick<NodeStart, 'nodeId' | 'forced'>): RaftOptions['forcedMembers'] =>
  forced && {
    members: forced.members.map((member) =>
      claimOf({ ...member, member: member.nodeId === nodeId ? 'voter' : 'learner' }),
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
  return ok({ protocol: raftWith(start), behave: honest })
}

function paxosOf({ options, forced, restartedTerm }: NodeStart): Result<ChosenProtocol, 'bad-start'> {
  const left =
    forced === null
      ? null
      : { survivors: forced.members.map(claimOf), lastIndex: forced.lastIndex, acceptDataLoss: true as const }
  return ok({
    protocol: paxosProtocol({ ...paxosOptionsOf(options), forced: left, restartedBallot: restartedTerm ?? null }),
    behave: honest,
  })
}

function quorumOf({ options, isRefill }: NodeStart): Result<ChosenProtocol, 'bad-start'> {
  return ok({ protocol: quorumProtocol({ ...quorumOptionsOf(options), isRefill }), behave: honest })
}

function pbftOf({ nodeId, keys, options, forced, isRefill = false }: NodeStart): Result<ChosenProtocol, 'bad-start'> {
  if (forced !== null)
    return fail('bad-start', 'A PBFT group cannot go on without its quorum.', 'Bring members back until enough answer.')
  if (keys === null) return fail('bad-start', 'The node was given no keys.', KEY_HINT)
  const signer = signerOf(nodeId, keys)
  if (!signer.ok) return signer
  const { tentative = false } = options
  if (keys.clientKey === undefined) return ok(pbftReplica({ signer: signer.value, tentative, isRefill }))
  const clientKey = readPublicKey(keys.clientKey)
  if (!clientKey.ok)
    return fail('bad-start', `The node cannot tell what its clients signed: ${clientKey.error.message}`, KEY_HINT)
  const commands = new CommandCheck(clientKey.value, mayComeUnsigned)
  return ok({
    ...pbftReplica({ signer: signer.value, tentative, isRefill, authenticate: (command) => commands.isValid(command) }),
    commands,
  })
}

/** A correct replica, until it is told to be none: what it says is twisted on its way out. */
function pbftReplica(options: PbftOptions): ChosenProtocol {
  let liar: LiarMachine | null = null
  let behaviour: Behaviour = 'honest'
  const begin = (opened: LiarMachine): void => {
    liar = opened
    liar.behave(behaviour)
  }
  return {
    // Where clients sign, made up commands are one more lie that the others can tell.
    protocol: liarProtocol(options, { begin, inventsCommands: options.authenticate !== undefined }),
    behave: (next) => {
      behaviour = next
      liar?.behave(next)
    },
  }
}

/** The signer of a node from its key file (PKCS #8) and the public keys (SPKI); the raw keys stand last in these. */
function signerOf(nodeId: string, keys: SigningKeys): Result<Signer, 'bad-start'> {
  const refused = (why: string): Result<never, 'bad-start'> =>
    fail('bad-start', `The node cannot sign: ${why}`, KEY_HINT)
  const key = readPrivateKey(keys.privateKeyFile)
  if (!key.ok) return refused(key.error.message)
  const seed = Uint8Array.from(key.value.export({ format: 'der', type: 'pkcs8' }).subarray(-SEED_BYTES))
  const members = new Map(
    keys.publicKeys.map((each) => [
      each.nodeId,
      Uint8Array.from(Buffer.from(each.key, 'base64').subarray(-PUBLIC_KEY_BYTES)),
    ]),
  )
  const opened = openSigner(nodeId, seed, members)
  return opened.ok ? opened : refused(opened.error.message)
}
