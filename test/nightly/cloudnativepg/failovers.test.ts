/** The real operator changes the primary, or cannot. */
import { expect } from 'vitest'
import {
  deletePrimary,
  deletePrimaryWithIdleSession,
  evictPrimary,
  hibernate,
  promote,
  rollingUpdate,
  stopOperator,
} from './support/faults'
import { describeRows } from './support/rows'

describeRows(import.meta.filename, [
  { name: 'the primary is deleted', fault: deletePrimary, incident: { says: /was deleted/ } },
  { name: 'the operator switches over', fault: promote, incident: null },
  {
    name: 'an idle session holds up a deleted primary',
    fault: deletePrimaryWithIdleSession,
    incident: { says: /delayed the shutdown/, severity: 'critical' },
  },
  {
    name: 'the operator is stopped',
    fault: stopOperator,
    async shows(watched) {
      await watched.untilSeen('no fault tolerance', ({ derivation }) => derivation.margin.canLose === 0)
      await watched.untilFiring('postgres.cnpg-operator-stopped')
    },
    incident: { says: /why: .*operator is not running/, severity: 'warning' },
  },
  { name: 'a rolling update', fault: rollingUpdate, incident: null },
  { name: 'the primary is evicted', fault: evictPrimary, incident: { says: /was evicted/ } },
  {
    name: 'hibernation',
    fault: hibernate,
    async shows(watched) {
      await watched.untilSaid(/Stopped by cnpg.io\/hibernation/)
      expect(await watched.firedSince(0)).toEqual([])
    },
    incident: null,
  },
])
