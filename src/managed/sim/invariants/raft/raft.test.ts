import { describe, expect, it } from 'vitest'
import type { Entry } from '#managed/core/raft'
import { RAFT_INVARIANTS } from './index'
import { CONFIGURATION, entry, checkScenario } from './fake-node.fixture'

describe('each invariant', () => {
  it('has a unique name', () => {
    expect(new Set(RAFT_INVARIANTS.map(({ name }) => name)).size).toBe(RAFT_INVARIANTS.length)
  })

  it('detects two leaders of a term, and not the same one twice', () => {
    const scenario = (other: 'a' | 'b') =>
      checkScenario('Election Safety', (nodes, step) => {
        nodes.a.role = 'leader'
        step(nodes.a)
        nodes[other].role = 'leader'
        step(nodes[other])
      })
    expect(scenario('a')).toBeNull()
    expect(scenario('b')).toContain('both elected in term 1')
  })

  it('detects a vote for a log that is behind', () => {
    const scenario = (lastTerm: number): string | null =>
      checkScenario('Election Restriction', ({ a, b }, step) => {
        a.term = b.term = 4
        b.role = 'candidate'
        b.write(entry(1, 1), entry(2, 1), entry(3, lastTerm))
        a.vote = 'b'
        step(a.write(entry(1, 1), entry(2, 2)))
      })
    expect(scenario(2)).toBeNull()
    expect(scenario(1)).toContain('voted for b')
  })

  it('detects a candidate that skipped the pre-vote', () => {
    const scenario = (preVotedTerm: number, isTransferCandidate: boolean): string | null =>
      checkScenario('Pre-Vote Before Term', ({ a }, step) => {
        Object.assign(a, { term: 3, role: 'candidate', preVotedTerm, isTransferCandidate })
        step(a)
      })
    expect([scenario(3, false), scenario(2, true)]).toEqual([null, null])
    expect(scenario(2, false)).toContain('without')
  })

  it('detects a leader that commits an entry of an older term by itself', () => {
    const scenario = (committed: number): string | null =>
      checkScenario('Commit of Own Term', ({ a }, step) => {
        a.term = 3
        a.role = 'leader'
        step(a.write(entry(1, 1), entry(2, 2), entry(3, 3)))
        a.committed = committed
        step(a)
      })
    expect(scenario(3)).toBeNull()
    expect(scenario(2)).toContain('entry 2 of term 2')
  })

  it('detects a leader that overwrites its own entries', () => {
    expect(
      checkScenario('Leader Append-Only', ({ a }, step) => {
        a.role = 'candidate'
        step(a.write(entry(1, 1), entry(2, 1)))
        a.role = 'leader'
        step(a.write(entry(3, 1)))
        step(a.write(entry(2, 1)))
      }),
    ).toContain('replaced entries')
  })

  it('detects entries of one index and term that differ in content or predecessor', () => {
    expect(
      checkScenario('Log Matching', ({ a, b }, step) => {
        step(a.write(entry(1, 1, 'one')))
        step(b.write(entry(1, 1, 'two')))
      }),
    ).toContain('is another one')
    expect(
      checkScenario('Log Matching', ({ a, b }, step) => {
        step(a.write(entry(1, 1), entry(2, 3)))
        step(b.write(entry(1, 2), entry(2, 3)))
      }),
    ).toContain('follows term 2')
    expect(
      checkScenario('Log Matching', ({ a, b }, step) => {
        step(a.write(entry(1, 1), entry(2, 1)))
        step(b.write(entry(1, 1), entry(2, 2)))
        step(b.write(entry(2, 1)))
      }),
    ).toBeNull()
  })

  it('detects a leader that lacks a committed entry', () => {
    expect(
      checkScenario('Leader Completeness', ({ a, b }, step) => {
        a.committed = 1
        step(a.write(entry(1, 1)))
        b.term = 2
        b.role = 'leader'
        step(b)
      }),
    ).toContain('without entry 1')
  })

  it('detects committed and applied entries that differ', () => {
    const scenario = (name: string): string | null =>
      checkScenario(name, ({ a, b }, step) => {
        a.committed = a.applied = 1
        step(a.write(entry(1, 1)))
        b.committed = b.applied = 1
        step(b.write(entry(1, 2)))
      })
    expect(scenario('LogInv')).toContain('entry 1 of term 2')
    expect(scenario('State Machine Safety')).toContain('entry 1 of term 2')
  })

  it('detects a commit that is not on the disks of a majority, and one that a restart has lost', () => {
    const scenario = (disks: number): string | null =>
      checkScenario('CommittedIsDurable', ({ a, b, c }, step) => {
        a.role = 'leader'
        step(a)
        for (const node of [a, b, c]) node.write(entry(1, 1)).persisted = 0
        for (const node of [a, b, c].slice(0, disks)) node.persisted = 1
        a.committed = 1
        step(a)
      })
    expect(scenario(2)).toBeNull()
    expect(scenario(1)).toContain('not on the disks')
    // The check reads the disk, not the member's report: first the report overstates the disk, then it understates it.
    const withDisk = (persisted: number, onDisk: readonly Entry[]): string | null =>
      checkScenario('CommittedIsDurable', ({ a, b }, step) => {
        a.role = 'leader'
        step(a)
        a.write(entry(1, 1)).committed = 1
        Object.assign(b.write(entry(1, 1)), { persisted, onDisk })
        step(a)
      })
    expect(withDisk(1, [])).toContain('not on the disks')
    expect(withDisk(0, [entry(1, 1)])).toBeNull()
    expect(
      checkScenario('CommittedIsDurable', ({ a }, step, restart) => {
        step(a.write(entry(1, 1), entry(2, 1)))
        a.log.length = 1
        restart(a)
      }),
    ).toContain('came back without entry 2')
    expect(
      checkScenario('CommittedIsDurable', ({ a }, step, restart) => {
        a.installing = { index: 1, term: 2, configuration: CONFIGURATION }
        step(a.write(entry(1, 1), entry(2, 1)))
        a.log = [entry(1, 2)]
        a.firstIndex = 2
        restart(a)
      }),
    ).toBeNull()
  })

  it('detects a read that misses an entry committed before its request', () => {
    const scenario = (readCount: number): string | null =>
      checkScenario('Read Index', ({ a, b }, step) => {
        a.readCount = 1
        step(a)
        b.committed = 5
        step(b)
        a.readCount = 2
        step(a)
        a.servedReads = [{ index: 4, readCount }]
        step(a)
      })
    expect(scenario(1)).toBeNull()
    expect(scenario(2)).toContain('5 was committed')
  })

  it('detects a leader elected while another holds a lease', () => {
    const scenario = (holdsLease: boolean, term: number): string | null =>
      checkScenario('Leader Lease', ({ a, b }, step) => {
        Object.assign(a, { role: 'leader', holdsLease, term: 3 })
        step(a)
        Object.assign(b, { role: 'leader', term })
        step(b)
      })
    expect(scenario(false, 4)).toBeNull()
    expect(scenario(true, 4)).toContain('holds the lease of term 3')
    // Elected by delayed votes: it can no longer commit anything.
    expect(scenario(true, 2)).toBeNull()
  })

  it('detects an acknowledgement of what is not on disk', () => {
    const scenario = (persisted: number): string | null =>
      checkScenario('Acknowledged Is Durable', ({ a, b }, step) => {
        a.role = 'leader'
        a.peers = [{ id: 'b', match: 2, next: 3, flow: 'replicate' }]
        b.write(entry(1, 1), entry(2, 1)).persisted = persisted
        step(a)
      })
    expect(scenario(2)).toBeNull()
    expect(scenario(1)).toContain('only 1 is on its disk')
  })

  it('detects a quorum from which a committed entry is gone', () => {
    expect(
      checkScenario('QuorumLogInv', ({ a, b, c }, step) => {
        for (const node of [a, b, c]) node.write(entry(1, 1), entry(2, 1))
        a.role = 'leader'
        step(a)
        step(b)
        a.committed = 2
        step(a)
        c.write(entry(1, 1))
        step(c)
        b.write(entry(1, 1))
        step(b)
      }),
    ).toContain('a quorum without entry 2')
  })

  it('detects a term, a vote, a commit and an applied index that go back', () => {
    expect(
      checkScenario('Monotonic Term', ({ a }, step, restart) => {
        a.term = 3
        a.durable = { term: 3, vote: 'b' }
        step(a)
        a.vote = 'c'
        restart(a)
      }),
    ).toContain('without its vote for b')
    expect(
      checkScenario('Monotonic Term', ({ a }, step, restart) => {
        a.durable = { term: 3, vote: null }
        a.term = 3
        step(a)
        a.term = 2
        restart(a)
      }),
    ).toContain('term 3 had been durable')
    for (const [name, field] of [
      ['Monotonic Commit', 'committed'],
      ['Monotonic Applied', 'applied'],
    ] as const) {
      expect(
        checkScenario(name, ({ a }, step) => {
          a[field] = 2
          step(a)
          a[field] = 1
          step(a)
        }),
      ).toContain('went back from 2 to 1')
    }
  })

  it('detects a match index that goes back, and a next index that is not above it', () => {
    const scenario = (match: number, next: number): string | null =>
      checkScenario('Monotonic Match, Next Above Match', ({ a }, step) => {
        const peer = { id: 'b', match: 4, next: 5, flow: 'replicate' as const }
        a.role = 'leader'
        a.peers = [peer]
        step(a)
        Object.assign(peer, { match, next })
        step(a)
      })
    expect(scenario(5, 6)).toBeNull()
    expect(scenario(3, 6)).toContain('back from 4 to 3')
    expect(scenario(5, 5)).toContain('holds already')
  })

  it('detects an applied index beyond the commit index', () => {
    expect(
      checkScenario('Snapshot <= Applied <= Commit <= Last', ({ a }, step) => {
        a.write(entry(1, 1), entry(2, 1))
        a.committed = a.applied = 2
        step(a)
        a.applied = 3
        step(a)
      }),
    ).toContain('applied 3')
  })

  it('detects a second change of members, and one before a commit of the term', () => {
    const scenario = (committed: number): string | null =>
      checkScenario('One Configuration Change at a Time', ({ a }, step) => {
        a.role = 'leader'
        a.term = 2
        a.write(entry(1, 1), entry(2, 2), entry(3, 2), entry(4, 2))
        a.committed = 2
        step(a)
        a.membership = { index: 3, configuration: CONFIGURATION }
        step(a)
        a.committed = committed
        a.membership = { index: 4, configuration: CONFIGURATION }
        step(a)
      })
    expect(scenario(3)).toBeNull()
    expect(scenario(2)).toContain('the change at 3 is not committed')
    expect(
      checkScenario('One Configuration Change at a Time', ({ a }, step) => {
        a.role = 'leader'
        a.term = 2
        a.write(entry(1, 1), entry(2, 2))
        a.committed = 1
        step(a)
        a.membership = { index: 2, configuration: CONFIGURATION }
        step(a)
      }),
    ).toContain('before it has committed')
  })

  it('detects a change of members that is appended in one step with another', () => {
    const changes = [3, 4].map((index): Entry => ({ ...entry(index, 2), kind: 'configuration' }))
    expect(
      checkScenario('One Configuration Change at a Time', ({ a }, step) => {
        Object.assign(a, { role: 'leader', term: 2, committed: 2 })
        step(a.write(entry(1, 1), entry(2, 2)))
        a.membership = { index: 4, configuration: CONFIGURATION }
        step(a.write(...changes))
      }),
    ).toContain('the change at 3 is not committed')
    expect(
      checkScenario('Configurations Match the Log', ({ a }, step) => {
        a.membership = { index: 3, configuration: CONFIGURATION }
        a.isConfigurationOldest = false
        step(a.write(entry(1, 1), entry(2, 2), ...changes))
      }),
    ).toContain('entry 4 has a newer one')
  })

  it('detects a configuration whose entry is gone, and one that a snapshot has wrong', () => {
    expect(
      checkScenario('Configurations Match the Log', ({ a }, step) => {
        a.write(entry(1, 1), { ...entry(2, 1), kind: 'configuration' })
        a.membership = { index: 2, configuration: CONFIGURATION }
        a.isConfigurationOldest = false
        step(a)
        a.write(entry(2, 2))
        step(a)
      }),
    ).toContain('of kind command')
    expect(
      checkScenario('Configurations Match the Log', ({ a, b }, step) => {
        a.write({ ...entry(1, 1), kind: 'configuration' })
        a.membership = { index: 1, configuration: CONFIGURATION }
        a.isConfigurationOldest = false
        a.committed = 1
        step(a)
        b.membership = { index: 5, configuration: { ...CONFIGURATION, members: CONFIGURATION.members.slice(1) } }
        step(b)
      }),
    ).toContain('without the configuration of entry 1')
  })

  it('detects a leader whose own vote is not durable', () => {
    const scenario = (vote: string | null): string | null =>
      checkScenario('Leader Is Durable', ({ a }, step) => {
        Object.assign(a, { term: 2, role: 'leader', durable: { term: 2, vote } })
        step(a)
      })
    expect(scenario('a')).toBeNull()
    expect(scenario(null)).toContain('not on its disk')
  })

  it('detects a leader that keeps no data', () => {
    expect(
      checkScenario('Leader Holds Data', ({ a }, step) => {
        a.membership = {
          index: 0,
          configuration: {
            ...CONFIGURATION,
            members: CONFIGURATION.members.map((member) => ({ ...member, kind: 'witness' })),
          },
        }
        a.role = 'leader'
        step(a)
      }),
    ).toContain('is witness')
    const demoted = (isCommitted: boolean): string | null =>
      checkScenario('Leader Holds Data', ({ a }, step) => {
        a.write(entry(1, 1))
        a.committed = isCommitted ? 1 : 0
        a.membership = {
          index: 1,
          configuration: {
            ...CONFIGURATION,
            members: CONFIGURATION.members.map((member) => ({
              ...member,
              kind: member.id === 'a' ? 'learner' : 'voter',
            })),
          },
        }
        a.role = 'leader'
        step(a)
      })
    expect([demoted(false), demoted(true)]).toEqual([null, expect.stringContaining('is learner')])
  })

  it('detects a leader that stays when its removal is committed', () => {
    const scenario = (committed: number): string | null =>
      checkScenario('Removed Leader Steps Down', ({ a }, step) => {
        a.write(entry(1, 1))
        a.membership = {
          index: 1,
          configuration: { ...CONFIGURATION, members: CONFIGURATION.members.filter((member) => member.id !== 'a') },
        }
        Object.assign(a, { role: 'leader', committed })
        step(a)
      })
    expect(scenario(0)).toBeNull()
    expect(scenario(1)).toContain('no voter since entry 1')
  })
})
