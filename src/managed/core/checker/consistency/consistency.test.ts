import { describe, expect, test } from 'vitest'
import { seededRandom, type Random } from '#core/base'
import { HistoryRecorder, type History, type Operation } from '../history'
import { checkLinearizable } from '../linearizability/check'
import { describeOperation } from '../linearizability/describe'
import { canonical, type Value } from '../values'
import { checkConsistency, CONSISTENCY_CHECKS, type WeakerName } from './index'
import { checkLevel } from './levels'

type Line = readonly [process: number, f: 'write' | 'read', key: string, value: Value, outcome?: 'ok' | 'info' | 'fail']

/** A history without overlapping operations. */
function serial(...lines: readonly Line[]): History {
  const recorder = new HistoryRecorder()
  for (const [process, f, key, value, outcome = 'ok'] of lines) {
    recorder.complete(
      recorder.invoke(process, f, key, f === 'read' ? null : value),
      outcome,
      f === 'read' ? value : null,
    )
  }
  return recorder.history()
}

/** The processes run concurrently, in lockstep, so real time does not order the operations of one round. */
function concurrent(...lines: readonly Line[]): History {
  const recorder = new HistoryRecorder()
  const processes = [...new Set(lines.map(([process]) => process))]
  const lanes = processes.map((process) => lines.filter((line) => line[0] === process))
  for (let step = 0; lanes.some((lane) => step < lane.length); step++) {
    const now = lanes.flatMap((lane): Line[] => lane.slice(step, step + 1))
    const ids = now.map(([process, f, key, value]) => recorder.invoke(process, f, key, f === 'read' ? null : value))
    now.forEach(([, f, , value, outcome = 'ok'], i) => {
      recorder.complete(ids[i] as number, outcome, f === 'read' ? value : null)
    })
  }
  return recorder.history()
}

const verdict = (history: History, check: WeakerName): string => checkConsistency(history, 'register', check).verdict
const verdicts = (history: History): Record<string, string> =>
  Object.fromEntries(CONSISTENCY_CHECKS.map((check) => [check, verdict(history, check)]))

