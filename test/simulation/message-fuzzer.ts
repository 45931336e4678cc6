/**
 * A message fuzzer inside one member. Besides its correct machine's output, the member sends well-formed but false
 * frames: mutations of frames that it has sent or received, with values either close to the real ones or extreme.
 */
import type { Random } from '#core/base'
import type { Effects, Frame, Protocol, ProtocolMachine, ProtocolName, Signer } from '#managed/core/machine'
import * as paxos from '#managed/core/paxos'
import * as paxosCodecs from '#managed/core/paxos/configuration-codec'
import { decodeFrame, encodeBody, encodeStatement, encodeStatementFrame, type SignedMessage } from '#managed/core/pbft'
import { Group } from '#managed/core/pbft/group'
import * as pbftCodecs from '#managed/core/pbft/snapshot-meta'
import * as raft from '#managed/core/raft'
import * as ordered from '#managed/core/replication/ordered'
import * as multi from '#managed/core/replication/multi-primary'
import * as quorum from '#managed/core/replication/quorum/messages'

/** The size of the corpus of frames to mutate. */
const REMEMBERED_MAX = 200
/** Mean number of extra mutated frames per real frame. */
const EXTRA_FRAMES_PER_FRAME = 0.5
/** Share of the member's own frames that are mutated. */
const MUTATED_SHARE = 0.2
const EXTREMES = [0, 1, 127, 2 ** 20, 2 ** 28, 2 ** 32, 2 ** 44, 2 ** 48 - 1, 2 ** 52, 2 ** 53 - 2, 2 ** 53 - 1]
const TEXTS = [
  '',
  'n1',
  'n3',
  'command',
  'no-op',
  'stripped',
  'configuration',
  'members',
  'forwarded',
  'voter',
  'learner',
  'witness',
]

interface Codec {
  readonly decode: (bytes: Uint8Array) => unknown
  readonly encode: (value: never) => Uint8Array
}

/** The codec of a protocol's messages. `inner` has the codecs of byte fields nested in them. */
interface MessageCodec extends Codec {
  readonly inner: readonly Codec[]
}

function codecOf(protocol: ProtocolName, nodeId: string, members: readonly string[], signer: Signer): MessageCodec {
  switch (protocol) {
    case 'raft':
      return {
        decode: raft.decodeMessage,
        encode: raft.encodeMessage,
        inner: [
          { decode: raft.decodeConfiguration, encode: raft.encodeConfiguration },
          { decode: (bytes) => raft.decodeSnapshotMeta(1, bytes), encode: raft.encodeSnapshotMeta },
        ],
      }
    case 'paxos':
      return {
        decode: paxos.decodeMessage,
        encode: paxos.encodeMessage,
        inner: [
          { decode: paxosCodecs.decodeConfiguration, encode: paxosCodecs.encodeConfiguration },
          { decode: paxosCodecs.decodeSnapshotMeta, encode: paxosCodecs.encodeSnapshotMeta },
        ],
      }
    case 'multi-primary':
      return {
        decode: multi.decodeMessage,
        inner: [],
        encode: (message: multi.Message) =>
          multi.encodeMessage(
            message.kind === 'updates'
              ? { ...message, updates: message.updates.map(({ update }) => multi.encodeUpdate(update)) }
              : message,
          ),
      }
    case 'quorum':
      return {
        decode: quorum.decodeMessage,
        encode: ({ life, message }: { life: number; message: quorum.Message }) => quorum.encodeMessage(life, message),
        inner: [],
      }
    case 'primary-backup':
    case 'chain':
      return { decode: ordered.decodeMessage, encode: ordered.encodeMessage, inner: [] }
    case 'pbft': {
      const group = new Group('simulated', nodeId, members, signer)
      return {
        decode: (bytes) => decodeFrame(bytes)?.message ?? null,
        encode: (message: SignedMessage['message']) => signed(group, message),
        inner: [{ decode: pbftCodecs.decodeSnapshotMeta, encode: pbftCodecs.encodeSnapshotMeta }],
      }
    }
  }
}

/** Encodes a PBFT message with a valid signature, so that only its content is wrong. */
function signed(group: Group, message: SignedMessage['message']): Uint8Array {
  if (!('signature' in message)) {
    const body = encodeBody(group.me, message)
    return encodeStatementFrame(body, group.sign(body), null)
  }
  const statement = encodeStatement(group.me, { ...message, view: message.kind === 'checkpoint' ? 0 : message.view })
  const tail = message.kind === 'pre-prepare' ? message.batch : message.kind === 'prepare' ? message.proposal : null
  return encodeStatementFrame(statement, group.sign(statement), tail)
}

class Mutator {
  readonly #random: Random
  readonly #codec: MessageCodec
  /** Some runs use only small mutations: extreme values are rejected, and peers would soon ignore the sender. */
  readonly #isNear: boolean

