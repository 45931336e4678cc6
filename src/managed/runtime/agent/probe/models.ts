/** What the clients of a probe of transactions ask, and how their history is judged. */
import { randomInt } from 'node:crypto'
import {
  BANK,
  CONSISTENCY_TEST_LIMITS,
  type ConsistencyTestFinding,
  type ConsistencyTestPlan,
} from '#contract/consistency-test'
import { assert } from '#core/base'
import {
  checkBank,
  listAppendCheck,
  parseTransactions,
  timeline,
  type History,
  type Operation,
  type Value,
} from '#managed/core/checker'
import type { TransactionOutcome } from '#managed/core/shards'
import type { Transaction } from '#managed/core/statemachine'
import type { Recording } from './record'

const LIMITS = {
  /** How many appends a key gets before the clients move on, so that lists stay short. */
  appendsPerKey: 32,
  keysAtOnceMin: 6,
  keysPerTransactionMax: 4,
  /** How many keys each of the last reads takes. */
  keysPerRead: 64,
  readShare: 0.3,
  amountMax: 20,
  columns: 116,
  sentenceCharactersMax: 4_000,
} as const

export type Send = (transaction: Partial<Transaction>) => Promise<TransactionOutcome>

interface Verdict {
  readonly verdict: ConsistencyTestFinding['verdict']
  readonly check: string
  readonly sentence: string | null
  readonly evidence: readonly Operation[]
}

export interface Model {
  /** Returns false if the cluster did not answer. */
  prepare(): Promise<boolean>
  step(client: number): Promise<void>
  /** Reads what is not read yet of the last state. Returns false if some of it got no answer. */
  readAll(): Promise<boolean>
  keys(): readonly string[]
  judge(history: History): Verdict
}

const ENDINGS = { committed: 'ok', unknown: 'info', unmet: 'fail', locked: 'fail', failed: 'fail' } as const
const textOf = (value: Uint8Array | null | undefined): string | null => (value ? Buffer.from(value).toString() : null)
/** What no client wrote stays a text, so that the checker sees it. */
const numberOf = (text: string): Value => (/^-?\d{1,15}$/.test(text) ? Number(text) : text.slice(0, 64))

/** Returns `count` different numbers below `end`. */
function drawn(count: number, end: number): number[] {
  const numbers = new Set<number>()
  while (numbers.size < count) numbers.add(randomInt(end))
  return [...numbers]
}

/** Elle's list-append: every element is appended once, and every read shows a whole list. */
export function listAppend({ prefix, settings }: ConsistencyTestPlan, send: Send, recording: Recording): Model {
  const active = Array.from({ length: Math.max(LIMITS.keysAtOnceMin, 2 * settings.clients) }, (_, key) => ({
    key,
    appends: 0,
  }))
  let [keyCount, elements, lastRead] = [active.length, 0, 0]
  const nameOf = (key: number): string => `${prefix}k${key}`
  /** Reads come first: they show the values from before the writes. */
  const transact = async (
    client: number,
    read: readonly number[],
    appends: readonly (readonly [number, number])[],
  ): Promise<boolean> => {
    const steps = (values?: readonly (Uint8Array | null)[]): Value => [
      ...read.map((key, at) => ['r', key, textOf(values?.[at])?.split(',').slice(0, -1).map(numberOf) ?? null]),
      ...appends.map((each) => ['append', ...each]),
    ]
    const complete = recording.invoke(client, 'txn', null, steps())
    const outcome = await send({
      read: read.map(nameOf),
      write: appends.map(([key, element]) => ({ kind: 'append', key: nameOf(key), value: Buffer.from(`${element},`) })),
    })
    complete(ENDINGS[outcome.kind], steps(outcome.kind === 'committed' ? outcome.values : undefined), [])
    return outcome.kind === 'committed'
  }
  return {
    prepare: () => Promise.resolve(true),
    step: async (client) => {
      const [read, appends]: [number[], [number, number][]] = [[], []]
      const isReader = Math.random() < LIMITS.readShare
      for (const place of drawn(randomInt(LIMITS.keysPerTransactionMax) + 1, active.length).flatMap(
        (at) => active[at] ?? [],
      )) {
        const use = isReader ? 0 : randomInt(3)
        if (use < 2) read.push(place.key)
        if (use > 0) appends.push([place.key, ++elements])
        if (use > 0 && ++place.appends === LIMITS.appendsPerKey) Object.assign(place, { key: keyCount++, appends: 0 })
      }
      await transact(client, read, appends)
    },
    readAll: async () => {
      for (; lastRead < keyCount; lastRead += LIMITS.keysPerRead) {
        if (
          !(await transact(
            settings.clients,
            Array.from({ length: Math.min(LIMITS.keysPerRead, keyCount - lastRead) }, (_, at) => lastRead + at),
            [],
          ))
        )
          return false
      }
      return true
    },
    keys: () => Array.from({ length: keyCount }, (_, key) => nameOf(key)),
    judge: judgeLists,
  }
}

