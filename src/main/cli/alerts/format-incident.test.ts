import { expect, test } from 'vitest'
import { toIncidentCard } from '#console/alerting/incidents/card'
import { recordOf } from '#console/alerting/incidents/judge/records.fixture'
import { formatIncident } from './format-incident'

test.each([
  [false, ['quorate plan orders start pg2']],
  [true, ['quorate cluster mode orders operate', 'quorate plan orders start pg2']],
])('the next step lists every command that it needs, with isReadOnly %s', (isReadOnly, commands) => {
  const text = formatIncident(toIncidentCard(recordOf({}, { isReadOnly })), () => 'orders')
  expect(text.match(/quorate [\w ]+/g)?.map((each) => each.trim())).toEqual(commands)
})