  constructor(random: Random, codec: MessageCodec) {
    this.#random = random
    this.#codec = codec
    this.#isNear = random.next() < 0.5
  }

  /** Returns null if the mutation yields no valid frame. */
  mutate(bytes: Uint8Array): Uint8Array | null {
    const message = this.#codec.decode(bytes)
    if (message === null) return null
    try {
      const mutated = this.#codec.encode(this.#value(message, this.#random.next() < 0.5 ? 0.15 : 0.5) as never)
      return this.#codec.decode(mutated) === null ? null : mutated
    } catch {
      return null
    }
  }

  #value(value: unknown, share: number): unknown {
    if (value instanceof Uint8Array) return this.#bytes(value, share)
    if (value instanceof Map) return new Map(this.#value([...value], share) as [])
    const isHit = this.#random.next() < share
    if (Array.isArray(value)) {
      const items = value.map((item) => this.#value(item, share))
      if (isHit) items.splice(this.#random.integer(0, items.length + 1), 1)
      return items
    }
    if (typeof value === 'object' && value !== null) {
      const copy = Object.create(Object.getPrototypeOf(value) as object) as Record<string, unknown>
      for (const [name, field] of Object.entries(value)) copy[name] = this.#value(field, share)
      return copy
    }
    if (!isHit) return value
    if (typeof value === 'number') return this.#number(value)
    if (typeof value === 'string') return TEXTS[this.#random.integer(0, TEXTS.length)]
    return typeof value === 'boolean' ? !value : value
  }

  #number(value: number): number {
    const random = this.#random
    if (!this.#isNear && random.next() < 0.3) return EXTREMES[random.integer(0, EXTREMES.length)] as number
    return Math.max(0, value + random.integer(-3, 4) * (random.next() < 0.5 ? 1 : 1000))
  }

  #bytes(bytes: Uint8Array, share: number): Uint8Array {
    for (const { decode, encode } of this.#codec.inner) {
      const value = decode(bytes)
      if (value !== null) return encode(this.#value(value, share) as never)
    }
    return this.#random.next() < share ? bytes.slice(0, this.#random.integer(0, bytes.length + 1)) : bytes
  }
}

export interface FuzzOptions {
  readonly protocol: ProtocolName
  readonly nodeId: string
  readonly members: readonly string[]
  readonly signer: Signer
  readonly random: Random
}

/** Wraps `inner` so that its outgoing messages are fuzzed. */
export function withFuzzedMessages(
  inner: Protocol,
  { protocol, nodeId, members, signer, random }: FuzzOptions,
): Protocol {
  const mutator = new Mutator(random, codecOf(protocol, nodeId, members, signer))
  const others = members.filter((id) => id !== nodeId)
  const remembered: Frame[] = []
  const remember = (frame: Frame): void => {
    if (remembered.push(frame) > REMEMBERED_MAX) remembered.splice(random.integer(0, REMEMBERED_MAX), 1)
  }
  const extraFrames = (): Frame[] => {
    const frame = remembered[random.integer(0, remembered.length)]
    const bytes = frame && mutator.mutate(frame.bytes)
    return bytes ? [{ ...frame, to: others[random.integer(0, others.length)] as string, bytes }] : []
  }
  const fuzz = (frames: readonly Frame[]): Frame[] =>
    frames.flatMap((frame) => {
      remember(frame)
      const mutated = random.next() < MUTATED_SHARE ? mutator.mutate(frame.bytes) : null
      return [
        { ...frame, bytes: mutated ?? frame.bytes },
        ...(random.next() < EXTRA_FRAMES_PER_FRAME ? extraFrames() : []),
      ]
    })
  const fuzzed = (machine: ProtocolMachine): ProtocolMachine => {
    const drain = machine.drain.bind(machine)
    const receive = machine.receive.bind(machine)
    machine.drain = (): Effects => {
      const effects = drain()
      return {
        ...effects,
        send: fuzz(effects.send),
        persist: effects.persist && { ...effects.persist, thenSend: fuzz(effects.persist.thenSend) },
      }
    }
    machine.receive = (from, bytes) => {
      const kind = receive(from, bytes)
      if (kind !== null) remember({ to: from, kind, bytes })
      return kind
    }
    return machine
  }
  return {
    ...inner,
    recover: (config) => {
      const recovery = inner.recover(config)
      return {
        ...(recovery.state && { state: recovery.state }),
        record: (record) => recovery.record(record),
        snapshot: (head) => recovery.snapshot(head),
        finish: () => {
          const machine = recovery.finish()
          return machine.ok ? { ok: true, value: fuzzed(machine.value) } : machine
        },
      }
    },
  }
}
