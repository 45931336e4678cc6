/**
 * Finds the list-append anomalies that need no dependency graph: aborted reads (G1a), intermediate reads (G1b), garbage
 * reads, and internal inconsistency.
 */
import { describeTransaction, type AnomalyList } from './anomaly'
import type { Transaction } from './transaction'
import type { LongestRead, Writers } from './versions'

export function checkReads(transactions: readonly Transaction[], writers: Writers, found: AnomalyList): void {
  for (const transaction of transactions) {
    if (transaction.operation.outcome !== 'ok') continue
    checkInternal(transaction, writers, found)
    for (const step of transaction.steps) {
      if (step.kind !== 'read' || step.list === null) continue
      checkSources(transaction, step.key, step.list, writers, found)
    }
  }
}

function checkSources(
  reader: Transaction,
  key: string,
  list: readonly string[],
  writers: Writers,
  found: AnomalyList,
): void {
  for (const element of list) {
    const writer = writers.of(key, element)
    if (writer === undefined)
      found.add(
        'garbage-read',
        [`${describeTransaction(reader)} read ${element} in ${key}, which nobody appended`],
        [reader],
      )
    else if (writer.operation.outcome === 'fail') {
      found.add(
        'G1a',
        [
          `${describeTransaction(reader)} read ${element} in ${key}, which was appended by ${describeTransaction(writer)}, and that failed`,
        ],
        [writer, reader],
      )
    }
  }
  const last = list.at(-1)
  const writer = last === undefined ? undefined : writers.of(key, last)
  if (writer === undefined || writer === reader) return
  const final = writer.steps.findLast((step) => step.kind === 'append' && step.key === key)
  if (final?.kind === 'append' && final.element !== last) {
    found.add(
      'G1b',
      [
        `${describeTransaction(reader)} read ${key} as it was in the middle of ${describeTransaction(writer)}: ${last ?? ''} was there, ${final.element} was not`,
      ],
      [writer, reader],
    )
  }
}

/**
 * Adjacent elements from one transaction must be in the order in which it appended them. If another transaction's
 * element lies between them, the cycle search reports it.
 */
export function checkOwnOrder(longest: ReadonlyMap<string, LongestRead>, writers: Writers, found: AnomalyList): void {
  for (const [key, { list, reader }] of longest) {
    for (let i = 1; i < list.length; i++) {
      const [before, after] = [list[i - 1] as string, list[i] as string]
      const writer = writers.of(key, after)
      if (writer === undefined || writers.of(key, before) !== writer) continue
      const own = writer.steps.flatMap((step) => (step.kind === 'append' && step.key === key ? [step.element] : []))
      if (own.indexOf(before) < own.indexOf(after)) continue
      found.add(
        'internal',
        [
          `${describeTransaction(writer)} appended ${after} before ${before} to ${key}, but ${describeTransaction(reader)} found them the other way round`,
        ],
        [writer, reader],
      )
    }
  }
}

/**
 * A transaction's first read of a key must end with its earlier appends, and contain none of its later ones. Each
 * further read must equal the previous read plus its own appends since.
 */
function checkInternal(transaction: Transaction, writers: Writers, found: AnomalyList): void {
  const known = new Map<string, readonly string[]>()
  const appended = new Map<string, string[]>()
  for (const step of transaction.steps) {
    if (step.kind === 'append') {
      appended.set(step.key, [...(appended.get(step.key) ?? []), step.element])
      continue
    }
    if (step.list === null) continue
    const before = known.get(step.key)
    const own = appended.get(step.key) ?? []
    const list = step.list
    const fits =
      before === undefined
        ? own.every((element, i) => list[list.length - own.length + i] === element)
        : list.length === before.length + own.length && [...before, ...own].every((element, i) => list[i] === element)
    if (!fits) {
      found.add(
        'internal',
        [
          `${describeTransaction(transaction)} read ${step.key} as [${list.join(' ')}], although by its own doing it had to ${
            before === undefined ? 'end with' : 'be'
          } [${[...(before ?? []), ...own].join(' ')}]`,
        ],
        [transaction],
      )
    }
    const early =
      before === undefined
        ? list.slice(0, list.length - own.length).find((element) => writers.of(step.key, element) === transaction)
        : undefined
    if (fits && early !== undefined)
      found.add(
        'internal',
        [`${describeTransaction(transaction)} read ${early} in ${step.key} before it appended it`],
        [transaction],
      )
    known.set(step.key, list)
    appended.set(step.key, [])
  }
}
