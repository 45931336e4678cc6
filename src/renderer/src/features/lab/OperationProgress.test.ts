import { mount } from '@vue/test-utils'
import { expect, it } from 'vitest'
import { createPinia } from 'pinia'
import { LOOPBACK_TIMING } from '#contract/agent'
import type { Operation } from '#contract/managed-change'
import OperationProgress from './OperationProgress.vue'

const running: Operation = {
  kind: 'options',
  startedAtMs: 0,
  phase: 'running',
  steps: [
    { nodeId: 'n2', step: 'done' },
    { nodeId: 'n1', step: 'awaiting-quorum' },
  ],
  failure: null,
}
const common = {
  clusterId: 'c',
  credentialsFile: '/d/credentials.json',
  protocol: 'raft',
  phase: 'running',
  faults: [],
  options: {},
  timing: LOOPBACK_TIMING,
  nodes: [],
} as const
const show = (over: Partial<Operation>) =>
  mount(OperationProgress, {
    props: { state: { ...common, operation: { ...running, ...over } }, disabled: false, busy: false },
    global: { plugins: [createPinia()] },
  })

it('tells member by member how far a change is, to those who listen too, and lets it be cancelled once', async () => {
  const progress = show({})
  expect(progress.find('[role=status]').text()).toBe('Changing the options. 1 of 2 members are done.')
  expect(progress.find('[role=progressbar]').attributes()).toMatchObject({ 'aria-valuenow': '1', 'aria-valuemax': '2' })
  expect(progress.text()).toContain('n1 waiting until it can stop without losing quorum')
  await progress.find('button').trigger('click')
  expect(progress.emitted('cancel')).toHaveLength(1)
  expect(show({ phase: 'cancelling' }).find('button').attributes('disabled')).toBeDefined()
})
it('says who comes for whom, why it stopped, where, and what to do', () => {
  const failure = { code: 'not-caught-up', message: 'n4 has not caught up within 60 s.', hint: 'Remove n4.' }
  const text = show({
    kind: 'replace',
    phase: 'failed',
    steps: [
      { nodeId: 'n4', step: 'failed' },
      { nodeId: 'n2', step: 'waiting' },
    ],
    failure,
  }).text()
  expect(text).toContain('Replacing n2 with n4: stopped')
  expect(text).toContain('n4 has not caught up within 60 s. Remove n4.')
  expect(text).toContain('n4 stopped here')
})
it('has no end that is known where nothing but one step is done', () =>
  expect(show({ kind: 'add', steps: [] }).find('[role=progressbar]').attributes('aria-valuenow')).toBeUndefined())
