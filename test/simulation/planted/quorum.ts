/** Planted bugs of quorum replication, and of the host that runs all leaderless protocols. */
import type { BugWithEdits } from './edits'

const inFolder = (name: string): string => `src/managed/core/replication/quorum/${name}.ts`
const COORDINATOR = inFolder('coordinator')
const MACHINE = inFolder('machine')
const REPLICA = inFolder('replica')
const INCARNATIONS = inFolder('incarnations')

const BUGS: readonly Omit<BugWithEdits, 'protocol'>[] = [
  {
    id: 'quorum/no-write-back',
    what: 'A strong read answers before W members hold what it shows.',
    violates: 'Linearizability: new, then old.',
    profile: 'reads',
    edits: [
      {
        file: COORDINATOR,
        text: "if (needsOverlap(request.level)) return this.#writeQuorum(request, store, holders, 'not-yet', done)",
        run: '',
      },
    ],
  },
  {
    id: 'quorum/sets-do-not-meet',
    what: 'R + W = N passes for strong.',
    violates: 'Linearizability.',
    profile: 'reads',
    edits: [{ file: inFolder('description'), text: 'read + write > members', instead: 'read + write >= members' }],
  },
  {
    id: 'quorum/hint-counted',
    what: 'The hint for a member that is down counts towards W.',
    violates: 'Nothing Lost.',
    edits: [
      {
        file: COORDINATOR,
        text: 'new Set<string>()',
        instead:
          'new Set([...this.#member.peers.values()].filter((peer) => !this.#member.isReachable(peer)).map((peer) => peer.id))',
      },
    ],
  },
  {
    id: 'quorum/stamp-of-own-clock',
    what: 'A strong write skips the round that reads timestamps.',
    violates: 'Linearizability: the later write loses.',
    profile: 'reads',
    edits: [{ file: COORDINATOR, text: "request.level === 'eventual'", instead: 'true' }],
  },
  {
    id: 'quorum/number-reused',
    what: 'The number of a write is not made durable, so a crash gives it out again.',
    violates: 'Dots Unique.',
    edits: [
      { file: COORDINATOR, text: 'replica.markHeld(position)', run: 'replica.holds = join(replica.holds, position)' },
      // Otherwise the member learns from its peers that it has lost data.
      { file: MACHINE, text: 'numberOf(vector, member.id) > member.number', instead: 'false' },
      { file: MACHINE, text: '!coversAll(replica.holds, heartbeat.floor)', instead: 'false' },
    ],
  },
  {
    id: 'quorum/context-ignored',
    what: 'A put does not replace what its client had seen.',
    violates: 'Siblings Concurrent.',
    edits: [
      {
        file: COORDINATOR,
        text: 'changeOf(before, operation, id, replica.keys.rules)',
        instead:
          "changeOf(before, operation.kind === 'replace' && operation.value ? { ...operation, kind: 'put' } : operation, id, replica.keys.rules)",
      },
    ],
  },
  {
    id: 'quorum/deletion-forgotten-early',
    what: 'A tombstone is purged although a member that is away does not hold it.',
    violates: 'Forgotten Only When Held by All, which Convergence rests on.',
    edits: [
      {
        file: MACHINE,
        text: '[...peers.values()].map(({ settled }) => numberOf(settled, id))',
        instead:
          '[...peers.values()].filter((peer) => this.member.isReachable(peer)).map(({ settled }) => numberOf(settled, id))',
      },
    ],
  },
  {
    id: 'quorum/late-answer-counted',
    what: 'The answer to an earlier read counts for a strong one that is open.',
    violates: 'Linearizability.',
    profile: 'reads',
    edits: [
      {
        file: COORDINATOR,
        text: 'this.#rounds.get(response.request)',
        instead:
          "this.#rounds.get(response.request) ?? [...this.#rounds.values()].find(({ message, request }) => message.kind === 'read' && request.level === 'strong')",
      },
    ],
  },
  {
    id: 'quorum/forgotten-without-a-floor',
    what: 'Nothing is left of a purged tombstone, so a late message brings the value back.',
    violates: 'Convergence, or No Gaps before it.',
    edits: [{ file: REPLICA, text: '{ context: this.floor, versions: [] }', instead: 'NO_STATE' }],
  },
  {
    id: 'quorum/forgotten-before-its-rivals',
    what: 'A tombstone is purged while a write that loses to it is still in flight.',
    violates: 'Forgotten Only When Held by All.',
    profile: 'conflicts',
    edits: [{ file: MACHINE, text: 'numberOf(holds, peer.id) <= numberOf(replica.holds, peer.id)', instead: 'true' }],
  },
  {
    id: 'quorum/gap-skipped',
    what: 'A member that gets one write claims all before it.',
    violates: 'No Gaps.',
    edits: [{ file: MACHINE, text: 'message.after <= numberOf(replica.holds, peer.id)', instead: 'true' }],
  },
  {
    id: 'quorum/pass-ends-early',
    what: 'A pass of anti-entropy ends with its first answer.',
    violates: 'No Gaps.',
    edits: [
      {
        file: inFolder('anti-entropy'),
        text: 'pass.inFlight.size > 0',
        instead: 'pass.holds.size === 0 && pass.inFlight.size > 0',
      },
    ],
  },
  {
    id: 'quorum/session-ignored',
    what: 'R responses suffice, whatever the session has written.',
    violates: 'Read Your Writes.',
    profile: 'reads',
    edits: [{ file: COORDINATOR, text: 'join(seen, request.after)', instead: 'seen' }],
  },
  {
    id: 'quorum/stamps-not-seen',
    what: 'The clock ignores the stamps of other members.',
    violates: 'Seen Loses.',
    edits: [{ file: REPLICA, text: 'this.clock.observe(highestStamp(state))', run: '' }],
  },
  {
    id: 'quorum/filled-by-one',
    what: 'A member that lost its disk serves once it has pulled from one peer.',
    violates: 'Nothing Lost.',
    profile: 'transfers',
    edits: [
      {
        file: INCARNATIONS,
        text: 'peers.every(({ isPulled }) => isPulled)',
        instead: 'peers.some(({ isPulled }) => isPulled)',
      },
    ],
  },
  {
    id: 'store/speaks-before-durable',
    what: 'Frames of a leaderless member are sent before its records are durable.',
    violates: 'Nothing Lost, Dots Unique.',
    edits: [
      {
        file: 'src/managed/runtime/driver/driver.ts',
        text: 'this.#appends++',
        run: 'this.#appends++; this.#send(persist.thenSend)',
      },
    ],
  },
  {
    id: 'store/answers-before-durable',
    what: 'A leaderless member answers its client before its own disk holds the write.',
    violates: 'Nothing Lost.',
    edits: [
      {
        file: 'src/managed/core/machine/leaderless-host.ts',
        text: 'this.#turn = new Turn()',
        instead: '(released.push(turn), this.#turn = new Turn())',
      },
    ],
  },
]

export const PLANTED_QUORUM_BUGS = BUGS.map((bug) => ({ ...bug, protocol: 'quorum' as const }))