describe('examples', () => {
  test('an old value, read by another process after the write was acknowledged: sequential, not linearizable', () => {
    const history = serial([0, 'write', 'x', 1], [1, 'read', 'x', null], [1, 'read', 'x', 1], [0, 'read', 'x', 1])
    expect(checkLinearizable(history, 'register').verdict).toBe('not-linearizable')
    expect(verdicts(history)).toEqual({
      sequential: 'ok',
      'causal-convergence': 'ok',
      causal: 'ok',
      'read-your-writes': 'ok',
      'monotonic-reads': 'ok',
      'monotonic-writes': 'ok',
      'writes-follow-reads': 'ok',
      'eventual-convergence': 'ok',
    })
  })

  test('a client that does not see its own write', () => {
    const report = checkConsistency(
      serial([0, 'write', 'x', 1], [0, 'write', 'x', 2], [0, 'read', 'x', 1]),
      'register',
      'read-your-writes',
    )
    expect(report).toMatchObject({ verdict: 'violated', evidence: [{ input: 1 }, { input: 2 }, { output: 1 }] })
    expect(report.sentence).toBe(
      'process 0 read 1, although the same process had written something newer: process 0 write 2.',
    )
    expect(verdict(serial([0, 'write', 'x', 1], [0, 'read', 'x', null]), 'read-your-writes')).toBe('violated')
    expect(verdict(serial([0, 'write', 'x', 1], [1, 'write', 'x', 2], [0, 'read', 'x', 2]), 'read-your-writes')).toBe(
      'ok',
    )
  })

  test('concurrent writes may take effect in either order, regardless of real time', () => {
    const history = serial(
      [1, 'write', 'x', 1],
      [2, 'write', 'x', 2],
      [2, 'read', 'x', 1],
      [3, 'read', 'x', 2],
      [3, 'read', 'x', 1],
    )
    expect(verdicts(history)).toMatchObject({
      sequential: 'ok',
      causal: 'ok',
      'read-your-writes': 'ok',
      'monotonic-reads': 'ok',
    })
  })

  test('versions are also ordered by dependencies through other keys', () => {
    const history = serial(
      [0, 'write', 'x', 1],
      [0, 'write', 'y', 1],
      [1, 'read', 'y', 1],
      [1, 'write', 'x', 2],
      [1, 'read', 'x', 1],
    )
    const report = checkConsistency(history, 'register', 'read-your-writes')
    expect(report.verdict).toBe('violated')
    expect(report.evidence.map(({ f, key }) => `${f} ${canonical(key)}`)).toEqual([
      'write "x"',
      'write "y"',
      'read "y"',
      'write "x"',
      'read "x"',
    ])
  })

  test('a causal cycle makes a session guarantee inconclusive', () => {
    const future = serial([0, 'read', 'x', 1], [0, 'write', 'x', 1], [0, 'write', 'x', 2], [0, 'read', 'x', 1])
    expect(verdicts(future)).toMatchObject({ causal: 'violated', 'read-your-writes': 'inconclusive' })
  })

  test('reads that go back in time', () => {
    const back = serial([0, 'write', 'x', 1], [0, 'write', 'x', 2], [1, 'read', 'x', 2], [1, 'read', 'x', 1])
    expect(verdicts(back)).toMatchObject({
      'monotonic-reads': 'violated',
      'read-your-writes': 'ok',
      causal: 'violated',
      sequential: 'violated',
    })
    expect(
      verdict(
        serial([0, 'write', 'x', 1], [0, 'write', 'x', 2], [1, 'read', 'x', 2], [2, 'read', 'x', 1]),
        'monotonic-reads',
      ),
    ).toBe('ok')
    expect(verdict(serial([0, 'write', 'x', 1], [1, 'read', 'x', 1], [1, 'read', 'x', null]), 'monotonic-reads')).toBe(
      'violated',
    )
  })

  test('writes of one client seen in the other order', () => {
    const swapped = concurrent([0, 'write', 'x', 1], [0, 'write', 'x', 2], [1, 'read', 'x', 2], [1, 'read', 'x', 1])
    expect(verdicts(swapped)).toMatchObject({
      'monotonic-writes': 'violated',
      'writes-follow-reads': 'ok',
      causal: 'violated',
    })
  })

  test('a write seen before the write that it depends on', () => {
    const swapped = concurrent(
      [0, 'write', 'x', 1],
      [1, 'read', 'x', 1],
      [1, 'write', 'x', 2],
      [2, 'read', 'x', 2],
      [2, 'read', 'x', 1],
    )
    expect(verdicts(swapped)).toMatchObject({
      'writes-follow-reads': 'violated',
      'monotonic-writes': 'ok',
      causal: 'violated',
    })
  })

  test('the same reordering across keys violates only causal consistency', () => {
    const photo = concurrent(
      [0, 'write', 'photo', 1],
      [0, 'write', 'album', 2],
      [1, 'read', 'album', 2],
      [1, 'read', 'photo', null],
    )
    expect(verdicts(photo)).toMatchObject({ causal: 'violated', 'monotonic-writes': 'ok', 'monotonic-reads': 'ok' })
    expect(
      checkConsistency(photo, 'register', 'causal').evidence.map(({ f, key }) => `${f} ${canonical(key)}`),
    ).toEqual(['write "photo"', 'read "album"', 'write "album"', 'read "photo"'])
  })

  test('two writers that miss the write of the other: causal, not sequential', () => {
    const dekker = serial([0, 'write', 'x', 1], [1, 'write', 'y', 1], [0, 'read', 'y', null], [1, 'read', 'x', null])
    expect(verdicts(dekker)).toMatchObject({ causal: 'ok', sequential: 'violated' })
    expect(checkConsistency(dekker, 'register', 'sequential').evidence).toHaveLength(4)
  })

  test('independent readers that disagree on the order of independent writes: causal, not sequential', () => {
    const iriw = concurrent(
      [0, 'write', 'x', 1],
      [1, 'write', 'y', 1],
      [2, 'read', 'x', 1],
      [2, 'read', 'y', null],
      [3, 'read', 'y', 1],
      [3, 'read', 'x', null],
    )
    expect(verdicts(iriw)).toMatchObject({ causal: 'ok', sequential: 'violated' })
  })

  test('replicas that never agree', () => {
    const split = serial([0, 'write', 'x', 1], [1, 'write', 'x', 2], [0, 'read', 'x', 1], [1, 'read', 'x', 2])
    expect(verdict(split, 'eventual-convergence')).toBe('violated')
    expect(
      verdict(
        serial(
          [0, 'write', 'x', 1],
          [1, 'write', 'x', 2],
          [0, 'read', 'x', 1],
          [1, 'read', 'x', 2],
          [0, 'read', 'x', 2],
        ),
        'eventual-convergence',
      ),
    ).toBe('ok')
    expect(verdict(serial([0, 'write', 'x', 1], [0, 'read', 'x', 1]), 'eventual-convergence')).toBe('inconclusive')
    expect(
      verdict(
        serial([0, 'write', 'x', 1, 'info'], [1, 'read', 'x', null], [2, 'read', 'x', 1]),
        'eventual-convergence',
      ),
    ).toBe('inconclusive')
    expect(
      verdict(serial([0, 'write', 'x', 1], [1, 'read', 'x', 7], [2, 'read', 'x', 7]), 'eventual-convergence'),
    ).toBe('violated')
  })

  test('reading an unwritten value is a violation; a value written twice is inconclusive', () => {
    expect(verdicts(serial([0, 'read', 'x', 7]))).toMatchObject({ causal: 'violated', sequential: 'violated' })
    const twice = serial([0, 'write', 'x', 1], [1, 'write', 'x', 1], [2, 'read', 'x', 1])
    expect(verdicts(twice)).toMatchObject({
      causal: 'inconclusive',
      'monotonic-reads': 'inconclusive',
      sequential: 'ok',
    })
  })

  test('a write of unknown outcome may be read, and a failed write may not', () => {
    expect(verdicts(serial([0, 'write', 'x', 1, 'info'], [1, 'read', 'x', null], [1, 'read', 'x', 1]))).toMatchObject({
      causal: 'ok',
      sequential: 'ok',
    })
    expect(verdicts(serial([0, 'write', 'x', 1, 'fail'], [1, 'read', 'x', 1]))).toMatchObject({
      causal: 'violated',
      sequential: 'violated',
    })
  })
})

