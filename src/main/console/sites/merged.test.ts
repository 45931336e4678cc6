import { expect, test } from 'vitest'
import { ok } from '#core/base'
import { createTopic } from '#wire/topic'
import { mergedHandlers } from './merged'

test('viewers share one frozen list of alerts, which follows the sites', async () => {
  const own = createTopic()
  const sites = { alerts: () => [{ id: 'there' }], changes: createTopic() }
  const handlers = mergedHandlers(sites, { 'health.watch': (_input, sink) => ok(own.subscribe(sink.push)) })
  const shown = []
  for (const viewer of [0, 1]) await handlers['health.watch']({}, { push: (alerts) => (shown[viewer] = alerts) })
  own.publish(Object.freeze([{ id: 'here' }]))
  expect(shown[0]).toEqual([{ id: 'here' }, { id: 'there' }])
  expect(shown[1]).toBe(shown[0])
  expect(Object.isFrozen(shown[0])).toBe(true)
  sites.alerts = () => []
  sites.changes.publish()
  expect(shown[1]).toEqual([{ id: 'here' }])
})
