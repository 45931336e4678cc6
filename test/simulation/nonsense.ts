/**
 * A member that says nonsense: beside what its own correct machine says, it sends frames that decode and cannot be
 * true. They are made of what it has said and heard, with other numbers, texts and bytes in them, near the truth of the
 * moment or as far off as numbers go.
 */
import type { Random } from '#core/base'
import type { Effects, Frame, Protocol, ProtocolMachine, ProtocolName, Signer } from '#managed/core/machine'
import * as paxos from '#managed/core/paxos'
import * as paxosForms from '#managed/core/paxos/configuration-codec'
import { decodeFrame, encodeBody, encodeStatement, encodeStatementFrame, type SignedMessage } from '#managed/core/pbft'
import { Group } from '#managed/core/pbft/group'
import * as pbftForms from '#managed/core/pbft/snapshot-meta'
import * as raft from '#managed/core/raft'
import * as ordered from '#managed/core/replication/ordered'
import * as multi from '#managed/core/replication/multi-primary'
import * as quorum from '#managed/core/replication/quorum/messages'

/** Frames that lies are made of. */
const REMEMBERED_MAX = 200
/** How many lies each frame brings with it, on average. */
const LIES_PER_FRAME = 0.5
/** Of the member's own frames, how many it changes. */
const TWISTED_SHARE = 0.2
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

interface Form {
  readonly decode: (bytes: Uint8Array) => unknown
  readonly encode: (value: never) => Uint8Array
}

/** The messages of a protocol, and the bytes inside them that have a form of their own. */
interface Words extends Form {
  readonly inner: readonly Form[]
}

function wordsOf(protocol: ProtocolName, liar: string, members: readonly string[], signer: Signer): Words {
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
          { decode: paxosForms.decodeConfiguration, encode: paxosForms.encodeConfiguration },
          { decode: paxosForms.decodeSnapshotMeta, encode: paxosForms.encodeSnapshotMeta },
        ],
      }
    case 'multi-primary':
      return {
        decode: multi.decodeMessage,
        inner: [],
        encode: (message: multi.Message) =>
          multi.encodeMessage(
            message.kind === 'updates'
              ? { ...message, updates: message.updates.map(({ update }) => multi.encoded(update)) }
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
      const group = new Group('simulated', liar, members, signer)
      return {
        decode: (bytes) => decodeFrame(bytes)?.message ?? null,
        encode: (message: SignedMessage['message']) => signed(group, message),
        inner: [{ decode: pbftForms.decodeSnapshotMeta, encode: pbftForms.encodeSnapshotMeta }],
      }
    }
  }
}

/** Signed by the liar itself, so that only what it says can be wrong. */
function signed(group: Group, message: SignedMessage['message']): Uint8Array {
  if (!('signature' in message)) {
    const body = encodeBody(group.me, message)
    return encodeStatementFrame(body, group.sign(body), null)
  }
  const statement = encodeStatement(group.me, { ...message, view: message.kind === 'checkpoint' ? 0 : message.view })
  const tail = message.kind === 'pre-prepare' ? message.batch : message.kind === 'prepare' ? message.proposal : null
  return encodeStatementFrame(statement, group.sign(statement), tail)
}

class Twister {
  readonly #random: Random
  readonly #words: Words
  /** Some liars stay near the truth: extremes are refused, and soon nobody would listen. */
  readonly #isNear: boolean

  constructor(random: Random, words: Words) {
    this.#random = random
    this.#words = words
    this.#isNear = random.next() < 0.5
  }

  /** Null where nothing came of it that can be sent. */
  twist(bytes: Uint8Array): Uint8Array | null {
    const message = this.#words.decode(bytes)
    if (message === null) return null
    try {
      const twisted = this.#words.encode(this.#value(message, this.#random.next() < 0.5 ? 0.15 : 0.5) as never)
      return this.#words.decode(twisted) === null ? null : twisted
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
    for (const { decode, encode } of this.#words.inner) {
      const value = decode(bytes)
      if (value !== null) return encode(this.#value(value, share) as never)
    }
    return this.#random.next() < share ? bytes.slice(0, this.#random.integer(0, bytes.length + 1)) : bytes
  }
}

export interface Nonsense {
  readonly protocol: ProtocolName
  readonly liar: string
  readonly members: readonly string[]
  readonly signer: Signer
  readonly random: Random
}

/** `inner` as the liar runs it. */
export function talkingNonsense(inner: Protocol, { protocol, liar, members, signer, random }: Nonsense): Protocol {
  const twister = new Twister(random, wordsOf(protocol, liar, members, signer))
  const others = members.filter((id) => id !== liar)
  const remembered: Frame[] = []
  const remember = (frame: Frame): void => {
    if (remembered.push(frame) > REMEMBERED_MAX) remembered.splice(random.integer(0, REMEMBERED_MAX), 1)
  }
  const lie = (): Frame[] => {
    const frame = remembered[random.integer(0, remembered.length)]
    const bytes = frame && twister.twist(frame.bytes)
    return bytes ? [{ ...frame, to: others[random.integer(0, others.length)] as string, bytes }] : []
  }
  const say = (frames: readonly Frame[]): Frame[] =>
    frames.flatMap((frame) => {
      remember(frame)
      const twisted = random.next() < TWISTED_SHARE ? twister.twist(frame.bytes) : null
      return [{ ...frame, bytes: twisted ?? frame.bytes }, ...(random.next() < LIES_PER_FRAME ? lie() : [])]
    })
  const twisting = (machine: ProtocolMachine): ProtocolMachine => {
    const drain = machine.drain.bind(machine)
    const receive = machine.receive.bind(machine)
    machine.drain = (): Effects => {
      const effects = drain()
      return {
        ...effects,
        send: say(effects.send),
        persist: effects.persist && { ...effects.persist, thenSend: say(effects.persist.thenSend) },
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
          return machine.ok ? { ok: true, value: twisting(machine.value) } : machine
        },
      }
    },
  }
}
