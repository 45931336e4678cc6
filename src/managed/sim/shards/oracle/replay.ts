/**
 * The oracle of a sharded simulation. It replays each log entry on a shadow state machine as soon as the first member
 * applies it, and passes the changes to the checkers of contents, commits, sagas and tables.
 *
 * Keys hash to slots. The shard table, stored by the configuration group, assigns slots to Raft groups, and a move
 * transfers some. A move copies pages of keys, freezes the source and hands over; `refuse` and `thaw` roll it back. A
 * ledger request is a log entry of a transaction or saga. A mark is a unique token in a written value.
 */
import { present } from '#core/base'
import type { ShardTable } from '#core/observation'
import {
  CONFIGURATION_GROUP,
  ConfigurationMachine,
  decodeLedgerRequest,
  decodeStep,
  ShardMachine,
  type LedgerRequest,
  type Step as MoveStep,
} from '#managed/core/shards'
import { slotsIn } from '#core/observation/slots'
import { decodeCommand, decodeReply } from '#managed/core/statemachine'
import { SOURCES } from '../../applied-log'
import { fingerprint } from '../../trace-hash'
import type { ShardCluster, Watcher } from '../cluster'
import type { ShardNode } from '../node'
import type { Step } from '../plan'
import { describeGroup } from '../describe'
import { Commits } from './commits'
import { Contents, nameOf, read, writtenBy, type Name } from './contents'
import { Sagas } from './sagas'
import { Tables } from './tables'

interface Log {
  readonly machine: ConfigurationMachine | ShardMachine
  /** The fingerprints of each entry, by its index. */
  readonly digests: Map<number, { readonly command: number; readonly reply: number }>
}

function objectsWrittenBy(command: Uint8Array, request: LedgerRequest | null): readonly Name[] {
  if (request !== null)
    return request.kind === 'saga-step'
      ? writtenBy(request.transaction)
      : request.kind === 'prepare'
        ? writtenBy(request.part)
        : []
  const decoded = decodeCommand(command)
  if (decoded === null || !('operation' in decoded)) return []
  return decoded.operation.kind === 'transact' ? writtenBy(decoded.operation.transaction) : [nameOf(decoded.operation)]
}

export class Oracle implements Watcher {
  readonly contents: Contents
  readonly commits: Commits
  readonly sagas: Sagas
  readonly #cluster: ShardCluster
  readonly #tables: Tables
  readonly #replies = new Map<string, { readonly digest: number; readonly kind: string | undefined }>()
  readonly #logs = new Map<number, Log>()

  constructor(cluster: ShardCluster) {
    this.#cluster = cluster
    this.contents = new Contents(cluster)
    this.commits = new Commits(cluster)
    this.sagas = new Sagas(cluster)
    this.#tables = new Tables(cluster)
    for (const { id } of cluster.firstTable.groups) this.contents.updateOwnership(this.shard(id))
  }

