import { shallowMount } from '@vue/test-utils'
import { expect, it, onTestFinished, vi } from 'vitest'
import type { ManagedClusterState } from '#contract/managed'
import { optionsOf } from '#managed/core/protocols'
import OptionFields from '../../components/managed/OptionFields.vue'
import type { ManagedClusterHandle } from '../../composables/managed/useManagedCluster'
import OptionsDialog from './OptionsDialog.vue'

it('requests one plan for a burst of edits', async () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const planOptions = vi.fn(() => new Promise(() => undefined))
  const dialog = shallowMount(OptionsDialog, {
    props: {
      modelValue: null,
      sandbox: { planOptions } as unknown as ManagedClusterHandle,
      state: {
        protocol: 'raft',
        phase: 'running',
        options: optionsOf('raft'),
        nodes: [],
      } as unknown as ManagedClusterState,
      cluster: 'c',
      critical: false,
    },
    global: { renderStubDefaultSlot: true },
  })
  await dialog.setProps({ modelValue: 'change' })
  for (const snapshotAfterEntries of [500, 600, 700]) {
    await dialog.findComponent(OptionFields).setValue(optionsOf('raft', { snapshotAfterEntries }))
    await vi.advanceTimersByTimeAsync(50)
  }
  await vi.runAllTimersAsync()
  expect(planOptions.mock.calls).toEqual([[{ snapshotAfterEntries: 700 }]])
})