/** Replicas that receive writes in any order, so few of the histories are linearizable. */
function randomHistory(random: Random): History {
  const recorder = new HistoryRecorder()
  const processes = random.integer(1, 4)
  const known = Array.from({ length: processes }, () => new Map<string, Value[]>())
  let fresh = 0
  const lines = random.integer(2, 8)
  const open = new Map<number, { id: number; answer: Value }>()
  for (let i = 0; i < lines * 2; i++) {
    const process = random.integer(0, processes)
    const pending = open.get(process)
    if (pending !== undefined) {
      open.delete(process)
      if (random.next() < 0.9) recorder.complete(pending.id, 'ok', pending.answer)
      continue
    }
    const key = 'xy'[random.integer(0, 2)] as string
    const versions = known[process]?.get(key) ?? []
    if (random.next() < 0.45) {
      const value = ++fresh
      open.set(process, { id: recorder.invoke(process, 'write', key, value), answer: null })
      for (const each of known) if (random.next() < 0.8) each.set(key, [...(each.get(key) ?? []), value])
    } else {
      const back = random.next() < 0.15 ? 2 : 1
      open.set(process, { id: recorder.invoke(process, 'read', key, null), answer: versions.at(-back) ?? null })
    }
  }
  return recorder.history()
}

/** Tries every interleaving that preserves program order. */
function hasSequentialOrder(
  lanes: readonly (readonly Operation[])[],
  indeterminate: readonly (readonly [Operation, number, number])[],
  store: ReadonlyMap<string, Value>,
  done: readonly number[],
): boolean {
  if (lanes.every((lane, i) => lane.length === done[i])) return true
  const run = (operation: Operation): ReadonlyMap<string, Value> | null => {
    const key = canonical(operation.key)
    if (operation.f === 'read') return canonical(store.get(key) ?? null) === canonical(operation.output) ? store : null
    return new Map(store).set(key, operation.input)
  }
  return (
    lanes.some((lane, i) => {
      const next = lane[done[i] as number]
      const after = next === undefined ? null : run(next)
      return (
        after !== null &&
        hasSequentialOrder(
          lanes,
          indeterminate,
          after,
          done.map((each, j) => each + Number(i === j)),
        )
      )
    }) ||
    indeterminate.some((each) => {
      const [operation, lane, position] = each
      if ((done[lane] as number) < position) return false
      return hasSequentialOrder(
        lanes,
        indeterminate.filter((other) => other !== each),
        run(operation) as ReadonlyMap<string, Value>,
        done,
      )
    })
  )
}

