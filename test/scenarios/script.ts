/**
 * Runs a data-driven Raft test. In a transcript, unindented lines are commands, and the indented lines under each are
 * its expected output. See cases/README.md for the commands.
 */
import { ByteReader, present, seededRandom, utf8Decode, utf8Encode } from '#core/base'
import type { Control, MachineEvent, MemberChange } from '#managed/core/machine'
import {
  decodeEntries,
  decodeHardState,
  decodeLogBase,
  decodeMessage,
  raftProtocol,
  RECORD_TYPES,
  type Entry,
  type Message,
  type RaftMachine,
} from '#managed/core/raft'
import { decodeReply, encodeCommand, encodeQuery, ReplicatedMachine, type Operation } from '#managed/core/statemachine'
import { decodeChunk, decodeEnd, SNAPSHOT_RECORD_TYPES } from '#managed/runtime/driver'
import type { LogRecord } from '#managed/runtime/ports'
import { Group, type GroupNode, type Packet } from '../group/group'

const CAMPAIGN_TICKS_MAX = 100

export function runTranscript(text: string): string {
  const script = new Script()
  const out: string[] = []
  for (const line of text.split('\n')) {
    if (/^\s+\S/.test(line)) continue
    out.push(line.trimEnd())
    if (line.trim() !== '' && !line.startsWith('#')) out.push(...script.run(line.trim()).map((each) => `  ${each}`))
  }
  return out.join('\n').replace(/\n+$/, '') + '\n'
}

class Script {
  #cluster: Group<RaftMachine> | undefined
  #trace: string[] = []
  readonly #reads = new Map<string, number>()

  run(line: string): string[] {
    this.#trace = []
    const [command = '', ...words] = line.replace(/^quietly /, '').split(/\s+/)
    const handler = this.#commands[command]
    if (!handler) throw new Error(`no such command: ${line}`)
    handler(words)
    return line.startsWith('quietly ') ? [] : this.#trace
  }

  get #group(): Group<RaftMachine> {
    if (!this.#cluster) throw new Error('a transcript begins with: cluster')
    return this.#cluster
  }

  #nodes(word: string | undefined): GroupNode<RaftMachine>[] {
    return word === undefined || word === 'all' ? [...this.#group.nodes.values()] : [this.#group.node(word)]
  }

