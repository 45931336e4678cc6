/** Planted bugs of consistency levels. Every ordered log shares this code; they are run under Raft. */
const LEVELS = 'src/managed/runtime/driver/levels.ts'
const UNDER = { protocol: 'raft', profile: 'levels' } as const

export const PLANTED_LEVEL_BUGS = [
  {
    id: 'level/token-not-awaited',
    ...UNDER,
    what: 'A member serves a read before it has applied the position of the session.',
    violates: 'Read Your Writes: a follower that is behind misses the write.',
    edits: [{ file: LEVELS, text: 'read.index <= this.#appliedIndex()', instead: 'true' }],
  },
  {
    id: 'level/reads-leave-no-token',
    ...UNDER,
    what: 'A session keeps the positions of its writes only.',
    violates: 'Causal Consistency: it sees a value at one member, then an older one at another.',
    edits: [
      {
        file: 'src/managed/core/machine/levels.ts',
        text: "level === 'read-your-writes' ? this.written : this.seen",
        instead: 'this.written',
      },
    ],
  },
  {
    id: 'level/answers-uncommitted',
    ...UNDER,
    what: 'A read below strong sees the entries of the log that are not committed yet.',
    violates: 'Causal Consistency: a value that was read is gone at the next member, or under the next leader.',
    edits: [
      {
        file: 'src/managed/runtime/driver/driver.ts',
        text: "import { Levels } from './levels'",
        add: "import * as codec from '../../core/statemachine'",
      },
      {
        file: 'src/managed/runtime/driver/driver.ts',
        text: 'this.#levels.withPosition(requirement.level, done)',
        instead: [
          'this.#levels.withPosition(requirement.level, (outcome) => {',
          'const last = this.machine.entries(this.#appliedIndex + 1, this.machine.status().lastIndex + 1)',
          '.map(({ command }) => command && codec.decodeCommand(command)?.operation).findLast((each) => each?.key === codec.decodeQuery(query).key);',
          "done(last && outcome.reply && requirement.level !== 'strong' ? { ...outcome, reply: codec.encodeReply({ kind: 'value', value: last.value }) } : outcome) })",
        ].join(' '),
      },
    ],
  },
  {
    id: 'level/weaker-at-deadline',
    ...UNDER,
    what: 'A member that times out waiting for the position serves its stale state.',
    violates: 'Read Your Writes: a member that is cut off misses the write.',
    edits: [
      {
        file: LEVELS,
        text: "this.#reads.end(read.token, { kind: 'unmet', why: 'not-yet' })",
        instead: 'this.#reads.release(read.token)',
      },
    ],
  },
  {
    id: 'level/token-of-lost-lineage',
    ...UNDER,
    what: 'A position from before a forced recovery is compared by its index.',
    violates: 'Read Your Writes: the index is reached, and the write is lost.',
    edits: [{ file: LEVELS, text: 'after.lineage !== this.lineage()', instead: 'false' }],
  },
  {
    id: 'level/silence-is-age-zero',
    ...UNDER,
    what: 'A member without contact with a leader reports its reply as fresh.',
    violates: 'Honest Age: it lacks writes that were acknowledged long ago.',
    edits: [{ file: LEVELS, text: 'this.#freshness?.ageMs() ?? null', instead: 'this.#freshness?.ageMs() ?? 0' }],
  },
] as const
