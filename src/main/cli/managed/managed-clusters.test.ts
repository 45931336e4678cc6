import { expect, test } from 'vitest'
import { colocationWarnings } from './managed-clusters'

test.each([
  ['raft', 'a b a', ['Warning: losing a would stop writes: it runs 2 of 3 voters.']],
  ['raft', 'a b c', []],
  ['raft', 'a', []],
  ['raft', 'a b c a b c a', []],
  ['pbft', 'a b c a b c a', ['Warning: losing a would stop writes: it runs 3 of 7 voters.']],
] as const)('%s with voters on %s, and a learner: %j', (protocol, hosts, warnings) => {
  expect(
    colocationWarnings(protocol, [
      ...hosts.split(' ').map((host) => ({ host, member: 'voter' as const })),
      { host: 'a', member: 'learner' },
    ]),
  ).toEqual(warnings)
})