  readonly #commands: Record<string, (words: string[]) => void> = {
    cluster: (words) => this.#create(words),
    tick: ([nodeId, times = '1']) => {
      for (let i = 0; i < Number(times); i++) {
        for (const node of this.#nodes(nodeId)) node.tick()
        this.#group.flush()
      }
    },
    campaign: ([nodeId]) => this.#campaign(nodeId ?? ''),
    elect: ([nodeId]) => {
      this.#campaign(nodeId ?? '')
      this.#group.settle()
    },
    settle: () => this.#group.settle(),
    flush: () => this.#group.flush(),
    deliver: ([link]) => {
      const inFlight = this.#group.packets
      const now = inFlight.filter((packet) => matches(packet, link))
      this.#group.packets = inFlight.filter((packet) => !matches(packet, link))
      for (const packet of now) this.#group.deliver(packet)
      this.#group.flush()
    },
    drop: ([link]) => {
      for (const packet of this.#group.packets) if (matches(packet, link)) this.#print(`lost ${packetText(packet)}`)
      this.#group.packets = this.#group.packets.filter((packet) => !matches(packet, link))
    },
    sync: ([nodeId, writes]) => {
      for (const node of this.#nodes(nodeId)) node.sync(writes === undefined ? undefined : Number(writes))
      this.#group.flush()
    },
    hold: ([nodeId = '']) => {
      this.#group.node(nodeId).isDiskHeld = true
    },
    release: ([nodeId = '']) => {
      this.#group.node(nodeId).isDiskHeld = false
    },
    break: ([nodeId = '']) => {
      this.#group.node(nodeId).disk.isBroken = true
    },
    cut: ([link = '']) => void this.#group.cut.add(link),
    isolate: ([nodeId = '']) => this.#group.isolate(nodeId),
    heal: () => this.#group.heal(),
    crash: ([nodeId = '', surviving = '0']) => this.#group.node(nodeId).crash(Number(surviving)),
    restart: ([nodeId = '']) => {
      this.#group.node(nodeId).restart()
      this.#group.flush()
      this.#status([nodeId])
    },
    garbage: ([nodeId = '', from = '']) => {
      this.#group.node(nodeId).driver.receive(from, Uint8Array.of(0xff, 1, 2))
      const statistics = this.#group.node(nodeId).driver.statistics()
      this.#print(`malformed ${statistics.peers[from]?.malformed ?? 0}, from strangers ${statistics.nonMemberFrames}`)
    },
    open: ([nodeId = '', client = '']) =>
      this.#propose(nodeId, `open ${client}`, encodeCommand({ kind: 'open-session', clientId: clientId(client) })),
    put: ([nodeId = '', request = '', pair = '']) => {
      const [key = '', value = ''] = pair.split('=')
      this.#operate(nodeId, request, { kind: 'put', key, value: utf8Encode(value) })
    },
    delete: ([nodeId = '', request = '', key = '']) => this.#operate(nodeId, request, { kind: 'delete', key }),
    swap: ([nodeId = '', request = '', key = '', expected = '', value = '']) => {
      const bytes = (word: string): Uint8Array | null => (word === 'nothing' ? null : utf8Encode(word))
      this.#operate(nodeId, request, { kind: 'compare-and-swap', key, expected: bytes(expected), value: bytes(value) })
    },
    get: ([nodeId = '', key = '']) => this.#get(nodeId, key),
    join: ([nodeId = '']) => {
      this.#group.join(nodeId)
    },
    transfer: ([nodeId = '', to]) => this.#control(nodeId, 'transfer', { kind: 'transfer-leadership', to: to ?? null }),
    change: ([nodeId = '', mode = '', ...words]) =>
      this.#control(nodeId, `change ${words.join(' ')}`, {
        kind: 'change-members',
        mode: mode as 'auto' | 'joint' | 'single',
        changes: words.map(changeOf),
      }),
    status: (words) => this.#status(words),
    peers: ([nodeId = '']) => {
      for (const peer of this.#group.node(nodeId).driver.describe().peers) this.#print(JSON.stringify(peer, publicJson))
    },
    disk: ([nodeId = '']) => {
      const { disk } = this.#group.node(nodeId)
      for (const record of disk.records())
        this.#print(recordText(record) + (disk.isDurable(record.location) ? '' : ' (not durable)'))
    },
  }

  #create(words: string[]): void {
    const settings = Object.fromEntries(
      words.filter((word) => word.includes('=')).map((word) => word.split('=') as [string, string]),
    )
    const options = {
      reads: settings['reads'] === 'lease' ? 'lease' : 'index',
      followerReads: settings['reads'] === 'follower',
      forwardProposals: settings['proposals'] === 'forward',
    } as const
    this.#cluster = new Group({
      ids: words.filter((word) => !word.includes('=')),
      protocol: () => raftProtocol(options),
      random: seededRandom(Number(settings['seed'] ?? 1)),
      timing: { electionTicks: Number(settings['election'] ?? 10), heartbeatTicks: Number(settings['heartbeat'] ?? 3) },
      limits: {
        ...(settings['append'] ? { appendBytesMax: Number(settings['append']) } : {}),
        ...(settings['inflight'] ? { inflightMessagesMax: Number(settings['inflight']) } : {}),
        ...(settings['uncommitted'] ? { uncommittedBytesMax: Number(settings['uncommitted']) } : {}),
        ...(settings['window'] ? { logWindowBytesMax: Number(settings['window']) } : {}),
        ...(settings['snapshot'] ? { snapshotAfterEntries: Number(settings['snapshot']), snapshotExpansion: 0 } : {}),
        ...(settings['chunk'] ? { snapshotChunkBytes: Number(settings['chunk']) } : {}),
        ...(settings['trailing'] ? { trailingEntriesMax: Number(settings['trailing']) } : {}),
      },
      stateMachine: () => new ReplicatedMachine({ sessionsMax: Number(settings['sessions'] ?? 8), outstandingMax: 4 }),
      onArrival: (packet, isLost) => this.#print(`${isLost ? 'lost ' : ''}${packetText(packet)}`),
      onEvent: (id, event) => this.#print(eventText(id, event)),
      onRestored: (id, index) => this.#print(`${id} has the state of a snapshot as of ${index}`),
      onStopped: (id, code) => this.#print(`${id} stopped: ${code}`),
    })
  }

  #print(line: string): void {
    this.#trace.push(line)
  }

  #campaign(id: string): void {
    const node = this.#group.node(id)
    for (let i = 0; i < CAMPAIGN_TICKS_MAX && node.driver.status().role === 'follower'; i++) node.driver.tick()
    this.#group.flush()
  }

  /** `request` is client#sequence, or client#sequence/lowestOutstanding. */
  #operate(nodeId: string, request: string, operation: Operation): void {
    const [client = '', numbers = ''] = request.split('#')
    const [sequence, lowest = sequence] = numbers.split('/').map(Number)
    const command = encodeCommand({
      kind: 'operate',
      clientId: clientId(client),
      sequence: sequence ?? 1,
      lowestOutstanding: lowest ?? 1,
      operation,
    })
    this.#propose(nodeId, request, command)
  }

  #propose(nodeId: string, name: string, command: Uint8Array): void {
    this.#group.node(nodeId).driver.propose(command, (outcome) => {
      switch (outcome.kind) {
        case 'applied':
          return this.#print(`${nodeId} answers ${name}: ${decodeReply(outcome.reply)?.kind ?? '?'}`)
        case 'not-leader':
          return this.#print(`${nodeId} answers ${name}: not-leader, ask ${outcome.leaderId ?? 'later'}`)
        case 'unknown':
          return this.#print(`${nodeId} answers ${name}: unknown, ${outcome.why}`)
        default:
          return this.#print(`${nodeId} answers ${name}: ${outcome.kind}`)
      }
    })
    // A non-leader reports its refusal only when it is flushed.
    const node = this.#group.node(nodeId)
    if (node.isUp && !node.driver.status().isLeader) node.flush()
  }

  #control(nodeId: string, name: string, control: Control): void {
    this.#group.node(nodeId).driver.control(control, (outcome) => {
      const why =
        outcome.kind === 'refused' ? `, ${outcome.code}` : outcome.kind === 'unknown' ? `, ${outcome.why}` : ''
      this.#print(`${nodeId} answers ${name}: ${outcome.kind}${why}`)
    })
  }

  #get(nodeId: string, key: string): void {
    const count = (this.#reads.get(key) ?? 0) + 1
    this.#reads.set(key, count)
    const name = `get ${key} (${count})`
    this.#group.node(nodeId).driver.read(encodeQuery({ kind: 'get', key }), (outcome) => {
      if (outcome.kind === 'answered') {
        const reply = decodeReply(outcome.reply)
        this.#print(`${nodeId} answers ${name}: ${reply?.kind === 'value' ? utf8Decode(reply.value) : reply?.kind}`)
      } else {
        this.#print(`${nodeId} answers ${name}: ${outcome.kind}${outcome.kind === 'dropped' ? `, ${outcome.why}` : ''}`)
      }
    })
  }

  #status(words: string[]): void {
    for (const node of words.length > 0 ? words.map((id) => this.#group.node(id)) : this.#group.nodes.values()) {
      const s = node.driver.status()
      const positions = `last ${s.lastIndex} persisted ${s.persistedIndex} committed ${s.committedIndex} applied ${s.appliedIndex}`
      this.#print(
        node.isUp
          ? `${node.id} ${s.role} term ${s.term} leader ${s.leaderId ?? 'none'} ${positions}`
          : `${node.id} down`,
      )
    }
  }
}

