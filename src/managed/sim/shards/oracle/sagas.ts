/**
 * The steps of a saga that take effect are all of them, or a prefix that is undone in reverse, each once. Each step
 * writes a mark that names it.
 */
import type { LedgerRequest } from '#managed/core/shards'
import type { ShardCluster } from '../cluster'
import type { Step } from '../plan'
import { keyIn, type Change } from './contents'

interface Followed {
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
  readonly #followed: Followed[] = []
  readonly #begun = new Set<string>()

  constructor(cluster: ShardCluster) {
    this.#cluster = cluster
  }

  /** Returns the number that the marks of a new saga carry. */
  announce(steps: number, failsAt: number): number {
    return this.#followed.push({ steps, failsAt, done: 0, undone: 0 }) - 1
  }

  wrote(mark: string): void {
    const [, number, at, direction] = /^saga(\d+)\/(\d+)\/(\w+)-$/.exec(mark) ?? []
    const saga = this.#followed[Number(number)]
    if (saga === undefined) return
    const { done, undone } = saga
    const isInTurn = direction === 'do' ? undone === 0 && Number(at) === done : Number(at) === done - 1 - undone
    if (!isInTurn)
      this.#fail(
        `Saga ${number}: the ${direction} of step ${at} takes effect after ${done} steps were done and ${undone} undone.`,
      )
    saga[direction === 'do' ? 'done' : 'undone']++
  }

  /** `failed`: the client was told that nothing was begun. */
  told(number: number, outcome: 'done' | 'undone' | 'failed'): void {
    const { steps, done, undone } = this.#followed[number] as Followed
    if (outcome !== 'failed') this.#cluster.trace.did(`saga-${outcome}`)
    const isTrue =
      outcome === 'done' ? done === steps && undone === 0 : outcome === 'undone' ? undone === done : done === 0
    if (!isTrue)
      this.#fail(
        `Saga ${number}: its client is told ${outcome} after ${done} of ${steps} steps were done and ${undone} undone.`,
      )
  }

  /** To be called once no group has work left. */
  judgeEnds(): void {
    for (const [number, { steps, failsAt, done, undone }] of this.#followed.entries()) {
      const isWhole = failsAt < steps ? done === failsAt && undone === done : done === steps && undone === 0
      if (done > 0 && !isWhole)
        this.#fail(`Saga ${number} has ended with ${done} of ${steps} steps done and ${undone} undone.`)
    }
  }

  /** Tells the step, and begins what waits for it. */
  applied(group: number, request: LedgerRequest, changes: readonly Change[]): void {
    const step = (name: Step, text: string, part: 'coordinator' | 'participant'): void => {
      this.#cluster.tell('step', `Group ${group} ${text}`, {
        group,
        step: name,
        keys: changes.map((change) => keyIn(change.name)),
      })
      this.#cluster.steps.happened(name, { stepping: group, [part]: group })
    }
    if (request.kind === 'saga-begin' && this.#begun.size < this.#begun.add(request.id).size)
      step('saga-begin', `logs the beginning of ${request.id}`, 'coordinator')
    else if (request.kind === 'saga-step' && changes.length > 0) {
      const words = changes.map(({ name, after }) => `${keyIn(name)} holds ${after ?? 'nothing'}`).join(', ')
      step(
        request.isUndo ? 'saga-undo' : 'saga-do',
        `${request.isUndo ? 'undoes' : 'does'} a step: ${words}`,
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
