import { mount } from '@vue/test-utils'
import { expect, it } from 'vitest'
import { LOOPBACK_TIMING } from '#contract/agent'
import { optionsOf, type ProtocolOptions } from '#managed/core/protocols'
import type { ManagedClusterState } from '#contract/managed'
import OptionsPanel from './OptionsPanel.vue'

const [usual, often] = [optionsOf('raft'), optionsOf('raft', { snapshotAfterEntries: 500 })]
const node = (nodeId: string, runsWith: ProtocolOptions | null): ManagedClusterState['nodes'][number] => ({
  nodeId,
  member: 'voter',
  state: 'running',
  pid: 7,
  address: '127.0.0.1',
  port: 1,
  directory: '/d',
  restarts: 0,
  runsWith,
})
const state = (over: Partial<ManagedClusterState> = {}): ManagedClusterState => ({
  clusterId: 'c',
  credentialsFile: '/d/credentials.json',
  protocol: 'raft',
  phase: 'running',
  faults: [],
  options: often,
  timing: LOOPBACK_TIMING,
  operation: null,
  nodes: [node('n1', usual), node('n2', often)],
  ...over,
})
const show = (over: Partial<ManagedClusterState>, isLive = true) =>
  mount(OptionsPanel, { props: { state: state(over), isLive, disabled: false } })

it('names the members that run with older values, whoever left them so, and offers to go on', async () => {
  const panel = show({})
  expect(panel.text()).toContain('old values: n1')
  await panel.find('button').trigger('click')
  expect(panel.emitted('goOn')).toHaveLength(1)
  expect(
    show({ nodes: [node('n1', often), node('n2', often)] })
      .find('button')
      .exists(),
  ).toBe(false)
})
it('leaves that to the progress of a change while one is under way', () =>
  expect(
    show({ operation: { kind: 'options', startedAtMs: 0, phase: 'cancelling', steps: [], failure: null } }).text(),
  ).not.toContain('old values'))
it('knows nothing of the past, and says so', () => {
  const panel = show({}, false)
  expect(panel.find('button').exists()).toBe(false)
  expect(panel.find('[role=img]').attributes('aria-label')).toBe('Not recorded; events show when options changed')
  expect(panel.text()).not.toContain('500')
})
