/** Each check must pass on a correct recording and fail on an incorrect one. */
import { expect, it } from 'vitest'
import { checkRecording, applyShardCheck } from './checks'
import type { ShardCheck, ShardRecording } from './types'

type Part = Partial<ShardRecording>
const TEXT = { en: 'text', 'zh-CN': '文字' }
const EMPTY: ShardRecording = {
  durationMs: 20_000,
  faultsUntilMs: 20_000,
  frames: [],
  steps: [],
  locks: [],
  outages: [],
  requests: [],
  resizes: [],
  quiescentFrames: [],
  transactions: { committed: 0, aborted: 0, mixed: 0 },
  answered: 0,
  violations: [],
}
const request = (
  outcome: string,
  is?: 'first' | 'last' | 'between',
  ...values: (string | null)[]
): ShardRecording['requests'][number] => ({
  at: 0,
  askedAtMs: 1,
  answeredAtMs: 1,
  outcome,
  values,
  label: TEXT,
  answer: TEXT,
  ...(is && { is }),
})
const holding = (...counts: number[]): Part => ({
  quiescentFrames: [{ atMs: 0, groups: counts.map((keys, at) => ({ id: at + 1, slots: '', state: 'going', keys })) }],
})
const moving = (moved: number): Part => ({
  resizes: [{ fromMs: 0, untilMs: 1, from: 9, to: 10, keys: 1_000, moved, movedByModulo: 900 }],
})
const accounts = (mixed: number, ...balances: string[]): Part => ({
  transactions: { committed: 1, aborted: 0, mixed },
  requests: balances.map((balance) => request('ok', 'last', balance)),
})
const locked = (kind: 'down' | 'cut', untilMs: number | null): Part => ({
  locks: [
    { group: 1, fromMs: 0, untilMs, outcome: null },
    { group: 2, fromMs: 0, untilMs: 5_000, outcome: 'abort' },
  ],
  outages: [{ group: 1, kind, fromMs: 10, untilMs: 9_000 }],
})
/** In `steps`, a lower-case letter is a saga step, and its capital is the compensation. */
const saga = (outcome: string, steps: string, ...values: (string | null)[]): Part => ({
  requests: [request(outcome), request('committed', 'last', ...values)],
  steps: [...steps].map((key, atMs) => ({
    atMs,
    text: TEXT,
    is: key < 'a' ? 'undo' : 'do',
    keys: [key.toLowerCase()],
  })),
})

const CASES: readonly (readonly [ShardCheck, Part, Part])[] = [
  [{ name: 'even-load', times: 1.3 }, holding(129, 71), holding(131, 69)],
  [{ name: 'few-moves', times: 1.3 }, moving(130), moving(131)],
  [
    { name: 'no-read-misses' },
    { answered: 5 },
    { answered: 5, violations: [{ invariant: 'Nothing Lost', source: '', message: '', atMs: 1, nodeId: null }] },
  ],
  [{ name: 'all-or-none', sum: 200 }, accounts(0, '90', '110'), accounts(0, '100', '110')],
  [{ name: 'all-or-none', sum: 200 }, accounts(0, '100', '100'), accounts(1, '100', '100')],
  [{ name: 'never-blocks', withinMs: 8_000 }, locked('down', 9_500), locked('cut', 9_500)],
  [{ name: 'never-blocks', withinMs: 8_000 }, locked('cut', 8_000), locked('cut', null)],
  [{ name: 'done-or-undone' }, saga('undone', 'abBA', null, null), saga('undone', 'abAB', null, null)],
  [{ name: 'done-or-undone' }, saga('undone', 'aA', null, null), saga('undone', 'aA', 'left', null)],
  [{ name: 'done-or-undone' }, saga('done', 'ab', 'x', 'y'), saga('done', 'a', 'x', null)],
  [
    { name: 'isolated' },
    { requests: [request('committed', 'between', null, null), request('committed', 'last', 'x', 'y')] },
    { requests: [request('committed', 'between', 'x', null)] },
  ],
]

it.each(['Assertion', 'No Exception', 'One Owner'])(
  'does not pass a run that violates %s, and still fails one that breaks the statement',
  (invariant) => {
    const violations = [{ invariant, source: '', message: '', atMs: 1, nodeId: null }]
    const outcomeOf = (part: Part) =>
      checkRecording({ ...EMPTY, ...part, violations }, [{ name: 'few-moves', times: 1.3 }])[0]?.outcome
    expect([moving(130), moving(131)].map(outcomeOf)).toEqual(['undecided', 'broken'])
  },
)

it.each(CASES)('%o distinguishes correct, incorrect and empty recordings', (check, right, wrong) => {
  expect([right, wrong, {}].map((part) => applyShardCheck(check, { ...EMPTY, ...part }).outcome)).toEqual([
    'kept',
    'broken',
    'undecided',
  ])
})

it.each<readonly [string, ShardCheck, Part]>([
  [
    'an account was never filled',
    { name: 'all-or-none', sum: 200 },
    {
      ...accounts(0),
      requests: [request('unknown', 'first'), request('ok', 'last', '90'), request('ok', 'last', '10')],
    },
  ],
  [
    'the last read came before the end of the saga',
    { name: 'done-or-undone' },
    { requests: [{ ...request('done'), answeredAtMs: 9 }, request('committed', 'last', 'x', null)] },
  ],
])('blames no protocol if %s', (_why, check, part) => {
  expect(applyShardCheck(check, { ...EMPTY, ...part }).outcome).toBe('undecided')
})
