/** Several members in memory, on one virtual clock. A frame and a write each take a millisecond. */
import { ok, present, seededRandom, utf8Decode, utf8Encode } from '#core/base'
import type { ControlOutcome } from '../../core/machine'
import type { ShardTable } from '#core/observation'
import { raftProtocol } from '../../core/raft'
import { encodeTableChange, firstTable, ownerOf, type GroupRequest, type TableChange } from '../../core/shards'
import { slotOf } from '#core/observation/slots'
import { decodeReply, encodeCommand, encodeQuery } from '../../core/statemachine'
import type { LogRecord } from '../ports'
import { ShardMember } from './member'
import type { GroupLog } from './types'

const TIMING = { tickMs: 15, electionTicks: 10, heartbeatTicks: 3 }
const TIMEOUT_MS = 30_000

interface StoredLog {
  readonly founders: readonly string[]
  readonly records: LogRecord[]
}

export class Members {
  readonly ids = ['n1', 'n2', 'n3', 'n4', 'n5']
  readonly nodes = this.ids.map((id) => ({ id, zone: null }))
  readonly running = new Map<string, ShardMember>()
  readonly disks = new Map(this.ids.map((id) => [id, new Map<number, StoredLog>([[0, { founders: [], records: [] }]])]))
  readonly freeBytes = new Map<string, number>()
  /** Each time that a log was created, as `n1/2`. */
  readonly created: string[] = []
  isLost: (from: string, to: string, group: number) => boolean = () => false
  busyAtMs = 0
  nowMs = 0
  readonly #first: ShardTable
  readonly #due = new Map<number, (() => void)[]>()
  #starts = 0
  #writes = 0

  constructor(groups: number) {
    const first = firstTable(groups, this.nodes)
    this.#first = present(first.ok ? first.value : null, 'the table is valid')
    for (const id of this.ids) this.start(id)
    this.until(() => this.isSettled)
  }

  /** The newest table that a running member knows. */
  get table(): ShardTable {
    return [...this.running.values()]
      .map(({ table }) => table)
      .reduce((newest, each) => (each.version > newest.version ? each : newest))
  }

  /** Every group runs where the table wants it, under the leader that it prefers. */
  get isSettled(): boolean {
    return (
      this.leaderOf(0) !== undefined &&
      this.table.groups.every(
        ({ id, wanted, members, preferredLeader }) =>
          this.leaderOf(id) === preferredLeader &&
          [this.hostsOf(id), members].every((ids) => ids.toSorted().join() === wanted.toSorted().join()),
      )
    )
  }

  at(id: string | undefined): ShardMember {
    return present(this.running.get(id ?? ''), 'the member runs')
  }

  hostsOf(group: number): readonly string[] {
    return this.ids.filter((id) => this.running.get(id)?.driverOf(group))
  }

  leaderOf(group: number): string | undefined {
    return this.ids.find((id) => this.running.get(id)?.driverOf(group)?.machine.status().isLeader)
  }

