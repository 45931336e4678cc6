/**
 * Raft members in one process: the real driver over the real log on real files. Messages stay in memory. Time passes
 * only when the test lets it, and only once nothing is under way, so a slow disk deposes no leader.
 */
import fs from 'node:fs'
import path from 'node:path'
import { present, seededRandom, utf8Encode } from '#core/base'
import { raftProtocol, type RaftMachine } from '#managed/core/raft'
import { Driver } from '#managed/runtime/driver'
import { openWal } from '#managed/runtime/disk'
import type { Wal } from '#managed/runtime/wal'
import { ListMachine } from '../../group/list-machine'
import { copyLiveFolder } from './folders'

/** Small, so that a few writes fill several. */
const SEGMENT_BYTES = 16 * 1024
const TIMING = { tickMs: 10, electionTicks: 10, heartbeatTicks: 3 }
/** Snapshots are taken, and segments released, within a case. */
const LIMITS = {
  snapshotAfterEntries: 24,
  trailingEntriesMax: 8,
  snapshotExpansion: 0,
  snapshotChunkBytes: 4096,
  appendBytesMax: 4096,
}

interface Member {
  readonly id: string
  readonly wal: Wal
  readonly driver: Driver<RaftMachine>
  readonly state: ListMachine
}

const turn = (): Promise<void> =>
  new Promise((resolve) => {
    setImmediate(resolve)
  })

export class LogGroup {
  readonly acknowledged: string[] = []
  /** Members that have lost what they had acknowledged, by the word of their leader. */
  readonly forgetful = new Set<string>()
  private readonly folder: string
  private readonly ids: readonly string[]
  private readonly running = new Map<string, Member>()
  private readonly seed: number
  /** Writes, frames and turns that have begun and not ended. */
  private underWay = 0

  constructor(folder: string, ids: readonly string[], seed: number) {
    this.folder = folder
    this.ids = ids
    this.seed = seed
  }

  directoryOf(id: string): string {
    return path.join(this.folder, id)
  }

  /** Null once it runs; otherwise why it refuses. */
  async start(id: string): Promise<string | null> {
    const opened = await openWal({
      directory: this.directoryOf(id),
      identity: { clusterId: 'c1', nodeId: id },
      segmentBytes: SEGMENT_BYTES,
      nowMs: () => performance.now(),
    })
    if (!opened.ok) return opened.error.message
    const { wal, recovered } = opened.value
    const state = new ListMachine()
    const driver = Driver.open({
      protocol: raftProtocol(),
      groupId: 'c1',
      nodeId: id,
      members: this.ids.map((each) => ({ id: each, name: each, address: each, voter: true })),
      timing: TIMING,
      random: seededRandom(this.seed + this.ids.indexOf(id)),
      limits: LIMITS,
      stateMachine: state,
      recovered,
      storage: {
        append: (records, done) => {
          this.underWay += 1
          return wal.append(records, (outcome) => {
            this.underWay -= 1
            done(outcome)
          })
        },
        read: (location) => wal.read(location),
        release: (location) => {
          wal.release(location)
        },
        bytesUsed: () => wal.bytesUsed(),
      },
      transport: {
        send: (to, frame) => {
          this.later(() => {
            this.running.get(to)?.driver.receive(id, frame.slice())
          })
        },
        statistics: () => [],
      },
      onEvent: (event) => {
        if (event.kind === 'forgot') this.forgetful.add(id)
      },
      requestFlush: () => {
        this.later(() => {
          if (this.running.get(id)?.wal !== wal) return
          this.running.get(id)?.driver.flush()
          wal.flush()
        })
      },
    })
    if (driver.ok) this.running.set(id, { id, wal, driver: driver.value, state })
    else
      await new Promise<void>((resolve) => {
        wal.close(resolve)
      })
    return driver.ok ? null : driver.error.message
  }

  private later(run: () => void): void {
    this.underWay += 1
    setImmediate(() => {
      this.underWay -= 1
      run()
    })
  }

  /** Ends it as kill -9 does: its files stay as they are at this moment. */
  async kill(id: string): Promise<void> {
    const { wal, driver } = present(this.running.get(id), `${id} runs`)
    const directory = this.directoryOf(id)
    const left = `${directory}.left`
    this.running.delete(id)
    copyLiveFolder(directory, left)
    driver.stop()
    await new Promise<void>((resolve) => {
      wal.close(resolve)
    })
    fs.rmSync(directory, { recursive: true })
    fs.renameSync(left, directory)
  }

  async killAll(): Promise<void> {
    await Promise.all([...this.running.keys()].map((id) => this.kill(id)))
  }

  async settle(): Promise<void> {
    do await turn()
    while (this.underWay > 0)
  }

  /** So that something is under way when what follows happens. */
  async turns(count: number): Promise<void> {
    for (let i = 0; i < count; i += 1) await turn()
  }

  async tick(): Promise<void> {
    for (const { driver } of this.running.values()) driver.tick()
    await this.settle()
  }

  /** The leader, once it has answered a linearizable read; null if nobody does within `ticksMax`. */
  async leader(ticksMax = 2_000): Promise<Member | null> {
    for (let ticks = 0; ticks < ticksMax; ticks += 1) {
      for (const member of this.running.values()) {
        if (!member.driver.machine.status().isLeader) continue
        let isAnswered = false
        member.driver.read(new Uint8Array(), (outcome) => {
          isAnswered = outcome.kind === 'answered'
        })
        await this.settle()
        if (isAnswered) return member
      }
      await this.tick()
    }
    return null
  }

  /** Asks for `count` writes at once; those that are acknowledged are noted. */
  async propose(count: number, bytes: number): Promise<void> {
    const leader = present(await this.leader(), 'a majority runs')
    for (let i = 0; i < count; i += 1) {
      const command = `${leader.driver.machine.status().term}.${this.acknowledged.length}.${i} ${'x'.repeat(bytes)}`
      leader.driver.propose(utf8Encode(command), (outcome) => {
        if (outcome.kind === 'applied') this.acknowledged.push(command)
      })
    }
  }

  /** What the group has forgotten of the writes that it acknowledged; null if it does not answer. */
  async missing(): Promise<readonly string[] | null> {
    const leader = await this.leader()
    if (leader === null) return null
    const held = new Set(leader.state.commands)
    return this.acknowledged.filter((command) => !held.has(command))
  }
}
