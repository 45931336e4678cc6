/** Compares the linearizability checker with brute force on small random histories. */
import { describe, expect, test } from 'vitest'
import { seededRandom } from '#core/base'
import type { Operation } from '../history'
import { MODELS, type ModelName } from '../models'
import { describeOperation } from './describe'
import { isLinearizableByBruteForce, REFERENCE, randomHistory, type HistoryOptions } from './atomic-object.fixture'
import { checkLinearizable } from './check'
import { searchFrontier } from './frontier'
import { problemOf } from './problem'
import { searchLinearization } from './search'

const HISTORIES = 4_000
const TIMEOUT_MS = 60_000

function run<T>(generator: Generator<unknown, T>): T {
  let turn = generator.next()
  while (turn.done !== true) turn = generator.next()
  return turn.value
}

const shown = (operations: readonly Operation[]): string =>
  operations
    .map(
      (operation) => `${operation.invoked}-${operation.completed} ${describeOperation(operation)} ${operation.outcome}`,
    )
    .join('\n')

function optionsOf(seed: number): HistoryOptions {
  const random = seededRandom(seed * 7 + 1)
  const pick = (...from: number[]): number => from[random.integer(0, from.length)] as number
  return {
    operations: random.integer(1, 8),
    processes: random.integer(1, 4),
    values: pick(0, 2, 3),
    unknown: pick(0, 0.2, 0.5),
    failed: pick(0, 0.1),
    corrupted: pick(0, 0.2, 0.6),
  }
}

describe.each(Object.keys(MODELS) as ModelName[])('%s', { timeout: TIMEOUT_MS }, (name) => {
  const model = MODELS[name]

  test(`${HISTORIES} small histories get the same verdict as by brute force`, () => {
    let accepted = 0
    let byFastPath = 0
    for (let seed = 0; seed < HISTORIES; seed++) {
      const { operations } = randomHistory(seededRandom(seed), name, optionsOf(seed))
      const expected = isLinearizableByBruteForce(operations, REFERENCE[name]())
      const problem = problemOf(model, operations)
      const fastVerdict = model.fastPath(operations.filter(({ outcome }) => outcome !== 'fail'))
      const verdicts = {
        depthFirst: run(searchLinearization(problem)),
        breadthFirst: run(searchFrontier(problem)).kind === 'linearizable',
        check: checkLinearizable({ operations }, name, { explainBudget: 0 }).verdict === 'linearizable',
        shape: fastVerdict ?? expected,
      }
      expect(verdicts, `seed ${seed}\n${shown(operations)}`).toEqual({
        depthFirst: expected,
        breadthFirst: expected,
        check: expected,
        shape: expected,
      })
      accepted += Number(expected)
      byFastPath += Number(fastVerdict !== null)
    }
    // Both verdicts occur often, or the test would show little.
    expect(accepted).toBeGreaterThan(HISTORIES * 0.3)
    expect(HISTORIES - accepted).toBeGreaterThan(HISTORIES * 0.05)
    if (name === 'register' || name === 'queue') expect(byFastPath).toBeGreaterThan(HISTORIES * 0.15)
  })

  test('a counterexample is itself not linearizable, and contains the first failing operation', () => {
    for (let seed = 0; seed < HISTORIES / 4; seed++) {
      const { operations } = randomHistory(seededRandom(seed), name, { ...optionsOf(seed), corrupted: 0.5 })
      const { failure } = checkLinearizable({ operations }, name)
      if (failure === null) continue
      const text = `seed ${seed}\n${shown(operations)}\n${shown(failure.smallest)}`
      expect(isLinearizableByBruteForce(failure.smallest, REFERENCE[name]()), text).toBe(false)
      expect(failure.isMinimal, text).toBe(true)
      expect(
        failure.smallest.map(({ index }) => index),
        text,
      ).toContain(failure.culprit?.index)
      expect(failure.possible, text).not.toEqual([])
      // The prefix before the culprit's completion is linearizable, and the prefix that includes it is not.
      const cut = (until: number): Operation[] =>
        operations
          .filter(({ invoked, outcome }) => invoked <= until && outcome !== 'fail')
          .map((each) =>
            each.completed <= until
              ? each
              : { ...each, outcome: 'unknown' as const, completed: Infinity, output: null },
          )
      const end = failure.culprit?.completed ?? 0
      expect(isLinearizableByBruteForce(cut(end - 1), REFERENCE[name]()), text).toBe(true)
      expect(isLinearizableByBruteForce(cut(end), REFERENCE[name]()), text).toBe(false)
    }
  })

  test('a closed sub-history of a linearizable history is linearizable', () => {
    for (let seed = 0; seed < HISTORIES / 2; seed++) {
      const random = seededRandom(seed + 77)
      const operations = randomHistory(random, name, { ...optionsOf(seed), corrupted: 0 }).operations.filter(
        ({ outcome }) => outcome !== 'fail',
      )
      const retained = Uint8Array.from(operations, () => Number(random.next() < 0.6))
      model.closure(operations).close(retained)
      const part = operations.filter((_, i) => retained[i] === 1)
      expect(
        isLinearizableByBruteForce(part, REFERENCE[name]()),
        `seed ${seed}\n${shown(operations)}\n\n${shown(part)}`,
      ).toBe(true)
    }
  })
})
