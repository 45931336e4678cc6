import { createPinia } from 'pinia'
import { expect, it, onTestFinished, vi } from 'vitest'
import { useToasts } from './toasts'

it('shows only what is still true', () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const toasts = useToasts(createPinia())
  const titles = () => toasts.messages.map(({ title }) => title)
  toasts.fail('not started', { code: 'port-in-use', message: 'In use.' }, 'n1')
  toasts.update('change', 'begun')
  toasts.update('change', 'done')
  expect(titles()).toEqual(['not started', 'done'])
  vi.runAllTimers()
  expect(titles()).toEqual(['not started'])
  toasts.withdraw('n1')
  expect(titles()).toEqual([])
})