function sequentialByBruteForce({ operations }: History): boolean {
  const processes = [...new Set(operations.map(({ process }) => process))]
  const lanes = processes.map((process) =>
    operations.filter((each) => each.process === process && each.outcome === 'ok'),
  )
  const indeterminate = operations
    .filter(({ outcome, f }) => outcome === 'unknown' && f === 'write')
    .map(
      (each) =>
        [
          each,
          processes.indexOf(each.process),
          operations.filter(
            (other) => other.process === each.process && other.outcome === 'ok' && other.index < each.index,
          ).length,
        ] as const,
    )
  return hasSequentialOrder(
    lanes,
    indeterminate,
    new Map(),
    processes.map(() => 0),
  )
}

/** The causal order as a matrix: the transitive closure of program order and reads-from. */
function causesOf({ operations }: History): {
  source: (read: Operation) => Operation | undefined
  present: readonly Operation[]
  causes: readonly boolean[][]
} {
  const source = (read: Operation): Operation | undefined =>
    operations.find(
      (each) =>
        each.f === 'write' &&
        each.outcome !== 'fail' &&
        canonical(each.key) === canonical(read.key) &&
        canonical(each.input) === canonical(read.output),
    )
  const present = operations.filter(
    (each) =>
      each.outcome === 'ok' ||
      (each.f === 'write' &&
        operations.some((read) => read.f === 'read' && read.outcome === 'ok' && source(read) === each)),
  )
  const causes = present.map((a): boolean[] =>
    present.map(
      (b) =>
        (a.process === b.process && a.outcome === 'ok' && a.index < b.index) || (b.f === 'read' && source(b) === a),
    ),
  )
  const size = present.length
  for (let k = 0; k < size; k++) {
    for (const row of causes)
      if (row[k] === true)
        causes[k]?.forEach((follows, j) => {
          row[j] = row[j] === true || follows
        })
  }
  return { source, present, causes }
}

function causalByDefinition(history: History): boolean {
  const { source, present, causes } = causesOf(history)
  if (present.some((_, i) => causes[i]?.[i] === true)) return false
  return present.every((read, r) => {
    if (read.f !== 'read') return true
    const from = source(read)
    if (from === undefined && read.output !== null) return false
    return present.every(
      (write, w) =>
        write.f !== 'write' ||
        write === from ||
        canonical(write.key) !== canonical(read.key) ||
        causes[w]?.[r] !== true ||
        (from !== undefined && causes[present.indexOf(from)]?.[w] !== true),
    )
  })
}

/**
 * Checks each read against every earlier operation of its process on the same key: it must not return an older version
 * than that operation wrote or read.
 */
function sessionByDefinition(history: History, check: WeakerName): boolean {
  const { source, present, causes } = causesOf(history)
  const before = (a: Operation, b: Operation): boolean =>
    a.process === b.process && a.outcome === 'ok' && a.index < b.index
  const isOlder = (version: Operation, than: Operation): boolean => {
    if (version === than) return false
    if (check === 'monotonic-writes') return before(version, than)
    if (check === 'writes-follow-reads')
      return present.some((read) => read.f === 'read' && source(read) === version && before(read, than))
    return causes[present.indexOf(version)]?.[present.indexOf(than)] === true
  }
  return !present.some((first) =>
    present.some((read) => {
      if (
        read.f !== 'read' ||
        !before(first, read) ||
        canonical(first.key) !== canonical(read.key) ||
        (first.f === 'write') !== (check === 'read-your-writes')
      )
        return false
      const known = first.f === 'write' ? first : source(first)
      const version = source(read)
      if (known === undefined) return false
      return version === undefined
        ? read.output === null && (check === 'read-your-writes' || check === 'monotonic-reads')
        : isOlder(version, known)
    }),
  )
}

const SESSION_GUARANTEES = ['read-your-writes', 'monotonic-reads', 'monotonic-writes', 'writes-follow-reads'] as const

