import { expect, test } from 'vitest'
import { toIncidentCard } from '#console/alerting/incidents/card'
import { recordOf } from '#console/alerting/incidents/judge/records.fixture'
import { describeMissedIncidents, formatIncident } from './format-incident'

test.each([
  [false, ['quorate plan orders start pg2']],
  [true, ['quorate cluster mode orders operate', 'quorate plan orders start pg2']],
])('the next step lists every command that it needs, with isReadOnly %s', (isReadOnly, commands) => {
  const text = formatIncident(toIncidentCard(recordOf({}, { isReadOnly })), () => 'orders')
  expect(text.match(/quorate [\w ]+/g)?.map((each) => each.trim())).toEqual(commands)
})

test('status points to an incident only if it was reconstructed and has ended', async () => {
  const card = toIncidentCard(recordOf({}, {}))
  const reconstructed = { fromMs: 0, toMs: Date.now(), reason: 'closed' }
  const missed = { ...card, untilMs: Date.now(), reconstructed }
  const others = [
    { ...card, untilMs: Date.now() },
    { ...card, untilMs: null, reconstructed },
  ]
  const describe = (incidents: object[]) => describeMissedIncidents({ call: async () => incidents } as never, null)
  expect(await describe(others)).toEqual([])
  expect((await describe([...others, missed, missed])).join()).toMatch(
    /not watching.*pg2.* And 1 more\.\s+quorate incidents/s,
  )
})
