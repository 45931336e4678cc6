/**
 * A primary-backup or chain group of three in-memory members, with a fake configuration group that decides only during
 * `run`.
 */
import { present } from '#core/base'
import {
  decodeConfiguration,
  orderedProtocol,
  type Configuration,
  type OrderedMachine,
  type OrderedName,
} from '#managed/core/replication/ordered'
import { Group, type GroupOptions, type Outcome } from '../../group/group'

export class Scenario {
  readonly group: Group<OrderedMachine>
  /** Members that do not reach the configuration group. */
  readonly isolated = new Set<string>()
  /** Proposed configurations that await a decision. `group.run` advances time without deciding. */
  readonly requests: Uint8Array[] = []
  #decided: Uint8Array | null = null

  constructor(name: OrderedName, options: Partial<GroupOptions<OrderedMachine>> = {}) {
    this.group = new Group({
      protocol: () => orderedProtocol(name),
      ids: ['n1', 'n2', 'n3'],
      onReconfigure: (id, { next }) => {
        if (!this.isolated.has(id)) this.requests.push(next)
      },
      ...options,
    })
    this.run(5)
  }

  get configuration(): Configuration {
    return present(this.#decided && decodeConfiguration(this.#decided), 'there is a configuration')
  }

  get order(): string {
    return this.configuration.members.map(({ id }) => id).join(' ')
  }

  run(ticks = 20): void {
    for (let i = 0; i < ticks; i++) {
      this.group.run()
      for (const next of this.requests.splice(0))
        if (this.#decided === null || decodeConfiguration(next)?.epoch === this.configuration.epoch + 1)
          this.#decided = next
      for (const { id, isUp, driver } of this.group.all)
        if (this.#decided !== null && isUp && !this.isolated.has(id)) driver.setConfiguration(this.#decided)
      this.group.settle()
    }
  }

  isolate(id: string): void {
    this.group.isolate(id)
    this.isolated.add(id)
  }

  heal(): void {
    this.group.heal()
    this.isolated.clear()
  }

  /** Returns undefined while the client still waits. */
  outcome(request = 0): Outcome | undefined {
    this.group.settle()
    return this.group.outcomes.get(request)
  }

  write(id: string, command: string): Outcome['kind'] | undefined {
    return this.outcome(this.group.propose(id, command)[0])?.kind
  }
}