const publicJson = (_key: string, value: unknown): unknown => (typeof value === 'bigint' ? value.toString() : value)
const clientId = (name: string): string => name.replace(/\D/g, '').padStart(16, '0')
const matches = (packet: Packet, link: string | undefined): boolean =>
  link === undefined || link === 'all' || link === `${packet.from}->${packet.to}`

/** `+n4` adds a voter, `~n4` a learner to be promoted, and `?n4` a witness. `-n4` removes the member. */
function changeOf(word: string): MemberChange {
  const id = word.slice(1)
  if (word.startsWith('-')) return { kind: 'remove', id }
  const member = word.startsWith('~') ? 'learner' : word.startsWith('?') ? 'witness' : 'voter'
  return { kind: 'set', id, address: `memory:${id}`, member, promote: member === 'learner' }
}

function eventText(id: string, event: MachineEvent): string {
  switch (event.kind) {
    case 'role-changed':
      return `${id} is ${event.role} in term ${event.term}: ${event.why}`
    case 'term-changed':
      return `${id} enters term ${event.term}`
    case 'leader-changed':
      return `${id} follows ${event.leaderId ?? 'no one'} in term ${event.term}`
    case 'members-changed':
      return `${id} has members ${event.members.map((member) => member.id).join(' ')} from ${event.index} on`
    case 'removed':
      return `${id} was removed at ${event.index}`
    case 'forgot':
      return `${id} has lost what it acknowledged from ${event.lastIndex + 1} to ${event.index}`
    case 'misbehaviour':
      return `${id} caught ${event.nodeId}: ${event.what}`
  }
}

