import { expect, test } from 'vitest'
import { visibleJudgement } from '#contract/judgement-clusters'
import { incidentFields } from '#contract/judgement-fields'
import { judge } from '.'
import { createStop } from '../write-stops'
import { diagnosed, failedOver, headOf, member, recordOf, SINCE_MS, STOPPED, symptom, vacancy } from './records.fixture'

const keysOf = (proofs: readonly { sentence: { key: string } }[] = []) => proofs.map(({ sentence }) => sentence.key)
const repairOf = (...given: Parameters<typeof recordOf>) =>
  incidentFields(judge(recordOf(...given)), SINCE_MS).find(({ id }) => id === 'to-repair')?.value.key

test('each claim of a failover has the observations or lines that prove it', () => {
  const absent = { atMs: SINCE_MS, sentence: { key: 'diagnosis.seen.absent', parameters: { name: 'pg2' } } }
  const stops = [{ ...vacancy(), source: 'poll', acceptedAtMs: SINCE_MS + 31_000 }]
  const record = recordOf({
    ...failedOver('on-disk'),
    ...diagnosed('killed', { lineIds: ['a'], observations: [absent] }),
    stops,
  })
  const { proofs } = judge(record)
  expect(proofs?.cause).toMatchObject([{ lineIds: ['a'] }, absent])
  expect(proofs?.writes.map(({ atMs }) => atMs)).toEqual([SINCE_MS, SINCE_MS + 31_000])
  expect(keysOf(proofs?.loss)).toContain('incident.found.transactions')
  expect(keysOf(proofs?.toRepair)).toEqual(['proof.member.gone'])
  expect(keysOf(proofs?.title)).toEqual(['incident.refused'])
})

test("a stop of some clients' writes rests on their errors, and not on a missing leader", () => {
  const sentence = { key: 'issue.client-writes.failing', parameters: {} }
  const { proofs } = judge(recordOf({ head: headOf('client-writes-failing', { sentence }) }, STOPPED))
  expect(keysOf(proofs?.writes)).toEqual([sentence.key])
})

test('of two faults, the title names the member of the cause', () => {
  const record = recordOf(
    { head: headOf('standby-astray', { nodeIds: ['id-pg3'] }), ...diagnosed('apply-failed') },
    {
      members: [member('pg2', 'not-replicating'), member('pg3', 'not-replicating')],
      symptoms: [symptom('standby-astray')],
    },
  )
  expect(JSON.stringify(judge(record).title)).toContain('pg2')
})

test('downtime that no poll or log has dated is unknown', () => {
  const past = {
    gap: { fromMs: 0, toMs: SINCE_MS, reason: 'closed' as const },
    kind: 'outage',
    sinceMs: null,
    isHarmless: false,
    mayLoseWrites: false,
    takeovers: [],
  }
  const stops = [createStop('no-leader', null, { source: 'log', afterMs: 0, beforeMs: 9_000, provenMs: 5_000 })]
  expect(judge(recordOf({ past, stops }, { writes: 'unknown' })).writes).toMatchObject({
    state: 'unknown',
    downtime: null,
  })
})

test('nothing is left to repair only where polls have shown no fault', () => {
  const well = { members: [] }
  expect(repairOf({ untilMs: SINCE_MS }, well)).toBe('field.repair.none')
  expect(repairOf({ untilMs: SINCE_MS, isDetached: true }, well)).toBe('field.unknown')
  expect(repairOf({ head: headOf('host-cpu') }, { ...well, symptoms: [symptom('host-cpu')] })).toBe(
    'field.repair.fault',
  )
})

test('a cause in a hidden store takes its proofs with it', () => {
  const judgement = judge(recordOf(diagnosed('killed', { clusterId: 'store' })))
  expect(judgement.proofs?.cause).toHaveLength(1)
  expect(visibleJudgement(judgement, 'c1', (id) => id === 'c1').proofs?.cause).toEqual([])
})
