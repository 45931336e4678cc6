import { expect, test, vi } from 'vitest'
import { INCIDENTS_LISTED_MAX } from '#contract/incidents'
import { WIRE_LIMITS } from '#wire/messages'
import { addPart, createDraftRecord, incidentMessage } from './incident-record'
import { Incidents } from './incidents'

test('the longest list fits into one message, and a damaged row is left out', () => {
  const sentence = incidentMessage('incident.silent', { names: 'a member with a long name '.repeat(4) })
  const rows = Array.from({ length: INCIDENTS_LISTED_MAX }, (_, i) => {
    const kept = createDraftRecord(`i${i}`, 'c1', i, {
      rank: 0,
      family: 'member',
      cause: 'silent',
      nodeIds: [],
      sentence,
      advice: '',
    })
    for (let part = 0; part < 40; part++) addPart(kept, { atMs: i, kind: 'member', sentence })
    return kept
  })
  const { handlers } = new Incidents({
    store: { open: () => [null], list: () => [{ id: 'damaged', sinceMs: 1e9 }, ...rows], save: () => true },
    seenUntilMs: () => null,
    isSilenced: () => false,
    notifies: () => false,
    notify: () => undefined,
  })
  const { value } = handlers['incidents.list']({ clusterId: null, fromMs: 0, toMs: null, limit: INCIDENTS_LISTED_MAX })
  expect([value.length, value[0]?.parts.length, value[0]?.counts.member]).toEqual([INCIDENTS_LISTED_MAX, 32, 40])
  expect(JSON.stringify(value).length).toBeLessThan(WIRE_LIMITS.messageBytesMax)
})

test('a note on an old incident reaches only the windows, and is refused unless it is stored', () => {
  const head = { rank: 0, family: 'member', cause: 'silent', nodeIds: [], advice: '' }
  let row = {
    ...createDraftRecord('i', 'c1', 0, { ...head, sentence: incidentMessage('incident.silent') }),
    untilMs: 1,
  }
  const store = { open: () => [], get: () => structuredClone(row), save: (record) => (row = record) }
  const [incidents, trigger, push] = [new Incidents({ store }), vi.fn(), vi.fn()]
  incidents.watchAccounts(trigger)
  incidents.handlers['incidents.watch']({}, { push })
  const note = { atMs: 2, by: 'kim', text: 'disk ordered' }
  expect(incidents.addNote('i', note).ok).toBe(true)
  expect(push.mock.calls).toMatchObject([[{ notes: [note] }, 'i']])
  expect(trigger).not.toHaveBeenCalled()

  store.save = () => row
  expect(incidents.addNote('i', note)).toMatchObject({ error: { code: 'unavailable' } })
  expect(incidents.find('i')).toMatchObject({ value: { notes: [note] } })
})