function entryText(entry: Entry): string {
  return `${entry.index}(t${entry.term})${entry.kind === 'command' ? commandText(entry.data) : ` ${entry.kind}`}`
}

/** Formats a command for the transcript. */
function commandText(data: Uint8Array): string {
  const reader = new ByteReader(data, 9)
  if (data[0] === 1) return ' open'
  reader.varint()
  reader.varint()
  const code = reader.byte()
  const key = reader.text()
  return code === 1 ? ` ${key}=${utf8Decode(reader.sized())}` : code === 2 ? ` delete ${key}` : ` swap ${key}`
}

function messageText(message: Message): string {
  const head = `${message.kind} term ${message.term}`
  switch (message.kind) {
    case 'pre-vote-request':
    case 'vote-request':
      return `${head} last ${message.lastIndex}(t${message.lastTerm})`
    case 'pre-vote-response':
    case 'vote-response':
      return `${head} ${message.granted ? 'granted' : 'refused'}`
    case 'append-request':
      return `${head} after ${message.prevIndex}(t${message.prevTerm}) commit ${message.commit} [${message.entries.map(entryText).join(', ')}]`
    case 'append-response':
      return message.rejected
        ? `${head} rejected ${message.index}, try ${message.hintIndex}(t${message.hintTerm})`
        : `${head} up to ${message.index}`
    case 'heartbeat-request':
      return `${head} commit ${message.commit}${message.readRound > 0 ? ` read ${message.readRound}` : ''}`
    case 'heartbeat-response':
      return `${head}${message.readRound > 0 ? ` read ${message.readRound}` : ''}`
    case 'snapshot-chunk':
      return `${head} as of ${message.head.index}, part ${message.chunk + 1} of ${message.head.chunks}`
    case 'snapshot-response':
      return `${head} as of ${message.index}, next ${message.next + 1}`
    case 'timeout-now':
      return head
    case 'read-request':
      return `${head} batch ${message.id}`
    case 'read-response':
      return `${head} batch ${message.id} ${message.index === null ? 'refused' : `from ${message.index} on`}`
    case 'propose-request':
      return `${head} batch ${message.id} [${message.commands.map(commandText).join(',')}]`
    case 'propose-response':
      return `${head} batch ${message.id} accepted ${message.accepted} from ${message.firstIndex} on`
  }
}

const packetText = (packet: Packet): string =>
  `${packet.from}->${packet.to} ${messageText(present(decodeMessage(packet.bytes), 'a node sends what decodes'))}`

function recordText(record: LogRecord): string {
  switch (record.type) {
    case RECORD_TYPES.entries:
      return `entries ${(decodeEntries(record.payload) ?? []).map(entryText).join(', ')}`
    case RECORD_TYPES.base:
      return `log begins behind ${decodeLogBase(record.payload)?.index}`
    case SNAPSHOT_RECORD_TYPES.chunk:
      return `part ${(decodeChunk(record.payload)?.chunk ?? 0) + 1} of a snapshot`
    case SNAPSHOT_RECORD_TYPES.end:
      return `snapshot as of ${decodeEnd(record.payload)?.head.index} in ${decodeEnd(record.payload)?.head.chunks} parts`
    default:
      break
  }
  const state = decodeHardState(record.payload)
  return `term ${state?.term} vote ${state?.vote ?? 'none'} commit ${state?.commit}`
}