  advance(ms: number): void {
    for (const endMs = this.nowMs + ms; this.nowMs < endMs;) {
      for (const run of this.#due.get(this.nowMs) ?? []) run()
      this.#due.delete(this.nowMs++)
      if (this.nowMs % TIMING.tickMs === 0) for (const member of this.running.values()) member.tick()
    }
  }

  until(condition: () => boolean): void {
    for (const endMs = this.nowMs + TIMEOUT_MS; !condition(); this.advance(5))
      if (this.nowMs > endMs) throw new Error(`It never came true: ${String(condition)}`)
  }

  kill(id: string): void {
    this.running.delete(id)
    for (const member of this.running.values()) member.gone(id)
  }

  change(change: TableChange): ControlOutcome {
    this.until(() => this.leaderOf(0) !== undefined)
    return this.#outcome<ControlOutcome>((done) => {
      this.at(this.leaderOf(0)).changeTable(encodeTableChange(change), done)
    })
  }

  /** Sends a request to the group's leader, as a client would. */
  request(request: GroupRequest) {
    this.until(() => this.leaderOf(request.group) !== undefined)
    return this.#outcome<Parameters<Parameters<ShardMember['serve']>[1]>[0]>((done) => {
      this.at(this.leaderOf(request.group)).serve(request, done)
    })
  }

  put(key: string, value: string): void {
    const operation = { kind: 'put', key, value: utf8Encode(value) } as const
    const clientId = (++this.#writes).toString(16).padStart(16, '0')
    this.request({
      group: ownerOf(this.table, slotOf(key)),
      kind: 'propose',
      payload: encodeCommand({ kind: 'once', clientId, after: 0, operation }),
    })
  }

  get(key: string, group = ownerOf(this.table, slotOf(key))): string | null {
    const outcome = this.request({ group, kind: 'read', payload: encodeQuery({ kind: 'get', key }) })
    const reply = outcome.kind === 'answered' ? decodeReply(outcome.reply) : undefined
    return reply?.kind === 'value' ? utf8Decode(reply.value) : null
  }

  start(nodeId: string): void {
    const disk = present(this.disks.get(nodeId), 'a disk')
    const isAlive = (): boolean => opened.ok && this.running.get(nodeId) === opened.value
    const after = (ms: number, run: () => void): void => {
      this.#after(ms, () => {
        if (isAlive()) run()
      })
    }
    const logOf = ({ founders, records }: StoredLog): GroupLog & Pick<StoredLog, 'founders'> => ({
      founders,
      recovered: records.map((record, location) => ({ ...record, location })),
      storage: {
        append: (added, done) => {
          after(1, () => {
            done(ok())
          })
          return added.map((record) => records.push(record) - 1)
        },
        read: (location) => present(records[location], 'a record'),
        release: () => undefined,
        bytesUsed: () => 0,
      },
    })
    const opened = ShardMember.open({
      clusterId: 'shop',
      nodeId,
      firstTable: this.#first,
      timing: TIMING,
      random: seededRandom(++this.#starts),
      nowMs: () => this.nowMs,
      after,
      protocol: () => raftProtocol(),
      members: this.ids.map((id, at) => ({ id, name: id, address: id, voter: at < 3 })),
      configurationLog: logOf(present(disk.get(0), 'the log of group 0')),
      logs: {
        found: new Map([...disk].filter(([group]) => group > 0).map(([group, stored]) => [group, logOf(stored)])),
        open: (group, founders, done) => {
          if (!disk.has(group)) this.created.push(`${nodeId}/${group}`)
          const stored = disk.get(group) ?? { founders, records: [] }
          disk.set(group, stored)
          after(1, () => {
            done(ok(logOf(stored)))
          })
        },
        close: (_group, done) => {
          after(1, done)
        },
        remove: (group, done) => {
          disk.delete(group)
          after(1, done)
        },
      },
      send: (to, group, frame) => {
        if (!this.isLost(nodeId, to, group)) this.#after(1, () => this.running.get(to)?.receive(nodeId, frame, group))
      },
      requestFlush: (group) => {
        after(0, () => {
          this.at(nodeId).flush(group)
        })
      },
      freeBytes: () => this.freeBytes.get(nodeId) ?? null,
      onBusy: () => {
        this.busyAtMs = this.nowMs
      },
      onStopped: ({ message }) => {
        throw new Error(message)
      },
    })
    this.running.set(nodeId, present(opened.ok ? opened.value : null, 'the logs open'))
  }

  #after(ms: number, run: () => void): void {
    const atMs = this.nowMs + Math.ceil(ms)
    const due = this.#due.get(atMs) ?? []
    due.push(run)
    this.#due.set(atMs, due)
  }

  #outcome<Outcome>(begin: (done: (outcome: Outcome) => void) => void): Outcome {
    const outcomes: Outcome[] = []
    begin((outcome) => outcomes.push(outcome))
    this.until(() => outcomes.length > 0)
    return outcomes[0] as Outcome
  }
}