/** Each replica applies the others' writes in its own causal order. Each process uses only its own replica. */
function causalHistory(random: Random): History {
  const recorder = new HistoryRecorder()
  const replicas = Array.from({ length: random.integer(2, 5) }, () => ({
    store: new Map<string, Value>(),
    applied: new Set<number>(),
  }))
  const writes: { key: string; after: ReadonlySet<number> }[] = []
  for (let step = 0; step < 60; step++) {
    const process = random.integer(0, replicas.length)
    const { store, applied } = replicas[process] as (typeof replicas)[number]
    const key = 'xyz'[random.integer(0, 3)] as string
    const ready = writes.flatMap(({ after }, id) =>
      !applied.has(id) && [...after].every((each) => applied.has(each)) ? [id] : [],
    )
    const received = ready[random.integer(0, ready.length + 1)]
    if (received !== undefined) {
      applied.add(received)
      store.set((writes[received] as { key: string }).key, received)
    } else if (random.next() < 0.4) {
      const value = writes.push({ key, after: new Set(applied) }) - 1
      applied.add(value)
      store.set(key, value)
      recorder.complete(recorder.invoke(process, 'write', key, value), random.next() < 0.9 ? 'ok' : 'info')
    } else recorder.complete(recorder.invoke(process, 'read', key, null), 'ok', store.get(key) ?? null)
  }
  return recorder.history()
}

/** Reads return any version written so far. */
function staleReadHistory(random: Random): History {
  const versions: Value[] = [null]
  return serial(
    ...Array.from({ length: 12 }, (_, step): Line => {
      const process = random.integer(0, 3)
      if (random.next() < 0.6) return [process, 'read', 'x', versions[random.integer(0, versions.length)] as Value]
      versions.push(step)
      return [process, 'write', 'x', step, random.next() < 0.9 ? 'ok' : 'info']
    }),
  )
}

test('a causal history violates no session guarantee', () => {
  for (let seed = 0; seed < 1_000; seed++) {
    const history = causalHistory(seededRandom(seed))
    for (const check of ['causal', ...SESSION_GUARANTEES] as const)
      expect(checkConsistency(history, 'register', check), `${check}, seed ${seed}`).toMatchObject({ verdict: 'ok' })
  }
})

test('the session checkers agree with the definitions', () => {
  const violations = new Map<WeakerName, number>()
  for (let seed = 0; seed < 1_000; seed++) {
    const history = staleReadHistory(seededRandom(seed))
    for (const check of SESSION_GUARANTEES) {
      const holds = sessionByDefinition(history, check)
      expect(verdict(history, check), `${check}, seed ${seed}`).toBe(holds ? 'ok' : 'violated')
      if (!holds) violations.set(check, (violations.get(check) ?? 0) + 1)
    }
  }
  for (const check of SESSION_GUARANTEES) expect(violations.get(check), check).toBeGreaterThan(20)
})

test('verdicts on small histories agree with brute force and the definition of causality', () => {
  const counts = { sequential: 0, causal: 0, cases: 3_000 }
  for (let seed = 0; seed < counts.cases; seed++) {
    const history = randomHistory(seededRandom(seed))
    const text = `seed ${seed}\n${history.operations.map((each) => `${each.invoked}-${each.completed} ${canonical(each.key)} ${describeOperation(each)}`).join('\n')}`
    const sequential = sequentialByBruteForce(history)
    const causal = causalByDefinition(history)
    expect(verdict(history, 'sequential'), text).toBe(sequential ? 'ok' : 'violated')
    expect(verdict(history, 'causal'), text).toBe(causal ? 'ok' : 'violated')
    for (const check of SESSION_GUARANTEES) {
      expect(verdict(history, check), `${check} ${text}`).toBe(sessionByDefinition(history, check) ? 'ok' : 'violated')
    }
    if (checkLinearizable(history, 'register').verdict === 'linearizable') {
      for (const check of CONSISTENCY_CHECKS) expect(verdict(history, check), `${check} ${text}`).not.toBe('violated')
    }
    const { evidence } = checkConsistency(history, 'register', 'sequential')
    const shown = `${text}\n\n${evidence.map(describeOperation).join('\n')}`
    if (!sequential) expect(sequentialByBruteForce({ operations: evidence }), shown).toBe(false)
    if (!causal)
      expect(causalByDefinition({ operations: checkConsistency(history, 'register', 'causal').evidence }), shown).toBe(
        false,
      )
    counts.sequential += Number(sequential)
    counts.causal += Number(causal)
  }
  expect(counts.sequential).toBeGreaterThan(counts.cases * 0.2)
  expect(counts.causal).toBeGreaterThan(counts.sequential)
  expect(counts.cases - counts.causal).toBeGreaterThan(counts.cases * 0.05)
})

