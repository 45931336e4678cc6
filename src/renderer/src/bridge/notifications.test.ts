import { expect, it, onTestFinished, vi } from 'vitest'
import type { IncidentNotification } from '#contract/incidents'
import { notifyInBrowser } from './notifications'

it('shows notifications once the browser allows them, and a press opens the card', () => {
  const shown: Shown[] = []
  class Shown extends EventTarget {
    static permission = 'default'
    readonly close = vi.fn()
    readonly text: string
    constructor(title: string, { body }: NotificationOptions) {
      super()
      this.text = `${title}: ${body}`
      shown.push(this)
    }
  }
  vi.stubGlobal('Notification', Shown)
  onTestFinished(() => void vi.unstubAllGlobals())
  const [open, onPress] = [vi.fn(), vi.fn()]
  notifyInBrowser({ open }, onPress)
  const push = open.mock.calls[0]?.[2] as (notification: IncidentNotification) => void
  const killed = { title: 'west', body: 'n2 was killed.', clusterId: 'c', incidentId: 'i', critical: true }
  push(killed)
  Shown.permission = 'granted'
  push(killed)
  expect(shown.map(({ text }) => text)).toEqual(['west: n2 was killed.'])
  shown[0]?.dispatchEvent(new Event('click'))
  expect(onPress).toHaveBeenCalledWith('c', 'i')
})
