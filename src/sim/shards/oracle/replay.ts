/** Applies each entry to a state of its own as soon as the first member has applied it, and hands what that changed to the models. */
import type { ShardTable } from '../../../core/observation'
import {
  CONFIGURATION_GROUP, ConfigurationMachine, decodeLedgerRequest, decodeStep, ShardMachine, slotsIn, type LedgerRequest, type Step as MoveStep,
} from '../../../core/shards'
import { decodeCommand, decodeReply } from '../../../core/statemachine'
import { SOURCES } from '../../ledger'
import { fingerprint } from '../../trace-hash'
import type { ShardCluster, Watcher } from '../cluster'
import type { ShardNode } from '../node'
import type { Step } from '../plan'
import { groupInWords } from '../words'
import { Commits } from './commits'
import { Contents, nameOf, read, writtenBy, type Name } from './contents'
import { Sagas } from './sagas'
import { Tables } from './tables'

interface Entry {
  readonly command: Uint8Array
  readonly print: number
  readonly replyPrint: number
}

interface Log<Machine> {
  machine: Machine
  readonly entries: Map<number, Entry>
}

function namedBy(command: Uint8Array, request: LedgerRequest | null): readonly Name[] {
  if (request !== null) return request.kind === 'saga-step' ? writtenBy(request.transaction) : request.kind === 'prepare' ? writtenBy(request.part) : []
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
  readonly #logs = new Map<number, Log<ConfigurationMachine | ShardMachine>>()

  constructor(cluster: ShardCluster) {
    this.#cluster = cluster
    this.contents = new Contents(cluster)
    this.commits = new Commits(cluster)
    this.sagas = new Sagas(cluster)
    this.#tables = new Tables(cluster)
    for (const { id } of cluster.firstTable.groups) this.contents.serves(this.shard(id))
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
    const [print, replyPrint] = [fingerprint(command), fingerprint(reply)]
    const differs = (what: string): void => {
      cluster.fail({ invariant: 'State Machine Safety', source: SOURCES.stateMachineSafety, message: `${node.id} ${what} entry ${index} of ${groupInWords(group)} than was before.` }, node.id)
    }
    const known = log.entries.get(index)
    if (known?.print === print) return known.replyPrint === replyPrint ? undefined : differs('gives another answer to')
    if (known !== undefined) {
      differs('applies another command as')
      this.#rewind(group, log, index)
    }
    cluster.trace.counts.invariantEvaluations++
    const kept = command.slice()
    const own = log.machine instanceof ShardMachine ? this.#applyToShard(log.machine, kept) : this.#applyToTable(log.machine, kept)
    log.entries.set(index, { command: kept, print, replyPrint })
    if (fingerprint(own) !== replyPrint) differs('gives another answer to')
    this.#copyLate(group, kept)
  }

  #newMachine(group: number): ConfigurationMachine | ShardMachine {
    const { firstTable } = this.#cluster
    return group === CONFIGURATION_GROUP ? new ConfigurationMachine(firstTable) : new ShardMachine(group, firstTable)
  }

  #logOf(group: number): Log<ConfigurationMachine | ShardMachine> {
    const log = this.#logs.get(group) ?? { machine: this.#newMachine(group), entries: new Map<number, Entry>() }
    this.#logs.set(group, log)
    return log
  }

  /** A group whose disks lied goes on from an earlier state. */
  #rewind(group: number, log: Log<ConfigurationMachine | ShardMachine>, index: number): void {
    log.machine = this.#newMachine(group)
    for (const [at, { command }] of log.entries) {
      if (at < index) log.machine.apply(command)
      else log.entries.delete(at)
    }
  }

  #copyLate(group: number, command: Uint8Array): void {
    const cluster = this.#cluster
    const lateMs = cluster.drawLateMs('late-copies')
    if (lateMs === null) return
    cluster.trace.did('late-copy')
    cluster.call(cluster.nowMs + lateMs, () => { cluster.leaderOf(group)?.turn((member) => { member.driverOf(group)?.propose(command, () => undefined) }) })
  }

  #applyToTable(machine: ConfigurationMachine, command: Uint8Array): Uint8Array {
    const before = machine.table
    const reply = machine.apply(command)
    if (machine.table !== before) this.#tables.changed(before, machine.table)
    return reply
  }

  #applyToShard(machine: ShardMachine, command: Uint8Array): Uint8Array {
    const { group } = machine
    const [step, request] = [decodeStep(command), decodeLedgerRequest(command)]
    const names = [...new Set([...namedBy(command, request), ...this.commits.pendingIn(group)])]
    const before = names.map((name) => read(machine, name))
    const hashBefore = step && machine.hash()
    const reply = machine.apply(command)
    const seen = names.map((name, at) => ({ name, before: before[at] ?? null, after: read(machine, name) }))
    const changes = seen.filter((each) => each.before !== each.after)
    if (step !== null && machine.hash() !== hashBefore) this.#moved(machine, step)
    if (request !== null) this.sagas.applied(group, request, changes)
    this.commits.applied(machine, request, reply, seen)
    for (const change of changes) for (const mark of this.contents.changed(group, change)) this.sagas.wrote(mark)
    const answer = step === null && request === null ? decodeReply(reply)?.kind : null
    if (answer === 'moved' || answer === 'locked') this.#cluster.trace.did(`told-${answer}`)
    return reply
  }

  #moved(machine: ShardMachine, step: MoveStep): void {
    const cluster = this.#cluster
    const { group } = machine
    const move = 'id' in step ? this.table.moves.find(({ id }) => id === step.id) : undefined
    const tell = (name: Step | null, text: string): void => {
      cluster.tell('step', `Group ${group} ${text}`, { group, ...(name && { step: name }) })
      if (name) cluster.steps.happened(name, { stepping: group, ...(move && { source: move.from, target: move.to }) })
    }
    const owns = move !== undefined && machine.owns(slotsIn(move.slots)[0] ?? 0)
    switch (step.kind) {
      case 'receive':
      case 'send': tell(step.kind, `begins to ${step.kind} move ${step.id}`); break
      case 'load': tell(owns ? 'own' : 'page', `takes a page of ${step.page.entries.length} entries${owns ? ', finds its copy equal, and owns the slots' : ''}`); break
      case 'freeze': tell('freeze', owns ? 'closes the slots to new transactions: one still holds keys' : 'freezes the slots, and answers "moved" from now on'); break
      case 'refuse': tell('refuse', `refuses move ${step.id} for good`); break
      case 'thaw': tell('thaw', `ends move ${step.id}, and keeps the slots`); break
      case 'forget': tell('forget', 'forgets the keys that it does not own'); break
      case 'reopen': tell(null, 'opens the slots to transactions again'); break
      case 'settle': tell(null, `takes version ${step.version} of its slots from the table`)
    }
    const gained = this.contents.serves(machine)
    if (gained > 0 && step.kind === 'thaw') cluster.trace.did('taken-back-after-freeze')
    if (gained > 0 && step.kind === 'load' && move) this.contents.arrived(slotsIn(move.slots))
  }
}