/**
 * Tries every total order of writes that extends the causal order. Each read must return the last write to its key in
 * its causal past.
 */
function convergesByBruteForce(history: History): boolean {
  const { source, present, causes } = causesOf(history)
  const isCause = (a: Operation, b: Operation): boolean => causes[present.indexOf(a)]?.[present.indexOf(b)] === true
  const explains = (order: readonly Operation[], left: readonly Operation[]): boolean =>
    left.length === 0
      ? present.every(
          (read) =>
            read.f !== 'read' ||
            order.findLast((write) => write.key === read.key && isCause(write, read)) === source(read),
        )
      : left.some(
          (next) =>
            !left.some((other) => isCause(other, next)) &&
            explains(
              [...order, next],
              left.filter((each) => each !== next),
            ),
        )
  return (
    causalByDefinition(history) &&
    explains(
      [],
      present.filter(({ f }) => f === 'write'),
    )
  )
}

test('causal convergence agrees with brute force, and its evidence alone is a violation', () => {
  const random = seededRandom(14)
  let onlyCausal = 0
  for (let round = 0; round < 1_500; round++) {
    const lines: Line[] = []
    for (let step = 0; step < 8; step++) {
      const read = random.next() < 0.6 ? lines[random.integer(0, Math.max(1, step))] : undefined
      lines.push(
        read
          ? [random.integer(0, 3), 'read', read[2], read[3]]
          : [random.integer(0, 3), 'write', random.next() < 0.7 ? 'x' : 'y', step],
      )
    }
    const history = serial(...lines)
    const report = checkConsistency(history, 'register', 'causal-convergence')
    expect(report.verdict, JSON.stringify(lines)).toBe(convergesByBruteForce(history) ? 'ok' : 'violated')
    if (report.verdict === 'ok' || verdict(history, 'causal') !== 'ok') continue
    onlyCausal++
    expect(verdicts({ operations: report.evidence })).toMatchObject({ causal: 'ok', 'causal-convergence': 'violated' })
  }
  expect(onlyCausal).toBeGreaterThan(20)
})

describe('siblings', () => {
  const put = (process: number, value: string, ...replaces: string[]): Line => [
    process,
    'write',
    'x',
    { value, replaces },
  ]
  const get = (process: number, ...values: string[]): Line => [process, 'read', 'x', values]
  const LEVELS = ['strong', 'causal', 'read-your-writes', 'eventual'] as const

  test.each<[string, number, Line[]]>([
    [
      'stand side by side until a writer has seen both',
      0,
      [put(0, 'a'), put(1, 'b'), get(0, 'a', 'b'), put(0, 'c', 'a', 'b'), put(0, 'd', 'c'), get(0, 'd'), get(1, 'd')],
    ],
    ['may be late for another process', 1, [put(0, 'a'), get(1), get(1, 'a')]],
    ['go back in time', 2, [put(0, 'a'), get(1, 'a'), get(1), get(1, 'a')]],
    [
      'come after their effect on another key',
      2,
      [put(0, 'a'), [0, 'write', 'y', { value: 'b', replaces: [] }], [1, 'read', 'y', ['b']], get(1), get(1, 'a')],
    ],
    ['are hidden from their writer', 3, [put(0, 'a'), get(0), get(0, 'a')]],
    ['are lost to a writer that had not seen them', 4, [put(0, 'a'), put(1, 'b'), get(2, 'b')]],
    ['stay beside what replaced them', 4, [put(0, 'a'), put(0, 'b', 'a'), get(1, 'a', 'b')]],
    ['were never written', 4, [put(0, 'a'), get(1, 'a', 'z')]],
  ])('that %s break the %i strongest levels', (_title, broken, lines) => {
    expect(LEVELS.map((level) => checkLevel(serial(...lines), level).verdict)).toEqual(
      LEVELS.map((_, i) => (i < broken ? 'violated' : 'ok')),
    )
  })
})

test('no level lets a failed write be read, even for a moment', () => {
  const history = serial(
    [0, 'write', 'x', 1, 'fail'],
    [1, 'read', 'x', 1],
    [0, 'write', 'x', 2],
    [0, 'read', 'x', 2],
    [1, 'read', 'x', 2],
  )
  for (const level of ['strong', 'causal', 'read-your-writes', 'eventual'] as const)
    expect(checkLevel(history, level).verdict).toBe('violated')
})
