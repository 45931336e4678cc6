import { expect, test } from 'vitest'
import { CONSOLE_MESSAGES } from '#contract/console-messages'
import { derive, renderMessage } from '#core/observe'
import { expectedMembers, NOW, responding } from '#core/observe/cluster.fixture'
import { withUnfinishedRun } from './unfinished'

function derived(fields) {
  const plan = { id: '0000000a', verb: 'switchover', pause: { budgetMs: 5_000 }, steps: [{ pausesWrites: true }] }
  const [run, ids] = [{ plan, pausedSinceMs: NOW - 60_000, ...fields }, ['n1', 'n2', 'n3']]
  const observations = ids.map((id) => withUnfinishedRun(responding(id, { leader: null }), run))
  return derive({ clusterId: 'c', atMs: NOW, expected: expectedMembers(ids), observations }, NOW)
}

test.each([
  [{ state: 'halted', recovery: 'undo', isWatched: true }, /as soon as it can.*operations undo 0000000a/, 'undo'],
  [{ state: 'halted', recovery: 'continue', isWatched: false }, /No console.*operations continue 0000000a/, 'continue'],
  [{ state: 'interrupted' }, /operations show 0000000a/, 'continue'],
  [{ state: 'rolling-back' }, /operations wait 0000000a/, 'wait'],
])('the summary names a run that is %o, and the way out', (fields, wayOut, command) => {
  const { sentence, issues } = derived(fields)
  expect(renderMessage(sentence, CONSOLE_MESSAGES)).toMatch(wayOut)
  expect(issues[0]).toMatchObject({ code: 'operation-unfinished', severity: 'critical' })
  const {
    advice,
    sentence: { parameters },
  } = issues.find(({ code }) => code === 'no-leader')
  expect(renderMessage({ key: advice, parameters }, CONSOLE_MESSAGES)).toMatch(
    new RegExp(`operations ${command} 0000000a$`),
  )
})

test('an outage names the way out of a run that stopped after it had resumed writes, and keeps its advice', () => {
  const { issues } = derived({ state: 'interrupted', pausedSinceMs: null })
  const outage = issues.find(({ code }) => code === 'no-leader')
  expect(issues[0]).toMatchObject({ code: 'operation-unfinished', severity: 'warning' })
  expect(renderMessage(outage.sentence, CONSOLE_MESSAGES)).toMatch(/stopped partway.*operations show 0000000a/)
  expect(outage.advice).not.toContain('advice.unfinished')
})

test.each([
  { state: 'running', pausedSinceMs: NOW - 1_000 },
  { state: 'abandoned', recovery: 'watch' },
])('a run that is %o raises nothing', (fields) =>
  expect(derived(fields).issues.map(({ code }) => code)).not.toContain('operation-unfinished'),
)
