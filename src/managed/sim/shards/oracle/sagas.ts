/**
 * Checks sagas: either all steps take effect, or a prefix does and is compensated in reverse order, each step once.
 * Every step writes a unique mark that identifies it.
 */
import type { LedgerRequest } from '#managed/core/shards'
import type { ShardCluster } from '../cluster'
import type { Step } from '../plan'
import { keyIn, type Change } from './contents'

interface TrackedSaga {
  readonly steps: number
  /** The step whose expectation never holds; `steps` or more if there is none. */
  readonly failsAt: number
  done: number
  undone: number
}

export const sagaMark = (saga: number, step: number, direction: 'do' | 'undo'): string =>
  `saga${saga}/${step}/${direction}-`

export class Sagas {
  readonly #cluster: ShardCluster
  readonly #sagas: TrackedSaga[] = []
  readonly #begun = new Set<string>()

  constructor(cluster: ShardCluster) {
    this.#cluster = cluster
  }

  /** Returns the number that the marks of a new saga carry. */
  register(steps: number, failsAt: number): number {
    return this.#sagas.push({ steps, failsAt, done: 0, undone: 0 }) - 1
  }

  wrote(mark: string): void {
    const [, number, at, direction] = /^saga(\d+)\/(\d+)\/(\w+)-$/.exec(mark) ?? []
    const saga = this.#sagas[Number(number)]
    if (saga === undefined) return
    const { done, undone } = saga
    const isInOrder = direction === 'do' ? undone === 0 && Number(at) === done : Number(at) === done - 1 - undone
    if (!isInOrder)
      this.#fail(
        `Saga ${number}: the ${direction} of step ${at} takes effect after ${done} steps were done and ${undone} undone.`,
      )
    saga[direction === 'do' ? 'done' : 'undone']++
  }

  /** Checks the outcome that the client received. `failed` claims that no step was started. */
  checkOutcome(number: number, outcome: 'done' | 'undone' | 'failed'): void {
    const { steps, done, undone } = this.#sagas[number] as TrackedSaga
    if (outcome !== 'failed') this.#cluster.trace.cover(`saga-${outcome}`)
    const isTrue =
      outcome === 'done' ? done === steps && undone === 0 : outcome === 'undone' ? undone === done : done === 0
    if (!isTrue)
      this.#fail(
        `Saga ${number}: its client is told ${outcome} after ${done} of ${steps} steps were done and ${undone} undone.`,
      )
  }

  /** To be called once no group has work left. */
  checkFinalStates(): void {
    for (const [number, { steps, failsAt, done, undone }] of this.#sagas.entries()) {
      const isWhole = failsAt < steps ? done === failsAt && undone === done : done === steps && undone === 0
      if (done > 0 && !isWhole)
        this.#fail(`Saga ${number} has ended with ${done} of ${steps} steps done and ${undone} undone.`)
    }
  }

  /** Traces a saga step and fires the triggers that wait for it. */
  applied(group: number, request: LedgerRequest, changes: readonly Change[]): void {
    const step = (name: Step, text: string, role: 'coordinator' | 'participant'): void => {
      this.#cluster.emit('step', `Group ${group} ${text}`, {
        group,
        step: name,
        keys: changes.map((change) => keyIn(change.name)),
      })
      this.#cluster.steps.happened(name, { stepping: group, [role]: group })
    }
    if (request.kind === 'saga-begin' && this.#begun.size < this.#begun.add(request.id).size)
      step('saga-begin', `logs the beginning of ${request.id}`, 'coordinator')
    else if (request.kind === 'saga-step' && changes.length > 0) {
      const description = changes.map(({ name, after }) => `${keyIn(name)} holds ${after ?? 'nothing'}`).join(', ')
      step(
        request.isUndo ? 'saga-undo' : 'saga-do',
        `${request.isUndo ? 'undoes' : 'does'} a step: ${description}`,
        'participant',
      )
    } else if (request.kind === 'saga-note') {
      step(
        'saga-note',
        `logs that the step ${request.isDone ? 'took effect' : request.failure ? `failed: ${request.failure.why} of ${request.failure.key}` : 'had no effect'}`,
        'coordinator',
      )
    }
  }

  #fail(message: string): void {
    this.#cluster.fail({ invariant: 'All Done Or Undone', source: 'Garcia-Molina and Salem 1987', message })
  }
}
