/**
 * What c565a59c concluded when it replayed the tape `postgres.failover`: n1 was killed with ten transactions that no
 * standby had, and n2 took over.
 */
import type { Incident } from '#contract/incidents'
import { formatInEnglish } from '#console/engines/messages'

const FAILOVER = {
  title: 'Failover from n1 to n2: 10 transactions lost, 8 s down',
  lostWrites: { verdict: 'lost', count: 10, unit: 'transactions', state: 'on-disk', member: { name: 'n1' } },
}

export const OPEN_FAILOVER = { ...FAILOVER, isOpen: true, step: 'rejoin' }

/** Data directories. */
export const STORED_FAILOVERS = [
  {
    // n1 is still down, and would return as a second primary.
    name: 'c565a59c-open',
    closedAtMs: Date.parse('2027-01-02T16:48:36Z'),
    expected: OPEN_FAILOVER,
  },
  {
    // n1 was forgotten, and the alerts were acknowledged.
    name: 'c565a59c-ended',
    closedAtMs: Date.parse('2027-01-02T16:49:04Z'),
    expected: { ...FAILOVER, isOpen: false, step: null },
  },
]

export const conclusionOf = ({ untilMs, judgement: { title, lostWrites, nextStep } }: Incident) => ({
  title: formatInEnglish(title),
  lostWrites,
  isOpen: untilMs === null,
  step: nextStep?.code ?? null,
})