  /** The newest table that any member has. */
  get table(): ShardTable {
    return (this.#logOf(CONFIGURATION_GROUP).machine as ConfigurationMachine).table
  }

  /** Returns the newest state of a data group. */
  shard(group: number): ShardMachine {
    return this.#logOf(group).machine as ShardMachine
  }

  hashOf(group: number): string {
    return this.#logOf(group).machine.hash()
  }

  applied(node: ShardNode, group: number, index: number, command: Uint8Array, reply: Uint8Array): void {
    const cluster = this.#cluster
    const log = this.#logOf(group)
    const [digest, replyDigest] = [fingerprint(command), fingerprint(reply)]
    const reportMismatch = (what: string): void => {
      cluster.fail(
        {
          invariant: 'State Machine Safety',
          source: SOURCES.stateMachineSafety,
          message: `${node.id} ${what} entry ${index} of ${describeGroup(group)} than was before.`,
        },
        node.id,
      )
    }
    const known = log.digests.get(index)
    if (known?.command === digest)
      return known.reply === replyDigest ? undefined : reportMismatch('gives another answer to')
    if (known !== undefined) reportMismatch('applies another command as')
    cluster.trace.counts.invariantEvaluations++
    log.digests.set(index, { command: digest, reply: replyDigest })
    const shadowReply =
      log.machine instanceof ShardMachine
        ? this.#applyToShard(log.machine, command, reply)
        : this.#applyToTable(log.machine, command)
    if (fingerprint(shadowReply) !== replyDigest) reportMismatch('gives another answer to')
    // A group whose disks lost acknowledged flushes has resumed from an earlier state.
    if (known !== undefined || fingerprint(shadowReply) !== replyDigest)
      log.machine.restore(present(node.machines.get(group), 'the group runs').snapshot())
    this.#reproposeLate(group, command)
  }

  #logOf(group: number): Log {
    const { firstTable } = this.#cluster
    const log = this.#logs.get(group) ?? {
      machine:
        group === CONFIGURATION_GROUP ? new ConfigurationMachine(firstTable) : new ShardMachine(group, firstTable),
      digests: new Map(),
    }
    this.#logs.set(group, log)
    return log
  }

  /** Under the fault `late-copies`, proposes the command again later, to test idempotence. */
  #reproposeLate(group: number, command: Uint8Array): void {
    const cluster = this.#cluster
    const lateMs = cluster.sampleExtraDelayMs('late-copies')
    if (lateMs === null) return
    cluster.trace.cover('late-copy')
    const copy = command.slice()
    cluster.call(cluster.nowMs + lateMs, () => {
      cluster.leaderOf(group)?.turn((member) => {
        member.driverOf(group)?.propose(copy, () => undefined)
      })
    })
  }

  #applyToTable(machine: ConfigurationMachine, command: Uint8Array): Uint8Array {
    const before = machine.table
    const reply = machine.apply(command)
    if (machine.table !== before) this.#tables.changed(before, machine.table)
    return reply
  }

  /** The checkers use `memberReply`, the reply that the real member gave. */
  #applyToShard(machine: ShardMachine, command: Uint8Array, memberReply: Uint8Array): Uint8Array {
    const { group } = machine
    const [step, request] = [decodeStep(command), decodeLedgerRequest(command)]
    const written = objectsWrittenBy(command, request)
    const names = [...new Set([...written, ...this.commits.pendingIn(group)])]
    const before = names.map((name) => read(machine, name))
    const hashBefore = step && machine.hash()
    const reply = machine.apply(command)
    const seen = names.map((name, at) => ({ name, before: before[at] ?? null, after: read(machine, name) }))
    const changes = seen.filter((each) => each.before !== each.after)
    if (step !== null && machine.hash() !== hashBefore) this.#onMoveStep(machine, step)
    if (request !== null) this.sagas.applied(group, request, changes)
    this.commits.applied(machine, request, memberReply, seen)
    for (const change of changes) for (const mark of this.contents.changed(group, change)) this.sagas.wrote(mark)
    if (step === null && request === null && written.length > 0) this.#checkDuplicateReply(group, command, reply)
    return reply
  }

  /** Every duplicate of a client's write gets the original reply, or no result at all. */
  #checkDuplicateReply(group: number, command: Uint8Array, reply: Uint8Array): void {
    const [name, digest, kind] = [`${group} ${fingerprint(command)}`, fingerprint(reply), decodeReply(reply)?.kind]
    if (kind === 'moved' || kind === 'locked') this.#cluster.trace.cover(`told-${kind}`)
    if (kind === 'already-answered' || kind === 'session-expired' || kind === 'too-many-outstanding') return
    const first = this.#replies.get(name) ?? { digest, kind }
    this.#replies.set(name, first)
    if (first.digest === digest) return
    this.#cluster.fail({
      invariant: 'Exactly-Once',
      source: SOURCES.exactlyOnce,
      message: `Group ${group} answered a write with ${first.kind}, and answers its copy differently: ${kind}.`,
    })
  }

  #onMoveStep(machine: ShardMachine, step: MoveStep): void {
    const cluster = this.#cluster
    const { group } = machine
    const move = 'id' in step ? this.table.moves.find(({ id }) => id === step.id) : undefined
    const emit = (name: Step | null, text: string): void => {
      cluster.emit('step', `Group ${group} ${text}`, { group, ...(name && { step: name }) })
      if (name) cluster.steps.happened(name, { stepping: group, ...(move && { source: move.from, target: move.to }) })
    }
    const owns = move !== undefined && machine.owns(slotsIn(move.slots)[0] ?? 0)
    switch (step.kind) {
      case 'receive':
      case 'send':
        emit(step.kind, `begins to ${step.kind} move ${step.id}`)
        break
      case 'load':
        emit(
          owns ? 'own' : 'page',
          `takes a page of ${step.page.entries.length} entries${owns ? ', finds its copy equal, and owns the slots' : ''}`,
        )
        break
      case 'freeze':
        emit(
          'freeze',
          owns
            ? 'closes the slots to new transactions: one still holds keys'
            : 'freezes the slots, and answers "moved" from now on',
        )
        break
      case 'refuse':
        emit('refuse', `refuses move ${step.id} for good`)
        break
      case 'thaw':
        emit('thaw', `ends move ${step.id}, and keeps the slots`)
        break
      case 'forget':
        emit('forget', 'forgets the keys that it does not own')
        break
      case 'reopen':
        emit(null, 'opens the slots to transactions again')
        break
      case 'settle':
        emit(null, `takes version ${step.version} of its slots from the table`)
    }
    if (step.kind !== 'settle' && step.kind !== 'forget') cluster.movedAtMs = cluster.nowMs
    const gained = this.contents.updateOwnership(machine)
    if (gained > 0 && step.kind === 'thaw') cluster.trace.cover('taken-back-after-freeze')
    if (gained > 0 && step.kind === 'load' && move) this.contents.countMoved(slotsIn(move.slots))
  }
}