function judgeLists(history: History): Verdict {
  const transactions = parseTransactions(history)
  assert(!('expected' in transactions), 'a probe records transactions as the checker reads them')
  const checking = listAppendCheck(transactions)
  let turn = checking.next()
  while (turn.done !== true) turn = checking.next()
  const {
    anomalies: [anomaly],
    reason,
    isolation: check,
  } = turn.value
  if (anomaly !== undefined)
    return {
      verdict: 'broken',
      check,
      sentence: `${anomaly.name}: ${anomaly.because.join(' ')}`,
      evidence: anomaly.operations,
    }
  const hasWrite = transactions.some(
    ({ operation, steps }) => operation.outcome === 'ok' && steps.some(({ kind }) => kind === 'append'),
  )
  const doubt = reason ?? (hasWrite ? null : 'No write was completed.')
  return { verdict: doubt === null ? 'kept' : 'undecided', check, sentence: doubt, evidence: [] }
}

/**
 * Jepsen's bank: a transfer expects the two balances that it has read, so every read of all accounts shows the same
 * sum.
 */
export function bank({ prefix, settings }: ConsistencyTestPlan, send: Send, recording: Recording): Model {
  const accounts = Array.from({ length: BANK.accounts }, (_, account) => `${prefix}a${account}`)
  const put = (key: string, balance: number) => ({ kind: 'put', key, value: Buffer.from(String(balance)) }) as const
  const read = async (client: number): Promise<boolean> => {
    const complete = recording.invoke(client, 'read', null, null)
    const outcome = await send({ read: accounts })
    const balances =
      outcome.kind === 'committed'
        ? outcome.values
            .map(textOf)
            .map((text, account): [number, Value] => [account, text === null ? null : numberOf(text)])
        : null
    complete(balances === null ? 'fail' : 'ok', balances && Object.fromEntries(balances), [])
    return balances !== null
  }
  const transfer = async (client: number): Promise<void> => {
    const [[from = 0, to = 1], amount] = [drawn(2, accounts.length), randomInt(LIMITS.amountMax) + 1]
    const keys = [from, to].flatMap((account) => accounts[account] ?? [])
    const complete = recording.invoke(client, 'transfer', null, { from, to, amount })
    const before = await send({ read: keys })
    const expect =
      before.kind === 'committed' ? keys.map((key, at) => ({ key, value: before.values[at] ?? null })) : null
    const outcome =
      expect &&
      (await send({
        expect,
        write: expect.map(({ key, value }, at) => put(key, Number(textOf(value)) + (at === 0 ? -amount : amount))),
      }))
    complete(outcome === null ? 'fail' : ENDINGS[outcome.kind], { from, to, amount }, [])
  }
  return {
    prepare: async () => {
      // The expectation keeps a late copy from setting the accounts back. If it is unmet, an earlier try has opened
      // them.
      const { kind } = await send({
        expect: accounts.map((key) => ({ key, value: null })),
        write: accounts.map((key) => put(key, BANK.total / BANK.accounts)),
      })
      return kind === 'committed' || kind === 'unmet'
    },
    step: async (client) => {
      await (Math.random() < LIMITS.readShare ? read(client) : transfer(client))
    },
    readAll: () => read(settings.clients),
    keys: () => accounts,
    judge: (history) => {
      const { verdict, check, sentence, evidence } = checkBank(history, BigInt(BANK.total))
      if (verdict !== 'ok')
        return { verdict: verdict === 'violated' ? 'broken' : 'undecided', check, sentence, evidence }
      const hasWrite = history.operations.some(({ f, outcome }) => f === 'transfer' && outcome === 'ok')
      return {
        verdict: hasWrite ? 'kept' : 'undecided',
        check,
        sentence: hasWrite ? null : 'No write was completed.',
        evidence,
      }
    },
  }
}

/** `isRead`: the last state was read after the faults were undone. */
export function findingOfModel(
  model: Model,
  history: History,
  isRead: boolean,
): { finding: ConsistencyTestFinding; smallest: readonly Operation[] } {
  const { verdict, check, sentence, evidence } = model.judge(history)
  const drawing = timeline(evidence.slice(-CONSISTENCY_TEST_LIMITS.shownMax), null, LIMITS.columns).slice(
    -CONSISTENCY_TEST_LIMITS.shownMax,
  )
  const finding = {
    verdict,
    check,
    sentence: sentence?.slice(0, LIMITS.sentenceCharactersMax) ?? null,
    drawing,
    smallest: [],
    sample: [],
    weaker: [],
  }
  return {
    finding:
      verdict === 'kept' && !isRead
        ? { ...finding, verdict: 'undecided', sentence: 'Some keys could not be read after the faults were undone.' }
        : finding,
    smallest: evidence,
  }
}
