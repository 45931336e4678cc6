/**
 * A leaderless group of three in-memory members. The test delivers, delays or drops their frames. Disk writes are
 * durable immediately.
 */
import { present, seededRandom, utf8Decode, utf8Encode } from '#core/base'
import { EMPTY_VECTOR } from '../../clock'
import type {
  Frame,
  Level,
  LogRecord,
  MachineEvent,
  LeaderlessConfig,
  LeaderlessMachine,
  LeaderlessOutcome,
  LeaderlessOutput,
} from '../../machine'
import {
  decodeReply,
  encodeCommand,
  encodeQuery,
  type Query,
  type Reply,
  type SingleOperation,
} from '../../statemachine'

export const IDS = ['n1', 'n2', 'n3']
type SentFrame = Frame & { readonly from: string }
type Open<Machine> = (config: LeaderlessConfig, out: LeaderlessOutput) => Machine

const LIMITS = {
  appendBytesMax: 2_000,
  inflightBytesMax: 8_000,
  logWindowBytesMax: 4_000,
  snapshotChunkBytes: 500,
  snapshotBytesMax: 1e6,
  readsWaitingMax: 8,
  uncommittedBytesMax: 1e6,
} as LeaderlessConfig['limits']

export class LeaderlessGroup<Machine extends LeaderlessMachine> {
  readonly events: MachineEvent[] = []
  readonly alarms = new Set<string>()
  readonly disks = new Map<string, LogRecord[]>()
  readonly aheadMs = new Map<string, number>()
  /** The frames that `passes` blocked. A test can deliver them late. */
  readonly held: SentFrame[] = []
  passes: (frame: SentFrame) => boolean = () => true
  readonly #open: Open<Machine>
  readonly #machines = new Map<string, Machine>()
  readonly #random = seededRandom(1)
  readonly #frames: SentFrame[] = []
  #outcome: LeaderlessOutcome[] = []
  #nowMs = 0

  constructor(open: Open<Machine>) {
    this.#open = open
    for (const id of IDS) this.start(id, [])
    this.wait()
  }

  at(id: string): Machine {
    return present(this.#machines.get(id), id)
  }

  start(nodeId: string, disk = this.disks.get(nodeId) ?? [], snapshot?: Uint8Array): void {
    const config: LeaderlessConfig = {
      groupId: 'test',
      nodeId,
      members: [...new Set([...IDS, nodeId])].map((id) => ({ id, name: id, address: id, voter: IDS.includes(id) })),
      timing: { tickMs: 100, electionTicks: 4, heartbeatTicks: 1 },
      random: this.#random,
      limits: LIMITS,
      wallMs: () => this.#nowMs + (this.aheadMs.get(nodeId) ?? 0),
    }
    const machine = this.#open(config, {
      write: (record) => disk.push(record),
      send: (frame) => this.#frames.push({ ...frame, from: nodeId }),
      respond: (_, outcome) => this.#outcome.push(outcome),
      emit: (event) => this.events.push(event),
      alarm: (code) => this.alarms.add(code),
    })
    if (snapshot) machine.restore(snapshot)
    for (const record of disk) machine.replay(record)
    machine.start()
    this.disks.set(nodeId, disk)
    this.#machines.set(nodeId, machine)
  }

  isolate(id: string): void {
    this.passes = ({ from, to }) => from !== id && to !== id
  }

  heal(): void {
    this.passes = () => true
    this.wait()
  }

  deliver(late: readonly SentFrame[] = []): void {
    this.#frames.push(...late)
    for (const machine of this.#machines.values()) machine.endTurn?.()
    for (const frame of this.#frames) {
      if (this.passes(frame)) this.at(frame.to).receive(frame.from, frame.bytes)
      else this.held.push(frame)
      this.at(frame.to).endTurn?.()
    }
    this.#frames.length = 0
  }

  wait(ticks = 40): void {
    for (let i = 0; i < ticks; i++) {
      this.#nowMs += 100
      for (const machine of this.#machines.values()) machine.tick()
      this.deliver()
    }
  }

  #request(
    id: string,
    kind: 'command' | 'query',
    bytes: Uint8Array,
    level: Level,
    after = EMPTY_VECTOR,
  ): Reply | LeaderlessOutcome {
    this.#outcome = []
    this.at(id).request({ token: 1, kind, bytes, level, after })
    this.deliver()
    for (let i = 0; i < 100 && this.#outcome.length === 0; i++) this.wait(1)
    const outcome = present(this.#outcome[0], 'every request is answered')
    return outcome.kind === 'answered' ? present(decodeReply(outcome.reply), 'a reply') : outcome
  }

  operate(id: string, operation: SingleOperation, level: Level = 'eventual', after = EMPTY_VECTOR): string {
    return this.#request(
      id,
      'command',
      encodeCommand({ kind: 'once', clientId: '0'.repeat(16), after: 0, operation }),
      level,
      after,
    ).kind
  }

  query(id: string, query: Query, level: Level = 'eventual', after = EMPTY_VECTOR): Reply | LeaderlessOutcome {
    return this.#request(id, 'query', encodeQuery(query), level, after)
  }

  put(id: string, key: string, value: string, level?: Level, after = EMPTY_VECTOR): string {
    return this.operate(id, { kind: 'put', key, value: utf8Encode(value) }, level, after)
  }

  /** Returns the value, the siblings, or the reason for the failure. */
  get(id: string, key: string, level?: Level, after = EMPTY_VECTOR): string | null {
    const reply = this.query(id, { kind: 'get', key }, level, after)
    if (reply.kind === 'versions') return reply.versions.map(({ value }) => value && utf8Decode(value)).join(' | ')
    return reply.kind === 'value' ? utf8Decode(reply.value) : reply.kind
  }

  get isConverged(): boolean {
    return new Set(IDS.map((id) => this.at(id).hash())).size === 1
  }
}
